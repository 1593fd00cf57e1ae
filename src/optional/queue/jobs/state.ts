/**
 * Lists, cancels and retries the trials in the queue. Each trial is a row in the `job` table of pg-boss, a job queue in
 * PostgreSQL. The row's `name` is that of its queue, "VERSION/MIB": the version of hearsay and the memory that a runner
 * (a process that runs trials) must have to take the job.
 */
import type { QueueAccess } from "./database.js";
import { runnerOf, type RunnerName, type TrialJob } from "./jobs.js";
import { SCHEMA } from "./schema.js";

export const STATES = ["waiting", "running", "done", "failed", "cancelled"] as const;
type QueueState = (typeof STATES)[number];

/** The number of trials in each state, for one version of hearsay. */
export interface VersionState {
  readonly version: string;
  readonly counts: Readonly<Record<QueueState, number>>;
}

export interface FailedTrial {
  readonly title: string;
  readonly reason: string;
}

const REASONS_MAX = 10;
/**
 * SQL that maps a pg-boss state to a `QueueState`. pg-boss has no state for a trial that can never succeed, so such a
 * job is stored as completed, with a `failure` key in its output.
 */
const STATE_SQL = `CASE
  WHEN state IN ('created', 'retry') THEN 'waiting'
  WHEN state = 'active' THEN 'running'
  WHEN state = 'cancelled' THEN 'cancelled'
  WHEN state = 'failed' OR output ? 'failure' THEN 'failed'
  ELSE 'done' END`;
/** An SQL condition that is true for trials. The table also holds input files, in a queue whose name has no slash. */
const IS_TRIAL_SQL = "name LIKE '%/%'";

export async function versionStates(database: QueueAccess): Promise<readonly VersionState[]> {
  const rows = await read<{ version: string; state: QueueState; count: number }>(
    database,
    `SELECT split_part(name, '/', 1) AS version, ${STATE_SQL} AS state, count(*)::int AS count
     FROM ${SCHEMA}.job WHERE ${IS_TRIAL_SQL} GROUP BY 1, 2 ORDER BY 1`,
  );
  return [...Map.groupBy(rows, ({ version }) => version)].map(([version, found]) => {
    const countOf = (state: QueueState): number =>
      found.find((row) => row.state === state)?.count ?? 0;
    const counts = Object.fromEntries(STATES.map((state) => [state, countOf(state)]));
    return { version, counts: counts as VersionState["counts"] };
  });
}

/**
 * The titles and failure reasons of up to REASONS_MAX failed trials. A job without a `failure` was failed by pg-boss,
 * which gives up after too many runners have disappeared while running it.
 */
export async function failedTrials(database: QueueAccess): Promise<readonly FailedTrial[]> {
  return read<FailedTrial>(
    database,
    `SELECT DISTINCT data->>'title' AS title, coalesce(output->>'failure', 'its runners were lost') AS reason
     FROM ${SCHEMA}.job WHERE ${IS_TRIAL_SQL} AND ${STATE_SQL} = 'failed' LIMIT ${REASONS_MAX}`,
  );
}

/** The runners that are connected now. pg-boss lists all its client processes, and a runner is known by its name. */
export async function connectedRunners(
  database: QueueAccess,
): Promise<readonly (RunnerName & { readonly host: string })[]> {
  const instances = await database.use((boss) => boss.getInstances());
  return instances.flatMap(({ name, host, live }) => {
    const runner = live ? runnerOf(name ?? "") : undefined;
    return runner === undefined ? [] : [{ ...runner, host: host ?? "" }];
  });
}

/**
 * Cancels all waiting and running trials.
 * @returns the number of trials cancelled
 */
export async function cancelAll(database: QueueAccess): Promise<number> {
  return forEachQueue(database, ["waiting", "running"], async (queue, jobs) => {
    const ids = jobs.map(({ id }) => id);
    await database.use((boss) => boss.cancel(queue, ids));
  });
}

/**
 * Requeues all failed and cancelled trials.
 * @returns the number of trials requeued
 */
export async function retryAll(database: QueueAccess): Promise<number> {
  return forEachQueue(database, ["failed", "cancelled"], async (queue, jobs) => {
    const ids = jobs.map(({ id }) => id);
    await database.use((boss) => boss.deleteJob(queue, ids));
    await database.use((boss) => boss.insert(queue, [...jobs]));
  });
}

interface StoredJob {
  readonly id: string;
  readonly data: TrialJob;
}

/** Calls `work` once per queue, with its jobs that are in one of `states`. Returns the total number of these jobs. */
async function forEachQueue(
  database: QueueAccess,
  states: readonly QueueState[],
  work: (queue: string, jobs: readonly StoredJob[]) => Promise<void>,
): Promise<number> {
  const quotedStates = states.map((state) => `'${state}'`).join();
  const rows = await read<StoredJob & { readonly name: string }>(
    database,
    `SELECT id, name, data FROM ${SCHEMA}.job WHERE ${IS_TRIAL_SQL} AND ${STATE_SQL} IN (${quotedStates})`,
  );
  for (const [queue, queueRows] of Map.groupBy(rows, (row) => row.name)) {
    const jobs = queueRows.map(({ id, data }) => ({ id, data }));
    await work(queue, jobs);
  }
  return rows.length;
}

async function read<Row>(database: QueueAccess, sql: string): Promise<readonly Row[]> {
  const { rows } = await database.use((boss) => boss.getDb().executeSql(sql));
  return rows as Row[];
}

/** Lists, cancels and retries the trials in the queue. */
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
/** SQL that selects trial jobs. Only trial queues have a slash in their name; see `queueName`. */
const JOB_WHERE_TRIAL_SQL = `${SCHEMA}.job WHERE name LIKE '%/%'`;

export async function versionStates(database: QueueAccess): Promise<readonly VersionState[]> {
  const rows = await read<{ version: string; state: QueueState; count: number }>(
    database,
    `SELECT split_part(name, '/', 1) AS version, ${STATE_SQL} AS state, count(*)::int AS count
     FROM ${JOB_WHERE_TRIAL_SQL} GROUP BY 1, 2 ORDER BY 1`,
  );
  return [...Map.groupBy(rows, ({ version }) => version)].map(([version, found]) => {
    const countOf = (state: QueueState): number =>
      found.find((row) => row.state === state)?.count ?? 0;
    const counts = Object.fromEntries(STATES.map((state) => [state, countOf(state)]));
    return { version, counts: counts as VersionState["counts"] };
  });
}

/** The titles and failure reasons of up to REASONS_MAX failed trials. */
export async function failedTrials(database: QueueAccess): Promise<readonly FailedTrial[]> {
  return read<FailedTrial>(
    database,
    `SELECT DISTINCT data->>'title' AS title, coalesce(output->>'failure', 'its runners were lost') AS reason
     FROM ${JOB_WHERE_TRIAL_SQL} AND ${STATE_SQL} = 'failed' LIMIT ${REASONS_MAX}`,
  );
}

/** The runners that are connected now. */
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
  return forEachQueue(database, ["waiting", "running"], async (name, jobs) => {
    const ids = jobs.map(({ id }) => id);
    await database.use((boss) => boss.cancel(name, ids));
  });
}

/**
 * Requeues all failed and cancelled trials.
 * @returns the number of trials requeued
 */
export async function retryAll(database: QueueAccess): Promise<number> {
  return forEachQueue(database, ["failed", "cancelled"], async (name, jobs) => {
    const ids = jobs.map(({ id }) => id);
    await database.use((boss) => boss.deleteJob(name, ids));
    await database.use((boss) => boss.insert(name, [...jobs]));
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
  const rows = await read<StoredJob & { readonly name: string }>(
    database,
    `SELECT id, name, data FROM ${JOB_WHERE_TRIAL_SQL} AND ${STATE_SQL} IN (${states.map((state) => `'${state}'`).join()})`,
  );
  for (const [name, found] of Map.groupBy(rows, (row) => row.name)) {
    await work(
      name,
      found.map(({ id, data }) => ({ id, data })),
    );
  }
  return rows.length;
}

async function read<Row>(database: QueueAccess, sql: string): Promise<readonly Row[]> {
  const { rows } = await database.use((boss) => boss.getDb().executeSql(sql));
  return rows as Row[];
}

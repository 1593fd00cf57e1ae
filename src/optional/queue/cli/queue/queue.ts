/**
 * The work of `hearsay queue`, and the connection for `--queue` of run, tune and check. A queue is a PostgreSQL
 * database in which a "sender" stores trials for "runners" to run. The queue's code calls a version of hearsay an
 * "engine", and the output of this command calls it a "version".
 */
import { plural } from "../../../../report/format.js";
import { QueueDatabase } from "../../jobs/database.js";
import { engineName } from "../../jobs/jobs.js";
import { STATES, type VersionState } from "../../jobs/state.js";
import type { Submission } from "../../jobs/submit.js";
import { formatCount } from "../../../../shared/units.js";
import { renderTable } from "../../../../report/formats/text-table.js";
import type { Context } from "../../../../cli/frame/context.js";
import { type Result, jsonText } from "../../../../cli/frame/result.js";
import { printableLines } from "../../../../report/escape.js";

export interface QueueFlags {
  /** The URL of the database. */
  readonly queue: string;
  readonly cancel?: true;
  readonly retry?: true;
}

/** Connects to a queue, runs `work`, and disconnects. */
export async function asSender<T>(
  url: string,
  submission: Pick<Submission, "note" | "wasmHash"> & { readonly signal: AbortSignal },
  work: (database: QueueDatabase) => Promise<T>,
): Promise<T> {
  const { note, signal } = submission;
  await using database = await QueueDatabase.open(url, {
    name: "sender",
    engine: engineName(submission.wasmHash),
    note,
    signal,
  });
  return await work(database);
}

/** Applies --cancel and --retry, then lists the trials of each version, the failed trials and the connected runners. */
export async function runQueue(flags: QueueFlags, context: Context): Promise<Result> {
  if (flags.cancel === true || flags.retry === true) await changeQueue(flags, context);
  // `context.queue()` imports the queue's module on demand.
  const { readQueue, versionStates, connectedRunners, failedTrials } = await context.queue();
  const content = await readQueue(flags.queue, async (database) => ({
    versions: await versionStates(database),
    runners: (await connectedRunners(database)).map(({ host, engine, memoryMib }) => ({
      host,
      version: engine,
      memoryMib,
    })),
    failed: await failedTrials(database),
  }));
  // `content` is undefined if the database has no queue yet.
  const { versions, runners, failed } = content ?? { versions: [], runners: [], failed: [] };
  const lines = [
    renderVersions(versions),
    ...failed.map(({ title, reason }) => `failed: ${title}: ${reason}`),
    ...runners.map(
      ({ host, version, memoryMib }) =>
        `runner on ${host}: version ${version}, up to ${formatCount(memoryMib)} MiB of memory per trial`,
    ),
    ...(runners.length === 0 ? ["no runner is connected"] : []),
  ];
  return {
    json: () => printableLines(jsonText({ versions, runners, failed })),
    summary: () => printableLines(lines.join("\n")),
  };
}

async function changeQueue(
  flags: QueueFlags,
  { note, environment, queue: importQueueModule }: Context,
): Promise<void> {
  const { open, engineName, cancelAll, retryAll } = await importQueueModule();
  // `open` requires a signal. This one is never aborted.
  const { signal } = new AbortController();
  const engine = engineName((await environment()).wasmHash);
  // The name only labels the connection: a "viewer" is neither a sender nor a runner.
  await using database = await open(flags.queue, { name: "viewer", engine, note, signal });
  if (flags.cancel === true) note(`cancelled ${plural(await cancelAll(database), "trial")}`);
  if (flags.retry === true) note(`requeued ${plural(await retryAll(database), "trial")}`);
}

function renderVersions(versions: readonly VersionState[]): string {
  if (versions.length === 0) return "the queue is empty";
  const columns = [
    { title: "trials by version", align: "left" as const },
    ...STATES.map((title) => ({ title, align: "right" as const })),
  ];
  const rows = versions.map(({ version, counts }) => [
    version,
    ...STATES.map((state) => formatCount(counts[state])),
  ]);
  return renderTable(columns, rows);
}

/** The work of `hearsay runner` and `hearsay queue`, and the queue behind `--queue` of run and tune. */
import { availableParallelism } from "node:os";
import { InputError } from "../../shared/errors.js";
import { readEnvironment } from "../../records/environment.js";
import { plural } from "../../report/format.js";
import { QueueDatabase } from "../../simulator/queue/database.js";
import { engineName, runnerName, runnerOf, SIZES_MIB } from "../../simulator/queue/jobs.js";
import { playQueue } from "../../simulator/queue/runner.js";
import {
  cancelAll,
  failedTrials,
  retryAll,
  STATES,
  versionStates,
  type VersionState,
} from "../../simulator/queue/state.js";
import { submitTo, type Submission } from "../../simulator/queue/submit.js";
import type { PlayTrials } from "../../simulator/run/side-by-side.js";
import { formatBytes, formatCount } from "../../shared/units.js";
import { EXIT } from "../terminal/exit.js";
import { catchInterrupt } from "../terminal/interrupt.js";
import { renderTable } from "../terminal/table.js";

export interface RunnerFlags {
  readonly queue: string;
  /** Bytes. */
  readonly memory?: number;
  readonly threads?: number;
  readonly untilEmpty?: true;
  readonly quiet?: true;
}

export interface QueueFlags {
  readonly queue: string;
  readonly cancel?: true;
  readonly retry?: true;
  readonly json?: true;
}

const MIB = 2 ** 20;
/** The rest is for the program itself, and for others. */
const MEMORY_SHARE = 0.8;

/** Plays trials on the runners of a queue. @param work is given who plays them */
export async function withRunners<T>(
  url: string,
  submission: Submission & { readonly signal: AbortSignal },
  work: (playTrials: PlayTrials) => Promise<T>,
): Promise<T> {
  const { note, signal } = submission;
  const database = await QueueDatabase.open(url, {
    name: "sender",
    engine: engineName(submission.wasmHash),
    note,
    signal,
  });
  try {
    return await work(await submitTo(database, submission));
  } finally {
    await database.close();
  }
}

export async function runRunner(flags: RunnerFlags): Promise<number> {
  const say = (line: string): void => {
    if (flags.quiet !== true) process.stderr.write(`${line}\n`);
  };
  const engine = engineName(readEnvironment().wasmHash);
  const lanes = flags.threads ?? availableParallelism();
  const bytes = flags.memory ?? process.availableMemory() * MEMORY_SHARE;
  const memoryMib = Math.floor(bytes / MIB);
  if (memoryMib < SIZES_MIB[0]) {
    throw new InputError(`a runner needs ${SIZES_MIB[0]} MiB of memory, got ${formatBytes(bytes)}`);
  }
  const interrupt = catchInterrupt(() =>
    say("gives back what has not ended; Ctrl-C again to quit at once"),
  );
  const { signal } = interrupt;
  const name = runnerName({ engine, memoryMib: largestOf(memoryMib) });
  const database = await QueueDatabase.open(flags.queue, { name, engine, note: say, signal });
  try {
    checkVersion(engine, await versionStates(database));
    say(
      `plays runs of version ${engine}: ${plural(lanes, "trial")} at a time, ${formatBytes(bytes)}`,
    );
    let count = 0;
    await playQueue(database, {
      engine,
      lanes,
      memoryMib,
      untilEmpty: flags.untilEmpty === true,
      signal,
      onEnd(title, outcome) {
        count++;
        if ("failure" in outcome) say(`${title}: ${outcome.failure}`);
        else say(`${title}, seed ${outcome.trial.seed}`);
      },
    });
    say(`played ${plural(count, "trial")}`);
    return signal.aborted ? EXIT.interrupted : EXIT.fine;
  } finally {
    interrupt.release();
    await database.close();
  }
}

function largestOf(memoryMib: number): number {
  return SIZES_MIB.findLast((size) => size <= memoryMib)!;
}

/** @throws InputError when only runs of other versions wait: they would wait for ever */
function checkVersion(engine: string, states: readonly VersionState[]): void {
  const waiting = states.filter(({ counts }) => counts.waiting > 0).map(({ version }) => version);
  if (waiting.length === 0 || waiting.includes(engine)) return;
  throw new InputError(
    `the runs in the queue are for version ${waiting.join(", ")}, and this is ${engine}: ` +
      "install the version that put them there",
  );
}

export async function runQueue(flags: QueueFlags): Promise<number> {
  const note = (line: string): void => void process.stderr.write(`${line}\n`);
  const { signal } = new AbortController();
  const engine = engineName(readEnvironment().wasmHash);
  const database = await QueueDatabase.open(flags.queue, { name: "viewer", engine, note, signal });
  try {
    if (flags.cancel === true) note(`cancelled ${plural(await cancelAll(database), "trial")}`);
    if (flags.retry === true) note(`put back ${plural(await retryAll(database), "trial")}`);
    const versions = await versionStates(database);
    const failed = await failedTrials(database);
    const runners = (await database.members()).flatMap(({ name, host }) => {
      const runner = runnerOf(name);
      return runner === undefined
        ? []
        : [{ host, version: runner.engine, memoryMib: runner.memoryMib }];
    });
    const text =
      flags.json === true
        ? JSON.stringify({ versions, runners, failed }, null, 1)
        : [
            renderVersions(versions),
            ...failed.map(({ title, reason }) => `failed: ${title}: ${reason}`),
            ...runners.map(
              ({ host, version, memoryMib }) =>
                `runner on ${host}: version ${version}, trials of up to ${formatCount(memoryMib)} MiB`,
            ),
            ...(runners.length === 0 ? ["no runner is connected"] : []),
          ].join("\n");
    process.stdout.write(`${text.replace(/[^\P{C}\n]/gu, "?")}\n`);
    return EXIT.fine;
  } finally {
    await database.close();
  }
}

function renderVersions(versions: readonly VersionState[]): string {
  if (versions.length === 0) return "the queue is empty";
  const columns = [
    { title: "trials of version", align: "left" as const },
    ...STATES.map((title) => ({ title, align: "right" as const })),
  ];
  const rows = versions.map(({ version, counts }) => [
    version,
    ...STATES.map((state) => formatCount(counts[state])),
  ]);
  return renderTable(columns, rows);
}

/** The work of `hearsay runner`: takes trials from a queue until Ctrl-C. */
import { availableParallelism } from "node:os";
import { freeBytes } from "../../../../shared/free-memory.js";
import { InputError } from "../../../../shared/errors.js";
import { plural } from "../../../../report/format.js";
import { runnerName, SIZES_MIB, type TrialOutcome } from "../../jobs/jobs.js";
import type { VersionState } from "../../jobs/state.js";
import { formatBytes } from "../../../../shared/units.js";
import { EXIT } from "../../../../cli/terminal/exit.js";
import type { Context } from "../../../../cli/frame/context.js";
import type { Result } from "../../../../cli/frame/result.js";

export interface RunnerFlags {
  readonly queue: string;
  /** The memory limit in bytes. */
  readonly memory?: number;
  readonly threads?: number;
  readonly untilEmpty?: true;
}

const MIB = 2 ** 20;
/** The share of free memory for trials. The rest is for the runner itself and other programs. */
const MEMORY_SHARE = 0.8;

export async function runRunner(flags: RunnerFlags, context: Context): Promise<Result> {
  const { note } = context;
  const { open, engineName, serveQueue, versionStates } = await context.queue();
  // `engine` identifies this build of hearsay. Messages and the queue's state call it the version.
  const engine = engineName((await context.environment()).wasmHash);
  const slots = flags.threads ?? availableParallelism();
  const bytes = flags.memory ?? freeBytes() * MEMORY_SHARE;
  const memoryMib = Math.floor(bytes / MIB);
  if (memoryMib < SIZES_MIB[0]) {
    throw new InputError(
      `a runner needs at least ${SIZES_MIB[0]} MiB of memory, got ${formatBytes(bytes)}`,
    );
  }
  const name = runnerName({ engine, memoryMib: largestSizeWithin(memoryMib) });
  return context.watch(async ({ signal }) => {
    await using database = await open(flags.queue, { name, engine, note, signal });
    checkVersion(engine, await versionStates(database));
    note(
      `running trials for version ${engine}: ${plural(slots, "trial")} at a time, using up to ${formatBytes(bytes)} of memory`,
    );
    let finishedTrials = 0;
    await serveQueue(database, {
      engine,
      slots,
      memoryMib,
      untilEmpty: flags.untilEmpty === true,
      signal,
      onEnd(title, outcome) {
        finishedTrials++;
        note(outcomeLine(title, outcome));
      },
    });
    note(`ran ${plural(finishedTrials, "trial")}`);
    return { exit: signal.aborted ? EXIT.interrupted : EXIT.fine };
  }, "returning unfinished trials to the queue");
}

function outcomeLine(title: string, outcome: TrialOutcome): string {
  if ("failure" in outcome) return `${title}: ${outcome.failure}`;
  return `${title}, seed ${outcome.seed}`;
}

/**
 * Trials are queued by the memory that they need: each size in SIZES_MIB, an ascending list, has its own queue. Returns
 * the largest size that this runner can serve.
 */
function largestSizeWithin(memoryMib: number): number {
  return SIZES_MIB.findLast((size) => size <= memoryMib)!;
}

/** @throws InputError when all waiting runs are for other versions */
function checkVersion(engine: string, states: readonly VersionState[]): void {
  const waiting = states.filter(({ counts }) => counts.waiting > 0).map(({ version }) => version);
  if (waiting.length === 0 || waiting.includes(engine)) return;
  throw new InputError(
    `the runs in the queue are for version ${waiting.join(", ")}, but this runner is version ${engine}: ` +
      "install the version that queued them",
  );
}

/** Runs the same trials in the base and in the head, each in a new process. They take short turns, unless they have real data. */
import { artifact } from "../../../shared/artifacts.js";
import { probedWaitShare } from "../../../shared/core-wait.js";
import { TrialFailure } from "../../../shared/errors.js";
import { runInLockstep, type Step } from "../../../shared/lockstep.js";
import { protection } from "../../project/protection.js";
import { runsOwnCode } from "../../project/simulated-files.js";
import { guardOf, writableIn } from "../../sides/copies/origins.js";
import { AskedProcess, forkChild } from "../../tasks/processes/asked-process.js";
import { ALL_THREADS, shareCore } from "../../tasks/timer/cores.js";
import type { Sides } from "../../project/names.js";
import type { Opened, RunReply, RunRequest, RunSource, Trial } from "./messages.js";

/** A larger run gets more time for a step, which may be a whole untimed trial. */
const USUAL_NODES = 200_000;

/** The head runs, but has nothing to be compared with. */
export class BaseFailure extends Error {}

/** A process that loads a user's code is confined, as that of a benchmark file is. */
function startSide({
  root,
  args,
  hearsay,
  name = args[0],
}: RunSource): AskedProcess<RunRequest, RunReply> {
  // --import would miss a thread that starts from a text.
  const guard = artifact("measure", "scenario-guard.js");
  const limits = runsOwnCode(root, args)
    ? { flags: [`--require=${guard}`], writable: writableIn(root) ?? [] }
    : { flags: [] };
  const child = forkChild({ file: ["measure", "run-side.js"], hearsay, ...limits });
  return new AskedProcess(child, name);
}

class SideRun {
  opened: Opened | undefined;
  trials: readonly Trial[] = [];
  /** Which core it takes for its timed steps, as a number in [0, 1). Undefined once it has one. */
  #coreChoice: number | undefined;
  readonly #source: RunSource;
  readonly #signal: AbortSignal;
  #child: AskedProcess<RunRequest, RunReply> | undefined;

  constructor(source: RunSource, signal: AbortSignal, coreChoice?: number) {
    this.#coreChoice = coreChoice;
    this.#source = source;
    this.#signal = signal;
    signal.addEventListener("abort", this.stop);
  }

  /** The first step only opens the run. */
  readonly step: Step = async () => {
    this.#signal.throwIfAborted();
    if (this.#child === undefined) {
      // This copies the data that variables name. A restricted process can write only to the copies that it starts with.
      const guard = await guardOf(this.#source.root, {});
      this.#signal.throwIfAborted();
      this.#child = startSide(this.#source);
      const { opened } = await this.#child.ask({ ask: "open", ...this.#source, guard });
      if (!opened!.supportsTiming)
        throw new Error("its hearsay is older than 3.0, and times trials in another way");
      this.opened = opened;
      return opened!.isPaced ? "untimed" : "timed";
    }
    const { isPaced, scenario, workers } = this.opened!;
    // All trials of a program are one step. The simulator itself notices if it hangs.
    const patience = isPaced ? Math.ceil(scenario.nodes / USUAL_NODES) : Infinity;
    const { next, trials = [] } = await this.#child.ask({ ask: "step" }, patience);
    this.trials = trials;
    if (next === "timed" && workers === 1 && this.#coreChoice !== undefined) {
      await shareCore([this.#child.pid], this.#coreChoice, ALL_THREADS);
      this.#coreChoice = undefined;
    }
    return next!;
  };

  /** Takes all steps as one, and ends the process. */
  readonly finish: Step = async () => {
    try {
      while ((await this.step()) !== "done");
      return "done";
    } finally {
      this.stop();
    }
  };

  readonly stop = (): void => {
    this.#signal.removeEventListener("abort", this.stop);
    this.#child?.stop();
  };
}

/** Runs one side to its end. */
export async function runAlone(source: RunSource): Promise<readonly Trial[]> {
  const run = new SideRun(source, new AbortController().signal);
  await run.finish();
  return run.trials;
}

/** Loads a run and its files, without a trial. */
export async function openRun(source: RunSource, signal: AbortSignal): Promise<Opened> {
  const run = new SideRun(source, signal);
  await run.step().finally(run.stop);
  return run.opened!;
}

export interface RunPair {
  readonly opened: Sides<Opened>;
  readonly trials: Sides<readonly Trial[]>;
  /** How busy the machine was just afterwards. The sides' own waits would include those for each other. */
  readonly waited?: number;
}

/**
 * @param order the order of the sides in each turn
 * @param checkHead throws if the head's trials are unsound
 * @throws BaseFailure only after the head has run and passed its check, so that its own failure is never hidden
 */
export async function runPair(
  sources: Sides<RunSource>,
  order: readonly ("base" | "head")[],
  checkHead: (trials: readonly Trial[]) => void,
  signal: AbortSignal,
): Promise<RunPair> {
  // Both sides take the same core, and the next round another.
  const coreChoice = order[0] === "base" ? 0 : 0.5;
  const base = new SideRun(sources.base, signal, coreChoice);
  const head = new SideRun(sources.head, signal, coreChoice);
  let baseError: Error | undefined;
  const hasRealData =
    protection.wanted === "one at a time" &&
    [sources.base, sources.head].some(({ root, args }) => runsOwnCode(root, args));
  const pace = hasRealData ? "finish" : "step";
  const stepBase: Step = () =>
    base[pace]().catch((error: Error) => {
      // A killed process is no fault of the base's code.
      if (error instanceof TrialFailure) throw error;
      baseError = error;
      return "done";
    });
  try {
    await runInLockstep(order.map((side) => (side === "base" ? stepBase : head[pace])));
  } finally {
    base.stop();
    head.stop();
  }
  checkHead(head.trials);
  if (baseError !== undefined) throw new BaseFailure(`the base fails: ${baseError.message}`);
  return {
    opened: { base: base.opened!, head: head.opened! },
    trials: { base: base.trials, head: head.trials },
    waited: probedWaitShare(() => performance.now()),
  };
}

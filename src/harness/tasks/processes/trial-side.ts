/**
 * Runs in a child process, and times the same simulation trial repeatedly in the worker pool of one built checkout:
 * the base or the head. It needs only `runScenario` and `WorkerPool` of that build, so it can also time commits that do
 * not declare the benchmark.
 *
 * A machine's speed drifts during a long trial. So a trial can be paced: it pauses every few rounds, and the other side
 * takes a turn. The part of a trial between two pauses is a step.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { allThreadsNs, probedWaitShare } from "../../../shared/core-wait.js";
import { inSteps, type Pacing, type Phase, type Step } from "../../../shared/lockstep.js";
import { countsWaits } from "../../../shared/running-clock.js";
import { warmUpTrials } from "../../../shared/statistics/steady.js";
import { NS_PER_MS } from "../../../shared/units.js";
import type { TimedTrial, TrialReply, TrialRequest, VariantSource } from "./messages.js";

type RunTrial = (pacing?: Pacing) => Promise<TimedTrial>;

interface Captured {
  readonly runTrial: RunTrial;
  readonly usage: Pick<NonNullable<TrialReply["usage"]>, "planned" | "prepare">;
}

interface Job {
  readonly plan?: { readonly memoryBytes: number };
}

/** The part of dist/workers/pool.js that is used here. */
interface PoolModule {
  readonly WorkerPool: {
    readonly prototype: {
      runTrial: (job: Job, signal?: AbortSignal, pacing?: Pacing) => Promise<TimedTrial>;
    };
  };
}

export class TrialSide {
  /** The trial that "open-trial" has captured. */
  #captured: Captured | undefined;
  /** Runs the next step of the trial that is under way. Undefined between trials. */
  #runStep: Step | undefined;
  /** The result of the latest finished trial. */
  #lastTrial: TimedTrial | undefined;
  /** Totals over the pauses of the current trial. CPU time used in a pause would disturb the other side's turn. */
  #paused = { wallMs: 0, cpuMs: 0 };
  #waitedShare: number | undefined;
  /** The time of the latest trial outside its rounds and pauses. */
  #untimedMs = 0;

  /** The parent sends "open-trial" once. For each trial, it then sends "step-trial" until the reply says "done". */
  async answer(request: TrialRequest): Promise<TrialReply> {
    if (request.ask === "open-trial") return this.#open(request.source);
    this.#runStep ??= this.#newSteppedTrial(request.roundsPerTurn);
    // `next` tells whether the following step is "timed" or "untimed", or that the trial is "done".
    const next = await this.#runStep();
    if (next !== "done") return { next };
    this.#runStep = undefined;
    const { wallMs, cpuMs } = this.#paused;
    const pausedCpuShare = wallMs === 0 ? 0 : cpuMs / wallMs;
    const setup = this.#untimedMs * NS_PER_MS;
    const usage = { ...this.#captured!.usage, peak: peakBytes(), setup };
    return { next, trial: this.#lastTrial!, usage, pausedCpuShare, waitedShare: this.#waitedShare };
  }

  /** Captures the trial, and repeats it without pauses as a warm-up. */
  async #open(source: VariantSource): Promise<TrialReply> {
    this.#captured = await captureTrial(source);
    // The record has wall times, as for the timed trials.
    const ns: number[] = [];
    const runTrial = async () => {
      await this.#runAndStoreResult();
      const { elapsedMs } = this.#lastTrial!;
      ns.push(elapsedMs * NS_PER_MS);
      return { elapsedMs, waitedMs: elapsedMs * (this.#waitedShare ?? 0) };
    };
    const backend = source.variant === "ts" ? "ts" : "wasm";
    const { state } = await warmUpTrials(runTrial, backend, () => performance.now());
    return { warmUp: { state, ns }, trial: this.#lastTrial! };
  }

  /** Returns a function whose calls each run one step of a new trial. Without `roundsPerTurn`, it never pauses. */
  #newSteppedTrial(roundsPerTurn: number | undefined): Step {
    // `pause` ends the current step. Its promise resolves when the next step begins.
    return inSteps((pause) => {
      if (roundsPerTurn === undefined) return this.#runAndStoreResult();
      const onPause = (next: Phase) => this.#measurePause(pause(next));
      return this.#runAndStoreResult({ roundsPerTurn, onPause });
    });
  }

  async #measurePause(resumed: Promise<void>): Promise<void> {
    const start = performance.now();
    const cpuStart = process.cpuUsage();
    await resumed;
    const { user, system } = process.cpuUsage(cpuStart);
    this.#paused.cpuMs += (user + system) / 1000;
    this.#paused.wallMs += performance.now() - start;
  }

  async #runAndStoreResult(pacing?: Pacing): Promise<void> {
    this.#paused = { wallMs: 0, cpuMs: 0 };
    const before = allThreadsNs();
    const start = performance.now();
    const { digest, elapsedMs, rounds } = await this.#captured!.runTrial(pacing);
    this.#untimedMs = Math.max(0, performance.now() - start - elapsedMs - this.#paused.wallMs);
    const after = allThreadsNs();
    const ran = after.ran - before.ran;
    const waited = after.waited - before.waited;
    // A thread that has ended takes its times out of the totals.
    this.#waitedShare = ran > 0 && waited >= 0 ? waited / (ran + waited) : undefined;
    if (!countsWaits) this.#waitedShare = probedWaitShare(() => performance.now());
    this.#lastTrial = { digest, elapsedMs, rounds };
  }
}

const STATUS_FILE = "/proc/self/status";

/** On Linux, `maxRSS` starts at the size of the parent process. */
function peakBytes(): number {
  const status = existsSync(STATUS_FILE) ? readFileSync(STATUS_FILE, "utf8") : "";
  return 1024 * Number(/^VmHWM:\s*(\d+)/m.exec(status)?.[1] ?? process.resourceUsage().maxRSS);
}

/**
 * Returns a function that runs the scenario's trial. Only the build itself can make the job that its pool expects, so
 * this starts `runScenario` and intercepts its first call of `runTrial`. That call never resolves. `runScenario`
 * therefore never closes the pool, whose threads and memory live as long as this process.
 */
export async function captureTrial(source: VariantSource): Promise<Captured> {
  const poolPrototype = (await load<PoolModule>(source, "workers/pool.js")).WorkerPool.prototype;
  const library = await load<{ runScenario(settings: object): Promise<unknown> }>(
    source,
    "index.js",
  );
  const { runTrial } = poolPrototype;
  const start = performance.now();
  return new Promise((resolve, reject) => {
    // Intercept the first call only, and keep its pool (`this`) and its job for the repetitions.
    poolPrototype.runTrial = function (job) {
      poolPrototype.runTrial = runTrial;
      const prepare = (performance.now() - start) * NS_PER_MS;
      resolve({
        runTrial: (pacing) => runTrial.call(this, job, undefined, pacing),
        usage: { prepare, ...(job.plan && { planned: job.plan.memoryBytes }) },
      });
      return new Promise(() => undefined);
    };
    library
      .runScenario({ ...source.scenario, backend: source.variant, trials: 1, observe: false })
      .then(() => reject(new Error("the trial did not run in the worker pool")), reject);
  });
}

function load<Module>({ root }: VariantSource, file: string): Promise<Module> {
  return import(pathToFileURL(join(root!, "dist", file)).href) as Promise<Module>;
}

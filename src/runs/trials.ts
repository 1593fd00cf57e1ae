/** Runs the trials of one scenario in a reusable memory, reports their progress, and detects hung programs. */
import { abortTrial, PROGRESS_COVERAGE, PROGRESS_ROUND } from "../simulator/engine/control.js";
import { pickOrigin } from "../simulator/engine/environment/origin.js";
import type { TrialPlan } from "../simulator/engine/plan/plan.js";
import {
  prepareAfter,
  prepareGraph,
  prepareTrial,
  usefulWorkers,
  withCapacity,
  type Prepared,
} from "../simulator/engine/plan/prepare.js";
import { BrokenLaw, Hangs, LimitReached, TrialFailure } from "../shared/errors.js";
import { memoryShortage } from "../shared/free-memory.js";
import { compileWasm } from "../kernels/backend/wasm.js";
import { withLength } from "../simulator/scenario/length.js";
import type { Pacing } from "../shared/lockstep.js";
import { networkOfTrial } from "../simulator/network/graphs.js";
import type { CallWatch } from "../optional/own-code/programs/deadline.js";
import type { Watched } from "../simulator/watch/law-watch.js";
import type { FinishedTrial } from "../workers/jobs.js";
import type { WorkerPool } from "../workers/pool.js";
import { countsInTrials, filesText } from "./counted-load.js";
import { workClock } from "./cpu-time.js";
import type { BackendName, Scenario, TrialSettings } from "../simulator/scenario/scenario.js";

/** Progress is read from shared memory this often. */
const POLL_MS = 100;
/** The number of f64 cells at the start of the control block, enough to include both `PROGRESS_…` cells. */
const CONTROL_CELLS = 4;
const BUSY_GOROUTINE = "; a goroutine may be busy-waiting, and goroutines are never preempted here";

/** Receives the rounds or periods so far, the share informed, and whether a built-in checker is running. */
type ProgressListener = (round: number, coverage: number, isChecking?: boolean) => void;

export interface ExecutorOptions {
  /** Default: 1. */
  readonly workers?: number;
  /** Whether trials are traced: they then record details of each node, such as when it was informed. */
  readonly observe?: boolean;
  /** Whether to measure the wall time of each round. Each result then has `roundMs` and `waitedMs`. */
  readonly timesRounds?: boolean;
  /** If set, the protocol's properties ("laws") are checked during each trial, and each result includes `laws`. */
  readonly watches?: Watched | undefined;
  /** Set if the results are not read. A trial is then never repeated to complete its measures. */
  readonly ignoresResults?: boolean;
  /** The finished executor that this one runs after. Its memory may be reused, to save an allocation. */
  readonly after?: TrialExecutor | undefined;
  /** Set if a traced executor will run `after` this one. The memory is then made large enough for both. */
  readonly isBeforeTrace?: boolean;
  /** Whether its trials count the choices of peers. By default they do if the scenario `countsInTrials`. */
  readonly isCounting?: boolean;
}

interface FailedTrial extends NonNullable<TrialFailure["trial"]> {
  readonly scenario: Scenario;
  /** The time at which an invariant was violated. */
  readonly at: number | undefined;
}

/** Polls a running trial. */
interface TrialMonitor {
  /** Rejects if memory runs out, or a call into the program takes too long. It never resolves. */
  readonly overdue: Promise<never>;
  /** Stops polling, and reports the final progress. */
  readonly stop: () => void;
}

const failedScenarios = new WeakMap<TrialFailure, Scenario>();

/**
 * Attaches the scenario and seed to a trial's failure, so that `failedTrialOf` can find them.
 * @returns the same error
 */
export function tagFailedTrial(error: unknown, scenario: Scenario, seed: number): unknown {
  if (!(error instanceof TrialFailure) || error instanceof LimitReached) return error;
  error.trial ??= { seed, log: [] };
  failedScenarios.set(error, scenario);
  return error;
}

/** The trial that ended with this error, or with its cause. */
export function failedTrialOf(error: unknown): FailedTrial | undefined {
  if (!(error instanceof Error)) return undefined;
  if (!(error instanceof TrialFailure)) return failedTrialOf(error.cause);
  const scenario = failedScenarios.get(error);
  if (scenario === undefined) return failedTrialOf(error.cause);
  const at = error instanceof BrokenLaw ? error.broken.at : undefined;
  return { ...error.trial!, scenario, at };
}

export interface TrialOptions {
  /** Pauses the trial at intervals, so that two trials can take turns. */
  readonly pacing?: Pacing | undefined;
  /** Ends a warm-up early. */
  readonly maxRounds?: number | undefined;
}

export class TrialExecutor {
  readonly timesRounds: boolean;
  readonly #scenario: Scenario;
  readonly #settings: TrialSettings;
  readonly #pool: WorkerPool;
  readonly #watches: Watched | undefined;
  readonly #ignoresResults: boolean;
  /** The message capacity, as a multiple of the protocol's estimate. `withCapacity` raises it when necessary. */
  #capacity = 1;
  #prepared: Prepared;
  #plan: TrialPlan;

  /** @throws InputError when the trial would not fit, before anything is allocated. */
  constructor(scenario: Scenario, pool: WorkerPool, options: ExecutorOptions = {}) {
    const { workers = 1, observe = false, timesRounds = false, watches, after } = options;
    scenario.protocol.programLimits?.check(scenario.nodes, pool.threads);
    this.#scenario = scenario;
    this.timesRounds = timesRounds;
    this.#watches = watches;
    this.#ignoresResults = options.ignoresResults === true;
    // Properties are checked if the caller asks for it (`watches`), or if the protocol has invariants. The bit-level
    // fast path cannot check them, and setting `observe` disables that path.
    const { always: invariants, bitRounds: fastPath } = scenario.protocol;
    const checksProperties = (watches ?? invariants) !== undefined;
    const mustAvoidFastPath = checksProperties && fastPath !== undefined;
    const { isCounting = !timesRounds && countsInTrials(scenario) } = options;
    const requestedSettings = {
      ...scenario,
      workers,
      isCounting,
      observe: observe || mustAvoidFastPath,
    };
    this.#settings = { ...requestedSettings, workers: usefulWorkers(requestedSettings) };
    this.#pool = pool;
    // The memory also has room for the later trials that trace or count.
    const { isBeforeTrace = false } = options;
    const later =
      isBeforeTrace || scenario.countsLoad
        ? { ...this.#settings, observe: isBeforeTrace, isCounting: scenario.countsLoad }
        : undefined;
    const canReuseMemory = after !== undefined && after.#scenario.protocol === scenario.protocol;
    this.#prepared = canReuseMemory
      ? prepareAfter(after.#prepared, this.#settings)
      : prepareTrial(this.#settings, undefined, later);
    this.#plan = this.#prepared.plan;
  }

  /**
   * The plan (memory layout and engine settings) for the first seed. Other seeds may have their own graph and plan, but
   * a record must not depend on which trial ran last.
   */
  get plan(): TrialPlan {
    return this.#plan;
  }

  /**
   * Runs one trial. If it runs out of room for messages, it starts again with a larger memory.
   * @param onProgress called while the trial runs
   */
  async runTrial(
    backend: BackendName,
    seed: number,
    onProgress: ProgressListener,
    signal?: AbortSignal,
    { pacing, maxRounds }: TrialOptions = {},
  ): Promise<FinishedTrial> {
    const trial = await withCapacity((capacity) => {
      if (capacity > this.#capacity) {
        this.#prepared = prepareTrial({ ...this.#settings, capacity });
        this.#plan = this.#prepared.plan;
      }
      this.#capacity = capacity;
      this.#prepared = prepareGraph(this.#prepared, seed);
      return this.#runOnce(backend, seed, onProgress, signal, { pacing, maxRounds });
    }, this.#capacity);
    // The measures of a traced trial are not used, so it needs no second run.
    if (this.#settings.observe || this.#ignoresResults) return trial;
    if (trial.output?.clients === undefined) return trial;
    const { withSpreadTimes } = await import("../optional/own-code/run/probed-trial.js");
    // To measure how fast values spread, `withSpreadTimes` may repeat the trial with a program that probes the nodes.
    return withSpreadTimes(this.#scenario, trial, (probingProgram) =>
      this.#runOnce(backend, seed, onProgress, signal, {}, probingProgram),
    );
  }

  /**
   * Runs a seed untimed, to count its load for `withCountedLoad`. It uses this memory, so that the threads stay warm.
   * @returns undefined if the scenario needs no such trial
   */
  async countLoad(
    seed: number,
    onProgress: ProgressListener,
    signal?: AbortSignal,
  ): Promise<FinishedTrial | undefined> {
    if (!this.#scenario.countsLoad || this.#settings.isCounting) return undefined;
    const network = networkOfTrial(this.#prepared.settings.network, seed);
    const options = { workers: this.#settings.workers, after: this, isCounting: true };
    const counter = new TrialExecutor({ ...this.#scenario, network }, this.#pool, options);
    const trial = await counter.runTrial(this.#scenario.backends[0]!, seed, onProgress, signal);
    this.#prepared = prepareAfter(counter.#prepared, { ...this.#prepared.settings, network });
    return trial;
  }

  /** One attempt at a trial, in the memory that is prepared now. */
  async #runOnce(
    backend: BackendName,
    seed: number,
    onProgress: ProgressListener,
    signal: AbortSignal | undefined,
    { pacing, maxRounds }: TrialOptions,
    program = this.#scenario.protocol.program,
  ): Promise<FinishedTrial> {
    const { settings, plan, memory } = this.#prepared;
    const callWatch =
      program &&
      (await import("../optional/own-code/programs/deadline.js")).watchCalls(program, plan, memory);
    const monitor = this.#startMonitor(seed, program, callWatch, onProgress);
    try {
      const { origin, reachable } = pickOrigin(settings.network, seed);
      const job = {
        backend,
        plan: maxRounds === undefined ? plan : { ...plan, stop: withLength(plan.stop, maxRounds) },
        memory,
        module: compileWasm(),
        seed,
        origin,
        reachable,
        digestEachRound: false,
        timesRounds: this.timesRounds,
        watches: this.#watches,
        built: this.#scenario.protocol.built,
        program,
        filterFile: this.#scenario.filterFile,
        samplerFile: this.#scenario.samplerFile,
      };
      return await Promise.race([this.#pool.runTrial(job, signal, pacing), monitor.overdue]);
    } catch (error) {
      const outOfMemoryError = callWatch?.fullHeap(error);
      // A user's file may exhaust the heap, or let through so many pushes that they find no room.
      const files = filesText(this.#scenario);
      if (files !== "" && error instanceof TrialFailure)
        error.message = `with ${files}, ${error.message}`;
      throw tagFailedTrial(outOfMemoryError ?? error, this.#scenario, seed);
    } finally {
      monitor.stop();
    }
  }

  /** Polls two fields that the workers write in shared memory: "control" has the progress, "calls" the current call. */
  #startMonitor(
    seed: number,
    program: Scenario["protocol"]["program"],
    callWatch: CallWatch | undefined,
    onProgress: ProgressListener,
  ): TrialMonitor {
    const { plan, memory } = this.#prepared;
    const controlAt = plan.fields.control?.at ?? 0;
    const controlCells = new Float64Array(memory.buffer, controlAt, CONTROL_CELLS);

    // On an event clock, the workers count progress in ticks.
    const progressPerRound = plan.clock.kind === "event" ? plan.clock.periodTicks : 1;
    const reportProgress = (): void => {
      onProgress(
        (controlCells[PROGRESS_ROUND] ?? 0) / progressPerRound,
        controlCells[PROGRESS_COVERAGE] ?? 0,
        callWatch?.isChecking,
      );
    };

    const threadCpuMs = workClock(this.#pool.threads);
    const overdue = Promise.withResolvers<never>();
    const timer = setInterval(() => {
      reportProgress();
      const error = callWatch?.overdue(threadCpuMs()) ?? memoryShortage();
      if (error === undefined) return;
      const hint = error instanceof Hangs && program?.isGo === true ? BUSY_GOROUTINE : "";
      error.message += ` (seed ${seed})${hint}`;
      overdue.reject(error);
      abortTrial(memory.buffer, controlAt);
    }, POLL_MS);
    const stop = (): void => {
      clearInterval(timer);
      reportProgress();
    };
    return { overdue: overdue.promise, stop };
  }

  /** A view of a named array in the trial's memory, for reading after the trial. */
  field(name: string): Uint32Array | Uint16Array {
    const { plan, memory } = this.#prepared;
    const field = plan.fields[name];
    if (field === undefined) throw new Error(`hearsay bug: no field ${name}`);
    const { buffer } = memory;
    return field.type === "u16"
      ? new Uint16Array(buffer, field.at, field.count)
      : new Uint32Array(buffer, field.at, field.count);
  }
}

/**
 * Runs each seed of a scenario on all of its backends, so that their times can be compared. After a warm-up, long
 * trials run in lockstep (taking turns every few rounds), each backend with its own threads and memory. Otherwise the
 * backends alternate trial by trial.
 */
import { freeBytes } from "../shared/free-memory.js";
import { inSteps, runInLockstep, turnLength, type Pacing } from "../shared/lockstep.js";
import { warmUpTrials } from "../shared/statistics/steady.js";
import { peakBytesOf } from "../simulator/engine/plan/plan.js";
import type { BackendName, Scenario } from "../simulator/scenario/scenario.js";
import type { FinishedTrial } from "../workers/jobs.js";
import { WorkerPool } from "../workers/pool.js";
import { withCountedLoad } from "./counted-load.js";
import { type TrialOptions, TrialExecutor } from "./trials.js";
import type { TrialProgress } from "./types.js";

/** The share of free memory that the second backend may use. The rest is for an extra trial that traces messages. */
const FREE_SHARE_MAX = 0.5;

/** After so long a trial on the first backend, a share of its rounds is enough to compile the code of the second. */
const LONG_TRIAL = { ms: 2000, share: 0.4 };

interface PairHooks {
  readonly onProgress?: (progress: Omit<TrialProgress, "trials">) => void;
  readonly signal?: AbortSignal | undefined;
  readonly pacing?: Pacing | undefined;
  /** For scenarios that share threads and memory: gives the executor of the next trial. Lane 1 is used in lockstep. */
  readonly sharedExecutor?: (lane: 0 | 1) => TrialExecutor;
}

/** Receives a trial while its final state is still in the executor's memory. */
type OnResult = (backend: BackendName, result: FinishedTrial, executor: TrialExecutor) => void;

/** The machine-dependent inputs to the choice of lockstep. Tests replace them. */
const MACHINE = { turnLength, freeBytes };

export class PairedTrials {
  readonly #scenario: Scenario;
  readonly #firstExecutor: TrialExecutor;
  readonly #hooks: PairHooks;
  /** In lockstep, the second backend has its own pool, because a thread keeps code for only one memory. */
  #secondPool: WorkerPool | undefined;
  #secondExecutor: TrialExecutor;
  /** Set only in lockstep. */
  #roundsPerTurn: number | undefined;

  constructor(scenario: Scenario, executor: TrialExecutor, hooks: PairHooks) {
    this.#scenario = scenario;
    this.#firstExecutor = executor;
    this.#secondExecutor = executor;
    this.#hooks = hooks;
  }

  get isInLockstep(): boolean {
    return this.#roundsPerTurn !== undefined;
  }

  /** Runs unrecorded warm-up trials, and decides from their duration whether to use lockstep. */
  async warmUp(length: "one trial" | "until settled", machine = MACHINE): Promise<void> {
    const { backends, protocol } = this.#scenario;
    const [first, second] = backends;
    const warmUpResult = await this.#warmUpBackend(first!, length);
    if (second === undefined) return;
    const { workers } = this.#firstExecutor.plan;
    const secondMemoryFits =
      peakBytesOf(this.#firstExecutor.plan) <= FREE_SHARE_MAX * machine.freeBytes();
    // Programs never run in lockstep: they need extra memory, and a pause would trip their timeouts.
    const isProgram = protocol.program !== undefined;
    // `turnLength` returns undefined if the trial is too short for lockstep.
    if (secondMemoryFits && !isProgram) this.#roundsPerTurn = machine.turnLength(warmUpResult);
    if (this.isInLockstep && this.#hooks.sharedExecutor === undefined) {
      this.#secondPool = new WorkerPool(workers);
      const { timesRounds } = this.#firstExecutor;
      this.#secondExecutor = new TrialExecutor(this.#scenario, this.#secondPool, {
        workers,
        timesRounds,
      });
    }
    const isLong = warmUpResult.elapsedMs > LONG_TRIAL.ms;
    await this.#warmUpBackend(
      second,
      length,
      isLong ? Math.ceil(LONG_TRIAL.share * warmUpResult.rounds) : undefined,
    );
  }

  /** @param trial counts from 0, and is added to the scenario's seed */
  async run(trial: number, onResult: OnResult): Promise<void> {
    const { backends, countsLoad } = this.#scenario;
    const counted = countsLoad ? await this.#countLoad(trial) : undefined;
    // The order alternates (A B, B A, …), so that neither backend gains from going first.
    const order = trial % 2 === 0 ? backends : backends.toReversed();
    const runOn = async (backend: BackendName, signal?: AbortSignal, pacing?: Pacing) => {
      const result = await this.#runTrial(backend, { trial }, signal, { pacing });
      onResult(backend, withCountedLoad(this.#scenario, result, counted), this.#executor(backend));
    };
    const roundsPerTurn = this.#roundsPerTurn;
    if (roundsPerTurn === undefined) {
      for (const backend of order) await runOn(backend, this.#hooks.signal, this.#hooks.pacing);
      return;
    }
    // In lockstep, a trial that fails leaves the other one paused. `ended` then aborts it.
    const ended = new AbortController();
    const callerSignals = this.#hooks.signal === undefined ? [] : [this.#hooks.signal];
    const signal = AbortSignal.any([ended.signal, ...callerSignals]);
    // A trial calls `onPause` after each turn and waits. `inSteps` wraps it as a function that runs its next turn.
    const pausableTrials = order.map((backend) =>
      inSteps((onPause) => runOn(backend, signal, { roundsPerTurn, onPause })),
    );
    await runInLockstep(pausableTrials).finally(() => ended.abort());
  }

  async close(): Promise<void> {
    this.#secondExecutor = this.#firstExecutor;
    await this.#secondPool?.close();
  }

  #executor(backend: BackendName): TrialExecutor {
    const isFirst = backend === this.#scenario.backends[0];
    const shared = this.#hooks.sharedExecutor?.(isFirst || !this.isInLockstep ? 0 : 1);
    return shared ?? (isFirst ? this.#firstExecutor : this.#secondExecutor);
  }

  async #countLoad(trial: number): Promise<FinishedTrial | undefined> {
    const { seed, backends } = this.#scenario;
    const backend = backends[0]!;
    const watch = (round: number, coverage: number): void =>
      this.#hooks.onProgress?.({ backend, trial, round, coverage });
    return this.#executor(backend).countLoad((seed + trial) >>> 0, watch, this.#hooks.signal);
  }

  /** @returns the last trial */
  async #warmUpBackend(
    backend: BackendName,
    length: "one trial" | "until settled",
    maxRounds?: number,
  ): Promise<FinishedTrial> {
    const { trials, network, protocol } = this.#scenario;
    // Warm up with every trial's seed: a new seed may take new branches, and V8 would then compile during a timed trial.
    // One seed must do if seeds have different graphs, which take long to build. The same goes for a user's program:
    // if it failed here with a later seed, the results of the earlier seeds would be lost.
    const seeds = (network.graphs ?? protocol.program) === undefined ? trials : 1;
    let count = 0;
    const runTrial = () =>
      this.#runTrial(backend, { trial: count++ % seeds, isWarmUp: true }, this.#hooks.signal, {
        maxRounds,
      });
    if (length === "one trial" || maxRounds !== undefined) return runTrial();
    return (await warmUpTrials(runTrial, backend, () => performance.now())).last;
  }

  #runTrial(
    backend: BackendName,
    { trial, isWarmUp }: Pick<TrialProgress, "trial" | "isWarmUp">,
    signal: AbortSignal | undefined,
    options: TrialOptions,
  ): Promise<FinishedTrial> {
    const { seed, backends } = this.#scenario;
    const watch = (round: number, coverage: number): void => {
      const progress = { backend, trial, round, coverage, ...(isWarmUp && { isWarmUp, trial: 0 }) };
      // `pacing` is set in lockstep, where both backends advance together and only the first reports progress.
      if (options.pacing === undefined) this.#hooks.onProgress?.(progress);
      else if (backend === backends[0] && signal?.aborted !== true)
        this.#hooks.onProgress?.({ ...progress, isInLockstep: true });
    };
    return this.#executor(backend).runTrial(backend, (seed + trial) >>> 0, watch, signal, options);
  }
}

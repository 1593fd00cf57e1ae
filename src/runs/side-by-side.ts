/**
 * Runs trials of many scenarios in parallel. Each slot has its own thread and memory, and takes the next requested
 * trial as soon as it is free. All slots share one pool and the compiled module.
 */
import type { WaitedTime } from "../shared/busy.js";
import { TrialFailure } from "../shared/errors.js";
import type { TrialRecord } from "../records/run/record.js";
import { WorkerPool } from "../workers/pool.js";
import { Slots } from "./slots.js";
import { trialsAtOnce } from "./threads.js";
import { trialRecord } from "./trial-record.js";
import { TrialExecutor } from "./trials.js";
import type { Scenario } from "../simulator/scenario/scenario.js";
import { withCountedLoad } from "./counted-load.js";

/** A requested trial. `trial` counts from 0 and is added to the scenario's seed. */
export interface WantedTrial {
  readonly scenario: Scenario;
  readonly trial: number;
}

/** The caller's part in running trials side by side: `next` supplies the trials, and `keep` receives the results. */
export interface SideBySide<W extends WantedTrial> {
  /** Nodes of the largest scenario, which limits how many trials fit into memory at the same time. */
  readonly nodesMax: number;
  /** The most memory that one of the trials may write, which does so too. */
  readonly bytesMax?: number;
  /**
   * Returns the next trial of a free slot; undefined ends the slot.
   * @param last the slot's previous trial. Another trial of the same scenario needs no new memory
   */
  readonly next: (last: W | undefined) => W | undefined;
  /** Receives each finished trial, in any order. A timed one comes with the time in which it waited for a core. */
  readonly keep: (wanted: W, trial: TrialRecord, wait?: Omit<WaitedTime, "elapsedMs">) => void;
  readonly signal?: AbortSignal | undefined;
  /** The most trials that may wait for their results on runners. On this machine, the slots are the only limit. */
  readonly ahead?: number;
}

/**
 * Runs all requested trials, on the cores of this machine or on runners, which take them from a queue (../optional/queue/jobs).
 * @param workers the threads that share one trial
 */
export type RunTrials = <W extends WantedTrial>(
  workers: number,
  source: SideBySide<W>,
) => Promise<void>;

/** Larger trials run one after another, so that only one of them needs its memory. */
const SLOT_NODES_MAX = 10_000_000;

/**
 * The number of trials that this machine runs in parallel, each on `workers` threads.
 * @param nodesMax the nodes of the largest trial
 * @param bytes the most memory that a trial may write
 */
export function slotsFor(workers: number, nodesMax: number, bytes = 0): number {
  if (nodesMax > SLOT_NODES_MAX) return 1;
  return trialsAtOnce({ workers, bytes });
}

type Slot = { scenario?: Scenario; executor?: TrialExecutor };

/** Runs trials in the order in which they are asked for. A slot keeps the memory of its last scenario. */
export class TrialPool {
  /** Applies to trials that are requested after it is set. */
  signal: AbortSignal | undefined;
  /** Called after each trial. */
  onTrial: (() => void) | undefined;
  readonly #workers: number;
  readonly #slots: Slots<Slot>;
  readonly #workerPool: WorkerPool;
  #isClosed = false;

  /**
   * @param workers the threads that share one trial
   * @param slots the trials that run at once; by default as many as for the smallest trial, of 1 node
   */
  constructor(workers = 1, slots = slotsFor(workers, 1)) {
    this.#workers = workers;
    this.#slots = new Slots(Array.from({ length: slots }, () => ({})));
    this.#workerPool = new WorkerPool(slots * workers);
  }

  /** @param trial counts from 0, and is added to the scenario's seed */
  run(scenario: Scenario, trial: number): Promise<TrialRecord> {
    const { signal } = this;
    return this.#slots.use((slot) => this.#runIn(slot, { scenario, trial }, signal));
  }

  /** Runs the trials that `next` chooses. */
  drain<W extends WantedTrial>({ next, keep, signal }: SideBySide<W>): Promise<void> {
    const run = async (job: W, slot: Slot) => keep(job, await this.#runIn(slot, job, signal));
    return this.#slots.drain({ next, run });
  }

  async #runIn(slot: Slot, { scenario, trial }: WantedTrial, signal: AbortSignal | undefined) {
    signal?.throwIfAborted();
    if (this.#isClosed) throw new Error("the trial pool is closed");
    if (slot.scenario !== scenario) {
      slot.executor = new TrialExecutor(scenario, this.#workerPool, { workers: this.#workers });
      slot.scenario = scenario;
    }
    const record = await runOneTrial(slot.executor!, scenario, trial, signal);
    this.onTrial?.();
    return record;
  }

  close(): Promise<void> {
    this.#isClosed = true;
    return this.#workerPool.close();
  }
}

/**
 * Returns when all slots have finished.
 * @throws TrialFailure when a worker dies or the backends disagree; the signal's reason when it aborts
 */
export const runSideBySide: RunTrials = async (workers, source) => {
  const pool = new TrialPool(workers, slotsFor(workers, source.nodesMax, source.bytesMax));
  await pool.drain(source).finally(() => pool.close());
};

/** Runs the trial on both backends if both are requested. Their digests must be equal. */
export async function runOneTrial(
  executor: TrialExecutor,
  scenario: Scenario,
  trial: number,
  signal: AbortSignal | undefined,
): Promise<TrialRecord> {
  const seed = (scenario.seed + trial) >>> 0;
  const counted = await executor.countLoad(seed, () => undefined, signal);
  const records: TrialRecord[] = [];
  for (const backend of scenario.backends) {
    const result = await executor.runTrial(backend, seed, () => undefined, signal);
    records.push(trialRecord(scenario, withCountedLoad(scenario, result, counted)));
  }
  const [first, second] = records;
  if (second !== undefined && first!.digest !== second.digest) {
    throw new TrialFailure(
      `the backends disagree: digests differ in ${scenario.name}, seed ${seed}`,
    );
  }
  return first!;
}

/** Drops a trial's series, which summaries do not need, except for its end time. */
export function withoutSeries(trial: TrialRecord): TrialRecord {
  const last = trial.series.time.slice(-1);
  return { ...trial, series: { time: last, coverage: [], messages: [] } };
}

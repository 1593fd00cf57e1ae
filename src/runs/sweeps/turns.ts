/**
 * Runs the trials of scenarios whose times are compared: warmed up, one at a time, and in any order. The scenarios
 * share their threads and their memory, so each runs the same compiled code on pages that are already mapped, and a
 * sweep needs only the memory of its largest scenario.
 */
import type { TurnResult } from "../../records/sweep/journal.js";
import { TrialFailure } from "../../shared/errors.js";
import { planTrial } from "../../simulator/engine/plan/plan.js";
import type { Scenario } from "../../simulator/scenario/scenario.js";
import { WorkerPool } from "../../workers/pool.js";
import { PairedTrials } from "../paired-trials.js";
import type { RunTrials, WantedTrial } from "../side-by-side.js";
import { trialRecord } from "../trial-record.js";
import { TrialExecutor } from "../trials.js";
import type { TrialProgress } from "../types.js";

/** A full warm-up takes about a second. After this many, scenarios whose code is compiled get one trial each. */
const FULL_WARM_UPS_MAX = 16;

/** @param warm the scenarios that have warmed up. Each number of workers has its own threads, which compile anew. */
export function needsFullWarmUp(scenario: Scenario, warm: readonly Scenario[]): boolean {
  const sharesCode = ({ protocol, clock, workers }: Scenario): boolean =>
    protocol.id === scenario.protocol.id &&
    clock.kind === scenario.clock.kind &&
    workers === scenario.workers;
  return warm.length < FULL_WARM_UPS_MAX || !warm.some(sharesCode);
}

/** The threads and the memory in which one backend runs its trials. Backends in lockstep need one each. */
class Lane {
  /** By number of workers. In a larger pool a trial would move between threads, which each compile their own code. */
  readonly #pools = new Map<number, WorkerPool>();
  /** The latest executor of each protocol. Only scenarios of one protocol can share a memory. */
  readonly #latest = new Map<Scenario["protocol"], [Scenario, TrialExecutor]>();

  executorOf(scenario: Scenario): TrialExecutor {
    const { protocol, workers } = scenario;
    const [latestScenario, after] = this.#latest.get(protocol) ?? [];
    if (latestScenario === scenario) return after!;
    if (!this.#pools.has(workers)) this.#pools.set(workers, new WorkerPool(workers));
    const options = { workers, timesRounds: true, after };
    const executor = new TrialExecutor(scenario, this.#pools.get(workers)!, options);
    this.#latest.set(protocol, [scenario, executor]);
    return executor;
  }

  async close(): Promise<void> {
    await Promise.all(this.#pools.values().map((pool) => pool.close()));
  }
}

interface TurnHooks<Wanted> {
  /** Gets a result for each backend, in the scenario's order, before the next trial is asked for. */
  readonly keep: (wanted: Wanted, results: TurnResult[]) => void;
  readonly onProgress?: (scenario: Scenario, progress: Omit<TrialProgress, "trials">) => void;
  readonly onWarm?: (count: number) => void;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Warms the scenarios up, and then runs the wanted trials of them.
 * @throws TrialFailure when a trial fails or the backends disagree; the signal's reason when it aborts
 */
export async function runInTurns<Wanted extends WantedTrial>(
  scenarios: readonly Scenario[],
  trials: Iterable<Wanted>,
  { keep, onProgress, onWarm, signal }: TurnHooks<Wanted>,
): Promise<void> {
  const lanes = [new Lane(), new Lane()] as const;
  const pairs = new Map<Scenario, PairedTrials>();
  const bytes = new Map(scenarios.map((each) => [each, planTrial(each).memoryBytes]));
  try {
    // The largest comes first, so that the others fit into its memory.
    for (const scenario of scenarios.toSorted((a, b) => bytes.get(b)! - bytes.get(a)!)) {
      const sharedExecutor = (lane: 0 | 1) => lanes[lane].executorOf(scenario);
      const pair = new PairedTrials(scenario, sharedExecutor(0), {
        signal,
        sharedExecutor,
        onProgress: (progress) => onProgress?.(scenario, progress),
      });
      const isFull = needsFullWarmUp(scenario, [...pairs.keys()]);
      await pair.warmUp(isFull ? "until settled" : "one trial");
      pairs.set(scenario, pair);
      onWarm?.(pairs.size);
    }
    for (const wanted of trials) {
      signal?.throwIfAborted();
      keep(wanted, await takeTurn(pairs.get(wanted.scenario)!, wanted));
    }
  } finally {
    await Promise.all(lanes.map((lane) => lane.close()));
  }
}

async function takeTurn(pair: PairedTrials, { scenario, trial }: WantedTrial) {
  const results: TurnResult[] = [];
  await pair.run(trial, (backend, result, { plan }) => {
    results[scenario.backends.indexOf(backend)] = {
      backend,
      record: trialRecord(scenario, result),
      waitedMs: result.waitedMs ?? 0,
      clock: result.clock,
      workers: plan.workers,
      memoryBytes: plan.memoryBytes,
      isInLockstep: pair.isInLockstep,
    };
  });
  const { digest, seed } = results[0]!.record;
  if (results.every(({ record }) => record.digest === digest)) return results;
  throw new TrialFailure(`the backends disagree: digests differ in ${scenario.name}, seed ${seed}`);
}

/** Runs the trials of a search over these scenarios. */
export function inTurns(scenarios: readonly Scenario[]): RunTrials {
  return (_, { next, keep, signal }) => {
    function* trials() {
      for (let wanted = next(undefined); wanted !== undefined; wanted = next(wanted)) yield wanted;
    }
    return runInTurns(scenarios, trials(), {
      keep: (wanted, [first]) => keep(wanted, first!.record, first),
      signal,
    });
  };
}

/** The order of a pass. Each pass begins with another item, so that none always runs first. */
export function inPassOrder<T>(items: readonly T[], pass: number): T[] {
  const first = pass % Math.max(1, items.length);
  return [...items.slice(first), ...items.slice(0, first)];
}

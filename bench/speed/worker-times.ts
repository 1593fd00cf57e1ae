/**
 * Compares two workers with one, for `npm run bench`. The cores of a shared machine change their
 * speed within a second. So single trials alternate, and each ratio uses two consecutive trials.
 */
import type { ShortScenario } from "../../src/runs/run-protocol.js";
import { TrialExecutor } from "../../src/runs/trials.js";
import { resolveScenario } from "../../src/simulator/scenario/resolve.js";
import type { Scenario } from "../../src/simulator/scenario/scenario.js";
import { WorkerPool } from "../../src/workers/pool.js";

/** The first turns do not count, because they wait for compilers and fresh memory. */
const FIRST_TURNS = 2;

/** Wall times of whole trials in ms, one for each turn. */
export interface WorkerTimes {
  readonly one: number[];
  readonly two: number[];
  /** Half the time of two trials side by side. They share nothing, so they show how much the second core gives. */
  readonly apart: number[];
}

/** @throws Error when the digests of a seed differ */
export async function timeWorkers(settings: ShortScenario, turns: number): Promise<WorkerTimes> {
  const scenario = await resolveScenario([{ settings, label: (field) => field }]).build();
  const sides = [sideOf(scenario, 1, 1), sideOf(scenario, 2, 1), sideOf(scenario, 1, 2)] as const;
  try {
    for (let seed = 0; seed < FIRST_TURNS + turns; seed++) {
      const digests = new Set<string>();
      for (const side of seed % 2 === 0 ? sides : sides.toReversed()) {
        const start = performance.now();
        const trials = await Promise.all(
          side.executors.map((executor) => executor.runTrial("wasm", seed, () => undefined)),
        );
        if (seed >= FIRST_TURNS) side.times.push((performance.now() - start) / trials.length);
        for (const { digest } of trials) digests.add(digest);
      }
      if (digests.size > 1) throw new Error(`two workers differ on seed ${seed}`);
    }
  } finally {
    await Promise.all(sides.map(({ pool }) => pool.close()));
  }
  return { one: sides[0].times, two: sides[1].times, apart: sides[2].times };
}

function sideOf(scenario: Scenario, workers: number, lanes: number) {
  const pool = new WorkerPool(workers * lanes);
  const executors = Array.from(
    { length: lanes },
    () => new TrialExecutor(scenario, pool, { workers }),
  );
  return { pool, executors, times: [] as number[] };
}

/** Times whole gossip rounds for `hearsay bench overview`: replica-sync on both backends, by node and worker count. */
import type { BenchRow } from "../../records/bench/record.js";
import { timedVariants, untimedVariant } from "../../records/bench/variant.js";
import { roundPartsOf } from "../../report/documents/round/parts.js";
import {
  MAIN_ROUND,
  roundBytes,
  roundNodes,
  TIMED_ROUND,
  workersBeside,
  type Machine,
} from "../../shared/main-round.js";
import { inRounds } from "../../shared/loaded.js";
import { NS_PER_MS } from "../../shared/units.js";
import { runScenario } from "../../runs/run-scenario.js";
import { scenarioOf } from "../../simulator/scenario/resolve.js";
import type { Scenario } from "../../simulator/scenario/scenario.js";

/** One combination of size and worker count to time. */
export interface RoundCell {
  readonly nodes: number;
  readonly workers: number;
  /** The number of trials on each of the two backends. */
  readonly trials: number;
}

/** Short trials are cheap and noisy, so small sizes get more of them. */
const SMALLER_SIZES = [
  { nodes: 1e3, trials: 30 },
  { nodes: 1e4, trials: 15 },
  { nodes: 1e5, trials: 4 },
  { nodes: 2.5e5, trials: 3 },
];
const LARGEST_SIZE_TRIALS = 3;
const QUICK_NODES_MAX = 1e4;
/** The nodes in a full shard, the part of the network that one worker simulates at a time. */
const SHARD_NODES = 62_500;
const FEWER_WORKERS = [1, 2, 4, 8];
/** The fewest full shards at which worker counts are worth comparing. */
const SHARDS_MIN = 4;
/** Trials per backend for each of the lower worker counts in that comparison. */
const WORKER_TRIALS = 3;

/** Plans each size on all cores, and one size with fewer workers too. `isShrunk` tells that memory limits the largest. */
export function planRounds(machine: Machine, isQuick: boolean) {
  const largest = { nodes: roundNodes(machine), trials: LARGEST_SIZE_TRIALS };
  const sizesThatFit = isQuick
    ? SMALLER_SIZES.filter(({ nodes }) => nodes <= QUICK_NODES_MAX)
    : [...SMALLER_SIZES.filter(({ nodes }) => nodes < largest.nodes), largest];
  const workersMax = workersBeside(roundBytes(sizesThatFit.at(-1)!.nodes), machine);
  // Worker counts are compared at the smallest size that has a full shard for every worker.
  const shardsNeeded = Math.max(SHARDS_MIN, workersMax);
  const workerComparisonSize = sizesThatFit.find(
    ({ nodes }) => nodes >= SHARD_NODES * shardsNeeded,
  );
  const lowerWorkerCounts = FEWER_WORKERS.filter((workers) => workers < workersMax);
  const cells: RoundCell[] = [];
  for (const size of sizesThatFit) {
    if (size === workerComparisonSize) {
      for (const workers of lowerWorkerCounts) {
        cells.push({ nodes: size.nodes, workers, trials: WORKER_TRIALS });
      }
    }
    cells.push({ ...size, workers: workersMax });
  }
  return { cells, isShrunk: !isQuick && largest.nodes < MAIN_ROUND.nodes };
}

export function roundScenario(cell: RoundCell): Promise<Scenario> {
  return scenarioOf({ ...TIMED_ROUND, ...cell, backend: "both", observe: false });
}

/**
 * Times one cell. Each trial gives one measurement: the mean time of its loaded rounds.
 * @returns undefined after an interrupt
 */
export async function measureRoundCell(
  cell: RoundCell,
  signal: AbortSignal,
  onTrial: (trial: number | "warm-up") => void,
): Promise<BenchRow | undefined> {
  const scenario = await roundScenario(cell);
  const roundMs = { wasm: [] as (readonly number[])[], ts: [] as (readonly number[])[] };
  const record = await runScenario(scenario, {
    signal,
    onProgress: ({ trial, isWarmUp }) => onTrial(isWarmUp ? "warm-up" : trial),
    onRoundTimes: (backend, times) => roundMs[backend].push(times),
    onFailure: (cause, error) => {
      throw error ?? new Error(cause);
    },
  });
  const { arms, agreement, comparison, status } = record;
  if (status === "partial") return undefined;
  // An arm holds the trials of one backend.
  const times = arms.map(({ backend, trials }) => ({
    name: backend,
    digest: trials[0]!.digest,
    ns: trials.flatMap(({ loaded }) => (loaded ? loaded.roundMs! * NS_PER_MS : [])),
    // The backend counts as having reached a steady speed, because the run starts with a warm-up.
    isSettled: true,
    // The times of the individual gossip rounds, for percentiles.
    samples: {
      ns: trials
        .flatMap(({ loaded }, at) => (loaded ? inRounds(roundMs[backend][at]!, loaded) : []))
        .map((ms) => ms * NS_PER_MS),
      operations: 1,
    },
  }));
  const { workers, memoryBytes } = arms[0]!;
  return {
    id: `whole-round/workers-${workers}`,
    title: "A round of replica-sync",
    scope: "end-to-end",
    operation: "round",
    size: cell.nodes,
    headline: cell.nodes === MAIN_ROUND.nodes,
    operations: 1,
    workingSetBytes: memoryBytes,
    workers,
    processes: 1,
    parts: roundPartsOf(record),
    // The share of the time spent waiting for a core, which shows how busy the machine was.
    busyShare: comparison.waitedShare ?? 0,
    arms:
      agreement.digestsEqual === false
        ? times.map(({ name, digest }) =>
            untimedVariant(name, "wrong", "the backends' digests differ", digest),
          )
        : timedVariants(times),
  };
}

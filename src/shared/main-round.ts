/** The main benchmark: the round that `npm start`, `hearsay bench` and `hearsay wasm` time, and its size on a machine. */

/**
 * A steady load of one update in each round. With a million nodes the first has spread after about 20 rounds. A test holds
 * the first scenario of bench/scenarios/demo.yaml to these settings.
 */
export const MAIN_ROUND = {
  protocol: "replica-sync",
  nodes: 1e6,
  parameters: { updates: 32 },
  network: { lossRatio: 0.1 },
} as const;

/** For a command that shows only its time. The rounds after the last write would be half of the trial. */
export const TIMED_ROUND = {
  ...MAIN_ROUND,
  stop: { maxRounds: MAIN_ROUND.parameters.updates },
} as const;

/** The node counts to try, largest first. */
export const ROUND_SIZES = [MAIN_ROUND.nodes, 5e5, 2.5e5, 1e5, 3e4];
/** A million nodes have 16 shards, so more threads have no work. */
export const WORKERS_MAX = 16;
/**
 * These estimate the process's peak memory. The fixed part is the runtime, the report page and the first workers. The
 * nodes have one memory for each backend, and that of an earlier trial may not have been freed yet.
 */
const FIXED_BYTES = 400e6;
const FIRST_WORKERS = 2;
const BYTES_PER_WORKER = 50e6;
const BYTES_PER_NODE = 800;

export interface Machine {
  readonly cores: number;
  readonly freeBytes: number;
}

export function roundBytes(nodes: number, workers = 1): number {
  const furtherWorkers = Math.max(0, workers - FIRST_WORKERS);
  return FIXED_BYTES + furtherWorkers * BYTES_PER_WORKER + nodes * BYTES_PER_NODE;
}

/** The largest size that fits, or else the smallest. */
export function roundNodes({ freeBytes }: Machine, workers = 1): number {
  const fits = (nodes: number): boolean => roundBytes(nodes, workers) <= freeBytes;
  return ROUND_SIZES.find(fits) ?? ROUND_SIZES.at(-1)!;
}

/** One worker for each core, as far as the memory allows of which a run with few workers takes `bytes`. */
export function workersBeside(bytes: number, { cores, freeBytes }: Machine): number {
  const furtherWorkers = Math.floor(Math.max(0, freeBytes - bytes) / BYTES_PER_WORKER);
  return Math.min(cores, WORKERS_MAX, FIRST_WORKERS + furtherWorkers);
}

/** Converts latencies in ms to the tables of whole ticks that assembly/runtime/network/delay.ts reads. */
import { InputError } from "../../../shared/errors.js";
import { DELAY_TICKS_MAX, TAIL_LEVELS } from "../../network/latency.js";
import type { Latency, Network } from "../../network/network.js";

/** The values of CONTEXT.LATENCY. */
export const LATENCY_KINDS = { constant: 0, quantiles: 1, edge: 2, distance: 3, zones: 4 } as const;

export interface DelayTables {
  /** One of LATENCY_KINDS. */
  readonly kind: number;
  /** The delay in ticks if the latency is constant; otherwise 1. */
  readonly constant: number;
  /** Delays in ticks: one for each quantile of a distribution, each edge of a graph, or each distance on the globe. */
  readonly table: Uint16Array;
  /** Factors that lengthen the delay of a distance for the detours of a route, in units of 1/256. */
  readonly inflation: Uint16Array;
  /** Finer quantiles of the slowest delays of a distribution; see tailOf. */
  readonly tail?: Uint16Array;
  /** How many ticks a tail delay can exceed `longest` by. Such delays are too rare to matter when sizing memory. */
  readonly tailTicks?: number;
  /** Longest and shortest delay in ticks. */
  readonly longest: number;
  readonly shortest: number;
}

/** The number of quantiles stored for a distribution. The top ten bits of a random u32 pick one for each message. */
const QUANTILES = 1024;
/** Inflation factors are fixed-point numbers, in which this value stands for 1. */
const INFLATION_SCALE = 256;
const EMPTY = new Uint16Array(0);

/** @throws InputError when a delay does not fit into 16 bits of ticks. */
export function delayTables(
  network: Network,
  clock: { readonly kind: "round" | "event"; readonly tickMs: number },
): DelayTables {
  const { latency } = network;
  if (clock.kind === "round" || latency.kind === "round") return constantDelay(1);
  const toTicks = (ms: number): number => {
    const rounded = Math.max(1, Math.round(ms / clock.tickMs));
    if (rounded <= DELAY_TICKS_MAX) return rounded;
    throw new InputError(
      `clock.tickMs must be large enough that no delay exceeds ${DELAY_TICKS_MAX} ticks, got ${clock.tickMs} ` +
        `for a delay of ${ms} ms`,
    );
  };
  if (latency.kind === "constant") return constantDelay(toTicks(latency.ms));
  if (latency.kind === "distance") return distanceDelays(latency, toTicks);
  if (latency.kind === "edge") {
    return tabulatedDelays(LATENCY_KINDS.edge, inTicks(edgeLatencies(network), toTicks));
  }
  // The remaining kinds are random. "zones" has two distributions: within a data centre, and between data centres.
  const distributionsMs =
    latency.kind === "zones" ? [latency.withinMs, latency.acrossMs] : [latency.quantilesMs];
  const tailsMs = latency.kind === "zones" ? (latency.tailsMs ?? []) : [latency.tailMs];
  const quantiles = quantilesOf(distributionsMs, toTicks);
  const delays = tabulatedDelays(LATENCY_KINDS[latency.kind], quantiles);
  const tail = tailOf(quantiles, tailsMs, clock.tickMs);
  return { ...delays, tail, tailTicks: largest(tail) - delays.longest };
}

/**
 * The mean latency in ticks, if all entries of the table are equally likely. With zones, it is the larger of the means
 * within and between data centres.
 */
export function meanDelay({ kind, constant, table, inflation }: DelayTables): number {
  if (table.length === 0) return constant;
  if (kind === LATENCY_KINDS.zones)
    return Math.max(meanOf(table.subarray(0, QUANTILES)), meanOf(table.subarray(QUANTILES)));
  return meanOf(table) * (inflation.length === 0 ? 1 : meanOf(inflation) / INFLATION_SCALE);
}

function constantDelay(ticks: number): DelayTables {
  return {
    kind: LATENCY_KINDS.constant,
    constant: ticks,
    table: EMPTY,
    inflation: EMPTY,
    longest: ticks,
    shortest: ticks,
  };
}

function tabulatedDelays(kind: number, table: Uint16Array): DelayTables {
  return {
    kind,
    constant: 1,
    table,
    inflation: EMPTY,
    longest: largest(table),
    shortest: smallest(table),
  };
}

function distanceDelays(
  latency: Extract<Latency, { kind: "distance" }>,
  toTicks: (ms: number) => number,
): DelayTables {
  // The distance of two nodes is measured by the dot product of their positions on the globe.
  const table = inTicks(latency.delayMsByDot, toTicks);
  const inflation = Uint16Array.from(latency.inflation, (factor) =>
    Math.round(factor * INFLATION_SCALE),
  );
  const longest = Math.ceil((largest(table) * largest(inflation)) / INFLATION_SCALE);
  const shortest = Math.max(
    1,
    Math.floor((smallest(table) * smallest(inflation)) / INFLATION_SCALE),
  );
  return { kind: LATENCY_KINDS.distance, constant: 1, table, inflation, longest, shortest };
}

/**
 * Resamples each distribution to QUANTILES delays in ticks, and stores the distributions one after the other.
 * @param distributionsMs each is a list of equally likely delays, ascending
 */
function quantilesOf(
  distributionsMs: readonly Float64Array[],
  toTicks: (ms: number) => number,
): Uint16Array {
  const quantiles = new Uint16Array(distributionsMs.length * QUANTILES);
  let next = 0;
  for (const delaysMs of distributionsMs) {
    for (let quantile = 0; quantile < QUANTILES; quantile++) {
      const middleOfQuantile = (quantile + 0.5) / QUANTILES;
      quantiles[next++] = toTicks(delaysMs[Math.floor(middleOfQuantile * delaysMs.length)] ?? 0);
    }
  }
  return quantiles;
}

/**
 * Builds the tail, which refines the last quantile of each distribution. Level 0 divides that quantile into QUANTILES
 * entries, and level 1 divides the last entry of level 0 in the same way. With zones, the layout is:
 *
 *     [level 0 within] [level 0 across] [level 1 within] [level 1 across]
 *
 * A delay beyond 16 bits is clamped, and src/runs/caveats.ts warns about it.
 * @param tailsMs for each distribution, its levels one after the other. One without a tail repeats its last quantile
 */
function tailOf(
  quantiles: Uint16Array,
  tailsMs: readonly (Float64Array | undefined)[],
  tickMs: number,
): Uint16Array {
  const distributions = quantiles.length / QUANTILES;
  const tail = new Uint16Array(TAIL_LEVELS * quantiles.length);
  let next = 0;
  for (let level = 0; level < TAIL_LEVELS; level++) {
    for (let distribution = 0; distribution < distributions; distribution++) {
      const lastQuantile = quantiles[(distribution + 1) * QUANTILES - 1]!;
      for (let entry = 0; entry < QUANTILES; entry++) {
        const ms = tailsMs[distribution]?.[level * QUANTILES + entry];
        tail[next++] =
          ms === undefined
            ? lastQuantile
            : Math.min(DELAY_TICKS_MAX, Math.max(1, Math.round(ms / tickMs)));
      }
    }
  }
  return tail;
}

/**
 * Converts delays from ms to ticks. There may be millions, and a plain loop is 28 times as fast as Uint16Array.from
 * (measured).
 */
function inTicks(
  values: Float32Array | Float64Array,
  toTicks: (ms: number) => number,
): Uint16Array {
  const table = new Uint16Array(values.length);
  for (let index = 0; index < values.length; index++) table[index] = toTicks(values[index]!);
  return table;
}

function edgeLatencies(network: Network): Float32Array {
  const values = network.topology.kind === "graph" ? network.topology.csr.latencyMs : undefined;
  if (values === undefined) {
    throw new InputError('network.latency "edge" needs a topology whose edges carry a latency');
  }
  return values;
}

function meanOf(values: Uint16Array): number {
  let total = 0;
  for (let index = 0; index < values.length; index++) total += values[index]!;
  return total / values.length;
}
function largest(values: Uint16Array): number {
  let max = 1;
  for (let index = 0; index < values.length; index++) max = Math.max(max, values[index]!);
  return max;
}
function smallest(values: Uint16Array): number {
  let min = DELAY_TICKS_MAX;
  for (let index = 0; index < values.length; index++) min = Math.min(min, values[index]!);
  return min;
}

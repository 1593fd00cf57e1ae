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
  /** Delays in ticks, indexed by quantile, by edge, or by the dot product of two nodes' positions. */
  readonly table: Uint16Array;
  /** Factors that lengthen a distance-based delay, in units of 1/256. */
  readonly inflation: Uint16Array;
  /** Finer-grained u16 tables for the distribution's tail, stored after the quantile table. */
  readonly tail?: Uint16Array;
  /** How many ticks a tail delay can exceed `longest` by. Such delays are too rare to matter when sizing memory. */
  readonly tailTicks?: number;
  /** Longest and shortest delay in ticks. */
  readonly longest: number;
  readonly shortest: number;
}

/** Entries of a quantile table: 2^10, picked by the top bits of a word. */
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
  if (clock.kind === "round" || latency.kind === "round") {
    return {
      kind: LATENCY_KINDS.constant,
      constant: 1,
      table: EMPTY,
      inflation: EMPTY,
      longest: 1,
      shortest: 1,
    };
  }
  const toTicks = (ms: number): number => {
    const rounded = Math.max(1, Math.round(ms / clock.tickMs));
    if (rounded <= DELAY_TICKS_MAX) return rounded;
    throw new InputError(
      `clock.tickMs must be large enough that no delay exceeds ${DELAY_TICKS_MAX} ticks, got ${clock.tickMs} ` +
        `for a delay of ${ms} ms`,
    );
  };
  if (latency.kind === "constant") {
    const constant = toTicks(latency.ms);
    const bounds = { longest: constant, shortest: constant };
    return { kind: LATENCY_KINDS.constant, constant, table: EMPTY, inflation: EMPTY, ...bounds };
  }
  if (latency.kind === "distance") {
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
  const table = tableOf(network, latency, toTicks);
  const kind = LATENCY_KINDS[latency.kind];
  const bounds = { longest: largest(table), shortest: smallest(table) };
  const tables = { kind, constant: 1, table, inflation: EMPTY, ...bounds };
  if (latency.kind === "edge") return tables;
  const tailMsPerDistribution =
    latency.kind === "zones" ? (latency.tailsMs ?? []) : [latency.tailMs];
  const tail = tailOf(table, tailMsPerDistribution, clock.tickMs);
  return { ...tables, tail, tailTicks: largest(tail) - bounds.longest };
}

/**
 * Builds the tail tables: TAIL_LEVELS successively finer tables per distribution, ordered by level and then by
 * distribution. A distribution without a tail repeats its last entry. A delay beyond 16 bits is clamped, and
 * run/caveats.ts warns about it.
 * @param tables the quantile tables: one, or two for delays within and across zones
 */
function tailOf(
  tables: Uint16Array,
  tailsMs: readonly (Float64Array | undefined)[],
  tickMs: number,
): Uint16Array {
  const tail = new Uint16Array(TAIL_LEVELS * tables.length);
  for (let index = 0; index < tail.length; index++) {
    const level = Math.floor(index / tables.length);
    const distribution = Math.floor((index % tables.length) / QUANTILES);
    const ms = tailsMs[distribution]?.[level * QUANTILES + (index % QUANTILES)];
    const lastQuantile = (distribution + 1) * QUANTILES - 1;
    tail[index] =
      ms === undefined
        ? tables[lastQuantile]!
        : Math.min(DELAY_TICKS_MAX, Math.max(1, Math.round(ms / tickMs)));
  }
  return tail;
}

/** The delays in ticks: one per edge, or QUANTILES per distribution (within zones first, then across them). */
function tableOf(
  network: Network,
  latency: Extract<Latency, { kind: "quantiles" | "edge" | "zones" }>,
  toTicks: (ms: number) => number,
): Uint16Array {
  if (latency.kind === "edge") return inTicks(edgeLatencies(network), toTicks);
  const sources =
    latency.kind === "quantiles" ? [latency.quantilesMs] : [latency.withinMs, latency.acrossMs];
  const table = new Uint16Array(sources.length * QUANTILES);
  for (let index = 0; index < table.length; index++) {
    const source = sources[Math.floor(index / QUANTILES)]!;
    const middleOfQuantile = ((index % QUANTILES) + 0.5) / QUANTILES;
    table[index] = toTicks(source[Math.floor(middleOfQuantile * source.length)] ?? 0);
  }
  return table;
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

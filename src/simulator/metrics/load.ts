/**
 * How evenly the nodes share the work: the distribution of a u32 count for each node. It works at 1e8 nodes, because
 * nothing is sorted or copied: two counting passes over 16 bits each find the ranks.
 */
import { invariant } from "../../shared/errors.js";
import { quantileByRank } from "../../shared/statistics/quantile.js";

export interface LoadDistribution {
  readonly mean: number;
  readonly p50: number;
  readonly p99: number;
  readonly max: number;
  /** The share of the total load on the busiest 1 % of nodes (at least one node); 0 if there is no load. */
  readonly topShare: number;
  /** Ascending integer bin edges from 0, with up to four bins per doubling. */
  readonly edges: number[];
  /** bins[i] nodes have a count in [edges[i], edges[i + 1]). */
  readonly bins: number[];
}

const EDGES_PER_DOUBLING = 4;
/** topShare is the load of this share of the nodes. */
const BUSIEST_SHARE = 0.01;

/**
 * Messages that each node sent and received in the finished rounds.
 * @param rows   u32[3 * nodes], as assembly/runtime/rumor/infection.ts writes them. For each node: all its messages,
 * the last round in which it sent, and the messages that it sent in that round
 * @param rounds the number of finished rounds; Infinity on an event clock, where every message counts
 */
export function loadOfNodes(rows: Uint32Array, rounds: number): Uint32Array {
  return Uint32Array.from({ length: rows.length / 3 }, (_, node) => {
    const [all, lastRound, lastSent] = rows.subarray(node * 3, node * 3 + 3) as unknown as number[];
    // Leave out what the node sent in a round that did not finish.
    return lastRound! >= rounds ? all! - lastSent! : all!;
  });
}

/** @param counts u32[nodes], at least one node; read only */
export function loadDistribution(counts: Uint32Array): LoadDistribution {
  invariant(counts.length > 0, "load of no nodes");
  let sum = 0;
  let max = 0;
  const upperHistogram = new Uint32Array(65_536);
  for (const count of counts) {
    sum += count;
    if (count > max) max = count;
    upperHistogram[count >>> 16]!++;
  }
  const valueAt = (rank: number): number => countAtRank(counts, upperHistogram, rank);
  const edges = logEdges(max);
  return {
    mean: sum / counts.length,
    p50: quantileByRank(counts.length, 0.5, valueAt),
    p99: quantileByRank(counts.length, 0.99, valueAt),
    max,
    topShare:
      sum === 0 ? 0 : sumOfTop(counts, Math.ceil(BUSIEST_SHARE * counts.length), valueAt) / sum,
    edges,
    bins: countByBin(counts, edges),
  };
}

/** Sum of the `top` largest counts: all counts above the smallest of them, and as many equal ones as needed. */
function sumOfTop(counts: Uint32Array, top: number, valueAt: (rank: number) => number): number {
  const least = valueAt(counts.length - top);
  let sum = 0;
  let above = 0;
  for (const count of counts) {
    if (count <= least) continue;
    sum += count;
    above++;
  }
  return sum + (top - above) * least;
}

/** 0, 1, 2, … spaced by a factor of 2^(1/4) once that is more than one; the last exceeds `max`. */
function logEdges(max: number): number[] {
  const edges = [0];
  let last = 0;
  for (let step = 0; last <= max; step++) {
    const edge = Math.round(2 ** (step / EDGES_PER_DOUBLING));
    if (edge > last) edges.push((last = edge));
  }
  return edges;
}

function countByBin(counts: Uint32Array, edges: readonly number[]): number[] {
  const bins = new Array<number>(edges.length - 1).fill(0);
  for (const count of counts) {
    let bin = 0;
    let end = bins.length;
    while (end - bin > 1) {
      const middle = (bin + end) >>> 1;
      if (count >= edges[middle]!) bin = middle;
      else end = middle;
    }
    bins[bin]!++;
  }
  return bins;
}

/**
 * The count at zero-based `rank` of the ascending order.
 * @param upperHistogram u32[65536], a histogram of the counts' upper 16 bits
 */
function countAtRank(counts: Uint32Array, upperHistogram: Uint32Array, rank: number): number {
  const upper = cellOfRank(upperHistogram, rank);
  const lowerHistogram = new Uint32Array(65_536);
  for (const count of counts) if (count >>> 16 === upper.cell) lowerHistogram[count & 0xffff]!++;
  return upper.cell * 65_536 + cellOfRank(lowerHistogram, upper.rest).cell;
}

/** The cell of a histogram in which `rank` falls, and the rank within it. */
function cellOfRank(histogram: Uint32Array, rank: number): { cell: number; rest: number } {
  let rest = rank;
  let cell = 0;
  while (rest >= histogram[cell]!) rest -= histogram[cell++]!;
  return { cell, rest };
}

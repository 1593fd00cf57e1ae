/**
 * How evenly the nodes share the work: the distribution of a u32 count for each node, such as its messages. It works at
 * 1e8 nodes, because the quantiles are found without sorting or copying the counts.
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
/** The number of different values that half of a u32 can have. */
const HALF_WORD_VALUES = 65_536;
const WORDS_PER_NODE = 3;

/**
 * Messages that each node sent and received in the finished rounds.
 * @param rows   u32[3 * nodes], as assembly/runtime/rumor/infection.ts writes them. For each node: all its messages,
 * the last round in which it sent, and the messages that it sent in that round
 * @param rounds the number of finished rounds; Infinity on an event clock, where every message counts
 */
export function loadOfNodes(rows: Uint32Array, rounds: number): Uint32Array {
  return Uint32Array.from({ length: rows.length / WORDS_PER_NODE }, (_, node) => {
    const row = node * WORDS_PER_NODE;
    const allMessages = rows[row]!;
    const lastRound = rows[row + 1]!;
    const sentInLastRound = rows[row + 2]!;
    const isLastRoundUnfinished = lastRound >= rounds;
    return isLastRoundUnfinished ? allMessages - sentInLastRound : allMessages;
  });
}

/** @param counts u32[nodes], at least one node; read only */
export function loadDistribution(counts: Uint32Array): LoadDistribution {
  invariant(counts.length > 0, "load of no nodes");
  let sum = 0;
  let max = 0;
  // How many counts have each value of the upper 16 bits. `countAtRank` needs this for every quantile.
  const upperHistogram = new Uint32Array(HALF_WORD_VALUES);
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

/** 0, then the distinct rounded powers of 2^(1/4), up to the first above `max`: 0, 1, 2, …, 8, 10, 11, 13, 16, … */
function logEdges(max: number): number[] {
  const edges = [0];
  let last = 0;
  for (let step = 0; last <= max; step++) {
    const edge = Math.round(2 ** (step / EDGES_PER_DOUBLING));
    if (edge <= last) continue;
    edges.push(edge);
    last = edge;
  }
  return edges;
}

function countByBin(counts: Uint32Array, edges: readonly number[]): number[] {
  const bins = new Array<number>(edges.length - 1).fill(0);
  for (const count of counts) {
    // Binary search for the last edge that is at most `count`.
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
 * The count that would be at index `rank` if the counts were sorted. This is a radix selection: the histogram of the
 * upper 16 bits gives the upper half of that count. Among the counts with that upper half, a second histogram gives the
 * lower half.
 */
function countAtRank(counts: Uint32Array, upperHistogram: Uint32Array, rank: number): number {
  const upper = findRank(upperHistogram, rank);
  const lowerHistogram = new Uint32Array(HALF_WORD_VALUES);
  for (const count of counts) if (count >>> 16 === upper.value) lowerHistogram[count & 0xffff]!++;
  const lower = findRank(lowerHistogram, upper.rankAmongEqual);
  return upper.value * HALF_WORD_VALUES + lower.value;
}

/** Finds the value at `rank`. The histogram [2, 0, 3] stands for 0, 0, 2, 2, 2, so rank 3 is the second 2. */
function findRank(histogram: Uint32Array, rank: number): { value: number; rankAmongEqual: number } {
  let rankAmongEqual = rank;
  let value = 0;
  while (rankAmongEqual >= histogram[value]!) {
    rankAmongEqual -= histogram[value]!;
    value++;
  }
  return { value, rankAmongEqual };
}

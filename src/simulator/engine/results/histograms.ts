/**
 * Reads the per-shard histograms that assembly/runtime/models/histograms.ts fills, as one histogram. Each bin stores a
 * count and a sum. Bins are grouped, with a count per group, so that a quantile is found in two short scans.
 *
 * A shard's table has HISTOGRAM_DOUBLES numbers, at these offsets:
 *
 *   VALUES_COUNT, VALUES_SUM   the count and the sum of all values
 *   GROUP_COUNTS               the count of each of the GROUPS groups
 *   VALUE_BINS                 a (count, sum) pair for each bin, in ascending order, GROUP_BINS bins per group
 */
import {
  GROUP_BINS,
  GROUP_COUNTS,
  GROUPS,
  HISTOGRAM_DOUBLES,
  VALUE_BINS,
  VALUES_COUNT,
  VALUES_SUM,
} from "../../../../assembly/runtime/layout/measures.js";
import type { Histogram } from "../../../protocols/protocol.js";

export class ShardedHistogram implements Histogram {
  readonly #doubles: Float64Array;

  /** @param doubles the tables of all shards. They are summed in a fixed order, so results are reproducible. */
  constructor(doubles: Float64Array) {
    this.#doubles = doubles;
  }

  get count(): number {
    return this.#sumOverShards(VALUES_COUNT);
  }

  get mean(): number {
    return this.#sumOverShards(VALUES_SUM) / this.count;
  }

  quantile(share: number): number {
    const { count } = this;
    if (count === 0) return NaN;
    // The epsilon absorbs rounding errors: 0.07 * 100 is slightly more than 7.
    let rank = Math.min(count, Math.max(1, Math.ceil(share * count * (1 - Number.EPSILON))));
    let group = 0;
    for (; group < GROUPS - 1; group++) {
      const groupCount = this.#sumOverShards(GROUP_COUNTS + group);
      if (groupCount >= rank) break;
      rank -= groupCount;
    }
    // `rank` now counts from the start of that group. Find the bin that holds it.
    let bin = GROUP_BINS * group;
    const lastBin = bin + GROUP_BINS - 1;
    for (; bin < lastBin; bin++) {
      rank -= this.#sumOverShards(VALUE_BINS + 2 * bin);
      if (rank <= 0) break;
    }
    // Return the bin's mean, which is exact if all its values are equal.
    const pairOffset = VALUE_BINS + 2 * bin;
    return this.#sumOverShards(pairOffset + 1) / this.#sumOverShards(pairOffset);
  }

  #sumOverShards(index: number): number {
    let total = 0;
    for (let at = index; at < this.#doubles.length; at += HISTOGRAM_DOUBLES) {
      total += this.#doubles[at]!;
    }
    return total;
  }
}

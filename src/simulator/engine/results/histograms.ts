/**
 * Reads the per-shard histograms that assembly/runtime/models/histograms.ts fills, as one histogram. Each bin stores a
 * count and a sum. Bins are grouped, with a count per group, so that a quantile is found in two short scans.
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
      const values = this.#sumOverShards(GROUP_COUNTS + group);
      if (values >= rank) break;
      rank -= values;
    }
    // `bin` is the index of a bin's count. Its sum is at the next index.
    let bin = VALUE_BINS + 2 * GROUP_BINS * group;
    for (const last = bin + 2 * (GROUP_BINS - 1); bin < last; bin += 2) {
      rank -= this.#sumOverShards(bin);
      if (rank <= 0) break;
    }
    // Return the bin's mean, which is exact if all its values are equal.
    return this.#sumOverShards(bin + 1) / this.#sumOverShards(bin);
  }

  #sumOverShards(index: number): number {
    let total = 0;
    for (let at = index; at < this.#doubles.length; at += HISTOGRAM_DOUBLES) {
      total += this.#doubles[at]!;
    }
    return total;
  }
}

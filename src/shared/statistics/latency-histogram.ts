/**
 * A fixed-size latency histogram in the style of HdrHistogram (Tene). Each power of two is divided into 1024 equal
 * buckets, which gives three significant digits. An "octave" is the range between two consecutive powers of two, and a
 * "step" is a bucket's position within its octave. Values below 1024 have a bucket each:
 *
 *     nanoseconds     octave   buckets         width of a bucket
 *     0 .. 1023       none     0 .. 1023       1
 *     1024 .. 2047    0        1024 .. 2047    1
 *     2048 .. 4095    1        2048 .. 3071    2
 *     4096 .. 8191    2        3072 .. 4095    4
 */
import { invariant } from "../errors.js";

/** Latencies are clamped to 2^52 ns, about 52 days. */
const VALUE_BITS = 52;
const STEPS_BITS = 10;
const STEPS = 2 ** STEPS_BITS;

export class LatencyHistogram {
  /** The number of values in each bucket. */
  readonly #counts = new Uint32Array((VALUE_BITS - STEPS_BITS + 1) * STEPS);
  #count = 0;

  get count(): number {
    return this.#count;
  }

  /** @param ns not negative; fractions are cut off */
  record(ns: number): void {
    this.#counts[bucketOf(ns)]!++;
    this.#count++;
  }

  /** Returns the nearest-rank quantile for `share` (0 to 1), to three significant digits. */
  percentile(share: number): number {
    invariant(this.#count > 0, "an empty histogram has no percentiles");
    const rank = Math.max(1, Math.ceil(share * this.#count));
    let cumulativeCount = 0;
    for (const [bucket, count] of this.#counts.entries()) {
      cumulativeCount += count;
      if (cumulativeCount >= rank) return middleOf(bucket);
    }
    throw new Error("hearsay bug: a histogram lost values");
  }
}

function bucketOf(ns: number): number {
  const value = Math.min(Math.floor(ns), 2 ** VALUE_BITS - 1);
  if (value < STEPS) return value;
  const octave = Math.floor(Math.log2(value)) - STEPS_BITS;
  const firstBucket = (octave + 1) * STEPS;
  const width = 2 ** octave;
  // The octave begins at the value STEPS * width.
  const step = Math.floor(value / width) - STEPS;
  // `step` is negative if log2 rounded up to an integer. The value is then in the previous octave's last bucket.
  return step < 0 ? firstBucket - 1 : firstBucket + step;
}

/** The midpoint of a bucket's range. */
function middleOf(bucket: number): number {
  if (bucket < STEPS) return bucket;
  const octave = Math.floor(bucket / STEPS) - 1;
  const width = 2 ** octave;
  const step = bucket % STEPS;
  const lowestValue = (STEPS + step) * width;
  return lowestValue + (width - 1) / 2;
}

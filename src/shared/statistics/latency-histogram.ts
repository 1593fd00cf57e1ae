/**
 * A fixed-size latency histogram in the style of HdrHistogram (Tene). Each power of two is divided into 1024 equal
 * buckets, which gives three significant digits. An "octave" is the range between two consecutive powers of two, and a
 * "step" is a bucket's position within its octave.
 */
import { invariant } from "../errors.js";

/** Latencies are clamped to 2^52 ns, about 52 days. */
const OCTAVES = 52;
const STEPS_BITS = 10;
const STEPS = 2 ** STEPS_BITS;

export class LatencyHistogram {
  /** One bucket per value below STEPS, then STEPS buckets per power of two. */
  readonly #counts = new Uint32Array((OCTAVES - STEPS_BITS + 1) * STEPS);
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
  const value = Math.min(Math.floor(ns), 2 ** OCTAVES - 1);
  if (value < STEPS) return value;
  // Octave 0 starts at STEPS, and a bucket is 2^octave wide. The exact buckets come first, hence `octave + 1` below.
  const octave = Math.floor(Math.log2(value)) - STEPS_BITS;
  // Divide, because shifts are limited to 32 bits.
  const step = Math.floor(value / 2 ** octave) - STEPS;
  // `step` is negative if log2 rounded up to an integer. The value is then in the previous octave's last bucket.
  return step < 0 ? octave * STEPS + STEPS - 1 : (octave + 1) * STEPS + step;
}

/** The midpoint of a bucket's range. */
function middleOf(bucket: number): number {
  if (bucket < STEPS) return bucket;
  const octave = Math.floor(bucket / STEPS) - 1;
  const width = 2 ** octave;
  return ((bucket % STEPS) + STEPS) * width + (width - 1) / 2;
}

/**
 * The histograms from which all models take their percentiles. src/simulator/engine/results/histograms.ts reads them.
 * `c` is the address of the worker's context (layout/context.ts).
 */
import { addF64, getU32, leadingZeros, mul32, toU32 } from "../../memory";
import { HISTOGRAMS_AT, SHARD, SHARDS } from "../layout/context";
import { GROUP_BINS, GROUP_COUNTS, HISTOGRAM_DOUBLES, VALUES_COUNT, VALUES_SUM, VALUE_BINS } from "../layout/measures";

/** Values below LARGE are binned in units of 2^-12, which adds 12 powers of two below 1. */
const LARGE: f64 = 524288.0;
const FINE_UNITS: f64 = 4096.0;
const FINE_GROUPS: u32 = 12;
const VALUE_MAX: f64 = 4294967295.0;

/**
 * Adds a value from 0 to 2^32 to a histogram.
 * @param histogram its index, below the number of `histograms` that the model's measures declare
 */
export function noteValue(c: u32, histogram: u32, value: f64): void {
  // Each shard has its own f64 table per histogram.
  const table = getU32(c, HISTOGRAMS_AT) + mul32(mul32(histogram, getU32(c, SHARDS)) + getU32(c, SHARD), HISTOGRAM_DOUBLES << 3);
  const clamped: f64 = value > VALUE_MAX ? VALUE_MAX : value > 0.0 ? value : 0.0;
  const bin = clamped < LARGE ? binOf(toU32(clamped * FINE_UNITS)) : binOf(toU32(clamped)) + mul32(FINE_GROUPS, GROUP_BINS);
  addF64(table, VALUES_COUNT, 1.0);
  addF64(table, VALUES_SUM, clamped);
  // Each group of 64 bins has a count. Each bin has a count, followed by the sum of its values.
  addF64(table, GROUP_COUNTS + (bin >>> 6), 1.0);
  addF64(table, VALUE_BINS + (bin << 1), 1.0);
  addF64(table, VALUE_BINS + (bin << 1) + 1, clamped);
}

/** Small values have a bin each. Larger ones are binned by their top seven bits: GROUP_BINS (64) per power of two. */
function binOf(units: u32): u32 {
  if (units < GROUP_BINS) return units;
  const shift: u32 = 25 - leadingZeros(units); // The bit length, 32 - leadingZeros, minus the seven top bits.
  return (shift << 6) + (units >>> shift);
}

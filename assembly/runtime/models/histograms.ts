/**
 * The histograms from which all models take their percentiles. src/simulator/engine/results/histograms.ts reads them.
 * The bins are logarithmic: each power of two is a "group" of 64 equally wide bins.
 */
import { addF64, getU32, leadingZeros, mul32, toU32 } from "../../memory";
import { HISTOGRAMS_AT, SHARD, SHARDS } from "../layout/context";
import { GROUP_BINS, GROUP_COUNTS, HISTOGRAM_DOUBLES, VALUES_COUNT, VALUES_SUM, VALUE_BINS } from "../layout/measures";

// Bins are computed from integers. To keep its fraction, a value is first multiplied by FINE_UNITS (2^12), which moves
// it up by FINE_GROUPS groups. From LARGE (2^19) on, that product would exceed 31 bits, so such a value is binned as it
// is, and its bin is moved up afterwards.
const LARGE: f64 = 524288.0;
const FINE_UNITS: f64 = 4096.0;
const FINE_GROUPS: u32 = 12;
const VALUE_MAX: f64 = 4294967295.0;
/** GROUP_BINS is 2^GROUP_SHIFT. */
const GROUP_SHIFT: u32 = 6;

/**
 * Adds a value from 0 to 2^32 to a histogram.
 * @param histogram its index, below the number of `histograms` that the model's measures declare
 */
export function noteValue(c: u32, histogram: u32, value: f64): void {
  // The tables form the array f64[histograms][shards][HISTOGRAM_DOUBLES].
  const tableIndex: u32 = mul32(histogram, getU32(c, SHARDS)) + getU32(c, SHARD);
  const table = getU32(c, HISTOGRAMS_AT) + mul32(tableIndex, HISTOGRAM_DOUBLES << 3);
  const clamped: f64 = value > VALUE_MAX ? VALUE_MAX : value > 0.0 ? value : 0.0;
  const bin = clamped < LARGE ? binOf(toU32(clamped * FINE_UNITS)) : binOf(toU32(clamped)) + mul32(FINE_GROUPS, GROUP_BINS);
  addF64(table, VALUES_COUNT, 1.0);
  addF64(table, VALUES_SUM, clamped);
  // Each group has a count. Each bin has a count, followed by the sum of its values.
  addF64(table, GROUP_COUNTS + (bin >>> GROUP_SHIFT), 1.0);
  addF64(table, VALUE_BINS + (bin << 1), 1.0);
  addF64(table, VALUE_BINS + (bin << 1) + 1, clamped);
}

/**
 * The bin of an integer. Only its top seven bits count, so the bins double in width with each further bit:
 *
 *     units       dropped bits   bins
 *     0 .. 127    0              0 .. 127
 *     128 .. 255  1              128 .. 191
 *     256 .. 511  2              192 .. 255
 */
function binOf(units: u32): u32 {
  if (units < GROUP_BINS) return units;
  const droppedBits: u32 = 25 - leadingZeros(units); // The bit length, 32 - leadingZeros, minus the seven top bits.
  return (droppedBits << GROUP_SHIFT) + (units >>> droppedBits);
}

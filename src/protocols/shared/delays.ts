/** Bins of delays, as steps/delay-bins.ts fills them; in rounds or another unit of the model. */

/** Up to here each bin is one unit wide. Above it there are four bins for each doubling. */
const FINE_BINS = 16;

/** Longest delay of a bin. */
export function binDelay(bin: number): number {
  if (bin < FINE_BINS) return bin;
  const next = bin + 1 - FINE_BINS;
  return (4 + (next & 3)) * 2 ** ((next >> 2) + 2) - 1;
}

/** The delay within which `share` of the deliveries arrived. Null when there were none. */
export function delayQuantile(bins: readonly number[], share: number): number | null {
  const total = bins.reduce((sum, entries) => sum + entries, 0);
  let below = 0;
  for (const [bin, entries] of bins.entries()) {
    below += entries;
    if (entries > 0 && below >= share * total) return binDelay(bin);
  }
  return null;
}

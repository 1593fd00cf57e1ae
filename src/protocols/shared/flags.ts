/** Series that hold a flag for each of up to 32 items, so that a summary can time each item by itself. */

/** One value of such a series. */
export function packFlags(items: number, isSet: (item: number) => boolean): number {
  let flags = 0;
  for (let item = 0; item < items; item++) if (isSet(item)) flags |= 1 << item;
  return flags;
}

export function countFlags(flags: number): number {
  let count = 0;
  for (let bits = flags; bits !== 0; bits &= bits - 1) count++;
  return count;
}

/** A series of 0 and 1 for each flag that is ever set. */
export function unpackFlags(values: readonly number[] = []): number[][] {
  const everSet = values.reduce((all, bits) => all | bits, 0);
  return Array.from({ length: 32 }, (_, index) => index)
    .filter((index) => ((everSet >>> index) & 1) === 1)
    .map((index) => values.map((bits) => (bits >>> index) & 1));
}

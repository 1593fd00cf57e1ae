/** Binary search in a sorted list. */

/** Counts the leading items that satisfy `passes`. The list must be partitioned, with those items first. */
export function countBefore<T>(items: readonly T[], passes: (item: T) => boolean): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (passes(items[middle]!)) low = middle + 1;
    else high = middle;
  }
  return low;
}

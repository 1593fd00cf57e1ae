/** Sums and means. Values are always added in order, so results are reproducible bit for bit. */

/** 0 for no values. */
export function sum(values: Iterable<number>): number;
export function sum<T>(items: Iterable<T>, valueOf: (item: T) => number): number;
export function sum<T>(items: Iterable<T>, valueOf?: (item: T) => number): number {
  let total = 0;
  for (const item of items) total += valueOf === undefined ? (item as number) : valueOf(item);
  return total;
}

type Counted<T> = Iterable<T> & { readonly length: number };

/** NaN for no values. */
export function mean(values: Counted<number>): number;
export function mean<T>(items: Counted<T>, valueOf: (item: T) => number): number;
export function mean<T>(items: Counted<T>, valueOf = (item: T): number => item as number): number {
  return sum(items, valueOf) / items.length;
}

/** NaN for no values, and 0 if any is 0. */
export function geometricMean(values: Counted<number>): number {
  return Math.exp(mean(values, Math.log));
}

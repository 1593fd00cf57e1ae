/**
 * Statistics, such as the median, that need the values of all nodes at once instead of a running sum. They apply to a
 * "gauge", a number that is sampled from each node. The steps write the samples into one array, with NaN for a node
 * that is down.
 */

/** Each statistic takes the live nodes' values as a non-empty, ascending array. */
const STATISTICS = {
  distinct: (sorted) => runsOf(sorted).count,
  // The share of the nodes that have the most frequent value.
  commonest: (sorted) => runsOf(sorted).longest / sorted.length,
  median: (sorted) => (sorted[(sorted.length - 1) >> 1]! + sorted[sorted.length >> 1]!) / 2,
  variance(sorted) {
    // Subtracting the minimum preserves precision when the values are close together.
    const least = sorted[0]!;
    const mean = sorted.reduce((sum, value) => sum + (value - least), 0) / sorted.length;
    return sorted.reduce((sum, value) => sum + (value - least - mean) ** 2, 0) / sorted.length;
  },
} satisfies Record<string, (sorted: Float64Array) => number>;

export type Gathered = keyof typeof STATISTICS;
export const GATHERED = Object.keys(STATISTICS) as Gathered[];

export function isGathered(of: string | undefined): of is Gathered {
  return GATHERED.some((each) => each === of);
}

/** The name of the node member that stores a gauge's latest value. */
export function sampleName(gauge: string): string {
  return `${gauge}Sample`;
}

/** @returns NaN when no node has a value */
export function gathered(of: Gathered, values: Float64Array): number {
  // NaN is sorted last.
  const sorted = values.toSorted();
  const count = sorted.findLastIndex((value) => !Number.isNaN(value)) + 1;
  return count === 0 ? NaN : STATISTICS[of](sorted.subarray(0, count));
}

/** The number of runs of equal values, and the length of the longest. */
function runsOf(sorted: Float64Array): { count: number; longest: number } {
  let count = 0;
  let longest = 0;
  let length = 0;
  for (let index = 0; index < sorted.length; index++) {
    length = index > 0 && sorted[index] === sorted[index - 1] ? length + 1 : 1;
    if (length === 1) count++;
    if (length > longest) longest = length;
  }
  return { count, longest };
}

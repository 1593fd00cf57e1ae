/** Explanations of table columns and symbols. Each table shows those that it uses. */

const COLUMNS: Readonly<Record<string, string>> = {
  // Runs
  "Redundant per node": "copies of the rumor that a node receives after its first copy",
  Requests: "messages without the rumor",
  "Load p50": "messages that the median node sends and receives",
  "Load p99": "99th percentile of messages per node",
  "Load max": "messages sent and received by the busiest node",
  "Load of busiest 1 %": "their share of all messages",
  "Speed-up":
    "TypeScript time ÷ WASM time, averaged over pairs; it can differ from the quotient of the times shown",
  "WASM / node·round": "time per node per round",
  "Same state": "whether the digests of both backends are equal",
  Pairs: "seeds that both backends ran",
  Workers: "threads that share a trial",
  "Std. dev.": "standard deviation",
  p50: "median",
  p90: "90th percentile",
  p99: "99th percentile",
  // Views
  "In-degree sd": "standard deviation of the number of incoming links per node",
  Clustering: "share of a node's neighbour pairs that know each other",
  "Path length": "mean number of hops between two nodes",
  "Rounds to heal": "rounds until no link leads to a crashed node",
  "Largest component": "share of the live nodes that are in the largest connected group",
  // Benches and measuring
  Base: "the build that the head is compared with",
  Head: "the build under test",
  Detectable: "the smallest change that these rounds would detect with 80 % power",
  Floor: "smaller changes do not count",
  "p slower": "p-value for a slowdown beyond the floor",
  "p faster": "p-value for a speed-up",
  "p equal": "p-value for equivalence within the floor",
  "Moved by": "change between two runs of identical code; 0 on a quiet machine",
  "Relative to WASM": "time ÷ WASM time",
  "Bytes touched": "memory that the benchmark works on",
  Misfit: "reduced chi-square, about 1 if the line fits the times",
  "Clearly faster from": "size at which the speed-up becomes statistically significant",
  // Published figures
  Kind: "a strict case must pass; an approximate one may be off by up to three times the tolerance",
  "May differ by": "the tolerance",
};

/** A notation in cells: a pattern that finds it, its legend entry, and its meaning. */
export type Sign = readonly [RegExp, sign: string, meaning: string];

export const INTERVAL = "95 % confidence interval";

/** @param range what the two ends in "3 ms (2 ms to 5 ms)" are, such as INTERVAL */
export const rangeSign = (range: string): Sign => [/\(.+ to .+\)/, "(… to …)", `the ${range}`];

/** The notations of a mean over trials. */
export const MEAN_SIGNS: readonly Sign[] = [
  [/ ± /, "±", `half-width of the ${INTERVAL}`],
  rangeSign(INTERVAL),
  [/ \(\d+ of \d+\)$/, "(2 of 3)", "in 2 of 3 trials; the others have no value"],
];

/** These verdicts mean the same in every table. The meaning of any other notation depends on its column. */
const VERDICTS: readonly Sign[] = [
  [/^undecided$/, "undecided", "more trials are needed"],
  [/^\? open/, "? open", "more trials are needed"],
  [/^△ off/, "△ off", "beyond the tolerance, but within three times the tolerance"],
  [/^\? inconclusive/, "? inconclusive", "more rounds or a quieter machine are needed"],
  [/^◇/, "◇ advisory", "for information; never a failure"],
];

/** "Floor: smaller changes do not count", for the titles and cells of a table. */
export function legendOf(
  columns: readonly { readonly title: string; readonly signs?: readonly Sign[] }[],
  rows: readonly (readonly string[])[],
): readonly (readonly [word: string, meaning: string])[] {
  const titles = columns.flatMap(({ title }) =>
    Object.hasOwn(COLUMNS, title) ? [[title, COLUMNS[title]!] as const] : [],
  );
  const used = columns.flatMap(({ signs = [] }, at) =>
    [...signs, ...VERDICTS].filter(([sign]) => at > 0 && rows.some((row) => sign.test(row[at]!))),
  );
  return [...titles, ...[...new Set(used)].map(([, sign, meaning]) => [sign, meaning] as const)];
}

/** Explanations of table columns and symbols. Each table shows those that it uses. */

const COLUMNS: Readonly<Record<string, string>> = {
  // Runs
  "Redundant per node": "copies of the rumor that a node receives after its first copy",
  Requests: "messages without the rumor",
  "Load p50": "messages that the median node sends and receives",
  "Load p99": "99th percentile of messages per node",
  "Load max": "messages sent and received by the busiest node",
  "Load of busiest 1 %": "their share of all messages",
  "Speed-up": "TypeScript time ÷ WASM time",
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

/** Cell notations: a pattern that detects each one, its legend entry, and its meaning. */
const SIGNS: readonly (readonly [RegExp, sign: string, meaning: string])[] = [
  [/ ± /, "±", "half-width of the 95 % confidence interval"],
  [/^\d.* \(\d[^()]* to \d[^()]*\)/, "(… to …)", "the 95 % confidence interval"],
  [/ \(\d+ of \d+\)$/, "(2 of 3)", "in 2 of 3 trials; the others have no value"],
  [/^undecided$/, "undecided", "more trials are needed"],
  [/^\? open/, "? open", "more trials are needed"],
  [/^△ off/, "△ off", "beyond the tolerance, but within three times the tolerance"],
  [/^\? inconclusive/, "? inconclusive", "more rounds or a quieter machine are needed"],
  [/^◇/, "◇ advisory", "for information; never a failure"],
];

/** "Floor: smaller changes do not count", for the titles and cells of a table. */
export function legendOf(
  titles: readonly string[],
  rows: readonly (readonly string[])[],
): readonly (readonly [word: string, meaning: string])[] {
  const columns = titles.flatMap((title) =>
    Object.hasOwn(COLUMNS, title) ? [[title, COLUMNS[title]!] as const] : [],
  );
  const cells = rows.flatMap(([, ...rest]) => rest);
  const signs = SIGNS.flatMap(([pattern, sign, meaning]) =>
    cells.some((cell) => pattern.test(cell)) ? [[sign, meaning] as const] : [],
  );
  return [...columns, ...signs];
}

/** Explanations of table columns and symbols. Each table shows those that it uses. */

const COLUMNS: Readonly<Record<string, string>> = {
  // Runs
  "Redundant per node": "rumor messages that a node receives beyond the first",
  Requests: "messages without the rumor",
  "Load p50": "messages that the median node sends and receives",
  "Load p99": "messages that 99 % of the nodes do not exceed",
  "Load max": "messages of the busiest node",
  "Load of busiest 1 %": "their share of all messages",
  "Speed-up": "time of TypeScript ÷ time of WASM",
  "WASM / node·round": "time of a trial ÷ its nodes and rounds",
  "Same state": "whether the digests of both backends are equal",
  Pairs: "seeds that both backends ran",
  Workers: "threads that share a trial",
  "Std. dev.": "standard deviation",
  p50: "half of the values are not above it",
  p90: "90 % of the values are not above it",
  p99: "99 % of the values are not above it",
  // Views
  "In-degree sd": "standard deviation of the number of nodes that know a node",
  Clustering: "how many neighbours of a node know each other, 0 to 1",
  "Path length": "links between two nodes, on average",
  "Healed after rounds": "rounds until no link leads to a crashed node",
  "Largest part": "live nodes that links still connect",
  // Benches and measuring
  Base: "the build that the head is compared with",
  Head: "the build that is judged",
  Detectable: "the smallest change that these rounds would find 4 times out of 5",
  Floor: "smaller changes do not count",
  "p slower": "probability of such results if the head is not slower than the floor allows",
  "p faster": "the same if it is not faster",
  "p equal": "the same if it differs by the floor or more",
  "Moved by": "change between two runs of equal code; 0 on a quiet machine",
  "Over WASM": "how many times as long as WASM takes",
  "Bytes touched": "memory that the bench works on",
  Misfit: "about 1 where the line fits the times",
  "Surely faster from": "size from which the 95 % interval leaves no doubt",
  // Published figures
  Kind: "a strict case must pass, an approximate one may be off by three tolerances",
  "May differ by": "the tolerance",
};

/** What a cell contains, its sign, and what that means. */
const SIGNS: readonly (readonly [RegExp, sign: string, meaning: string])[] = [
  [/ ± /, "±", "half of the 95 % interval"],
  [/^\d.* \(\d[^()]* to \d[^()]*\)/, "(… to …)", "the 95 % interval"],
  [/ \(\d+ of \d+\)$/, "(2 of 3)", "in 2 of 3 trials; the others have no value"],
  [/^undecided$/, "undecided", "more trials are needed"],
  [/^\? open/, "? open", "more trials decide"],
  [/^△ off/, "△ off", "beyond the tolerance, but within three times the tolerance"],
  [/^\? inconclusive/, "? inconclusive", "more or quieter rounds are needed"],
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

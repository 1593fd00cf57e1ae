/** Writes the entries of the accept file that would let a failed gate pass. */
import { allowsOtherResults, isExcused, percentOf, slowdownOf, type Accepted } from "./accept.js";
import { isPartTime, isWholeTime, timesBeside } from "./scenario-times.js";
import { rowName, type TimingRow } from "./record.js";

/** The next run measures again, so a limit is this many times the change, plus some percentage points. */
const HEADROOM = { factor: 1.5, points: 5 };
/** More entries than this are joined under shorter names. */
const ENTRIES_MAX = 3;

export interface AcceptAdvice {
  /** A sentence that names the file. */
  readonly lead: string;
  /** YAML to append to it. */
  readonly lines: readonly string[];
}

/**
 * @param file its text is empty if it does not exist
 * @returns undefined if no row fails that an entry could excuse
 */
export function acceptAdvice(
  rows: readonly TimingRow[],
  accepted: readonly Accepted[],
  file: { readonly path: string; readonly text: string },
): AcceptAdvice | undefined {
  const changed = rows.filter((row) => row.hasOtherResults && !allowsOtherResults(accepted, row));
  // The next run may confirm a row that only looks slower in this one.
  const unexcused = rows.filter((row) => slowdownOf(row) !== null && !isExcused(accepted, row));
  // A kernel's entry also covers what it adds to its round.
  const slower = unexcused.filter(
    (row) =>
      !isWholeTime(row) ||
      row.verdict.state === "regressed" ||
      !timesBeside(row, unexcused).some(isPartTime),
  );
  if (changed.length === 0 && !slower.some(({ verdict }) => verdict.state === "regressed"))
    return undefined;
  const indent = /^ *(?=- )/m.exec(file.text)?.[0] ?? "  ";
  const entries = [...byName([...slower, ...changed])].map(
    ([name, named]) => `${indent}- ${entryText(name, named)}`,
  );
  const remarks = [
    slower.length > 0 && "limit in %",
    rows.some(({ skipped }) => skipped === "failure") &&
      "skipped benchmarks may then need entries too",
  ].filter(Boolean);
  const caveat = remarks.length === 0 ? "" : ` (${remarks.join("; ")})`;
  return {
    lead: `If this is intended, add to ${file.path}, with your reason${caveat}:`,
    lines: /^accept:/m.test(file.text) ? entries : ["accept:", ...entries],
  };
}

function byName(rows: readonly TimingRow[]): Map<string, TimingRow[]> {
  let groups = Map.groupBy(rows, (row) =>
    row.kind === "cluster" || isPartTime(row) ? rowName(row) : row.id,
  );
  const depthMax = Math.max(...rows.map(({ id }) => id.split("/").length));
  for (let depth = depthMax; depth > 0 && groups.size > ENTRIES_MAX; depth--)
    groups = Map.groupBy(rows, ({ id }) => id.split("/", depth).join("/"));
  return groups;
}

function entryText(name: string, rows: readonly TimingRow[]): string {
  const changes = rows.flatMap((row) => slowdownOf(row) ?? []).map(percentOf);
  const largest = Math.max(...changes.filter(Number.isFinite));
  const limit = Math.ceil(Number((HEADROOM.factor * largest + HEADROOM.points).toPrecision(2)));
  const hasOtherResults = changes.includes(Infinity) || rows.some((row) => row.hasOtherResults);
  const fields = [
    `benchmark: ${JSON.stringify(name)}`,
    limit > 0 && `limit: ${limit}`,
    hasOtherResults && "results: changed",
    // An empty reason is refused, so the entry cannot be pasted without a thought.
    'reason: ""',
  ];
  return `{ ${fields.filter(Boolean).join(", ")} }`;
}

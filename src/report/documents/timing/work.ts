/**
 * Explains step-count results: which functions do more work, what counts can miss, and which benchmarks were edited.
 * "Work" is the number of steps (executed JavaScript tokens or WASM instructions) per call, and a benchmark's
 * "floor" is the smallest change that counts.
 */
import { voidingFlaw } from "../../../records/timing/flaws.js";
import {
  isSameWork,
  workDelta,
  type FunctionWork,
  type RowWork,
} from "../../../records/timing/work.js";
import { section, table, text, type Section } from "../../content.js";
import { formatValue, plural } from "../../format.js";
import { tableOf, type Table } from "../../table.js";
import { changeText, isOfSteps, type Measured } from "./rows.js";

/** A heading with detail lines. */
export interface Finding {
  readonly heading: string;
  readonly lines: readonly string[];
}

type OfRow = Pick<Measured, "row">;

export const COUNT_LIMITS =
  "Step counts do not measure time. They do not reflect built-in functions, native add-ons, caches, garbage collection or the optimiser.";

export const CLOCK_CHECK =
  "Each changed benchmark was also timed briefly to check its counts. This can miss a change of a few per cent.";

const NOT_REPEATABLE = "not repeatable, because two counts of the same commit differ";

/** Limits for the terminal and pull request comments. The page shows everything. */
const ROWS_MAX = 5;
const FUNCTIONS_MAX = 3;
const NAMES_MAX = 3;

/** "mix (src/hash.ts:12)". */
export function placeText({
  name,
  file,
  line,
}: Pick<FunctionWork, "name" | "file" | "line">): string {
  const where = line === null ? file : `${file}:${line}`;
  // Some locations begin with parentheses of their own, which are removed so that they are not doubled.
  return `${name || "(anonymous)"}${where === "" ? "" : ` (${where.replace(/^\((.*)\)/, "$1")})`}`;
}

function changeOfWork({ row: { work } }: OfRow): number {
  return work === undefined ? 0 : (workDelta(work) ?? 0);
}

/** The change of a row's steps; "–" where it has no count. */
export function workText({ row }: Measured): string {
  const { work } = row;
  if (work === undefined || voidingFlaw(row) !== undefined) return "–";
  return `${work.isRepeatable ? "" : "~"}${changeText(workDelta(work))}`;
}

/**
 * Returns 1 for a row that is slower or does more work than its floor allows, -1 for one that is faster or does less
 * work, and otherwise 0.
 */
function directionOf(measured: OfRow): number {
  const { verdict, work } = measured.row;
  if (work === undefined || voidingFlaw(measured.row) !== undefined) return 0;
  if (verdict.state === "regressed") return 1;
  if (verdict.state === "improved") return -1;
  const change = work.isRepeatable ? changeOfWork(measured) : 0;
  return Math.abs(change) > Math.log1p(verdict.floor) ? Math.sign(change) : 0;
}

/** The functions that explain a change in this direction, the largest first. */
function causesOf({ row: { work } }: OfRow, direction: number): readonly FunctionWork[] {
  const growth = ({ base, head }: FunctionWork): number => direction * (head - base);
  return (work?.functions ?? [])
    .filter((one) => growth(one) > 0)
    .sort((a, b) => growth(b) - growth(a));
}

/** The function that explains a change; undefined where counts do not show it. */
function causeOf(measured: OfRow): FunctionWork | undefined {
  const direction = directionOf(measured);
  const [mainCause] = causesOf(measured, direction);
  // Counts explain a change only if they moved in its direction by more than half the floor.
  const didCountsMove =
    direction * changeOfWork(measured) > Math.log1p(measured.row.verdict.floor) / 2;
  if (mainCause === undefined || !didCountsMove) return undefined;
  // Work done only during the first calls cannot explain the time of a warm call.
  const ranOnlyInFirstCalls = measured.row.work!.outside?.some(
    (one) => one.when === "first" && placeText(one) === placeText(mainCause),
  );
  const isJudgedByTime = !isOfSteps(measured.row);
  return ranOnlyInFirstCalls === true && isJudgedByTime ? undefined : mainCause;
}

/** "more work in mix (hash.js:12)". */
export function causeWords(measured: OfRow): string | undefined {
  const cause = causeOf(measured);
  return cause && `${directionOf(measured) > 0 ? "more" : "less"} work in ${placeText(cause)}`;
}

/** One row per benchmark. Rows for additional metrics would repeat the same counts. */
function primaryRows(all: readonly Measured[]): readonly Measured[] {
  return all.filter(({ row }) => row.metric === "wall" || row.kind === "count");
}

/** Slower rows first. */
function changedRows(all: readonly Measured[]): readonly Measured[] {
  // Sorts by regression, then by direction, then by the size of the change.
  const weight = (one: Measured): number =>
    1e6 * Number(one.row.verdict.state === "regressed") +
    1e3 * directionOf(one) +
    Math.abs(changeOfWork(one));
  return primaryRows(all)
    .filter((one) => directionOf(one) !== 0)
    .sort((a, b) => weight(b) - weight(a));
}

/** For each row that changed: its functions with file and line. */
export function workFindings(all: readonly Measured[]): readonly Finding[] {
  const rows = changedRows(all);
  const rest = rows.length - ROWS_MAX;
  return [
    ...rows.slice(0, ROWS_MAX).map(findingOf),
    ...(rest > 0
      ? [{ heading: `See the report for ${plural(rest, "more benchmark")}.`, lines: [] }]
      : []),
  ];
}

function findingOf(measured: Measured): Finding {
  const work = measured.row.work!;
  const direction = directionOf(measured);
  const causes = causesOf(measured, direction).slice(0, FUNCTIONS_MAX);
  const edited = work.functions.filter((one) => one.isEdited && !causes.includes(one));
  const lines = [...causes, ...edited.slice(0, FUNCTIONS_MAX)].map(
    (one) => `${placeText(one)}: ${stepsText(one)}${one.isEdited ? ", edited" : ""}`,
  );
  const heading = `${measured.name}: ${workText(measured)} work`;
  if (causeOf(measured) !== undefined) return { heading, lines };
  const files = work.changedFileCount === 0 ? [] : [`changed: ${filesText(work)}`];
  return { heading: `${heading}; counts do not show the cause`, lines: [...lines, ...files] };
}

function stepsText({ base, head }: Pick<FunctionWork, "base" | "head">): string {
  return `${formatValue(base, "count")} → ${formatValue(head, "count")} steps`;
}

function filesText(work: { changedFiles: readonly string[]; changedFileCount: number }): string {
  return namesText(work.changedFiles, work.changedFileCount);
}

function namesText(names: readonly string[], count = names.length): string {
  const rest = count - Math.min(NAMES_MAX, names.length);
  return `${names.slice(0, NAMES_MAX).join(", ")}${rest > 0 ? ` and ${rest} more` : ""}`;
}

/** Caveats on the verdicts. Rows with the same remark share a line. */
export function workRemarks(all: readonly Measured[]): readonly string[] {
  const remarks = primaryRows(all).flatMap((measured) =>
    [...benchRemarks(measured), ...outsideRemarks(measured), ...countRemarks(measured)].map(
      (remark) => ({ measured, remark }),
    ),
  );
  return [...Map.groupBy(remarks, ({ remark }) => remark)].map(([remark, rows]) => {
    const names = rows.map(({ measured }) => measured.name);
    if (names.length === 1) return `${names[0]}: ${remark}`;
    return `${names.length} benchmarks: ${remark}${remark === NOT_REPEATABLE ? `: ${namesText(names)}` : ""}`;
  });
}

/** Remarks on how the benchmark's own definition differs between base and head. */
function benchRemarks({ row: { bench } }: Measured): string[] {
  const { shared, differs, renamedFrom } = bench ?? {};
  return [
    renamedFrom && `probably renamed from ${renamedFrom}`,
    shared && `${shared} changed, so both sides ran the head's version`,
    differs &&
      `the benchmark differs between base and head (${namesText(differs)}), so their inputs may differ too`,
  ].filter((line) => typeof line === "string");
}

const OUTSIDE_WORDS = {
  first: "ran only in the first calls, so the time of a warm call may not show this change",
  after: "ran after the call had returned, so the time of a call may not show all of this change",
} as const;

/** Remarks on functions that ran outside the timed part of a call. */
function outsideRemarks({ row: { work } }: Measured): string[] {
  return [...Map.groupBy(work?.outside ?? [], ({ when }) => when)].map(([when, functions]) => {
    // A function without a name is usually a part of a named one.
    const named = functions.filter(({ name }) => name !== "");
    return `${namesText((named.length > 0 ? named : functions).map(placeText))} ${OUTSIDE_WORDS[when]}`;
  });
}

/** At most one remark on why the step counts alone do not settle this benchmark. The first case that applies wins. */
function countRemarks(measured: Measured): string[] {
  const { work, kind, verdict, rounds } = measured.row;
  if (work === undefined || isSameWork(work) || voidingFlaw(measured.row) !== undefined) return [];
  // Case 1: an unchanged row that ran no edited function. It gets no remark if it was not timed, and says so if a short
  // timing confirmed its counts (the reason "counts"). If it needed a full timing, the cases below apply.
  const ranNoEditedFunction = work.isUnedited === true;
  if (kind === "wall" && ranNoEditedFunction && directionOf(measured) === 0) {
    if (rounds.length === 0) return [];
    if (verdict.reason === "counts")
      return [
        `${whyCountsFallShort(work)}, but no edited function ran, and a short timed run found no change`,
      ];
  }
  // Case 2: the counts vary or are incomplete. `uncounted` completes "it …" with the work that they miss.
  if (!work.isRepeatable) return [NOT_REPEATABLE];
  if (work.uncounted !== null) return [`some work is not counted: it ${work.uncounted}`];
  // Case 3: the row passed with `--count`, but it has new code that did not run, or edits that were not timed.
  const isPassed = kind === "count" && verdict.state === "equivalent";
  const withUnrunCode = work.functions.filter(({ hasIdleCode }) => hasIdleCode).map(placeText);
  if (isPassed && withUnrunCode.length > 0) {
    return [`new code in ${namesText(withUnrunCode)} did not run in the counted calls`];
  }
  const isTimed = rounds.length > 0;
  const edited = work.functions.filter(({ isEdited }) => isEdited).map(placeText);
  if (isPassed && !isTimed && edited.length > 0) {
    return [`${namesText(edited)} was edited; only timing can show the full effect`];
  }
  // Case 4: the counts are equal, but may miss a change. A row that did change has its own finding (see findingOf).
  if (!work.isEqual || directionOf(measured) !== 0) return [];
  const ending = isTimed ? ", so the time was measured" : ", which counts cannot judge";
  return [`equal counts, but ${whyCountsFallShort(work)}${ending}`];
}

/** Why equal counts are not enough. `unseen` completes "it …" with something that counts cannot see. */
function whyCountsFallShort(work: RowWork): string {
  if (work.changedFileCount > 0) return `${filesText(work)} changed`;
  return work.unseen === null ? "the counts vary" : `it ${work.unseen}`;
}

function functionsTable(rows: readonly Measured[]): Table {
  const functions = rows.flatMap((measured) =>
    measured.row.work!.functions.map((one) => ({ ...one, measured })),
  );
  return tableOf("Functions whose work changed: steps per call", functions, [
    ["Benchmark", ({ measured }) => measured.name],
    ["Function", placeText, "text"],
    ["Base", ({ base }) => formatValue(base, "count")],
    ["Head", ({ head }) => formatValue(head, "count")],
    [
      "Effect on total",
      ({ base, head, measured }) =>
        formatValue((head - base) / (measured.row.work!.base || 1), "change"),
    ],
    ["Code", ({ isEdited }) => (isEdited ? "edited" : ""), "text"],
  ]);
}

export function workSection(all: readonly Measured[]): readonly Section[] {
  const changed = changedRows(all);
  const others = primaryRows(all).filter(
    (one) => one.row.work !== undefined && !changed.includes(one),
  );
  return section(
    "functions",
    ["Functions", "Functions whose work changed"],
    [
      text(
        "A step is a JavaScript token in an executed block, or a WebAssembly instruction. Both sides made the same calls, at the benchmark's smallest size.",
        "lead",
      ),
      ...table(functionsTable([...changed, ...others])),
      text(COUNT_LIMITS, "note"),
    ],
  );
}

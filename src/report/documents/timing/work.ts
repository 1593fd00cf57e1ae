/**
 * Explains step-count results: which functions do more work, what counts can miss, and which benchmarks were edited.
 * "Work" is the number of steps (executed JavaScript tokens or WASM instructions) per call, and a benchmark's
 * "floor" is the smallest change that counts.
 *
 * A row compares one metric of one benchmark between a base and a head commit. A row of the kind "count" is judged by
 * its steps, and one of the kind "wall" by its time. Either may have step counts (`row.work`) and rounds of timing.
 */
import { isOfSteps } from "../../../records/timing/estimate.js";
import { voidingFlaw } from "../../../records/timing/flaws.js";
import {
  isSameWork,
  workDelta,
  type FunctionWork,
  type RowWork,
} from "../../../records/timing/work.js";
import { isOfScenario } from "../../../records/timing/record.js";
import { UNNAMED_MODULE } from "../../../shared/unnamed-module.js";
import { firstInWords } from "../../../shared/words.js";
import { section, table, text, type Section } from "../../content.js";
import { formatValue, plural } from "../../format.js";
import { placeText } from "../../place-text.js";
import { namesHint } from "../../stripped-module.js";
import { tableOf, type Table } from "../../table.js";
import { changeText, type Measured } from "./rows.js";

/** A heading with detail lines. */
export interface Finding {
  readonly heading: string;
  readonly lines: readonly string[];
  /** Set if the lines explain the change. */
  readonly showsCause?: true;
}

type OfRow = Pick<Measured, "row">;

export const COUNT_LIMITS =
  "Step counts do not measure time. They do not reflect built-in functions, native add-ons, caches, garbage collection or the optimiser.";

export const CLOCK_CHECK =
  "Each changed benchmark was also timed briefly to check its counts. Such a short run can miss a change of a few per cent.";

const NOT_REPEATABLE = "not repeatable, because two counts of the same commit differ";

/** Limits for the terminal and pull request comments. The page shows everything. */
const ROWS_MAX = 5;
const FUNCTIONS_MAX = 3;

/** ln(head steps / base steps), or 0 if that is unknown. */
function changeOfWork({ row: { work } }: OfRow): number {
  return work === undefined ? 0 : (workDelta(work) ?? 0);
}

/** Whether the row is skipped or a rival's, or a defect of the benchmark (a "voiding flaw") makes its comparison meaningless. */
function isVoid({ row }: OfRow): boolean {
  return (row.skipped ?? row.rival ?? voidingFlaw(row)) !== undefined;
}

/** The change of a row's steps: "+12 %", or "~+12 %" if the counts vary between runs, or "–" if there is none. */
export function workText(measured: Measured): string {
  const { work } = measured.row;
  if (work === undefined || isVoid(measured)) return "–";
  return `${work.isRepeatable ? "" : "~"}${changeText(workDelta(work))}`;
}

/** The direction of a change is a sign: multiplying a difference by it gives the movement in that direction. */
const MORE = 1;
const LESS = -1;
const UNCHANGED = 0;

/** The direction of the row's verdict, or else that of its work, if the work moved by more than the floor. */
function directionOf(measured: OfRow): number {
  const { verdict, work } = measured.row;
  if (work === undefined || isVoid(measured)) return UNCHANGED;
  if (verdict.state === "regressed") return MORE;
  if (verdict.state === "improved") return LESS;
  // Counts are all that is known about a task that is too fast to time.
  const change =
    work.isRepeatable || measured.row.status === "dead-code" ? changeOfWork(measured) : 0;
  return Math.abs(change) > Math.log1p(verdict.floor) ? Math.sign(change) : UNCHANGED;
}

/** The functions whose steps moved in this direction, the largest movement first. */
function movedFunctions({ row: { work } }: OfRow, direction: number): readonly FunctionWork[] {
  const movement = ({ base, head }: FunctionWork): number => direction * (head - base);
  return (work?.functions ?? [])
    .filter((one) => movement(one) > 0)
    .sort((a, b) => movement(b) - movement(a));
}

/** The function that explains a change; undefined where counts do not show it. */
function mainCauseOf(measured: OfRow): FunctionWork | undefined {
  const direction = directionOf(measured);
  const [mainCause] = movedFunctions(measured, direction);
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
  const cause = mainCauseOf(measured);
  return cause && `${directionOf(measured) === MORE ? "more" : "less"} work in ${placeText(cause)}`;
}

/** A function's work has clearly grown if it has risen by this factor, and by more steps than a small check takes. */
const CLEAR_GROWTH = { factor: 1.5, steps: 50 };

/** Names an edited function that has grown much, but is too small a part of its benchmark to change the verdict. */
export function grownFunctionWords(all: readonly Measured[]): string | null {
  const grown = primaryRows(all)
    .filter((measured) => !isVoid(measured) && measured.row.verdict.state !== "regressed")
    .flatMap(({ name, row: { work } }) =>
      (work?.functions ?? [])
        .filter((one) => hasClearlyGrown(one, work!))
        .map((one) => ({ one, name, share: one.head / work!.head })),
    )
    .sort((a, b) => b.share - a.share);
  if (grown.length === 0) return null;
  const { one, name, share } = grown[0]!;
  const others = [...new Set(grown.map((each) => placeText(each.one)))].slice(1);
  const more = others.length === 0 ? "" : `. Work also grew in ${firstInWords(others)}`;
  return `the edited function ${placeText(one)} does more work: ${stepsText(one)}, now ${formatValue(share, "percent")} of ${name}${more}`;
}

function hasClearlyGrown({ base, head, isEdited }: FunctionWork, total: RowWork): boolean {
  // Work that has only moved here, as when a helper is inlined, leaves the total as it was.
  const added = Math.min(head - base, total.head - total.base);
  return isEdited && added >= Math.max(CLEAR_GROWTH.steps, (CLEAR_GROWTH.factor - 1) * base);
}

/** One row per benchmark. Rows for additional metrics would repeat the same counts. */
function primaryRows(all: readonly Measured[]): readonly Measured[] {
  return all.filter(({ row }) => row.metric === "wall" || row.kind === "count");
}

/** Weights for sorting rows. Each is so large that the smaller terms of the sum only break ties. */
const REGRESSION_WEIGHT = 1e6;
const DIRECTION_WEIGHT = 1e3;

/** Regressions come first, then other rows with more work, then those with less. In each group, larger changes lead. */
function changedRows(all: readonly Measured[]): readonly Measured[] {
  const importance = (one: Measured): number =>
    REGRESSION_WEIGHT * Number(one.row.verdict.state === "regressed") +
    DIRECTION_WEIGHT * directionOf(one) +
    Math.abs(changeOfWork(one));
  return primaryRows(all)
    .filter((one) => directionOf(one) !== UNCHANGED)
    .sort((a, b) => importance(b) - importance(a));
}

/** For each row that changed: its functions with file and line. */
export function workFindings(
  all: readonly Measured[],
  functionsMax = FUNCTIONS_MAX,
): readonly Finding[] {
  const rows = changedRows(all);
  const rest = rows.length - ROWS_MAX;
  return [
    ...rows.slice(0, ROWS_MAX).map((one) => findingOf(one, functionsMax)),
    ...(rest > 0
      ? [{ heading: `See the report for ${plural(rest, "more benchmark")}.`, lines: [] }]
      : []),
  ];
}

function findingOf(measured: Measured, functionsMax: number): Finding {
  const work = measured.row.work!;
  const direction = directionOf(measured);
  const causes = movedFunctions(measured, direction).slice(0, functionsMax);
  const edited = work.functions.filter((one) => one.isEdited && !causes.includes(one));
  const lines = [...causes, ...edited.slice(0, functionsMax)].map(
    (one) => `${placeText(one)}: ${stepsText(one)}${one.isEdited ? ", edited" : ""}`,
  );
  const heading = `${measured.name}: ${workText(measured)} work`;
  if (mainCauseOf(measured) !== undefined) return { heading, lines, showsCause: true };
  const files = work.changedFileCount === 0 ? [] : [`changed: ${filesText(work)}`];
  return { heading: `${heading}; counts do not show the cause`, lines: [...lines, ...files] };
}

/** What the counts say about one changed row, without its name. */
export function causeSentences(measured: Measured): string[] {
  const [finding] = workFindings([measured], 1);
  if (finding === undefined) return [];
  const lead = finding.showsCause
    ? "the work grew most in"
    : `steps do not show the cause (${workText(measured)}):`;
  const [first, ...others] = finding.lines;
  if (first === undefined) return [lead.slice(0, -1)];
  return [`${lead} ${[first, ...others].join("; ")}`];
}

function stepsText({ base, head }: Pick<FunctionWork, "base" | "head">): string {
  return `${formatValue(base, "count")} → ${formatValue(head, "count")} steps`;
}

function filesText(work: { changedFiles: readonly string[]; changedFileCount: number }): string {
  const names = work.changedFiles.map((file) => (file === UNNAMED_MODULE ? "a WASM module" : file));
  return firstInWords(names, work.changedFileCount);
}

/**
 * "a, b, c and 2 more".
 * @param count the total, if `names` has only the first few
 */
/** Caveats on the verdicts. Rows with the same remark share a line. */
export function workRemarks(all: readonly Measured[]): readonly string[] {
  const scenarios = all.filter(({ row }) => isOfScenario(row));
  const remarks = [...primaryRows(all), ...scenarios].flatMap((measured) =>
    [benchRemarks, outsideRemarks, countRemarks, idleRemarks]
      .flatMap((remarksOf) => remarksOf(measured))
      .map((remark) => ({ measured, remark })),
  );
  const grouped = [...Map.groupBy(remarks, ({ remark }) => remark)].map(([remark, rows]) => {
    const names = rows.map(({ measured }) => measured.name);
    if (names.length === 1) return `${names[0]}: ${remark}`;
    const line = `${names.length} benchmarks: ${remark}`;
    return remark === NOT_REPEATABLE ? `${line}: ${firstInWords(names)}` : line;
  });
  const blamedInModules = changedRows(all)
    .flatMap((measured) => mainCauseOf(measured) ?? [])
    .filter(({ file }) => file.endsWith(".wasm") || file === UNNAMED_MODULE);
  return [...grouped, ...namesHint(blamedInModules.map(({ name }) => name))];
}

/** Remarks on how the benchmark's own definition differs between base and head. */
function benchRemarks({ row: { bench } }: Measured): string[] {
  const { shared = [], sharedInputs = [], differs: differingFiles, renamedFrom } = bench ?? {};
  const remarks: string[] = [];
  if (renamedFrom) remarks.push(`probably renamed from ${renamedFrom}`);
  const sharedFiles = [shared, sharedInputs].flat();
  if (sharedFiles.length > 0)
    remarks.push(`${firstInWords(sharedFiles)} changed, so both sides ran the head's version`);
  if (differingFiles) {
    remarks.push(
      `the benchmark differs between base and head (${firstInWords(differingFiles)}), so their inputs may differ too`,
    );
  }
  return remarks;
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
    return `${firstInWords((named.length > 0 ? named : functions).map(placeText))} ${OUTSIDE_WORDS[when]}`;
  });
}

/** At most one remark on why the step counts alone do not settle this benchmark. */
function countRemarks(measured: Measured): string[] {
  const { work, kind, verdict, rounds } = measured.row;
  // With the "same work", the counts are equal and no changed file can affect the row, so they do settle it.
  if (work === undefined || isSameWork(work) || isVoid(measured)) return [];
  const isTimed = rounds.length > 0;
  const isUnchanged = directionOf(measured) === UNCHANGED;

  // A row that ran no edited function gets only a short timing at first.
  const getsShortTiming = kind === "wall" && work.isUnedited === true && isUnchanged;
  if (getsShortTiming && !isTimed) return [];
  const passedShortTiming = getsShortTiming && verdict.reason === "counts";
  if (passedShortTiming)
    return [
      `${whyCountsFallShort(work)}, but no edited function ran, and a short timed run found no change`,
    ];

  const passedByCounts = kind === "count" && verdict.state === "equivalent";
  const caveat =
    unreliableCountsRemark(work) ?? (passedByCounts ? uncheckedEditsRemark(work, isTimed) : null);
  if (caveat !== null) return [caveat];

  if (!work.isEqual || !isUnchanged) return [];
  const ending = isTimed ? ", so the time was measured" : ", which counts cannot judge";
  return [`equal counts, but ${whyCountsFallShort(work)}${ending}`];
}

/** Names edited code that was loaded but never ran. Unless the row is slower anyway, its verdict says little about it. */
function idleRemarks(measured: Measured): string[] {
  const { work, verdict } = measured.row;
  if (work === undefined || isVoid(measured) || verdict.state === "regressed") return [];
  const functions = work.functions.filter(({ hasIdleCode }) => hasIdleCode).map(placeText);
  // The remark on a short timing says the same about files.
  const files =
    work.isUnedited && verdict.reason === "counts" && measured.row.kind === "wall"
      ? []
      : (work.idleFiles ?? []);
  return [
    functions.length > 0 &&
      `new code in ${firstInWords(functions)} did not run in the counted calls`,
    files.length > 0 && `no edited function of ${firstInWords(files)} ran in the counted calls`,
  ].filter((remark) => remark !== false);
}

/** Says that the counts vary or miss some work. Null if they do neither. */
function unreliableCountsRemark({
  isRepeatable,
  isCountedOnce,
  uncounted,
}: RowWork): string | null {
  if (!isRepeatable && !isCountedOnce) return NOT_REPEATABLE;
  // `uncounted` is a verb phrase that names the work that the counts miss.
  return uncounted === null ? null : `some work is not counted: the benchmark ${uncounted}`;
}

/** Names the edits that a pass by step counts says little about. Null if there are none. */
function uncheckedEditsRemark({ functions }: RowWork, isTimed: boolean): string | null {
  if (functions.some(({ hasIdleCode }) => hasIdleCode)) return null;
  const edited = functions.filter(({ isEdited }) => isEdited).map(placeText);
  if (!isTimed && edited.length > 0)
    return `${firstInWords(edited)} was edited; only timing can show the full effect`;
  return null;
}

/** Why equal counts are not enough. */
function whyCountsFallShort(work: RowWork): string {
  if (work.changedFileCount > 0) return `${filesText(work)} changed`;
  // `unseen` is a verb phrase that says why the benchmark may read files that were not compared.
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
      "deciding",
    ],
    [
      "Code",
      ({ isEdited, base }) => (isEdited ? "edited" : base === 0 ? "new or newly called" : ""),
      "text",
    ],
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

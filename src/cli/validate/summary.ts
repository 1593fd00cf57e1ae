/** What a validation prints: cases and their measures, or a row per source; then the counts of verdicts. */
import { styleText } from "node:util";
import { areExactRuns, CASE_VERDICTS } from "../../records/validate/record.js";
import type { ValidatedCase, ValidateRecord } from "../../records/validate/record.js";
import { renderTable, TERMINAL_COLUMNS } from "../terminal/table.js";
import type { Column } from "../../report/table.js";

const left = (title: string): Column => ({ title, align: "left" });
const right = (title: string): Column => ({ title, align: "right" });

const columnsOf = (expected: string, measured: string): readonly Column[] => [
  left("  measure"),
  ...[expected, measured, "may differ"].map(right),
  left("verdict"),
];

/** With more sources than this each is one row, and only what did not pass is told in full. */
const SOURCES_TOLD = 3;

/** At most 80 columns wide. */
export function renderValidation(record: ValidateRecord, stream: NodeJS.WritableStream): string {
  const sources = Object.entries(record.sources);
  const isLong = sources.length > SOURCES_TOLD;
  const tables = sources.flatMap(([source, citation]) => {
    const sourceCases = record.cases.filter((each) => each.source === source);
    const shownCases = isLong
      ? sourceCases.filter(({ verdict }) => MISSED.has(verdict))
      : sourceCases;
    if (shownCases.length === 0) return [];
    const name = styleText("bold", source, { stream });
    return [`${name}\n${shortened(citation)}\n${caseLines(shownCases, record.kind)}`];
  });
  if (isLong) tables.unshift(tallyTable(record));
  const counts = CASE_VERDICTS.map((verdict) => [verdict, countOf(record.cases, verdict)] as const)
    .filter(([, count]) => count > 0)
    .map(([verdict, count]) => `${count} ${verdict}`);
  if (counts.length === 0) return "no case was measured";
  const hardFailures = record.cases.filter(
    ({ verdict, acceptance }) => verdict === "fail" && acceptance === "hard",
  );
  return [
    tables.join("\n\n"),
    "",
    `cases: ${counts.join(", ")}; hard cases failed: ${hardFailures.length}`,
  ].join("\n");
}

type Verdict = ValidatedCase["verdict"];

const MISSED: ReadonlySet<Verdict> = new Set<Verdict>(["off", "fail"]);

function countOf(cases: readonly ValidatedCase[], verdict: Verdict): number {
  return cases.filter((each) => each.verdict === verdict).length;
}

/** How many cases of each source ended how; what is nowhere has no column. */
function tallyTable({ sources, cases }: ValidateRecord): string {
  const shown = CASE_VERDICTS.filter((verdict) => countOf(cases, verdict) > 0);
  const rows = Object.keys(sources).map((source) => {
    const sourceCases = cases.filter((each) => each.source === source);
    return [source, ...shown.map((verdict) => String(countOf(sourceCases, verdict) || "-"))];
  });
  return renderTable([left("source, cases"), ...shown.map(right)], rows);
}

/** Each case by its whole name, a row for each of its measures below it. */
function caseLines(cases: readonly ValidatedCase[], kind: ValidateRecord["kind"]): string {
  const columns =
    kind === "fidelity"
      ? columnsOf("real", "modelled")
      : areExactRuns(kind, cases)
        ? columnsOf("exact run", "reduced")
        : columnsOf("published", "measured");
  const measured = cases.filter(({ measures }) => measures.length > 0);
  const [title = "", ...rows] =
    measured.length === 0 ? [] : renderTable(columns, measured.flatMap(measureRows)).split("\n");
  const lines = cases.flatMap((each) =>
    each.note !== null && each.measures.length === 0
      ? reasonLines(each)
      : [shortened(each.label), ...rows.splice(0, each.measures.length)],
  );
  return [...(title === "" ? [] : [title]), ...lines].join("\n");
}

/** One line where it fits, else the reason below the case. */
function reasonLines({ label, note, verdict }: ValidatedCase): string[] {
  const reason = `${verdict === "skipped" ? "skipped" : "failed"}: ${note ?? ""}`;
  const line = `${label}: ${reason}`;
  return line.length <= TERMINAL_COLUMNS ? [line] : [shortened(label), shortened(`  ${reason}`)];
}

function measureRows({ measures }: ValidatedCase): string[][] {
  return measures.map((measure) => [
    `  ${measure.name}`,
    figure(measure.expected),
    measure.measured === null ? "-" : figure(measure.measured),
    measure.reach === null ? "-" : figure(measure.reach),
    measure.verdict,
  ]);
}

function shortened(text: string): string {
  return text.length <= TERMINAL_COLUMNS ? text : `${text.slice(0, TERMINAL_COLUMNS - 1)}…`;
}

/** Five digits at most: published figures have no more. */
function figure(value: number): string {
  return String(Number(value.toPrecision(5)));
}

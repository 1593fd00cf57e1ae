/**
 * The validation report, which compares models with published figures or real systems.
 *
 * A source, such as a paper, has several cases. A case is one setting of the model's parameters. Each of its measures
 * compares an expected value with a measured one, and may differ by a tolerance, which the record calls `reach`.
 *
 * Besides "pass", "fail" and "skipped", a verdict can be "open" (more trials are needed), "off" (a near miss) or
 * "shown" (reported but not judged).
 */
import {
  charts,
  ofRecords,
  section,
  table,
  tablesOf,
  text,
  type Block,
  type ReportContent,
  type Section,
} from "../../content.js";
import { capitalised } from "../../../shared/capital.js";
import { FACTS_MAX, type Fact } from "../../facts.js";
import { quickNotes } from "../../heading.js";
import type { Csv } from "../../formats/csv.js";
import { formatValue, plural } from "../../format.js";
import type { JunitCase } from "../../formats/junit.js";
import type { Family } from "../../formats/openmetrics.js";
import {
  areExactRuns,
  type ValidatedCase,
  type ValidatedMeasure,
  type ValidateRecord,
} from "../../../records/validate/record.js";
import { deviationChart, publishedCharts } from "./charts.js";
import { caseTable, sourceTable } from "./tables.js";
import { CASE_KINDS, inWords, sourceTitle, wordsOf, type Words } from "./words.js";

/** With more sources than this, the report hides the details of those that passed. */
const EXPANDED_SOURCES_MAX = 3;

export function validateContent(
  records: readonly ValidateRecord[],
  { title }: { readonly title?: string } = {},
): ReportContent {
  const words = wordsOf(records);
  const cases = records.flatMap((record) => record.cases);
  const readableCases = cases.map(inWords);
  const sections = sectionsOf(records, readableCases, words);
  return {
    ...ofRecords(records, sections),
    kind: records[0]?.kind ?? "validate",
    question: title ?? words.title,
    ...answerOf(cases, words.within),
    notes: quickNotes(records),
    ...stateOf(records, cases),
    chart: deviationChart("all", readableCases, words),
    terminal: () => terminalBlocks(records, readableCases, words),
    tables: tablesOf(sections).map(([heading, each]) => [withCitation(heading, records), each]),
    csv: () => csvOf(records),
    cases: () => cases.map(junitOf),
    families: () => familiesOf(records),
  };
}

function stateOf(
  records: readonly ValidateRecord[],
  cases: readonly ValidatedCase[],
): Pick<ReportContent, "state" | "status"> {
  const failed = cases.filter(({ verdict }) => verdict === "fail");
  if (failed.length > 0) {
    const names = failed.map(({ source, label }) => `${source} (${label})`).join("; ");
    return { state: "wrong", status: `${plural(failed.length, "case")} failed: ${names}.` };
  }
  if (records.some(({ status }) => status === "partial")) {
    return { state: "partial", status: "No case failed, but the run was interrupted." };
  }
  return { state: "fine", status: "No case failed." };
}

/** Appends a source's citation to a heading that is the title of that source. Other headings stay as they are. */
function withCitation(heading: string, records: readonly ValidateRecord[]): string {
  for (const [id, citation] of records.flatMap(({ sources }) => Object.entries(sources))) {
    if (sourceTitle(id) === heading) return `${heading}: ${citation}`;
  }
  return heading;
}

/**
 * The headline, and the counts below it. A case's `acceptance` says how it is judged: a "hard" case must lie within its
 * tolerance, a "soft" one may be "off", and a "reference-only" one is not judged.
 */
function answerOf(
  cases: readonly ValidatedCase[],
  toleranceText: string,
): Pick<ReportContent, "answer" | "facts"> {
  const judged = cases.filter(({ acceptance }) => acceptance !== "reference-only");
  const withVerdict = (...verdicts: string[]) =>
    judged.filter(({ verdict }) => verdicts.includes(verdict));
  const measured = withVerdict("pass", "open", "off", "fail");
  const passed = withVerdict("pass");
  const failed = withVerdict("fail");
  const passFacts = (["hard", "soft"] as const).flatMap((acceptance): Fact[] => {
    const ofKind = measured.filter((each) => each.acceptance === acceptance);
    const value = passed.filter((each) => each.acceptance === acceptance).length;
    const name = `${capitalised(CASE_KINDS[acceptance])} cases that pass`;
    return ofKind.length === 0 ? [] : [{ name, unit: "count", value, total: ofKind.length }];
  });
  const countFact = (name: string, value: number): Fact => ({ name, unit: "count", value });
  const facts = [...passFacts, countFact("Failed", failed.length)];
  const open = withVerdict("open");
  if (open.length > 0) facts.push(countFact("Undecided", open.length));
  const skipped = withVerdict("skipped");
  if (skipped.length > 0) facts.push(countFact("Skipped", skipped.length));
  const counts = { measured: measured.length, passed: passed.length, failed: failed.length };
  return { answer: headlineOf(counts, toleranceText), facts: facts.slice(0, FACTS_MAX) };
}

function headlineOf(
  { measured, passed, failed }: Readonly<Record<"measured" | "passed" | "failed", number>>,
  toleranceText: string,
): string {
  if (measured === 0) return "No case was measured.";
  const totalText = plural(measured, "case");
  if (failed > 0) return `${failed} of ${totalText} ${failed === 1 ? "fails" : "fail"}.`;
  return `${passed || "None"} of ${totalText} ${passed <= 1 ? "lies" : "lie"} within ${toleranceText}.`;
}

function isMissed({ verdict }: ValidatedCase): boolean {
  return verdict === "fail" || verdict === "off";
}

/**
 * A source's citation, and the words for its table and charts. Some sources publish no figures: they check a reduced
 * model against exact runs of the same model, so their two values get other labels.
 */
function sourceOf(
  records: readonly ValidateRecord[],
  id: string,
  cases: readonly ValidatedCase[],
  words: Words,
): { readonly citation: string; readonly sourceWords: Words } {
  const isExact = areExactRuns(records[0]?.kind ?? "validate", cases);
  return {
    citation: records.map((record) => record.sources[id]).find((each) => each) ?? "",
    sourceWords: isExact ? { ...words, expected: "Exact run", measured: "Reduced" } : words,
  };
}

/** Says which settings differed from the published ones, followed by the remarks of the cases. Each appears once. */
function noteBlocks(cases: readonly ValidatedCase[]): Block[] {
  // The note of a measured case lists the settings that differed, separated by "; ".
  const measured = cases.filter(({ measures }) => measures.length > 0);
  const settings = [...new Set(measured.flatMap(({ note }) => note?.split("; ") ?? []))];
  const sentences = [...new Set(cases.flatMap((each) => each.remarks ?? []))];
  if (settings.length > 0) {
    sentences.unshift(`Some settings differed from those stated. ${settings.join("; ")}.`);
  }
  return sentences.map((sentence) => text(sentence, "note"));
}

/** Lists every case if there are few sources. Otherwise prints counts, and only the cases outside their tolerance. */
function terminalBlocks(
  records: readonly ValidateRecord[],
  cases: readonly ValidatedCase[],
  words: Words,
): Block[] {
  const sources = Map.groupBy(cases, ({ source }) => source);
  const isMany = sources.size > EXPANDED_SOURCES_MAX;
  return [
    ...(isMany ? table(sourceTable([...sources.keys()], cases)) : []),
    ...[...sources].flatMap(([id, sourceCases]) => {
      const shown = isMany ? sourceCases.filter(isMissed) : sourceCases;
      if (shown.length === 0) return [];
      const { citation, sourceWords } = sourceOf(records, id, sourceCases, words);
      const rows = table(caseTable(id, shown, sourceWords));
      return [text(`${id}: ${citation}`, "lead"), ...rows, ...noteBlocks(shown)];
    }),
  ];
}

function sectionsOf(
  records: readonly ValidateRecord[],
  cases: readonly ValidatedCase[],
  words: Words,
): Section[] {
  const sources = Map.groupBy(cases, ({ source }) => source);
  const ids = [...sources.keys()];
  // For a single source, the overview and the source's deviation chart would repeat the top of the page.
  const hasSeveral = ids.length > 1;
  return [
    ...(hasSeveral ? section("overview", "Sources", table(sourceTable(ids, cases))) : []),
    ...[...sources].flatMap(([id, sourceCases]) => {
      const title = sourceTitle(id);
      const { citation, sourceWords } = sourceOf(records, id, sourceCases, words);
      return section(id, title, [
        text(citation),
        ...noteBlocks(sourceCases),
        ...charts("narrow", publishedCharts(title, sourceCases)),
        ...(hasSeveral ? charts("wide", [deviationChart(title, sourceCases, sourceWords)]) : []),
        {
          kind: "folded",
          title: plural(sourceCases.length, "case"),
          isOpen: ids.length <= EXPANDED_SOURCES_MAX || sourceCases.some(isMissed),
          blocks: table(caseTable(title, sourceCases, sourceWords)),
        },
      ]);
    }),
    ...section("method", "Data and method", [{ kind: "downloads" }, text(words.method)]),
  ];
}

const COLUMNS = [
  "record",
  "created_at",
  "source",
  "case",
  "label",
  "acceptance",
  "measure",
  "expected",
  "measured",
  "standard_error",
  "reach",
  "runs",
  "verdict",
  "note",
];

/** The columns from "measure" to "runs". */
const EMPTY_MEASURE_COLUMNS = [null, null, null, null, null, null];

/** One row per measure. A case without measures gets one row. */
function csvOf(records: readonly ValidateRecord[]): Csv {
  const rows = records.flatMap(({ id, createdAt, cases }) =>
    cases.flatMap(({ source, index, label, acceptance, measures, verdict, note }) => {
      const caseColumns = [id, createdAt, source, index, label, acceptance];
      if (measures.length === 0) return [[...caseColumns, ...EMPTY_MEASURE_COLUMNS, verdict, note]];
      return measures.map((measure) => {
        const { name, expected, measured, standardError, reach, runs } = measure;
        const measureColumns = [name, expected, measured, standardError, reach, runs];
        return [...caseColumns, ...measureColumns, measure.verdict, note];
      });
    }),
  );
  return { columns: COLUMNS, rows };
}

function junitOf({ source, label, elapsedMs, verdict, note, measures }: ValidatedCase): JunitCase {
  const test = { suite: source, name: label, seconds: elapsedMs / 1000 };
  switch (verdict) {
    case "fail": {
      const failures = measures.filter((measure) => measure.verdict === "fail").map(failureText);
      const message = measures.length === 0 ? (note ?? "failed") : failures.join("; ");
      return { ...test, outcome: "failure", message };
    }
    case "open":
      return { ...test, outcome: "skipped", message: "open: more trials are needed" };
    case "skipped":
      return { ...test, outcome: "skipped", message: note ?? "skipped" };
    case "pass":
    case "off":
    case "shown":
      return { ...test, outcome: "passed", message: "" };
  }
}

function passedValue(verdict: ValidatedCase["verdict"]): number | null {
  if (verdict === "fail") return 0;
  return verdict === "pass" || verdict === "off" ? 1 : null;
}

function failureText({ name, expected, measured, reach }: ValidatedMeasure): string {
  const figure = (value: number | null): string => formatValue(value, "number");
  return `${name} is ${figure(measured)}, not ${figure(expected)} within ${figure(reach)}`;
}

/** The metric families for OpenMetrics. A sample whose value is null is not written. */
function familiesOf(records: readonly ValidateRecord[]): Family[] {
  const cases = records.flatMap(({ id, cases: all }) =>
    all.map((result) => {
      const { source, index, label } = result;
      return { labels: { record: id, source, index: String(index), case: label }, result };
    }),
  );
  const measures = cases.flatMap(({ labels, result }) =>
    result.measures.map((measure) => {
      return { labels: { ...labels, measure: measure.name }, measure };
    }),
  );
  return [
    {
      name: "hearsay_validate_passed",
      help: "1 if the verdict is 'pass' or 'off' (approximate), 0 if it is 'fail'; cases that were skipped or not judged are left out.",
      samples: cases.map(({ labels, result: { verdict } }) => ({
        labels: { ...labels, verdict },
        value: passedValue(verdict),
      })),
    },
    {
      name: "hearsay_validate_expected",
      help: "The published figure.",
      samples: measures.map(({ labels, measure }) => ({ labels, value: measure.expected })),
    },
    {
      name: "hearsay_validate_measured",
      help: "The measured figure.",
      samples: measures.map(({ labels, measure }) => ({ labels, value: measure.measured })),
    },
    {
      name: "hearsay_validate_case_seconds",
      help: "Wall time of a case.",
      samples: cases.map(({ labels, result }) => ({ labels, value: result.elapsedMs / 1000 })),
    },
  ];
}

/**
 * The validation report, which compares models with published figures or real systems. A case's `acceptance` is "hard"
 * (it must lie within its tolerance), "soft" (a moderate miss is "off", not "fail") or "reference-only" (not judged).
 * The verdict "open" means that more trials are needed, and a measure's `reach` is its tolerance.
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
  type ValidateRecord,
} from "../../../records/validate/record.js";
import { deviationChart, publishedCharts } from "./charts.js";
import { caseTable, sourceTable } from "./tables.js";
import { CASE_KINDS, inWords, sourceTitle, wordsOf, type Words } from "./words.js";

/** With more sources than this the tables of those that passed are collapsed. */
const SOURCES_OPEN = 3;

export function validateContent(
  records: readonly ValidateRecord[],
  { title }: { readonly title?: string } = {},
): ReportContent {
  const words = wordsOf(records);
  const cases = records.flatMap((record) => record.cases);
  const failed = cases.filter(({ verdict }) => verdict === "fail");
  const isPartial = records.some(({ status }) => status === "partial");
  const shown = cases.map(inWords);
  const sections = sectionsOf(records, shown, words);
  return {
    ...ofRecords(records, sections),
    kind: records[0]?.kind ?? "validate",
    question: title ?? words.title,
    ...answerOf(cases, words.within),
    notes: quickNotes(records),
    state: failed.length > 0 ? "wrong" : isPartial ? "partial" : "fine",
    status:
      failed.length > 0
        ? `${plural(failed.length, "case")} failed: ${failed.map(({ source, label }) => `${source} (${label})`).join("; ")}.`
        : `No case failed${isPartial ? ", but the run was interrupted" : ""}.`,
    chart: deviationChart("all", shown, words),
    terminal: () => terminalBlocks(records, shown, words),
    tables: tablesOf(sections).map(([source, each]) => {
      const citation = records
        .flatMap((record) => Object.entries(record.sources))
        .find(([id]) => sourceTitle(id) === source)?.[1];
      return [citation === undefined ? source : `${source}: ${citation}`, each];
    }),
    csv: () => csvOf(records),
    cases: () => cases.map(junitOf),
    families: () => familiesOf(records),
  };
}

function answerOf(
  cases: readonly ValidatedCase[],
  within: string,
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
  // Counts of 0 are left out, except for the list `failed`, whose count is always shown.
  const otherFacts = Object.entries({
    Failed: failed,
    Undecided: withVerdict("open"),
    Skipped: withVerdict("skipped"),
  })
    .filter(([, list]) => list.length > 0 || list === failed)
    .map(([name, { length }]): Fact => ({ name, unit: "count", value: length }));
  const totalText = plural(measured.length, "case");
  const answer =
    measured.length === 0
      ? "No case was measured."
      : failed.length > 0
        ? `${failed.length} of ${totalText} ${failed.length === 1 ? "fails" : "fail"}.`
        : `${passed.length || "None"} of ${totalText} ${passed.length <= 1 ? "lies" : "lie"} within ${within}.`;
  return { answer, facts: [...passFacts, ...otherFacts].slice(0, FACTS_MAX) };
}

function isMissed({ verdict }: ValidatedCase): boolean {
  return verdict === "fail" || verdict === "off";
}

/** A source's citation, and the labels for its expected and measured values. */
function sourceOf(
  records: readonly ValidateRecord[],
  id: string,
  cases: readonly ValidatedCase[],
  words: Words,
): { readonly citation: string; readonly sides: Words } {
  const isExact = areExactRuns(records[0]?.kind ?? "validate", cases);
  return {
    citation: records.map((record) => record.sources[id]).find((each) => each) ?? "",
    sides: isExact ? { ...words, expected: "Exact run", measured: "Reduced" } : words,
  };
}

/** Deduplicated remarks, and notes on cases that were not run with exactly their stated parameters. */
function differences(cases: readonly ValidatedCase[]): Block[] {
  const notes = cases.flatMap(({ note, measures }) => (measures.length === 0 ? [] : (note ?? [])));
  const parts = [...new Set(notes.flatMap((note) => note.split("; ")))];
  const unmeasured =
    parts.length === 0 ? [] : [`These settings were not measured as stated. ${parts.join("; ")}.`];
  const remarks = new Set(cases.flatMap((each) => each.remarks ?? []));
  return [...unmeasured, ...remarks].map((sentence) => text(sentence, "note"));
}

/** Lists every case if there are few sources. Otherwise prints counts, and only the cases outside their tolerance. */
function terminalBlocks(
  records: readonly ValidateRecord[],
  cases: readonly ValidatedCase[],
  words: Words,
): Block[] {
  const sources = Map.groupBy(cases, ({ source }) => source);
  const isMany = sources.size > SOURCES_OPEN;
  return [
    ...(isMany ? table(sourceTable([...sources.keys()], cases)) : []),
    ...[...sources].flatMap(([id, sourceCases]) => {
      const shown = isMany ? sourceCases.filter(isMissed) : sourceCases;
      if (shown.length === 0) return [];
      const { citation, sides: sourceWords } = sourceOf(records, id, sourceCases, words);
      const rows = table(caseTable(id, shown, sourceWords));
      return [text(`${id}: ${citation}`, "lead"), ...rows, ...differences(shown)];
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
  return [
    ...(ids.length < 2 ? [] : section("overview", "Sources", table(sourceTable(ids, cases)))),
    ...[...sources].flatMap(([id, sourceCases]) => {
      const title = sourceTitle(id);
      const { citation, sides: sourceWords } = sourceOf(records, id, sourceCases, words);
      return section(id, title, [
        text(citation),
        ...differences(sourceCases),
        ...charts("narrow", publishedCharts(title, sourceCases)),
        ...(ids.length < 2
          ? []
          : charts("wide", [deviationChart(title, sourceCases, sourceWords)])),
        {
          kind: "folded",
          title: plural(sourceCases.length, "case"),
          isOpen: ids.length <= SOURCES_OPEN || sourceCases.some(isMissed),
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

/** One row per measure. */
function csvOf(records: readonly ValidateRecord[]): Csv {
  const rows = records.flatMap(({ id, createdAt, cases }) =>
    cases.flatMap(({ source, index, label, acceptance, measures, verdict, note }) => {
      const caseColumns = [id, createdAt, source, index, label, acceptance];
      return measures.length === 0
        ? [[...caseColumns, null, null, null, null, null, null, verdict, note]]
        : measures.map((measure) => {
            const { name, expected, measured, standardError, reach, runs } = measure;
            const figures = [name, expected, measured, standardError, reach, runs];
            return [...caseColumns, ...figures, measure.verdict, note];
          });
    }),
  );
  return { columns: COLUMNS, rows };
}

function junitOf({ source, label, elapsedMs, verdict, note, measures }: ValidatedCase): JunitCase {
  const isSkipped = verdict === "skipped" || verdict === "open";
  const missed = measures
    .filter((measure) => measure.verdict === "fail")
    .map(({ name, expected, measured, reach }) => {
      const [want, got, within] = [expected, measured, reach].map((value) =>
        formatValue(value, "number"),
      );
      return `${name} is ${got}, not ${want} within ${within}`;
    });
  const reasons = {
    fail: measures.length === 0 ? (note ?? "failed") : missed.join("; "),
    open: "open: more trials are needed",
    skipped: note ?? "skipped",
  };
  return {
    suite: source,
    name: label,
    seconds: elapsedMs / 1000,
    outcome: verdict === "fail" ? "failure" : isSkipped ? "skipped" : "passed",
    message: verdict === "fail" || isSkipped ? reasons[verdict] : "",
  };
}

function familiesOf(records: readonly ValidateRecord[]): Family[] {
  const cases = records.flatMap(({ id, cases: all }) =>
    all.map((each) => {
      const { source, index, label } = each;
      return { labels: { record: id, source, index: String(index), case: label }, each };
    }),
  );
  const measures = cases.flatMap(({ labels, each }) =>
    each.measures.map((measure) => {
      return { labels: { ...labels, measure: measure.name }, measure };
    }),
  );
  return [
    {
      name: "hearsay_validate_passed",
      help: "1 for the verdicts pass and off (approximate), 0 for fail; cases that were skipped or not judged are left out.",
      samples: cases.map(({ labels, each: { verdict } }) => ({
        labels: { ...labels, verdict },
        value: verdict === "fail" ? 0 : ["pass", "off"].includes(verdict) ? 1 : null,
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
      samples: cases.map(({ labels, each }) => ({ labels, value: each.elapsedMs / 1000 })),
    },
  ];
}

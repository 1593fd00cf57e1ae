/** The tables of a validation report: verdict counts per source, and expected against measured values per case. */
import { CASE_VERDICTS, type ValidatedCase } from "../../../records/validate/record.js";
import { capitalised } from "../../../shared/capital.js";
import { tableOf, type Cell, type Table } from "../../table.js";
import { CASE_KINDS, type Words } from "./words.js";

const VERDICTS = {
  pass: "✓ pass",
  open: "? open",
  off: "△ off",
  fail: { text: "✗ FAIL", verdict: "worse" },
  shown: "shown",
} as const;

/** How many cases of each source have each verdict. */
export function sourceTable(ids: readonly string[], cases: readonly ValidatedCase[]): Table {
  const count = (verdict: ValidatedCase["verdict"]): Cell<string> => [
    verdict === "shown" ? "Shown only" : capitalised(verdict),
    (id) =>
      String(cases.filter((each) => each.source === id && each.verdict === verdict).length || "–"),
    "figure",
    verdict,
  ];
  const name: Cell<string> = ["Source", (id) => id, "text", "source"];
  return tableOf("Number of cases by source and verdict", ids, [name, ...CASE_VERDICTS.map(count)]);
}

/** One row per measure. An unmeasured case gets a single row that gives the reason. */
export function caseTable(id: string, cases: readonly ValidatedCase[], words: Words): Table {
  const expected = words.expected.toLowerCase();
  const measured = words.measured.toLowerCase();
  const rows = cases.flatMap(
    (
      validatedCase,
    ): { validatedCase: ValidatedCase; measure?: ValidatedCase["measures"][number] }[] =>
      validatedCase.note !== null && validatedCase.measures.length === 0
        ? [{ validatedCase }]
        : validatedCase.measures.map((measure) => ({ validatedCase, measure })),
  );
  const reason = ({ verdict, note }: ValidatedCase): string =>
    `${verdict === "skipped" ? "skipped" : "failed"}: ${note}`;
  const hasError = rows.some(({ measure }) => measure?.expectedError !== undefined);
  return tableOf(`${id}: ${expected} and ${measured}`, rows, [
    [
      "Case",
      ({ validatedCase }) => validatedCase.label,
      "text",
      { title: "case", isHeading: true },
    ],
    ["Kind", ({ validatedCase }) => CASE_KINDS[validatedCase.acceptance], "text"],
    [
      "Measure",
      ({ validatedCase, measure }) => measure?.name ?? reason(validatedCase),
      "text",
      "measure",
    ],
    [words.expected, ({ measure }) => figure(measure?.expected), "figure", expected],
    hasError && ["± standard error", ({ measure }) => figure(measure?.expectedError)],
    [words.measured, ({ measure }) => figure(measure?.measured), "figure", measured],
    ["± standard error", ({ measure }) => figure(measure?.standardError)],
    ["May differ by", ({ measure }) => figure(measure?.reach), "figure", "may differ"],
    ["Runs", ({ measure }) => String(measure?.runs ?? "–")],
    ["Verdict", ({ measure }) => (measure ? VERDICTS[measure.verdict] : "–"), "text", "verdict"],
  ]);
}

function figure(value: number | null = null): string {
  return value === null ? "–" : String(Number(value.toPrecision(5)));
}

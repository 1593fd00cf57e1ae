/**
 * Exports timing results as JUnit test cases. A confirmed, unaccepted slowdown is a failure; differing results and
 * crashes are errors; an undecided benchmark is skipped. At least one case fails if and only if the exit code is
 * non-zero.
 */
import { isOfSteps } from "../../../records/timing/estimate.js";
import type { JunitCase } from "../../formats/junit.js";
import { formatValue } from "../../format.js";
import { acceptedText, allowsOtherResults } from "../../../records/timing/accept.js";
import { endingOf, type Ending, type TimingOptions } from "../../../records/timing/ending.js";
import type { TimingRecord, TimingRow } from "../../../records/timing/record.js";
import { leftOutWords } from "./answer.js";
import { clusterText } from "./clusters.js";
import { isPartOfFile } from "./listings.js";
import { changeText, intervalText } from "./rows.js";
import { usageText } from "./usage.js";
import { causeWords } from "./work.js";
import { sum } from "../../../shared/statistics/sum.js";

/** One case per row (a metric of a benchmark), and one for each run as a whole. */
export function casesOf(records: readonly TimingRecord[], options: TimingOptions): JunitCase[] {
  return records.flatMap((record) => {
    const prefix = records.length === 1 ? "" : `${record.header.id} `;
    // Left out: canaries, which only check the machine's noise, and the parts of a WASM file or a round.
    const cases = record.rows
      .filter((row) => row.scope !== "canary" && !isPartOfFile(row) && !row.isPart)
      .map((row) => caseOf(row, options));
    return [...cases, runCase(record, cases, options)].map((each) => ({
      ...each,
      suite: `${prefix}${each.suite}`,
    }));
  });
}

/** "random/raw-words/ts" is the case "ts" of the suite "random/raw-words". */
function caseOf(row: TimingRow, options: TimingOptions): JunitCase {
  const slash = row.id.lastIndexOf("/");
  const [outcome, message] = resultOf(row, options);
  return {
    suite: slash > 0 ? row.id.slice(0, slash) : "rows",
    name: `${row.id.slice(slash + 1)} (${row.metric})`,
    // Report the time spent measuring, because JUnit sums these values.
    seconds: sum(row.rounds, ({ costMs }) => costMs) / 1000,
    outcome,
    message,
  };
}

type CaseResult = readonly [outcome: JunitCase["outcome"], message: string];

function resultOf(row: TimingRow, { accepted = [], requireAll }: TimingOptions): CaseResult {
  const { status, verdict } = row;
  if (status !== "measured") {
    const statusMessage = `${status}: ${reasonOf(row)}`;
    if (status === "incorrect" || status === "failed") return ["error", statusMessage];
    if (status === "missing-head" && requireAll === true) return ["failure", statusMessage];
    return ["skipped", statusMessage];
  }
  if (row.skipped) return ["skipped", `skipped: ${row.note}`];
  if (row.hasOtherResults && !allowsOtherResults(accepted, row))
    return ["error", `results differ: ${row.digests.base} and ${row.digests.head}`];
  switch (verdict.state) {
    case "improved":
    case "equivalent":
    case "same":
      return ["passed", ""];
    case "regressed": {
      // `accepted` holds the entries of the accept file, in which a user lists intended slowdowns.
      const acceptance = accepted.find((one) => one.row === row && one.outcome === "accepted");
      if (acceptance === undefined) return ["failure", regressionText(row)];
      return ["skipped", `${regressionText(row)}; ${acceptedText(acceptance)}`];
    }
    case "behaviour-changed":
      return ["skipped", `behaviour changed: ${valuesText(row)}`];
    case "inconclusive":
    case "advisory":
      return ["skipped", undecidedText(row)];
  }
}

function regressionText(row: TimingRow): string {
  if (row.kind === "usage") return usageText(row);
  if (row.kind === "cluster") return clusterText(row);
  const { delta, ci95, floor } = row.verdict;
  if (row.kind === "size") return `${valuesText(row)}, ${changeText(delta)}, ${reasonOf(row)}`;
  // The row measures speed, as executed steps or as time. Its floor is the smallest change that counts.
  const quantity = isOfSteps(row) ? "steps" : `time, 95 % interval ${intervalText(ci95)}`;
  const text = `${changeText(delta)} ${quantity}, floor ±${formatValue(floor, "percent")}`;
  const cause = causeWords({ row });
  return cause ? `${text}, with ${cause}` : text;
}

/** The state, the reason for it, and the smallest change that this run could have detected. */
function undecidedText(row: TimingRow): string {
  const { state, detectable } = row.verdict;
  const detectableText =
    detectable === null ? "" : `can detect ${formatValue(detectable, "percent")}`;
  return [state, reasonOf(row), detectableText].filter((text) => text !== "").join(": ");
}

/** "1200 → 1500 bytes", for a row that has one exact value per side instead of times. */
function valuesText({ exact, unit }: TimingRow): string {
  return `${exact?.base} → ${exact?.head} ${unit}`;
}

function reasonOf({ verdict, note }: TimingRow): string {
  return verdict.note ?? note ?? "";
}

/** The ways in which a run can fail without a failed benchmark. An `Ending` is the word that sets the exit code. */
const RUN_FAILURES: Readonly<Partial<Record<Ending, CaseResult>>> = {
  interrupted: ["error", "interrupted: some benchmarks or rounds are missing"],
  wrong: ["error", "benchmarks are missing, or nothing could be timed"],
  undecided: [
    "failure",
    "a benchmark was inconclusive or the noise check failed (--strict, --fail-on-suspect)",
  ],
  refused: ["error", "a benchmark file could not run"],
  missing: ["failure", "the head lacks a benchmark (--require-all)"],
};

/** A case for the whole run. It fails if the run failed but no individual benchmark did. */
function runCase(
  record: TimingRecord,
  cases: readonly JunitCase[],
  options: TimingOptions,
): JunitCase {
  const hasFailedCase = cases.some(({ outcome }) => outcome === "failure" || outcome === "error");
  const ending = endingOf(record, options);
  const unreportedFailure = hasFailedCase ? undefined : RUN_FAILURES[ending];
  const [outcome, message] = unreportedFailure ?? ["passed", ""];
  const files = outcome === "passed" ? [] : leftOutWords(record.header, true);
  const text = [message, ...files].join("; ");
  return { suite: "run", name: record.header.purpose, seconds: 0, outcome, message: text };
}

/**
 * Exports timing results as JUnit test cases. A confirmed, unaccepted slowdown is a failure; differing results and
 * crashes are errors; an undecided benchmark is skipped. At least one case fails if and only if the exit code is
 * non-zero.
 */
import type { JunitCase } from "../../formats/junit.js";
import { formatValue } from "../../format.js";
import { acceptedText } from "../../../records/timing/accept.js";
import { endingOf, type Ending, type TimingOptions } from "../../../records/timing/ending.js";
import type { TimingRecord, TimingRow } from "../../../records/timing/record.js";
import { clusterText } from "./clusters.js";
import { isPartOfFile } from "./listings.js";
import { changeText, intervalText, isOfSteps } from "./rows.js";
import { usageText } from "./usage.js";
import { causeWords } from "./work.js";
import { sum } from "../../../shared/statistics/sum.js";

export function casesOf(records: readonly TimingRecord[], options: TimingOptions): JunitCase[] {
  return records.flatMap((record) => {
    const prefix = records.length === 1 ? "" : `${record.header.id} `;
    const cases = record.rows
      .filter((row) => row.scope !== "canary" && !isPartOfFile(row))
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
  const [outcome, message] = outcomeOf(row, options);
  return {
    suite: slash > 0 ? row.id.slice(0, slash) : "rows",
    name: `${row.id.slice(slash + 1)} (${row.metric})`,
    // Report the time spent measuring, because JUnit sums these values.
    seconds: sum(row.rounds, ({ costMs }) => costMs) / 1000,
    outcome,
    message,
  };
}

function outcomeOf(
  row: TimingRow,
  { accepted = [], requireAll }: TimingOptions,
): readonly [outcome: JunitCase["outcome"], message: string] {
  const { status, note, verdict, exact, unit } = row;
  const reason = verdict.note ?? note ?? "";
  const values = `${exact?.base} → ${exact?.head} ${unit}`;
  if (status !== "measured") {
    const statusMessage = `${status}: ${reason}`;
    if (status === "incorrect" || status === "failed") return ["error", statusMessage];
    if (status === "missing-head" && requireAll === true) return ["failure", statusMessage];
    return ["skipped", statusMessage];
  }
  switch (verdict.state) {
    case "improved":
    case "equivalent":
    case "same":
      return ["passed", ""];
    case "regressed": {
      const acceptance = accepted.find((one) => one.row === row && one.outcome === "accepted");
      const change = changeText(verdict.delta);
      const cause = causeWords({ row });
      const describeRegression = (): string => {
        if (row.kind === "usage") return usageText(row);
        if (row.kind === "cluster") return clusterText(row);
        if (row.kind === "size") return `${values}, ${change}, ${reason}`;
        const quantity = isOfSteps(row)
          ? "steps"
          : `time, 95 % interval ${intervalText(verdict.ci95)}`;
        return `${change} ${quantity}, floor ±${formatValue(verdict.floor, "percent")}${cause ? `, with ${cause}` : ""}`;
      };
      const message = describeRegression();
      return acceptance === undefined
        ? ["failure", message]
        : ["skipped", `${message}; ${acceptedText(acceptance)}`];
    }
    case "behaviour-changed":
      return ["skipped", `behaviour changed: ${values}`];
    case "inconclusive":
    case "advisory": {
      const { detectable } = verdict;
      const detectableText =
        detectable === null ? "" : `can detect ${formatValue(detectable, "percent")}`;
      return [
        "skipped",
        [verdict.state, reason, detectableText].filter((text) => text !== "").join(": "),
      ];
    }
  }
}

/** Outcomes of the run as a whole. */
const RUN_OUTCOMES: Readonly<Partial<Record<Ending, readonly [JunitCase["outcome"], string]>>> = {
  interrupted: ["error", "interrupted: benchmarks or rounds are missing"],
  wrong: ["error", "benchmarks are missing, or nothing could be timed"],
  undecided: ["failure", "a benchmark was inconclusive or the noise check failed (--strict)"],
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
  const unreportedFailure = hasFailedCase ? undefined : RUN_OUTCOMES[ending];
  const [outcome, message] = unreportedFailure ?? ["passed", ""];
  return { suite: "run", name: record.header.purpose, seconds: 0, outcome, message };
}

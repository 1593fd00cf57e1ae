/** Exports runs as JUnit test cases. */
import type { JunitCase } from "../../../formats/junit.js";
import type { Run } from "../runs.js";
import { sum } from "../../../../shared/statistics/sum.js";

/** One test case per run. It fails if the backends disagree or a goal is missed. */
export function runCases(runs: readonly Run[]): JunitCase[] {
  return runs.map(({ label, record, goals }) => {
    const { scenario, arms: variants, agreement, status } = record;
    const ms = variants.flatMap(({ trials }) => trials.map(({ elapsedMs }) => elapsedMs));
    const missed = goals.filter(({ state }) => state === "missed");
    const failure =
      agreement.digestsEqual === false
        ? "the digests of the backends differ"
        : missed.map(({ text }) => `missed: ${text}`).join("; ");
    const open = goals.filter(({ state }) => state === "undecided");
    const isPartial = status === "partial";
    const caseWith = (outcome: JunitCase["outcome"], message: string): JunitCase => ({
      suite: scenario.protocol,
      name: label,
      seconds: sum(ms) / 1000,
      outcome,
      message,
    });
    if (failure !== "") return caseWith("failure", failure);
    if (isPartial) return caseWith("error", "interrupted: trials are missing");
    if (open.length > 0)
      return caseWith("skipped", `undecided: ${open.map(({ text }) => text).join("; ")}`);
    return caseWith("passed", "");
  });
}

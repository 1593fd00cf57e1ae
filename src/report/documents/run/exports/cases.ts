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
    const [outcome, message] =
      failure !== ""
        ? (["failure", failure] as const)
        : isPartial
          ? (["error", "interrupted: trials are missing"] as const)
          : open.length > 0
            ? (["skipped", `undecided: ${open.map(({ text }) => text).join("; ")}`] as const)
            : (["passed", ""] as const);
    return {
      suite: scenario.protocol,
      name: label,
      seconds: sum(ms) / 1000,
      outcome,
      message,
    };
  });
}

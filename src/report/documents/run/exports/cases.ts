/** Exports runs as JUnit test cases. */
import type { JunitCase } from "../../../formats/junit.js";
import type { Run } from "../runs.js";
import { sum } from "../../../../shared/statistics/sum.js";

/** One test case per run. It fails if the backends disagree or a goal is missed. */
export function runCases(runs: readonly Run[]): JunitCase[] {
  return runs.map((run) => {
    const { scenario, arms: variants } = run.record;
    const trialsMs = variants.flatMap(({ trials }) => trials.map(({ elapsedMs }) => elapsedMs));
    return {
      suite: scenario.protocol,
      name: run.label,
      seconds: sum(trialsMs) / 1000,
      ...resultOf(run),
    };
  });
}

function resultOf({ record, goals }: Run): Pick<JunitCase, "outcome" | "message"> {
  if (record.agreement.digestsEqual === false)
    return { outcome: "failure", message: "the digests of the backends differ" };
  const missed = goals.filter(({ state }) => state === "missed");
  if (missed.length > 0)
    return { outcome: "failure", message: missed.map(({ text }) => `missed: ${text}`).join("; ") };
  if (record.status === "partial")
    return { outcome: "error", message: "interrupted: trials are missing" };
  const undecided = goals.filter(({ state }) => state === "undecided").map(({ text }) => text);
  if (undecided.length > 0)
    return { outcome: "skipped", message: `undecided: ${undecided.join("; ")}` };
  return { outcome: "passed", message: "" };
}

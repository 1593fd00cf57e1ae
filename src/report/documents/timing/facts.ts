/** The key figures (tiles) of a timing report: the benchmarks that determine its outcome. */
import { resultFlaw } from "../../../records/timing/flaws.js";
import type { TimingRow, VerdictState } from "../../../records/timing/record.js";
import { USAGE_METRICS, type UsageName } from "../../../records/timing/usage.js";
import { asSentence, formatValue } from "../../format.js";
import { FACTS_MAX, type Fact, type Verdict } from "../../facts.js";
import {
  byWeight,
  changeOf,
  estimateOf,
  formatOf,
  isOfSteps,
  judgedRows,
  sidesText,
  stateOf,
  type Measured,
} from "./rows.js";
import { suspectsOf } from "./suspects.js";
import { grownUsage } from "./usage.js";
import { causeWords } from "./work.js";

const VERDICTS: Readonly<Partial<Record<VerdictState, Verdict>>> = {
  regressed: "worse",
  improved: "better",
};

/**
 * In order: regressions, suspected regressions, the largest rise in memory or load time, improvements, and a count
 * of the benchmarks that are not slower.
 */
export function factsOf(all: readonly Measured[]): readonly Fact[] {
  const rows = judgedRows(all).filter(({ row }) => row.status === "measured");
  if (rows.length === 0 || all.some(({ row }) => stateOf(row) === "wrong")) return [];
  const inState = (state: VerdictState) => rows.filter(({ row }) => row.verdict.state === state);
  const mostGrownUsage = grownUsage(all.map(({ row }) => row))[0];
  const usageFacts = all.filter(({ row }) => row === mostGrownUsage).map(usageFact);
  const changes = [
    ...byWeight(inState("regressed")).map(changeFact),
    ...suspectsOf(all).map(({ name, row, change, ci95, isTime }): Fact => ({
      name: `${isTime ? figureName(row) : "Steps"} of ${name}`,
      ...changeReading(change, ci95),
      verdict: "undecided",
      note: sidesText(row) ?? undefined,
    })),
    ...usageFacts,
    ...byWeight(inState("improved")).map(changeFact),
  ];
  // If every benchmark is among the changes, there is nothing left to count.
  const changedBenchmarks = changes.length - usageFacts.length;
  if (changedBenchmarks === rows.length) return changes.slice(0, FACTS_MAX);
  const notSlower = inState("equivalent").length + inState("improved").length;
  const hasRegression = inState("regressed").length > 0;
  // Next to a regression, "0 of 140" would read as if every row were slower.
  if (notSlower === 0 && hasRegression) return changes.slice(0, FACTS_MAX);
  // A regression has its own tile, which carries the verdict.
  const verdictIfNotAll = hasRegression ? undefined : "undecided";
  const count: Fact = {
    name: "Benchmarks that are not slower",
    unit: "count",
    value: notSlower,
    total: rows.length,
    verdict: notSlower === rows.length ? "met" : verdictIfNotAll,
  };
  return [...changes.slice(0, FACTS_MAX - 1), count];
}

function changeFact({ name, row, isAccepted }: Measured): Fact {
  const notes = [sidesText(row), isAccepted && "accepted", causeWords({ row })];
  const { delta, ci95 } = estimateOf(row);
  const isFasterButFlawed = resultFlaw(row) && row.verdict.state === "improved";
  return {
    name: `${isOfSteps(row) ? "Steps" : figureName(row)} of ${name}`,
    ...changeReading(delta!, ci95),
    verdict: isFasterButFlawed ? "changed" : VERDICTS[row.verdict.state],
    note: notes.filter(Boolean).join("; ") || undefined,
  };
}

function usageFact({ row, isAccepted }: Measured): Fact {
  const { base, head } = row.exact!;
  return {
    name: `${asSentence(USAGE_METRICS[row.metric as UsageName].title)}: ${row.id}`,
    unit: "count",
    before: { value: formatValue(base, formatOf(row)) },
    value: formatValue(head, formatOf(row)),
    verdict: "worse",
    note: isAccepted ? "accepted" : undefined,
  };
}

/** Other metrics are simply called "Change", because the benchmark's name already includes the metric. */
function figureName(row: TimingRow): string {
  return row.kind === "count" || formatOf(row) === "nanoseconds" ? "Time" : "Change";
}

/** Converts log ratios to relative changes. Omits the interval if it spans more than tenfold in each direction. */
function changeReading(
  delta: number,
  ci95: readonly [number, number] | null,
): Pick<Fact, "unit" | "value" | "ci95"> {
  const isUseful = ci95 !== null && ci95[1] - ci95[0] < 2 * Math.log(10);
  return {
    unit: "change",
    value: changeOf(delta),
    ci95: isUseful ? [changeOf(ci95[0]), changeOf(ci95[1])] : undefined,
  };
}

/** Turns the finding on one figure of usage into a row. */
import type { TimingRow, Verdict } from "../../../records/timing/record.js";
import { USAGE_METRICS, type UsageName } from "../../../records/timing/usage.js";
import { median } from "../../../shared/statistics/quantile.js";
import { emptyRow } from "../timing/row.js";
import type { Finding } from "./verdict.js";

/** @param isJudged whether the row can fail the run */
export function usageRow(
  { id, scope }: Pick<TimingRow, "id" | "scope">,
  metric: UsageName,
  { state, rounds }: Finding,
  isJudged: boolean,
  note: string | null,
): TimingRow {
  const { unit, floor, least } = USAGE_METRICS[metric];
  const medianOf = (side: "base" | "head"): number =>
    Math.round(median(rounds.map((round) => round[side].values[metric]!)));
  const medians = rounds.length === 0 ? null : { base: medianOf("base"), head: medianOf("head") };
  const verdictStates: Record<Finding["state"], Verdict["state"]> = {
    more: isJudged ? "regressed" : "advisory",
    less: "improved",
    same: "equivalent",
    open: "inconclusive",
  };
  const empty = emptyRow({ id, scope, floor });
  const verdict: Verdict = {
    ...empty.verdict,
    state: verdictStates[state],
    note,
    delta: medians === null ? null : logRatio(medians, least),
    rounds: rounds.length,
  };
  return {
    ...empty,
    kind: "usage",
    metric,
    unit,
    exact: medians,
    verdict,
    ...(!isJudged && state === "open" && { isOnlyWarning: true }),
  };
}

/** ln(head / base). A ratio needs values above zero, so each is raised to `least`, the smallest reportable amount. */
function logRatio({ base, head }: { base: number; head: number }, least: number): number {
  return Math.log(Math.max(head, least) / Math.max(base, least));
}

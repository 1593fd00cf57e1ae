/**
 * Chooses the facts of a timing report: the few key figures that are shown below its headline. A row is one metric of
 * one benchmark, compared between a base and a head commit. A row of the kind "count" compares the number of executed
 * "steps". Such a benchmark may also be timed briefly as a cross-check, so its change can be in steps or in time.
 */
import { estimateOf, isOfSteps } from "../../../records/timing/estimate.js";
import { resultFlaw } from "../../../records/timing/flaws.js";
import { isPartTime } from "../../../records/timing/scenario-times.js";
import { isOfScenario, type TimingRow, type VerdictState } from "../../../records/timing/record.js";
import { USAGE_METRICS, type UsageName } from "../../../records/timing/usage.js";
import { asSentence, formatValue } from "../../format.js";
import { FACTS_MAX, type Fact, type Verdict } from "../../facts.js";
import { clusterValue } from "./clusters.js";
import { judgedRows } from "./listed.js";
import {
  byWeight,
  changeOf,
  formatOf,
  isWrong,
  metricLabel,
  sidesText,
  type Measured,
} from "./rows.js";
import { suspectsOf, type Suspect } from "./suspects.js";
import { grownUsage } from "./usage.js";
import { partNameOf } from "./parts.js";
import { causeWords } from "./work.js";

const VERDICTS: Readonly<Partial<Record<VerdictState, Verdict>>> = {
  regressed: "worse",
  improved: "better",
};

/** In order: regressions, worse outcomes, suspected regressions, the largest rise in memory or load time, and improvements. */
export function factsOf(all: readonly Measured[]): readonly Fact[] {
  const speedRows = judgedRows(all).filter(({ row }) => row.status === "measured");
  if (speedRows.length === 0 || all.some(isWrong)) return [];
  // `byWeight` puts the largest change first.
  const regressions = byWeight(inState(speedRows, "regressed")).map(changeFact);
  const suspects = suspectsOf(all).map(suspectFact);
  const improvements = byWeight(inState(speedRows, "improved")).map(changeFact);
  const worse = [...regressions, ...worseOutcomeFacts(all), ...suspects, ...usageRiseFacts(all)];
  const savings = inState(all, "improved").filter(({ row }) => row.kind === "usage" && row.exact);
  const saved = savings.slice(0, 1).map((one): Fact => ({ ...usageFact(one), verdict: "better" }));
  return [...worse, ...improvements, ...saved].slice(0, FACTS_MAX);
}

function inState(rows: readonly Measured[], state: VerdictState): Measured[] {
  return rows.filter(({ row }) => row.verdict.state === state);
}

/** A suspect is an undecided benchmark that looks slower, by its time or by its count of executed steps. */
function suspectFact({ name, row, change, ci95, isTime }: Suspect): Fact {
  return {
    name: `${figureName(row, { isInSteps: !isTime })} of ${name}`,
    ...changeReading(change, ci95),
    verdict: "undecided",
    note: sidesText(row) ?? undefined,
  };
}

/** A confirmed change. Its note reads like "1.2 µs → 3.1 µs; accepted; more work in mix (hash.js:12)". */
function changeFact(measured: Measured): Fact {
  const { row, isAccepted } = measured;
  const name = isPartTime(row) ? `${partNameOf(measured)} in ${row.id}` : measured.name;
  const notes = [sidesText(row), isAccepted && "accepted", causeWords({ row })];
  const { delta, ci95 } = estimateOf(row);
  // A speed-up is not called better if the head returns a different value than the base.
  const returnsOtherValue = resultFlaw(row) !== undefined;
  const isFasterButFlawed = returnsOtherValue && row.verdict.state === "improved";
  return {
    name: `${figureName(row, { isInSteps: isOfSteps(row) })} of ${name}`,
    ...changeReading(delta!, ci95),
    verdict: isFasterButFlawed ? "changed" : VERDICTS[row.verdict.state],
    note: notes.filter(Boolean).join("; ") || undefined,
  };
}

function worseOutcomeFacts(all: readonly Measured[]): Fact[] {
  return inState(all, "regressed")
    .filter(({ row }) => row.kind === "cluster" && isOfScenario(row) && row.exact !== null)
    .map(({ row, isAccepted }) =>
      worseFact(`${asSentence(metricLabel(row))}: ${row.id}`, isAccepted, (side) =>
        clusterValue(row, side),
      ),
    );
}

/** The fact on the worst rise in usage, which is memory or load time. Empty if nothing rose. */
function usageRiseFacts(all: readonly Measured[]): Fact[] {
  const [worstRow] = grownUsage(all.map(({ row }) => row));
  const worst = all.find(({ row }) => row === worstRow);
  return worst === undefined ? [] : [usageFact(worst)];
}

function usageFact({ row, isAccepted }: Measured): Fact {
  const name = `${asSentence(USAGE_METRICS[row.metric as UsageName].title)}: ${row.id}`;
  return worseFact(name, isAccepted, (side) => formatValue(row.exact![side], formatOf(row)));
}

function worseFact(
  name: string,
  isAccepted: boolean,
  textOf: (side: "base" | "head") => string,
): Fact {
  return {
    name,
    // The values are text that already includes their real unit.
    unit: "count",
    before: { value: textOf("base") },
    value: textOf("head"),
    verdict: "worse",
    note: isAccepted ? "accepted" : undefined,
  };
}

/** Names what has changed. Any metric but steps and time is just "Change", because the row's name includes it. */
function figureName(row: TimingRow, { isInSteps }: { isInSteps: boolean }): string {
  if (isInSteps) return "Steps";
  const isCrossCheckTime = row.kind === "count";
  return isCrossCheckTime || formatOf(row) === "nanoseconds" ? "Time" : "Change";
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

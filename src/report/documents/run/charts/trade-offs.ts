/** Scatter plots of trade-offs between runs: speed against cost, and detection time against false alarms. */
import { formatCount } from "../../../../shared/units.js";
import type { ChartWithTable } from "../../../chart.js";
import { formatValue } from "../../../format.js";
import { alternativesOf, comparedNames } from "../answer/conditions.js";
import { isFailureDetectorRun, type Run } from "../runs.js";
import { answerNames } from "../values.js";
import { costChart, planeChart, POINTS_MIN } from "./plane.js";

/** The most groups of runs that get a cost chart. Further ones usually differ only in size, which has its own chart. */
const GROUPS_MAX = 2;

/** Speed against cost (traffic or energy): one chart for each of the largest groups of comparable runs. */
export function costCharts(runs: readonly Run[]): ChartWithTable[] {
  // `alternativesOf` groups the runs that share their conditions, such as size and loss. The largest group is first.
  const groups = alternativesOf(runs.filter(({ trials }) => trials.length > 0));
  const chartedGroups = groups.filter(({ length }) => length >= POINTS_MIN).slice(0, GROUPS_MAX);
  return chartedGroups.flatMap((group, at) => {
    const { nodes, network } = group[0]!.record.scenario;
    const loss = network["lossRatio"]
      ? ` and ${formatValue(Number(network["lossRatio"]), "percent")} loss`
      : "";
    // The measures that a run is judged by. The chart's axes are the main one, which is first, and the first cost.
    const judgedBy = answerNames(group[0]!);
    const fallbackCost = "bytesPerNode";
    const unreachedShare = "residue";
    const wantedNames = [...judgedBy, fallbackCost, unreachedShare];
    // Totals are not comparable between runs of different lengths, so they are then dropped or replaced by rates.
    const names = comparedNames(group, wantedNames);
    const condition = `with ${formatCount(nodes)} nodes${loss}`;
    return costChart(group, { id: `trade-off-${at + 1}`, names, condition }) ?? [];
  });
}

/** Failure detectors: the time to detect a crash against the rate of false alarms. */
export function detectorsChart(runs: readonly Run[]): ChartWithTable | undefined {
  const xMeasure = "allKnow"; // The time from a crash until all nodes know of it.
  const yMeasure = "falseAlarmsPerNodeHour";
  const furtherMeasures = ["firstKnows", "slowAlarmsPerNodeHour", "flapsPerNodeHour"];
  const names = [xMeasure, yMeasure, ...furtherMeasures];
  const detectors = runs.filter(
    (run) => isFailureDetectorRun(run) && run.record.scenario.clock.kind === "event",
  );
  return planeChart(detectors, { id: "detectors", names });
}

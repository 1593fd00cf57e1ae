/** Scatter plots of trade-offs between runs: speed against cost, and detection time against false alarms. */
import { formatCount } from "../../../../shared/units.js";
import type { ChartWithTable } from "../../../chart.js";
import { formatValue } from "../../../format.js";
import { alternativesOf, comparedNames } from "../answer/conditions.js";
import { detects, type Run } from "../runs.js";
import { answerNames } from "../values.js";
import { costChart, planeChart, POINTS_MIN } from "./plane.js";

/** Additional groups usually differ only in cluster size, which the growth chart covers. */
const GROUPS_MAX = 2;

/** Speed against cost, for the largest groups of comparable runs. */
export function costCharts(runs: readonly Run[]): ChartWithTable[] {
  const groups = alternativesOf(runs.filter(({ trials }) => trials.length > 0));
  const large = groups.filter(({ length }) => length >= POINTS_MIN).slice(0, GROUPS_MAX);
  return large.flatMap((group, at) => {
    const { nodes, network } = group[0]!.record.scenario;
    const loss = network["lossRatio"]
      ? ` and ${formatValue(Number(network["lossRatio"]), "percent")} loss`
      : "";
    const names = comparedNames(group, [...answerNames(group[0]!), "bytesPerNode", "residue"]);
    const condition = `with ${formatCount(nodes)} nodes${loss}`;
    return costChart(group, { id: `trade-off-${at + 1}`, names, condition }) ?? [];
  });
}

/** Failure detectors: the time to detect a crash against the rate of false alarms. */
export function detectorsChart(runs: readonly Run[]): ChartWithTable | undefined {
  const names = [
    "allKnow",
    "falseAlarmsPerNodeHour",
    "firstKnows",
    "slowAlarmsPerNodeHour",
    "flapsPerNodeHour",
  ];
  const detectors = runs.filter(
    (run) => detects(run) && run.record.scenario.clock.kind === "event",
  );
  return planeChart(detectors, { id: "detectors", names });
}

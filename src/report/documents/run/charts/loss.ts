/** The cost of message loss: the time to inform all, the messages sent and the nodes missed, by loss rate. */
import { zeroAxis } from "../../../chart-axes.js";
import { withTable } from "../../../chart-table.js";
import type { ChartWithTable } from "../../../chart.js";
import { formatValue } from "../../../format.js";
import { axisOf } from "../../../measure-words.js";
import { pointsAlong } from "../../results.js";
import type { Sweep } from "../lines/sweeps.js";
import type { Run } from "../runs.js";
import { lacks, meanOf, definitionOf } from "../values.js";
import type { Clock } from "./over-time.js";

const CHARTS = [
  { id: "time", measure: "timeTo100", title: "Time by loss rate" },
  { id: "copies", measure: "messagesPerNode", title: "Messages by loss rate" },
  { id: "residue", measure: "residue", title: "Missed nodes, by loss rate" },
] as const;

/** null unless every trial has a value. */
const meanOfAllTrials = (run: Run, name: string): number | null =>
  lacks(run, name) ? null : meanOf(run, name);

/** @param sweeps series of runs that differ in one `field`, in ascending order. Each sweep of loss becomes a line. */
export function lossCharts(sweeps: readonly Sweep[], clock: Clock): ChartWithTable[] {
  const lossSweeps = sweeps.filter(
    ({ field, runs }) =>
      field === "network.lossRatio" && runs[0]!.record.scenario.clock.kind === clock,
  );
  return CHARTS.flatMap(({ id, measure, title }) => {
    const series = lossSweeps.flatMap(({ field, label, runs }, style) => {
      const points = pointsAlong({ field }, runs, (run) => meanOfAllTrials(run, measure));
      // There is nothing to plot if the value is 0 at every rate.
      return points.every(([, value]) => value === 0) ? [] : [{ label, style, points }];
    });
    if (series.length === 0) return [];
    const { label, format } = axisOf(definitionOf(lossSweeps[0]!.runs[0]!.record, measure));
    const axes = { x: zeroAxis("share of messages lost", "percent"), y: zeroAxis(label, format) };
    const summary =
      measure === "residue" ? residueSummary(lossSweeps) : ratioSummary(lossSweeps, measure);
    return withTable({ id: `loss-${id}-${clock}`, title, summary, kind: "lines", ...axes, series });
  });
}

/** For each sweep that misses nodes at its highest loss rate, the share of nodes that it misses. */
function residueSummary(lossSweeps: readonly Sweep[]): string {
  const texts = lossSweeps.flatMap(({ label, runs }) => {
    const residue = meanOfAllTrials(runs.at(-1)!, "residue");
    return residue ? `${label} ${formatValue(residue, "percent")}` : [];
  });
  return texts.length === 0 ? "" : `At the highest loss: ${texts.join(", ")}.`;
}

/** For each sweep, the measure at the highest loss rate divided by that at the lowest. */
function ratioSummary(lossSweeps: readonly Sweep[], measure: string): string {
  const texts = lossSweeps.flatMap(({ label, runs }) => {
    const atLowestLoss = meanOfAllTrials(runs[0]!, measure);
    const atHighestLoss = meanOfAllTrials(runs.at(-1)!, measure);
    if (!atLowestLoss) return [];
    // A trial that misses nodes has no time to inform all.
    if (atHighestLoss === null) return `${label} misses nodes`;
    return `${label} ${formatValue(atHighestLoss / atLowestLoss, "ratio")}`;
  });
  return texts.length === 0
    ? ""
    : `Value at the highest loss rate, relative to the value at the lowest: ${texts.join(", ")}.`;
}

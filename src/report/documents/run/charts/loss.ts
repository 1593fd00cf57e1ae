/** The cost of message loss: the time to inform all, the messages sent and the nodes missed, by loss rate. */
import { zeroAxis } from "../../../chart-axes.js";
import { withTable } from "../../../chart-table.js";
import type { ChartWithTable } from "../../../chart.js";
import { formatValue } from "../../../format.js";
import { axisOf } from "../../../measure-words.js";
import { pointsAlong } from "../../results.js";
import type { Sweep } from "../lines/sweeps.js";
import type { Run } from "../runs.js";
import { lacks, meanOf, textOf } from "../values.js";
import type { Clock } from "./over-time.js";

/** Per chart: a part of its ID, the measure that it plots, and its title. */
const CHARTS = [
  ["time", "timeTo100", "Time by loss rate"],
  ["copies", "messagesPerNode", "Messages by loss rate"],
  ["residue", "residue", "Missed nodes, by loss rate"],
] as const;

/** null unless every trial has a value. */
const meanOfAllTrials = (run: Run, name: string): number | null =>
  lacks(run, name) ? null : meanOf(run, name);

export function lossCharts(sweeps: readonly Sweep[], clock: Clock): ChartWithTable[] {
  const lossSweeps = sweeps.filter(
    ({ field, runs }) =>
      field === "network.lossRatio" && runs[0]!.record.scenario.clock.kind === clock,
  );
  return CHARTS.flatMap(([id, name, title]) => {
    const series = lossSweeps.flatMap(({ field, label, runs }, style) => {
      const points = pointsAlong({ field }, runs, (run) => meanOfAllTrials(run, name));
      // There is nothing to plot if the value is 0 at every rate.
      return points.every(([, value]) => value === 0) ? [] : [{ label, style, points }];
    });
    if (series.length === 0) return [];
    const { label, format } = axisOf(textOf(lossSweeps[0]!.runs[0]!.record, name));
    const axes = { x: zeroAxis("share of messages lost", "percent"), y: zeroAxis(label, format) };
    const summary = lossSummary(lossSweeps, name);
    return withTable({ id: `loss-${id}-${clock}`, title, summary, kind: "lines", ...axes, series });
  });
}

/** For each line, the value at the highest loss rate: as a share for the residue, otherwise relative to the lowest. */
function lossSummary(lossSweeps: readonly Sweep[], name: string): string {
  const texts = lossSweeps.flatMap(({ label, runs }) => {
    const [atLowestLoss = null, atHighestLoss = null] = [runs[0]!, runs.at(-1)!].map((run) =>
      meanOfAllTrials(run, name),
    );
    if (name === "residue")
      return atHighestLoss ? `${label} ${formatValue(atHighestLoss, "percent")}` : [];
    return atLowestLoss
      ? `${label} ${atHighestLoss === null ? "misses nodes" : formatValue(atHighestLoss / atLowestLoss, "ratio")}`
      : [];
  });
  const lead =
    name === "residue" ? "At the highest loss" : "At the highest loss, relative to the lowest";
  return texts.length === 0 ? "" : `${lead}: ${texts.join(", ")}.`;
}

/** Charts how evenly the load (messages sent and received) is spread over the nodes. */
import type { ChartWithTable, LineSeries, LinesModel } from "../../../chart.js";
import { highlightFewLines } from "../lines/focus.js";
import { formatValue } from "../../../format.js";
import type { Run } from "../runs.js";
import { figureColumns } from "../../../table.js";
import { sum } from "../../../../shared/statistics/sum.js";

/** The x axis is logarithmic when the maximum is more than this multiple of the median. */
const SKEW = 50;

/**
 * Plots the share of nodes with a load of at least x (the complementary CDF). Unlike a histogram, this does not
 * depend on the bin width, and its log axis shows the tail.
 */
export function loadChart(runs: readonly Run[]): ChartWithTable | undefined {
  const plotted = runs.flatMap((run) => {
    const load = run.record.observed?.load;
    return load === undefined || load.bins.length === 0 ? [] : [{ run, load }];
  });
  if (plotted.length === 0) return undefined;
  // If a few hubs do most of the work, only a log axis can show both them and the other nodes.
  const isSkewed = plotted.some(({ load }) => load.max > SKEW * Math.max(1, load.p50));
  const series: LineSeries[] = plotted.map(({ run, load: { edges, bins } }) => ({
    label: run.label,
    style: run.index,
    points: atLeast(edges, bins).filter(([x]) => !isSkewed || x > 0),
  }));
  const heaviest = plotted.reduce((a, b) => (b.load.max > a.load.max ? b : a));
  const count = (value: number): string => formatValue(value, "count");
  const model: LinesModel = {
    id: "load",
    title: "Load per node",
    summary: `The busiest node (${heaviest.run.label}) sends and receives ${count(heaviest.load.max)} messages, compared with a median of ${count(heaviest.load.p50)} in that run.`,
    kind: "lines",
    x: {
      label: "messages sent and received by a node",
      format: "count",
      ...(isSkewed ? { scale: "log" } : { scale: "linear", min: 0 }),
    },
    y: { label: "share of nodes with at least that load", format: "percent", scale: "log" },
    series,
  };
  const shown = plotted.map(({ run }) => run);
  return {
    model: highlightFewLines(model, shown),
    table: {
      caption: "Messages sent and received per node over one traced trial",
      columns: figureColumns("Run", "Mean", "p50", "p99", "Max"),
      rows: plotted.map(({ run, load }) => [
        run.label,
        formatValue(load.mean, "number"),
        ...[load.p50, load.p99, load.max].map(count),
      ]),
    },
  };
}

/** For each bin of the histogram: its lower edge, and the share of nodes in that bin or above. */
function atLeast(edges: readonly number[], bins: readonly number[]): [number, number][] {
  const nodes = sum(bins);
  const points: [number, number][] = [];
  let above = nodes;
  bins.forEach((bin, index) => {
    if (above > 0) points.push([edges[index]!, Number((above / nodes).toPrecision(6))]);
    above -= bin;
  });
  return points;
}

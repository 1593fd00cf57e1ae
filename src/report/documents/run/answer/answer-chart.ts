/** Chooses the chart shown below a run report's headline, depending on how the runs can be compared. */
import { CHART_ROWS_MAX, type ChartWithTable, type DotsModel } from "../../../chart.js";
import { possibleInterval } from "../../../../simulator/metrics/summary.js";
import { fittingAxis, shareAxis } from "../../../chart-axes.js";
import { goalLines, withAnswerMarks } from "./chart-marks.js";
import { coverageChart } from "../charts/coverage.js";
import { timeChart, untilSettled } from "../charts/over-time.js";
import { trialsChart } from "../charts/trials.js";
import { growthChart } from "../charts/growth.js";
import { reliabilityChart } from "../charts/reliability.js";
import { seriesCurve } from "../lines/curves.js";
import { growthOf } from "../lines/growth.js";
import { isWorthDrawing } from "../../../chart-worth.js";
import { leadingCurve, withNotes, type CourseChart } from "../questions/over-time.js";
import { spreadsNothing, type Run } from "../runs.js";
import { sweepsOf } from "../lines/sweeps.js";
import { pairsOf } from "./pairs.js";
import { answerNames, cellText, meanOf, textOf, valueOf } from "../values.js";
import { alternativesOf, comparedNames, isSameMeasure, isSameWork } from "./conditions.js";
import { axisOf, headOf } from "../../../measure-words.js";
import { tableOf, type Cell } from "../../../table.js";
import { costChart, POINTS_MIN } from "../charts/plane.js";

/** With more runs than this, the chart does not show a curve per run. */
const CURVES_MAX = 7;

/**
 * @param best the run that the answer names
 * @param curves the charts of the runs' own measures over time, by name
 */
export function answerChart(
  all: readonly Run[],
  best?: Run,
  curves: ReadonlyMap<string, readonly CourseChart[]> = new Map(),
): ChartWithTable | undefined {
  const runs = all.filter((run) => run.trials.length > 0 && answerNames(run).length > 0);
  if (runs.length === 0) return undefined;
  const customChart = customMeasureChart(runs, curves);
  if (customChart !== undefined && runs.every(({ goals }) => goals.length === 0))
    return customChart;
  const standardChart = defaultChart(runs, best);
  const [goal] = runs.flatMap(({ goals }) => goals);
  // The standard chart hides the goals if none of their measures is on an axis. Then plot the first goal's measure.
  const hidesGoal =
    goal !== undefined &&
    (standardChart === undefined || goalLines(standardChart.model, runs).length === 0);
  const chart = hidesGoal ? (rowsChart(runs, goal.measure) ?? standardChart) : standardChart;
  return chart && withAnswerMarks(chart, runs, best);
}

/** The curve of the model's own headline measure, if there are few runs and it has a line for each. */
function customMeasureChart(
  runs: readonly Run[],
  curves: ReadonlyMap<string, readonly CourseChart[]>,
): ChartWithTable | undefined {
  const [name = ""] = runs.flatMap((run) => leadingCurve(run, answerNames(run)[0]!) ?? []);
  const [chart] = curves.get(name) ?? [];
  const coversAllRuns = chart?.model.kind === "lines" && chart.model.series.length === runs.length;
  return coversAllRuns && runs.length <= CURVES_MAX && isWorthDrawing(chart)
    ? withNotes(chart)
    : undefined;
}

function defaultChart(runs: readonly Run[], best: Run | undefined): ChartWithTable | undefined {
  // A chart of pairs leaves out unpaired runs, so it needs more than one pair per three runs.
  const isCompared = hasBaselines(runs) && pairsOf(runs).length > runs.length / 3;
  return (
    (isCompared ? pairsChart(runs) : undefined) ??
    sweptChart(runs) ??
    tradeOffChart(runs, best) ??
    curvesChart(runs) ??
    rowsChart(runs)
  );
}

function hasBaselines(runs: readonly Run[]): boolean {
  // `against` declares the baseline that a scenario is compared with.
  return runs.some(({ record }) => record.scenario.against !== undefined);
}

/** The chart for runs that differ in one numeric setting. */
function sweptChart(runs: readonly Run[]): ChartWithTable | undefined {
  const rumorRuns = runs.filter((run) => !spreadsNothing(run));
  const sweeps = sweepsOf(rumorRuns);
  const asksForResidue = rumorRuns.some(({ record }) => record.scenario.answer?.[0] === "residue");
  const growth = (["round", "event"] as const).flatMap((clock) => {
    return growthChart(growthOf(sweeps, clock)) ?? [];
  });
  return growth[0] ?? (asksForResidue ? reliabilityChart(sweeps) : undefined);
}

/**
 * The answer's measure for each run, with its interval, beside the value of its baseline. A pair is [baseline, run].
 * One pair gets curves if possible, a shared baseline becomes a reference line, and otherwise each row has two dots.
 */
function pairsChart(runs: readonly Run[]): ChartWithTable | undefined {
  const pairs = pairsOf(runs);
  const leadingRun = pairs[0]?.[1] ?? runs[0]!;
  const name = answerNames(leadingRun)[0]!;
  // A pair that is judged by another measure appears only in the text and the table.
  const comparable = pairs.filter(
    (pair) =>
      answerNames(pair[1])[0] === name &&
      pair.every((run) => isSameMeasure(run, leadingRun, name)) &&
      pair.some((run) => meanOf(run, name) !== null),
  );
  if (comparable.length === 0) return undefined;
  const shown = comparable.slice(0, CHART_ROWS_MAX);
  const [base, firstChanged] = shown[0]!;
  if (shown.length === 1) return curvesOfPair(shown[0]!) ?? rowsChart(shown[0]!);
  const baselines = shown.map(([baseline]) => baseline);
  const changed = shown.map(([, run]) => run);
  const protocolOf = (run: Run): string => run.record.scenario.protocol;
  const comparesTwoProtocols =
    protocolOf(base) !== protocolOf(firstChanged) &&
    baselines.every((run) => protocolOf(run) === protocolOf(base)) &&
    changed.every((run) => protocolOf(run) === protocolOf(firstChanged));
  const baselineLabel = comparesTwoProtocols ? protocolOf(base) : "compared with";
  const runLabel = comparesTwoProtocols ? protocolOf(firstChanged) : "this run";
  const baseMean = meanOf(base, name);
  if (baseMean !== null && baselines.every((baseline) => baseline === base)) {
    const reference = { at: baseMean, label: base.label };
    return dotsChart(name, `The line is ${base.label}.`, [{ runs: changed }], reference);
  }
  const betterSide = textOf(firstChanged.record, name).better === "higher" ? "right" : "left";
  return dotsChart(
    name,
    `Further ${betterSide} is better. The table below explains missing marks.`,
    [
      { label: runLabel, runs: changed },
      { label: baselineLabel, runs: baselines },
    ],
  );
}

/** For two runs with a rumor, curves show more than single values do. */
function curvesOfPair(pair: readonly Run[]): ChartWithTable | undefined {
  const [clock, ...otherClocks] = new Set(pair.map(({ record }) => record.scenario.clock.kind));
  const bothSpreadOnOneClock = otherClocks.length === 0 && !pair.some(spreadsNothing);
  return bothSpreadOnOneClock ? coverageChart(pair, clock!) : undefined;
}

/** One row per run, with its mean and interval. A single run is plotted trial by trial instead. */
function rowsChart(
  runs: readonly Run[],
  name = answerNames(runs[0]!)[0]!,
): ChartWithTable | undefined {
  const plotted = runs
    .filter((run) => meanOf(run, name) !== null && isSameMeasure(run, runs[0]!, name))
    .slice(0, CHART_ROWS_MAX);
  if (plotted.length === 0) return undefined;
  if (plotted.length === 1) return trialsChart(plotted[0]!, name);
  return dotsChart(name, "Means over the trials, with their 95 % intervals.", [{ runs: plotted }]);
}

/** @param series the first series provides the row labels; a series' label defaults to the measure's title */
function dotsChart(
  name: string,
  summary: string,
  series: readonly { readonly label?: string; readonly runs: readonly Run[] }[],
  reference?: DotsModel["reference"],
): ChartWithTable {
  const { runs } = series[0]!;
  const measure = textOf(runs[0]!.record, name);
  const title = headOf(measure);
  const values: DotsModel["series"] = series.map(({ label = title, runs: plotted }, style) => ({
    label,
    style,
    values: plotted.map((run) => {
      const value = valueOf(run, name);
      if (value === undefined || value.mean === null) return null;
      const [low, high] = possibleInterval(value, measure.unit === "share");
      return [value.mean, low ?? value.mean, high ?? value.mean] as const;
    }),
  }));
  const all = values.flatMap((each) => each.values.flatMap((value) => value ?? []));
  const { label, format } = axisOf(measure);
  const x = fittingAxis(label, format, reference ? [...all, reference.at] : all);
  const rows = runs.map((run) => run.label);
  const model: DotsModel = { id: "answer", title, summary, kind: "dots", rows, x, series: values };
  return {
    model: reference ? { ...model, reference } : model,
    table: tableOf(title, rows, [
      ["Run", (row) => row],
      ...series.map((each): Cell<string> => [
        each.label ?? title,
        (_, at) => cellText(each.runs[at]!, name),
      ]),
    ]),
  };
}

/** For a few runs: the share of nodes that know the rumor, or know of a crash, over time. */
function curvesChart(runs: readonly Run[]): ChartWithTable | undefined {
  const runsByClock = (["round", "event"] as const).map((clock) =>
    runs.filter(({ record }) => record.scenario.clock.kind === clock),
  );
  const sameClock = runsByClock.toSorted((a, b) => b.length - a.length)[0]!;
  const clock = sameClock[0]!.record.scenario.clock.kind;
  if (sameClock.length > CURVES_MAX) return undefined;
  const areJudgedBySpreadTime = sameClock.every((run) => {
    const [name = ""] = answerNames(run);
    return name.startsWith("timeTo") && textOf(run.record, name).condition === undefined;
  });
  if (areJudgedBySpreadTime) return coverageChart(sameClock, clock);
  if (!sameClock.some((run) => answerNames(run)[0] === "allKnow")) return undefined;
  const series = sameClock.flatMap((run) => {
    const curve = seriesCurve(run.trials, "awareShare");
    const anyNodeKnows = curve.points.some(([, share]) => share > 0);
    return anyNodeKnows ? [{ label: run.label, style: run.index, ...curve }] : [];
  });
  if (series.length === 0) return undefined;
  return timeChart(sameClock, clock, untilSettled(series, sameClock), {
    id: "answer",
    title: "Nodes that know of a crash, over time",
    summary: "After a crash, the share rises from 0 to 100 %.",
    y: shareAxis("share of nodes that know"),
  });
}

/** A scatter plot of result against cost. It includes only runs with the same workload, which are comparable. */
function tradeOffChart(all: readonly Run[], best: Run | undefined): ChartWithTable | undefined {
  const [largestGroup = []] = alternativesOf(all);
  const [first] = largestGroup;
  const runs = all.filter(
    (run) => isSameWork(run, first!) && isSameMeasure(run, first!, answerNames(first!)[0]!),
  );
  const names = comparedNames(runs, answerNames(first!));
  return runs.length < POINTS_MIN
    ? undefined
    : costChart(runs, { id: "answer", names, chosen: best ? [best] : [] });
}

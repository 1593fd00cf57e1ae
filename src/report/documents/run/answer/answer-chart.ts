/**
 * Chooses the chart shown below a run report's headline, depending on how the runs can be compared. A function here
 * returns undefined if its kind of chart does not suit the runs.
 */
import { limitRows } from "../../../chart-table.js";
import type { ChartWithTable, DotsModel } from "../../../chart.js";
import { possibleInterval } from "../../../../simulator/metrics/summary.js";
import { fittingAxis, shareAxis } from "../../../chart-axes.js";
import { goalLines, withAnswerMarks } from "./chart-marks.js";
import { coverageChart } from "../charts/coverage.js";
import { CLOCKS, timeChart, untilSettled, type Clock } from "../charts/over-time.js";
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
import { answerNames, cellText, meanOf, definitionOf, valueOf } from "../values.js";
import { alternativesOf, comparedNames, isSameMeasure, isSameWork } from "./conditions.js";
import { axisOf, headOf } from "../../../measure-words.js";
import { withSigns, tableOf, type ColumnDefinition } from "../../../table.js";
import type { Pair } from "../tables/comparison.js";
import { costChart, POINTS_MIN } from "../charts/plane.js";
import { MEAN_SIGNS, INTERVAL } from "../../../legend.js";

/** With more runs than this, the chart does not show a curve per run. */
const CURVES_MAX = 7;

/**
 * @param best the run that the headline recommends
 * @param modelCharts charts over time of the measures that the models declare themselves, by the measure's name
 */
export function answerChart(
  all: readonly Run[],
  best?: Run,
  modelCharts: ReadonlyMap<string, readonly CourseChart[]> = new Map(),
): ChartWithTable | undefined {
  const runs = all.filter((run) => run.trials.length > 0 && answerNames(run).length > 0);
  if (runs.length === 0) return undefined;
  // A goal is a limit that the user set for a measure. A chart shows it as a line, if that measure is on an axis.
  const [firstGoal] = runs.flatMap(({ goals }) => goals);
  // Without a goal, a model's own chart is preferred.
  const ownChart = ownMeasureChart(runs, modelCharts);
  if (ownChart !== undefined && firstGoal === undefined) return ownChart;

  let chart = standardChart(runs, best);
  // If the standard chart cannot show a goal, plot the first goal's measure instead.
  if (firstGoal !== undefined) {
    const showsGoal = chart !== undefined && goalLines(chart.model, runs).length > 0;
    if (!showsGoal) chart = rowsChart(runs, firstGoal.measure) ?? chart;
  }
  return chart && withAnswerMarks(chart, runs, best);
}

/** The name of the measure that the run is mainly judged by. It is the first of the measures in the run's answer. */
function mainMeasureOf(run: Run): string {
  return answerNames(run)[0]!;
}

/** The curve that illustrates the main measure, if the model has one, the runs are few, and each has a line in it. */
function ownMeasureChart(
  runs: readonly Run[],
  modelCharts: ReadonlyMap<string, readonly CourseChart[]>,
): ChartWithTable | undefined {
  const [curveName] = runs.flatMap((run) => leadingCurve(run, mainMeasureOf(run)) ?? []);
  if (curveName === undefined) return undefined;
  const [chart] = modelCharts.get(curveName) ?? [];
  const coversAllRuns = chart?.model.kind === "lines" && chart.model.series.length === runs.length;
  if (!coversAllRuns || runs.length > CURVES_MAX || !isWorthDrawing(chart)) return undefined;
  return withNotes(chart);
}

/** The first kind of chart that suits the runs. */
function standardChart(runs: readonly Run[], best: Run | undefined): ChartWithTable | undefined {
  // A pair is a baseline and a run that is compared with it. A chart of pairs leaves out the other runs, so it needs
  // more than one pair per three runs.
  const hasEnoughPairs = hasBaselines(runs) && pairsOf(runs).length > runs.length / 3;
  return (
    (hasEnoughPairs ? pairsChart(runs) : undefined) ??
    sweptChart(runs) ??
    tradeOffChart(runs, best) ??
    spreadOverTimeChart(runs) ??
    rowsChart(runs)
  );
}

function hasBaselines(runs: readonly Run[]): boolean {
  // `against` declares the baseline that a scenario is compared with.
  return runs.some(({ record }) => record.scenario.against !== undefined);
}

/**
 * The chart for runs that differ in one numeric setting. For the number of nodes, it shows how the time to spread
 * grows. Otherwise it shows reliability, if the main measure is the residue: the share of nodes never reached.
 */
function sweptChart(runs: readonly Run[]): ChartWithTable | undefined {
  const rumorRuns = runs.filter((run) => !spreadsNothing(run));
  const sweeps = sweepsOf(rumorRuns);
  const asksForResidue = rumorRuns.some(({ record }) => record.scenario.answer[0] === "residue");
  const [growth] = CLOCKS.flatMap((clock) => growthChart(growthOf(sweeps, clock)) ?? []);
  return growth ?? (asksForResidue ? reliabilityChart(sweeps) : undefined);
}

/** The main measure of each run, with its interval, beside the value of its baseline. */
function pairsChart(runs: readonly Run[]): ChartWithTable | undefined {
  const pairs = pairsOf(runs);
  const [firstPair] = pairs;
  if (firstPair === undefined) return undefined;
  const [, leadingRun] = firstPair;
  const name = mainMeasureOf(leadingRun);
  // A pair that is judged by another measure appears only in the text and the table.
  const isComparable = (pair: Pair): boolean => {
    const [, changed] = pair;
    return (
      mainMeasureOf(changed) === name &&
      pair.every((run) => isSameMeasure(run, leadingRun, name)) &&
      pair.some((run) => meanOf(run, name) !== null)
    );
  };
  const shown = pairs.filter(isComparable);
  if (shown.length === 0) return undefined;
  if (shown.length === 1) return curvesOfPair(shown[0]!) ?? rowsChart(shown[0]!);
  return pairRowsChart(shown, name);
}

/** One row per pair. A baseline that all pairs share becomes a reference line. Otherwise each row has two dots. */
function pairRowsChart(pairs: readonly Pair[], name: string): ChartWithTable {
  const [firstBaseline, firstChanged] = pairs[0]!;
  const baselines = pairs.map(([baseline]) => baseline);
  const changed = pairs.map(([, run]) => run);
  const baselineMean = meanOf(firstBaseline, name);
  if (baselineMean !== null && baselines.every((baseline) => baseline === firstBaseline)) {
    const reference = { at: baselineMean, label: firstBaseline.label };
    return dotsChart(name, `The line is ${firstBaseline.label}.`, [{ runs: changed }], reference);
  }

  const protocolOf = (run: Run): string => run.record.scenario.protocol;
  const comparesTwoProtocols =
    protocolOf(firstBaseline) !== protocolOf(firstChanged) &&
    baselines.every((run) => protocolOf(run) === protocolOf(firstBaseline)) &&
    changed.every((run) => protocolOf(run) === protocolOf(firstChanged));
  const baselineLabel = comparesTwoProtocols ? protocolOf(firstBaseline) : "compared with";
  const changedLabel = comparesTwoProtocols ? protocolOf(firstChanged) : "this run";
  const betterSide = definitionOf(firstChanged.record, name).better === "higher" ? "right" : "left";
  return dotsChart(
    name,
    `Marks further to the ${betterSide} are better. The table below explains missing marks.`,
    [
      { label: changedLabel, runs: changed },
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
  name = mainMeasureOf(runs[0]!),
): ChartWithTable | undefined {
  const plotted = runs.filter(
    (run) => meanOf(run, name) !== null && isSameMeasure(run, runs[0]!, name),
  );
  if (plotted.length === 0) return undefined;
  if (plotted.length === 1) return trialsChart(plotted[0]!, name);
  return dotsChart(name, "Means over the trials, with their 95 % intervals.", [{ runs: plotted }]);
}

/** One dot in each row of a chart. */
interface DotSeries {
  /** Default: the measure's title. */
  readonly label?: string;
  /** The run for each row. */
  readonly runs: readonly Run[];
}

/**
 * Plots the measure `name` as dots with intervals. The rows are labelled after the runs of the first series.
 * @param summary the chart's caption
 * @param reference a vertical line to compare the dots with
 */
function dotsChart(
  name: string,
  summary: string,
  series: readonly DotSeries[],
  reference?: DotsModel["reference"],
): ChartWithTable {
  const { runs } = series[0]!;
  const measure = definitionOf(runs[0]!.record, name);
  const title = headOf(measure);
  const dotOf = (run: Run): readonly [mean: number, low: number, high: number] | null => {
    const value = valueOf(run, name);
    if (value === undefined || value.mean === null) return null;
    const [low, high] = possibleInterval(value, measure.unit === "share");
    return [value.mean, low ?? value.mean, high ?? value.mean];
  };
  const plotted: DotsModel["series"] = series.map((each, index) => ({
    label: each.label ?? title,
    style: index,
    values: each.runs.map(dotOf),
  }));
  const xValues = plotted.flatMap(({ values }) => values.flatMap((dot) => dot ?? []));
  const { label, format } = axisOf(measure);
  const x = fittingAxis(label, format, reference ? [...xValues, reference.at] : xValues);
  const rows = runs.map((run) => run.label);
  const model: DotsModel = {
    id: "answer",
    title,
    summary,
    kind: "dots",
    range: INTERVAL,
    rows,
    x,
    series: plotted,
  };
  const seriesColumns = series.map((each): ColumnDefinition<string> => [
    each.label ?? title,
    (_, rowIndex) => cellText(each.runs[rowIndex]!, name),
  ]);
  return {
    model: limitRows(reference ? { ...model, reference } : model),
    table: withSigns(MEAN_SIGNS, tableOf(title, rows, [["Run", (row) => row], ...seriesColumns])),
  };
}

/** For a few runs: the share of nodes that know the rumor, or know of a crash, over time. */
function spreadOverTimeChart(runs: readonly Run[]): ChartWithTable | undefined {
  // Rounds and milliseconds cannot share an axis, so plot only the runs on the more common clock.
  const runsByClock = CLOCKS.map((clock) =>
    runs.filter(({ record }) => record.scenario.clock.kind === clock),
  );
  const sameClock = runsByClock.toSorted((a, b) => b.length - a.length)[0]!;
  const clock = sameClock[0]!.record.scenario.clock.kind;
  if (sameClock.length > CURVES_MAX) return undefined;
  const areJudgedBySpreadTime = sameClock.every((run) => {
    const name = mainMeasureOf(run);
    // The times to coverage have names like timeTo99. A model's own condition may have such a name too.
    return name.startsWith("timeTo") && definitionOf(run.record, name).condition === undefined;
  });
  if (areJudgedBySpreadTime) return coverageChart(sameClock, clock);
  // "allKnow" is the time until all nodes know of a crash.
  const isAboutDetection = sameClock.some((run) => mainMeasureOf(run) === "allKnow");
  return isAboutDetection ? crashAwarenessChart(sameClock, clock) : undefined;
}

function crashAwarenessChart(runs: readonly Run[], clock: Clock): ChartWithTable | undefined {
  const series = runs.flatMap((run) => {
    const curve = seriesCurve(run.trials, "awareShare");
    const anyNodeKnows = curve.points.some(([, share]) => share > 0);
    return anyNodeKnows ? [{ label: run.label, style: run.index, ...curve }] : [];
  });
  if (series.length === 0) return undefined;
  return timeChart(runs, clock, untilSettled(series, runs), {
    id: "answer",
    title: "Nodes that know of a crash, over time",
    summary: "After a crash, the share rises from 0 to 100 %.",
    y: shareAxis("share of nodes informed"),
  });
}

/** A scatter plot of result against cost. It includes only runs with the same workload, which are comparable. */
function tradeOffChart(all: readonly Run[], best: Run | undefined): ChartWithTable | undefined {
  // `alternativesOf` groups the runs that can be compared, the largest group first.
  const [largestGroup = []] = alternativesOf(all);
  const typicalRun = largestGroup[0]!;
  const runs = all.filter(
    (run) =>
      isSameWork(run, typicalRun) && isSameMeasure(run, typicalRun, mainMeasureOf(typicalRun)),
  );
  const names = comparedNames(runs, answerNames(typicalRun));
  if (runs.length < POINTS_MIN) return undefined;
  return costChart(runs, { id: "answer", names, chosen: best ? [best] : [] });
}

/**
 * What models measure of themselves, for the terminal: a few runs get every figure with its interval, a suite
 * gets a row for each run and the figures that tell its runs apart.
 */
import { formatValue } from "../../report/format.js";
import { possibleInterval } from "../../simulator/metrics/summary.js";
import { measurePhrase, SHARED_MEASURES } from "../../simulator/metrics/measures.js";
import { isModelMetric } from "../../report/metrics.js";
import { metricText, textOf } from "../../report/documents/run/values.js";
import { detects, meanOf, stepMsOf, type Run } from "../../report/documents/run/runs.js";
import { formatDuration } from "../../shared/units.js";
import { renderTable, TERMINAL_COLUMNS, wrapped } from "../terminal/table.js";
import type { Column } from "../../report/table.js";

/** Runs of which all measures are printed; of more the page and the records tell the rest. */
const MEASURED_RUNS_MAX = 3;

const MEASURES: readonly Column[] = [
  { title: "scenario", align: "left" },
  { title: "measure", align: "left" },
  { title: "mean", align: "right" },
  { title: "95 % interval", align: "right" },
];

const DETECTIONS =
  /^(?:firstDetectionSteps|allKnowSteps|falseAlarms\w*|retractions|firstKnows|allKnow|\w+PerNodeHour)$/;

/** What a model measures of itself, but for what the table of detections has already. */
function isOwn(name: string, run: Run): boolean {
  const isTold = run.record.scenario.clock.kind === "event" && detects(run);
  if (isTold && DETECTIONS.test(name)) return false;
  // Records from before measures had names hold nothing else that a model alone has.
  const { measures } = run.record;
  return measures === undefined
    ? isModelMetric(name) && !SHARED_MEASURES.has(name)
    : Object.hasOwn(measures, name);
}

/** Tables of the first arm's trials; none when there is nothing to say. */
export function measureTables(runs: readonly Run[]): string[] {
  const isSuite = runs.length > MEASURED_RUNS_MAX;
  const all = runs.flatMap((run) => measureRows(run, !isSuite));
  const names = new Set(all.map(([, name]) => name!));
  const zeros = [...names].filter((name) => runs.every((run) => isZero(run, name)));
  const rows = all.filter(([, name]) => !zeros.includes(name!));
  const parts = [
    ...(rows.length > 0 ? [renderTable(MEASURES, rows)] : []),
    ...(zeros.length > 0 ? [wrapped(`0 in every trial: ${zeros.join(", ")}`)] : []),
  ];
  return [...(parts.length > 0 ? [parts.join("\n")] : []), ...(isSuite ? suiteTable(runs) : [])];
}

function isZero({ arm }: Run, name: string): boolean {
  const { mean, min } = arm?.summary[name] ?? { mean: 0, min: 0 };
  return mean === 0 && min === 0;
}

/** Coverage where it is not whole, and with `all` what only this model measures. */
function measureRows(run: Run, all: boolean): string[][] {
  const { record, arm } = run;
  return Object.entries(arm?.summary ?? {}).flatMap(([name, summary]) => {
    const { mean, min } = summary;
    const isMissed = name === "coverage" && min !== null && min < 1;
    if (mean === null || !(isMissed || (all && isOwn(name, run)))) return [];
    const isShare = metricText(run.record, name).format === "percent";
    const [low, high] = possibleInterval(summary, isShare);
    const interval =
      low === null || high === null
        ? "-"
        : `${measureText(run, name, low)} to ${measureText(run, name, high)}`;
    return [[record.scenario.name, name, measureText(run, name, mean), interval]];
  });
}

/**
 * A row for each run; as many figures as 80 columns take, in the models' own order, which begins with the weightiest. Heads
 * are the names that goals and records use; lines below say them in words.
 */
function suiteTable(runs: readonly Run[]): string[] {
  const measures = new Set(runs.flatMap(({ arm }) => Object.keys(arm?.summary ?? {})));
  const columns: Column[] = [{ title: "scenario", align: "left" }];
  const names = runs.map(({ record }) => record.scenario.name);
  const rows = names.map((name) => [name]);
  const widest = Math.max(...["scenario", ...names].map(lengthOf));
  let columnsLeft = TERMINAL_COLUMNS - widest;
  const meanings: string[] = [];
  for (const name of measures) {
    if (!runs.every((run) => isOwn(name, run))) continue;
    const cells = runs.map((run) => {
      const mean = meanOf(run, name);
      return mean === null ? "-" : measureText(run, name, mean);
    });
    const isTimed = runs.every(({ record }) => record.scenario.clock.kind === "event");
    const title = isTimed ? name.replace(/(?:Steps|Ticks)$/, "") : name;
    const width = 2 + Math.max(...[title, ...cells].map(lengthOf));
    if (new Set(cells).size === 1 || width > columnsLeft) continue;
    columnsLeft -= width;
    columns.push({ title, align: "right" });
    const { record } = runs[0]!;
    if (Object.hasOwn(record.measures ?? {}, name)) {
      meanings.push(wrapped(`${title}: ${measurePhrase(textOf(record, name))}`));
    }
    cells.forEach((cell, index) => rows[index]!.push(cell));
  }
  return columns.length > 1 ? [[renderTable(columns, rows), ...meanings].join("\n")] : [];
}

function lengthOf(text: string): number {
  return [...text].length;
}

/** Steps of a series and ticks as the time they take, where the clock knows it. */
function measureText(run: Run, name: string, value: number): string {
  const { clock } = run.record.scenario;
  if (clock.kind === "event") {
    const stepMs = stepMsOf(run);
    if (stepMs !== null && /Steps(?=$|[A-Z])/.test(name)) return formatDuration(value * stepMs);
    if (/Ticks(?=$|[A-Z])/.test(name)) return formatDuration(value * clock.tickMs);
  }
  return formatValue(value, metricText(run.record, name).format);
}

/** The measures of a run as its page speaks of them: names of the answer, values with their intervals, words. */
import type { Arm, RunRecord, Summary } from "../../../records/run/record.js";
import {
  measurePhrase,
  measureValues,
  SHARED_MEASURES,
  type Measure,
} from "../../../simulator/metrics/measures.js";
import { possibleInterval, summarize } from "../../../simulator/metrics/summary.js";
import { formatRounded, formatValue, type Format } from "../../format.js";
import { formatOf, meanWords } from "../../measure-words.js";
import { describeMetric } from "../../metrics.js";
import { detects, spreadsNothing, type Run } from "./runs.js";

/** What has summaries of measures: a run, or one combination of a sweep. */
export interface Measured {
  readonly label: string;
  readonly record: Pick<RunRecord, "scenario" | "status" | "measures" | "arms">;
  readonly arm: Pick<Arm, "summary"> | undefined;
  readonly trials: { readonly length: number };
}

/** Where a scenario names no answer. */
const OF_DETECTORS = ["allKnow", "falseAlarmsPerNodeHour", "bytesPerNodeSecond"];
const OF_RUMORS = ["timeTo99", "messagesPerNode"];
/** Of a model with figures of its own, as many as a sentence takes. */
const OWN_MAX = 2;

/** Measures that the run is judged by, the weightiest first; only those that it has. */
export function answerNames(run: Run): string[] {
  const { scenario, measures = {} } = run.record;
  const own = Object.keys(measures).slice(0, OWN_MAX);
  const byDefault = detects(run) ? OF_DETECTORS : spreadsNothing(run) ? own : OF_RUMORS;
  const named = scenario.answer ?? byDefault;
  return named.filter((name) => valueOf(run, name) !== undefined);
}

/** What a measure means, from the record where its model alone has it. */
export function textOf({ measures = {} }: Pick<RunRecord, "measures">, name: string): Measure {
  const own = Object.hasOwn(measures, name) ? measures[name] : undefined;
  if (own !== undefined) return { name, ...withoutGaps(own) };
  const shared = SHARED_MEASURES.get(name);
  return shared ?? { name, unit: "number", meaning: describeMetric(name).label.toLowerCase() };
}

/** An optional field that is missing, not undefined. */
function withoutGaps(text: NonNullable<RunRecord["measures"]>[string]): Omit<Measure, "name"> {
  return Object.fromEntries(
    Object.entries(text).filter(([, value]) => value !== undefined),
  ) as unknown as Omit<Measure, "name">;
}

/** Over the trials; undefined where the run does not have the measure. Records from before its name have what it is made from. */
export function valueOf(run: Measured, name: string): Summary | undefined {
  const summary = run.arm?.summary ?? {};
  const stored = (key: string): Summary | undefined =>
    Object.hasOwn(summary, key) ? summary[key] : undefined;
  if (stored(name) !== undefined) return stored(name);
  const percent = /^timeTo(.+)$/.exec(name)?.[1];
  if (percent !== undefined) {
    const isRound = run.record.scenario.clock.kind === "round";
    return stored(`${isRound ? "roundsTo" : "latencyMsTo"}${percent}`);
  }
  const values = measureValues(run.record, name);
  return values.some((value) => value !== null) ? summarize(values) : undefined;
}

/** "13.5 rounds", "7.9 s", "319 B/s": as exact as the interval allows. */
export function valueText(run: Measured, name: string): string {
  const value = valueOf(run, name);
  if (value === undefined || value.mean === null) return "never";
  return meanWords(textOf(run.record, name), value, run.record.scenario.clock.kind).join("");
}

/** With three digits, whatever the interval is: for two values whose ratio stands beside them. */
export function plainText(run: Measured, name: string): string {
  const mean = valueOf(run, name)?.mean ?? null;
  if (mean === null) return "never";
  const value = { mean, ci95: [null, null] as [null, null] };
  return meanWords(textOf(run.record, name), value, run.record.scenario.clock.kind).join("");
}

/** "in 3 of 5 trials" where the others never came to it; else "". */
export function someTrials(run: Measured, name: string): string {
  const value = valueOf(run, name);
  return value !== undefined && value.mean !== null && value.count < run.trials.length
    ? `in ${value.count} of ${run.trials.length} trials`
    : "";
}

/** "7.9 s ± 0.8", "99.9 % (99.7 % to 100 %)", or why there is no value. */
export function cellText(run: Measured, name: string): string {
  const value = valueOf(run, name);
  if (value === undefined) return "–";
  if (value.mean === null) return run.record.status === "partial" ? "not yet" : "never";
  const [low, high] = value.ci95;
  const half = low === null || high === null ? null : (high - low) / 2;
  const measure = textOf(run.record, name);
  const format = formatOf(measure, run.record.scenario.clock.kind);
  const [text, reach] = formatRounded(value.mean, half, format);
  const some = value.count < run.trials.length ? ` (${value.count} of ${run.trials.length})` : "";
  const [from, to] = possibleInterval(value, measure.unit === "share");
  const [, unit] = meanWords(measure, value, run.record.scenario.clock.kind);
  if (from === low && to === high) {
    // "Bytes a second" is what the column is called.
    return `${text}${reach === "" ? "" : ` ± ${reach}`}${unit === "/s" ? "" : unit}${some}`;
  }
  const [least, most] = [from, to].map((end) =>
    end === 0 || end === 1 ? formatValue(end, format) : formatRounded(end ?? 0, half, format)[0],
  );
  return `${text} (${least} to ${most})${some}`;
}

/** "1 copy", not "1 copies". */
const ONE = (_: string, before: string, noun: string): string =>
  `# ${before}${noun === "copie" ? "copy" : noun}`;

/** "all nodes know of a crash after 7.9 s"; with `value` in the place of the run's own. */
export function saying(run: Measured, name: string, value = valueText(run, name)): string {
  const measure = textOf(run.record, name);
  if (value === "never") return measure.never ?? `${measurePhrase(measure)}: never`;
  const says = measure.says ?? `${measurePhrase(measure)}: #`;
  const words =
    value === "1" ? says.replace(/^# (.*?)(alarm|copie|notification|version)s/, ONE) : says;
  return words.replace("#", () => value);
}

/** What a run pays, beside what it reaches. */
export function isCost(name: string, { unit }: Pick<Measure, "unit">): boolean {
  return unit === "bytes" || unit === "bytes/s" || /^(?:messages|joules)/.test(name);
}

/** Column heads and axes: "Time from a crash until all nodes know of it". */
export function headOf(measure: Measure): string {
  const phrase = measurePhrase(measure);
  return phrase.charAt(0).toUpperCase() + phrase.slice(1);
}

export interface NamedMetric {
  readonly name: string;
  readonly label: string;
  readonly format: Format;
  readonly better?: "lower" | "higher";
}

/** What a figure of a summary is called in tables. */
export function metricText(record: RunRecord, name: string): NamedMetric {
  const isNamed = Object.hasOwn(record.measures ?? {}, name) || SHARED_MEASURES.has(name);
  if (!isNamed) return { name, ...describeMetric(name) };
  const measure = textOf(record, name);
  const { better } = measure;
  const format = formatOf(measure, record.scenario.clock.kind);
  return { name, label: headOf(measure), format, ...(better === undefined ? {} : { better }) };
}

/** Steps, ticks and times under an old name, which the run has in a named measure too. */
export function isReplaced(run: Run, name: string): boolean {
  const names = Object.keys(run.arm?.summary ?? {});
  const isNamed =
    names.some((each) => each.startsWith("timeTo")) || run.record.measures !== undefined;
  return isNamed && /^(?:roundsTo|latencyMsTo)\d|(?:Steps|Ticks)(?:Max)?$/.test(name);
}

/**
 * The measures of a run as a report shows them: the main ones, their values with intervals, and
 * their phrases. Most functions take a measure's name: `textOf` looks up its definition (unit and
 * wording), and `valueOf` its summary over the trials.
 */
import type {
  GoalRecord,
  RunVariant,
  RunRecord,
  ScenarioRecord,
  Summary,
} from "../../../records/run/record.js";
import { roundsToTry } from "../../../records/run/trial-end.js";
import type { SweptRun } from "../../../records/sweep/record.js";
import { undeclaredAnswers } from "../../../simulator/metrics/answer.js";
import { MACHINE_TIMES, type Measure } from "../../../simulator/metrics/common.js";
import { measureValues, storedTime } from "../../../simulator/metrics/measures.js";
import { measureIn } from "../../../simulator/metrics/stored.js";
import { isCentred, possibleInterval, summarize } from "../../../simulator/metrics/summary.js";
import { TOLERATED_SHARE, unfinishedShare } from "../../../simulator/metrics/unfinished.js";
import { formatRounded, formatValue } from "../../format.js";
import { formatOf, labelOf, meanWords, unitText } from "../../measure-words.js";

/** Anything with summaries of measures: a run, or one combination of a sweep. */
export interface Measured {
  readonly label: string;
  readonly record: Pick<RunRecord, "scenario" | "status" | "measures" | "arms">;
  readonly variant: Pick<RunVariant, "summary"> | undefined;
  readonly trials: { readonly length: number };
  readonly goals: readonly GoalRecord[];
  /** Set only for sweep combinations. Runs store a time series per trial instead. */
  readonly curves?: SweptRun["curves"];
  /** Whether the trials end before a scheduled fault begins. */
  readonly isLate?: boolean;
  /** Set if the round limit stopped a trial. */
  readonly limit?: Limit | undefined;
  /** For a detector: "none" if no tracked node went down, "returned" if all came back. */
  readonly outage?: "lasting" | "returned" | "none" | undefined;
}

/** Where the round limit (--max-rounds) stopped a trial. */
export interface Limit {
  /** The end of the trial, in ms or rounds. */
  readonly at: number;
  /** The end of the trial as text: "260 s", "20 rounds". */
  readonly end: string;
  /** The --max-rounds value to suggest. Undefined if the limit was already high enough. */
  readonly tryMaxRounds: number | undefined;
}

/** A time of a trial's series, with its unit. */
export function timeText({ clock }: ScenarioRecord, time: number): string {
  return unitText({ unit: clock.kind === "event" ? "ms" : "rounds" }, time);
}

/** The default limit of a trial that ends by itself. A lower limit may have cut it short. */
const USUAL_ROUNDS_MAX = 1000;

/** @param end the time at which the round limit stopped a trial, in ms or rounds */
export function limitOf(scenario: ScenarioRecord, end: number): Limit {
  const { stop, endless } = scenario;
  if (stop === undefined) return { at: end, end: timeText(scenario, end), tryMaxRounds: undefined };
  const neededRounds = Math.max(stop.neededRounds, endless === true ? 0 : USUAL_ROUNDS_MAX);
  const tryMaxRounds =
    stop.maxRounds < neededRounds ? roundsToTry({ ...stop, neededRounds }) : undefined;
  return { at: end, end: timeText(scenario, end), tryMaxRounds };
}

/** Measures that the run is judged by, the most important first; only those that apply to it. */
export function answerNames(run: Measured): string[] {
  const { answer = oldAnswer(run), omitted = [] } = run.record.scenario;
  return answer.filter((name, at) => {
    // Unless it is listed first, a wall-time measure only enables the speed table.
    if (at > 0 && MACHINE_TIMES.includes(name)) return false;
    const value = valueOf(run, name);
    if (value === undefined) return false;
    const isInapplicable = value.mean === null && omitted.includes(name);
    return !isInapplicable;
  });
}

/** The answer's measures for an old record whose protocol is not built in. */
function oldAnswer(run: Measured): readonly string[] {
  const { scenario, measures = {} } = run.record;
  const isDetector = valueOf(run, "falseAlarmsPerNodeHour") !== undefined;
  const names = isDetector ? ["allKnow", "falseAlarmsPerNodeHour"] : Object.keys(measures);
  const definitions = names.map((name) => textOf(run.record, name));
  // The measures for a run without a crash, and for a run with one.
  const { calm, crash = calm } = undeclaredAnswers(definitions, scenario.endless === true);
  const hasCrash = isDetector ? run.outage !== "none" : "outages" in scenario.network;
  return hasCrash ? crash : calm;
}

/** The measures that tables show, in the order of the record. A figure that is not a measure stays in the record and the CSV. */
export function shownNames(run: Measured): string[] {
  const { scenario } = run.record;
  const { omitted = [] } = scenario;
  const names = Object.keys(run.variant?.summary ?? {});
  const derived = [
    "timeTo100",
    "timeTo99_9",
    "timeTo99",
    "timeTo90",
    "timeTo50",
    ...Object.keys(run.record.measures ?? {}),
  ];
  return [...new Set([...answerNames(run), ...names, ...derived])].filter(
    (name) =>
      measureIn(run.record, name) !== undefined &&
      valueOf(run, name) !== undefined &&
      (!omitted.includes(name) || answerNames(run).includes(name)),
  );
}

/**
 * A measure's definition (label, meaning, unit), with times in the unit of the run's clock. If the record does not
 * define the measure, its name serves as the label.
 */
export function textOf(record: Pick<RunRecord, "scenario" | "measures">, name: string): Measure {
  return measureIn(record, name) ?? { name, unit: "number", meaning: name };
}

/**
 * A measure's summary over the trials; undefined if the run lacks it. For old records it is derived
 * from other figures.
 */
export function valueOf(run: Measured, name: string): Summary | undefined {
  const summary = run.variant?.summary ?? {};
  const stored = [name, storedTime(name, run.record.scenario.clock.kind)].find(
    (key) => key !== undefined && Object.hasOwn(summary, key),
  );
  if (stored !== undefined) return summary[stored];
  // `from` names the stored figure from which the measure can be derived.
  const measure = measureIn(run.record, name);
  if (measure?.from === undefined || !Object.hasOwn(summary, measure.from)) return undefined;
  const values = measureValues(run.record, measure);
  return values.length > 0 ? summarize(values) : undefined;
}

export function meanOf(run: Measured, name: string): number | null {
  return valueOf(run, name)?.mean ?? null;
}

/** Whether a missing value is expected. For example, Raft elects no new leader while the old one has a majority. */
function mayBeMissing(run: Measured, name: string): boolean {
  const { otherwise, unless = "residue" } = textOf(run.record, name);
  // `otherwise` is the phrase for an expected absence. `unless` names a second measure, which reveals a failure: if
  // that reached 1 in any trial, the value was needed after all.
  return otherwise !== undefined && (valueOf(run, unless)?.max ?? 0) < 1;
}

/** The reasons for a missing value, with their words in a table. */
const ABSENCES = {
  interrupted: "not yet",
  /** The measured event did not have to happen: see `mayBeMissing`. */
  needless: "none",
  /** The measure needs a node to go down, and none did. */
  calm: "no crash",
  /** The measure needs a lasting crash, but the nodes came back. */
  returned: "returned",
  /** The measure does not apply to this model. */
  omitted: "–",
  unmeasured: "no value",
  never: "never",
  /** The round limit ended the trials first. */
  limit: "not within",
} as const;

/** Why a measure has no value in this run. */
export function absenceOf(run: Measured, name: string): keyof typeof ABSENCES {
  // `needs` is the fault that the measure depends on, and `never` is its phrase for an event that did not happen.
  const { needs, unit, never } = textOf(run.record, name);
  if (run.record.status === "partial") return "interrupted";
  if (mayBeMissing(run, name)) return "needless";
  if (needs !== undefined && run.outage === "none") return "calm";
  if (needs === "crash" && run.outage === "returned") return "returned";
  if (run.record.scenario.omitted?.includes(name) === true) return "omitted";
  const awaitsEvent = unit === "ms" || unit === "rounds" || never !== undefined;
  if (!awaitsEvent) return "unmeasured";
  return run.limit === undefined ? "never" : "limit";
}

/** "never", "not within 260 s", "no crash". */
export function missingText(run: Measured, name: string): string {
  const why = absenceOf(run, name);
  const { condition, population } = textOf(run.record, name);
  if (why === "unmeasured" && population !== undefined) return `no ${population}`;
  if (condition?.part === "lasting" && meanOf(run, condition.name) !== null) return "does not last";
  // Another condition may have ended the trial, so "never" would claim too much.
  if (condition !== undefined && why === "never") return "not reached";
  return why === "limit" ? `${ABSENCES.limit} ${run.limit!.end}` : ABSENCES[why];
}

/** Whether a trial lacks a value that it should have reached. */
export function lacks(run: Measured, name: string): boolean {
  const value = valueOf(run, name);
  if (value === undefined) return false;
  const isInNoTrial = value.mean === null;
  const isInEveryTrial = !isInNoTrial && value.count >= run.trials.length;
  if (isInEveryTrial) return false;
  const why = absenceOf(run, name);
  if (isInNoTrial) return why === "never" || why === "limit";
  return why !== "needless";
}

/** "13.5 rounds", "7.9 s", "319 B/s", or why there is no value. */
export function valueText(run: Measured, name: string): string {
  const value = valueOf(run, name);
  if (value === undefined || value.mean === null) return missingText(run, name);
  const measure = textOf(run.record, name);
  return isLeast(run, name)
    ? `at least ${unitText(measure, value.mean)}`
    : meanWords(measure, value)[0];
}

/** Whether a time of spreading is a lower bound, because a trial had no probe reads. */
export function isUnprobed(run: Measured, name: string): boolean {
  return name.startsWith("spreadMs") && (meanOf(run, "withoutProbes") ?? 0) > 0;
}

/** Whether a mean is only a lower bound, shown as "at least", typically because the round limit stopped trials. */
export function isLeast(run: Measured, name: string): boolean {
  if (isUnprobed(run, name)) return meanOf(run, name) !== null;
  if (run.limit === undefined || meanOf(run, name) === null) return false;
  const { unit, total } = textOf(run.record, name);
  if (lacks(run, name)) return unit === "ms" || unit === "rounds";
  // A total would have kept growing if the trial had run to its own end.
  return run.record.scenario.endless !== true && total === true && !isFault(run, name);
}

/** The words for a time of 0 until a condition first holds, holds for good, or holds after a fault. */
const AT_ONCE = {
  first: "from the start",
  lasting: "throughout",
  afterFault: "at once",
};

/** "from the start", for a time of a condition that is 0 in all trials; else "". */
export function atOnceText(run: Measured, name: string): string {
  const part = textOf(run.record, name).condition?.part;
  // Only a condition's times have such words, and its part "lost" is not a time.
  if (part === undefined || part === "lost") return "";
  return valueOf(run, name)?.max === 0 ? AT_ONCE[part] : "";
}

/** "in 3 of 5 trials" where the others have no value; else "". */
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
  if (value.mean === null) return missingText(run, name);
  const measure = textOf(run.record, name);
  const [text, halfWidth] = meanWords(measure, value);
  const trialsNote =
    value.count < run.trials.length ? ` (${value.count} of ${run.trials.length})` : "";
  if (atOnceText(run, name) !== "") return `${atOnceText(run, name)}${trialsNote}`;
  if (isLeast(run, name)) return `${valueText(run, name)}${trialsNote}`;
  const [low, high] = value.ci95;
  const [from, to] = possibleInterval(value, measure.unit === "share");
  const isUnclipped = from === low && to === high;
  if (isUnclipped && isCentred(value.mean, value.ci95))
    return `${text}${halfWidth === "" ? "" : ` ± ${halfWidth}`}${trialsNote}`;
  // The interval was clipped to possible values or is asymmetric, so show its two ends instead of ±.
  const format = formatOf(measure);
  const [least, most] = [from, to].map((end) =>
    end === 0 || end === 1
      ? formatValue(end, format)
      : formatRounded(end ?? 0, (high! - low!) / 2, format)[0],
  );
  return `${text} (${least} to ${most})${trialsNote}`;
}

/**
 * A measure's value as a phrase: "all nodes know of a crash after 7.9 s".
 * @param isFirst whether the phrase starts a sentence, for which some measures have a separate wording
 */
export function phraseOf(run: Measured, name: string, isFirst = false): string {
  const measure = textOf(run.record, name);
  if (meanOf(run, name) === null) return missingPhrase(run, measure);
  const { condition } = measure;
  if (condition !== undefined && atOnceText(run, name) !== "") {
    const after = condition.part === "afterFault" ? " after a fault" : "";
    return `“${condition.meaning}” holds ${atOnceText(run, name)}${after}`;
  }
  const [words, text] = templateOf(run, measure, isFirst);
  // A condition's description is user text and may itself contain #, so the placeholder is the last one.
  const at = condition === undefined ? words.indexOf("#") : words.lastIndexOf("#");
  return at < 0 ? words : words.slice(0, at) + text + words.slice(at + 1);
}

/** A phrase template and the text for its # placeholder. The values 0 and 1 have special phrasings. */
function templateOf(run: Measured, measure: Measure, isFirst: boolean): readonly [string, string] {
  const { name, unit, one, condition } = measure;
  const mean = meanOf(run, name);
  const text = valueText(run, name);
  const fallback = `${labelOf(measure)}: #`;
  // `says` is the measure's usual template, and `leads` is its template for the start of a sentence.
  const words = (isFirst ? measure.leads : undefined) ?? measure.says ?? fallback;
  const { measures = {} } = run.record;
  // "100 % do not know" and "0 % do not know" are hard to read, so such a residue is phrased as its opposite, coverage.
  // The two are opposites only if the model defines both or neither.
  const hasOpposite = Object.hasOwn(measures, "residue") === Object.hasOwn(measures, "coverage");
  const opposite = hasOpposite ? textOf(run.record, "coverage").says : undefined;
  if (name === "residue" && opposite !== undefined && (mean === 0 || mean === 1))
    return [opposite, mean === 0 ? "all" : "none"];
  if (condition !== undefined || (unit !== "number" && unit !== "per hour")) return [words, text];
  // `one` is the singular form of the template.
  return [Number(text) === 1 ? (one ?? fallback) : words, text];
}

export function missingPhrase(run: Measured, measure: Measure): string {
  const why = absenceOf(run, measure.name);
  if (why === "needless") return measure.otherwise!;
  if (why === "calm" || why === "omitted")
    return `no node ${measure.needs === "return" ? "returns" : "crashes"}`;
  if (why === "interrupted") return "the run was interrupted before there was an answer";
  if (why === "returned") return "the nodes that went down have returned";
  if (measure.condition?.part === "lasting" && meanOf(run, measure.condition.name) !== null)
    return `“${measure.condition.meaning}” does not last`;
  const never = why === "never" || why === "limit" ? measure.never : undefined;
  return `${never ?? `there is no ${labelOf(measure)}`}${why === "limit" ? ` within ${run.limit!.end}` : ""}`;
}

/** Describes unfinished work that a time excludes: "25 % of the writes fail". Undefined if that is negligible. */
export function unfinishedText(run: Measured, name: string): string | undefined {
  if (meanOf(run, name) === null) return undefined;
  const cause = textOf(run.record, name).unfinished?.find(
    (each) => unfinishedShare(meanOf(run, each), textOf(run.record, each)) > TOLERATED_SHARE,
  );
  if (cause === undefined) return undefined;
  return `${textOf(run.record, cause).better === "higher" ? "only " : ""}${phraseOf(run, cause)}`;
}

/** Whether the measure is a cost: traffic or energy. */
export function isCost({ name, unit }: Pick<Measure, "name" | "unit">): boolean {
  return ["bytes", "bytes/s", "joules"].includes(unit) || name === "messagesPerNode";
}

/** Whether the measure counts faults, such as false alarms. Only these define `none`, their phrase for no fault. */
export function isFault(run: Measured, name: string): boolean {
  return textOf(run.record, name).none !== undefined;
}

/** Whether a measure of faults has its best possible value: 0, or 1 where higher is better. */
export function isFlawless(run: Measured, name: string): boolean {
  if (!isFault(run, name)) return false;
  const bestValue = textOf(run.record, name).better === "higher" ? 1 : 0;
  return meanOf(run, name) === bestValue;
}

/**
 * Looks up a run's measures, and words their values for tables and sentences. A measure is a named number that each
 * trial yields, such as the time to detect a crash. It has a definition (its unit and wording) and, in each run, a
 * summary over the trials (mean, interval, extremes).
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
import { upperBoundFlag } from "../../../shared/filter-file.js";
import { STANDSTILL } from "../../../shared/standstill.js";
import { firstInWords } from "../../../shared/words.js";
import { MACHINE_TIMES, type Measure } from "../../../simulator/metrics/common.js";
import { isRejoin } from "../../../simulator/metrics/healing.js";
import { judgedName } from "../../../simulator/metrics/judged.js";
import { measureIn } from "../../../simulator/metrics/stored.js";
import { isCentred, possibleInterval, summarize } from "../../../simulator/metrics/summary.js";
import { totalOf, whyNoRate } from "../../../simulator/metrics/totals.js";
import { TOLERATED_SHARE, unfinishedShare } from "../../../simulator/metrics/unfinished.js";
import { formatRounded, formatValue, isTinyShare, tinyShareInterval } from "../../format.js";
import { formatOf, labelOf, meanWords, NOT_MODELLED, unitText } from "../../measure-words.js";

/** Anything with summaries of measures: a run, or one combination of a sweep. */
export interface Measured {
  readonly label: string;
  readonly record: Pick<RunRecord, "scenario" | "status" | "measures" | "arms">;
  /** The results of the backend that the report shows. */
  readonly variant: Pick<RunVariant, "summary"> | undefined;
  readonly trials: { readonly length: number };
  readonly goals: readonly GoalRecord[];
  /** Set only for sweep combinations. Runs store a time series per trial instead. */
  readonly curves?: SweptRun["curves"];
  /** Whether the trials end before a scheduled fault begins. */
  readonly isLate?: boolean;
  /** Set if the round limit stopped a trial. */
  readonly limit?: Limit | undefined;
  /** Whether a trial ended because its coverage had levelled off under churn. */
  readonly hasLevelledOff?: boolean;
  /** For a failure detector: whether a monitored node stayed down, all came back, or none went down. */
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

/** The default round limit for a protocol that ends by itself. */
const USUAL_ROUNDS_MAX = 1000;

/** @param end the time at which the round limit stopped a trial, in ms or rounds */
export function limitOf(scenario: ScenarioRecord, end: number): Limit {
  return { at: end, end: timeText(scenario, end), tryMaxRounds: suggestedMaxRounds(scenario) };
}

/** A higher round limit to try, if the scenario's limit was too low. */
function suggestedMaxRounds({ stop, endless }: ScenarioRecord): number | undefined {
  if (stop === undefined) return undefined;
  // By `stop.neededRounds`, every planned event has happened. A protocol that can finish also needs time to do so.
  const roundsToFinish = endless === true ? 0 : USUAL_ROUNDS_MAX;
  const neededRounds = Math.max(stop.neededRounds, roundsToFinish);
  return stop.maxRounds < neededRounds ? roundsToTry({ ...stop, neededRounds }) : undefined;
}

/** Measures that the run is judged by, the most important first; only those that apply to it. */
export function answerNames(run: Measured): string[] {
  // The scenario lists its main measures in `answer`, and those that do not apply to its model in `omitted`.
  const { answer, omitted } = run.record.scenario;
  const named = [...new Set(answer.map((name) => rateOrTotalOf([run], name)))];
  const applicable = named.filter((name, at) => {
    // Unless it is listed first, a wall-time measure only enables the speed table.
    if (at > 0 && MACHINE_TIMES.includes(name)) return false;
    const value = valueOf(run, name);
    if (value === undefined) return false;
    const isInapplicable = value.mean === null && omitted.includes(name);
    return !isInapplicable;
  });
  return withKnownMedian([run], applicable);
}

/** Whether the measure is a rate that most trials of the run lack, because its cause did not last. */
function lacksRate(run: Measured, name: string): boolean {
  const total = totalOf(name);
  if (total === undefined || meanOf(run, total) === null || isWithheld(run, name)) return false;
  return 2 * (valueOf(run, name)?.count ?? 0) <= valueOf(run, total)!.count;
}

/** The total in place of a rate that one of the runs lacks. */
export function rateOrTotalOf(runs: readonly Measured[], name: string): string {
  return runs.some((run) => lacksRate(run, name)) ? totalOf(name)! : name;
}

/** Puts the median first if a run withholds the main measure, a higher percentile, and all of them have the median. */
export function withKnownMedian(runs: readonly Measured[], names: readonly string[]): string[] {
  const [main = ""] = names;
  const median = main.replace(/(?<=To)[\d_]+$/, "50");
  const isBetter =
    runs.some((run) => isWithheld(run, main)) && runs.every((run) => meanOf(run, median) !== null);
  return isBetter ? [...new Set([median, ...names])] : [...names];
}

/** The times to reach 100 %, 99.9 %, ... of the nodes. */
export const COVERAGE_TIMES = ["timeTo100", "timeTo99_9", "timeTo99", "timeTo90", "timeTo50"];

/** The measures that tables show, the main ones first. Stored numbers that have no definition are left out. */
export function shownNames(run: Measured): string[] {
  const { omitted } = run.record.scenario;
  const storedNames = Object.keys(run.variant?.summary ?? {});
  const modelsOwnNames = Object.keys(run.record.measures ?? {});
  const mainNames = answerNames(run);
  const candidates = new Set([...mainNames, ...storedNames, ...COVERAGE_TIMES, ...modelsOwnNames]);
  return [...candidates].filter(
    (name) =>
      measureIn(run.record, name) !== undefined &&
      valueOf(run, name) !== undefined &&
      !lacksRate(run, name) &&
      (!omitted.includes(name) || mainNames.includes(name)),
  );
}

/**
 * A measure's definition (label, meaning, unit), with times in the unit of the run's clock. If the record does not
 * define the measure, its name serves as the label.
 */
export function definitionOf(
  record: Pick<RunRecord, "scenario" | "measures">,
  name: string,
): Measure {
  return measureIn(record, name) ?? { name, unit: "number", meaning: name };
}

/** The run with each time as the record stores it under its name, which may leave out the recovery from a fault. */
export function asStored(run: Measured): Measured {
  const scenario = { ...run.record.scenario, recovery: null };
  return { ...run, record: { ...run.record, scenario } };
}

/** A measure's summary over the trials, including the recovery from a fault; undefined if the run lacks the measure. */
export function valueOf(run: Measured, name: string): Summary | undefined {
  const summary = run.variant?.summary ?? {};
  const judged = judgedName(run.record.scenario, name);
  // A sweep stores no summary of a measure without values.
  if (judged !== name) return summary[judged] ?? summarize([]);
  return Object.hasOwn(summary, name) ? summary[name] : undefined;
}

export function meanOf(run: Measured, name: string): number | null {
  return valueOf(run, name)?.mean ?? null;
}

export const isWithheld = (run: Measured, name: string): boolean =>
  valueOf(run, name)?.withheld === true;

/** Whether a missing value is expected. For example, Raft elects no new leader while the old one has a majority. */
function mayBeMissing(run: Measured, name: string): boolean {
  const { otherwise, unless = "residue" } = definitionOf(run.record, name);
  // Only a measure whose event may be needless defines `otherwise`, a phrase like "no new leader is needed".
  // The event was needed after all if the measure named by `unless` reached 1 in any trial. By default, that measure is
  // the residue: the share of the nodes that were never reached.
  return otherwise !== undefined && (valueOf(run, unless)?.max ?? 0) < 1;
}

/** Whether the work that a measure times has stopped in any trial. */
export function hasStopped(run: Measured, name: string): boolean {
  const { unfinished = [] } = definitionOf(run.record, name);
  return unfinished.includes(STANDSTILL) && endsInStandstill(run);
}

export function endsInStandstill(run: Measured): boolean {
  return (meanOf(run, STANDSTILL) ?? 0) > 0;
}

/** The reasons for a missing value, with their words in a table. */
const ABSENCES = {
  interrupted: "not yet",
  withheld: NOT_MODELLED,
  /** The measured event did not have to happen: see `mayBeMissing`. */
  needless: "none",
  /** The measure needs a node to go down, and none did. */
  calm: "no crash",
  /** The measure needs a lasting crash, but the nodes came back. */
  returned: "returned",
  /** The measure does not apply to this model. */
  omitted: "–",
  /** A burst, or a fault that happens once, has only totals. */
  transient: "no rate",
  /** There was nothing to take the value from, as with a mean over no deliveries. */
  unmeasured: "no value",
  /** The memory of a user's filter could not be measured. */
  unknown: "unknown",
  /** The work that the measure times had stopped by the end of a trial. */
  stopped: "standstill",
  /** The event that the measure waits for did not happen. */
  never: "never",
  /** The round limit ended the trials first. */
  limit: "not within",
} as const;

/** Why a measure has no value in this run. */
export function absenceOf(run: Measured, name: string): keyof typeof ABSENCES {
  // `needs` says whether a node must crash or return. `never` is the phrase for an event that did not happen.
  const { needs, unit, never } = definitionOf(run.record, name);
  if (isWithheld(run, name)) return name === "filterBytesPerNode" ? "unknown" : "withheld";
  if (run.record.status === "partial") return "interrupted";
  if (totalOf(name) !== undefined && meanOf(run, totalOf(name)!) !== null) return "transient";
  if (hasStopped(run, name)) return "stopped";
  if (mayBeMissing(run, name)) return "needless";
  if (needs !== undefined && run.outage === "none") return "calm";
  if (needs === "crash" && run.outage === "returned") return "returned";
  if (run.record.scenario.omitted.includes(name)) return "omitted";
  if (name === "filterBytesPerNode") return "unknown";
  const awaitsEvent = unit === "ms" || unit === "rounds" || never !== undefined;
  if (!awaitsEvent) return "unmeasured";
  return run.limit === undefined ? "never" : "limit";
}

/**
 * Whether the measure is the time from which a condition stays true, and that condition did hold at some time.
 *
 * A condition is a state that a model waits for, such as "all nodes have one colour". It yields four measures, which
 * `condition.part` tells apart:
 * - "first": the time until it first holds. This measure has the condition's own name.
 * - "lasting": the time from which it stays true.
 * - "afterFault": the time until it holds after a fault.
 * - "lost": how often it stopped being true.
 */
function isLastingTimeOfMetCondition(run: Measured, { condition }: Measure): boolean {
  return condition?.part === "lasting" && meanOf(run, condition.name) !== null;
}

export const UNENDING = "does not end";

/** Whether a measure times a state, such as having no leader, and has no value because that state lasted. */
export function isUnending(run: Measured, name: string): boolean {
  const { unless = "", unfinished = [] } = definitionOf(run.record, name);
  return unfinished.includes(unless) && ["never", "limit"].includes(absenceOf(run, name));
}

/** The text of a table cell without a value: "never", "not within 260 s", "no crash". */
export function missingText(run: Measured, name: string): string {
  const why = absenceOf(run, name);
  if (why === "withheld") return NOT_MODELLED;
  const measure = definitionOf(run.record, name);
  // The population is what the measure is taken over, so this gives "no deliveries", for example.
  const { condition, population } = measure;
  if (why === "unmeasured" && population !== undefined) return `no ${population}`;
  if (isLastingTimeOfMetCondition(run, measure)) return "does not last";
  if (isUnending(run, name)) return UNENDING;
  // Another condition or a steady state may have ended the trial, so "never" would claim too much.
  if ((condition !== undefined || run.hasLevelledOff === true) && why === "never")
    return "not reached";
  return why === "limit" ? `${ABSENCES.limit} ${run.limit!.end}` : ABSENCES[why];
}

/**
 * Whether some trial has no value for the measure although it should have one, as when a crash is never detected.
 * False if the absence is expected, as when no node crashed in the run.
 */
export function lacks(run: Measured, name: string): boolean {
  const value = valueOf(run, name);
  if (value === undefined) return false;
  const hasNoValues = value.mean === null;
  const hasAllValues = !hasNoValues && value.count >= run.trials.length;
  if (hasAllValues) return false;
  const why = absenceOf(run, name);
  if (hasNoValues) return why === "never" || why === "limit" || why === "stopped";
  // Some trials have a value, so the others should have one too, unless the event did not have to happen.
  return why !== "needless" && why !== "transient";
}

/** "13.5 rounds", "7.9 s", "319 B/s", or why there is no value. */
export function valueText(run: Measured, name: string): string {
  const value = valueOf(run, name);
  if (value === undefined || value.mean === null) return missingText(run, name);
  const measure = definitionOf(run.record, name);
  if (isLeast(run, name)) return `at least ${unitText(measure, value.mean)}`;
  if (isMost(run, name)) return `below ${unitText(measure, Number(value.mean.toPrecision(2)))}`;
  const [meanText] = meanWords(measure, value);
  return meanText;
}

/** Whether a mean is only an upper bound, because some trial saw none of the events that it counts. */
export function isMost(run: Measured, name: string): boolean {
  const flag = upperBoundFlag(name);
  return flag !== undefined && (meanOf(run, flag) ?? 0) > 0;
}

/** For the summary of a chart, which leaves out upper bounds because they would look like measured points. */
export function boundNotes(runs: readonly Measured[], names: readonly string[]): string[] {
  const bounds = names.flatMap((name) =>
    runs.filter((run) => isMost(run, name)).map((run) => `${run.label} (${valueText(run, name)})`),
  );
  return bounds.length === 0 ? [] : [`Upper bounds are not shown: ${firstInWords(bounds)}.`];
}

/**
 * Whether the measure is the time that a write takes to spread, and a trial could not make the extra reads ("probes")
 * that time this exactly. The time is then only a lower bound.
 */
export function isUnprobed(run: Measured, name: string): boolean {
  return name.startsWith("spreadMs") && (meanOf(run, "withoutProbes") ?? 0) > 0;
}

/**
 * Whether a mean is only a lower bound, and so is shown as "at least". That applies to an unprobed time and, if the
 * round limit stopped a trial, to a time that some trials did not reach and to a total.
 */
export function isLeast(run: Measured, name: string): boolean {
  if (isUnprobed(run, name)) return meanOf(run, name) !== null;
  if (run.limit === undefined || meanOf(run, name) === null) return false;
  const { unit, total } = definitionOf(run.record, name);
  if (lacks(run, name)) return unit === "ms" || unit === "rounds";
  // A total, such as the bytes sent, would have kept growing if the trial had run to its own end.
  const couldHaveFinished = run.record.scenario.endless !== true;
  return couldHaveFinished && total === true && !isFaultMeasure(run, name);
}

/** The words for a time of 0 until a condition first holds, holds for good, or holds after a fault. */
const AT_ONCE = {
  first: "from the start",
  lasting: "throughout",
  afterFault: "at once",
};

/** "from the start", for a time of a condition that is 0 in all trials; else "". */
export function atOnceText(run: Measured, name: string): string {
  const part = definitionOf(run.record, name).condition?.part;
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
  const measure = definitionOf(run.record, name);
  const trialsNote =
    value.count < run.trials.length ? ` (${value.count} of ${run.trials.length})` : "";
  if (atOnceText(run, name) !== "") return `${atOnceText(run, name)}${trialsNote}`;
  if (isLeast(run, name) || isMost(run, name)) return `${valueText(run, name)}${trialsNote}`;
  return `${meanWithInterval(measure, value)}${trialsNote}`;
}

/** Two trials give an interval of 13 standard errors. If that reaches below the least possible value, it shows nothing. */
export function noIntervalText(value: Summary): string | undefined {
  const isUseless = value.count === 2 && possibleInterval(value, false)[0] !== value.ci95[0];
  return isUseless ? "(2 trials: too few for an interval)" : undefined;
}

/** A mean with its 95 % interval: as "± 0.8" if that is symmetric, and otherwise by its two ends. Needs a mean. */
function meanWithInterval(measure: Measure, value: Summary): string {
  const [meanText, halfWidthText] = meanWords(measure, value);
  // The reason would make a table too wide for a terminal.
  if (noIntervalText(value) !== undefined) return `${meanText} (no interval)`;
  const [low, high] = value.ci95;
  const format = formatOf(measure);
  if (isTinyShare(value.mean!, format) && low !== null && high !== null && low < high)
    return `${meanText} ${tinyShareInterval(value.mean!, low, high)}`.trim();
  // Clip the interval to the possible values. A share, for example, cannot exceed 100 %.
  const [clippedLow, clippedHigh] = possibleInterval(value, measure.unit === "share");
  const isUnclipped = clippedLow === low && clippedHigh === high;
  if (isUnclipped && isCentred(value.mean!, value.ci95))
    return halfWidthText === "" ? meanText : `${meanText} ± ${halfWidthText}`;

  const halfWidth = (high! - low!) / 2;
  const endText = (end: number | null): string => {
    // An end that was clipped to 0 or 1 is exact. Any other is rounded to the precision of the interval.
    if (end === 0 || end === 1) return formatValue(end, format);
    const [rounded] = formatRounded(end ?? 0, halfWidth, format);
    return rounded;
  };
  return `${meanText} (${endText(clippedLow)} to ${endText(clippedHigh)})`;
}

/**
 * A measure's value as a phrase: "all nodes know of a crash after 7.9 s".
 * @param isFirst whether the phrase starts a sentence, for which some measures have a separate wording
 */
export function phraseOf(run: Measured, name: string, isFirst = false): string {
  const measure = definitionOf(run.record, name);
  if (meanOf(run, name) === null) return missingPhrase(run, measure);
  const { condition } = measure;
  if (condition !== undefined && atOnceText(run, name) !== "") {
    const after = condition.part === "afterFault" ? " after a fault" : "";
    return `“${condition.meaning}” holds ${atOnceText(run, name)}${after}`;
  }
  if (isRejoin(measure) && meanOf(run, name) === 0)
    return "no live node is considered down when the fault ends";
  const { template, filler } = templateOf(run, measure, isFirst);
  // A condition's description is user text and may itself contain #, so the placeholder is the last one.
  const at = condition === undefined ? template.indexOf("#") : template.lastIndexOf("#");
  return at < 0 ? template : template.slice(0, at) + filler + template.slice(at + 1);
}

interface PhraseParts {
  /** A phrase with # in place of the value: "all nodes know of a crash after #". */
  readonly template: string;
  /** The text that replaces the #. */
  readonly filler: string;
}

function templateOf(run: Measured, measure: Measure, isFirst: boolean): PhraseParts {
  const { name, unit, condition } = measure;
  const { says: usualTemplate, leads: openingTemplate, one: singularTemplate } = measure;
  const asCoverage = name === "residue" ? residueAsCoverage(run) : undefined;
  if (asCoverage !== undefined) return asCoverage;

  const filler = valueText(run, name);
  const plainTemplate = `${labelOf(measure)}: #`;
  const isCount = condition === undefined && (unit === "number" || unit === "per hour");
  if (isCount && Number(filler) === 1)
    return { template: singularTemplate ?? plainTemplate, filler };
  const template = isFirst ? (openingTemplate ?? usualTemplate) : usualTemplate;
  return { template: template ?? plainTemplate, filler };
}

/**
 * "0 % of the nodes are not reached" is hard to read. So a residue of 0 or 1 is phrased as its opposite, the coverage:
 * "all of the nodes know" or "none of the nodes know". Undefined for any other residue.
 */
function residueAsCoverage(run: Measured): PhraseParts | undefined {
  const residue = meanOf(run, "residue");
  if (residue !== 0 && residue !== 1) return undefined;
  // A model may redefine either measure. They remain opposites only if it redefines both or neither.
  const { measures = {} } = run.record;
  if (Object.hasOwn(measures, "residue") !== Object.hasOwn(measures, "coverage")) return undefined;
  const template = definitionOf(run.record, "coverage").says;
  if (template === undefined) return undefined;
  return { template, filler: residue === 0 ? "all" : "none" };
}

/** The phrase for a measure without a value: "not all nodes learn of a crash within 260 s". */
export function missingPhrase(run: Measured, measure: Measure): string {
  const why = absenceOf(run, measure.name);
  // A label may be a plural.
  if (why === "withheld") return `the figure for the ${labelOf(measure)} is ${NOT_MODELLED}`;
  if (why === "transient") return whyNoRate(measure.name)!;
  if (why === "needless") return measure.otherwise!;
  if (why === "stopped") return phraseOf(run, STANDSTILL);
  // A main measure is omitted only if it needs a kind of fault that the run lacks, so both cases read the same.
  if (why === "calm" || why === "omitted")
    return `no node ${measure.needs === "return" ? "returns" : "crashes"}`;
  if (why === "interrupted") return "the run was interrupted before there was an answer";
  if (why === "returned") return "the nodes that went down have returned";
  if (isLastingTimeOfMetCondition(run, measure))
    return `“${measure.condition!.meaning}” does not last`;
  const noValue = `there is no ${labelOf(measure)}`;
  if (why === "unmeasured") return noValue;
  if (why === "unknown") return `the ${labelOf(measure)} is unknown`;
  const neverHappened = measure.never ?? noValue;
  return why === "limit" ? `${neverHappened} within ${run.limit!.end}` : neverHappened;
}

/**
 * A time covers only the work that finished. This describes the rest: "25 % of the writes fail". Undefined if the rest
 * is negligible.
 */
export function unfinishedText(run: Measured, name: string): string | undefined {
  if (meanOf(run, name) === null) return undefined;
  // The time's definition names the measures that give the share of unfinished work.
  const shareNames = definitionOf(run.record, name).unfinished;
  const cause = shareNames?.find(
    (each) => unfinishedShare(meanOf(run, each), definitionOf(run.record, each)) > TOLERATED_SHARE,
  );
  if (cause === undefined) return undefined;
  // Such a measure may give the finished share instead: "only 75 % of the writes succeed".
  const isFinishedShare = definitionOf(run.record, cause).better === "higher";
  return `${isFinishedShare ? "only " : ""}${phraseOf(run, cause)}`;
}

/** Whether the measure is a cost: traffic or energy. */
export function isCost({ name, unit }: Pick<Measure, "name" | "unit">): boolean {
  return ["bytes", "bytes/s", "joules"].includes(unit) || name === "messagesPerNode";
}

/** Whether the measure counts a protocol's mistakes. Only these define `none`: "without a false alarm". */
export function isFaultMeasure(run: Measured, name: string): boolean {
  return definitionOf(run.record, name).none !== undefined;
}

/** Whether a measure of mistakes has its best possible value: 0, or 1 where higher is better. */
export function isFlawless(run: Measured, name: string): boolean {
  if (!isFaultMeasure(run, name)) return false;
  const bestValue = definitionOf(run.record, name).better === "higher" ? 1 : 0;
  return meanOf(run, name) === bestValue;
}

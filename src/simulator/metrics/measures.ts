/**
 * Lists the measures of a run, and reads their values from its trials. The common measures are declared in common.ts,
 * and a model declares its own in `measures.named`.
 *
 * A "measure" is what the user sees: a name, a unit and texts, in which # stands for the value. A "metric" is a number
 * that a trial stores. A measure is either stored as it is, or converted from the metric that its `from` names.
 * A `MeasureText` is a measure without its name. Tables of them, called "texts", are keyed by the name.
 *
 * A "program" is a user's real code that runs on each node in place of a model's steps. A "TypeScript node" is one kind
 * of program. The measures of both are declared here.
 */
import type { Protocol } from "../../protocols/protocol.js";
import type { MeasureText, MeasureUnit } from "../../protocols/measure-text.js";
import type { Program } from "../../protocols/program.js";
import { DETECTOR_MEASURES } from "../../protocols/shared/detector.js";
import { isWithheldBy, type Withholding } from "../../shared/withheld.js";
import { MS_PER_HOUR } from "../../shared/units.js";
import type { Metrics } from "./counts.js";
import { COVERAGE_TIMES } from "./coverage.js";
import {
  COMMON,
  needsEventClock,
  spreadMeasures,
  type Measure,
  type MeasuredRun,
} from "./common.js";
import { faultTexts, hasFaults } from "./conditions.js";
import { healingTexts } from "./healing.js";
import { judgedName, type FaultedScenario } from "./judged.js";
import { ownValuesOf, type TimedTrial } from "./kernel-times.js";
import { kindTexts } from "./kinds.js";
import { firstTimeOf, recoveryTexts, textsUnderFault } from "./recovery.js";

/** Measures of every run, the most important first. */
export const COMMON_MEASURES: readonly Measure[] = COMMON.map(
  ({ absence: _, ...measure }) => measure,
);

/** The measures that a model declares. */
export function modelMeasures(protocol: ModelDeclaration): Measure[] {
  return toMeasures(ownTexts(protocol));
}

type ModelDeclaration = Pick<Protocol, "measures" | "kinds" | "program" | "built">;

/** The measures of programs. Their message counts cover all messages, since the engine cannot tell which carry news. */
export const PROGRAM_TEXTS: Readonly<Record<string, MeasureText>> = {
  messagesPerNode: {
    label: "messages per node",
    says: "# messages per node",
    total: true,
    unit: "number",
    better: "lower",
    meaning: "messages that a node sends",
  },
  messages: { unit: "number", total: true, meaning: "total messages sent" },
  lost: { unit: "number", total: true, meaning: "total messages lost" },
  diedNodes: {
    label: "nodes that die",
    says: "# nodes die unexpectedly",
    none: "in which no node dies unexpectedly",
    unit: "number",
    better: "lower",
    meaning: "nodes that died from an error in their own program",
  },
};

/** What a program costs to run. CPU time varies between runs, so a trial stores it outside its metrics. */
export const NODE_TEXTS = {
  cpuMsPerNode: {
    label: "processor time per node",
    says: "# of processor time per node",
    total: true,
    unit: "ms",
    better: "lower",
    meaning:
      "that this machine's processor took per node in a trial, including start-up and simulator overhead",
  },
  workPerNode: {
    label: "blocks of code per node",
    says: "# blocks of code per node",
    total: true,
    unit: "number",
    better: "lower",
    meaning: "blocks of code that a node runs in a trial",
  },
} as const satisfies Record<string, MeasureText>;

/** Exact counts of TypeScript nodes. Their `bytesPerNode` adds an estimate of headers and acknowledgements. */
const SOCKET_TEXTS = {
  payloadBytesPerNode: {
    label: "payload per node",
    says: "# of payload per node",
    total: true,
    unit: "bytes",
    better: "lower",
    meaning:
      "that a node sends in a trial, counted exactly; traffic also includes estimated headers and acknowledgements",
  },
  writesPerNode: {
    label: "writes per node",
    says: "# writes per node",
    total: true,
    unit: "number",
    better: "lower",
    meaning: "socket write system calls per node in a trial",
  },
} as const satisfies Record<string, MeasureText>;

/** The measures that apply to a program. Only a TypeScript node has `declared`, the content of its declaration. */
function programTexts({
  declared,
  watch: profiling,
}: Program): Readonly<Record<string, MeasureText>> {
  const isTypeScriptNode = declared !== undefined;
  const texts = { ...PROGRAM_TEXTS };
  if (isTypeScriptNode) Object.assign(texts, SOCKET_TEXTS);
  // CPU time is not reported in a profiled run, because counting and sampling slow the code down.
  if (isTypeScriptNode && profiling === undefined) texts["cpuMsPerNode"] = NODE_TEXTS.cpuMsPerNode;
  if (profiling === "count") texts["workPerNode"] = NODE_TEXTS.workPerNode;
  return texts;
}

/** The texts of all measures that belong to this model rather than to every run. */
function ownTexts({
  measures,
  kinds = {},
  program,
  built,
}: ModelDeclaration): Readonly<Record<string, MeasureText>> {
  const ofProgram = program === undefined ? {} : programTexts(program);
  return {
    ...measures?.named,
    ...kindTexts(kinds, built === undefined && program === undefined),
    ...ofProgram,
  };
}

/** For each unit: the words that come before a measure's meaning, and the unit in which values are given. */
const UNIT_WORDS: Readonly<Record<MeasureUnit, { prefix: string; shownUnit: string }>> = {
  time: { prefix: "time ", shownUnit: "ms or rounds" },
  ms: { prefix: "time ", shownUnit: "ms" },
  ns: { prefix: "time ", shownUnit: "ns" },
  rounds: { prefix: "rounds ", shownUnit: "rounds" },
  share: { prefix: "", shownUnit: "share" },
  bytes: { prefix: "bytes ", shownUnit: "bytes" },
  "bytes/s": { prefix: "bytes a second ", shownUnit: "bytes/s" },
  "per hour": { prefix: "times an hour ", shownUnit: "per hour" },
  "per second": { prefix: "", shownUnit: "per second" },
  joules: { prefix: "joules ", shownUnit: "J" },
  number: { prefix: "", shownUnit: "number" },
};

/** Describes a measure, as in "time from a crash until all nodes know of it". */
export function measurePhrase({ unit, meaning }: Pick<Measure, "unit" | "meaning">): string {
  return `${UNIT_WORDS[unit].prefix}${meaning}`;
}

/** Like `measurePhrase`, followed by the unit and direction: "… (ms or rounds, lower is better)". */
export function measureLine(measure: Measure): string {
  const direction = measure.better === undefined ? "" : `, ${measure.better} is better`;
  return `${measurePhrase(measure)} (${UNIT_WORDS[measure.unit].shownUnit}${direction})`;
}

/**
 * The measures whose descriptions a record must store, because they depend on the run: the model's own measures, those
 * of single faults (such as doneAfterFault2), and the measures of coverage in the model's wording.
 */
export function recordedMeasures(run: MeasuredRun): Measure[] {
  // A model may say that covered nodes "have all entries", for example, instead of "know".
  const reached = run.protocol.measures?.reached;
  const present = [
    ...toMeasures({ ...ownTexts(run.protocol), ...healingTexts(run) }),
    ...toMeasures(faultTexts(run)),
    ...(reached === undefined ? [] : spreadMeasures(reached)),
  ].filter(({ name }) => whyAbsent(name, run) === undefined);
  return [...present, ...toMeasures(recoveryTexts(run))];
}

/** The measures to list for a protocol, or those of all protocols, with the times that a fault adds. */
export function listedMeasures(protocol?: Protocol): Measure[] {
  const measures = protocol === undefined ? COMMON_MEASURES : modelMeasures(protocol);
  const times = measures.filter(({ name }) =>
    protocol === undefined ? name.startsWith("timeTo") : protocol.measures?.coverageTimes?.[name],
  );
  return [...measures, ...times.flatMap((time) => toMeasures(textsUnderFault(time.name, time)))];
}

/** A measure with the unit that it has on a clock: a time is in ms or in rounds. */
export function onClock(measure: Measure, clock: "round" | "event"): Measure {
  // A measure in ms may come from a metric that counts the clock's ticks or steps. On a round clock, those are rounds.
  const isFromTicksOrSteps = measure.unit === "ms" && countedIn(measure.from ?? "") !== undefined;
  if (measure.unit !== "time" && !isFromTicksOrSteps) return measure;
  return { ...measure, unit: clock === "event" ? "ms" : "rounds" };
}

/** A run's measures, with the model's own first, each in the unit of the run's clock. */
export function measuresOf(run: MeasuredRun): Measure[] {
  // `own` may include common measures in the model's wording. Each replaces the common one, at its place in the list.
  const own = recordedMeasures(run);
  const isCommon = ({ name }: Measure): boolean => COMMON.some((measure) => measure.name === name);
  const inOwnWording = (measure: Measure): Measure =>
    own.find(({ name }) => name === measure.name) ?? measure;
  const common = COMMON_MEASURES.filter(({ name }) => whyAbsent(name, run) === undefined);
  const all = [...own.filter((measure) => !isCommon(measure)), ...common.map(inOwnWording)];
  return all.map((measure) => onClock(measure, run.clock.kind));
}

const NEEDS_FAULT =
  "requires a fault that begins or ends during the trial (--crash 10%@5s, --partition)";

/**
 * Reason why a run cannot have a measure, as the end of a sentence that begins with the measure's name; undefined where
 * it can. Such goals are refused before the first trial.
 */
export function whyAbsent(name: string, run: MeasuredRun): string | undefined {
  const { protocol, clock, network } = run;
  const own = healingTexts(run)[name] ?? ownTexts(protocol)[name] ?? faultTexts(run)[name];
  if (own === undefined) {
    // A common measure has its own rule, `absence`, which returns the reason.
    const common = COMMON.find((measure) => measure.name === name);
    if (common !== undefined) return common.absence?.(run);
    if (Object.hasOwn(recoveryTexts(run), name)) return undefined;
    const needsFault = firstTimeOf(name) !== name && !hasFaults(run);
    return needsFault ? NEEDS_FAULT : `is not a measure of ${protocol.id}`;
  }
  if (own.unit === "per hour" && clock.kind !== "event") return needsEventClock(run);
  const isRecoveryTime = own.condition?.part === "afterFault";
  if (isRecoveryTime && !hasFaults(run)) return NEEDS_FAULT;
  const { outages = [], churn } = network.environment ?? {};
  const hasNoCrashes = outages.length === 0 && churn === undefined;
  // `needs` is "crash" or "return", and a node must crash for either.
  const needsCrash = own.needs !== undefined;
  if (!needsCrash || !hasNoCrashes) return undefined;
  return name === "rejoin"
    ? "requires a fault that ends (--crash 1@10s..20s, --partition 0..1@10s..60s)"
    : "requires a node that crashes (--crash)";
}

/** Data of a finished or stored trial. */
export interface MeasuredTrial extends TimedTrial, Pick<Withholding, "unsure"> {
  /**
   * To save memory, a failure detector's model follows only a sample of the nodes, the "tracked" nodes. This is true if
   * an alarm about one of them is weighted by the number of nodes that it represents. Old records have no weights.
   */
  readonly isWeighted?: boolean;
  readonly metrics: Metrics;
  readonly series: {
    readonly time: readonly number[];
    readonly measures?: Readonly<Record<string, readonly (number | null)[]>> | undefined;
  };
}

export interface TrialSetting {
  readonly clock: { readonly kind: "round" | "event"; readonly tickMs: number };
  readonly parameters: Readonly<Record<string, unknown>>;
}

/** Gives the times to coverage, and the measures that the trial does not already store under their own names. */
export function namedMetrics(
  measures: readonly Measure[],
  trial: MeasuredTrial,
  setting: TrialSetting,
): Metrics {
  const own = ownValuesOf(trial);
  const isStored = (name: string): boolean =>
    Object.hasOwn(own, name) || Object.hasOwn(trial.metrics, name);
  const missing = measures.filter(({ name }) => COVERAGE_TIMES.includes(name) || !isStored(name));
  return Object.fromEntries(missing.map((each) => [each.name, valueOf(each, trial, setting)]));
}

/**
 * One measure of one trial; null where the trial does not have it. The value is the first of these that applies:
 * 1. a metric of the same name;
 * 2. a field of the trial itself, such as `rounds` or a kernel's time;
 * 3. the metric `from`, converted to the measure's unit.
 */
export function valueOf(
  { name, unit, from = name }: Measure,
  trial: MeasuredTrial,
  setting: TrialSetting,
): number | null {
  const { metrics } = trial;
  if (Object.hasOwn(metrics, name)) return metrics[name]!;
  const own = ownValuesOf(trial);
  if (Object.hasOwn(own, name)) return own[name]!;
  return convertMetric(from, unit, trial, setting);
}

/** Converts the metric `from` to the unit of a measure: ticks or steps to ms, and a count to an hourly rate. */
function convertMetric(
  from: string,
  unit: MeasureUnit,
  trial: MeasuredTrial,
  { clock, parameters }: TrialSetting,
): number | null {
  const value = trial.metrics[from] ?? null;
  if (value === null) return null;
  if (clock.kind === "event" && (unit === "time" || unit === "ms")) {
    if (countedIn(from) === "ticks") return value * clock.tickMs;
    if (countedIn(from) === "steps") return value * stepMs(trial.series.time);
  }
  if (unit === "per hour") {
    const hours = trackedUptimeHours(trial, trackedCount({ parameters }));
    return hours > 0 ? value / hours : null;
  }
  return value;
}

/**
 * Reads the unit of a metric from a word in its name, as in "decisionTicksP99". A tick is the clock's smallest unit,
 * and a step is the interval at which a trial samples its series.
 */
export function countedIn(from: string): "ticks" | "steps" | undefined {
  if (/Ticks(?=$|[A-Z])/.test(from)) return "ticks";
  return /Steps(?=$|[A-Z])/.test(from) ? "steps" : undefined;
}

/** Simulated time of a step of an event clock's series. */
function stepMs([firstMs = 0, secondMs = firstMs]: readonly number[]): number {
  return secondMs - firstMs;
}

/** Depending on the model, either parameter gives the number of tracked nodes. */
export function trackedCount({ parameters }: Pick<TrialSetting, "parameters">): number {
  return Number(parameters["subjects"] ?? parameters["writers"]);
}

/** The total uptime of the tracked nodes, in hours. It is the denominator of hourly rates such as false alarms. */
export function trackedUptimeHours(
  { series: { time, measures }, isWeighted }: Pick<MeasuredTrial, "series" | "isWeighted">,
  tracked: number,
  afterStep = 0,
): number {
  // For each step: how many tracked nodes are down, and how many nodes of the whole cluster are live.
  const down = measures?.["subjectsDown"] ?? [];
  const live = isWeighted === true ? measures?.["live"] : undefined;
  let ms = 0;
  for (let step = afterStep + 1; step < time.length; step++) {
    // Without weights, count the tracked nodes that are up. With weights they stand for the whole cluster, so if 90 %
    // of its initial nodes are live, then 90 % of the tracked nodes count as up.
    const up =
      live === undefined ? tracked - (down[step] ?? 0) : (tracked * live[step]!) / live[0]!;
    ms += (time[step]! - time[step - 1]!) * up;
  }
  return ms / MS_PER_HOUR;
}

const toMeasures = (texts: Readonly<Record<string, MeasureText>>): Measure[] =>
  Object.entries(texts).map(([name, text]) => ({ name, ...text }));

/** Measures that do not depend on the model: those of every run and of every detector. */
export const SHARED_MEASURES: ReadonlyMap<string, Measure> = new Map(
  [...COMMON_MEASURES, ...toMeasures(DETECTOR_MEASURES)].map((measure) => [measure.name, measure]),
);

/** The part of a run's record from which measures are read. */
export interface MeasuredRecord {
  readonly scenario: TrialSetting & FaultedScenario;
  /** One arm for each backend that ran. */
  readonly arms: readonly { readonly trials: readonly MeasuredTrial[] }[];
}

/**
 * The value of a measure for each trial of a record, in the order of the seeds. It is null where the event did not
 * happen, such as a crash that not all nodes noticed. Both backends have the same values, so the first backend with
 * trials is used. Times are in ms on an event clock and in rounds on a round clock.
 */
export function measureValues(record: MeasuredRecord, measure: Measure): (number | null)[] {
  const { trials } = record.arms.find((arm) => arm.trials.length > 0) ?? { trials: [] };
  const judged = { ...measure, name: judgedName(record.scenario, measure.name) };
  if (isWithheldBy(trials, judged.name)) return trials.map(() => null);
  return trials.map((trial) => valueOf(judged, trial, record.scenario));
}

/** The simulated hours of a trial in which a rare event could have happened. */
export function hoursOf({ clock }: Pick<TrialSetting, "clock">, trial: MeasuredTrial): number {
  if (clock.kind !== "event") return 0;
  return trial.metrics["alarmHours"] ?? (trial.series.time.at(-1) ?? 0) / MS_PER_HOUR;
}

/**
 * The measures of a run, each with one name, its unit and its meaning. `hearsay list measures`, goals, answers and
 * pages use them. Measures of every run are declared in common.ts; those of a model are declared in its folder
 * (Measures.named).
 */
import type { Protocol } from "../../protocols/protocol.js";
import type { MeasureText, MeasureUnit } from "../../protocols/measure-text.js";
import type { Program } from "../../protocols/program.js";
import { DETECTOR_MEASURES } from "../../protocols/shared/detector.js";
import type { Metrics } from "./counts.js";
import {
  COMMON,
  onEventClock,
  spreadMeasures,
  STORED_TIMES,
  type Measure,
  type MeasuredRun,
} from "./common.js";
import { faultTexts, hasFaults } from "./conditions.js";
import { kindTexts } from "./kinds.js";

/** Measures of every run, the most important first. */
export const COMMON_MEASURES: readonly Measure[] = COMMON.map(
  ({ absence: _, ...measure }) => measure,
);

/** The measures that a model declares. */
export function modelMeasures(protocol: ModelDeclaration): Measure[] {
  return toMeasures(ownTexts(protocol));
}

type ModelDeclaration = Pick<Protocol, "measures" | "kinds" | "program">;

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

/** CPU time varies between runs, so a trial stores it outside its metrics, like `elapsedMs`. */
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

/** The measures of a program. `declared` is set only for a TypeScript node, and `watch` only in a profiled run. */
function programTexts({ declared, watch }: Program): Readonly<Record<string, MeasureText>> {
  const { cpuMsPerNode, workPerNode } = NODE_TEXTS;
  return {
    ...PROGRAM_TEXTS,
    ...(declared !== undefined && SOCKET_TEXTS),
    // CPU time is not reported in a profiled run, because counting and sampling slow the code down.
    ...(declared !== undefined && watch === undefined && { cpuMsPerNode }),
    ...(watch === "count" && { workPerNode }),
  };
}

/** The texts of all measures that belong to this model rather than to every run. */
function ownTexts({
  measures,
  kinds = {},
  program,
}: ModelDeclaration): Readonly<Record<string, MeasureText>> {
  const ofProgram = program === undefined ? {} : programTexts(program);
  return { ...measures?.named, ...kindTexts(kinds), ...ofProgram };
}

/** For each unit: the words that come before a measure's meaning, and the unit in which values are given. */
const UNIT_WORDS: Readonly<Record<MeasureUnit, readonly [thing: string, unit: string]>> = {
  time: ["time ", "ms or rounds"],
  ms: ["time ", "ms"],
  ns: ["time ", "ns"],
  rounds: ["rounds ", "rounds"],
  share: ["", "share"],
  bytes: ["bytes ", "bytes"],
  "bytes/s": ["bytes a second ", "bytes/s"],
  "per hour": ["times an hour ", "per hour"],
  "per second": ["", "per second"],
  joules: ["joules ", "J"],
  number: ["", "number"],
};

/** Describes a measure, as in "time from a crash until all nodes know of it". */
export function measurePhrase({ unit, meaning }: Pick<Measure, "unit" | "meaning">): string {
  const [leadingWords] = UNIT_WORDS[unit];
  return `${leadingWords}${meaning}`;
}

/** Like `measurePhrase`, followed by the unit and direction: "… (ms or rounds, lower is better)". */
export function measureLine(measure: Measure): string {
  const direction = measure.better === undefined ? "" : `, ${measure.better} is better`;
  return `${measurePhrase(measure)} (${UNIT_WORDS[measure.unit][1]}${direction})`;
}

/**
 * Descriptions that a record must store because only the model knows them: its own measures, and
 * its wording for coverage.
 */
export function recordedMeasures(run: MeasuredRun): Measure[] {
  // The model's own wording for coverage, if it has one.
  const reached = run.protocol.measures?.reached;
  return [
    ...modelMeasures(run.protocol),
    ...toMeasures(faultTexts(run)),
    ...(reached === undefined ? [] : spreadMeasures(reached)),
  ].filter(({ name }) => whyAbsent(name, run) === undefined);
}

/** A measure with the unit that it has on a clock: a time is in ms or in rounds. */
export function onClock(measure: Measure, clock: "round" | "event"): Measure {
  // On a round clock, ticks and steps cannot be converted to milliseconds.
  const isFromTicksOrSteps = measure.unit === "ms" && countedIn(measure.from ?? "") !== undefined;
  return measure.unit === "time" || isFromTicksOrSteps
    ? { ...measure, unit: clock === "event" ? "ms" : "rounds" }
    : measure;
}

/** A run's measures, with the model's own first, each in the unit of the run's clock. */
export function measuresOf(run: MeasuredRun): Measure[] {
  // `own` may include common measures in the model's wording. Each replaces the common one, at its place in the list.
  const own = recordedMeasures(run);
  const isCommon = ({ name }: Measure): boolean => COMMON.some((measure) => measure.name === name);
  const common = COMMON_MEASURES.filter(({ name }) => whyAbsent(name, run) === undefined).map(
    (measure) => own.find(({ name }) => name === measure.name) ?? measure,
  );
  return [...own.filter((measure) => !isCommon(measure)), ...common].map((measure) =>
    onClock(measure, run.clock.kind),
  );
}

/**
 * Reason why a run cannot have a measure, as the end of a sentence that begins with the measure's name; undefined where
 * it can. Such goals are refused before the first trial.
 */
export function whyAbsent(name: string, run: MeasuredRun): string | undefined {
  const { protocol, clock, network } = run;
  const own = ownTexts(protocol)[name] ?? faultTexts(run)[name];
  if (own === undefined) {
    // A common measure has its own rule, `absence`, which returns the reason.
    const common = COMMON.find((measure) => measure.name === name);
    return common === undefined ? `is not a measure of ${protocol.id}` : common.absence?.(run);
  }
  if (own.unit === "per hour" && clock.kind !== "event") return onEventClock(run);
  if (own.condition?.part === "afterFault" && !hasFaults(run))
    return "requires a fault that begins or ends during the trial (--crash 10%@5s, --partition)";
  const { outages = [], churn } = network.environment ?? {};
  const hasNoCrashes = outages.length === 0 && churn === undefined;
  // `needs` is "crash" or "return", and a node must crash for either.
  const needsCrash = own.needs !== undefined;
  return needsCrash && hasNoCrashes ? "requires a node that crashes (--crash)" : undefined;
}

/** Data of a finished or stored trial. */
export interface MeasuredTrial {
  /**
   * Whether each alarm is weighted by the number of nodes that its tracked node represents. Old records have no
   * weights.
   */
  readonly isWeighted?: boolean;
  readonly rounds: number;
  readonly elapsedMs: number;
  readonly nsPerNodeRound: number;
  readonly cpuMsPerNode?: number | undefined;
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

const MS_PER_HOUR = 3_600_000;

/** Computes the values of the measures that the trial does not already store under their own names. */
export function namedMetrics(
  measures: readonly Measure[],
  trial: MeasuredTrial,
  setting: TrialSetting,
): Metrics {
  const entries = measures.flatMap((measure) =>
    Object.hasOwn(trial, measure.name) || Object.hasOwn(trial.metrics, measure.name)
      ? []
      : [[measure.name, valueOf(measure, trial, setting)] as const],
  );
  return Object.fromEntries(entries);
}

/**
 * One measure of one trial; null where the trial does not have it. It is either stored directly, or derived from the
 * metric `from` by converting ticks or steps to ms, or a count to an hourly rate.
 */
export function valueOf(
  { name, unit, from = name }: Measure,
  trial: MeasuredTrial,
  { clock, parameters }: TrialSetting,
): number | null {
  const { metrics, series } = trial;
  if (Object.hasOwn(metrics, name)) return metrics[name]!;
  if (name === "rounds" || name === "elapsedMs" || name === "nsPerNodeRound") return trial[name];
  if (name === "cpuMsPerNode") return trial[name] ?? null;
  const storedName = storedTime(name, clock.kind);
  if (storedName !== undefined) return metrics[storedName] ?? null;
  const value = metrics[from] ?? null;
  if (value === null) return null;
  if (clock.kind === "event" && (unit === "time" || unit === "ms")) {
    if (countedIn(from) === "ticks") return value * clock.tickMs;
    if (countedIn(from) === "steps") return value * stepMs(series.time);
  }
  if (unit === "per hour") {
    // Depending on the model, either parameter gives the number of tracked nodes.
    const trackedNodes = Number(parameters["subjects"] ?? parameters["writers"]);
    const hours = trackedUptimeHours(trial, trackedNodes);
    return hours > 0 ? value / hours : null;
  }
  return value;
}

/**
 * The metric that stores a time on this clock: "roundsTo99" for the measure timeTo99 on a round clock. Each stored
 * time names its measure in `standsFor`. Undefined for a measure that is not such a time.
 */
export function storedTime(name: string, clock: "round" | "event"): string | undefined {
  const unit = clock === "round" ? "rounds" : "ms";
  return STORED_TIMES.find((each) => each.standsFor === name && each.unit === unit)?.name;
}

/** Infers from a source metric's name whether it counts ticks or steps; see `MeasureText.from`. */
export function countedIn(from: string): "ticks" | "steps" | undefined {
  if (/Ticks(?=$|[A-Z])/.test(from)) return "ticks";
  return /Steps(?=$|[A-Z])/.test(from) ? "steps" : undefined;
}

/** Simulated time of a step of an event clock's series. */
function stepMs([firstMs = 0, secondMs = firstMs]: readonly number[]): number {
  return secondMs - firstMs;
}

/**
 * The total uptime of the tracked nodes, in hours. It is the denominator of hourly rates such as false alarms.
 * @param subjects the number of tracked nodes: the sample of nodes whose state the model follows
 */
function trackedUptimeHours(
  { series: { time, measures }, isWeighted }: MeasuredTrial,
  subjects: number,
): number {
  const down = measures?.["subjectsDown"] ?? [];
  const live = isWeighted === true ? measures?.["live"] : undefined;
  let ms = 0;
  for (let step = 1; step < time.length; step++) {
    // Weighted tracked nodes have the same share of uptime as the whole cluster.
    const up =
      live === undefined ? subjects - (down[step] ?? 0) : (subjects * live[step]!) / live[0]!;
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
  readonly scenario: TrialSetting;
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
  return trials.map((trial) => valueOf(measure, trial, record.scenario));
}

/** Simulated hours of each trial, in which an event could have happened. */
export function simulatedHours({ arms, scenario }: MeasuredRecord): number[] {
  const { trials } = arms.find((arm) => arm.trials.length > 0) ?? { trials: [] };
  return trials.map(({ series }) =>
    scenario.clock.kind === "event" ? (series.time.at(-1) ?? 0) / MS_PER_HOUR : 0,
  );
}

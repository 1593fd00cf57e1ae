/**
 * Fills in the defaults that a model's `measuredAs` implies: the measures, the headline measures (`answer`), and when a
 * trial ends. A model may add measures of its own: `counts` (events), `gauges` (a value per node, combined over the
 * nodes) and `until` (conditions whose time is measured).
 *
 * The defaults are "entries": properties of the object with which a protocol is declared.
 */
import { meantName } from "../shared/check.js";
import type { Condition, Measured, Model, State } from "./model.js";
import { COUNTED_KINDS } from "./protocol.js";
import type { Measures } from "./protocol.js";
import type { Answers, MeasureText } from "./measure-text.js";
import type { ParameterSpec, Parameters, Protocol } from "./protocol.js";
import { tolerance } from "./shared/aggregation.js";
import { DETECTOR_ANSWERS, ESTIMATE_ANSWERS, RUMOR_ANSWERS } from "./shared/answers.js";
import { conditionAnswers, withConditions, type Conditions } from "./shared/conditions.js";
import { detectorFields, detectorLength, detectorMeasures, subjects } from "./shared/detector.js";
import { GATHERED, gathered, isGathered, sampleName } from "./shared/gathered.js";
import { f64s, finiteOrNull, lastOf, sums } from "./shared/measure.js";
import { COVERAGE_MEASURES, ELECTION_ANSWERS } from "./shared/offered.js";
import { ELECTION_MEASURES, ESTIMATE_MEASURES } from "./shared/offered.js";
import { rumorFields } from "./shared/rumor.js";

export interface Defaults extends Partial<Protocol> {
  readonly model: Model;
  readonly parameters: Readonly<Record<string, ParameterSpec>>;
  readonly fields: Protocol["fields"];
}

/** The parts of a declaration that the defaults read. */
interface Declared extends Pick<Partial<Protocol>, "periodMs" | "bitRounds"> {
  readonly parameters: Readonly<Record<string, { readonly unit?: string }>>;
}

/** The default period of an event clock. */
const PERIOD_MS = 200;

/**
 * The entries of a model that has timers. Timers require the event clock. One may still be pending when no messages
 * are sent, so the trial goes on through silence (`rests`). `timerTicks`, the longest delay of a timer, is only an
 * initial estimate for sizing the mailboxes.
 */
const WITH_TIMERS: Partial<Protocol> = {
  clocks: ["event"],
  rests: () => true,
  timerTicks: ({ ticksPerMs }) => 10_000 * ticksPerMs,
};

/** The default entries of a declaration, and its model extended with the state that the measures need. */
export function measuredDefaults(model: Model, declared: Declared): Defaults {
  const { measuredAs = "rumor", timers = {} } = model;
  const standard = standardDefaults(measuredAs, declared);
  const defaults = applyConditions(applyCountsAndGauges(standard, model), model, declared);
  return {
    parameters: {},
    fields: () => [],
    timesInMs: true,
    ...defaults,
    ...(Object.keys(timers).length > 0 ? WITH_TIMERS : {}),
    ...kindNames(model, declared),
    model: withMeasuringState(model, declared),
  };
}

/** The entries that each value of `measuredAs` stands for. */
function standardDefaults(
  measuredAs: NonNullable<Model["measuredAs"]>,
  declared: Declared,
): Partial<Protocol> {
  const choices = {
    rumor: { fields: rumorFields, answer: RUMOR_ANSWERS },
    detector: {
      ...endlessDefaults(declared),
      parameters: { subjects },
      fields: detectorFields,
      measures: detectorMeasures(),
      answer: DETECTOR_ANSWERS,
    },
    election: {
      ...endlessDefaults(declared),
      measures: ELECTION_MEASURES,
      answer: ELECTION_ANSWERS,
    },
    estimate: { parameters: { tolerance }, measures: ESTIMATE_MEASURES, answer: ESTIMATE_ANSWERS },
    own: { ...endlessDefaults(declared), measures: COVERAGE_MEASURES },
  } satisfies Record<typeof measuredAs, Partial<Protocol>>;
  if (Object.hasOwn(choices, measuredAs)) return choices[measuredAs];
  const names = Object.keys(choices);
  throw new Error(
    `measuredAs must be one of ${names.join(", ")}, got ${measuredAs}${meantName(String(measuredAs), names)}`,
  );
}

/**
 * The entries of an "endless" model, which has no natural end, such as a failure detector. Its trials last a fixed
 * number of periods: at least 60, and at least three times the sum of its parameters in ms, such as timeouts. The
 * same time is allowed for the nodes to settle after a fault.
 */
function endlessDefaults({ parameters, periodMs }: Declared): Partial<Protocol> {
  const msParameters = Object.keys(parameters).filter((name) => parameters[name]!.unit === "ms");
  const periods = (values: Parameters, msPerPeriod: number): number => {
    const totalMs = msParameters.reduce((sum, name) => sum + values[name]!, 0);
    return Math.max(detectorLength(), (3 * totalMs) / msPerPeriod);
  };
  return {
    endless: true,
    length: (values) => Math.ceil(periods(values, periodMs?.(values) ?? PERIOD_MS)),
    timing: { settles: (run) => periods(run.parameters, run.periodMs) },
  };
}

/** Names the model's messages and timers, so that the engine counts messages by kind. Empty where it cannot. */
function kindNames(model: Model, declared: Declared): Partial<Protocol> {
  const { messages = {}, timers = {} } = model;
  const kinds = Object.keys(messages).map((name) => [name, `${name} messages`] as const);
  if (kinds.length > COUNTED_KINDS) return {};
  // `numbers` are the model's own ids for the kinds, and `bitRounds` is the fast path on bit sets.
  const hasOwnNumbersOrFastPath = (model.numbers ?? declared.bitRounds) !== undefined;
  if (hasOwnNumbersOrFastPath) return {};
  return { kinds: Object.fromEntries(kinds), timers: Object.keys(timers) };
}

/** Adds what measuring stores: some values in each node, and a counter ("tally") for each of the model's counts. */
function withMeasuringState(model: Model, declared: Declared): Model {
  const extended = { ...model, node: { ...model.node, ...measuringNodeState(model, declared) } };
  const { counts = {} } = model;
  const countNames = Object.keys(counts);
  if (countNames.length === 0) return extended;
  return { ...extended, tallies: { ...model.tallies, ownCounts: f64s(countNames) } };
}

/**
 * The values to add to each node, with their types. In a type, `?` allows null, `durable` survives a restart, and
 * `scratch` keeps the value out of the digest of the trial's final state.
 */
function measuringNodeState(model: Model, declared: Declared): State {
  const { measuredAs, gauges = {} } = model;
  const state: Record<string, string> = {};
  const hasOwnState = (model.node ?? model.timers ?? model.link ?? model.groups) !== undefined;
  const isPlainPushPull = declared.bitRounds !== undefined && !hasOwnState;
  // The tick at which the node started. Plain push and pull nodes omit it, which saves memory in the largest runs.
  if (!isPlainPushPull) state["startedAt"] = "u32? scratch";
  // One bit for each monitored node ("subject"): whether this node last believed it to be down.
  if (measuredAs === "detector") state["lastVerdicts"] = "bits[subjects] scratch";
  // A "gathered" gauge, such as a median, needs the values of all nodes at once, so each node stores its value.
  for (const [name, given] of Object.entries(gauges)) {
    if (isGathered(aggregationOf(name, given))) state[sampleName(name)] = "f64 durable scratch";
  }
  return state;
}

/** Applies a model's `until` conditions: their measures lead the headline measures, and trials wait until they hold. */
function applyConditions(
  defaults: Partial<Protocol>,
  model: Model,
  declared: Declared,
): Partial<Protocol> {
  const conditions = conditionsOf(model);
  if (Object.keys(conditions).length === 0) return defaults;
  const parameterNames = Object.keys({ ...defaults.parameters, ...declared.parameters });
  const base = {
    ...(defaults.measures ?? COVERAGE_MEASURES),
    // A model that is measured as "own" spreads no rumor, so its coverage (the share of informed nodes) means nothing.
    ...(model.measuredAs === "own" && { spreadsNothing: true }),
  };
  const measures = withConditions(base, conditions, parameterNames);
  const answer = answerWithConditions(defaults, conditions);
  const conditionsEndTrial = measures.endsWhenAnswered === true;
  if (!conditionsEndTrial) return { ...defaults, measures, answer };
  // The trial no longer has a fixed length.
  const { length: _length, ...withoutLength } = defaults;
  // A fault may break a condition only after a timeout. So the trial `waits` for the nodes to settle after each fault,
  // for as long as an endless one would.
  const timing = { ...endlessDefaults(declared).timing, waits: true };
  const ending = { ...withoutLength, measures, answer, timing };
  if (defaults.endless !== true) return ending;
  // A model that was endless now ends, but still goes on after a step without messages (`rests`).
  return { ...ending, endless: false, rests: () => true };
}

/** Validates a model's `until` conditions, and fills in the default for whether each one ends the trial. */
function conditionsOf({ until = {}, measuredAs }: Model): Conditions {
  if (typeof until !== "object" || Array.isArray(until))
    throw new Error('until must name its conditions, as in until: { done: "all nodes are red" }');
  const ends = measuredAs !== "detector" && measuredAs !== "election";
  const entries = Object.entries(until).map(([name, given]): [string, Condition] => {
    if (typeof given === "string") return [name, { meaning: given, ends }];
    if (typeof given === "object") return [name, { ends, ...given }];
    throw new Error(`until.${name} must be a string or { meaning, when }, got a ${typeof given}`);
  });
  return Object.fromEntries(entries);
}

/**
 * Puts the conditions' measures first in each list of headline measures. `Answers` has a list for each kind of failure,
 * the list `calm` for trials without one, and the flag `spreads`.
 */
function answerWithConditions(defaults: Partial<Protocol>, conditions: Conditions): Answers {
  const { spreads: _, ...lists } = (defaults.answer ?? { calm: ["bytesPerNode"] }) as Answers;
  const conditionMeasures = conditionAnswers(conditions);
  return {
    ...Object.fromEntries(
      Object.entries(lists).map(([failure, list]) => [failure, [...conditionMeasures, ...list]]),
    ),
    // Reports show how coverage grows, unless the model is endless.
    spreads: defaults.endless !== true,
  } as Answers;
}

function applyCountsAndGauges(defaults: Partial<Protocol>, model: Model): Partial<Protocol> {
  if (Object.keys({ ...model.counts, ...model.gauges }).length === 0) return defaults;
  const measures = withCountsAndGauges(defaults.measures ?? COVERAGE_MEASURES, model);
  return { ...defaults, measures };
}

/**
 * Extends the standard measures in `base` with the model's counts and gauges. A "cell" is a number that the engine
 * accumulates over the nodes. `derive` turns the cells into one sample of named values, and `summary` turns a trial's
 * samples into its measures. The cells are, in order:
 *
 *     those of `base` | upNodes, the divisor of means | one per count | one per gauge
 */
function withCountsAndGauges(base: Measures, { counts = {}, gauges = {} }: Model): Measures {
  const gaugeList = Object.entries(gauges).map(([name, given]) => ({
    name,
    given,
    aggregation: aggregationOf(name, given),
  }));
  const names = [...Object.keys(counts), ...Object.keys(gauges)];
  checkNamesUnused(base, names);
  const means = gaugeList
    .filter(({ aggregation }) => aggregation === "mean")
    .map(({ name }) => name);
  const countTexts = Object.entries(counts).map(
    ([name, given]) => [name, textOf(given, { total: true })] as const,
  );
  const gaugeTexts = gaugeList.map(({ name, given, aggregation }) => {
    // "commonest" is the share of the nodes that have the most frequent value.
    const unit = aggregation === "commonest" ? "share" : "number";
    return [name, textOf(given, { signed: true, unit })] as const;
  });
  const gaugeCells = gaugeList.map(({ name, aggregation }) => {
    const combine = aggregation === "min" || aggregation === "max" ? aggregation : "sum";
    return { name, combine } as const;
  });
  return {
    ...base,
    named: { ...base.named, ...Object.fromEntries([...countTexts, ...gaugeTexts]) },
    cells: [...base.cells, ...sums(["upNodes", ...Object.keys(counts)]), ...gaugeCells],
    // The cell of a gathered gauge is computed from the values that the nodes have stored.
    gathered: gaugeList.flatMap(({ name, aggregation }) =>
      isGathered(aggregation)
        ? { cell: name, field: sampleName(name), of: (values) => gathered(aggregation, values) }
        : [],
    ),
    derive(cells, initialCells, settings) {
      const [upNodes = 0, ...values] = cells.slice(base.cells.length);
      const entries = names.map(
        (name, i) => [name, values[i]! / (means.includes(name) ? upNodes : 1)] as const,
      );
      return { ...base.derive(cells, initialCells, settings), ...Object.fromEntries(entries) };
    },
    summary(series) {
      const entries = names.map((name) => [name, finiteOrNull(lastOf(series[name]))] as const);
      return { ...base.summary(series), ...Object.fromEntries(entries) };
    },
  };
}

function checkNamesUnused(base: Measures, names: readonly string[]): void {
  const existingNames = [
    ...base.cells.map(({ name }) => name),
    ...Object.keys(base.named ?? {}),
    "upNodes",
  ];
  const duplicate = names.find(
    (name, index) => existingNames.includes(name) || names.indexOf(name) !== index,
  );
  if (duplicate !== undefined) throw new Error(`the measure ${duplicate} already exists`);
}

const AGGREGATIONS = ["mean", "sum", "min", "max", ...GATHERED] as const;
type Aggregation = (typeof AGGREGATIONS)[number];

/** How a gauge combines the values of the nodes, which a model declares as in `{ meaning, of: "max" }`. */
function aggregationOf(name: string, given: Measured): Aggregation {
  const of = (typeof given === "string" ? undefined : given.of) ?? "mean";
  if (AGGREGATIONS.includes(of)) return of;
  throw new Error(
    `gauges.${name}.of must be one of ${AGGREGATIONS.join(", ")}, got ${of}${meantName(String(of), AGGREGATIONS)}`,
  );
}

/** The description of a count or gauge. What the model declares takes precedence over `fallbacks`. */
function textOf(given: Measured, fallbacks: Partial<MeasureText>): MeasureText {
  // A gauge's aggregation, `of`, is not part of its description.
  const { of: _, ...text } = typeof given === "string" ? { meaning: given, of: "" } : given;
  // `says` is the text for a headline, in which # stands for the value.
  const words = { label: text.meaning, says: `# ${text.meaning}` };
  return { unit: "number", ...words, hasCurve: true, isDeclared: true, ...fallbacks, ...text };
}

/**
 * Fills in the defaults that a model's `measuredAs` implies: the measures, the headline measures (`answer`), and when a
 * trial ends. A model may add measures of its own: `counts` (events), `gauges` (a value per node, combined over the
 * nodes) and `until` (conditions whose time is measured). A "cell" is one accumulator that a measure is derived from.
 */
import { meantName } from "../shared/check.js";
import type { Condition, Measured, Model } from "./model.js";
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

/** Trials of an endless model last at least 60 periods, and at least three times the sum of its parameters in ms. */
function endlessDefaults({ parameters, periodMs }: Declared): Partial<Protocol> {
  const msParameters = Object.keys(parameters).filter((name) => parameters[name]!.unit === "ms");
  const periods = (values: Parameters, ms: number): number =>
    Math.max(
      detectorLength(),
      (3 * msParameters.reduce((sum, name) => sum + values[name]!, 0)) / ms,
    );
  return {
    endless: true,
    length: (values) => Math.ceil(periods(values, periodMs?.(values) ?? PERIOD_MS)),
    timing: { settles: (run) => periods(run.parameters, run.periodMs) },
  };
}

/**
 * Timers require the event clock, and nodes may be silent while one is pending. `timerTicks` is only an initial
 * estimate for sizing the mailboxes.
 */
const WITH_TIMERS: Partial<Protocol> = {
  clocks: ["event"],
  rests: () => true,
  timerTicks: ({ ticksPerMs }) => 10_000 * ticksPerMs,
};

/** @returns default entries, which the declaration's own entries replace */
function standardDefaults(
  sort: NonNullable<Model["measuredAs"]>,
  declared: Declared,
): Partial<Protocol> {
  const defaultsBySort = {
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
  } satisfies Record<typeof sort, Partial<Protocol>>;
  if (Object.hasOwn(defaultsBySort, sort)) return defaultsBySort[sort];
  const names = Object.keys(defaultsBySort);
  throw new Error(
    `measuredAs must be one of ${names.join(", ")}, got ${sort}${meantName(String(sort), names)}`,
  );
}

/** The default entries of a declaration, and its model extended with the state that the measures need. */
export function measuredDefaults(model: Model, declared: Declared): Defaults {
  const { measuredAs = "rumor", counts = {}, gauges = {}, messages = {}, timers = {} } = model;
  const standard = standardDefaults(measuredAs, declared);
  const hasCountsOrGauges = Object.keys({ ...counts, ...gauges }).length > 0;
  // Extend the standard defaults: first with the model's counts and gauges, if any, and then with its conditions.
  const defaults = applyConditions(
    hasCountsOrGauges
      ? {
          ...standard,
          measures: withCountsAndGauges(standard.measures ?? COVERAGE_MEASURES, model),
        }
      : standard,
    model,
    declared,
  );
  // A gathered gauge, such as a median, needs the values of all nodes at once, so each node gets a field for its value.
  const gatheredGauges = Object.keys(gauges).filter((name) =>
    isGathered(aggregationOf(name, gauges[name]!)),
  );
  const kinds = Object.keys(messages).map((name) => [name, `${name} messages`] as const);
  // The bitRounds fast paths do not count messages by kind.
  const countsKinds =
    kinds.length <= COUNTED_KINDS && (model.numbers ?? declared.bitRounds) === undefined;
  const tallies = f64s(Object.keys(counts));
  // Plain push and pull nodes need no start-up state. Omitting it saves memory in the largest runs.
  const isStateless =
    declared.bitRounds !== undefined &&
    (model.node ?? model.timers ?? model.link ?? model.groups) === undefined;
  return {
    parameters: {},
    fields: () => [],
    timesInMs: true,
    ...defaults,
    ...(Object.keys(timers).length > 0 ? WITH_TIMERS : {}),
    ...(countsKinds ? { kinds: Object.fromEntries(kinds), timers: Object.keys(timers) } : {}),
    model: {
      ...model,
      node: {
        ...model.node,
        ...(isStateless ? {} : { startedAt: "u32? scratch" }),
        ...(measuredAs === "detector" ? { lastVerdicts: "bits[subjects] scratch" } : {}),
        ...Object.fromEntries(
          gatheredGauges.map((name) => [sampleName(name), "f64 durable scratch"]),
        ),
      },
      ...(Object.keys(counts).length > 0
        ? { tallies: { ...model.tallies, ownCounts: tallies } }
        : {}),
    },
  };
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

/** Applies a model's `until` conditions: their measures lead the headline measures, and trials wait until they hold. */
function applyConditions(
  defaults: Partial<Protocol>,
  model: Model,
  declared: Declared,
): Partial<Protocol> {
  const conditions = conditionsOf(model);
  if (Object.keys(conditions).length === 0) return defaults;
  // Add the measures of the conditions. An "own" model spreads no rumor, so its coverage has no meaning.
  const isOwn = model.measuredAs === "own";
  const parameters = Object.keys({ ...defaults.parameters, ...declared.parameters });
  const base = {
    ...(defaults.measures ?? COVERAGE_MEASURES),
    ...(isOwn && { spreadsNothing: true }),
  };
  const measures = withConditions(base, conditions, parameters);
  // Put them first in each list of headline measures. `spreads` is the only entry of an answer that is not a list.
  const { spreads: _, ...answerLists } = (defaults.answer ?? { calm: ["bytesPerNode"] }) as Answers;
  const conditionMeasures = conditionAnswers(conditions);
  const answer = {
    ...Object.fromEntries(
      Object.entries(answerLists).map(([key, list]) => [key, [...conditionMeasures, ...list]]),
    ),
    spreads: defaults.endless !== true,
  } as Answers;
  if (measures.endsWhenAnswered !== true) return { ...defaults, measures, answer };
  // From here on, the conditions end the trial, so it has no fixed length.
  const { length: _length, ...withoutLength } = defaults;
  // A fault may break a condition only after a timeout. So the trial waits as long as an endless one would.
  const timing = { ...endlessDefaults(declared).timing, waits: true };
  // A model that was endless now ends, but still goes on after a step without messages (`rests`).
  const noLongerEndless = defaults.endless === true && { endless: false, rests: () => true };
  return { ...withoutLength, measures, answer, timing, ...noLongerEndless };
}

const AGGREGATIONS = ["mean", "sum", "min", "max", ...GATHERED] as const;

/** How a gauge combines the values of the nodes. */
function aggregationOf(name: string, given: Measured): (typeof AGGREGATIONS)[number] {
  const of = (typeof given === "string" ? undefined : given.of) ?? "mean";
  if (AGGREGATIONS.includes(of)) return of;
  throw new Error(
    `gauges.${name}.of must be one of ${AGGREGATIONS.join(", ")}, got ${of}${meantName(String(of), AGGREGATIONS)}`,
  );
}

/** The description of a count or gauge. What the model declares takes precedence over `fallbacks`. */
function textOf(given: Measured, fallbacks: Partial<MeasureText>): MeasureText {
  const { of: _, ...text } = typeof given === "string" ? { meaning: given, of: "" } : given;
  const words = { label: text.meaning, says: `# ${text.meaning}` };
  return { unit: "number", ...words, hasCurve: true, isDeclared: true, ...fallbacks, ...text };
}

/** Extends the standard measures in `base` with the model's own counts and gauges. */
function withCountsAndGauges(base: Measures, { counts = {}, gauges = {} }: Model): Measures {
  const aggregations = Object.entries(gauges).map(
    ([name, given]) => [name, aggregationOf(name, given)] as const,
  );
  const ownCells: Measures["cells"] = [
    ...sums(["upNodes", ...Object.keys(counts)]),
    ...aggregations.map(
      ([name, of]) => ({ name, combine: of === "min" || of === "max" ? of : "sum" }) as const,
    ),
  ];
  // The first cell, upNodes, is only the divisor of the means.
  const names = ownCells.slice(1).map(({ name }) => name);
  const existingNames = [
    ...base.cells.map(({ name }) => name),
    ...Object.keys(base.named ?? {}),
    "upNodes",
  ];
  const duplicate = names.find(
    (name, index) => existingNames.includes(name) || names.indexOf(name) !== index,
  );
  if (duplicate !== undefined) throw new Error(`the measure ${duplicate} already exists`);
  const means = aggregations.filter(([, of]) => of === "mean").map(([name]) => name);
  const texts = [
    ...Object.entries(counts).map(
      ([name, given]) => [name, textOf(given, { total: true })] as const,
    ),
    ...aggregations.map(([name, of]) => {
      const unit = of === "commonest" ? "share" : "number";
      return [name, textOf(gauges[name]!, { signed: true, unit })] as const;
    }),
  ];
  return {
    ...base,
    named: { ...base.named, ...Object.fromEntries(texts) },
    cells: [...base.cells, ...ownCells],
    gathered: aggregations.flatMap(([cell, of]) =>
      isGathered(of) ? { cell, field: sampleName(cell), of: (all) => gathered(of, all) } : [],
    ),
    derive(cells, first, settings) {
      const [up = 0, ...values] = cells.slice(base.cells.length);
      const entries = names.map(
        (name, i) => [name, values[i]! / (means.includes(name) ? up : 1)] as const,
      );
      return { ...base.derive(cells, first, settings), ...Object.fromEntries(entries) };
    },
    summary(series) {
      const entries = names.map((name) => [name, finiteOrNull(lastOf(series[name]))] as const);
      return { ...base.summary(series), ...Object.fromEntries(entries) };
    },
  };
}

/**
 * Metamorphic relations: each makes a change that should be harmless, such as adding a later fault, and requires two
 * trials with the same seed to agree exactly. Each compares a "base" run of the protocol under test (the "subject")
 * with a "changed" run. The `first` of a `Run` is its first trial.
 */
import { roundLength } from "../../../simulator/network/duration.js";
import { COVERAGE_TIMES } from "../../../simulator/metrics/coverage.js";
import { measuresOf } from "../../../simulator/metrics/measures.js";
import {
  brokenBy,
  HELD,
  REFUSED,
  type Finding,
  type Relation,
  type Run,
  type Settings,
  type Subject,
  type Trial,
} from "./subject.js";

type Environment = NonNullable<Settings["environment"]>;

/** A change to the settings of a base run. */
interface Change {
  readonly settings: Settings;
  /** Describes how the changed run differs from the base run. Returns undefined if they agree. */
  readonly differenceOf: (changed: Run) => string | undefined;
}

/** The lowest node id that each fault hits (an outage's `first`). None overlap, and all are below 16. */
const FIRST_NODE = { earlyCrash: 5, crash: 9, pause: 10, restart: 12 } as const;
/** Long enough for a failure detector to notice. */
const FAULT_ROUNDS = 5;
/** A later fault begins at this share of the trial: most events are over, but not all. */
const LATE_SHARE = 0.7;
/** Shorter limits, as shares of the trial: one before most events, and one after. */
const SHORTER_SHARES = [0.4, 0.8];

/** A crash at round 3, once the nodes have initialised. It gives the protocol something to detect and repair. */
export const EARLY_CRASH = { outages: [{ from: 3, first: FIRST_NODE.earlyCrash }] };
const BASES: readonly Settings[] = [{}, { environment: EARLY_CRASH }];

const COUNTS = ["informed", "sent", "requests", "lost", "bytes"] as const;

/** Compares with a tolerance, because summation order affects the last digits. */
function isSame(one: number | null | undefined, other: number | null | undefined): boolean {
  if (typeof one !== "number" || typeof other !== "number") return one === other;
  return Object.is(one, other) || Math.abs(one - other) <= 1e-9 * Math.abs(one);
}

function shown(value: number | null | undefined): string {
  return typeof value === "number" ? String(Number(value.toPrecision(6))) : "missing";
}

/**
 * Compares the time series of the base run and a changed trial, which have one entry per step, up to `endRound`
 * (exclusive), or until the changed trial has no step at the same time, as when it has ended. Describes the earliest
 * count or measure that differs.
 */
function differingStep(
  { scenario, first: baseTrial }: Run,
  changedTrial: Trial,
  endRound: number,
): string | undefined {
  const baseSeries = baseTrial.result.series;
  const changedSeries = changedTrial.result.series;
  const timePerRound = scenario.clock.kind === "event" ? scenario.clock.periodTicks : 1;
  for (const [step, time] of baseSeries.time.entries()) {
    if (time >= endRound * timePerRound || changedSeries.time[step] !== time) return undefined;
    const counts = COUNTS.map((name) => ({
      name,
      base: baseSeries[name][step],
      changed: changedSeries[name][step],
    }));
    // The series of measures have an extra entry for time 0, hence `step + 1`.
    const measures = Object.entries(baseSeries.measures).map(([name, values]) => ({
      name,
      base: values[step + 1],
      changed: changedSeries.measures[name]?.[step + 1],
    }));
    for (const { name, base, changed } of [...counts, ...measures]) {
      // Some values are only measured when there is a fault, and so may be NaN in the base run.
      if (Number.isNaN(base) || isSame(base, changed)) continue;
      return `${name} in round ${shown(time / timePerRound)} is ${shown(changed)}, not ${shown(base)}`;
    }
  }
  return undefined;
}

function differingMeasure(
  base: Trial,
  changed: Trial,
  names: readonly string[],
): string | undefined {
  const name = names.find((each) => !isSame(base.metrics[each], changed.metrics[each]));
  return name && `${name} is ${shown(changed.metrics[name])}, not ${shown(base.metrics[name])}`;
}

/** The names of the measures that this run reports, including those whose value is null. */
function reportedNames({ scenario, first }: Run): string[] {
  return measuresOf(scenario).flatMap(({ name }) => (name in first.metrics ? [name] : []));
}

/** The names of the measures that have a value in this run. Some have one only in a run with faults. */
function measuredNames(run: Run): string[] {
  return reportedNames(run).filter((name) => run.first.metrics[name] !== null);
}

/**
 * The names of the time-to-coverage measures reached before `round`. Excludes any that the model replaces with a mean
 * over many items, because later items change that mean.
 */
function coverageTimes({ scenario, first }: Run, round: number): string[] {
  const { protocol, parameters, clock } = scenario;
  const { metrics, result } = first;
  const periodMs = roundLength(clock);
  // Coverage times count from when spreading starts, which may be some way into the trial.
  const spreadingStart = protocol.leadMs?.(parameters, periodMs) ?? 0;
  const end = round * periodMs - spreadingStart;
  const modelMeans = protocol.measures?.summary(result.series.measures) ?? {};
  return COVERAGE_TIMES.filter(
    (name) => !(name in modelMeans) && (metrics[name] ?? Infinity) < end,
  );
}

/** The names of measures that time a single event. Means over many events change as a trial gets longer. */
function eventTimes(run: Run): string[] {
  const singleEvents = measuresOf(run.scenario).filter(({ needs, condition }) => {
    const isReactionToCrash = needs === "crash";
    const isFirstTimeConditionHolds = condition?.part === "first";
    return isReactionToCrash || isFirstTimeConditionHolds;
  });
  const seen = singleEvents.filter(({ name, never }) => {
    // Only a measure that waits for an event has a `never` text, which is shown if the event does not occur.
    const waitsForEvent = never !== undefined;
    return waitsForEvent && run.first.metrics[name] !== null;
  });
  return [...coverageTimes(run, Number.MAX_SAFE_INTEGER), ...seen.map(({ name }) => name)];
}

/**
 * Runs `test` without faults and with an early crash.
 * @returns the first broken finding; otherwise one that held, if there is one
 */
async function onBases(subject: Subject, test: (base: Run) => Promise<Finding>): Promise<Finding> {
  const findings: Finding[] = [];
  for (const settings of BASES) {
    const base = await subject.run(settings);
    const finding = base === undefined ? REFUSED : await test(base);
    if (finding.state === "broken") return finding;
    findings.push(finding);
  }
  return findings.find(({ state }) => state === "held") ?? findings[0]!;
}

/** Reruns `base` once per change, and reports the first difference. Changes that the protocol refuses are skipped. */
async function firstDifference(
  subject: Subject,
  base: Run,
  changes: readonly Change[],
): Promise<Finding> {
  let finding = REFUSED;
  for (const { settings, differenceOf } of changes) {
    const changed = await subject.runLike(base, settings);
    if (changed === undefined) continue;
    const difference = differenceOf(changed);
    if (difference !== undefined) return brokenBy(changed, difference);
    finding = HELD;
  }
  return finding;
}

/** The run's own outages plus, at round `from`, a crash, a restart, a partition and, on an event clock, a pause. */
function faultsFrom(from: number, { settings, scenario }: Run): Environment {
  const { outages = [] } = settings.environment ?? {};
  const span = { from, until: from + FAULT_ROUNDS };
  const pause = { ...span, first: FIRST_NODE.pause, count: 2, effect: "pause" } as const;
  const restart = { ...span, first: FIRST_NODE.restart, state: "lost" } as const;
  return {
    outages: [
      ...outages,
      { from, first: FIRST_NODE.crash },
      restart,
      ...(scenario.clock.kind === "event" ? [pause] : []),
    ],
    partitions: [{ ...span, share: 0.25 }],
  };
}

export const laterFault: Relation = {
  claim: "a later fault does not change earlier times or counts",
  test: (subject) =>
    onBases(subject, (base) => {
      const lateInTrial = Math.ceil(LATE_SHARE * base.first.result.rounds);
      const afterLimit = base.scenario.stop.maxRounds + 1;
      const changes = [lateInTrial, afterLimit].map((from) => faultChange(base, from));
      return firstDifference(subject, base, changes);
    }),
};

/** Adds faults at round `from`. Everything before that round must stay the same. */
function faultChange(base: Run, from: number): Change {
  const { rounds } = base.first.result;
  const differenceOf = ({ first: changedTrial }: Run): string | undefined => {
    // All measures must agree if the faults never happened, unless the trial ran longer because it waited for them.
    const isFaultAfterEnd = from > rounds;
    const hasSameLength = changedTrial.result.rounds === rounds;
    // A time after the faults has no value unless the trial has seen them all.
    const unaffected = measuredNames(base).filter((name) => !name.endsWith("AfterFault"));
    const names = isFaultAfterEnd && hasSameLength ? unaffected : coverageTimes(base, from);
    return (
      differingStep(base, changedTrial, from) ?? differingMeasure(base.first, changedTrial, names)
    );
  };
  return { settings: { environment: faultsFrom(from, base) }, differenceOf };
}

export const longerLimit: Relation = {
  claim: "raising the round limit does not change times already measured",
  test: (subject) =>
    onBases(subject, (base) => {
      const { rounds, stopped } = base.first.result;
      // Lowering the limit tests the same claim in reverse, so try two limits that cut the base trial short.
      const shorter = SHORTER_SHARES.map((share) => Math.max(1, Math.floor(share * rounds)));
      // If the base trial ended by itself, also try a limit that it never reaches. With one, it would not level off.
      const wouldGoOn = stopped === "round-limit" || stopped === "levelled-off";
      const longer = wouldGoOn ? [] : [2 * base.scenario.stop.maxRounds];
      const limits = [...new Set([...shorter, ...longer])];
      const changes = limits.map((maxRounds) => limitChange(base, maxRounds));
      return firstDifference(subject, base, changes);
    }),
};

/** Sets another round limit. Everything before that limit must stay the same. */
function limitChange(base: Run, maxRounds: number): Change {
  const differenceOf = (changed: Run): string | undefined => {
    const stepDifference = differingStep(base, changed.first, maxRounds);
    if (stepDifference !== undefined) return stepDifference;
    // A trial that is cut short has other totals and means, so only the times of single events must agree.
    const hitLimit = changed.first.result.stopped === "round-limit";
    const names = hitLimit ? eventTimes(changed) : reportedNames(changed);
    return differingMeasure(base.first, changed.first, names);
  };
  return { settings: { stop: { maxRounds } }, differenceOf };
}

/**
 * Builds a relation which claims that none of the given changes affects any measure. If a change adds trials, the last
 * one must have the base run's seed, because that is the one compared.
 */
function harmlessChange(
  claim: string,
  changesOf: (subject: Subject) => readonly Settings[],
): Relation {
  const test = (subject: Subject): Promise<Finding> =>
    onBases(subject, (base) => {
      const differenceOf = ({ trials }: Run): string | undefined =>
        differingMeasure(base.first, trials.at(-1)!, measuredNames(base));
      const changes = changesOf(subject).map((settings) => ({ settings, differenceOf }));
      return firstDifference(subject, base, changes);
    });
  return { claim, test };
}

/** Reruns the base seed as the second of two trials: for seed 7, the seeds 6 and 7. Seed 0 runs alone. */
export const earlierTrials = harmlessChange("earlier trials do not change a trial", ({ seed }) => [
  { seed: Math.max(0, seed - 1), trials: Math.min(2, seed + 1) },
]);

export const tracing = harmlessChange("tracing a trial changes no measure", () => [
  { observe: true },
]);

/** So fast that any message is transmitted in under a thousandth of a tick. */
const AMPLE_KBPS = 1e9;
/** A TCP window that a small trial never fills. */
const AMPLE_BYTES = 1e9;
/** A probability too low to affect any message of a small trial. */
const NEGLIGIBLE_RATIO = 1e-9;

export const idleRules = harmlessChange(
  "a network rule that never triggers changes no measure",
  () => [
    { environment: { uplinkKbps: AMPLE_KBPS, downlinkKbps: AMPLE_KBPS, windowBytes: AMPLE_BYTES } },
    { network: { lossRatio: NEGLIGIBLE_RATIO }, environment: { duplicateRatio: NEGLIGIBLE_RATIO } },
  ],
);

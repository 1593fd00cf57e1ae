/**
 * Finds the time over which a trial's rates of traffic are taken, and its rounds are timed. A stream's "loaded rounds"
 * begin when its first write has spread, and end with its last write. They follow from counts, never from this machine's
 * times. With too few of them the load is a "burst", which has totals but no rates. Periodic traffic lasts throughout.
 */
import type { Series } from "../protocols/protocol.js";
import { isRumorModel } from "../protocols/shared/kinds.js";
import type { TrialRecord } from "../records/run/record.js";
import { mean, sum } from "../shared/statistics/sum.js";
import { MS_PER_S } from "../shared/units.js";
import type { Metrics, TrialCounts } from "../simulator/metrics/counts.js";
import { measuresOf, valueOf, type MeasuredTrial } from "../simulator/metrics/measures.js";
import { inRounds } from "../shared/loaded.js";
import { liveShareDuring, liveShareOver, liveSharesOf } from "../simulator/metrics/live-share.js";
import { hasOneTimeFault, isLastingCrash, withFaultsBefore } from "../simulator/metrics/totals.js";
import { trafficMetrics } from "../simulator/metrics/traffic.js";
import { roundLength } from "../simulator/network/duration.js";
import { neededRoundsOf, streamOf } from "../simulator/scenario/length.js";
import type { Scenario } from "../simulator/scenario/scenario.js";

const LOADED_ROUNDS_MIN = 5;
/** Absorbs the rounding errors of fractional rounds. */
const EPSILON = 1e-9;

/** Two indices of a series, whose point 0 is time 0. */
type Span = readonly [from: number, until: number];

interface Trial extends MeasuredTrial {
  readonly roundMs?: readonly number[] | undefined;
}

/** @param startUpSteps the steps before the model begins its work */
export function loadOf(
  scenario: Scenario,
  trial: Trial,
  counts: TrialCounts,
  startUpSteps: number,
): Pick<TrialRecord, "loaded" | "liveShare" | "metrics"> {
  const { time } = trial.series;
  const loadedSpan = loadedSpanOf(scenario, trial, startUpSteps);
  const span = loadedSpan === undefined ? periodicSpan(scenario, time, startUpSteps) : loadedSpan;
  const shares = liveSharesOf(scenario, trial.series);
  const metrics = ratesOver(span, shares, scenario, trial, counts);
  const liveShare = loadedSpan
    ? liveShareOver(loadedSpan, shares)
    : liveShareDuring(shares, (point) => bytesOver([point - 1, point], scenario, counts));
  const ofAnyLoad = { metrics, ...(liveShare < 1 && { liveShare }) };
  if (!loadedSpan) return { ...ofAnyLoad, ...(loadedSpan === null && { loaded: null }) };
  const [from, until] = loadedSpan.map((step) => time[step]! / unitsPerRound(scenario)) as [
    number,
    number,
  ];
  const bytes =
    bytesOver(loadedSpan, scenario, counts) + growthOver(loadedSpan, trial, ["viewBytesPerNode"]);
  const times = inRounds(trial.roundMs ?? [], { from, until });
  const roundMs = times.length > 0 && { roundMs: mean(times) };
  const bytesPerNode = bytes / (until - from) / liveShare;
  return { ...ofAnyLoad, loaded: { from, until, bytesPerNode, ...roundMs } };
}

/** A round in the unit of a series' times. */
const unitsPerRound = ({ clock }: Scenario): number =>
  clock.kind === "event" ? roundLength(clock) : 1;

/** The whole trial, but not the calm after the model has reacted to a crash, or to a fault that happens once. */
function periodicSpan(scenario: Scenario, time: readonly number[], startUpSteps: number): Span {
  const happened = withFaultsBefore(scenario, time.at(-1)!);
  const hasCrash = happened.network.environment?.outages.some(isLastingCrash);
  const rounds = hasCrash || hasOneTimeFault(happened) ? neededRoundsOf(happened) : Infinity;
  const end = time[startUpSteps]! + rounds * unitsPerRound(scenario);
  return [startUpSteps, time.findLastIndex((each) => each <= end + EPSILON)];
}

/** Null for a burst, and undefined if all traffic is periodic, or a user's code decides when it flows. */
function loadedSpanOf(
  scenario: Scenario,
  trial: Trial,
  startUpSteps: number,
): Span | null | undefined {
  if (isRumorModel(scenario.protocol)) return null;
  const perRound = unitsPerRound(scenario);
  const rounds = trial.series.time.map(
    (time) => (time - trial.series.time[startUpSteps]!) / perRound,
  );
  const stream = streamOf(scenario, (time) => {
    if (typeof time !== "string") return rounds[time(trial.series.measures as Series)] ?? Infinity;
    const measure = measuresOf(scenario).find(({ name }) => name === time)!;
    const value = valueOf(measure, trial, scenario) ?? Infinity;
    return measure.unit === "ms" ? value / perRound : value;
  });
  if (stream === undefined) return undefined;
  const until = rounds.findLastIndex((round) => round <= stream.lastWrite + EPSILON);
  // A part of an interval would count either a whole write or none.
  const intervals = Math.floor((rounds[until]! - stream.spread) / stream.interval + EPSILON);
  const length = intervals * stream.interval;
  if (!(length > 0)) return null;
  const from = rounds.findIndex((round) => round >= rounds[until]! - length - EPSILON);
  // The rounds of a model that runs continuously are only periods of its timers, and may last for minutes.
  const roundsMin = scenario.protocol.endless === true ? 0 : LOADED_ROUNDS_MIN;
  return from < until && rounds[until]! - rounds[from]! >= roundsMin - EPSILON
    ? [from, until]
    : null;
}

function ratesOver(
  span: Span | null,
  shares: readonly number[],
  scenario: Scenario,
  trial: Trial,
  counts: TrialCounts,
): Metrics {
  const { time } = trial.series;
  const { streamRates = {}, named } = scenario.protocol.measures ?? {};
  const rate = (totalOver: (span: Span) => number, length: number): number | null =>
    span &&
    (length * totalOver(span)) / (time[span[1]]! - time[span[0]]!) / liveShareOver(span, shares);
  const own = Object.entries(streamRates).map(([name, series]) => {
    const length = named![name]!.unit === "bytes/s" ? MS_PER_S : unitsPerRound(scenario);
    return [name, rate((over) => growthOver(over, trial, series), length)] as const;
  });
  const bytesPerNodeSecond = rate((over) => bytesOver(over, scenario, counts), MS_PER_S);
  return {
    ...(scenario.clock.kind === "event" && { bytesPerNodeSecond }),
    ...Object.fromEntries(own),
  };
}

/** The bytes that a node sends. */
function bytesOver(
  [from, until]: Span,
  { protocol, parameters }: Scenario,
  counts: TrialCounts,
): number {
  return trafficMetrics(counts, protocol.wireBytes(parameters), from, until)["bytesPerNode"]!;
}

/** How much these running totals grow. */
function growthOver([from, until]: Span, { series }: Trial, names: readonly string[]): number {
  return sum(names, (name) => {
    const totals = series.measures?.[name] ?? [];
    return (totals[until] ?? 0) - (totals[from] ?? 0);
  });
}

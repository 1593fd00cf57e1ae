/**
 * Limits the size of a record, so that `hearsay report` can still read it. Most of a record is time series. The engine
 * samples each series once per "step", which is a round, or a fixed part of one on the event clock. The record keeps
 * every sample, or every n-th, as a "point".
 */
import { stepsPerRound } from "../simulator/engine/plan/plan.js";
import { InputError } from "../shared/errors.js";
import { formatCount } from "../shared/units.js";
import type { Scenario } from "../simulator/scenario/scenario.js";

/** The most numbers in all series of a record. Each takes 3 to 8 characters, and records/json-text.ts reads up to 2^28. */
export const NUMBERS_MAX = 40_000_000;
/** How many series every model has: time, coverage, messages, live nodes, and traffic between data centres. */
const COMMON_SERIES_COUNT = 5;

/** A series longer than STEPS_MAX is downsampled to about POINTS points, which is enough for any chart. */
const STEPS_MAX = 10_000;
const POINTS = 2000;

/** The number of steps between two points of a record's series. It is the same for all trials of a scenario. */
export function stepsPerPoint({
  protocol,
  clock,
  stop,
}: Pick<Scenario, "protocol" | "clock" | "stop">): number {
  // An extended trial runs on from `neededRounds` to `maxRounds`, only to find rare false alarms. If that makes it five
  // times as long, it keeps every fifth sample, so the record does not grow.
  if (stop.isExtended === true) return Math.ceil(stop.maxRounds / (stop.neededRounds ?? 1));
  // An endless model always runs to the round limit. Any other may stop as soon as it has run `minRounds`.
  const certainRounds =
    protocol.endless === true ? stop.maxRounds : Math.min(stop.maxRounds, stop.minRounds ?? 0);
  const steps = certainRounds * stepsPerRound(clock.kind);
  return steps <= STEPS_MAX ? 1 : Math.ceil(steps / POINTS);
}

/**
 * Rejects a run whose record would be too large. Only endless models are checked, because only their record's size is
 * known in advance.
 * @throws InputError with the number of trials that would fit
 */
export function checkRecordSize({
  protocol,
  clock,
  stop,
  trials,
  backends,
  nodes,
  parameters,
}: Scenario): void {
  if (protocol.endless !== true || protocol.measures === undefined) return;
  const { measures } = protocol;
  // A model derives its own series from its counters (`cells`). Derive them from zeros, only to count them.
  const zeros = measures.cells.map(() => 0);
  const modelSeries = measures.derive(zeros, zeros, {
    nodes,
    parameters: Object.values(parameters),
  });
  const steps = stop.maxRounds * stepsPerRound(clock.kind);
  const points = Math.ceil(steps / stepsPerPoint({ protocol, clock, stop }));
  const recorded = Object.keys(modelSeries).length - (measures.unrecorded?.length ?? 0);
  const numbersPerTrial = points * (COMMON_SERIES_COUNT + recorded) * backends.length;
  if (numbersPerTrial * trials <= NUMBERS_MAX) return;
  const trialsThatFit = Math.floor(NUMBERS_MAX / numbersPerTrial);
  throw new InputError(
    `a record can hold at most ${formatCount(NUMBERS_MAX)} numbers, but ${trials} trials of ${stop.maxRounds} rounds produce ` +
      `${formatCount(numbersPerTrial * trials)}: ` +
      `--trials ${trialsThatFit} fits`,
  );
}

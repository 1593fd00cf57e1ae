/**
 * Converts totals to rates. An `endless` protocol, such as a failure detector, runs for a fixed number of rounds. A
 * setting that changes the length of a round changes that of the trial too, so its totals are not comparable.
 */
import type { MeasuredRun, Measure } from "./common.js";
import { measurePhrase, SHARED_MEASURES, type MeasuredTrial } from "./measures.js";

/** The measure to rank runs by: its rate if it is a total of an endless protocol, otherwise the measure itself. */
export function comparable(measure: Measure, { protocol, clock }: MeasuredRun): Measure {
  if (measure.total !== true || protocol.endless !== true) return measure;
  const isEventClock = clock.kind === "event";
  if (isEventClock && measure.name === "bytesPerNode")
    return SHARED_MEASURES.get("bytesPerNodeSecond")!;
  const suffix = isEventClock ? "PerSecond" : "PerRound";
  const span = isEventClock ? "second" : "round";
  const perSecondUnit = measure.unit === "bytes" ? "bytes/s" : "per second";
  return {
    name: `${measure.name}${suffix}`,
    rateOf: measure.name,
    unit: isEventClock ? perSecondUnit : measure.unit,
    ...(measure.better === undefined ? {} : { better: measure.better }),
    meaning: `${measurePhrase(measure)}, in a ${span}`,
    label: `rate of ${measure.label ?? measurePhrase(measure)}`,
  };
}

/** Adds the value of a rate from `comparable` to the trial. For any other measure the trial is unchanged. */
export function withRate<T extends MeasuredTrial>(
  trial: T,
  { name, rateOf }: Measure,
  clock: "round" | "event",
): T {
  if (rateOf === undefined) return trial;
  const msOrRounds = trial.series.time.at(-1) ?? 0;
  const secondsOrRounds = clock === "event" ? msOrRounds / 1000 : msOrRounds;
  const total = trial.metrics[rateOf] ?? null;
  return {
    ...trial,
    metrics: {
      ...trial.metrics,
      [name]: total === null || secondsOrRounds === 0 ? null : total / secondsOrRounds,
    },
  };
}

/**
 * Computes the time measures of a named condition (src/protocols/shared/conditions.ts) from the
 * steps at which it held. A time is null if the trial ended before the event.
 */
import { countBefore } from "../../shared/bisect.js";
import type { Protocol } from "../../protocols/protocol.js";
import type { MeasureText } from "../../protocols/measure-text.js";
import { conditionNames } from "../../shared/condition-names.js";
import { formatDuration } from "../../shared/units.js";
import { amount, inUnitOf, onAxis } from "../network/duration.js";
import type { FaultTime as Time, MeasuredRun } from "./common.js";
import type { Metrics } from "./counts.js";

/** When a fault begins, when it ends (null: never), and its repeat interval (null: it happens once). */
interface Span {
  readonly from: Time;
  readonly until: Time | null;
  readonly every: Time | null;
}

/**
 * Up to this many faults get a recovery measure each. Above it, only the longest time is reported.
 */
const NUMBERED_MAX = 8;

/**
 * The faults that a condition can recover from, the earliest first. A rolling restart is one fault. A fault that lasts
 * for the whole trial is a setting, not an event.
 */
function spansOf({ network, clock }: MeasuredRun): Span[] {
  const { outages = [], partitions = [] } = network.environment ?? {};
  const faults = new Set([...partitions, ...outages].map((fault) => fault.partOf ?? fault));
  const spans = [...faults].flatMap<Span>(
    ({ from = { ms: 0 }, until: given, every = null, batches = 1 }) => {
      const firstEnd = (given ?? null) as Time | null;
      if (firstEnd === null) {
        const lastsWholeTrial = amount(from) === 0;
        return lastsWholeTrial ? [] : { from, until: null, every };
      }
      // The batches of a rolling restart follow each other, and each lasts as long as the first.
      const endTime = amount(firstEnd) + (batches - 1) * (amount(firstEnd) - amount(from));
      return { from, until: inUnitOf(firstEnd, endTime), every };
    },
  );
  // Faults with the same times are one event.
  const distinct = new Map(spans.map((span) => [JSON.stringify(span), span]));
  return [...distinct.values()].sort((a, b) => onAxis(a.from, clock) - onAxis(b.from, clock));
}

export function hasFaults(run: MeasuredRun): boolean {
  return spansOf(run).length > 0;
}

/** The protocol's conditions. Each has several measures; `measure` names the time until it first holds. */
function conditionsOf({ measures }: Pick<Protocol, "measures">) {
  return Object.entries(measures?.named ?? {}).flatMap(([name, { condition }]) =>
    condition?.part === "first" ? { measure: name, ...condition } : [],
  );
}

/** The texts of the per-fault measures, such as doneAfterFault1 and doneAfterFault2, in a run with several faults. */
export function faultTexts(run: MeasuredRun): Record<string, MeasureText> {
  const conditions = conditionsOf(run.protocol).filter(({ measure, name }) => measure === name);
  const spans = conditions.length === 0 ? [] : spansOf(run);
  if (spans.length < 2 || spans.length > NUMBERED_MAX) return {};
  const text = (time: Time): string =>
    "ms" in time ? formatDuration(time.ms) : `round ${time.rounds}`;
  const entries = conditions.flatMap(({ name, meaning }) =>
    spans.map(({ from, until }, index) => {
      const { afterFault } = conditionNames(name);
      const fault =
        until === null || text(until) === text(from)
          ? `the fault at ${text(from)}`
          : `the fault from ${text(from)} to ${text(until)}`;
      const words = `after ${fault} until ${meaning}`;
      const measureText = {
        ...run.protocol.measures!.named![afterFault]!,
        meaning: words,
        label: `time ${words}`,
        says: `${meaning} # after ${fault}`,
        never: `after ${fault}, “${meaning}” is not reached`,
      };
      return [`${afterFault}${index + 1}`, measureText] as const;
    }),
  );
  return Object.fromEntries(entries);
}

/** All steps of a trial. Index 0 is the start. */
interface Series {
  readonly time: readonly number[];
  readonly measures: Readonly<Record<string, readonly number[]>>;
}

/** The measures of all conditions in one trial, in the unit of its series. */
export function conditionMetrics(run: MeasuredRun, { time, measures }: Series): Metrics {
  const metrics: Metrics = {};
  for (const { measure, name } of conditionsOf(run.protocol)) {
    const names = conditionNames(name);
    // For each step: 1 if the condition holds, 0 if not.
    const holds = measures[names.holds] ?? [];
    const firstHeldStep = holds.indexOf(1);
    const holdsAtEnd = holds.at(-1) === 1;
    const lastFalseStep = holds.lastIndexOf(0);
    const becomesFalse = (value: number, step: number): boolean => value < (holds[step - 1] ?? 0);
    metrics[measure] = time[firstHeldStep] ?? null;
    metrics[names.lasting] = holdsAtEnd ? time[lastFalseStep + 1]! : null;
    metrics[names.lost] = holds.filter(becomesFalse).length;
    const times = recoveries(run, time, holds);
    if (times.length === 0) continue;
    metrics[names.afterFault] = longest(times);
    if (times.length === 1 || times.length > NUMBERED_MAX) continue;
    for (const [index, each] of times.entries()) metrics[`${names.afterFault}${index + 1}`] = each;
  }
  return metrics;
}

/** The longest of the times; null if any is null, because then that recovery never happened. */
function longest(times: readonly (number | null)[]): number | null {
  return times.includes(null) ? null : times.reduce((most, each) => Math.max(most!, each!), 0);
}

/**
 * For each fault, the time from its end (or from its start, if it has no end) until the condition holds. A fault may
 * break a condition late. So recovery counts only once the condition holds continuously up to the next fault or the end
 * of the trial.
 */
function recoveries(run: MeasuredRun, time: readonly number[], holds: readonly number[]) {
  const { kind } = run.clock;
  const toSeriesTime = (given: Time): number => onAxis(given, run.clock);
  const endTime = time.at(-1)!;
  // A round is measured in the first tick of the next one. A step of an event clock is measured in its own last tick.
  const firstStepAfter = (moment: number): number =>
    countBefore(time, (each) => (kind === "round" ? each < moment : each <= moment));
  // Each fault becomes the list of its repetitions within the trial. A repetition's `moment` is the time from which
  // recovery is counted: its end, or its start if it has no end.
  const faults = spansOf(run).map(({ from, until, every }) => {
    // The time between repetitions is at least one step of the series.
    const period = every === null ? Infinity : Math.max(toSeriesTime(every), time[1] ?? 1);
    const count = 1 + Math.max(0, Math.floor((endTime - toSeriesTime(until ?? from)) / period));
    return Array.from({ length: count }, (_, repetition) => {
      const shift = repetition === 0 ? 0 : repetition * period;
      return {
        start: toSeriesTime(from) + shift,
        moment: toSeriesTime(until ?? from) + shift,
        period,
      };
    });
  });
  // The starts of all faults, including each one's next repetition, which may lie beyond the end of the trial.
  const starts = faults.flat().flatMap(({ start, period }) => [start, start + period]);
  starts.sort((a, b) => a - b);
  const heldSinceStep = heldSince(holds);
  // A fault's recovery time is the longest among its repetitions.
  return faults.map((repetitions) => {
    const times = repetitions.flatMap(({ moment }, repetition) => {
      const firstStep = firstStepAfter(moment);
      const nextFaultStart = starts[countBefore(starts, (start) => start <= moment)] ?? Infinity;
      const lastStepBeforeNextFault = Math.max(firstStep, firstStepAfter(nextFaultStart) - 1);
      const heldStep = holds.indexOf(1, lastStepBeforeNextFault);
      // Without a recovery the time is null. A final repetition is left out instead ([]), as the trial cut it short.
      const isFinalRepetition = repetition > 0 && nextFaultStart > endTime;
      if (heldStep < 0) return isFinalRepetition ? [] : null;
      const recoveredAt = time[heldSinceStep[heldStep]!]!;
      // Rounding to 12 digits removes floating-point noise.
      return Number(Math.max(0, recoveredAt - moment).toPrecision(12));
    });
    return longest(times);
  });
}

/** For each step at which a condition holds, the step since which it has held. */
function heldSince(holds: readonly number[]): number[] {
  let heldSinceStep = 0;
  return holds.map((value, step) => {
    if (value !== 1) heldSinceStep = step + 1;
    return heldSinceStep;
  });
}

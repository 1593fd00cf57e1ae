/**
 * Spans of time as users write them: a number of rounds, or text such as "250 ms" or "30 min". A parsed `Duration` is
 * either `{ rounds }` or `{ ms }`. A round clock counts only rounds. An event clock counts simulated milliseconds, and
 * there a round is one period of the protocol.
 */
import { checkNumber, shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { quantityIn, UNITS } from "../../shared/units.js";
import type { Duration } from "./network.js";

export type DurationText = number | string;

/** A trial's tick counter cannot represent longer durations. */
const ROUNDS_RANGE = { min: 0, max: 1e9, unit: "rounds" } as const;
const MS_MAX = 1e12;

/** The units of time with their lengths in ms, shortest first: { ms: 1, s: 1000, … }. */
const TIME_UNITS = UNITS["ms"]!;

/**
 * @param clock a round clock has no milliseconds
 * @throws InputError naming `field`
 */
export function parseDuration(
  field: string,
  value: DurationText,
  clock: "round" | "event",
): Duration {
  if (typeof value === "number") return { rounds: checkNumber(field, value, ROUNDS_RANGE) };
  const rounds = quantityIn("rounds", value);
  if (rounds !== undefined) return { rounds: checkNumber(field, rounds, ROUNDS_RANGE) };
  const ms = quantityIn("ms", value) ?? NaN;
  if (!(ms >= 0 && ms <= MS_MAX)) {
    const units = Object.keys(TIME_UNITS).join(", ");
    throw new InputError(
      `${field} must be a number of rounds, or a time with a unit (${units}), got ${shown(value)}`,
    );
  }
  if (clock === "round") {
    throw new InputError(
      `${field} must be a number of rounds on a round clock (to give a time, use --clock event, or clock.kind in a file), ` +
        `got ${shown(value)}`,
    );
  }
  return { ms };
}

/** The text for a record: "5 rounds", "250 ms", "1.5 min". A time is given in the largest unit that fits into it. */
export function durationText(duration: Duration): string {
  if ("rounds" in duration) return `${duration.rounds} rounds`;
  const largestUnit = Object.entries(TIME_UNITS).findLast(([, ms]) => duration.ms >= ms);
  if (largestUnit === undefined) return `${duration.ms} ms`;
  const [unit, unitMs] = largestUnit;
  return `${duration.ms / unitMs} ${unit}`;
}

/** The number of a duration, in its own unit. */
export function numberInOwnUnit(duration: Duration): number {
  return "ms" in duration ? duration.ms : duration.rounds;
}

/** A duration of `value`, in the same unit as `other`. */
export function inUnitOf(other: Duration, value: number): Duration {
  return "ms" in other ? { ms: value } : { rounds: value };
}

/** Whether `a` is later than `b`. Always false if their units differ. */
export function isLater(a: Duration, b: Duration): boolean {
  if ("rounds" in a && "rounds" in b) return a.rounds > b.rounds;
  return "ms" in a && "ms" in b && a.ms > b.ms;
}

/** A clock advances in ticks of `tickMs` milliseconds, and a round lasts `periodTicks` of them. */
export interface Ticks {
  readonly tickMs: number;
  readonly periodTicks: number;
}

/** The clock of a scenario or of a record. The record of a round clock has no ticks. */
type AxisClock = Partial<Ticks> & { readonly kind: "round" | "event" };

/** The length of a round: in milliseconds on an event clock, and 1 on a round clock. */
export function roundLength({ kind, tickMs = 1, periodTicks = 1 }: AxisClock): number {
  return kind === "event" ? tickMs * periodTicks : 1;
}

/** Converts a duration to the clock's unit: milliseconds or rounds. */
export function inClockUnit(duration: Duration, clock: AxisClock): number {
  return "ms" in duration ? duration.ms : duration.rounds * roundLength(clock);
}

/** Converts a duration to ticks, without rounding. */
export function inTicks(duration: Duration, { tickMs, periodTicks }: Ticks): number {
  return "rounds" in duration ? duration.rounds * periodTicks : duration.ms / tickMs;
}

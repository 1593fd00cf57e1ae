/** Trial timing for models whose work items, such as requests or blocks, start at regular intervals. */
import type { Stream, TimedRun, Timing } from "../protocol.js";

/** The workload continues for this many rounds after a fault, so that the fault's effect shows. */
const AFTER_ROUNDS = 10;

/** A load that is over before it has spread. */
export const BURST: Stream = { spread: Infinity, lastWrite: 0, interval: 1 };

interface EvenWork {
  /** The name of the parameter with the ms before the first item. */
  readonly start?: string | undefined;
  /** The name of the measure that says how long an item spreads. Without one, the load is steady from the first. */
  readonly spread?: string;
}

/**
 * The timing of a fixed number of evenly spaced work items.
 * @param count name of the parameter with the number of items
 * @param interval name of the parameter with the ms between two of them
 */
export function evenWork(
  count: string,
  interval: string,
  { start, spread }: EvenWork = {},
): Timing {
  const startOf = ({ parameters, periodMs }: TimedRun, item: number): number =>
    ((start === undefined ? 0 : parameters[start]!) + item * parameters[interval]!) / periodMs;
  const lasts = (run: TimedRun): number => startOf(run, run.parameters[count]! - 1);
  return {
    work: { count, lasts },
    stream: (run, roundsOf) => ({
      spread: startOf(run, 0) + (spread === undefined ? 0 : roundsOf(spread)),
      lastWrite: lasts(run),
      interval: run.parameters[interval]! / run.periodMs,
    }),
  };
}

/**
 * Like evenWork, but adds `settles`, the rounds that a fault needs to show its effect. With it, the simulator raises
 * the default number of items until the work outlasts the last fault.
 * @param given the rounds by which it must do so. By default these are no more than the usual work lasts, because
 * later items find the system recovered, and would dilute the means.
 */
export function growingWork(
  count: string,
  interval: string,
  start?: string,
  given?: (run: TimedRun) => number,
): Timing {
  const timing = evenWork(count, interval, { start });
  const span = evenWork(count, interval).work!.lasts;
  const afterFault = given ?? ((run: TimedRun) => Math.min(AFTER_ROUNDS, span(run)));
  return { ...timing, work: { ...timing.work!, afterFault }, settles: () => AFTER_ROUNDS };
}

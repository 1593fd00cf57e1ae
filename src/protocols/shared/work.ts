/** Trial timing for models whose work items, such as requests or blocks, start at regular intervals. */
import type { TimedRun, Timing } from "../protocol.js";

/** The workload continues for this many rounds after a fault, so that the fault's effect shows. */
const AFTER_ROUNDS = 10;

/**
 * The timing of a fixed number of evenly spaced work items.
 * @param count name of the parameter with the number of items
 * @param interval name of the parameter with the ms between two of them
 * @param start name of the parameter with the ms before the first
 */
export function evenWork(count: string, interval: string, start?: string): Timing {
  return {
    work: {
      count,
      // The rounds until the last item starts.
      lasts: ({ parameters, periodMs }) => {
        const startMs = start === undefined ? 0 : parameters[start]!;
        return (startMs + (parameters[count]! - 1) * parameters[interval]!) / periodMs;
      },
    },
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
  const work = evenWork(count, interval, start).work!;
  const span = evenWork(count, interval).work!.lasts;
  const afterFault = given ?? ((run: TimedRun) => Math.min(AFTER_ROUNDS, span(run)));
  return { work: { ...work, afterFault }, settles: () => AFTER_ROUNDS };
}

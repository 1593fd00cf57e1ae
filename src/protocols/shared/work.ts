/** Trial timing for models whose work items, such as requests or blocks, start at regular intervals. */
import type { Timing } from "../protocol.js";

/** Rounds of new work after an event, which show its effect. */
const AFTER_ROUNDS = 10;

/**
 * @param count name of the parameter that counts the pieces
 * @param interval name of the parameter with the ms between two of them
 * @param start name of the parameter with the ms before the first
 */
export function evenWork(count: string, interval: string, start?: string): Timing {
  return {
    work: {
      count,
      lasts: ({ parameters, periodMs }) => {
        const startMs = start === undefined ? 0 : parameters[start]!;
        return (startMs + (parameters[count]! - 1) * parameters[interval]!) / periodMs;
      },
    },
  };
}

/** Like evenWork, but the default workload is extended to outlast the last fault. */
export function growingWork(count: string, interval: string, start?: string): Timing {
  return { ...evenWork(count, interval, start), settles: () => AFTER_ROUNDS };
}

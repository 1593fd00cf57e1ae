/**
 * Latency under load. Each message has a fixed due time, which does not depend on earlier messages. Its latency counts
 * from then, so a pause increases the latency of all messages that were due during it. A closed loop sends a message
 * only after the last answer, so it would show one slow message only (coordinated omission).
 */
import type { LatencyHistogram } from "../../../shared/statistics/latency-histogram.js";

export interface Stream {
  readonly messages: number;
  /** Nanoseconds from one message to the next. */
  readonly gapNs: number;
}

/**
 * Serves a stream and records each latency.
 * @param now milliseconds of a monotonic clock; it is polled in a busy loop until a message is due
 * @returns a checksum of the results, so that V8 cannot optimise the calls away
 */
export function serveStream(
  serve: () => unknown,
  { messages, gapNs }: Stream,
  histogram: LatencyHistogram,
  now: () => number = () => performance.now(),
): number {
  let sum = 0;
  const gapMs = gapNs / 1e6;
  const start = now() + gapMs;
  for (let message = 0; message < messages; message++) {
    const due = start + message * gapMs;
    while (now() < due);
    sum = (sum + (Number(serve()) | 0)) | 0;
    histogram.record((now() - due) * 1e6);
  }
  return sum;
}

/** The requests and replies with which a child process measures a figure. */
import type { Stream } from "./open-loop.js";

export type FigureRequest =
  /** Measures CPU time and heap allocation, over several batches of `calls` calls. */
  | { readonly figure: "usage"; readonly calls: number }
  /** Measures tail latency. Simulated messages are due at the fixed rate of `stream`, and one call serves each. */
  | { readonly figure: "tails"; readonly stream: Stream }
  /** Times a call at five input sizes, to show how the time grows with the size. */
  | { readonly figure: "growth" };

/** Only the field that answers the request is set. */
export interface FigureReply {
  /**
   * For one call: CPU time of the whole process, including garbage collector and compiler, and bytes allocated on the
   * heap.
   */
  readonly usage?: { readonly cpuNs: number; readonly heapBytes: number };
  /**
   * The answer to "tails": percentiles of the nanoseconds from when a message was due until its call returned. They
   * cover the streams of all requests so far.
   */
  readonly latencies?: {
    /** The number of messages served. */
    readonly messages: number;
    readonly p50: number;
    readonly p90: number;
    readonly p99: number;
  };
  /** Null if the input sizes of the benchmark are too close together. */
  readonly growth?: readonly SizedTime[] | null;
}

/** The time of one call at one input size. */
export interface SizedTime {
  readonly size: number;
  readonly ns: number;
  /** A hash of the call's result, which must be the same for base and head. Null if the benchmark has none. */
  readonly digest: string | null;
}

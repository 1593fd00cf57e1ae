/** Messages that ask a child process for CPU and heap usage, tail latency or scaling. Base and head are asked alternately. */
import type { Stream } from "./open-loop.js";

export type FigureRequest =
  /** CPU time and heap of blocks of calls. */
  | { readonly figure: "usage"; readonly calls: number }
  /** A stream of messages. Its latencies are added to those of earlier streams. */
  | { readonly figure: "tails"; readonly stream: Stream }
  /** Times at five sizes. */
  | { readonly figure: "growth" };

export interface FigureReply {
  /**
   * For one call: CPU time of the whole process, including garbage collector and compiler, and bytes allocated on the
   * heap.
   */
  readonly usage?: { readonly cpuNs: number; readonly heapBytes: number };
  /** Nanoseconds from the due time of each message to its end, for all streams so far. */
  readonly latencies?: {
    readonly messages: number;
    readonly p50: number;
    readonly p90: number;
    readonly p99: number;
  };
  /** Null if the sizes of the benchmark are too close together. */
  readonly growth?: readonly SizedTime[] | null;
}

export interface SizedTime {
  readonly size: number;
  readonly ns: number;
  readonly digest: string | null;
}

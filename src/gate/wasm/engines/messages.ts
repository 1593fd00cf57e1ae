/** The messages between hearsay and the script that it runs in an engine. */
import type { EngineRow } from "../../../records/wasm/record.js";

/** The work of one process. */
export interface Job {
  readonly seed: number;
  /** If false, results are compared for only one input per size. */
  readonly comparesAll: boolean;
}

export interface SizeTimes {
  readonly size: number;
  /** Nanoseconds per call. */
  readonly wasmNs: number;
  readonly tsNs: number;
  /** From paired rounds, so it may differ a little from the ratio of the two times. */
  readonly tsOverWasm: number;
}

export type Outcome =
  | { readonly status: "timed"; readonly inputs: number; readonly times: readonly SizeTimes[] }
  | { readonly status: Exclude<EngineRow["status"], "timed">; readonly reason: string };

/** A script that sends nothing for a long time counts as hung. */
export type Message = Outcome | { readonly status: "alive" };

/** Precedes a message on the stdout of Node or Bun, where the user's code may print too. */
export const MESSAGE_PREFIX = "\u001ehearsay ";

/**
 * V8's middle tier can inline a fully optimised function into the timing loop. The copy is several times as slow, and
 * stays so for thousands of calls, which looks like a steady state. The top tier still inlines as usual.
 */
export const V8_FLAG = "--no-maglev-inlining";

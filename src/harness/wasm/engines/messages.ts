/** The messages between hearsay and the script that it runs in an engine. */
import type { EngineRow } from "../../../records/wasm/record.js";

/** What the measuring script does in one process. */
export interface Work {
  /** The files to import and measure, one after the other. Each gives an outcome. */
  readonly bundles: readonly string[];
  /** A `Job`, unless the bundles time themselves. It travels as JSON. */
  readonly job: object;
}

/** The text of each ES module by its file name: the bundles, and the files that they load. */
export type Files = Readonly<Record<string, string>>;

/** A bundle that compares and times its two sides itself, instead of declaring a function. */
export interface SelfTimed {
  /** @param sendHeartbeat must be called every few seconds, and outside the timing */
  measure(job: object, sendHeartbeat: () => Promise<void>): Promise<Outcome>;
}

/** How a function is measured in one process. */
export interface Job {
  readonly seed: number;
  /** Whether the results of WASM and TypeScript are compared for all inputs, or for only one input per size. */
  readonly comparesAll: boolean;
}

/** The times of the WASM and the TypeScript version of the user's function, at one input size. */
export interface SizeTimes {
  readonly size: number;
  /** Nanoseconds per call. */
  readonly wasmNs: number;
  readonly tsNs: number;
  /** The median of each round's TypeScript time divided by its WASM time. It may differ a little from tsNs / wasmNs. */
  readonly tsOverWasm: number;
}

/** How a job ended: with its times, or with the reason why there are none. */
export type Outcome =
  | {
      readonly status: "timed";
      /** The number of inputs whose results were compared and found equal, at the size that had the fewest. */
      readonly inputs: number;
      readonly times: readonly SizeTimes[];
    }
  | { readonly status: Exclude<EngineRow["status"], "timed">; readonly reason: string };

/**
 * The script sends "alive" as a heartbeat, and counts as hung if it is silent for long. An outcome that names no bundle
 * is a failure of the whole process.
 */
export type Message = (Outcome & { readonly bundle?: string }) | { readonly status: "alive" };

/** Precedes a message on the stdout of Node or Bun, where the user's code may print too. */
export const MESSAGE_PREFIX = "\u001ehearsay ";

/**
 * Turns off inlining in Maglev, V8's middle compiler tier. Maglev could otherwise inline a fully optimised function
 * into the timing loop. That copy is several times as slow, and stays so for thousands of calls, which looks like a
 * steady state. The top tier still inlines as usual.
 */
export const V8_FLAG = "--no-maglev-inlining";

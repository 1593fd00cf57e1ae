/**
 * Types of hearsay/vitest: a provider for vitest's `benchmark.provider`, and a function that makes
 * one.
 */
import type { benchmarkProvider, PairedResult } from "./types/src/harness/bench/provider.js";

export { benchmarkProvider } from "./types/src/harness/bench/provider.js";

declare const provider: ReturnType<typeof benchmarkProvider>;
export default provider;

declare module "tinybench" {
  interface FnOptions {
    /** Returns the part of a call's result that must be the same on both sides. */
    digest?(result: unknown): unknown;
    /** The input of a call, counted from 0. It is shown when results differ. */
    input?(call: number): unknown;
    /** The items or bytes that one call works through. `hearsay bench` shows them a second. */
    items?: number;
    bytes?: number;
  }
  interface TaskResultRuntimeInfo {
    /** Set by this provider: the task's time relative to the first task of its comparison. */
    paired?: PairedResult["paired"];
  }
}

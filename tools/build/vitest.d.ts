/** Types of hearsay/vitest: a provider as vitest's `benchmark.provider` wants it, and how to make another. */
import type { benchmarkProvider, PairedResult } from "./types/src/gate/suites/provider.js";

export { benchmarkProvider } from "./types/src/gate/suites/provider.js";

declare const provider: ReturnType<typeof benchmarkProvider>;
export default provider;

declare module "tinybench" {
  interface FnOptions {
    /** From the result of a call: the data that must be the same on both sides. */
    digest?(result: unknown): unknown;
    /** The input of a call, counted from 0. It is shown when results differ. */
    input?(call: number): unknown;
  }
  interface TaskResultRuntimeInfo {
    /** Of results by this provider: how the task stands to the first of those it was compared with. */
    paired?: PairedResult["paired"];
  }
}

/**
 * The messages for measuring one task's memory use and load time. The task's calls run in two equal halves: the first
 * warms up, and the second is measured.
 */
import type { TaskUsageName } from "../../../records/timing/usage.js";
import type { VariantSource } from "../../tasks/processes/messages.js";

/**
 * Makes memory use repeatable: V8 optimises after the same number of calls at any machine load, garbage collection frees
 * buffers immediately, and Math.random is seeded.
 */
export const USAGE_FLAGS: readonly string[] = [
  "--no-concurrent-recompilation",
  "--no-concurrent-osr",
  "--single-threaded-gc",
  // The default collector for young objects counts the unused ends of pages, and overstates allocations by up to 50 %.
  "--minor-ms",
  "--no-flush-bytecode",
  "--random-seed=1",
];

export interface UsageRequest {
  readonly ask: "usage";
  readonly source: VariantSource;
  /** The calls of each half of the measurement, or the time that the first half should take. With 0 calls, only `load` is valid. */
  readonly extent: { readonly calls: number } | { readonly ms: number };
}

export interface Usage {
  readonly values: Readonly<Record<TaskUsageName, number>>;
  /** The growth of live data in the second half. V8's own data can make it negative, even with a leak. */
  readonly grownBytes: number;
  /** The calls of each half. */
  readonly calls: number;
  /** The operations of a call, if it is a whole sample. `allocated` is then per operation. */
  readonly operations?: number | undefined;
  /** The time of the second half. */
  readonly ms: number;
}

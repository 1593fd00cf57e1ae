/**
 * What a filter of `hearsay bench`, or --only, selects: built-in benchmarks, and the module that they need. The
 * benchmarks' own bundle has this file, so it imports no code.
 */
import type { BuiltModule } from "../../shared/built-sources.js";
import type { KernelSuite } from "../frame/kernel-suite.js";

/** This filter selects the kernels of a gossip round (ROUND_BENCHES), and also times whole gossip rounds. */
export const OVERVIEW = "overview";

/** Maps a kernel's name to the id prefixes of its benchmarks, where the ids do not contain the name. */
export const KERNEL_BENCHES = new Map([
  // Only the engine can call these two kernels, so they are timed as part of gossip rounds.
  ["batch", ["rounds/"]],
  ["clock", ["rounds/replica-sync"]],
  ["bloom-dedup", ["bloom/"]],
  ["iblt-rateless", ["reconcile/rateless/"]],
  ["merkle-diff", ["merkle/diff", "merkle/population-diff", "merkle/summed-diff"]],
  ["merkle-sums", ["merkle/summed-"]],
  ["node-sets", ["engine/sets"]],
  [
    "peer-sampling",
    ["peers/hashed", "peers/uniform", "peers/distinct", "peers/neighbours", "peers/sampler-"],
  ],
  ["peer-sampling-weighted", ["peers/weighted", "peers/group"]],
  ["permutation", ["peers/round-robin"]],
  ["rumor-buckets", ["rumor/buckets"]],
  ["rumor-marks", ["rumor/marks"]],
  ["rumor-words", ["rumor/words"]],
  ["view-rows", ["views/"]],
  ["view-swaps", ["views/cyclon"]],
  ["weighted-strips", ["peers/weighted", "peers/group"]],
]);

export function isKernelName(filter: string): boolean {
  return KERNEL_BENCHES.has(filter);
}

export function moduleFor(filter: string, benches: KernelSuite["kernelBenches"]): BuiltModule {
  const usesSimulator = benches.some((bench) => bench.usesSimulator && selects(filter, bench.id));
  return usesSimulator || filter === OVERVIEW ? "simulator" : "library";
}

export function selects(filter: string, id: string): boolean {
  const name = nameIn(filter);
  const prefixes = KERNEL_BENCHES.get(name) ?? [];
  return id.includes(name) || prefixes.some((prefix) => id.startsWith(prefix));
}

/** A filter may begin with "kernels/". */
export function nameIn(filter: string): string {
  return filter.replace(/^kernels\/?/, "");
}

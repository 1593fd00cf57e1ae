/** Merges `hearsay wasm` records for a report, taking the latest results for each part (start-up, memory, size ...). */
import type { ModuleSize, ScopeRow, WasmRecord } from "../../../records/wasm/record.js";
import { oldestFirst } from "../../heading.js";
import { KERNEL_NAMES } from "../../speedups.js";

/**
 * The ID of the no-op kernel, whose time is only that of a call across the boundary between JavaScript and WASM.
 * Elsewhere in this file, `boundary` is a part of a record, with rows for this kernel and for others.
 */
export const NO_WORK = "boundary";

/**
 * The results that a report shows. These fields are as in a record:
 * - `starts`: start-up times, under each set of V8 flags in `variants`;
 * - `scopes`: each kernel's time by what is included, from computing alone to a user's whole call ("end-to-end");
 * - `boundary`: each kernel's time by the number of bytes that pass between JavaScript and WASM;
 * - `memory`: the memory that each kernel uses.
 */
export type WasmParts = Pick<
  WasmRecord,
  "variants" | "starts" | "scopes" | "boundary" | "memory"
> & {
  /** The size of the WASM module. */
  readonly size: ModuleSize | null;
  /** The module that `size` is compared with. */
  readonly against: ModuleSize | null;
};

/** A run with --only measures only some parts, so each part is taken from the latest record that has it. */
export function partsOf(records: readonly WasmRecord[]): WasmParts {
  const byAge = oldestFirst(records);
  const latestPart = <K extends "starts" | "scopes" | "boundary" | "memory">(
    part: K,
  ): WasmRecord[K] => byAge.findLast((record) => record[part].length > 0)?.[part] ?? [];
  const sizeResults = records.flatMap(({ size }) => size ?? []);
  const latestSize = sizeResults.at(-1);
  const earlierModule = sizeResults.length > 1 ? sizeResults[0]!.module : null;
  const startsRecord = byAge.findLast(({ starts }) => starts.length > 0);
  return {
    variants: startsRecord?.variants ?? [],
    starts: latestPart("starts"),
    scopes: latestPart("scopes"),
    // The no-op kernel goes last.
    boundary: latestPart("boundary").toSorted(
      (a, b) => Number(a.kernel === NO_WORK) - Number(b.kernel === NO_WORK),
    ),
    memory: latestPart("memory"),
    size: latestSize?.module ?? null,
    // Compare with the module that --against named, or else with that of the first record that has a size.
    against: latestSize?.against ?? earlierModule,
  };
}

/** The headline uses end-to-end timings, because they are what callers experience. */
export function headlineScopes(scopes: readonly ScopeRow[]): ScopeRow[] {
  return scopes.filter(({ scope }) => scope === "end-to-end");
}

const NAMES: Readonly<Record<string, string>> = {
  "peer-sampling": KERNEL_NAMES.sampling,
  "bloom-dedup": KERNEL_NAMES.dedup,
  "merkle-diff": KERNEL_NAMES.merkleDiff,
};

/** A kernel's name for use in a sentence. */
export function kernelName(id: string): string {
  return NAMES[id] ?? id;
}

/** Merges `hearsay wasm` records for a report, taking the latest results for each part (start-up, memory, size ...). */
import type { ModuleSize, ScopeRow, WasmRecord } from "../../../records/wasm/record.js";
import { KERNEL_NAMES } from "../../speedups.js";

/** The ID of the no-op kernel, which measures only the overhead of a call. */
export const NO_WORK = "boundary";

export type WasmParts = Pick<
  WasmRecord,
  "variants" | "starts" | "scopes" | "boundary" | "memory"
> & {
  readonly size: ModuleSize | null;
  /** The module that `size` is compared with. */
  readonly against: ModuleSize | null;
  /** The number of processes behind `starts`. */
  readonly samples: number;
  /** The number of rounds behind `scopes` and `boundary`. */
  readonly rounds: number;
};

/** Parts may come from several records (--only); two records with sizes are compared with each other. */
export function partsOf(records: readonly WasmRecord[]): WasmParts {
  const latestPart = <K extends "starts" | "scopes" | "boundary" | "memory">(
    part: K,
  ): WasmRecord[K] => records.findLast((record) => record[part].length > 0)?.[part] ?? [];
  const sizeResults = records.flatMap(({ size }) => size ?? []);
  const latestSize = sizeResults.at(-1);
  const baseline = latestSize?.against ?? (sizeResults.length > 1 ? sizeResults[0]!.module : null);
  return {
    variants: records.findLast(({ starts }) => starts.length > 0)?.variants ?? [],
    starts: latestPart("starts"),
    scopes: latestPart("scopes"),
    // Sort the no-op, which measures only call overhead, last.
    boundary: latestPart("boundary").toSorted(
      (a, b) => Number(a.kernel === NO_WORK) - Number(b.kernel === NO_WORK),
    ),
    memory: latestPart("memory"),
    size: latestSize?.module ?? null,
    against: baseline,
    samples: records.findLast(({ starts }) => starts.length > 0)?.samples ?? 0,
    rounds:
      records.findLast(({ scopes, boundary }) => scopes.length + boundary.length > 0)?.rounds ?? 0,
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

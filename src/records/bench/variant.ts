/** Converts the times of a variant to the form in which they are stored. */
import { pairedRatio } from "../../shared/statistics/interval.js";
import { median, quantile } from "../../shared/statistics/quantile.js";
import type { BenchVariant } from "./record.js";

/** With fewer samples, the chance that none lies above the true p99 exceeds 5 %. */
export const P99_SAMPLES_MIN = 300;

export interface VariantTimes {
  readonly name: string;
  readonly digest: string | null;
  /** Nanoseconds per operation in each round. */
  readonly ns: readonly number[];
  /** Whether the variant reached a steady speed. */
  readonly isSettled: boolean;
  /** Nanoseconds per operation in each sample, and the operations per sample. */
  readonly samples?: { readonly ns: readonly number[]; readonly operations: number };
}

/** Pairs each variant with WASM, round by round. There is no ratio unless both have settled. */
export function timedVariants(variants: readonly VariantTimes[]): BenchVariant[] {
  const wasm = variants.find(({ name, isSettled }) => name === "wasm" && isSettled)?.ns ?? [];
  return variants.map(({ name, digest, ns, isSettled, samples }) => {
    const paired = pairedRatio(ns.slice(0, wasm.length), wasm.slice(0, ns.length));
    return {
      name,
      status: "timed",
      note: isSettled ? null : "its speed did not settle",
      digest,
      nsPerOperation: [...ns],
      summary:
        ns.length === 0 ? null : { p50: median(ns), min: Math.min(...ns), max: Math.max(...ns) },
      overWasm: paired === null || !isSettled ? null : { ratio: paired.ratio, ci95: paired.ci95 },
      ...(samples !== undefined && samples.ns.length > 0 && { samples: percentiles(samples) }),
    };
  });
}

function percentiles({ ns, operations }: NonNullable<VariantTimes["samples"]>) {
  const sorted = Float64Array.from(ns).sort();
  const p99 = ns.length < P99_SAMPLES_MIN ? null : quantile(sorted, 0.99);
  return { count: ns.length, operations, p50: quantile(sorted, 0.5), p99 };
}

export function untimedVariant(
  name: string,
  status: "wrong" | "missing",
  note: string,
  digest: string | null,
): BenchVariant {
  return { name, status, note, digest, nsPerOperation: [], summary: null, overWasm: null };
}

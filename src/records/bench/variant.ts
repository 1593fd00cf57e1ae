/** Converts the times of a variant (one implementation of a benchmark) to the form in which they are stored. */
import { pairedRatio } from "../../shared/statistics/interval.js";
import { median, quantile } from "../../shared/statistics/quantile.js";
import type { BenchVariant } from "./record.js";

/** With fewer samples, the chance that none lies above the true p99 exceeds 5 %. */
const P99_SAMPLES_MIN = 300;
const QUANTILES_MAX = 100;

export interface VariantTimes {
  readonly name: string;
  readonly digest: string | null;
  /** Nanoseconds per operation in each round of timing. */
  readonly ns: readonly number[];
  /** Whether the variant reached a steady speed. */
  readonly isSettled: boolean;
  /** The indexes of the rounds in which it did not. Ratios leave them out. */
  readonly unsettledRounds?: readonly number[];
  /** Many short timings, for percentiles: the nanoseconds per operation in each, and the operations that each covers. */
  readonly samples?: { readonly ns: readonly number[]; readonly operations: number };
}

/** Summarises the times of each variant, and compares them with those of WASM. */
export function timedVariants(variants: readonly VariantTimes[]): BenchVariant[] {
  const settledWasm = variants.find(({ name, isSettled }) => name === "wasm" && isSettled);
  return variants.map((variant) => {
    const { name, digest, ns, isSettled, samples } = variant;
    const isComparable = isSettled && settledWasm !== undefined;
    return {
      name,
      status: "timed",
      note: isSettled ? null : "its speed did not settle",
      digest,
      nsPerOperation: [...ns],
      summary:
        ns.length === 0 ? null : { p50: median(ns), min: Math.min(...ns), max: Math.max(...ns) },
      overWasm: isComparable ? ratioOverWasm(variant, settledWasm) : null,
      ...(samples !== undefined && samples.ns.length > 0 && { samples: percentiles(samples) }),
    };
  });
}

/** Divides a variant's times by WASM's, round by round, over the rounds in which both have a settled time. */
function ratioOverWasm(variant: VariantTimes, wasm: VariantTimes): BenchVariant["overWasm"] {
  const isShared = (_: number, round: number): boolean =>
    [variant, wasm].every(
      (each) => round < each.ns.length && !each.unsettledRounds?.includes(round),
    );
  const paired = pairedRatio(variant.ns.filter(isShared), wasm.ns.filter(isShared));
  return paired === null ? null : { ratio: paired.ratio, ci95: paired.ci95 };
}

function percentiles({ ns, operations }: NonNullable<VariantTimes["samples"]>) {
  const sorted = Float64Array.from(ns).sort();
  const p99 = ns.length < P99_SAMPLES_MIN ? null : quantile(sorted, 0.99);
  const length = Math.min(QUANTILES_MAX, ns.length);
  // Each is the middle sample of an equal share of the samples.
  const quantiles = Array.from({ length }, (_, index) =>
    Number(sorted[Math.floor(((index + 0.5) * ns.length) / length)]!.toPrecision(4)),
  );
  return { count: ns.length, operations, p50: quantile(sorted, 0.5), p99, quantiles };
}

export function untimedVariant(
  name: string,
  status: "wrong" | "missing",
  note: string,
  digest: string | null,
): BenchVariant {
  return { name, status, note, digest, nsPerOperation: [], summary: null, overWasm: null };
}

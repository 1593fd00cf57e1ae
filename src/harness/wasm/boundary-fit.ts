/**
 * Fits the time of a call to its bytes: t = c0 + c1 x bytes by least squares, with the weights 1 / variance. Also finds
 * the size at which WASM and TypeScript take equal time, and the growth for large sizes.
 */
import type { Boundary, BoundaryLine } from "../../records/wasm/record.js";
import { isSureGain } from "../../shared/statistics/interval.js";
import { medianError } from "../../shared/statistics/quantile.js";
import { leastSquares, weightedLeastSquares } from "../../shared/statistics/regression.js";

type Fit = Pick<Boundary, "wasm" | "ts" | "breakEven" | "surelyFasterFrom" | "exponents">;
type Point = Boundary["points"][number];

/** A lower bound on a median's relative error. Otherwise a point with a tiny variance by chance would get all the weight. */
const ERROR_SHARE_MIN = 0.005;
/** Keeps the weight finite when a median is 0. */
const ERROR_NS_MIN = 1e-6;
/** The exponent is fitted from this size on, over at least GROWTH_SIZES_MIN sizes. */
const GROWTH_BYTES_MIN = 1024;
const GROWTH_SIZES_MIN = 5;

/** @param points ascending in bytes */
export function fitBoundary(points: readonly Point[]): Fit {
  const wasm = lineOf(points, "wasm");
  const ts = lineOf(points, "ts");
  return {
    wasm,
    ts,
    breakEven: wasm === null || ts === null ? null : crossing(wasm, ts),
    surelyFasterFrom: surelyFasterFrom(points),
    exponents: exponentsOf(points),
  };
}

function timesOf(
  { arms: variants }: Point,
  name: "wasm" | "ts",
): { readonly ns: number[]; readonly median: number } {
  return variants.find((variant) => variant.name === name)!;
}

function lineOf(points: readonly Point[], name: "wasm" | "ts"): BoundaryLine | null {
  const times = points.map((point) => timesOf(point, name));
  const line = weightedLeastSquares(
    points.map(({ bytes }) => bytes),
    times.map(({ median }) => median),
    times.map(({ ns, median }) => {
      const standardError = Math.max(medianError(ns), median * ERROR_SHARE_MIN, ERROR_NS_MIN);
      return standardError ** -2;
    }),
  );
  return (
    line && {
      c0: line.intercept,
      c0Ci95: line.interceptCi95,
      c1: line.slope,
      c1Ci95: line.slopeCi95,
      chiSquare: line.chiSquare,
    }
  );
}

/** Where c0 + c1 x bytes of both are equal, at 0 bytes or more. */
export function crossing(
  wasm: Pick<BoundaryLine, "c0" | "c1">,
  ts: Pick<BoundaryLine, "c0" | "c1">,
): NonNullable<Boundary["breakEven"]> {
  const bytes = (wasm.c0 - ts.c0) / (ts.c1 - wasm.c1);
  // Parallel lines, or lines that cross below zero bytes: one is faster throughout.
  if (!Number.isFinite(bytes) || bytes <= 0) {
    // Any size will do for the comparison. This uses 1 byte.
    const isFaster = wasm.c0 + wasm.c1 < ts.c0 + ts.c1;
    return { wasmFaster: isFaster ? "always" : "never", bytes: null };
  }
  return { wasmFaster: ts.c1 > wasm.c1 ? "above" : "below", bytes };
}

/** The smallest size from which WASM is faster at every measured size, by the confidence interval; null if none. */
function surelyFasterFrom(points: readonly Point[]): number | null {
  let from: number | null = null;
  for (const { bytes, tsOverWasm } of points.toReversed()) {
    if (!isSureGain(tsOverWasm)) break;
    from = bytes;
  }
  return from;
}

/** Fits time = a x bytes^b to the large sizes, and returns each side's exponent b. */
function exponentsOf(points: readonly Point[]): Boundary["exponents"] {
  const large = points.filter(({ bytes }) => bytes >= GROWTH_BYTES_MIN);
  if (large.length < GROWTH_SIZES_MIN) return null;
  const exponentOf = (name: "wasm" | "ts"): { b: number; ci95: BoundaryLine["c1Ci95"] } => {
    const line = leastSquares(
      large.map(({ bytes }) => Math.log(bytes)),
      large.map((point) => Math.log(timesOf(point, name).median)),
    )!;
    return { b: line.slope, ci95: line.ci95 };
  };
  return { wasm: exponentOf("wasm"), ts: exponentOf("ts") };
}

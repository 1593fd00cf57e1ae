/** Measures the cost of each reconciliation method against the number of differences, for charts. */
import { checkNumber } from "../../shared/check.js";
import type { BackendName } from "../../kernels/backend/backend.js";
import { workspace } from "../../kernels/backend/workspace.js";
import { refuseUnknown } from "../misuse.js";
import { bigintOf } from "../message.js";
import {
  reconcile,
  RECONCILE_METHODS,
  type ReconcileMethod,
  type ReconcileSettings,
} from "./reconcile.js";

export interface ReconcileCurveOptions {
  /** The number of ids on each side, 1 .. 2^24. */
  readonly items: number;
  /** The symmetric difference sizes to measure, each 0 .. 2 * items. */
  readonly differences: readonly number[];
  /** Default: all. */
  readonly methods?: readonly ReconcileMethod[];
  /** Seed of the ids; default 1. */
  readonly seed?: number;
  /** Settings for all methods; see ReconcileSettings. */
  readonly settings?: ReconcileSettings;
  /** Default wasm. */
  readonly backend?: BackendName;
}

export interface ReconcileCurveRow {
  readonly method: ReconcileMethod;
  readonly items: number;
  readonly differences: number;
  readonly bytes: number;
  readonly messages: number;
  readonly roundTrips: number;
  /** Whether the method gave up and sent all ids. */
  readonly fellBack: boolean;
}

/** Reconciles sets of `items` random ids, by every method and number of differences. */
export function reconcileCurve(options: ReconcileCurveOptions): ReconcileCurveRow[] {
  refuseUnknown("reconcileCurve", options, [
    "items",
    "differences",
    "methods",
    "seed",
    "settings",
    "backend",
  ]);
  const { items, differences, methods = RECONCILE_METHODS, seed = 1, backend = "wasm" } = options;
  checkNumber("items", items, { min: 1, max: 2 ** 24, integer: true });
  checkNumber("seed", seed, { min: 0, max: 2 ** 32 - 1, integer: true });
  return differences.flatMap((differenceSize) => {
    checkNumber("differences", differenceSize, { min: 0, max: 2 * items, integer: true });
    const [a, b] = differingSets(items, differenceSize, seed, backend);
    return methods.map((method) => {
      const found = reconcile(a, b, { ...options.settings, method, backend });
      const { bytes, messages, roundTrips, fellBack } = found;
      return { method, items, differences: differenceSize, bytes, messages, roundTrips, fellBack };
    });
  });
}

/** Two sets of `items` random ids; `b` has one more where `differences` is odd. */
export function differingSets(
  items: number,
  differences: number,
  seed: number,
  backend: BackendName = "wasm",
): [a: BigUint64Array, b: BigUint64Array] {
  const { kernels } = workspace(backend);
  const onlyInA = Math.floor(differences / 2);
  const onlyInB = differences - onlyInA;
  const ids = BigUint64Array.from({ length: items + onlyInB }, (_, i) =>
    // XXH64 is a bijection on 64-bit words, so the ids are distinct.
    bigintOf(kernels.xxh64Of8(i, 0, seed, 0), kernels.xxh64High()),
  );
  // The sets are overlapping windows into `ids`, offset by `onlyInA`.
  return [ids.subarray(0, items), ids.subarray(onlyInA)];
}

/** The seed of all random tests, and the part of a large check that one run takes. */
import type { TestContext } from "vitest";
import { Random } from "./random.js";

/** Fixed, unless HEARSAY_TEST_SEED=<seed> sets another, as .ci/full does. */
export const testSeed = Number(process.env["HEARSAY_TEST_SEED"] ?? 1) >>> 0;

export const isFull = process.env["HEARSAY_FULL"] === "1";

/** Skips a long test, unless HEARSAY_FULL=1. CONTRIBUTING.md says which tests must run without it. */
export function onlyInFull(context: TestContext): void {
  context.skip(!isFull, "it is long; HEARSAY_FULL=1 runs it");
}

/**
 * `count` of the cases, in their order, chosen by the seed. All cases with HEARSAY_FULL=1.
 * Not for tests with a snapshot: -u would delete the snapshots of the other cases.
 */
export function sample<const T>(cases: readonly T[], count: number): T[] {
  const chosen = [...cases];
  const random = new Random(`${testSeed} ${cases.length} ${count}`);
  while (!isFull && chosen.length > count) chosen.splice(random.below(chosen.length), 1);
  return chosen;
}

import { expect, it } from "vitest";
import type { TrialRun } from "../trial-run.js";
import { AwakeMarks } from "./awake.js";
import { NEVER } from "./planned-faults.js";

interface Case {
  readonly shards: number;
  readonly churn: number;
  /** They take turns, tick by tick. */
  readonly threads: number;
}

/** For each computation of a shard's bits, its tick and the tick at which they expire. A period has 4 ticks. */
function computations({ shards, churn, threads }: Case, ticks: readonly number[]): string {
  const found: string[] = [];
  let now = 0;
  const environment = { churn, outages: [] };
  const plan = { shards, environment, fields: { awakeBits: {} }, clock: { periodTicks: 4 } };
  const kernels = { markLives: (_: number, until: number) => found.push(`${now}-${until}`) };
  const run = { task: { plan }, backend: { kernels }, words: [] } as unknown as TrialRun;
  const marks = Array.from({ length: threads }, () => new AwakeMarks(run, 0));
  // In its first tick, a thread cannot rule out that an outage changes.
  for (now of ticks) marks[now % threads]!.update(now, now < threads);
  return found.join(" ");
}

const EVERY_TICK = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9];

it.each([1, 2, 3])("computes the bits at the same ticks with %i threads", (threads) => {
  expect(computations({ shards: 2, churn: 1, threads }, EVERY_TICK)).toBe("0-4 4-8 8-12");
  expect(computations({ shards: 2, churn: 0, threads }, EVERY_TICK)).toBe(`0-${NEVER}`);
});

it("catches up when a single shard skips the start of a period", () => {
  const ticks = [0, 3, 6, 7, 17];
  expect(computations({ shards: 1, churn: 1, threads: 1 }, ticks)).toBe("0-4 6-8 17-20");
});

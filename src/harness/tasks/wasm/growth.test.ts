import { expect, it } from "vitest";
import { growthOf } from "./growth.js";

/** A memory that doubles when it is full. */
function growth(callMs: number, usedAfter: (calls: number) => number): Promise<number | null> {
  let calls = 0;
  const bytes = (): number => 2 ** Math.ceil(Math.log2(Math.max(2 ** 16, usedAfter(calls))));
  return growthOf(
    (more) => (calls += more),
    bytes,
    () => calls * callMs,
  );
}

it.each([
  [0.001, 48],
  [0.1, 70_000],
  [20, 5e6],
])("finds a leak in calls of %d ms that keep %d bytes", async (ms, kept) => {
  const found = (await growth(ms, (calls) => calls * kept))!;
  expect(found / kept).toBeGreaterThan(0.5);
  expect(found / kept).toBeLessThan(2.1);
});

it("finds a leak that fills the initial memory just as the time is up", async () => {
  // After 200 ms, the 16,384 calls have grown 4 MiB once.
  expect(await growth(0.02, (calls) => Math.max(2 ** 22, calls * 342))).toBeGreaterThan(342 / 2);
});

it("finds none in memory that grows only at first, and cannot tell from a few calls", async () => {
  expect(await growth(0.1, (calls) => 1e6 * Math.min(calls, 20))).toBe(0);
  expect(await growth(20, (calls) => 1e6 * Math.min(calls, 6))).toBe(0);
  // An allocator that grows by single pages, and inputs of which later ones are a little larger.
  let calls = 0;
  const bytes = (): number => (calls === 0 ? 0 : 1e6 + 2 ** 16 * Math.ceil(Math.log2(calls)));
  expect(
    await growthOf(
      (more) => (calls += more),
      bytes,
      () => 5 * calls,
    ),
  ).toBe(0);
  expect(await growth(1000, (calls) => 1e6 * calls)).toBeNull();
});

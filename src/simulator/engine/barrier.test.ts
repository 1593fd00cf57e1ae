/** Work that workers share. The workers are run one after the other, or one within a part of another. */
import { expect, it } from "vitest";
import { Barrier, CONTROL_BYTES, PARTS_MAX, resetControl } from "./barrier.js";

function workerGroup(workers: number, buffer = new SharedArrayBuffer(CONTROL_BYTES)): Barrier[] {
  return Array.from({ length: workers }, () => new Barrier(buffer, 0, workers));
}
function finished(barrier: Barrier, parts: number, first: number): number[] {
  const all: number[] = [];
  barrier.share(parts, first, (part) => all.push(part));
  return all;
}

it("a worker that is done takes the last parts of a slow worker", () => {
  const [fast, slow] = workerGroup(2);
  const byFast: number[] = [];
  const bySlow: number[] = [];
  slow!.share(8, 4, (part) => {
    bySlow.push(part);
    if (part === 5) byFast.push(...finished(fast!, 8, 0));
  });
  expect([byFast, bySlow]).toEqual([
    [0, 1, 2, 3, 7, 6],
    [4, 5],
  ]);
});

it("a worker runs at most twice its share, and the others run the rest", () => {
  const shares = workerGroup(4).map((barrier, worker) => finished(barrier, 8, 2 * (3 - worker)));
  expect(shares).toEqual([[6, 7, 5, 4], [3, 2, 1, 0], [], []]);
});

it("runs all parts after many works with fewer parts, and in the next trial", () => {
  const buffer = new SharedArrayBuffer(CONTROL_BYTES);
  for (const between of [0, 255, 256]) {
    resetControl(buffer, 0);
    const [barrier] = workerGroup(1, buffer);
    expect(finished(barrier!, PARTS_MAX, 0)).toHaveLength(PARTS_MAX);
    for (let work = 0; work < between; work++) finished(barrier!, 1, 0);
    if (between > 0) expect(finished(barrier!, PARTS_MAX, 0)).toHaveLength(PARTS_MAX);
  }
});

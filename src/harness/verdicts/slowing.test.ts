import { expect, it } from "vitest";
import type { MeasuredRound } from "../../records/timing/record.js";
import { slowingFlaws } from "./slowing.js";

/**
 * A round whose base is flat.
 * @param time of the head's block with this number
 */
function roundOf(time: (block: number) => number): MeasuredRound {
  const warmUp = (of: typeof time) => ({
    state: "flat" as const,
    ns: Array.from({ length: 16 }, (_, at) => of(at)),
  });
  const quads = Array.from({ length: 10 }, (_, at): MeasuredRound["quads"][number] => ({
    order: "ABBA",
    ns: [100, time(16 + 2 * at), time(17 + 2 * at), 100],
  }));
  return {
    seed: 1,
    confirms: false,
    costMs: 1,
    quads,
    warmUp: { base: warmUp(() => 100), head: warmUp(time) },
  };
}

const growing = roundOf((block) => 100 + 10 * block + 15 * (block % 3));
const flat = roundOf(() => 100);

it("finds the side whose blocks get longer in half of the rounds", () => {
  expect(slowingFlaws([growing, flat])).toMatchObject([{ side: "head", kind: "slowing" }]);
  expect(slowingFlaws([growing, flat, flat])).toEqual([]);
});

it.each<[string, (block: number) => number]>([
  ["another program starts", (block) => (block < 18 ? 100 : 200) + block / 100],
  ["other programs disturb more and more blocks", (block) => (block % 9 < block / 4.5 ? 300 : 100)],
  ["the machine gets busier", (block) => 100 + 3 * block],
  ["the processor drifts", (block) => 100 + block / 2],
  ["V8 compiles the task", (block) => 100 + 1000 / (block + 1)],
])("finds nothing when %s", (_, time) => {
  expect(slowingFlaws([roundOf(time)])).toEqual([]);
});

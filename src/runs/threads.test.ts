import { expect, it } from "vitest";
import { trialsAtOnce } from "./threads.js";

const MIB = 2 ** 20;

it.each([
  ["cores", {}, 8, 64_000, 8],
  ["cores, with several workers per trial", { workers: 3 }, 8, 64_000, 2],
  ["the memory of the threads", {}, 64, 400, 2],
  ["the memory of the trials", { bytes: 1000 * MIB }, 64, 4000, 3],
  ["the minimum of one", {}, 64, 10, 1],
])("the number of parallel trials follows %s", (_, needs, cores, freeMib, expected) => {
  expect(trialsAtOnce(needs, { cores, freeBytes: freeMib * MIB })).toBe(expected);
});

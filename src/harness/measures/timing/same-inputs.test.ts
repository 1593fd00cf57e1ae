import { expect, it } from "vitest";
import type { RoundResult } from "./round.js";
import { pairOf } from "./row.js";
import { withSameInputs } from "./same-inputs.js";

type Outcome = (seed?: number) => Partial<RoundResult>;

function fail(): never {
  throw new Error("EADDRINUSE");
}

async function twoRounds(suite: string, outcome: Outcome) {
  const seeds: (number | undefined)[] = [];
  const measure = (seed?: number): Promise<RoundResult> => {
    seeds.push(seed);
    return Promise.resolve(outcome(seed) as RoundResult);
  };
  const pair = pairOf({ root: "", suite, bench: "a" }, "x", "x");
  await withSameInputs(pair, { seed: 1 }, measure);
  const { seedNote } = await withSameInputs(pair, { seed: 2 }, measure);
  return [seeds, seedNote !== undefined];
}

it.each<[string, Outcome, (number | undefined)[], boolean]>([
  ["random inputs", () => ({}), [1, 2], false],
  ["a random port", (seed) => (seed ? fail() : {}), [1, undefined, undefined], true],
])("the seeds and the warning of a file with %s", async (name, outcome, seeds, warns) => {
  expect(await twoRounds(name, outcome)).toEqual([seeds, warns]);
});

it("a file that also fails without the seed has failed", async () => {
  await expect(twoRounds("broken", fail)).rejects.toThrow("EADDRINUSE");
});

it.each([1, 2])("a crash in round %i is not retried with other inputs", async (round) => {
  const outcome: Outcome = (seed) => (seed === round ? expect.unreachable("a crash") : {});
  await expect(twoRounds("flaky", outcome)).rejects.toThrow("a crash");
});

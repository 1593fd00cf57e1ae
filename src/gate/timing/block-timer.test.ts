import { setFlagsFromString } from "node:v8";
import { runInThisContext } from "node:vm";
import { expect, it } from "vitest";
import { NOTHING } from "../suites/task.js";
import { BlockTimer } from "./block-timer.js";

setFlagsFromString("--allow-natives-syntax");
const isYoung = runInThisContext("(value) => %InYoungGeneration(value)") as (
  value: object,
) => boolean;

it("what a user's task has kept is in the old generation after its warm-up", async () => {
  let kept = {};
  const run = (): number => Object.keys((kept = { cached: true })).length;
  run();
  expect(isYoung(kept)).toBe(true);
  await new BlockTimer({ run, empty: NOTHING.number }).warmUp(4, { msMin: 1, blocksMin: 1 });
  expect(isYoung(kept)).toBe(false);
});

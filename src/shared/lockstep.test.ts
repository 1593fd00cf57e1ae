/** The order in which trials take turns. */
import { setImmediate as later } from "node:timers/promises";
import { expect, it } from "vitest";
import { inSteps, runInLockstep, turnLength } from "./lockstep.js";

/** A trial that logs the start and the end of each part. */
function loggedTrial(name: string, rounds: number, log: string[]) {
  const work = async (part: string): Promise<void> => {
    log.push(`(${part}`);
    await later();
    log.push(")");
  };
  return inSteps(async (onPause) => {
    await work("setup");
    for (let round = 1; round <= rounds; round++) {
      await onPause("timed");
      await work(`${name}${round}`);
    }
    await onPause("untimed");
    await work("digest");
  });
}

it("runs each timed turn alone, also after the other side's last round", async () => {
  const log: string[] = [];
  await runInLockstep([loggedTrial("a", 2, log), loggedTrial("b", 4, log)]);
  expect(log.join("")).toBe("(setup(setup))(a1)(b1)(a2)(b2)(b3)(b4)(digest(digest))");
});

it("stops when a side dies while it is paused", async () => {
  const log: string[] = [];
  const dying = inSteps(async (onPause) => {
    await Promise.race([onPause("timed"), later()]);
    throw new Error("died");
  });
  await expect(runInLockstep([loggedTrial("a", 9, log), dying])).rejects.toThrow("died");
  expect(log.join("")).toBe("(setup)(a1)");
});

it("joins short rounds into one turn, and leaves short trials whole", () => {
  expect(turnLength({ elapsedMs: 1300, rounds: 26 })).toBe(1);
  expect(turnLength({ elapsedMs: 1000, rounds: 500 })).toBe(10);
  expect(turnLength({ elapsedMs: 25, rounds: 17 })).toBeUndefined();
});

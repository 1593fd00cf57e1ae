import { setFlagsFromString } from "node:v8";
import { runInThisContext } from "node:vm";
import { expect, it } from "vitest";
import { NOTHING } from "../suites/task.js";
import { BlockTimer, PROCESS_CLOCK } from "./block-timer.js";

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

it.each([
  { overhead: 0.8, slowdown: 1 / 3 },
  { overhead: 0.25, slowdown: 3 },
])(
  "finds an overhead of $overhead, whenever the machine's speed changes",
  async ({ overhead, slowdown }) => {
    for (let changeAt = 0; changeAt < 60; changeAt++) {
      let ms = 0;
      let blocks = 0;
      const loop = (run: () => unknown, calls: number): number => {
        const callMs = run === NOTHING.number ? overhead : 1;
        ms += calls * callMs * (blocks++ < changeAt ? 1 : slowdown);
        return 0;
      };
      const clock = { ...PROCESS_CLOCK, moment: () => ({ ms, waitedNs: 0 }) };
      const found = await new BlockTimer({ run: () => 1, loop: () => loop }, clock).inspect(4);
      expect(found.overhead, `a change at block ${changeAt}`).toBeCloseTo(overhead, 6);
    }
  },
);

it("still counts a task's deferred work after blocks of empty calls", async () => {
  let ms = 0;
  const loop = (run: () => unknown, calls: number): number => {
    ms += calls;
    if (run !== NOTHING.number) setImmediate(() => (ms += 3 * calls));
    return 0;
  };
  const clock = { ...PROCESS_CLOCK, moment: () => ({ ms, waitedNs: 0 }) };
  const timer = new BlockTimer({ run: () => 1, empty: NOTHING.number, loop: () => loop }, clock);
  await timer.warmUp(4, { msMin: 100, blocksMin: 4 });
  expect((await timer.inspect(4)).overhead).toBe(0.25);
  expect((await timer.block(4)).ns).toBe(4e6);
});

it.each([
  ["a wait for a core", 1, false],
  ["the task's own work", 0, true],
])("tells whether %s is a slow call", async (_, waitedShare, isSlowCall) => {
  const time = { ms: 0, waitedNs: 0 };
  let done = 0;
  const loop = (_run: unknown, calls: number): number => {
    const pauseMs = 30 * (Math.floor((done + calls) / 2048) - Math.floor(done / 2048));
    done += calls;
    time.ms += calls / 100 + pauseMs;
    time.waitedNs += waitedShare * pauseMs * 1e6;
    return 0;
  };
  const clock = { ...PROCESS_CLOCK, now: () => time.ms, moment: () => ({ ...time }) };
  const timer = new BlockTimer({ run: () => 1, empty: NOTHING.number, loop: () => loop }, clock);
  expect("rare" in (await timer.calibrate())).toBe(isSlowCall);
});

import { setImmediate } from "node:timers/promises";
import { expect, it } from "vitest";
import { Slots } from "./slots.js";

/** Job N takes `turns[N]` turns of the event loop, and fails where it is in `failing`. */
async function runJobs(slots: number, turns: readonly number[], failing: readonly number[] = []) {
  const finished: string[] = [];
  let next = 0;
  const outcome = await new Slots([...Array(slots).keys()])
    .drain<number>({
      next: () => (next < turns.length ? next++ : undefined),
      run: async (job, slot) => {
        for (let turn = 0; turn < turns[job]!; turn++) await setImmediate();
        if (failing.includes(job)) throw new Error(`job ${job}`);
        finished.push(`${job} in ${slot}`);
      },
    })
    .catch((error: unknown) => (error as Error).message);
  return { finished, outcome };
}

it("gives the next job to the slot that is free", async () => {
  expect(await runJobs(2, [9, 1, 1])).toEqual({
    finished: ["1 in 1", "2 in 1", "0 in 0"],
    outcome: undefined,
  });
});

it("finishes the jobs that run after a failure, and starts no other", async () => {
  expect(await runJobs(2, [9, 1, 1], [1])).toEqual({ finished: ["0 in 0"], outcome: "job 1" });
});

it.each([1, 2, 3])("reports the first job that fails, with %d slots", async (slots) => {
  expect((await runJobs(slots, [9, 1, 1], [0, 1, 2])).outcome).toBe("job 0");
});

it("starts waiting jobs by their order, and never more than there are slots", async () => {
  const slots = new Slots([{ isBusy: false }, { isBusy: false }]);
  const started: string[] = [];
  const job = (name: string, order: number): Promise<void> =>
    slots.use(async (slot) => {
      expect(slot.isBusy).toBe(false);
      slot.isBusy = true;
      started.push(name);
      await setImmediate();
      slot.isBusy = false;
    }, order);
  await Promise.all([job("a", 9), job("b", 9), job("c", 5), job("d", 1), job("e", 5)]);
  expect(started).toEqual(["a", "b", "d", "c", "e"]);
});

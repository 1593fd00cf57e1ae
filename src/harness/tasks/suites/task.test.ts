import { expect, it } from "vitest";
import { BlockTimer, PROCESS_CLOCK } from "../timer/block-timer.js";
import { prepareTask } from "./task.js";

it("makes all calls from one call site", async () => {
  const sites = new Set<string | undefined>();
  const run = (): number => sites.add(new Error().stack!.split("\n")[2]).size;
  const variant = await prepareTask({ name: "x", run, options: {} });
  sites.clear();
  expect(variant.loop()(run, 7)).toBe(7);
});

it.each(["call", "hook"])(
  "subtracts the clock's cost, and a wait for a CPU in a %s",
  async (place) => {
    let ns = 0;
    let waitedNs = 0;
    const spend = (name: string, ownNs: number) => (): void => {
      ns += ownNs;
      if (name === place && waitedNs === 0 && ns > 1e4) ns += waitedNs = 3e6;
    };
    const task = { name: "x", run: spend("call", 85), options: { beforeEach: spend("hook", 50) } };
    const clock = { ...PROCESS_CLOCK, moment: () => ({ ms: ns / 1e6, waitedNs }) };
    const timer = new BlockTimer(await prepareTask(task, false, () => (ns += 134) / 1e6), clock);
    expect((await timer.block(1000)).ns).toBeCloseTo(85);
  },
);

it("does not take a long call for a wait that fell into a hook", async () => {
  let ns = 0;
  let waitedNs = 0;
  let calls = 0;
  const beforeEach = () => (ns += ++calls === 50 ? (waitedNs = 3e6) : 0);
  const task = { name: "x", run: () => (ns += calls === 70 ? 1e6 : 0), options: { beforeEach } };
  const clock = { ...PROCESS_CLOCK, moment: () => ({ ms: ns / 1e6, waitedNs }) };
  const timer = new BlockTimer(await prepareTask(task, false, () => ns / 1e6), clock);
  expect((await timer.block(1000)).ns).toBeCloseTo(1000);
});

it("refuses a hook that returns a promise only in later calls", async () => {
  let calls = 0;
  const beforeEach = () => (++calls === 3 ? Promise.resolve() : undefined);
  const variant = await prepareTask({ name: "x", run: () => 1, options: { beforeEach } });
  expect(() => variant.loop()(variant.run, 5)).toThrow("declare it async");
});

it("never runs a task's hooks without the task, whose work they may check", async () => {
  let bytes = 0;
  const queue: number[] = [];
  const options = {
    beforeEach: () => queue.push((bytes += 1000)),
    afterEach: () => expect(queue).toEqual([]),
  };
  const run = () => ((bytes += 48), queue.pop());
  const clock = { ...PROCESS_CLOCK, allocatedBytes: () => bytes, heapBytes: () => bytes };
  const timer = new BlockTimer(await prepareTask({ name: "x", run, options }), clock);
  expect((await timer.inspect(4)).allocated).toBe(48);
});

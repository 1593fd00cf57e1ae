/** Tasks in this process: loops call what they should, and results have tinybench's format. */
import { Bench } from "tinybench";
import { expect, it } from "vitest";
import { pairEstimate } from "../../../records/timing/estimate.js";
import { BlockTimer, PROCESS_CLOCK } from "../timer/block-timer.js";
import { rowOfPair } from "../../bench/quick.js";
import { statisticsOf } from "./results.js";
import { prepareTask } from "./task.js";
import { quadsOf, timeInOneProcess } from "../../bench/one-process.js";
import type { TimedTask } from "./timed.js";

it("calls a task between its hooks, as often as asked", async () => {
  const log: string[] = [];
  const note = (word: string) => () => void log.push(word);
  const options = { beforeAll: note("all"), beforeEach: note("b"), afterEach: note("a") };
  const variant = await prepareTask({ name: "x", run: note("run"), options });
  expect(log.splice(0)).toEqual(["all", "b", "run", "a"]);
  await variant.loop()(variant.run, 5);
  expect(log.join(" ")).toBe(Array.from({ length: 5 }, () => "b run a").join(" "));
  expect(variant.ownMs!()).toBeGreaterThan(0);
});

it("does not count the bytes that hooks allocate", async () => {
  let bytes = 0;
  const options = { beforeEach: () => void (bytes += 5000) };
  const variant = await prepareTask({ name: "x", run: () => (bytes += 48), options });
  const clock = { ...PROCESS_CLOCK, allocatedBytes: () => bytes, heapBytes: () => bytes };
  expect((await new BlockTimer(variant, clock).inspect(16)).allocated).toBe(48);
});

it("awaits only calls that return a promise, one after the other", async () => {
  let running = 0;
  let most = 0;
  const run = async (): Promise<void> => {
    most = Math.max(most, ++running);
    await Promise.resolve();
    running--;
  };
  const variant = await prepareTask({ name: "x", run, options: {} });
  const loop = variant.loop()(variant.run, 7);
  expect(loop).toBeInstanceOf(Promise);
  await loop;
  expect([running, most]).toEqual([0, 1]);
  const plain = await prepareTask({ name: "x", run: () => 3, options: {} });
  expect(plain.loop()(plain.run, 7)).toBe(21);
});

it("takes digests of the result, and refuses what cannot be compared", async () => {
  const digest = async (result: unknown) => {
    const task = { name: "x", run: () => result, options: { digest: (each: unknown) => each } };
    return (await prepareTask(task)).digest!();
  };
  expect(await digest([1, 2n])).toBe(await digest([1, 2n]));
  expect(await digest(Uint8Array.of(1))).not.toBe(await digest(Uint8Array.of(2)));
  await expect(digest(() => 1)).rejects.toThrow("digest must return");
});

it("gives the same statistics as tinybench for the same samples", async () => {
  const samples = [5, 1, 4, 9, 2, 6, 5, 3];
  let at = 0;
  const bench = new Bench({ iterations: samples.length, time: 0, warmup: false });
  bench.add("x", () => ({ overriddenDuration: samples[at++] }), { async: false });
  const { result } = (await bench.run())[0]!;
  if (!("latency" in result)) throw new Error(result.state);
  const own = statisticsOf(samples);
  for (const [name, value] of Object.entries(result.latency)) {
    if (typeof value === "number") expect(own[name as "mean"], name).toBeCloseTo(value, 9);
  }
});

it("times tasks alternately in one process: one round, and no verdict", async () => {
  const task = (name: string, steps: number) => {
    const run = (): number => {
      let x = 1;
      for (let i = 0; i < steps; i++) x = (Math.imul(x, 5) + i) | 0;
      return x;
    };
    return { name, run, options: {} };
  };
  const tasks = [task("a", 1e4), task("b", 1e4), task("c", 1e4)];
  const timed = await timeInOneProcess(tasks, { seed: 2, quads: 8, msMax: 1 });
  const [a, b, c] = timed as readonly TimedTask[];
  for (const pass of [0, 7]) {
    // Forward and then in reverse: each task's positions have the same sum, so linear drift
    // cancels.
    for (const { blocks } of [a!, b!, c!]) {
      expect(blocks[pass]![0].place + blocks[pass]![1].place).toBe(5);
    }
  }
  expect(new Set([...quadsOf(a!, b!), ...quadsOf(b!, c!)].map(({ order }) => order)).size).toBe(2);
  const row = rowOfPair("x", a!, b!, { seed: 2, costMs: 1 });
  expect(row.rounds).toHaveLength(1);
  expect(row.verdict).toMatchObject({ state: "inconclusive", look: 0 });
  expect(pairEstimate(row)!.ratio).toBeGreaterThan(0);
});

it("lets each task see what its own setup made, also beside one that throws", async () => {
  let steps = 0;
  const seen = new Map<string, Set<number>>();
  const task = (name: string, own: number) => ({
    name,
    run: () => {
      seen.set(name, (seen.get(name) ?? new Set()).add(steps));
      if (own === 0) throw new Error("no steps");
    },
    options: { beforeAll: () => void (steps = own), afterAll: () => void (steps = -1) },
  });
  const tasks = [task("few", 10), task("none", 0), task("many", 1000)];
  const [few, none, many] = await timeInOneProcess(tasks, { seed: 3, quads: 8, msMax: 1 });
  expect(none).toEqual(new Error("no steps"));
  expect([...seen]).toEqual(
    expect.arrayContaining([
      ["few", new Set([10])],
      ["many", new Set([1000])],
    ]),
  );
  expect(quadsOf(few as TimedTask, many as TimedTask)).toHaveLength(8);
});

/** Code that times calls within one process, on a simulated clock: each call moves the clock by a known time. */
import { beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { VariantServer } from "../../../src/harness/tasks/processes/variant-server.js";
import { openVariant } from "../../../src/harness/tasks/processes/variants.js";
import type { Clock } from "../../../src/harness/tasks/timer/block-timer.js";
import { callsOfBlock } from "../../../src/harness/verdicts/block-size.js";
import { FigureSide } from "../../../src/harness/tasks/timer/figure-side.js";
import type { Reply, Request } from "../../../src/harness/tasks/processes/messages.js";
import { serveStream } from "../../../src/harness/tasks/timer/open-loop.js";
import { warmUp } from "../../../src/shared/statistics/steady.js";
import { LatencyHistogram } from "../../../src/shared/statistics/latency-histogram.js";
import { lineOf } from "../../outcomes.js";

const world = { ms: 0, bytes: 0, calls: 0, collections: 0, variant: {} };

const clock: Clock = {
  now: () => world.ms,
  // The thread waits for a processor for a quarter of the time.
  moment: () => ({ ms: world.ms, waitedNs: world.ms * 250_000 }),
  allocatedBytes: () => world.bytes,
  heapBytes: () => world.bytes,
  collectGarbage: () => void world.collections++,
  promoteSurvivors: () => undefined,
};

const bench = {
  id: "b",
  sizes: [2, 32],
  headlineSize: 32,
  prepare: (size: number) =>
    Promise.resolve({
      arms: [{ name: "ts", run: taking(size / 64), digest: () => `d${size}`, ...world.variant }],
    }),
};

/** A function that takes `ms` and allocates 24 bytes. */
const taking = (ms: number) => (): number => {
  world.ms += ms;
  world.bytes += 24;
  return ++world.calls;
};

beforeEach(() => {
  Object.assign(world, { ms: 1024, bytes: 999, calls: 0, collections: 0, variant: {} });
});

it.each([
  ["steady after its blocks", 10, 0, 20, "flat"],
  ["steady after its time", 2, 0, 50, "flat"],
  ["rising for 200 blocks", 1, 1, 200, "no-steady-state"],
  ["rising for a second", 10, 1, 100, "no-steady-state"],
  ["rising for its blocks", 100, 1, 20, "no-steady-state"],
  ["too slow for its blocks", 500, 0, 10, "no-steady-state"],
])("a warm-up ends when it is %s", async (_, ms, rise, blocks, state) => {
  const block = (): Promise<number> => Promise.resolve(1 + rise * taking(ms)());
  const found = await warmUp(block, { msMin: 100, blocksMin: 20 }, clock.now);
  expect([found.ns.length, found.state]).toEqual([blocks, state]);
});

it("blocks with hooks stop growing when two of them take more than 40 ms", async () => {
  const block = (calls: number): Promise<number> => Promise.resolve((taking(5 * calls)(), 1000));
  expect([
    await callsOfBlock(block, true, undefined, clock.now),
    await callsOfBlock(block, false, undefined, clock.now),
  ]).toEqual([8, 2048]);
});

it("a stream begins after one gap, and adds up its results", () => {
  const histogram = new LatencyHistogram();
  let ms = 0;
  const served: number[] = [];
  expect(
    serveStream(
      () => served.push(ms),
      { messages: 3, gapNs: 4e6 },
      histogram,
      () => ++ms,
    ),
  ).toBe(6);
  expect([served, Math.round(histogram.percentile(1) / 1e3)]).toEqual([[5, 9, 13], 1000]);
});

it("other figures are those of the calls", async () => {
  const newLoop = () => (run: () => unknown, calls: number) =>
    Array.from({ length: calls }, run).length;
  const at = (size: number) => Promise.resolve({ run: taking(size / 8), digest: `d${size}` });
  const side = new FigureSide(
    { run: taking(1), newLoop, sizes: [2, 32], headlineSize: 32, at },
    clock,
  );
  const usage = vi.spyOn(process, "cpuUsage").mockReturnValue({ user: 30, system: 10 });
  expect([await side.answer({ figure: "usage", calls: 5 }), world.calls]).toEqual([
    { usage: { cpuNs: 8000, heapBytes: 24 } },
    120,
  ]);
  usage.mockRestore();
  const growth = [2, 4, 8, 16, 32].map((size) => ({
    size,
    digest: `d${size}`,
    ns: size * 125_000,
  }));
  // Sizing takes 15 + 7 + 3 + 1 + 1 calls, the warm-ups 15 blocks or 8, and each answer 5 blocks of each size.
  for (const calls of [120 + 27 + 233 + 80, 540]) {
    expect([await side.answer({ figure: "growth" }), world.calls]).toEqual([{ growth }, calls]);
  }
  // All messages are due at once, so message k waits for k ms.
  const { latencies } = await side.answer({ figure: "tails", stream: { messages: 100, gapNs: 0 } });
  expect(Object.values(latencies!).map((value) => Number(value.toPrecision(2)))).toEqual([
    100, 5e7, 9e7, 9.9e7,
  ]);
});

describe("the process of a variant", () => {
  function child(): (request: Request) => Promise<Reply> {
    const ticks = vi
      .spyOn(process.hrtime, "bigint")
      .mockImplementation(() => BigInt(world.ms * 1e6));
    onTestFinished(() => ticks.mockRestore());
    const server = new VariantServer(clock, (source, loader, compares) =>
      openVariant(source, loader, compares, ({ root }) =>
        Promise.resolve(root === null ? [bench] : []),
      ),
    );
    return (request) =>
      server.answer(request).catch((error: Error) => ({ failure: error.message }));
  }
  const source = { root: null, bench: "b", variant: "ts", smallest: false };

  it("answers each request with the calls that it needs", async () => {
    const ask = child();
    const requests: Request[] = [
      { ask: "calibrate" },
      { ask: "prepare", source: { ...source, bench: "other" } },
      { ask: "prepare", source: { ...source, root: "", suite: null } },
      { ask: "prepare", source: { ...source, variant: "other" } },
      { ask: "prepare", source: { ...source, smallest: true } },
      { ask: "prepare", source },
      { ask: "calibrate" },
      { ask: "warm-up", calls: 4, msMin: 0, blocksMin: 17 },
      { ask: "block", calls: 7, collects: false },
      { ask: "block", calls: 1, collects: true },
      ...[1, 4, 26, 32, 256].map((calls) => ({ ask: "inspect", calls }) as const),
      { ask: "figure", figure: "growth" },
      { ask: "tiers", calls: 1 },
    ];
    const lines = [];
    for (const request of requests) {
      world.calls = 0;
      lines.push(
        `${request.ask}: ${lineOf(await ask(request))}, ${world.calls} calls, ${world.collections} collections`,
      );
    }
    expect(lines.join("\n")).toMatchSnapshot();
  });

  it("uses the clock and the loop of a variant that has them, and refuses a wrong result", async () => {
    const ask = child();
    const loop = () => (run: () => number, calls: number) =>
      Promise.resolve(Array.from({ length: calls }, run).length);
    world.variant = { loop, ownMs: () => 5 + world.calls / 8 };
    await ask({ ask: "prepare", source });
    expect([
      (await ask({ ask: "block", calls: 3, collects: false })).block!.ns,
      world.calls,
    ]).toEqual([93_750, 3]);
    expect(await ask({ ask: "calibrate" })).toEqual({ calls: 32 });
    world.variant = { check: () => "a wrong sum" };
    expect(await ask({ ask: "prepare", source })).toEqual({ failure: "a wrong sum" });
  });
});

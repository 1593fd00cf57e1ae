/** What a round asks of its two processes, and what it keeps of their answers. The processes and the clock are simulated. */
import { beforeEach, expect, it } from "vitest";
import { generatedLoop } from "../../../src/harness/tasks/timer/block-timer.js";
import type { Reply, Request } from "../../../src/harness/tasks/processes/messages.js";
import { probePair } from "../../../src/harness/measures/timing/probe.js";
import type { Machine } from "../../../src/harness/tasks/processes/pair.js";
import { measureRound, type RoundPlan } from "../../../src/harness/measures/timing/round.js";
import { hashOf, lineOf } from "../../outcomes.js";

const world = {
  ms: 0,
  cores: 2,
  log: [] as string[],
  /** Answers that differ from the usual ones. `count` is the number of the request to this process. */
  reply: (_side: string, _request: Request, _count: number): Reply => ({}),
};

const machine: Machine = {
  now: () => world.ms,
  cores: () => world.cores,
  shareCore: (pids, choice) =>
    Promise.resolve(world.log.push(`share ${lineOf([pids, choice])}`) > 0),
  readDisturbance: () => ({
    stealJiffies: world.ms / 50,
    allJiffies: world.ms,
    throttledMs: world.ms / 4,
  }),
  start(options) {
    const pid = world.log.push(`start ${lineOf(options)}`);
    let side = "";
    let count = 0;
    const stop = (): void => void world.log.push(`${side} stop`);
    return {
      pid,
      stop,
      close: () => Promise.resolve(stop()),
      ask(request) {
        if (request.ask === "prepare") side = request.source.root!;
        const { ask, ...rest } = request;
        world.log.push(`${side} ${ask} ${ask === "prepare" ? pid : lineOf(Object.values(rest))}`);
        return Promise.resolve({ ...usual(side, request), ...world.reply(side, request, count++) });
      },
    };
  },
};

function usual(side: string, request: Request): Reply {
  const own = side === "A" ? 2 : 3;
  const from = `${world.ms}`;
  world.ms += 10;
  const figure = {
    usage: { cpuNs: own, heapBytes: 1e6 * own },
    latencies: { messages: 50, p50: own, p90: 0, p99: 0 },
  };
  const replies: Partial<Record<Request["ask"], Reply>> = {
    prepare: { digest: "d", size: 7 },
    calibrate: { calls: 8 ** (2 * own - 3) },
    "warm-up": { warmUp: { state: "flat", ns: [own] } },
    inspect: { halving: own / 5, overhead: 0.1 / own, allocated: own },
    block: {
      block: { ns: 1000 * own + world.ms / 1000, waited: own / 10, from, to: `${world.ms}` },
    },
    collections: { collections: { ms: own, majorBlocks: [] } },
    figure: { figure },
    tiers: { tiers: { run: true, loop: true, exports: null, deopts: 0, blocks: own } },
  };
  return replies[request.ask]!;
}

beforeEach(() => {
  Object.assign(world, { ms: 5000, cores: 2, log: [], reply: () => ({}) });
});

const pair = (headVariant = "ts") => ({
  base: { root: "A", bench: "b", variant: "ts", smallest: false },
  head: { root: "B", bench: "b", variant: headVariant, smallest: false },
});
const round = (plan: Partial<RoundPlan> = {}, headVariant?: string) =>
  measureRound(pair(headVariant), {
    seed: 1,
    confirms: false,
    quads: 2,
    calls: null,
    probedBlocks: 0,
    machine,
    ...plan,
  });
const asked = (word: string): string[] => world.log.filter((line) => line.includes(word));

it("a first round finds the size of blocks, inspects both sides, and asks for figures", async () => {
  const result = await round({ figures: ["usage", "tails"] }, "wasm");
  expect([...world.log, lineOf(result)].join("\n")).toMatchSnapshot();
});

it("a later round uses the known size, also on one core", async () => {
  const outcomes = [];
  for (const cores of [2, 1]) {
    Object.assign(world, { ms: 5000, cores, log: [] });
    const result = await round({ seed: 4, calls: { base: 4, head: 9 }, probedBlocks: 13 });
    outcomes.push([...world.log.slice(0, 7), hashOf(lineOf([world.log, result]))].join("\n"));
  }
  expect(outcomes[0]).toMatchSnapshot();
  expect(outcomes[1]).toBe(outcomes[0]);
});

it("each side has its own blocks, which later rounds keep only if the times differ widely", async () => {
  const similar = await round({ probedBlocks: 150 });
  expect(asked("warm-up")).toEqual(["A warm-up [8, 100, 200]", "B warm-up [512, 100, 200]"]);
  expect([similar.blockCalls, similar.blockCallsHead]).toEqual([512, undefined]);
  const block = { ns: 64_000, waited: 0, from: "0", to: "0" };
  world.reply = (side, { ask }) => (side === "A" && ask === "block" ? { block } : {});
  expect(await round()).toMatchObject({ blockCalls: 8, blockCallsHead: 512 });
});

it.each([
  ["times are steady", 0, 0, 8],
  ["times are noisy for a second", Infinity, 0, 26],
  ["times are noisy for as long as the start took", Infinity, 1000, 53],
  ["most quads agree after five noisy ones", 14, 0, 11],
])("quads end when %s", async (_, noisyRequests, startMs, quads) => {
  world.reply = (side, request, count) => {
    if (request.ask === "prepare") world.ms += startMs;
    const ns = side === "A" || count >= noisyRequests ? 1 : 1 + count;
    return request.ask === "block" ? { block: { ns, waited: 0, from: "0", to: "0" } } : {};
  };
  expect((await round({ quads: 99 })).round!.quads).toHaveLength(quads);
});

it.each([
  [0.8, 0.5, 2, null],
  [0.81, 0.5, 4, "halving the number of calls does not reduce the time"],
  [0.8, 0.51, 2, "a call takes barely longer than an empty call"],
])("halving %d and overhead %d need %i inspections", async (halving, overhead, count, note) => {
  world.reply = (side, { ask }) => (side === "B" && ask === "inspect" ? { halving, overhead } : {});
  expect(await round()).toMatchObject({ note, status: note === null ? "measured" : "dead-code" });
  expect(asked("inspect")).toHaveLength(count);
});

it("sides of different sizes are not timed", async () => {
  world.reply = (side) => (side === "B" ? { size: 9 } : {});
  expect(await round()).toMatchObject({ status: "incorrect", size: 9, blockCalls: 0, round: null });
  world.reply = () => ({ missing: true, size: undefined as never });
  expect(await round()).toMatchObject({ status: "missing-base", size: 0 });
  expect(asked("stop")).toHaveLength(4);
});

it("a signal stops both processes during a round, and not after it", async () => {
  const late = new AbortController();
  const early = new AbortController();
  await round({ signal: late.signal });
  late.abort();
  await round({ signal: early.signal, onBlock: () => early.abort() });
  expect(asked("stop")).toHaveLength(2 + 4);
});

it("a probe gives the tiers of each side that has the variant", async () => {
  world.reply = (side) => (side === "A" ? { missing: true } : {});
  expect(await probePair(pair(), { base: 4, head: 9 }, machine)).toMatchObject({
    base: null,
    head: { blocks: 3 },
  });
  expect([...asked("tiers"), ...asked("stop")]).toEqual(["B tiers [9]", "A stop", "B stop"]);
});

it("each side's blocks hold a whole number of its rare long calls", async () => {
  const rare = { everyCalls: 300, meanNs: 8000, medianNs: 4000, isIncluded: true };
  const finding = (calls: number) => {
    world.reply = (side, { ask }) => (side === "A" && ask === "calibrate" ? { calls, rare } : {});
    return round();
  };
  expect(await finding(300)).toMatchObject({ blockCalls: 600, blockCallsHead: 512 });
  // The other side may have missed them.
  expect([(await finding(9000)).blockCalls, asked("warm-up").at(-1)]).toEqual([
    9000,
    "B warm-up [9000, 100, 16]",
  ]);
});

it("enlarged blocks stay only if the rare calls recur in the second round", async () => {
  const plan = { calls: { base: 9000, head: 9000 }, rechecksRareCalls: true };
  expect(await round(plan)).toMatchObject({ blockCalls: 512, dropsRareCalls: true });
  const rare = { everyCalls: 300, meanNs: 8000, medianNs: 4000, isIncluded: true };
  world.reply = (side) => (side === "B" ? { rare } : {});
  const again = await round(plan);
  expect([again.blockCalls, again.dropsRareCalls]).toEqual([9000, undefined]);
});

it("forces no garbage collection for a task of a user", async () => {
  const task = { file: "a", group: [], name: "t", notes: [], rare: null };
  const facts = { ...task, loader: "node" as const, returnsNothing: false, isEmpty: false };
  await round();
  expect(asked("true")).not.toEqual([]);
  world.log = [];
  world.reply = () => ({ task: facts });
  await round();
  expect([asked("block").length, asked("true")]).toEqual([8, []]);
});

it("the loop of a kernel does not convert its result", () => {
  const result = { toString: (): string => expect.unreachable() };
  expect([generatedLoop()(() => result, 5), generatedLoop()(() => 2, 5)]).toEqual([0, 10]);
});

it.each<[string, (side: string, place: number) => boolean, boolean]>([
  ["only in the head", (side) => side === "B", true],
  ["only in the base", (side) => side === "A", false],
  ["on both sides", () => true, false],
  ["on the side that comes first", (_, place) => place === 0, false],
  ["on the side that comes second", (_, place) => place === 1, false],
])("blames the head rightly for a clean-up that throws %s", async (_, throws, fails) => {
  let count = 0;
  const start: Machine["start"] = (options) => ({
    ...machine.start(options),
    cleanUp: () => Promise.resolve(throws(options.source!.root!, count++ % 2) ? "open" : undefined),
  });
  const plan = { seed: 1, confirms: false, quads: 1, calls: null, probedBlocks: 0 };
  const round = measureRound(pair(), { ...plan, machine: { ...machine, start } });
  expect(await round.then(() => false, Boolean)).toBe(fails);
});

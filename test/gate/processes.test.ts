/** The gate's use of the system: child processes, waiting time, and the garbage collector. The system is simulated. */
import type { ChildProcess } from "node:child_process";
import { EventEmitter } from "node:events";
import { constants } from "node:perf_hooks";
import { afterEach, describe, expect, it, vi } from "vitest";
import { ArmProcess } from "../../src/gate/arm-process.js";
import { AskedProcess } from "../../src/gate/asked-process.js";
import { CollectionLog } from "../../src/gate/collections.js";
import { allocatedBytes, collectGarbage } from "../../src/gate/garbage.js";
import { moment } from "../../src/gate/waiting.js";
import { TrialFailure } from "../../src/shared/errors.js";

const world = vi.hoisted(() => {
  const state = {
    forks: [] as object[],
    waits: [] as number[],
    heapBytes: 0,
    collections: 0,
    observers: [] as ((list: object) => void)[],
  };
  vi.stubGlobal("gc", () => state.collections++);
  return state;
});

function child() {
  return Object.assign(new EventEmitter(), { send: vi.fn(), kill: vi.fn() });
}

vi.mock("node:child_process", () => ({
  fork: (_: string, options: object) => (world.forks.push(options), child()),
}));
vi.mock("node:v8", () => ({
  getHeapStatistics: () => ({ used_heap_size: world.heapBytes, external_memory: 7 }),
}));
vi.mock(import("node:fs"), async (real) => {
  const fs = await real();
  const openSync: typeof fs.openSync = (file, flags) =>
    file === "/proc/self/schedstat" ? -1 : fs.openSync(file, flags);
  const readSync = (_: number, to: Buffer, at: number, length: number, from: number): number =>
    to.write(` ${world.waits.shift()}`.slice(from), at, length);
  return { ...fs, openSync, readSync: readSync as typeof fs.readSync };
});
vi.mock("node:perf_hooks", async (real) => ({
  ...(await real<object>()),
  PerformanceObserver: class {
    readonly observe: () => void;
    constructor(listener: (list: object) => void) {
      this.observe = () => void world.observers.push(listener);
    }
  },
}));

afterEach(() => {
  vi.useRealTimers();
});

describe("a child process", () => {
  function started() {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    const process = child();
    return {
      process,
      asked: new AskedProcess<object, { failure?: string }>(process as unknown as ChildProcess),
    };
  }

  it("has three minutes for each reply, and is then ended", async () => {
    const { process, asked } = started();
    const first = asked.ask({});
    vi.advanceTimersByTime(179_999);
    process.emit("message", {});
    expect([await first, vi.getTimerCount(), asked.pid]).toEqual([{}, 0, 0]);
    const second = asked.ask({});
    vi.advanceTimersByTime(180_000);
    expect(process.kill.mock.calls).toEqual([["SIGKILL"]]);
    await expect(second).rejects.toThrow("it gave no reply");
    process.emit("exit", null, "SIGKILL");
    await expect(asked.ask({})).rejects.toThrow("it gave no reply");
  });

  it.each([
    [["exit", 3, null], "its process ended (exit 3)", false],
    [["exit", null, "SIGKILL"], "its process ended (SIGKILL)", true],
    [["error", new Error("no fork")], "no fork", false],
    [["message", { failure: "a wrong sum" }], "a wrong sum", false],
  ])("fails its request on %j", async ([event, ...args], message, isKilled) => {
    const { process, asked } = started();
    const reply = asked
      .ask({})
      .catch((error: Error) => [error.message, error instanceof TrialFailure]);
    process.emit(event as string, ...args);
    expect(await reply).toEqual([message, isKilled]);
  });

  it("of an arm has its padding, and natives only in a probe", () => {
    world.forks = [];
    for (const options of [{}, { padding: 3, isProbe: true }]) new ArmProcess(options).stop();
    const [plain, probe] = world.forks as { execArgv: string[]; env: Record<string, string> }[];
    expect([plain!.execArgv, probe!.execArgv.slice(0, 2)]).toEqual([
      ["--expose-gc"],
      ["--expose-gc", "--allow-natives-syntax"],
    ]);
    expect([plain, probe].map((each) => each!.env["HEARSAY_PADDING"])).toEqual(["", "xxx"]);
    expect(plain).toMatchObject({ detached: globalThis.process.platform !== "win32" });
  });
});

it("a moment is read again until the thread did not wait in between", () => {
  world.waits = [10, 25, 40, 40, 99];
  expect([moment().waitedNs, world.waits]).toEqual([40, [99]]);
});

it("garbage is collected after each MiB", () => {
  const counts = [5, 5 + 2 ** 20 - 1, 5 + 2 ** 20, 6 + 2 ** 20].map((heapBytes) => {
    world.heapBytes = heapBytes;
    collectGarbage();
    return world.collections;
  });
  expect([counts, allocatedBytes()]).toEqual([[1, 1, 2, 2], 13 + 2 ** 20]);
});

it("a log has the collections within its blocks since it began, also those that are reported late", async () => {
  const log = new CollectionLog();
  const report = (startTime: number, kind: number): void => {
    for (const observer of world.observers)
      observer({ getEntries: () => [{ startTime, duration: 2, detail: { kind } }] });
  };
  log.begin();
  log.block(0, 100);
  report(11, constants.NODE_PERFORMANCE_GC_MAJOR);
  log.begin();
  log.block(10, 20);
  log.block(30, 40);
  report(12, constants.NODE_PERFORMANCE_GC_MINOR);
  setImmediate(() => setImmediate(() => report(39, constants.NODE_PERFORMANCE_GC_MAJOR)));
  expect(await log.end()).toEqual({ ms: 3, majorBlocks: [1] });
});

/** The gate's use of the system: child processes, waiting time, and the garbage collector. The system is simulated. */
import type { ChildProcess } from "node:child_process";
import { EventEmitter } from "node:events";
import { constants } from "node:perf_hooks";
import type { HeapInfo } from "node:v8";
import { afterEach, describe, expect, it, vi } from "vitest";
import { VariantProcess } from "../../../src/harness/tasks/processes/variant-process.js";
import { AskedProcess, type Fork } from "../../../src/harness/tasks/processes/asked-process.js";
import { CollectionLog, type GcEntry } from "../../../src/harness/tasks/timer/collections.js";
import { allocatedBytes, collector } from "../../../src/harness/tasks/timer/garbage.js";
import { moment } from "../../../src/shared/running-clock.js";
import { TrialFailure } from "../../../src/shared/errors.js";

function child() {
  return Object.assign(new EventEmitter(), { send: vi.fn(), kill: vi.fn() });
}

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

  it("has three minutes for each reply, and is then killed", async () => {
    const { process, asked } = started();
    const first = asked.ask({});
    vi.advanceTimersByTime(179_999);
    process.emit("message", {});
    expect([await first, vi.getTimerCount(), asked.pid]).toEqual([{}, 0, 0]);
    const second = asked.ask({});
    vi.advanceTimersByTime(180_000);
    expect(process.kill.mock.calls).toEqual([["SIGKILL"]]);
    await expect(second).rejects.toThrow("it did not respond");
    process.emit("exit", null, "SIGKILL");
    await expect(asked.ask({})).rejects.toThrow("it did not respond");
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

  it("of a variant has its padding, and natives only in a probe", () => {
    const forks: object[] = [];
    const fork: Fork = (_, options) => (forks.push(options), child() as unknown as ChildProcess);
    for (const options of [{}, { padding: 3, isProbe: true }])
      new VariantProcess(options, fork).stop();
    const [plain, probe] = forks as { execArgv: string[]; env: Record<string, string> }[];
    expect([plain!.execArgv, probe!.execArgv.slice(0, 2)]).toEqual([
      ["--experimental-bench"],
      ["--experimental-bench", "--allow-natives-syntax"],
    ]);
    expect([plain, probe].map((each) => each!.env["HEARSAY_PADDING"])).toEqual(["", "xxx"]);
    expect(plain).toMatchObject({ detached: globalThis.process.platform !== "win32" });
  });
});

it("a moment is read again until the thread did not wait in between", () => {
  const waits = [10, 25, 40, 40, 99];
  expect([moment(() => waits.shift()!).waitedNs, waits]).toEqual([40, [99]]);
});

it("garbage is collected after each MiB", () => {
  const world = { heapBytes: 0, collections: 0 };
  const heap = () =>
    ({ total_allocated_bytes: world.heapBytes, external_memory: 7 }) as unknown as HeapInfo;
  const collectGarbage = collector(
    () => allocatedBytes(heap),
    () => void world.collections++,
  );
  const counts = [5, 5 + 2 ** 20 - 1, 5 + 2 ** 20, 6 + 2 ** 20].map((heapBytes) => {
    world.heapBytes = heapBytes;
    collectGarbage();
    return world.collections;
  });
  expect([counts, allocatedBytes(heap)]).toEqual([[1, 1, 2, 2], 13 + 2 ** 20]);
});

it("a log has the collections within its blocks since it began, also those that are reported late", async () => {
  const observers: ((entries: readonly GcEntry[]) => void)[] = [];
  const log = new CollectionLog((observer) => void observers.push(observer));
  const report = (startTime: number, kind: number): void => {
    for (const observer of observers) observer([{ startTime, duration: 2, detail: { kind } }]);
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

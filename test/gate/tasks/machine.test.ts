/** What the gate reads of a machine and of V8. Files, cores, natives and the clock are simulated. */
import { beforeEach, describe, expect, it, vi } from "vitest";
import {
  canShareCore,
  readDisturbance,
  shareCore,
  type Cores,
} from "../../../src/harness/tasks/timer/cores.js";
import { observe } from "../../../src/harness/doctor/observe.js";
import { probeTiers, watchInstances } from "../../../src/harness/tasks/timer/tiers.js";
import { lineOf } from "../../outcomes.js";

const world = {
  files: Object.fromEntries<string>([]),
  cores: 4,
  status: 0,
  logBytes: 0,
  pinned: [] as string[],
};
const read = (file: string): string | null => world.files[file] ?? null;
const system: Cores = {
  read,
  count: () => world.cores,
  canPin: () => world.status === 0,
  pin: (core, pid) => Promise.resolve(world.pinned.push(`-pc ${core} ${pid}`) > 0),
};

beforeEach(() => {
  Object.assign(world, { files: {}, cores: 4, status: 0, logBytes: 0, pinned: [] });
});

describe("cores", () => {
  it.each([
    ["3", 0.9, []],
    ["2-3", 0, ["-pc 2 7", "-pc 2 8"]],
    ["0,4-5", 0.4, ["-pc 4 7", "-pc 4 8"]],
    ["0-3", 0.7, ["-pc 3 7", "-pc 3 8"]],
  ])("%s are shared by the random number %d", async (list, choice, pinned) => {
    world.files = { "/proc/7/status": `Cpus_allowed_list:\t${list}\n` };
    expect(await shareCore([7, 8], choice, system)).toBe(pinned.length > 0);
    expect(world.pinned).toEqual(pinned);
  });

  it("can be shared where there are two and taskset works", () => {
    const can = (cores: number, status: number): boolean => (
      Object.assign(world, { cores, status }),
      canShareCore(system)
    );
    expect([can(2, 0), can(1, 0), can(2, 1)]).toEqual([true, false, false]);
  });

  it.each([
    [{}, null],
    [
      { "/proc/self/cgroup": "0::/job\n", "/sys/fs/cgroup/job/cpu.stat": "throttled_usec 2500\n" },
      2.5,
    ],
    [{ "/sys/fs/cgroup/cpu/cpu.stat": "throttled_time 3000000\n" }, 3],
  ])("are throttled by %j", (files, throttledMs) => {
    world.files = files;
    expect(readDisturbance(read)).toEqual({ stealJiffies: null, allJiffies: 0, throttledMs });
    world.files = { "/proc/stat": "cpu 1 2 3 4 5 6 7 8 0 0\n" };
    expect(readDisturbance(read)).toMatchObject({ stealJiffies: 8, allJiffies: 36 });
  });
});

describe("the doctor observes", () => {
  async function observed(
    files: Record<string, string>,
    later: string | null,
    stepMs: (reading: number) => number,
  ) {
    let ms = 8;
    let reading = 0;
    world.files = files;
    vi.useFakeTimers({ toFake: ["setTimeout"] });
    vi.stubEnv("NODE_OPTIONS", " --one  --two");
    const observing = observe("/project", system, () => (ms += stepMs(reading++)));
    vi.advanceTimersByTime(499);
    await Promise.resolve();
    if (later !== null) files["/proc/stat"] = later;
    vi.advanceTimersByTime(1);
    const { machine: _, node, flags, ...seen } = await observing;
    vi.useRealTimers();
    vi.unstubAllEnvs();
    expect(flags.slice(process.execArgv.length)).toEqual(["--one", "--two"]);
    expect(node).toBe(process.versions.node);
    return lineOf(seen);
  }

  it("a busy laptop, a container, and a machine that reports nothing", async () => {
    const laptop = {
      "/proc/stat": "cpu 10 10 10 10 10 10 10 10 0 0\n",
      "/proc/cpuinfo": "processor : 0\n".repeat(8),
      "/sys/fs/cgroup/cpu.max": "50000 100000\n",
      "/sys/class/power_supply/BAT1/status": "Discharging\n",
      "/sys/class/power_supply/battery/status": "Full\n",
      "/proc/meminfo": "MemTotal: 800 kB\nMemAvailable: 200 kB\n",
      "/proc/pressure/memory": "some avg10=1.50 avg60=0\n",
    };
    const container = {
      "/sys/fs/cgroup/cpu/cpu.cfs_quota_us": "-1\n",
      "/sys/fs/cgroup/cpu/cpu.cfs_period_us": "100000\n",
      "/sys/class/power_supply/BAT0/status": "Charging\n",
    };
    const lines = [
      await observed(laptop, "cpu 70 10 10 30 25 10 10 15 0 0\n", (reading) =>
        reading % 4 === 0 ? 2 ** -12 : 2 ** -10,
      ),
      await observed(container, "cpu 0 0 0 1 0 0 0 0 0 0\n", (reading) =>
        Number(reading % 256 === 0),
      ),
      await observed({ "/proc/stat": "cpu 1 1 1 1 1 1 1 1 0 0\n" }, null, () => 0),
      await observed({}, null, (reading) => (reading === 9 ? 1 : 2 ** -10)),
    ];
    expect(lines.join("\n")).toMatchSnapshot();
  });
});

describe("a probe of tiers", () => {
  /** Bits of the simulated V8: of all functions, of optimised code, of top code, and of a frame of top code. */
  const ANY = 1;
  const OPTIMISED = 2;
  const TOP = 4;
  const FRAME = 8;
  const loop = (): void => undefined;

  /** @param script for each block the tiers of the function and of its loop: 1 is the top; the last pair stays */
  async function probed(
    script: string,
    { calls = 10, ms = 10, compilesUntil = 0, knowsTop = true } = {},
  ) {
    const statuses = new Map<unknown, number>();
    let clock = 500;
    let blocks = 0;
    let steps = 0;
    let runs = 0;
    let isInCall = false;
    const natives: Record<string, (of: { name: string }) => unknown> = {
      // A function that V8 is asked about twice is running at the first query.
      GetOptimizationStatus: (of) => {
        const status = statuses.get(of) ?? ANY;
        if (of.name === "f" && status > ANY) isInCall = !isInCall;
        return of.name === "f" && isInCall && (status & TOP) !== 0 ? status | FRAME : status;
      },
      PrepareFunctionForOptimization: (of) => statuses.set(of, ANY),
      OptimizeFunctionOnNextCall: (of) => statuses.set(of, ANY | OPTIMISED | (knowsTop ? TOP : 0)),
      OptimizeMaglevOnNextCall: (of) => statuses.set(of, ANY | OPTIMISED),
      IsLiftoffFunction: ({ name }) => name === "1",
      IsTurboFanFunction: ({ name }) => name === "0",
    };
    const real = Function;
    const construct = (_: unknown, parts: string[]) =>
      natives[/%(\w+)/.exec(parts.at(-1)!)?.[1] ?? ""] ?? Reflect.construct(real, parts);
    vi.stubGlobal("Function", new Proxy(real, { construct }));
    const variant = { run: () => runs++ };
    const block = (run: () => unknown): Promise<void> => {
      const [own, frame] = script.split(" ")[blocks++] ?? script.slice(-2);
      statuses
        .set(variant.run, own === "1" ? TOP : OPTIMISED)
        .set(loop, frame === "1" ? FRAME : TOP);
      for (let call = 0; call < calls; call++) run();
      clock += ms;
      if (blocks <= compilesUntil) world.logBytes++;
      return Promise.resolve();
    };
    const idle = (): Promise<void> =>
      Promise.resolve(void (world.logBytes += Number(++steps === compilesUntil)));
    const tiers = await probeTiers(variant, loop, calls, block, idle, {
      now: () => clock,
      logBytes: () => world.logBytes,
    });
    vi.stubGlobal("Function", real);
    return `${script}: ${lineOf(tiers)} after ${steps} idle steps, ${blocks} blocks, ${runs} calls`;
  }

  it("ends when nothing has changed for 16 blocks, 100 calls and 120 ms, and counts deoptimisations", async () => {
    const lines = [
      await probed("00 10 11"),
      await probed("11 01 11 10 11 00", { calls: 4 }),
      await probed("01", { ms: 4, compilesUntil: 7 }),
      await probed("10", { ms: 100, compilesUntil: 99 }),
      await probed("11", { knowsTop: false }),
    ];
    watchInstances();
    // A module that exports a memory and three empty functions.
    const bytes = Buffer.from(
      "0061736d010000000104016000000304030000000503010000071104016100000162000101630002016402000a0a0302000b02000b02000b",
      "hex",
    );
    new WebAssembly.Instance(new WebAssembly.Module(bytes));
    await WebAssembly.instantiate(bytes);
    await WebAssembly.instantiate(new WebAssembly.Module(bytes));
    lines.push(await probed("11"));
    expect(lines.join("\n")).toMatchSnapshot();
  });
});

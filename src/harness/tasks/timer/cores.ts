/** Pins the base and head processes to one core, and reads CPU steal time and throttling during a round. */
import { execFile, spawnSync } from "node:child_process";
import { availableParallelism } from "node:os";
import { JIFFIES_INDEX, jiffiesOf, readText, type Read } from "../../../records/machine.js";

/** The cores of a machine, and its system files. Tests replace them. */
export interface Cores {
  readonly count: () => number;
  readonly read: Read;
  readonly canPin: () => boolean;
  /** Resolves to whether pinning succeeded. Never rejects. */
  readonly pin: (core: number, pid: number) => Promise<boolean>;
}

export const CORES: Cores = {
  count: availableParallelism,
  read: readText,
  canPin: () => spawnSync("taskset", ["-p", String(process.pid)]).status === 0,
  pin: pinWith("-pc"),
};

/** For processes that do their work in a worker thread. */
export const ALL_THREADS: Cores = { ...CORES, pin: pinWith("-apc") };

function pinWith(flags: string): Cores["pin"] {
  return (core, pid) =>
    new Promise((resolve) => {
      execFile("taskset", [flags, String(core), String(pid)], (error) => resolve(error === null));
    });
}

/** Whether pinning is possible. Without it, the two sides may run on cores with unequal load from other virtual machines. */
export function canShareCore({ count, canPin }: Cores = CORES): boolean {
  return count() > 1 && canPin();
}

/**
 * Pins the main threads of running processes to one core. Background load slows cores unequally for seconds at a time, so
 * identical builds on two cores can differ by up to 40 %. Existing threads, such as V8's compilers and collectors, may
 * still use all cores. New threads inherit the pinning, so call this only after each process has replied once. Requires
 * taskset.
 * @param choice a number in [0, 1) that selects one of the allowed cores
 * @returns whether the processes were pinned
 */
export async function shareCore(
  pids: readonly number[],
  choice: number,
  { read, pin }: Cores = CORES,
): Promise<boolean> {
  const status = read(`/proc/${pids[0]}/status`) ?? "";
  const allowed = coresOf(/^Cpus_allowed_list:\s*(\S+)/m.exec(status)?.[1] ?? "");
  // Avoid the first core, which handles interrupts.
  const cores = allowed.length > 2 ? allowed.slice(1) : allowed;
  if (cores.length < 2) return false;
  const core = cores[Math.floor(choice * cores.length)]!;
  return (await Promise.all(pids.map((pid) => pin(core, pid)))).every(Boolean);
}

/** @param pins false with --no-pin, which lets processes run on all cores */
export function withPinning<M extends { readonly shareCore: typeof shareCore }>(
  machine: M,
  pins = true,
): M {
  return pins ? machine : { ...machine, shareCore: () => Promise.resolve(false) };
}

/** "0-2,5" -> 0, 1, 2, 5. */
export function coresOf(list: string): number[] {
  return list.split(",").flatMap((part) => {
    const [, from, to] = /^(\d+)(?:-(\d+))?$/.exec(part) ?? [];
    if (from === undefined) return [];
    const first = Number(from);
    return Array.from({ length: Number(to ?? from) - first + 1 }, (_, index) => first + index);
  });
}

/**
 * Cumulative counters of CPU steal and throttling. Jiffies are kernel ticks. A counter is null if the system does not
 * provide it.
 */
export interface Disturbance {
  readonly stealJiffies: number | null;
  readonly allJiffies: number;
  readonly throttledMs: number | null;
}

export function readDisturbance(read: Read = readText): Disturbance {
  const jiffies = jiffiesOf(read);
  return {
    stealJiffies: jiffies?.[JIFFIES_INDEX.steal] ?? null,
    allJiffies: jiffies?.reduce((sum, value) => sum + value, 0) ?? 0,
    throttledMs: throttledMs(read),
  };
}

/** Time for which a CPU quota stopped this process's group: control groups of version 2, then 1. */
function throttledMs(read: Read): number | null {
  const group = /^0::(\/\S*)$/m.exec(read("/proc/self/cgroup") ?? "")?.[1] ?? "/";
  const version2Stats = read(`/sys/fs/cgroup${group}/cpu.stat`) ?? read("/sys/fs/cgroup/cpu.stat");
  const usec = /^throttled_usec (\d+)$/m.exec(version2Stats ?? "")?.[1];
  if (usec !== undefined) return Number(usec) / 1e3;
  const nsec = /^throttled_time (\d+)$/m.exec(read("/sys/fs/cgroup/cpu/cpu.stat") ?? "")?.[1];
  return nsec === undefined ? null : Number(nsec) / 1e6;
}

/** The shares of an interval of `ms` milliseconds that were lost to CPU steal and to throttling. */
export function disturbedShares(
  before: Disturbance,
  after: Disturbance,
  ms: number,
): { readonly steal: number | null; readonly throttled: number | null } {
  const all = after.allJiffies - before.allJiffies;
  const steal =
    before.stealJiffies === null || after.stealJiffies === null || all <= 0
      ? null
      : Math.max(0, after.stealJiffies - before.stealJiffies) / all;
  const throttled =
    before.throttledMs === null || after.throttledMs === null
      ? null
      : Math.max(0, after.throttledMs - before.throttledMs) / ms;
  return { steal, throttled };
}

/** Collects machine data for `hearsay doctor`: system files, CPU usage over half a second, and clock resolution. */
import { JIFFIES_INDEX, jiffiesOf, readMachine, type Read } from "../../records/machine.js";
import { median } from "../../shared/statistics/quantile.js";
import { canShareCore, CORES, readDisturbance, type Cores } from "../tasks/timer/cores.js";
import type { Observed } from "./doctor.js";

const WATCH_MS = 500;
const CLOCK_READINGS = 1024;

/**
 * Takes half a second.
 * @param root the folder of the hearsay package
 * @param system counts the cores that this process may use. Its `read` gives a file's text, or null if it is missing.
 */
export async function observe(
  root: string,
  system: Cores = CORES,
  now = (): number => performance.now(),
): Promise<Observed> {
  const { read } = system;
  const cpuTime = await watchCpuTime(read);
  // `cores` are those that this process may use, but `cpuTime` covers all cores of the machine.
  const cores = system.count();
  const machineCores = read("/proc/cpuinfo")?.match(/^processor\s*:/gm)?.length ?? cores;
  const idleMachineCores = cpuTime === null ? null : (machineCores * cpuTime.idle) / cpuTime.total;
  return {
    machine: readMachine(root, read),
    cores,
    freeCores: idleMachineCores === null ? null : Math.min(cores, idleMachineCores),
    quotaCores: quotaOf(read),
    throttledMs: readDisturbance(read).throttledMs,
    steal: cpuTime === null ? null : cpuTime.stolen / cpuTime.total,
    clock: clockOf(now),
    flags: [...process.execArgv, ...(process.env["NODE_OPTIONS"] ?? "").split(/\s+/)].filter(
      (flag) => flag !== "",
    ),
    onBattery: batteryOf(read),
    memory: memoryOf(read),
    node: process.versions.node,
    pins: canShareCore(system),
  };
}

/** The time of all cores together, in jiffies (ticks of the kernel's clock). */
interface CpuTime {
  readonly total: number;
  /** This includes waiting for I/O. */
  readonly idle: number;
  /** The time that went to other virtual machines. */
  readonly stolen: number;
}

/** How the machine spends the next WATCH_MS, or null if the system does not tell. */
async function watchCpuTime(read: Read): Promise<CpuTime | null> {
  // `jiffiesOf` gives the running totals of /proc/stat, one for each kind of CPU time.
  const before = jiffiesOf(read);
  await new Promise((settle) => setTimeout(settle, WATCH_MS));
  const spent = jiffiesOf(read)?.map((count, index) => count - (before?.[index] ?? 0));
  const total = spent?.reduce((sum, count) => sum + count, 0) ?? 0;
  const hasSample = spent !== undefined && total > 0;
  if (!hasSample) return null;
  return {
    total,
    idle: spent[JIFFIES_INDEX.idle]! + spent[JIFFIES_INDEX.iowait]!,
    stolen: spent[JIFFIES_INDEX.steal]!,
  };
}

/** How many cores the CPU quota allows, or null without one. It is read from control groups version 2, or else 1. */
function quotaOf(read: Read): number | null {
  const [quota, period] = read("/sys/fs/cgroup/cpu.max")?.trim().split(" ") ?? [
    read("/sys/fs/cgroup/cpu/cpu.cfs_quota_us")?.trim(),
    read("/sys/fs/cgroup/cpu/cpu.cfs_period_us")?.trim(),
  ];
  const cores = Number(quota) / Number(period);
  return Number.isFinite(cores) && cores > 0 ? cores : null;
}

/** Measures the clock: the smallest step above zero, and the time of one reading. */
function clockOf(now: () => number): Observed["clock"] {
  const readings = Float64Array.from({ length: CLOCK_READINGS + 1 }, () => now());
  const steps = Array.from({ length: CLOCK_READINGS }, (_, i) => readings[i + 1]! - readings[i]!);
  const positiveSteps = steps.filter((step) => step > 0);
  const spanMs = readings.at(-1)! - readings[0]!;
  const stepMs = positiveSteps.length === 0 ? spanMs : Math.min(...positiveSteps);
  // The median ignores interruptions, but is 0 for a coarse clock. Then the mean is used.
  const medianMs = median(steps);
  const meanMs = spanMs / CLOCK_READINGS;
  const costMs = medianMs ? Math.min(medianMs, meanMs) : meanMs;
  return { stepNs: stepMs * 1e6, costNs: costMs * 1e6 };
}

function batteryOf(read: Read): boolean | null {
  const supplies = ["BAT0", "BAT1", "battery"].map((name) =>
    read(`/sys/class/power_supply/${name}/status`),
  );
  const status = supplies.find((found) => found !== null);
  return status === undefined ? null : status.trim() === "Discharging";
}

function memoryOf(read: Read): Observed["memory"] {
  const info = read("/proc/meminfo") ?? "";
  const kib = (name: string): number =>
    Number(new RegExp(`^${name}:\\s*(\\d+)`, "m").exec(info)?.[1]);
  const share = kib("MemAvailable") / kib("MemTotal");
  const stalled = /^some avg10=([\d.]+)/m.exec(read("/proc/pressure/memory") ?? "")?.[1];
  return {
    availableShare: Number.isFinite(share) ? share : null,
    pressure: stalled === undefined ? null : Number(stalled),
  };
}

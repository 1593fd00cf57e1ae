/** Describes the machine, from /proc and /sys, and the build, from the package's files. An unknown value is null. */
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import * as z from "zod";
import { sha256 } from "../shared/sha256.js";

const textOrNull = z.string().nullable();

export const machineSchema = z.strictObject({
  microcode: textOrNull,
  /** The CPU governor of the first core: "performance", "schedutil", "powersave". */
  governor: textOrNull,
  boost: z.boolean().nullable(),
  /** Whether two hardware threads share a core. */
  smt: z.boolean().nullable(),
  /** A guess: "docker", "podman", "kubernetes" or "virtual machine". Null when there is no sign of one. */
  container: textOrNull,
  /** The hash of package-lock.json, because different dependencies can change the times. */
  lockfile: textOrNull,
  assemblyScript: textOrNull,
  /** Options of the release target in asconfig.json. */
  compileFlags: textOrNull,
  /** The load average of the last minute, per core, at the start of the run. */
  load: z.number().nullable(),
  /** Share of CPU time since boot that the hypervisor kept for others. */
  steal: z.number().nullable(),
});

export type Machine = z.infer<typeof machineSchema>;

/** Reads a file of the system; tests pass their own function. */
export type Read = (file: string) => string | null;

/** null where the file is missing or may not be read. */
export const readText: Read = (file) => {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return null;
  }
};

const CPU = "/sys/devices/system/cpu";

/** @param root folder of the package */
export function readMachine(root: string, read: Read = readText): Machine {
  return {
    microcode: /^microcode\s*:\s*(\S+)/m.exec(read("/proc/cpuinfo") ?? "")?.[1] ?? null,
    governor: trimmed(read(`${CPU}/cpu0/cpufreq/scaling_governor`)),
    boost: boostOf(read),
    smt: isSwitchedOn(read(`${CPU}/smt/active`)),
    container: containerOf(read),
    ...buildOf(root, read),
    load: loadOf(read),
    steal: stealShare(read),
  };
}

/**
 * Whether Linux gives transparent huge pages to this process, as far as it has free ones.
 * @param asks whether the process asks for them with `madvise`
 */
export function getsHugePages(asks: boolean, read: Read = readText): boolean {
  if (/^THP_enabled:\s*0/m.test(read("/proc/self/status") ?? "")) return false;
  const modes = read("/sys/kernel/mm/transparent_hugepage/enabled") ?? "";
  return modes.includes("[always]") || (asks && modes.includes("[madvise]"));
}

function trimmed(value: string | null): string | null {
  return value?.trim() || null;
}

/** A file in /sys holds "1" for on. */
function isSwitchedOn(value: string | null): boolean | null {
  return value === null ? null : value.trim() === "1";
}

/** AMD and others report whether boost is on. Intel's driver reports whether it is off. */
function boostOf(read: Read): boolean | null {
  const boost = isSwitchedOn(read(`${CPU}/cpufreq/boost`));
  const noTurbo = isSwitchedOn(read(`${CPU}/intel_pstate/no_turbo`));
  return boost ?? (noTurbo === null ? null : !noTurbo);
}

function containerOf(read: Read): string | null {
  if (read("/.dockerenv") !== null) return "docker";
  if (read("/run/.containerenv") !== null) return "podman";
  if (read("/var/run/secrets/kubernetes.io/serviceaccount/namespace") !== null) return "kubernetes";
  const isVirtual = /^flags\s*:.*\bhypervisor\b/m.test(read("/proc/cpuinfo") ?? "");
  return isVirtual ? "virtual machine" : null;
}

function loadOf(read: Read): number | null {
  const cores = read("/proc/cpuinfo")?.match(/^processor\s*:/gm)?.length ?? 0;
  const load = Number(read("/proc/loadavg")?.split(" ")[0]);
  return cores === 0 || !Number.isFinite(load) ? null : load / cores;
}

/**
 * The CPU time since boot in "jiffies" (clock ticks), by kind: user, nice, system, idle, iowait, irq, softirq and
 * steal. Guest time is already included in user.
 */
export function jiffiesOf(read: Read): readonly number[] | null {
  const line = /^cpu\s+(.*)$/m.exec(read("/proc/stat") ?? "")?.[1];
  const counts = line?.trim().split(/\s+/).slice(0, 8).map(Number) ?? [];
  return counts.length === 8 ? counts : null;
}

/** The position of each kind of CPU time in the result of `jiffiesOf`. */
export const JIFFIES_INDEX = { idle: 3, iowait: 4, steal: 7 };

function stealShare(read: Read): number | null {
  const counts = jiffiesOf(read);
  const all = counts?.reduce((sum, count) => sum + count, 0) ?? 0;
  return counts === null || all === 0 ? null : counts[JIFFIES_INDEX.steal]! / all;
}

function buildOf(
  root: string,
  read: Read,
): Pick<Machine, "lockfile" | "assemblyScript" | "compileFlags"> {
  const lock = read(join(root, "package-lock.json"));
  const config = read(join(root, "asconfig.json"));
  return {
    lockfile: lock === null ? null : sha256(lock, 16),
    assemblyScript: assemblyScriptVersion(root),
    compileFlags: config === null ? null : releaseFlags(config),
  };
}

function assemblyScriptVersion(root: string): string | null {
  const file = join(root, "package.json");
  if (!existsSync(file)) return null;
  try {
    const { version } = createRequire(file)("assemblyscript/package.json") as { version: string };
    return version;
  } catch {
    return null;
  }
}

/** The compiler options of the release target as JSON, without `outFile`. */
function releaseFlags(config: string): string | null {
  try {
    const { options, targets } = JSON.parse(config) as {
      options?: object;
      targets?: { release?: object };
    };
    // The empty `outFile` only gives the type that field, so that it can be destructured away.
    const { outFile: _, ...release } = { outFile: "", ...targets?.release };
    return JSON.stringify({ ...options, ...release });
  } catch {
    return null;
  }
}

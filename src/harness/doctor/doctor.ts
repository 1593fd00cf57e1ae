/** Finds settings of this machine that will disturb a measurement. Each finding is one line. */
import type { Machine } from "../../records/machine.js";
import { probeIsolation } from "../sides/isolation.js";

export interface Observed {
  readonly machine: Machine;
  /** Cores this process may use, and how many were idle for the last half second. */
  readonly cores: number;
  readonly freeCores: number | null;
  /** The number of cores that a control group's quota allows, or null without a quota. */
  readonly quotaCores: number | null;
  /** The total time in ms for which a quota has stopped the group, or null if unknown. */
  readonly throttledMs: number | null;
  /** Share of CPU time that other virtual machines used in the last half second. */
  readonly steal: number | null;
  /** In nanoseconds: the clock's smallest step, and the cost of reading it. */
  readonly clock: { readonly stepNs: number; readonly costNs: number };
  /** Flags of Node, from the command line and NODE_OPTIONS. */
  readonly flags: readonly string[];
  /** Whether the machine runs on battery, or null if unknown. */
  readonly onBattery: boolean | null;
  /** `pressure` is the percentage of the last 10 s in which some task was stalled, waiting for memory. */
  readonly memory: { readonly availableShare: number | null; readonly pressure: number | null };
  /** The version of Node. */
  readonly node: string;
  /** Whether base and head can be pinned to the same core. */
  readonly pins: boolean;
}

export interface Finding {
  readonly name: string;
  readonly level: "ok" | "warn" | "bad";
  readonly found: string;
  /** What to do; "" when nothing is needed. */
  readonly advice: string;
}

const UNKNOWN = "unknown";
/** The coarsest acceptable clock: its step is 0.1 % of a timing block of 2 ms. */
const STEP_NS_MAX = 2000;
/** The slowest acceptable clock: reading it once takes 0.5 % of such a block. */
const COST_NS_MAX = 10_000;
/** Flags of Node that change how V8 runs code. */
const SLOW_FLAGS =
  /^--(jitless|no-opt|predictable|interpreted-frames|prof|cpu-prof|inspect|max-lazy)/;

export function diagnose(observed: Observed): Finding[] {
  return [
    ...frequencyFindings(observed),
    ...cpuContentionFindings(observed),
    ...memoryFindings(observed),
    ...runtimeFindings(observed),
  ];
}

/** What confines the user's benchmarks here. */
export function isolationFinding(): Finding {
  const obstacle = probeIsolation();
  return obstacle === null
    ? finding("isolation", "ok", "namespaces")
    : finding("isolation", "ok", `Node's permission model, for lack of namespaces: ${obstacle}`);
}

function frequencyFindings({ machine, onBattery }: Observed): Finding[] {
  const { governor, boost, smt } = machine;
  const isSteady = governor === "performance";
  const advice =
    governor === null
      ? "not visible in a VM; rely on the noise check"
      : "cpupower frequency-set -g performance";
  return [
    finding("governor", isSteady ? "ok" : "warn", governor ?? UNKNOWN, advice),
    switchFinding("boost", boost, "turn it off for a steady CPU speed"),
    switchFinding("SMT", smt, "turn it off so that no core is shared"),
    onBattery === true
      ? finding("power", "bad", "battery", "plug it in")
      : finding("power", "ok", onBattery === null ? "no battery" : "mains"),
  ];
}

/** A setting that disturbs measurements when it is true. */
function switchFinding(name: string, value: boolean | null, advice: string): Finding {
  if (value === null) return finding(name, "ok", UNKNOWN);
  return value ? finding(name, "warn", "on", advice) : finding(name, "ok", "off");
}

function cpuContentionFindings(observed: Observed): Finding[] {
  const { cores, freeCores, quotaCores, throttledMs, steal, machine, pins } = observed;
  const free = freeCores === null ? UNKNOWN : `${freeCores.toFixed(1)} of ${cores} idle`;
  const hasFewIdleCores = freeCores !== null && freeCores < 1.5;
  const load = machine.load === null ? UNKNOWN : `${machine.load.toFixed(2)} per core`;
  const quota = quotaCores === null ? "none" : `${quotaCores.toFixed(1)} cores`;
  const isLoaded = (machine.load ?? 0) > 0.5;
  const losesCpuToOtherVms = (steal ?? 0) > 0.01;
  const stolen = steal === null ? UNKNOWN : `${(100 * steal).toFixed(1)} %`;
  return [
    cores < 2
      ? finding("cores", "bad", free, "add a second core for the JIT compiler")
      : finding("cores", hasFewIdleCores ? "warn" : "ok", free, "stop other programs"),
    pins
      ? finding("pinning", "ok", "both sides on one core")
      : finding("pinning", "warn", "none", "needs taskset and at least 2 cores"),
    finding("load", isLoaded ? "warn" : "ok", load, "wait, or stop other programs"),
    finding("quota", quotaLevel(quotaCores), quota, "use dedicated cores instead"),
    (throttledMs ?? 0) > 0
      ? finding("throttled", "bad", `${throttledMs!.toFixed(0)} ms so far`, "raise the quota")
      : finding("throttled", "ok", throttledMs === null ? UNKNOWN : "never"),
    finding(
      "steal",
      losesCpuToOtherVms ? "bad" : "ok",
      stolen,
      "other VMs use this CPU; change hosts",
    ),
    finding("container", "ok", machine.container ?? "none detected"),
  ];
}

function quotaLevel(quotaCores: number | null): Finding["level"] {
  if (quotaCores === null) return "ok";
  return quotaCores < 2 ? "bad" : "warn";
}

function memoryFindings({ memory: { availableShare, pressure } }: Observed): Finding[] {
  const isLowOnMemory = (availableShare ?? 1) < 0.1 || (pressure ?? 0) > 1;
  const values = [
    availableShare === null ? UNKNOWN : `${(100 * availableShare).toFixed(0)} % free`,
    ...(pressure === null ? [] : [`stalls ${pressure.toFixed(1)} %`]),
  ];
  const advice = "free up memory to avoid paging";
  return [finding("memory", isLowOnMemory ? "bad" : "ok", values.join(", "), advice)];
}

function runtimeFindings({ clock, flags, node }: Observed): Finding[] {
  const { stepNs, costNs } = clock;
  const isCoarse = stepNs > STEP_NS_MAX || costNs > COST_NS_MAX;
  const slowFlags = flags.filter((flag) => SLOW_FLAGS.test(flag));
  const times = `step ${stepNs.toFixed(0)} ns, cost ${costNs.toFixed(0)} ns`;
  const flagsLevel = slowFlags.length > 0 ? "bad" : "warn";
  return [
    finding("clock", isCoarse ? "bad" : "ok", times, "set the clock source to tsc"),
    flags.length === 0
      ? finding("flags", "ok", "none")
      : finding("flags", flagsLevel, flags.join(" "), "remove them; they affect the timings"),
    finding("Node", "ok", node),
  ];
}

/** @param advice is left out where the level is ok */
function finding(name: string, level: Finding["level"], found: string, advice = ""): Finding {
  return { name, level, found, advice: level === "ok" ? "" : advice };
}

/**
 * Random command lines of `hearsay run`: every protocol, in all environments, with tiny sizes and
 * extreme values.
 */
import type { Protocol } from "../../src/protocols/protocol.js";
import { protocols } from "../../src/protocols/registry.js";
import { PRESET_NAMES, PRESETS, SYSTEM_PRESETS } from "../../src/simulator/scenario/presets.js";
import { NETWORK } from "../../src/simulator/settings/table.js";
import { Random } from "../random.js";
import { isLinked, usualPeriodMs } from "../engine/small-trial.js";

export interface RandomLine {
  /** The arguments after `hearsay`. None contains a space. */
  readonly line: string;
  /** The content of scenario.json, for settings that have no flag. */
  readonly scenario?: object;
}

const TOPOLOGIES = Object.keys(NETWORK.topology.choices).filter((name) => name !== "file");
const LATENCIES = ["1ms", "50ms", "uniform:5:90", "lognormal:20:0.6", "pareto:30", "cities"];
const CRASHES = ["100%@1", "100%@2", "100%@3", "99%@1", "90%@2", "50%@2", "0@0", "0@1", "1@2"];
const PLACES = PRESET_NAMES.filter((name) => !SYSTEM_PRESETS.includes(name));

const ENVIRONMENTS: readonly object[] = [
  { churn: { law: "exponential", session: 1 } },
  { churn: { law: "weibull", session: 3, downtime: 3, state: "lost" } },
  { partitions: [{ from: 1, until: 4, share: 0.5 }] },
  { partitions: [{ from: 0, share: 0.1 }], duplicateRatio: 0.5 },
  { outages: [{ from: 1, until: 3, share: 1, state: "lost" }] },
  { outages: [{ from: 1, until: 2, every: 3, share: 0.5, effect: "pause" }] },
  { outages: [{ from: 2, share: 0.9, notice: 1 }] },
  { uplinkKbps: 8, downlinkKbps: 8, queueMs: 100 },
  { awakeShare: 0.5, wakeEvery: 1, awakeMilliwatts: 10, sendMicrojoules: 1 },
];

/** The same index gives the same line. Protocols and the presets of systems take turns. */
export function randomLine(index: number): RandomLine {
  const random = new Random(`line ${index}`);
  const turn = index % (protocols.length + SYSTEM_PRESETS.length);
  const protocol = protocols[turn];
  const name = protocol?.id ?? SYSTEM_PRESETS[turn - protocols.length]!;
  const maybe = (chance: number, flags: string): string[] => (random.chance(chance) ? [flags] : []);
  const environment = random.chance(0.3) ? random.oneOf(ENVIRONMENTS) : undefined;
  const isSlow = protocol === undefined || usualPeriodMs(protocol) > 5000;
  const flags = [
    `--nodes ${protocol === undefined ? random.pick(33, 60) : random.pick(2, 3, 5, 9, 12, 17, 20, 30, 33, 40)}`,
    `--trials ${random.pick(1, 1, 2)} --seed ${random.below(1000)}`,
    `--max-rounds ${isSlow ? random.pick(1, 2, 4) : random.pick(1, 2, 4, 10, 25)}`,
    `--backend ${random.pick("wasm", "ts", "ts", "both")}`,
    ...maybe(0.4, `--crash ${random.oneOf(CRASHES)}`),
    ...maybe(0.3, `--loss ${random.pick(0.1, 0.5, 0.9, 0.99)}`),
    ...(protocol === undefined ? [] : modelFlags(protocol, random)),
    ...maybe(0.7, "--no-observe"),
    ...maybe(0.7, "--no-report"),
  ];
  // The name of a preset may also be that of a suite, which takes long.
  const system =
    protocol === undefined ? { preset: name, protocol: PRESETS[name]!.protocol } : undefined;
  if (environment === undefined && system === undefined)
    return { line: `run ${name} ${flags.join(" ")}` };
  const scenario = { name: "random", protocol: name, ...(system ?? { environment }) };
  return { line: `run scenario.json ${flags.join(" ")}`, scenario };
}

/** Network, clock and parameters. The protocol accepts most of them. */
function modelFlags(protocol: Protocol, random: Random): string[] {
  const flags: string[] = [];
  if (isLinked(protocol) && random.chance(0.7)) flags.push("--network k-out --degree 1");
  else if (protocol.findsPeers !== true && random.chance(0.3)) {
    flags.push(`--network ${random.oneOf(TOPOLOGIES)}`);
  }
  if (protocol.clocks.includes("event")) {
    if (random.chance(0.4)) flags.push(`--latency ${random.oneOf(LATENCIES)}`);
    else if (random.chance(0.2)) flags.push(`--preset ${random.oneOf(PLACES)}`);
  }
  if (random.chance(0.1))
    flags.push(random.pick("--dcs 2", "--dcs 2 --selection zones", "--workers 2"));
  const parameters = Object.entries(protocol.parameters);
  if (parameters.length > 0 && random.chance(0.5)) {
    const [name, { min, max, default: usual }] = random.oneOf(parameters);
    // The larger value stays near the default: the largest ones take long.
    const values = [min, Math.min(max, 2 * usual + 1)];
    flags.push(`--set ${name}=${random.chance(0.15) ? values.join(",") : random.oneOf(values)}`);
  }
  return flags;
}

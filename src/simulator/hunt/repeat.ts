/** Builds the `hearsay replay` command that reproduces a case. */
import { findProtocol } from "../../protocols/registry.js";
import type { Finding } from "../../records/hunt/record.js";
import { isOneRandomGraph } from "../../shared/random-graphs.js";
import { roundLength } from "../network/duration.js";
import { subjectOf } from "../run/own-protocol.js";
import { flagsOf } from "../run/own-workload.js";
import { lawsOf } from "../scenario/laws.js";
import type { Scenario } from "../scenario/scenario.js";
import type { PlainSettings } from "../scenario/schema.js";
import { FAULT_NAMES } from "../settings/faults.js";
import { readersOf, type Settings } from "../settings/setting.js";
import { CLOCK, NETWORK, type NetworkValues } from "../settings/table.js";
import { lastFault } from "./examine.js";

type Values = Readonly<Record<string, unknown>>;

/** Whether a replay must run both backends: for a mismatch, or an error in a model's steps that only one may raise. */
export function needsComparison({ kind }: Pick<Finding, "kind">, protocol: string): boolean {
  return kind === "differs" || (kind === "error" && findProtocol(protocol)?.program === undefined);
}

/**
 * Converts a trial's settings to `hearsay` arguments. Settings without a flag go into `--with`, and those that do not
 * affect the trial are omitted. If there is a `stop`, the replay lasts its `maxRounds`.
 */
export function replayArguments(subject: string, all: PlainSettings, compares = false): string[] {
  const { nodes, seed, preset, parameters = {}, network = {}, clock = {}, environment, stop } = all;
  const [networkArguments, networkWithoutFlag] = networkFlags(network);
  const [clockArguments, clockWithoutFlag] = tableFlags(CLOCK, clock);
  const withoutFlag = Object.entries({
    environment,
    network: networkWithoutFlag,
    clock: clockWithoutFlag,
  }).filter(([, value]) => !isEmpty(value));
  const choice = findProtocol(String(all.protocol))?.program?.choice;
  return [
    "replay",
    subject.startsWith("-") ? `./${subject}` : subject,
    ...(choice === undefined ? [] : flagsOf(choice)),
    ...Object.entries({ "--nodes": nodes, "--seed": seed }).flat().map(String),
    ...faultFlags(all),
    ...(preset === undefined ? [] : ["--preset", preset]),
    ...Object.entries(parameters).flatMap(([name, value]) => ["--set", `${name}=${value}`]),
    ...networkArguments,
    ...clockArguments,
    ...(withoutFlag.length === 0
      ? []
      : ["--with", JSON.stringify(Object.fromEntries(withoutFlag))]),
    ...(stop?.maxRounds === undefined ? [] : ["--rounds", String(stop.maxRounds)]),
    ...(compares ? ["--compare"] : []),
  ];
}

/**
 * The arguments that replay one trial of a run.
 * @param at the time of the failure, if known
 * @returns undefined if a replay would generate a different random graph
 */
export function trialArguments(
  scenario: Scenario,
  seed: number,
  at?: number,
): string[] | undefined {
  const { settings, protocol, nodes, network, clock } = scenario;
  const isOtherGraph =
    seed !== scenario.seed && isOneRandomGraph({ nodes, network: network.description });
  if (settings === undefined || isOtherGraph) return undefined;
  const { within, from } = lawsOf(scenario);
  // A workload ends its trial by itself.
  const livenessDeadline = protocol.program?.declared?.workload
    ? Infinity
    : Math.max(from, lastFault(scenario)) + within;
  // A replay runs until that deadline, so only a later failure, or one at an unknown time, needs its own length.
  const isWithinDefaultLength = at !== undefined && at <= livenessDeadline;
  const maxRounds =
    at === undefined ? scenario.stop.maxRounds : Math.ceil(at / roundLength(clock)) + 1;
  // The preset's values are already merged into the settings.
  const trialSettings = {
    ...settings,
    protocol: protocol.id,
    nodes,
    seed,
    preset: undefined,
    stop: isWithinDefaultLength ? undefined : { maxRounds },
  };
  const compares = at === undefined && needsComparison({ kind: "error" }, protocol.id);
  return [
    ...replayArguments(subjectOf(protocol), trialSettings, compares),
    ...(protocol.program?.mixed ?? []).flatMap(({ file, when }) => ["--mix", file + when]),
  ];
}

const isEmpty = (value: unknown): boolean =>
  value === undefined || (typeof value === "object" && Object.keys(value ?? {}).length === 0);

const faultFlags = (settings: PlainSettings): string[] =>
  FAULT_NAMES.flatMap((name) => (settings[name] ?? []).flatMap((text) => [`--${name}`, text]));

/** @returns the flags, and the remaining values that have no flag */
function tableFlags(table: Settings, values: Values): [string[], Values] {
  const flags: string[] = [];
  const withoutFlag: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(values)) {
    // The table has flags in the form "--name <value>". A flag that takes no value cannot be used here.
    const [flag, placeholder] = table[name]?.flag?.split(" <") ?? [];
    if (placeholder === undefined) withoutFlag[name] = value;
    else flags.push(flag!, String(value));
  }
  return [flags, withoutFlag];
}

/** `--latency` and `--network` each hold several settings. */
function networkFlags({ latency, topology, ...details }: NetworkValues): [string[], Values] {
  const values: Record<string, unknown> = { ...details };
  const removeAsText = (name: string): string => {
    const value = String(values[name]);
    delete values[name];
    return value;
  };
  const compoundFlags: string[] = [];
  if (topology !== undefined) {
    const isFrozen = topology !== "file" && details.frozen === true;
    if (isFrozen) removeAsText("frozen");
    compoundFlags.push(
      "--network",
      topology === "file" ? removeAsText("file") : topology + (isFrozen ? ":frozen" : ""),
    );
  }
  if (latency !== undefined) {
    // The settings of this latency kind follow it in order, as in uniform:5:50, up to the first that is unset.
    const fields = readersOf(NETWORK, "latency", latency);
    const firstUnsetIndex = fields.findIndex((name) => values[name] === undefined);
    const parts = fields
      .slice(0, firstUnsetIndex < 0 ? fields.length : firstUnsetIndex)
      .map(removeAsText);
    compoundFlags.push("--latency", [latency, ...parts].join(":"));
  }
  const [flags, withoutFlag] = tableFlags(NETWORK, values);
  return [[...compoundFlags, ...flags], withoutFlag];
}

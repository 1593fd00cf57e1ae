/** Builds the `hearsay replay` command that reproduces a trial of a run, or a case of a hunt. */
import { findProtocol } from "../protocols/registry.js";
import type { Finding } from "../optional/hunt/records/record.js";
import { isOneRandomGraph } from "../shared/random-graphs.js";
import { roundLength } from "../simulator/network/duration.js";
import { subjectOf } from "./own-protocol.js";
import { lastFault, lawsOf } from "../simulator/scenario/laws.js";
import type { Scenario } from "../simulator/scenario/scenario.js";
import type { PlainSettings } from "../simulator/scenario/schema.js";
import { FAULT_FLAGS } from "../simulator/settings/faults.js";
import { settingsOfChoice, type Settings } from "../simulator/settings/setting.js";
import { CLOCK, NETWORK, type NetworkValues } from "../simulator/settings/table.js";

type Values = Readonly<Record<string, unknown>>;

/** A group of settings, divided by how a command line can express them. */
interface SplitSettings {
  readonly flags: readonly string[];
  /** The settings that have no flag of their own. */
  readonly withoutFlag: Values;
}

/**
 * Whether a replay needs `--compare`, which runs the case on both backends. It does if two runs differed, and for an
 * error in a model, because only the TypeScript backend reports an index out of range.
 */
export function needsComparison({ kind }: Pick<Finding, "kind">, protocol: string): boolean {
  return kind === "differs" || (kind === "error" && findProtocol(protocol)?.program === undefined);
}

/**
 * Converts a trial's settings to `hearsay` arguments. Settings without a flag go into `--with`, and those that do not
 * affect the trial are omitted. For example:
 *
 *     replay swim --nodes 5 --seed 7 --set fanout=2 --with {"environment":{"duplicateRatio":0.2}} --rounds 40
 *
 * @param subject the name or path of the code under test
 * @param addsCompare whether to add `--compare`; see `needsComparison`
 */
export function replayArguments(
  subject: string,
  plainSettings: PlainSettings,
  addsCompare = false,
): string[] {
  const {
    nodes,
    seed,
    preset,
    parameters = {},
    network = {},
    clock = {},
    environment,
    stop,
  } = plainSettings;
  const splitNetwork = splitNetworkSettings(network);
  const splitClock = splitSettings(CLOCK, clock);
  const withoutFlag = Object.entries({
    environment,
    network: splitNetwork.withoutFlag,
    clock: splitClock.withoutFlag,
  }).filter(([, value]) => !isEmpty(value));
  const chosenWorkload = findProtocol(String(plainSettings.protocol))?.program?.choice;

  const args = ["replay", subject.startsWith("-") ? `./${subject}` : subject];
  if (chosenWorkload !== undefined) {
    const { name, args: programArgs = [] } = chosenWorkload;
    args.push("--workload", name, ...programArgs.map((each) => `--arg=${each}`));
  }
  args.push("--nodes", String(nodes), "--seed", String(seed), ...faultFlags(plainSettings));
  if (preset !== undefined) args.push("--preset", preset);
  for (const [name, value] of Object.entries(parameters)) args.push("--set", `${name}=${value}`);
  args.push(...splitNetwork.flags, ...splitClock.flags);
  if (withoutFlag.length > 0) args.push("--with", JSON.stringify(Object.fromEntries(withoutFlag)));
  if (stop?.maxRounds !== undefined) args.push("--rounds", String(stop.maxRounds));
  if (addsCompare) args.push("--compare");
  return args;
}

/**
 * The arguments that replay one trial of a run.
 * @param violatedAt when an invariant was violated; undefined if the trial ended with an error, which has no time
 * @returns undefined if a replay would generate a different random graph
 */
export function trialArguments(
  scenario: Scenario,
  seed: number,
  violatedAt?: number,
): string[] | undefined {
  const { settings, protocol, nodes, network } = scenario;
  // The trials of a run may share one random graph, which comes from the run's seed. A replay has only the trial's.
  const isOtherGraph =
    seed !== scenario.seed && isOneRandomGraph({ nodes, network: network.description });
  if (settings === undefined || isOtherGraph) return undefined;

  const trialSettings = {
    ...settings,
    protocol: protocol.id,
    nodes,
    seed,
    // The preset's values are already merged into the settings.
    preset: undefined,
    stop: stopOfReplay(scenario, violatedAt),
  };
  // Without a violation, the trial ended with an error.
  const addsCompare = violatedAt === undefined && needsComparison({ kind: "error" }, protocol.id);
  const args = replayArguments(subjectOf(protocol), trialSettings, addsCompare);
  // `mixed` lists the other programs that some of the nodes run. `when` is the text that followed the file in `--mix`.
  for (const { file, when } of protocol.program?.mixed ?? []) args.push("--mix", file + when);
  return args;
}

/**
 * The round limit with which a replay reaches the failure:
 * - for an error, which has no time: the limit of the run;
 * - for a violation within a replay's default length: undefined;
 * - for a later violation: one round past it.
 */
function stopOfReplay(scenario: Scenario, violatedAt: number | undefined) {
  // Liveness properties are due `within` a time after the last fault, or after `from` (such as the start of the rumor).
  const { within: timeAllowed, from: countedFrom } = lawsOf(scenario);
  // By default, a replay runs until the liveness properties are due. With a client workload, it runs until that ends.
  const defaultEnd = scenario.protocol.program?.declared?.workload
    ? Infinity
    : Math.max(countedFrom, lastFault(scenario)) + timeAllowed;
  if (violatedAt === undefined) return { maxRounds: scenario.stop.maxRounds };
  if (violatedAt <= defaultEnd) return undefined;
  return { maxRounds: Math.ceil(violatedAt / roundLength(scenario.clock)) + 1 };
}

const isEmpty = (value: unknown): boolean =>
  value === undefined || (typeof value === "object" && Object.keys(value ?? {}).length === 0);

const faultFlags = (settings: PlainSettings): string[] =>
  FAULT_FLAGS.flatMap((name) => (settings[name] ?? []).flatMap((text) => [`--${name}`, text]));

/** @param table the definitions of the settings, by name */
function splitSettings(table: Settings, values: Values): SplitSettings {
  const flags: string[] = [];
  const withoutFlag: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(values)) {
    // The table has flags in the form "--name <value>". A flag that takes no value cannot be used here.
    const [flag, placeholder] = table[name]?.flag?.split(" <") ?? [];
    if (placeholder === undefined) withoutFlag[name] = value;
    else flags.push(flag!, String(value));
  }
  return { flags, withoutFlag };
}

/** Like `splitSettings`, but two flags hold several settings each: `--network ring:frozen --latency uniform:5:50`. */
function splitNetworkSettings({ latency, topology, ...details }: NetworkValues): SplitSettings {
  // The settings that no flag has expressed yet.
  const remaining: Record<string, unknown> = { ...details };
  const compoundFlags: string[] = [];
  if (topology === "file") {
    compoundFlags.push("--network", String(details.file));
    delete remaining["file"];
  } else if (topology !== undefined) {
    const isFrozen = details.frozen === true;
    compoundFlags.push("--network", isFrozen ? `${topology}:frozen` : topology);
    if (isFrozen) delete remaining["frozen"];
  }
  if (latency !== undefined) {
    // The settings of this kind of latency follow it in order, up to the first that is unset.
    const settingNames = settingsOfChoice(NETWORK, "latency", latency);
    const parts: string[] = [latency];
    for (const name of settingNames) {
      const value = remaining[name] as string | number | undefined;
      if (value === undefined) break;
      parts.push(String(value));
      delete remaining[name];
    }
    compoundFlags.push("--latency", parts.join(":"));
  }
  const { flags, withoutFlag } = splitSettings(NETWORK, remaining);
  return { flags: [...compoundFlags, ...flags], withoutFlag };
}

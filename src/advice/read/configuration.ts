/** Resolves the parsed entries into a system's effective settings, and validates them. */
import { findProtocol } from "../../protocols/registry.js";
import { refusalOf, type System, type SystemKey } from "../../protocols/system.js";
import { InputError } from "../../shared/errors.js";
import { PRESETS } from "../../simulator/scenario/presets.js";
import { findOutsideComments } from "./comments.js";
import { checkDefaults } from "./defaults.js";
import type { Reading } from "./files.js";
import { checkGaps } from "./gaps.js";
import { Ledger, spellings, type Watched } from "./guard.js";
import { unreferenced } from "./objects.js";
import { PREMISES, type Premise } from "./premises.js";
import { checkReached } from "./reach.js";
import { embeddedIn, familyOf, isValkey, UNINTERPRETED, type Family } from "./recognize.js";
import { entriesOf, resolve, setText, shortName, type Context, type Resolved } from "./resolver.js";
import {
  checkClustered,
  clusterOf,
  splitUnused,
  REPLICAS,
  type ReadOptions,
  type Size,
  type Values,
} from "./rules.js";
import { Servers } from "./servers.js";
import type { Excuse } from "./sink.js";
import { Text, type Entry, type Note, type SourceFile } from "./text.js";
import { valueText, Variables } from "./values.js";

export interface Setting extends Resolved {
  /** The full name of the key. */
  readonly key: string;
  readonly spec: SystemKey;
}

export interface Configuration extends Size {
  readonly files: readonly SourceFile[];
  readonly family: Family;
  readonly system: System;
  readonly preset: string;
  readonly protocol: string;
  readonly settings: readonly Setting[];
  /** Keys that the input sets but the model does not simulate. */
  readonly unmodelled: readonly { readonly key: string; readonly at: Text }[];
  /** The entries that the system uses, in the order of reading. */
  readonly entries: readonly Entry[];
  /** Whether this is the etcd embedded in k3s or RKE2. */
  readonly isEmbedded: boolean;
}

const PROTOCOLS: Readonly<Record<Family, string>> = {
  consul: "swim-lifeguard",
  redis: "redis-cluster",
  etcd: "raft-gossip",
  cassandra: "cassandra-gossip",
};

const ETCD_VERSION = /etcd[._-]?(?:image[._])?(?:ver|version|tag)$|^spec\.version$/i;

/** The defaults of k3s and RKE2, from `cluster` in k3s's pkg/etcd/etcd.go. */
const EMBEDDED_DEFAULTS = { heartbeatInterval: 500, electionTimeoutMin: 5000 };
/** The first minor version of etcd 3 with pre-votes by default. */
const PRE_VOTE_MINOR = 5;
/** The first minor version of etcd 3 that refuses to start if a key is set by both a flag and a variable. */
const REFUSES_BOTH_MINOR = 4;
/** Consul added pre-vote and this key in 1.20 (hashicorp/consul, pull request 21758). */
const CONSUL_PRE_VOTE = "raft_prevote_disabled";
const CONSUL_PRE_VOTE_MINOR = 20;

type Model = Pick<Configuration, "preset" | "protocol" | "system">;

function modelOf(family: Family, options: ReadOptions, files: readonly SourceFile[]): Model {
  const { system: systemName, pool } = options;
  if (pool !== undefined && family !== "consul") throw new InputError("--pool is only for Consul");
  const usesValkey =
    systemName === "valkey" || (systemName === undefined && family === "redis" && isValkey(files));
  const presets = {
    consul: `consul-${pool ?? "lan"}`,
    redis: usesValkey ? "valkey" : "redis-cluster",
  };
  const preset = family === "consul" || family === "redis" ? presets[family] : family;
  const { id, systems } = findProtocol(PROTOCOLS[pool === "raft" ? "etcd" : family])!;
  const system = systems!.find((each) => each.presets?.includes(preset)) ?? systems![0]!;
  return { preset, protocol: id, system };
}

/**
 * Builds the configuration in five steps:
 * 1. Detect the system (`family`, `model`), and gather what is needed to resolve its keys (`context`).
 * 2. Resolve the simulated keys (`settings`) and the cluster size. Check the `premises`: keys that are not simulated,
 *    but could invalidate the results.
 * 3. Search the raw text for the `watched` keys, and reject a mention that no parser understood (`ledger.check`).
 *    `excuses` are the passages in which a mention has no effect.
 * 4. Check that no missing file hides a key, that a server reads each value, and that the defaults can be assumed.
 * 5. Combine the notes with what was `found` in the input, and check that the system and the model accept the values.
 * @throws InputError "FILE:LINE:COLUMN: …"
 */
export function configurationOf(reading: Reading, given: ReadOptions): Configuration {
  const { files } = reading;
  const parsed = [...reading.parsed];
  const ledger = new Ledger(reading, given.ignore ?? []);
  const allEntries = reading.entries.filter(({ key }) => !ledger.isIgnored(key));
  const family =
    (given.system === "valkey" ? "redis" : given.system) ?? familyOf(parsed, allEntries);
  const isRaft = family === "consul" && given.asksForRaft === true;
  const options: ReadOptions = { ...given, pool: given.pool ?? (isRaft ? "raft" : undefined) };
  const model = modelOf(family, options, parsed);
  const { system } = model;
  const otherPool = options.pool === "wan" ? "gossip_lan." : "gossip_wan.";
  const keys = Object.keys(system.keys).filter((key) => !key.startsWith(otherPool));
  const premises = PREMISES[family].filter(({ key }) => !(key in system.keys));
  const servers = new Servers(family, allEntries, options.pool === "raft");
  const variables = new Variables(options.env ?? new Map(), allEntries);
  const versions = family === "etcd" ? etcdVersions(parsed, allEntries, variables) : [];
  const etcdMinor = versions[0]?.minor ?? Infinity;
  const embedded = family === "etcd" ? embeddedIn(allEntries) : undefined;
  const context: Context = {
    ...splitUnused(family, allEntries, servers, embedded !== undefined),
    family,
    system,
    servers,
    unreferenced: unreferenced(allEntries, servers),
    ledger,
    variables,
    stated: parseSetFlags(options.set ?? [], [...keys, ...premises.map(({ key }) => key)]),
    refusesBoth: family === "etcd" && etcdMinor >= REFUSES_BOTH_MINOR,
  };
  const defaults: Values = {
    ...defaultsOf(model),
    ...(etcdMinor < PRE_VOTE_MINOR && { preVote: 0 }),
    ...(embedded && EMBEDDED_DEFAULTS),
  };
  const oldConsul = options.pool === "raft" ? consulWithoutPreVotes(parsed) : undefined;
  const settings = keys.map((key): Setting => {
    const spec = system.keys[key]!;
    const { form = "whole", default: usual = defaults[spec.sets]! } = spec;
    const byDefault = oldConsul && key === CONSUL_PRE_VOTE ? 1 : usual;
    // Only Consul servers need the Raft keys; client agents do not.
    const isPartial = options.pool === "raft" && !servers.knowsRoles;
    return { key, spec, ...resolve({ key, form, byDefault, isPartial }, context) };
  });
  for (const premise of premises) checkPremise(premise, context);
  const size = clusterOf({ ...context, options, all: allEntries });
  const watched = [...settings, ...premises.filter(({ isCommon }) => isCommon !== true)]
    .filter(({ key }) => !context.stated.has(key))
    .map(({ key }): Watched => ({ name: key, pattern: spellings(key), flag: setText(key) }));
  if (family === "redis" && options.replicas === undefined) watched.push(REPLICAS);
  const excuses = [
    ...excuseOtherPrograms(allEntries, otherPool, context),
    ...(family === "consul" ? excuseFreeText(allEntries) : []),
  ];
  ledger.check(files, [...reading.excuses, ...excuses], watched);
  const readsVariables = system.variablePrefix !== undefined && !embedded;
  checkGaps(reading, context, settings.some(usesPlaceholderDefault) || readsVariables);
  if (family === "redis") checkClustered(context);
  checkReached(settings, context, reading.gaps);
  const unset = settings.filter(isUnset).map(({ key }) => key);
  if (!embedded) checkDefaults(unset, reading, context, unset.length < settings.length);
  const assumptions = releaseNotes(unset, versions, embedded);
  if (oldConsul && !context.stated.has(CONSUL_PRE_VOTE))
    assumptions.push({ text: "This Consul release does not support pre-vote.", at: oldConsul });
  const notes = [...settings.flatMap(settingNotes), ...assumptions, ...size.notes, ...ledger.notes];
  const found = { family, settings, unmodelled: unmodelledOf(context), entries: context.entries };
  const configuration = { ...size, ...model, ...found, notes, files, isEmbedded: !!embedded };
  checkAccepted(configuration);
  return configuration;
}

/** Whether neither a file nor --set gives the key a value. */
export function isUnset({ sources, isStated }: Setting): boolean {
  return sources.length === 0 && !isStated;
}

/** Whether a value comes from a placeholder's default, as in ${NAME:-5000}, so that a variable could override it. */
function usesPlaceholderDefault({ sources }: Setting): boolean {
  return sources.some(({ by }) => by === "default");
}

/** Finds the keys that are set but not simulated. They have little effect on the results. */
function unmodelledOf(context: Context): Configuration["unmodelled"] {
  return (context.system.unmodelled ?? []).flatMap((key) => {
    const entry = entriesOf({ key }, context, context.entries).at(-1);
    const isExactKey = entry?.origin === "env" || entry?.path.name === shortName(key);
    return isExactKey && !context.stated.has(key) ? [{ key, at: entry.key }] : [];
  });
}

/** The first mention of a Consul image or download, if all of them predate pre-vote. */
function consulWithoutPreVotes(files: readonly SourceFile[]): Text | undefined {
  const mentions = files.flatMap((file) =>
    [...findOutsideComments(file, /\bconsul(?::latest|[:_]1\.(\d+))\b/g)].map(
      ({ 0: text, 1: minor, index }) => ({
        isOld: Number(minor) < CONSUL_PRE_VOTE_MINOR,
        at: Text.of(file).slice(index, index + text.length),
      }),
    ),
  );
  return mentions.every(({ isOld }) => isOld) ? mentions[0]?.at : undefined;
}

interface Version {
  /** -1 before etcd 3. */
  readonly minor: number;
  readonly at: Text;
}

/** The etcd versions mentioned in images, downloads or variables, oldest first. */
function etcdVersions(
  files: readonly SourceFile[],
  allEntries: readonly Entry[],
  variables: Variables,
): Version[] {
  const mentions = files.flatMap((file) =>
    [...findOutsideComments(file, /etcd(?:[\w-]{0,40}:v?|-v)[23]\.\d+\b/g)].map(
      ({ 0: text, index }) => ({ text, at: Text.of(file).slice(index, index + text.length) }),
    ),
  );
  const fromEntries = allEntries
    .filter(({ origin, name }) =>
      origin === "program" ? name === "etcd" : ETCD_VERSION.test(name),
    )
    .map((entry) => ({ text: variables.fill(entry)?.text ?? "", at: entry.value }));
  return [...mentions, ...fromEntries]
    .flatMap(({ text, at }) => {
      const [, major, minor] = /(?:^|[:v])([23])\.(\d+)\b/.exec(text) ?? [];
      return major === undefined ? [] : [{ minor: major === "3" ? Number(minor) : -1, at }];
    })
    .sort((a, b) => a.minor - b.minor);
}

/**
 * Notes on which etcd release's defaults are assumed.
 * @throws InputError when the input names releases with different defaults
 */
function releaseNotes(
  unset: readonly string[],
  versions: readonly Version[],
  embedded?: Entry,
): Note[] {
  if (embedded !== undefined) {
    const text = "The defaults are those of k3s and RKE2, with etcd 3.5 or later.";
    return unset.length === 0 ? [] : [{ text, at: embedded.key }];
  }
  if (!unset.includes("pre-vote")) return [];
  const oldest = versions[0];
  const newest = versions.at(-1)!;
  if (oldest === undefined) {
    const text = "hearsay assumes etcd 3.5 or later. For an older one, add --set pre-vote=false.";
    return [{ text }];
  }
  if (oldest.minor >= PRE_VOTE_MINOR) return [];
  if (newest.minor < PRE_VOTE_MINOR)
    return [{ text: "pre-vote is off by default in this release.", at: oldest.at }];
  throw oldest.at.failure(
    `pre-vote is off by default in this release, but enabled in the release at ${newest.at.place}; specify it with ${setText("pre-vote")}`,
  );
}

/** Parses the values of --set. They may be secrets, so the error does not repeat them. */
function parseSetFlags(given: readonly string[], keys: readonly string[]): Map<string, string> {
  // Key names match regardless of case, dashes and underscores.
  const plain = (name: string): string => name.replace(/[-_]/g, "").toLowerCase();
  return new Map(
    given.map((text) => {
      const [, name = "", value] = /^([^=]*)=(.*)$/.exec(text) ?? [];
      const key = keys.find((each) => [each, shortName(each)].map(plain).includes(plain(name)));
      if (key !== undefined) return [key, value!];
      throw new InputError(
        `--set must be KEY=VALUE, with one of ${keys.map(shortName).join(", ")}`,
      );
    }),
  );
}

const statedText = (key: string): string =>
  `${key} is taken from --set. Its value in the files is ignored.`;

/** @throws InputError if a setting that the model does not simulate has a value that invalidates the results */
function checkPremise(premise: Premise, context: Context): void {
  const { key, form, byDefault, effect, holds = (value) => value === byDefault } = premise;
  const { value, sources, isStated } = resolve(premise, context);
  if (isStated) context.ledger.note(statedText(key));
  if (holds(value)) return;
  const defaultText =
    context.family === "redis" && form === "switch"
      ? ["no", "yes"][byDefault]
      : valueText(form, byDefault);
  const problem = `${effect} because of ${key}, so hearsay cannot give advice`;
  throw (
    sources
      .at(-1)
      ?.at.failure(`${problem}; for advice without it, add --set ${key}=${defaultText}`) ??
    new InputError(`--set: ${problem}`)
  );
}

/** Exempts from the raw text search: keys of Consul's other gossip pool, and similar names in unrelated containers. */
function excuseOtherPrograms(
  allEntries: readonly Entry[],
  otherPool: string,
  context: Context,
): Excuse[] {
  const { servers, system, family } = context;
  const keys = new Set(Object.keys(system.keys).map(shortName));
  return allEntries.flatMap((entry) => {
    const { path, holds, key, value } = entry;
    const name = path.name;
    const isOfOtherProgram =
      servers.isForeign(entry) && !keys.has(name) && !name.toLowerCase().includes(family);
    if (holds === "block" || !(isOfOtherProgram || entry.name.includes(otherPool))) return [];
    const reason = isOfOtherProgram ? "this container runs another program" : undefined;
    // A value with spaces may be a script or a file's content, so it is still searched.
    return (/\s/.test(value.text) ? [key] : [key, value]).map((at) => ({ at, reason }));
  });
}

/** Exempts the free text in Consul's own files, which sets nothing. Their top-level blocks identify those files. */
function excuseFreeText(allEntries: readonly Entry[]): Excuse[] {
  const isInSettingsBlock = ({ path }: Entry): boolean =>
    /^(?:gossip_[lw]an|performance)$/.test(path.at(0)!);
  const textIdOf = ({ key, unit, syntax }: Entry): string => `${key.file.number} ${unit} ${syntax}`;
  const consulTextIds = new Set(
    allEntries
      .filter((each) => /hcl|json/.test(each.syntax) && isInSettingsBlock(each))
      .map(textIdOf),
  );
  const texts = allEntries.filter(
    (each) => consulTextIds.has(textIdOf(each)) && !isInSettingsBlock(each),
  );
  return texts.map(({ value }) => ({ at: value, reason: UNINTERPRETED }));
}

/** The parameters of a preset and of its model, as numbers. */
export function defaultsOf({
  preset,
  protocol,
}: Pick<Configuration, "preset" | "protocol">): Values {
  const { parameters = {} } = PRESETS[preset]!;
  const specs = Object.entries(findProtocol(protocol)!.parameters);
  return Object.fromEntries(
    specs.map(([name, { default: byDefault, choices = [] }]) => {
      const value = parameters[name] ?? byDefault;
      return [name, typeof value === "string" ? choices.indexOf(value) : Number(value)];
    }),
  );
}

export function valuesOf({ settings }: Pick<Configuration, "settings">): Values {
  return Object.fromEntries(settings.map(({ key, value }) => [key, value]));
}

/** Converts key values to model parameters, including derived parameters. */
export function parametersOf({ settings, facts }: Configuration, values: Values): Values {
  const fromSettings = settings.map(({ key, spec: { sets, convert } }) => {
    return [sets, convert?.(values[key]!) ?? values[key]!] as const;
  });
  const given = Object.fromEntries([
    ...facts.map(({ sets, value }) => [sets, value] as const),
    ...fromSettings,
  ]);
  return settings.reduce((all, { spec }) => ({ ...all, ...spec.implies?.(all) }), given);
}

/** Why the system or the model would refuse these values; undefined when both accept them. */
export function refusal(
  configuration: Configuration,
  values: Values,
): { readonly key: string; readonly text: string } | undefined {
  const { system, settings, protocol } = configuration;
  for (const { key, spec } of settings) {
    const [min, max] = spec.accepts ?? [0, Infinity];
    if (values[key]! >= min && values[key]! <= max) continue;
    const text = `${system.name} requires ${key} to be between ${min} and ${max}, got ${values[key]}`;
    return { key, text };
  }
  const written = settings.map(({ key, spec }) => [spec.sets, values[key]!] as const);
  // With no keys, this checks only the system's rules that relate several values.
  const rule = refusalOf({ ...system, keys: {} }, Object.fromEntries(written));
  // A broken rule names no key. Blame the last key in the input from which other parameters are derived, if any.
  const isSetAndImpliesOthers = ({ spec, sources }: Setting): boolean =>
    sources.length > 0 && !!spec.implies;
  if (rule !== undefined)
    return { key: (settings.findLast(isSetAndImpliesOthers) ?? settings[0]!).key, text: rule };
  // The system accepts the values. Now check the ranges of the model's parameters.
  const parameters = parametersOf(configuration, values);
  for (const { key, spec } of settings) {
    const { min, max, integer, unit } = findProtocol(protocol)!.parameters[spec.sets]!;
    const value = parameters[spec.sets]!;
    if (value >= min && value <= max && (!integer || Number.isInteger(value))) continue;
    const range = `${min} to ${max}${unit === "ms" ? " whole ms" : ""}`;
    return {
      key,
      text: `the model only supports values of ${key} from ${range}, got ${values[key]}`,
    };
  }
  return undefined;
}

function checkAccepted(configuration: Configuration): void {
  const { key, text } = refusal(configuration, valuesOf(configuration)) ?? {};
  if (text === undefined) return;
  const at = configuration.settings.find((each) => each.key === key)!.sources.at(-1)?.at;
  throw at?.failure(text) ?? new InputError(text);
}

function settingNotes({ key, spec, value, sources, isStated }: Setting): Note[] {
  const { at, by } = sources.at(-1) ?? {};
  const divisor = spec.sets === "gossipDivisor" ? spec.convert?.(value) : undefined;
  const texts = [
    isStated && statedText(key),
    by === "default" && `${key} uses the default of its placeholder; use --env to override it.`,
    divisor !== undefined &&
      divisor * value !== 100 &&
      `${key} is rounded: the model gossips about 1 in ${divisor} nodes.`,
  ];
  return texts.filter((text) => text !== false).map((text) => ({ text, at }));
}

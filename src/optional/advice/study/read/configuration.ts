/**
 * Works out the effective settings of a system (Consul, Redis, etcd or Cassandra) from its parsed files, and validates
 * them.
 */
import { findProtocol } from "../../../../protocols/registry.js";
import { refusalOf, type System, type SystemKey } from "../../../../protocols/system.js";
import { InputError } from "../../../../shared/errors.js";
import { PRESETS } from "../../../../simulator/scenario/presets.js";
import { checkDefaults } from "./defaults.js";
import type { Reading } from "./files.js";
import { checkGaps } from "./gaps.js";
import { Ledger, spellings, type Watched } from "./guard.js";
import { unreferenced } from "./objects.js";
import { PREMISES, type Premise } from "./premises.js";
import { checkReached } from "./reach.js";
import { familyOf, isValkey, UNINTERPRETED, type Family } from "./recognize.js";
import { Release } from "./release.js";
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
import type { Entry, Note, SourceFile, Text } from "./text.js";
import { valueText, Variables } from "./values.js";

/** A simulated key with its `value`, the entries that set it (`sources`), and whether --set gave it (`isStated`). */
export interface Setting extends Resolved {
  /** The full name of the key. */
  readonly key: string;
  /** How the key maps to the model. `spec.sets` is the name of its parameter. */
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

type Model = Pick<Configuration, "preset" | "protocol" | "system">;

/** What is known about the input before any key is resolved. */
interface Survey {
  /** The user's options. Their `pool` is the part of Consul to simulate: LAN gossip, WAN gossip or Raft. */
  readonly options: ReadOptions;
  readonly model: Model;
  readonly release: Release;
  /** The entries on all lines that --ignore does not skip, including those that the system does not use. */
  readonly allEntries: readonly Entry[];
  /** The keys to simulate. */
  readonly keys: readonly string[];
  /** Keys that are not simulated, but whose values could invalidate the results. */
  readonly premises: readonly Premise[];
  /** What `resolve` needs. `stated` has the values of --set, and `ledger` collects notes and the text understood. */
  readonly context: Context;
}

/** @throws InputError "FILE:LINE:COLUMN: …" */
export function configurationOf(reading: Reading, options: ReadOptions): Configuration {
  const survey = surveyOf(reading, options);
  const { model, release, context } = survey;
  const { family, entries, ledger } = context;

  const settings = resolveSettings(survey);
  for (const premise of survey.premises) checkPremise(premise, context);
  const size = clusterOf({ ...context, options: survey.options, all: survey.allEntries });
  const unset = settings.filter(isUnset).map(({ key }) => key);

  checkMentions(reading, survey);
  checkEvidence(reading, survey, settings, unset);

  const assumptions = release.notes(unset, context.stated);
  const notes = [...settings.flatMap(settingNotes), ...assumptions, ...size.notes, ...ledger.notes];
  const configuration = {
    ...size,
    ...model,
    family,
    settings,
    unmodelled: unmodelledOf(context),
    entries,
    notes,
    files: reading.files,
    isEmbedded: release.isEmbedded,
  };
  checkAccepted(configuration);
  return configuration;
}

/**
 * @param unset the keys that get their defaults
 * @throws InputError unless the input shows that the servers really run with these settings
 */
function checkEvidence(
  reading: Reading,
  { model, release, context }: Survey,
  settings: readonly Setting[],
  unset: readonly string[],
): void {
  const readsVariables = model.system.variablePrefix !== undefined && !release.isEmbedded;
  const mayDependOnVariables = settings.some(usesPlaceholderDefault) || readsVariables;
  const isAnyKeySet = unset.length < settings.length;
  // No "gap", such as a missing file or an unresolved placeholder, may hide a key.
  checkGaps(reading, context, mayDependOnVariables);
  if (context.family === "redis") checkClustered(context);
  // Each value must be in a place that a server reads.
  checkReached(settings, context, reading.gaps);
  // An unset key gets its default only if the input includes the place where it would be set.
  if (!release.isEmbedded) checkDefaults(unset, reading, context, isAnyKeySet);
}

/** Detects the system and its release, and gathers what is needed to resolve its keys. */
function surveyOf(reading: Reading, given: ReadOptions): Survey {
  const parsed = [...reading.parsed];
  const ledger = new Ledger(reading, given.ignore ?? []);
  const allEntries = reading.entries.filter(({ key }) => !ledger.isIgnored(key));
  const family =
    (given.system === "valkey" ? "redis" : given.system) ?? familyOf(parsed, allEntries);
  const defaultPool = family === "consul" && given.asksForRaft === true ? "raft" : undefined;
  const options: ReadOptions = { ...given, pool: given.pool ?? defaultPool };
  const isConsulRaft = options.pool === "raft";
  const model = modelOf(family, options, parsed);
  const { system } = model;
  const keys = Object.keys(system.keys).filter((key) => !key.startsWith(otherPoolPrefix(options)));
  const premises = PREMISES[family].filter(({ key }) => !(key in system.keys));
  const servers = new Servers(family, allEntries, isConsulRaft);
  const variables = new Variables(options.env ?? new Map(), allEntries);
  const release = new Release({
    family,
    isConsulRaft,
    files: parsed,
    entries: allEntries,
    variables,
  });
  const context: Context = {
    ...splitUnused(family, allEntries, servers, release.isEmbedded),
    family,
    system,
    servers,
    unreferenced: unreferenced(allEntries, servers),
    ledger,
    variables,
    stated: parseSetFlags(options.set ?? [], [...keys, ...premises.map(({ key }) => key)]),
    // Whether the system refuses to start if both a flag and a variable set the same key.
    refusesBoth: release.refusesFlagWithVariable,
  };
  return { options, model, release, allEntries, keys, premises, context };
}

function modelOf(family: Family, options: ReadOptions, files: readonly SourceFile[]): Model {
  const { pool } = options;
  if (pool !== undefined && family !== "consul") throw new InputError("--pool is only for Consul");
  const preset = presetOf(family, options, files);
  // Consul's Raft is simulated by the same protocol as etcd.
  const { id, systems } = findProtocol(PROTOCOLS[pool === "raft" ? "etcd" : family])!;
  const system = systems!.find((each) => each.presets?.includes(preset)) ?? systems![0]!;
  return { preset, protocol: id, system };
}

function presetOf(
  family: Family,
  { system, pool }: ReadOptions,
  files: readonly SourceFile[],
): string {
  if (family === "consul") return `consul-${pool ?? "lan"}`;
  if (family !== "redis") return family;
  const usesValkey = system === undefined ? isValkey(files) : system === "valkey";
  return usesValkey ? "valkey" : "redis-cluster";
}

/** Consul has the same keys for its LAN and WAN gossip pools. This is their prefix in the one that is not simulated. */
function otherPoolPrefix({ pool }: ReadOptions): string {
  return pool === "wan" ? "gossip_lan." : "gossip_wan.";
}

function resolveSettings({ options, model, release, keys, context }: Survey): Setting[] {
  const parameterDefaults: Values = { ...defaultsOf(model), ...release.parameterDefaults };
  // `isPartial` accepts a key that only some agents set. Consul's client agents need no Raft keys, so this is necessary
  // if they cannot be told from its servers.
  const mayBeUnsetOnSome = options.pool === "raft" && !context.servers.knowsRoles;
  return keys.map((key) => {
    const spec = model.system.keys[key]!;
    const { form = "whole" } = spec;
    const byDefault = release.keyDefault(key) ?? spec.default ?? parameterDefaults[spec.sets]!;
    return {
      key,
      spec,
      ...resolve({ key, form, byDefault, isPartial: mayBeUnsetOnSome }, context),
    };
  });
}

/**
 * Searches the raw text for the names of the keys, except in "excuses": passages in which a name has no effect.
 * @throws InputError for a mention that no parser understood
 */
function checkMentions(reading: Reading, survey: Survey): void {
  const { options, allEntries, keys, premises, context } = survey;
  const { family, stated, ledger } = context;
  // A name that is too common would match unrelated text.
  const distinctivePremises = premises.filter(({ isCommon }) => isCommon !== true);
  const watched = [...keys, ...distinctivePremises.map(({ key }) => key)]
    .filter((key) => !stated.has(key))
    .map((key): Watched => ({ name: key, pattern: spellings(key), flag: setText(key) }));
  if (family === "redis" && options.replicas === undefined) watched.push(REPLICAS);
  const excuses = [
    ...reading.excuses,
    ...excuseOtherPrograms(allEntries, otherPoolPrefix(options), context),
    ...(family === "consul" ? excuseFreeText(allEntries) : []),
  ];
  ledger.check(reading.files, excuses, watched);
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
    // `entriesOf` also finds Ansible and Helm variables that are only named after the key.
    const isExactKey = entry?.origin === "env" || entry?.path.name === shortName(key);
    return isExactKey && !context.stated.has(key) ? [{ key, at: entry.key }] : [];
  });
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
        `--set must be KEY=VALUE, where KEY is one of ${keys.map(shortName).join(", ")}`,
      );
    }),
  );
}

const statedText = (key: string): string =>
  `${key} is taken from --set. Its value in the files is ignored.`;

/** @throws InputError if a setting that the model does not simulate has a value that invalidates the results */
function checkPremise(premise: Premise, context: Context): void {
  const { key, form, byDefault, effect } = premise;
  const isSupported = premise.holds ?? ((value: number) => value === byDefault);
  const { value, sources, isStated } = resolve(premise, context);
  if (isStated) context.ledger.note(statedText(key));
  if (isSupported(value)) return;
  const defaultText =
    context.family === "redis" && form === "switch"
      ? ["no", "yes"][byDefault]
      : valueText(form, byDefault);
  const problem = `${effect} because of ${key}, so hearsay cannot give advice`;
  const source = sources.at(-1);
  if (source === undefined) throw new InputError(`--set: ${problem}`);
  throw source.at.failure(
    `${problem}; to get advice for the default value, add --set ${key}=${defaultText}`,
  );
}

/** Excuses the keys of Consul's other gossip pool, and similar names in containers that run other programs. */
function excuseOtherPrograms(
  allEntries: readonly Entry[],
  otherPool: string,
  context: Context,
): Excuse[] {
  const { servers, system, family } = context;
  const keys = new Set(Object.keys(system.keys).map(shortName));
  return allEntries.flatMap((entry) => {
    const { path, key, value } = entry;
    const name = path.name;
    const isOfOtherProgram =
      servers.isForeign(entry) && !keys.has(name) && !name.toLowerCase().includes(family);
    const isOfOtherPool = entry.name.includes(otherPool);
    const isBlock = entry.holds === "block";
    if (isBlock || !(isOfOtherProgram || isOfOtherPool)) return [];
    const reason = isOfOtherProgram ? "this container runs another program" : undefined;
    // A value with spaces may be a script or a file's content, so it is still searched.
    return (/\s/.test(value.text) ? [key] : [key, value]).map((at) => ({ at, reason }));
  });
}

/** In Consul's own files, excuses the values outside the blocks that hold keys. Those blocks identify such a file. */
function excuseFreeText(allEntries: readonly Entry[]): Excuse[] {
  const isInSettingsBlock = ({ path }: Entry): boolean =>
    /^(?:gossip_[lw]an|performance)$/.test(path.at(0)!);
  // One file may embed several HCL or JSON texts, as a ConfigMap does. Each has its own `unit` id.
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

/** The default of each model parameter under a preset, as a number. A named choice becomes its index. */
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

/**
 * Converts key values to model parameters. The result also has the `facts`, which are parameters that no single key
 * sets, such as the number of replicas, and those that the system computes from a key (`implies`).
 */
export function parametersOf({ settings, facts }: Configuration, values: Values): Values {
  const fromSettings = settings.map(({ key, spec: { sets, convert } }) => {
    return [sets, convert?.(values[key]!) ?? values[key]!] as const;
  });
  const direct = Object.fromEntries([
    ...facts.map(({ sets, value }) => [sets, value] as const),
    ...fromSettings,
  ]);
  return settings.reduce((all, { spec }) => ({ ...all, ...spec.implies?.(all) }), direct);
}

interface Refusal {
  /** The key to blame. */
  readonly key: string;
  readonly text: string;
}

/** Why the system or the model would refuse these values; undefined when both accept them. */
export function refusal(configuration: Configuration, values: Values): Refusal | undefined {
  return (
    outsideSystemRange(configuration, values) ??
    brokenSystemRule(configuration, values) ??
    outsideModelRange(configuration, values)
  );
}

function outsideSystemRange(
  { system, settings }: Configuration,
  values: Values,
): Refusal | undefined {
  for (const { key, spec } of settings) {
    const [min, max] = spec.accepts ?? [0, Infinity];
    if (values[key]! >= min && values[key]! <= max) continue;
    const text = `${system.name} requires ${key} to be between ${min} and ${max}, got ${values[key]}`;
    return { key, text };
  }
  return undefined;
}

/** Checks the system's rules that relate several values. */
function brokenSystemRule(
  { system, settings }: Configuration,
  values: Values,
): Refusal | undefined {
  const valueByParameter = settings.map(({ key, spec }) => [spec.sets, values[key]!] as const);
  const systemWithoutRanges = { ...system, keys: {} };
  const text = refusalOf(systemWithoutRanges, Object.fromEntries(valueByParameter));
  if (text === undefined) return undefined;
  // A broken rule names no key. Blame the last key in the input from which other parameters are derived, if any.
  const isSetAndImpliesOthers = ({ spec, sources }: Setting): boolean =>
    sources.length > 0 && !!spec.implies;
  const blamed = settings.findLast(isSetAndImpliesOthers) ?? settings[0]!;
  return { key: blamed.key, text };
}

function outsideModelRange(configuration: Configuration, values: Values): Refusal | undefined {
  const { settings, protocol } = configuration;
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
  const notes: Note[] = [];
  if (isStated) notes.push({ text: statedText(key), at });
  if (by === "default") {
    notes.push({
      text: `${key} uses the default of its placeholder; use --env to override it.`,
      at,
    });
  }
  // Valkey's key is a percentage of the nodes, but the model takes a whole divisor: 30 % becomes 1 in 3.
  const divisor = spec.sets === "gossipDivisor" ? spec.convert?.(value) : undefined;
  if (divisor !== undefined && divisor * value !== 100) {
    notes.push({
      text: `${key} is rounded: in the model, each gossip message covers 1 in ${divisor} nodes.`,
      at,
    });
  }
  return notes;
}

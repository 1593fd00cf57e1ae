/** The settings that a system takes from its entries: which entry wins, what it means, and whether it is accepted. */
import { findProtocol } from "../../protocols/registry.js";
import { refusalOf, type System, type SystemKey } from "../../protocols/system.js";
import { InputError } from "../../shared/errors.js";
import { PRESETS } from "../../simulator/scenario/presets.js";
import type { Reading } from "./files.js";
import { familyOf, isMark, type Family } from "./recognize.js";
import {
  clusterOf,
  effective,
  type Note,
  type ReadOptions,
  type Size,
  type Values,
} from "./rules.js";
import { TEMPLATE_LINE, type Entry, type SourceFile, type Text } from "./text.js";
import { FORMS, needed, type Filled, type Variables } from "./values.js";

/** An entry that sets a key. */
export interface Source extends Filled {
  readonly entry: Entry;
  readonly value: number;
}

export interface Setting {
  /** The full name of the key. */
  readonly key: string;
  readonly spec: SystemKey;
  readonly value: number;
  /** The winning entry of each container that sets the key; the last one gives `value`. */
  readonly sources: readonly Source[];
}

export interface Configuration extends Size {
  readonly files: readonly SourceFile[];
  readonly family: Family;
  readonly system: System;
  readonly preset: string;
  readonly protocol: string;
  readonly settings: readonly Setting[];
  /** Keys that are set, and that the model does not have. */
  readonly unmodelled: readonly { readonly key: string; readonly at: Text }[];
  /** The entries that the system uses, lowest priority first. */
  readonly entries: readonly Entry[];
}

const PROTOCOLS: Readonly<Record<Family, string>> = {
  consul: "swim-lifeguard",
  redis: "redis-cluster",
  etcd: "raft-gossip",
  cassandra: "cassandra-gossip",
};

function presetOf(family: Family, { system, pool }: ReadOptions, { files }: Reading): string {
  if (family === "consul") return `consul-${pool ?? "lan"}`;
  if (pool !== undefined) throw new InputError("--pool is only for Consul");
  if (family !== "redis") return family;
  const isValkey = files.some(({ path, text }) =>
    /valkey|^[^#]*cluster-message-gossip-perc/im.test(`${path.replace(/.*[\\/]/, "")}\n${text}`),
  );
  return system === "valkey" || (system === undefined && isValkey) ? "valkey" : "redis-cluster";
}

/** @throws InputError "FILE:LINE:COLUMN: …" */
export function configurationOf(reading: Reading, options: ReadOptions): Configuration {
  const named = options.system === "valkey" ? "redis" : options.system;
  const family = named ?? familyOf(reading.files, reading.entries);
  const preset = presetOf(family, options, reading);
  const protocol = findProtocol(PROTOCOLS[family])!;
  const system =
    protocol.systems!.find(({ presets }) => presets?.includes(preset)) ?? protocol.systems![0]!;
  const variables = { given: options.env ?? new Map<string, string>(), entries: reading.entries };
  const { entries, defaults } = effective(family, reading);
  const all = { ...defaultsOf({ preset, protocol: protocol.id }), ...defaults };
  const otherPool = options.pool === "wan" ? "gossip_lan." : "gossip_wan.";
  const settings = Object.entries(system.keys)
    .filter(([key]) => !key.startsWith(otherPool))
    .map(([key, spec]): Setting => {
      const winners = new Map(entriesOf(key, system, entries).map((each) => [each.member, each]));
      const sources = [...winners.values()]
        .sort((a, b) => entries.indexOf(a) - entries.indexOf(b))
        .map((entry) => sourceOf(key, spec, entry, variables));
      const value = sources.at(-1)?.value ?? spec.default ?? all[spec.sets]!;
      return { key, spec, value, sources };
    });
  const size = clusterOf(family, { entries, variables, options, all: reading.entries });
  const unmodelled = (system.unmodelled ?? []).flatMap((key) => {
    const entry = entriesOf(key, system, entries).at(-1);
    return entry === undefined ? [] : [{ key, at: entry.key }];
  });
  const notes = [...settings.flatMap(settingNotes), ...size.notes, ...fileNotes(reading, family)];
  const found = { family, system, preset, protocol: protocol.id, settings, unmodelled, entries };
  const configuration = { ...size, ...found, notes, files: reading.files };
  checkAccepted(configuration);
  return configuration;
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

export function variableOf(key: string, { variablePrefix }: System): string | undefined {
  return variablePrefix && variablePrefix + key.toUpperCase().replaceAll("-", "_");
}

/** A key of a file may be within other blocks, such as those of a chart or an operator. */
function entriesOf(key: string, system: System, entries: readonly Entry[]): Entry[] {
  return entries.filter(({ origin, path }) =>
    origin === "env"
      ? path.at(-1) === variableOf(key, system)
      : origin !== "program" && `.${path.join(".")}`.endsWith(`.${key}`),
  );
}

function sourceOf(key: string, spec: SystemKey, entry: Entry, variables: Variables): Source {
  const { form = "whole" } = spec;
  // A boolean flag in Go takes its value only after "=".
  const isBare = entry.origin === "flag" && (entry.holds === "next" || entry.value.text === "");
  if (form === "switch" && isBare) return { entry, text: "", at: entry.key, value: 1 };
  const found = needed(key, entry, variables);
  const value = FORMS[form].parse(found.text);
  if (value !== undefined) return { ...found, entry, value };
  throw found.at.failure(`${key} must be ${FORMS[form].what}`);
}

export function valuesOf({ settings }: Pick<Configuration, "settings">): Values {
  return Object.fromEntries(settings.map(({ key, value }) => [key, value]));
}

/** The parameters that these values of the keys set, with those that follow from them. */
export function parametersOf({ settings, facts }: Configuration, values: Values): Values {
  const own = settings.map(({ key, spec: { sets, convert } }) => {
    return [sets, convert?.(values[key]!) ?? values[key]!] as const;
  });
  const given = Object.fromEntries([
    ...facts.map(({ sets, value }) => [sets, value] as const),
    ...own,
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
    const text = `${system.name} accepts ${key} only from ${min} to ${max}, not ${values[key]}`;
    return { key, text };
  }
  const written = settings.map(({ key, spec }) => [spec.sets, values[key]!] as const);
  const rule = refusalOf({ ...system, keys: {} }, Object.fromEntries(written));
  const isSet = ({ spec, sources }: Setting): boolean => sources.length > 0 && !!spec.implies;
  if (rule !== undefined)
    return { key: (settings.findLast(isSet) ?? settings[0]!).key, text: rule };
  const parameters = parametersOf(configuration, values);
  for (const { key, spec } of settings) {
    const { min, max, integer, unit } = findProtocol(protocol)!.parameters[spec.sets]!;
    const value = parameters[spec.sets]!;
    if (value >= min && value <= max && (!integer || Number.isInteger(value))) continue;
    const range = `${min} to ${max}${unit === "ms" ? " whole ms" : ""}`;
    return { key, text: `the model supports ${key} only from ${range}, not ${values[key]}` };
  }
  return undefined;
}

function checkAccepted(configuration: Configuration): void {
  const { key, text } = refusal(configuration, valuesOf(configuration)) ?? {};
  if (text === undefined) return;
  const at = configuration.settings.find((each) => each.key === key)!.sources.at(-1)?.at;
  throw at?.failure(text) ?? new InputError(text);
}

function settingNotes({ key, spec, value, sources }: Setting): Note[] {
  const { at, by } = sources.at(-1) ?? {};
  const other = sources.find((source) => source.value !== value);
  const divisor = spec.convert?.(value);
  const texts = [
    by === "default" && `${key} is the default of its placeholder; --env gives another value.`,
    other !== undefined &&
      `${key} differs between containers. hearsay uses ${value} for all nodes, not ${other.value}.`,
    divisor !== undefined &&
      divisor * value !== 100 &&
      `${key} is rounded: the model gossips about 1 in ${divisor} nodes.`,
  ];
  return texts.filter((text) => text !== false).map((text) => ({ text, at }));
}

function fileNotes({ files, missing, entries }: Reading, family: Family): Note[] {
  const hasFile = entries.some((entry) => entry.origin === "file" && isMark(family, entry));
  const unread = missing
    // In a manifest, the file is usually an entry of a ConfigMap.
    .filter(({ file }) => !hasFile || !/^\s*"?apiVersion/m.test(file.text))
    .map((at) => ({ text: "This file was not found, so its keys are not read.", at }));
  const isTemplate = files.some(({ text }) => text.search(TEMPLATE_LINE) >= 0);
  const template = "hearsay does not evaluate templates: it reads the keys in all branches.";
  return [...unread, ...(isTemplate ? [{ text: template }] : [])];
}

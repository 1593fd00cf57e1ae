/**
 * The rules of each system besides its table of keys: which entries it uses, and the cluster's
 * size.
 */
import { consul } from "../../protocols/shared/consul.js";
import { memberlistParameters } from "../../protocols/shared/memberlist.js";
import { InputError } from "../../shared/errors.js";
import type { Reading } from "./files.js";
import { isMark, isProgram, type Family } from "./recognize.js";
import { MASTER, REPLICA } from "./redis.js";
import type { Entry, Text } from "./text.js";
import { filled, FORMS, needed, type Variables } from "./values.js";

export type Values = Readonly<Record<string, number>>;

export interface ReadOptions {
  readonly system?: Family | "valkey" | undefined;
  readonly pool?: "lan" | "wan" | undefined;
  readonly env?: ReadonlyMap<string, string> | undefined;
  readonly nodes?: number | undefined;
  readonly replicas?: number | undefined;
}

/** A note about a position in a file. It contains no text of the file. */
export interface Note {
  readonly text: string;
  readonly at?: Text | undefined;
}

/** A parameter that is derived from a configuration, and is not the value of one key. */
interface Fact {
  readonly key: string;
  /** The text to show. It contains no text of the file. */
  readonly shown: string;
  readonly sets: string;
  readonly value: number;
  readonly at?: Text | undefined;
  readonly flag?: string;
}

interface Counted {
  readonly nodes: number;
  readonly at?: Text | undefined;
}

export interface Size {
  /** Undefined when neither --nodes nor the configuration has it. */
  readonly size: Counted | undefined;
  readonly facts: readonly Fact[];
  readonly notes: readonly Note[];
}

interface Found {
  readonly entries: readonly Entry[];
  /** All entries, also those that the system ignores. */
  readonly all: readonly Entry[];
  readonly variables: Variables;
  readonly options: ReadOptions;
}

const RANKS = { program: 0, file: 1, env: 2, flag: 3 };
/** The limit of memberlist for an encrypted exchange of full state, in MiB. */
const ENCRYPTED_STATE_MAX = 20;
const SEEDS_MAX = 64;
const REPLICAS_MAX = 15;

const named = (entries: readonly Entry[], ...names: readonly string[]): Entry[] =>
  entries.filter(({ origin, path }) => origin !== "program" && names.includes(path.at(-1)!));

/**
 * The entries that a system uses, lowest priority first, and the defaults that depend on its
 * version.
 */
export function effective(
  family: Family,
  { entries: all, files }: Reading,
): { readonly entries: readonly Entry[]; readonly defaults: Values } {
  const entries = all.toSorted((a, b) => RANKS[a.origin] - RANKS[b.origin]);
  if (family === "consul") checkGossipBlocks(entries);
  if (family === "redis") checkClustered(entries);
  if (family !== "etcd") return { entries, defaults: {} };
  const isOld = files.some(({ text }) => /^[^#\n]*etcd[\w-]*:v?3\.[0-4]\b/m.test(text));
  const defaults = isOld ? { preVote: 0 } : {};
  const [file] = named(entries, "config-file", "ETCD_CONFIG_FILE").filter(
    ({ origin, value }) => origin !== "file" && value.text !== "",
  );
  if (file === undefined) return { entries, defaults };
  const own = entries.filter(({ origin }) => origin === "file");
  if (own.some((entry) => isMark(family, entry))) return { entries: own, defaults };
  throw file.value.failure("etcd takes all settings from this file: pass it as a later argument");
}

function checkGossipBlocks(entries: readonly Entry[]): void {
  const known = Object.keys(consul(memberlistParameters).keys);
  for (const { path, key } of entries) {
    const isInBlock = /^gossip_[lw]an$/.test(path.at(-2) ?? "");
    if (!isInBlock || known.includes(path.slice(-2).join("."))) continue;
    const names = new Set(known.map((name) => name.replace(/.*\./, "")));
    throw key.failure(`Consul refuses this key; the block has ${[...names].join(", ")}`);
  }
}

function checkClustered(entries: readonly Entry[]): void {
  const enabled = named(entries, "cluster-enabled").at(-1);
  const server = entries.find((entry) => entry.syntax === "directive" && isProgram("redis", entry));
  const isSilent = server !== undefined && !entries.some((entry) => isMark("redis", entry));
  const at = enabled?.value.text.toLowerCase() === "no" ? enabled.value : isSilent && server.key;
  if (at !== false)
    throw at.failure("this server is not in a cluster: advice needs cluster-enabled yes");
}

export function clusterOf(family: Family, found: Found): Size {
  const { nodes, replicas } = found.options;
  if (replicas !== undefined && family !== "redis") {
    throw new InputError("--replicas is only for Redis and Valkey");
  }
  const sizeOf = (listed: () => Counted | undefined): Counted | undefined =>
    nodes === undefined ? (listed() ?? workloadSize(family, found)) : { nodes };
  if (family === "redis") return redisCluster(found, sizeOf);
  if (family === "etcd") return { size: sizeOf(() => etcdMembers(found)), facts: [], notes: [] };
  const facts = family === "consul" ? encryption(found) : seeds(found);
  const size = sizeOf(() => undefined);
  const text = "The pool includes servers and clients. If this number is too low, use --nodes.";
  return { size, facts, notes: family === "consul" && size?.at ? [{ text, at: size.at }] : [] };
}

function encryption({ entries }: Found): Fact[] {
  const entry = named(entries, "encrypt").findLast(({ path }) => path.length === 1);
  if (entry === undefined || entry.value.text === "") return [];
  const fact = { key: "encrypt", shown: "set", at: entry.key };
  return [{ ...fact, sets: "stateLimit", value: ENCRYPTED_STATE_MAX }];
}

function seeds({ entries, variables }: Found): Fact[] {
  const entry = named(entries, "seeds", "CASSANDRA_SEEDS").findLast(
    ({ origin, path }) => origin === "env" || path.includes("seed_provider"),
  );
  if (entry === undefined) return [];
  const hosts = needed("seeds", entry, variables).text.split(",");
  const { size } = new Set(hosts.map((host) => host.trim()).filter((host) => host !== ""));
  if (size === 0) throw entry.value.failure("Cassandra needs at least one seed, in one string");
  if (size > SEEDS_MAX) throw entry.value.failure(`the model supports at most ${SEEDS_MAX} seeds`);
  return [{ key: "seeds", shown: String(size), sets: "seeds", value: size, at: entry.value }];
}

function etcdMembers({ entries, variables }: Found): Counted | undefined {
  const entry = named(entries, "initial-cluster", "ETCD_INITIAL_CLUSTER").at(-1);
  if (entry === undefined) return undefined;
  // A placeholder within an address does not change the number of members.
  const list = filled(entry, variables)?.text ?? entry.value.plain;
  const members = list.split(",").filter((member) => member.trim() !== "");
  if (members.length === 0) return undefined;
  if (members.some((member) => !/^[^{]*=|[})]=/.test(member))) {
    throw entry.value.failure(
      "initial-cluster has no list of members; give --nodes or --env NAME=VALUE",
    );
  }
  const names = new Set(members.map((member) => member.split("=")[0]!.trim()));
  return { nodes: names.size, at: entry.value };
}

/** `replicas` of the workloads that run the system, or the number of its services in a Compose file. */
function workloadSize(family: Family, { all, variables }: Found): Counted | undefined {
  const own = all.filter(
    (entry) => entry.member > 0 && (isMark(family, entry) || isProgram(family, entry)),
  );
  const workloads = all.filter(
    ({ path, document }) =>
      path.slice(-2).join(".") === "spec.replicas" &&
      own.some((each) => each.document === document),
  );
  if (workloads.length > 0) {
    const counts = workloads.map((entry) => countOf("replicas", entry, variables));
    return { nodes: counts.reduce((sum, count) => sum + count), at: workloads[0]!.value };
  }
  const services = own.filter((entry) => isMark(family, entry));
  const { size } = new Set(services.map(({ member }) => member));
  const isCompose = all.some(({ path }) => path[0] === "services");
  return isCompose && size > 1 ? { nodes: size, at: services[0]!.key } : undefined;
}

function countOf(name: string, entry: Entry, variables: Variables): number {
  const count = FORMS.whole.parse(needed(name, entry, variables).text);
  if (count === undefined) throw entry.value.failure(`${name} must be ${FORMS.whole.what}`);
  return count;
}

/** Nodes and masters from CLUSTER INFO, else from CLUSTER NODES. */
function redisShape({ entries, variables }: Found): (Counted & { masters: number }) | undefined {
  const [known, size] = ["cluster_known_nodes", "cluster_size"].map((name) => {
    const entry = named(entries, name).at(-1);
    return entry && { nodes: countOf(name, entry, variables), at: entry.value };
  });
  const lines = named(entries, MASTER, REPLICA);
  const roles = [...new Map(lines.map(({ key, path }) => [key.text, path[0]])).values()];
  const masters = size?.nodes ?? roles.filter((role) => role === MASTER).length;
  if (known !== undefined) return { ...known, masters };
  return lines.length === 0 ? undefined : { nodes: roles.length, masters, at: lines[0]!.key };
}

function redisCluster(
  found: Found,
  sizeOf: (listed: () => Counted | undefined) => Counted | undefined,
): Size {
  const shape = redisShape(found);
  const size = sizeOf(() => shape);
  const sized = (value: number, from: Partial<Fact>, ...texts: readonly string[]): Size => ({
    size,
    facts: [
      { key: "replicas of a master", shown: String(value), sets: "replicas", value, ...from },
    ],
    notes: texts.map((text) => ({ text, at: from.at })),
  });
  const { replicas } = found.options;
  if (replicas !== undefined) return sized(replicas, { flag: "--replicas" });
  if (shape === undefined || shape.masters === 0) {
    // A failover needs three masters.
    const assumed = (size?.nodes ?? 0) < 6 ? 0 : 1;
    const count = assumed === 0 ? "no replica" : "one replica";
    return sized(
      assumed,
      {},
      `hearsay assumes that each master has ${count}; --replicas changes that.`,
    );
  }
  const exact = shape.nodes / shape.masters - 1;
  const value = Math.min(REPLICAS_MAX, Math.max(0, Math.floor(exact)));
  const unequal = `Masters have unequal numbers of replicas. The model gives each ${value}.`;
  return sized(value, { at: shape.at }, ...(value === exact ? [] : [unequal]));
}

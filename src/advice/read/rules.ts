/**
 * System-specific rules: which entries take effect, and how to derive the cluster size. An entry's `member` is its
 * container's id (0 outside containers), and its `unit` is the id of its command or file.
 */
import { consul } from "../../protocols/shared/consul.js";
import { memberlistParameters } from "../../protocols/shared/memberlist.js";
import { InputError } from "../../shared/errors.js";
import { MEMBER } from "./command.js";
import { ignoreText, type Watched } from "./guard.js";
import { isProgram, type Family } from "./recognize.js";
import { LEFTOVER, MASTER, nodeLines } from "./redis.js";
import { rankOf, resolve, type Context } from "./resolver.js";
import type { Servers } from "./servers.js";
import { lastIfEqual, countOf, serversOf, sizeOf, type Counted, type Sized } from "./size.js";
import type { Entry, Text } from "./text.js";
import type { Variables } from "./values.js";

export type Values = Readonly<Record<string, number>>;

export interface ReadOptions {
  readonly system?: Family | "valkey" | undefined;
  readonly pool?: "lan" | "wan" | "raft" | undefined;
  /** Whether a goal uses a Raft measure. For Consul, `pool` then defaults to "raft". */
  readonly asksForRaft?: boolean;
  readonly env?: ReadonlyMap<string, string> | undefined;
  /** KEY=VALUE overrides, which take precedence over the files. */
  readonly set?: readonly string[] | undefined;
  /** FILE:LINE: a line that is not read. */
  readonly ignore?: readonly string[] | undefined;
  readonly nodes?: number | undefined;
  readonly replicas?: number | undefined;
}

/** A parameter that is derived from a configuration, and is not the value of one key. */
interface Fact {
  readonly key: string;
  /** The text to show. It contains no text of the file. */
  readonly shown: string;
  /** The name of the model parameter. */
  readonly sets: string;
  readonly value: number;
  readonly at?: Text | undefined;
  readonly flag?: string;
}

export interface Size extends Sized {
  readonly facts: readonly Fact[];
}

interface ClusterContext extends Context {
  /** All entries, also those that the system ignores. */
  readonly all: readonly Entry[];
  readonly options: ReadOptions;
}

/** memberlist's size limit for an encrypted full state exchange, in MiB. */
const ENCRYPTED_STATE_MAX = 20;
const BUILT_IN_DETECTOR = /^(?:org\.apache\.cassandra\.gms\.)?FailureDetector$/;
const SEEDS_MAX = 64;
const REPLICAS_MAX = 15;

/** The number of replicas per master, as spelled by `redis-cli --cluster create`, images, charts and operators. */
export const REPLICAS: Watched = {
  name: "the number of replicas",
  pattern:
    /cluster[-_.]?replicas(?![a-z])|(?:replicas|slaves)[-_]?per[-_]?(?:master|primary|shard)/gi,
  flag: "--replicas COUNT",
};
const REPLICAS_NAME =
  /(?:^|\.|(?:redis|valkey)_)(?:cluster[-_.]?replicas|(?:replicas|slaves)[-_]?per[-_]?(?:master|primary|shard))$/i;

/** The entries of these names, lowest priority first. */
const entriesNamed = (entries: readonly Entry[], ...names: readonly string[]): Entry[] =>
  entries
    .filter(({ origin, path }) => origin !== "program" && names.includes(path.name))
    .sort((a, b) => rankOf(a) - rankOf(b));

/** Separates the entries that the system uses from those that it ignores. */
export function splitUnused(
  family: Family,
  entries: readonly Entry[],
  servers: Servers,
  isEmbedded: boolean,
): Pick<Context, "entries" | "unused"> {
  if (family === "consul") checkGossipBlocks(entries);
  if (family === "cassandra") checkDetector(entries);
  if (family !== "etcd") {
    const outside = entries.filter((entry) => servers.isOutside(entry));
    return {
      entries:
        outside.length === 0 ? entries : entries.filter((entry) => !servers.isOutside(entry)),
      unused: { entries: outside, reason: "this server is not part of the cluster" },
    };
  }
  if (isEmbedded) {
    const { env = [], other = [] } = Object.groupBy(entries, ({ origin }) =>
      origin === "env" ? origin : "other",
    );
    return {
      entries: other,
      unused: { entries: env, reason: "k3s and RKE2 configure etcd through a file" },
    };
  }
  return splitByEtcdConfigFile(entries, servers);
}

/** An etcd that is given a configuration file ignores its flags and variables. */
function splitByEtcdConfigFile(
  entries: readonly Entry[],
  servers: Servers,
): Pick<Context, "entries" | "unused"> {
  const files = entriesNamed(entries, "config-file", "ETCD_CONFIG_FILE").filter(
    (entry) =>
      entry.value.text !== "" &&
      (entry.origin === "env" || (entry.origin === "flag" && servers.owns(entry))),
  );
  // The containers and commands in which etcd is given a file. A global ETCD_CONFIG_FILE applies to every server.
  const containers = new Set<number>();
  const units = new Set<number>();
  for (const { origin, member, unit } of files) {
    containers.add(member);
    if (origin === "flag") units.add(unit);
  }
  const appliesToAll = files.some(({ origin, member }) => origin === "env" && member === 0);
  const isUnused = ({ origin, member, unit }: Entry): boolean => {
    if (origin !== "env" && origin !== "flag") return false;
    if (appliesToAll || units.has(unit)) return true;
    // Outside containers, variables are shared, but a flag belongs only to its own command.
    return containers.has(member) && (member > 0 || origin === "env");
  };
  const reason = "with --config-file, etcd ignores flags and variables";
  return {
    entries: entries.filter((entry) => !isUnused(entry)),
    unused: { entries: entries.filter(isUnused), reason },
  };
}

function checkGossipBlocks(entries: readonly Entry[]): void {
  const known = Object.keys(consul(memberlistParameters).keys);
  for (const { path, key } of entries) {
    const isInBlock = /^gossip_[lw]an$/.test(path.at(-2) ?? "");
    if (!isInBlock || known.includes(path.tail(2))) continue;
    const names = new Set(known.map((name) => name.replace(/.*\./, "")));
    throw key.failure(`Consul rejects this key; the block accepts ${[...names].join(", ")}`);
  }
}

/** Cassandra loads the class that this key names (Config.java). */
function checkDetector(entries: readonly Entry[]): void {
  for (const { path, key, value } of entries) {
    if (path.name !== "failure_detector" || BUILT_IN_DETECTOR.test(value.text)) continue;
    throw key.failure(
      `cannot give advice for a custom failure_detector; for advice without it, add ${ignoreText(key)}`,
    );
  }
}

/** Rejects Redis servers with no cluster keys, which are standalone or managed by Sentinel. */
export function checkClustered({ entries, servers, stated }: Context): void {
  if (servers.marks.length > 0 || stated.size > 0) return;
  const programs = entries.filter((entry) => isProgram("redis", entry));
  // An image such as redis-cluster sets the key itself.
  const server = programs.some(({ name }) => name.endsWith("-cluster")) ? undefined : programs[0];
  if (server === undefined) return;
  throw server.key.failure(
    "this server is not in a cluster: advise requires cluster-enabled yes, or --set cluster-enabled=yes",
  );
}

/** The cluster size, and the facts: Redis's replicas per master, Consul's encryption or Cassandra's seed count. */
export function clusterOf(context: ClusterContext): Size {
  const { family, entries, variables } = context;
  const { nodes, replicas, pool } = context.options;
  if (replicas !== undefined && family !== "redis") {
    throw new InputError("--replicas is only for Redis and Valkey");
  }
  const given: Sized | undefined = nodes === undefined ? undefined : { size: { nodes }, notes: [] };
  if (family === "redis") return redisCluster(context, given);
  if (family === "etcd") {
    // The lists may differ, because each reflects the cluster at the time that member joined.
    const lists = entriesNamed(entries, "initial-cluster", "ETCD_INITIAL_CLUSTER").map((entry) =>
      membersOf(entry, variables),
    );
    return { ...(given ?? sizeOf(context, lastIfEqual("initial-cluster", lists))), facts: [] };
  }
  if (pool === "raft") {
    const expected = (): Counted | undefined =>
      lastIfEqual("bootstrap_expect", nodeCounts(context, /(?:^|[._])bootstrap.?expect$/i));
    return { ...(given ?? serversOf(context, expected())), facts: [] };
  }
  const facts = family === "consul" ? encryptionFacts(context) : seedFacts(context);
  // The WAN pool has the servers of all datacenters, so one configuration cannot show its size.
  const { size, notes } =
    given ?? (pool === "wan" ? { size: undefined, notes: [] } : sizeOf(context, undefined));
  const text = "The pool includes servers and clients. If this number is too low, use --nodes.";
  const at = family === "consul" ? size?.at : undefined;
  return { size, facts, notes: at === undefined ? notes : [{ text, at }] };
}

function encryptionFacts({ entries }: ClusterContext): Fact[] {
  const entry = entriesNamed(entries, "encrypt").findLast(({ path }) => path.length === 1);
  if (entry === undefined || entry.value.text === "") return [];
  const fact = { key: "encrypt", shown: "set", at: entry.key };
  return [{ ...fact, sets: "stateLimit", value: ENCRYPTED_STATE_MAX }];
}

function seedFacts({ entries, variables, ledger }: ClusterContext): Fact[] {
  const lists = entriesNamed(entries, "seeds", "CASSANDRA_SEEDS")
    .filter(({ origin, path }) => origin === "env" || path.names.includes("seed_provider"))
    .map((entry) => {
      const hosts = variables.fill(entry)?.text.split(",");
      const size = hosts && new Set(hosts.map((host) => host.trim()).filter(Boolean)).size;
      return { at: entry.value, rank: rankOf(entry), size };
    });
  if (lists.length === 0) return [];
  const { at, rank, size } = lists.at(-1)!;
  if (size === undefined) {
    ledger.note('The key "seeds" has a placeholder, so the model uses its default seed count.', at);
    return [];
  }
  if (size === 0)
    throw at.failure("Cassandra requires at least one seed, in a comma-separated string");
  if (size > SEEDS_MAX) throw at.failure(`the model supports at most ${SEEDS_MAX} seeds`);
  if (lists.some((list) => list.rank === rank && list.size !== size))
    ledger.note("The nodes have different numbers of seeds. The model uses this list.", at);
  return [{ key: "seeds", shown: String(size), sets: "seeds", value: size, at }];
}

/** Counts the members in etcd's initial-cluster list. Returns undefined if the list is not written out. */
function membersOf(entry: Entry, variables: Variables): Counted | undefined {
  // A placeholder within an address does not change the number of members.
  const list = variables.fill(entry)?.text ?? entry.value.plain;
  const members = list.split(",").filter((member) => member.trim() !== "");
  // NAME=URL, and not a template loop that generates members.
  const isMember = (text: string): boolean =>
    /^[^{]*=|[})]=/.test(text) && !/\{%|\{\{-? *range/.test(text);
  if (members.length === 0 || !members.every(isMember)) return undefined;
  const names = new Set(members.map((member) => member.split("=")[0]!.trim()));
  return { nodes: names.size, at: entry.value };
}

/** Parses the matching entries as node counts. In Helm values, null means unset. */
function nodeCounts({ entries, variables }: ClusterContext, names: RegExp): Counted[] {
  return entries
    .filter(({ name, value }) => names.test(name) && !/^(?:0|null|~|)$/.test(value.text))
    .map((entry) => ({ nodes: countOf("the number of nodes", entry, variables), at: entry.value }));
}

/** Counts the nodes passed to `redis-cli --cluster create`, or listed for Bitnami's images and charts. */
function listedNodes(context: ClusterContext): Counted | undefined {
  const { entries, variables } = context;
  const listed = entriesNamed(entries, "REDIS_NODES", "VALKEY_NODES")
    .map((entry) => {
      const { size } = new Set(variables.fill(entry)?.text.match(/[^\s,]+/g));
      return { nodes: size, at: entry.value };
    })
    // Scripts also give this name to the path of nodes.conf.
    .filter(({ nodes }) => nodes > 1);
  const createAddresses = entries.filter(({ name }) => name === MEMBER);
  const created = [...Map.groupBy(createAddresses, ({ unit }) => unit).values()].map(
    (addresses) => ({
      nodes: addresses.length,
      at: addresses[0]!.key,
    }),
  );
  const addsNodes = entries.some(
    ({ name, value }) => name === "cluster" && value.text === "add-node",
  );
  return (
    lastIfEqual("the cluster", addsNodes ? listed : [...listed, ...created]) ??
    nodeCounts(context, /^(?:redis-cluster\.)?cluster\.nodes$/).at(-1)
  );
}

/** The replicas per master at cluster creation. redis-cli defaults to none. */
function createdReplicas(context: ClusterContext): { value: number; at: Text } | undefined {
  const wanted = { key: REPLICAS.name, names: REPLICAS_NAME, flag: REPLICAS.flag };
  // In Bitnami's charts one pod creates the cluster, and only that one needs the number.
  const creators = entriesNamed(context.entries, "REDIS_CLUSTER_CREATOR", "VALKEY_CLUSTER_CREATOR");
  const isSure = ({ branch }: Entry): boolean => creators.some((each) => each.branch === branch);
  // `value` is -1 if the input gives no count.
  const { value, sources } = resolve(
    { ...wanted, form: "whole", byDefault: -1, isPartial: true, isSure },
    context,
  );
  const createFlag = context.entries.find(
    ({ origin, name, value: word }) =>
      origin === "flag" && name === "cluster" && word.text === "create",
  );
  const at = sources.at(-1)?.at ?? createFlag?.key;
  if (value > REPLICAS_MAX)
    throw at!.failure(`the model supports at most ${REPLICAS_MAX} replicas`);
  // Without a count, the cluster starts with no replicas. But if a later command adds some, their number is unknown.
  const addsReplicas = context.entries.some(({ name }) => /^cluster-(?:slave|replica)$/.test(name));
  const isCountUnknown = value < 0 && addsReplicas;
  if (at === undefined || isCountUnknown) return undefined;
  return { value: Math.max(0, value), at };
}

/** The numbers of nodes and masters, from CLUSTER INFO or else from CLUSTER NODES. */
function redisShape({
  entries,
  variables,
}: ClusterContext): (Counted & { masters: number }) | undefined {
  const [knownNodes, clusterSize] = ["cluster_known_nodes", "cluster_size"].map((name) => {
    const entry = entriesNamed(entries, name).at(-1);
    return entry && { nodes: countOf(name, entry, variables), at: entry.value };
  });
  const all = nodeLines(entries);
  const lines = all.filter(({ name }) => name !== LEFTOVER);
  const masters = clusterSize?.nodes ?? lines.filter(({ name }) => name === MASTER).length;
  const leftovers = all.length - lines.length;
  if (knownNodes !== undefined)
    return { ...knownNodes, nodes: knownNodes.nodes - leftovers, masters };
  return lines.length === 0 ? undefined : { nodes: lines.length, masters, at: lines[0]!.key };
}

/** The size, and the replicas per master: from --replicas, a running cluster's output, its creation, or a guess. */
function redisCluster(context: ClusterContext, given: Sized | undefined): Size {
  const shape = redisShape(context);
  // Trust the size that a running cluster reports, without a cross-check.
  const { size, notes } =
    given ??
    (shape === undefined ? sizeOf(context, listedNodes(context)) : { size: shape, notes: [] });
  const withReplicas = (value: number, from: Partial<Fact>, ...texts: readonly string[]): Size => ({
    size,
    facts: [
      { key: "replicas of a master", shown: String(value), sets: "replicas", value, ...from },
    ],
    notes: [...notes, ...texts.map((text) => ({ text, at: from.at }))],
  });
  const { replicas } = context.options;
  if (replicas !== undefined) return withReplicas(replicas, { flag: "--replicas" });
  const created = createdReplicas(context);
  if (shape === undefined || shape.masters === 0) {
    if (created !== undefined) return withReplicas(created.value, { at: created.at });
    // A failover needs three masters, so fewer than six nodes cannot give each master a replica.
    const assumed = (size?.nodes ?? 0) < 6 ? 0 : 1;
    const count = assumed === 0 ? "no replica" : "one replica";
    return withReplicas(
      assumed,
      {},
      `hearsay assumes that each master has ${count}; use --replicas to override this.`,
    );
  }
  const meanReplicas = shape.nodes / shape.masters - 1;
  const value = Math.min(REPLICAS_MAX, Math.max(0, Math.floor(meanReplicas)));
  const unequal = `Masters have unequal numbers of replicas. The model assumes ${value} per master.`;
  return withReplicas(value, { at: shape.at }, ...(value === meanReplicas ? [] : [unequal]));
}

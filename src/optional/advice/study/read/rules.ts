/** System-specific rules: which entries take effect, and how to derive the cluster size. */
import { consul } from "../../../../protocols/shared/consul.js";
import { memberlistParameters } from "../../../../protocols/shared/memberlist.js";
import { InputError } from "../../../../shared/errors.js";
import { MEMBER } from "./command.js";
import { ignoreText, type Watched } from "./guard.js";
import { isProgram, type Family } from "./recognize.js";
import { LEFTOVER, MASTER, nodeLines } from "./redis.js";
import { rankOf } from "./precedence.js";
import { resolve, type Context } from "./resolver.js";
import type { Servers } from "./servers.js";
import { lastIfEqual, countOf, serversOf, sizeOf, type Counted, type Sized } from "./size.js";
import { NO_CONTAINER, type Entry, type Text } from "./text.js";
import type { Variables } from "./values.js";

export type Values = Readonly<Record<string, number>>;

/** The command-line options that affect how a configuration is read. */
export interface ReadOptions {
  readonly system?: Family | "valkey" | undefined;
  /** Which part of Consul to model: one of its two gossip pools, or Raft among its servers. */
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
  /** The command-line option that gave the value, if any. */
  readonly flag?: string;
}

/** The cluster's `size` (its number of nodes, if known), the `notes` for the user, and the derived parameters. */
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
/** Stands for a number of replicas that the input does not give. */
const NO_COUNT = -1;

/** The number of replicas per master, as spelled by `redis-cli --cluster create`, images, charts and operators. */
export const REPLICAS: Watched = {
  name: "the number of replicas",
  pattern:
    /cluster[-_.]?replicas(?![a-z])|(?:replicas|slaves)[-_]?per[-_]?(?:master|primary|shard)/gi,
  flag: "--replicas COUNT",
};
/** Matches the same spellings in the name of a parsed entry. `REPLICAS.pattern` is for searching raw text. */
const REPLICAS_NAME =
  /(?:^|\.|(?:redis|valkey)_)(?:cluster[-_.]?replicas|(?:replicas|slaves)[-_]?per[-_]?(?:master|primary|shard))$/i;

/** The entries of these names, lowest priority first. */
const entriesNamed = (entries: readonly Entry[], ...names: readonly string[]): Entry[] =>
  entries
    .filter(({ origin, path }) => origin !== "program" && names.includes(path.name))
    .sort((a, b) => rankOf(a) - rankOf(b));

/**
 * Separates the entries that the system uses from those that it ignores.
 * @param isEmbedded whether etcd runs inside k3s or RKE2
 * @throws InputError for an unknown gossip key of Consul, or a custom failure detector of Cassandra
 */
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
    const variables = entries.filter(({ origin }) => origin === "env");
    return {
      entries: entries.filter(({ origin }) => origin !== "env"),
      unused: { entries: variables, reason: "k3s and RKE2 configure etcd through a file" },
    };
  }
  return splitByEtcdConfigFile(entries, servers);
}

/** An etcd that is given a configuration file ignores its flags and variables. */
function splitByEtcdConfigFile(
  entries: readonly Entry[],
  servers: Servers,
): Pick<Context, "entries" | "unused"> {
  const fileOptions = entriesNamed(entries, "config-file", "ETCD_CONFIG_FILE").filter((entry) => {
    if (entry.value.text === "") return false;
    // Other programs have --config-file too, so the flag counts only in a command or container of etcd.
    return entry.origin === "env" || (entry.origin === "flag" && servers.owns(entry));
  });
  const containersWithFile = new Set<number>();
  const commandsWithFile = new Set<number>();
  for (const { origin, member: container, unit: command } of fileOptions) {
    containersWithFile.add(container);
    if (origin === "flag") commandsWithFile.add(command);
  }
  const allServersHaveFile = fileOptions.some(
    ({ origin, member: container }) => origin === "env" && container === NO_CONTAINER,
  );
  const isUnused = ({ origin, member: container, unit: command }: Entry): boolean => {
    const isFlagOrVariable = origin === "flag" || origin === "env";
    if (!isFlagOrVariable) return false;
    if (allServersHaveFile || commandsWithFile.has(command)) return true;
    // Outside containers, the commands share their variables, but a flag belongs only to its own command.
    if (container === NO_CONTAINER && origin === "flag") return false;
    return containersWithFile.has(container);
  };
  const reason = "with --config-file, etcd ignores flags and variables";
  return {
    entries: entries.filter((entry) => !isUnused(entry)),
    unused: { entries: entries.filter(isUnused), reason },
  };
}

/** Rejects an unknown key in a gossip_lan or gossip_wan block, as Consul does. */
function checkGossipBlocks(entries: readonly Entry[]): void {
  // These are dotted names, such as "gossip_lan.probe_interval".
  const known = Object.keys(consul(memberlistParameters).keys);
  for (const { path, key } of entries) {
    const isInBlock = /^gossip_[lw]an$/.test(path.at(-2) ?? "");
    if (!isInBlock || known.includes(path.tail(2))) continue;
    const names = new Set(known.map((name) => name.replace(/.*\./, "")));
    throw key.failure(`Consul rejects this key; the block accepts ${[...names].join(", ")}`);
  }
}

/** Rejects a custom failure detector. Cassandra loads the class that `failure_detector` names (Config.java). */
function checkDetector(entries: readonly Entry[]): void {
  for (const { path, key, value } of entries) {
    if (path.name !== "failure_detector" || BUILT_IN_DETECTOR.test(value.text)) continue;
    throw key.failure(
      `cannot give advice for a custom failure_detector; to get advice for the built-in detector, add ${ignoreText(key)}`,
    );
  }
}

/** Rejects Redis servers with no cluster keys, which are standalone or managed by Sentinel. */
export function checkClustered({ entries, servers, stated }: Context): void {
  // `marks` are the cluster keys in the input, and `stated` has the keys that --set gives.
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
  const { family } = context;
  const { nodes, replicas, pool } = context.options;
  if (replicas !== undefined && family !== "redis") {
    throw new InputError("--replicas is only for Redis and Valkey");
  }
  // The option --nodes takes precedence over any size in the files.
  const given: Sized | undefined = nodes === undefined ? undefined : { size: { nodes }, notes: [] };
  if (family === "redis") return redisCluster(context, given);
  if (family === "etcd") return etcdCluster(context, given);
  if (pool === "raft") return { ...(given ?? consulRaftSize(context)), facts: [] };
  return family === "consul" ? consulGossipPool(context, given) : cassandraCluster(context, given);
}

function cassandraCluster(context: ClusterContext, given: Sized | undefined): Size {
  const facts = seedFacts(context);
  const { size, notes } = given ?? gossipPoolSize(context);
  return { size, facts, notes };
}

function consulGossipPool(context: ClusterContext, given: Sized | undefined): Size {
  const facts = encryptionFacts(context);
  const { size, notes } = given ?? gossipPoolSize(context);
  const isSizeFromFile = size?.at !== undefined;
  if (!isSizeFromFile) return { size, facts, notes };
  const text =
    "The gossip pool includes both servers and clients. If yours has more nodes than this, use --nodes.";
  return { size, facts, notes: [{ text, at: size.at }] };
}

function etcdCluster(context: ClusterContext, given: Sized | undefined): Size {
  const lists = entriesNamed(context.entries, "initial-cluster", "ETCD_INITIAL_CLUSTER");
  const counts = lists.map((entry) => membersOf(entry, context.variables));
  if (given !== undefined) return { ...given, facts: [] };
  // Each list shows the cluster at the time when its member joined. If the counts differ, `lastIfEqual` throws.
  const listed = lastIfEqual("initial-cluster", counts);
  // `sizeOf` checks a listed size against the number of containers, and uses that number if there is no list.
  return { ...sizeOf(context, listed), facts: [] };
}

/** The number of Consul servers, from their containers or from bootstrap_expect. */
function consulRaftSize(context: ClusterContext): Sized {
  const counts = nodeCounts(context, /(?:^|[._])bootstrap.?expect$/i);
  return serversOf(context, lastIfEqual("bootstrap_expect", counts));
}

/** Consul and Cassandra have no complete list of their nodes, so the size is the number of containers. */
function gossipPoolSize(context: ClusterContext): Sized {
  // The WAN pool has the servers of all datacenters, so one configuration cannot show its size.
  if (context.options.pool === "wan") return { size: undefined, notes: [] };
  return sizeOf(context, undefined);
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
      const count = hosts && new Set(hosts.map((host) => host.trim()).filter(Boolean)).size;
      return { at: entry.value, rank: rankOf(entry), count };
    });
  if (lists.length === 0) return [];
  // The last list has the highest precedence (rank), so it is in effect.
  const { at, rank, count } = lists.at(-1)!;
  if (count === undefined) {
    ledger.note('The key "seeds" has a placeholder, so the model uses its default seed count.', at);
    return [];
  }
  if (count === 0)
    throw at.failure("Cassandra requires at least one seed, in a comma-separated string");
  if (count > SEEDS_MAX) throw at.failure(`the model supports at most ${SEEDS_MAX} seeds`);
  if (lists.some((list) => list.rank === rank && list.count !== count))
    ledger.note("The nodes have different numbers of seeds. The model uses this list.", at);
  return [{ key: "seeds", shown: String(count), sets: "seeds", value: count, at }];
}

/** Counts the members in etcd's initial-cluster list. Returns undefined if the list is not written out. */
function membersOf(entry: Entry, variables: Variables): Counted | undefined {
  // A placeholder within an address does not change the number of members.
  const list = variables.fill(entry)?.text ?? entry.value.plain;
  const members = list.split(",").filter((member) => member.trim() !== "");
  // A member is NAME=URL. The "=" must come before any placeholder or directly after one, as in {{ name }}=URL.
  const hasName = (text: string): boolean => /^[^{]*=|[})]=/.test(text);
  const hasTemplateLogic = (text: string): boolean => /\{%|\{\{-? *range/.test(text);
  if (members.length === 0 || !members.every(hasName) || members.some(hasTemplateLogic))
    return undefined;
  const names = new Set(members.map((member) => member.split("=")[0]!.trim()));
  return { nodes: names.size, at: entry.value };
}

/** Parses the matching entries as node counts. Skips the values that mean "unset": 0, YAML's null, and nothing. */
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
  // Each node address of a `--cluster create` command is an entry named `MEMBER`. Its `unit` is the command's id.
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
  // After `--cluster add-node`, the cluster has more nodes than it was created with.
  const counts = addsNodes ? listed : [...listed, ...created];
  const chartKey = /^(?:redis-cluster\.)?cluster\.nodes$/;
  return lastIfEqual("the cluster", counts) ?? nodeCounts(context, chartKey).at(-1);
}

/** The replicas per master at cluster creation. redis-cli defaults to none. */
function createdReplicas(context: ClusterContext): { value: number; at: Text } | undefined {
  const wanted = { key: REPLICAS.name, names: REPLICAS_NAME, flag: REPLICAS.flag };
  // In Bitnami's charts only the pod that creates the cluster gets the number, in a conditional branch of a script.
  // A number in the same branch as the creator's variable is therefore certain, despite the condition.
  const creators = entriesNamed(context.entries, "REDIS_CLUSTER_CREATOR", "VALKEY_CLUSTER_CREATOR");
  const isSure = ({ branch }: Entry): boolean => creators.some((each) => each.branch === branch);

  // `resolve` finds the value in effect, a whole number. With `isPartial`, it accepts that only some servers set it.
  const { value, sources } = resolve(
    { ...wanted, form: "whole", byDefault: NO_COUNT, isPartial: true, isSure },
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
  const isCountUnknown = value === NO_COUNT && addsReplicas;
  if (at === undefined || isCountUnknown) return undefined;
  return { value: value === NO_COUNT ? 0 : value, at };
}

/** What a running Redis cluster reports: its numbers of `nodes` and of `masters`. */
type Reported = Counted & { masters: number };

/** Reads the counts from pasted output of CLUSTER INFO, or else of CLUSTER NODES. */
function reportedCounts({ entries, variables }: ClusterContext): Reported | undefined {
  const infoField = (name: string): { count: number; at: Text } | undefined => {
    const entry = entriesNamed(entries, name).at(-1);
    return entry && { count: countOf(name, entry, variables), at: entry.value };
  };
  const knownNodes = infoField("cluster_known_nodes");
  // Redis's cluster_size counts only the masters.
  const clusterSize = infoField("cluster_size");
  // A leftover is a line of CLUSTER NODES that is no real node: a pending handshake, or the old id of a replaced node.
  const allLines = nodeLines(entries);
  const lines = allLines.filter(({ name }) => name !== LEFTOVER);
  const leftovers = allLines.length - lines.length;
  const masters = clusterSize?.count ?? lines.filter(({ name }) => name === MASTER).length;
  if (knownNodes !== undefined)
    return { nodes: knownNodes.count - leftovers, at: knownNodes.at, masters };
  return lines.length === 0 ? undefined : { nodes: lines.length, masters, at: lines[0]!.key };
}

function redisCluster(context: ClusterContext, given: Sized | undefined): Size {
  const reported = reportedCounts(context);
  const { size, notes } = given ?? redisSize(context, reported);
  const { value, from, note } = replicasPerMaster(context, reported, size);
  const fact = { key: "replicas of a master", shown: String(value), sets: "replicas", value };
  const replicaNotes = note === undefined ? [] : [{ text: note, at: from.at }];
  return { size, facts: [{ ...fact, ...from }], notes: [...notes, ...replicaNotes] };
}

function redisSize(context: ClusterContext, reported: Reported | undefined): Sized {
  // Trust the size that a running cluster reports, without a cross-check.
  if (reported !== undefined) return { size: reported, notes: [] };
  return sizeOf(context, listedNodes(context));
}

/**
 * The replicas per master: from --replicas, a running cluster's output, its creation, or a guess, in that order.
 * @returns the number, where it comes from, and a note if it rests on an assumption
 */
function replicasPerMaster(
  context: ClusterContext,
  reported: Reported | undefined,
  size: Counted | undefined,
): { value: number; from: Pick<Fact, "at" | "flag">; note?: string } {
  const { replicas } = context.options;
  if (replicas !== undefined) return { value: replicas, from: { flag: "--replicas" } };
  // This call also validates the number and marks its text as understood, so it is needed even for a running cluster.
  const created = createdReplicas(context);
  if (reported !== undefined && reported.masters !== 0) {
    const meanReplicas = reported.nodes / reported.masters - 1;
    const value = Math.min(REPLICAS_MAX, Math.max(0, Math.floor(meanReplicas)));
    const from = { at: reported.at };
    if (value === meanReplicas) return { value, from };
    const note = `Masters have unequal numbers of replicas. The model assumes ${value} per master.`;
    return { value, from, note };
  }
  if (created !== undefined) return { value: created.value, from: { at: created.at } };
  // A failover needs three masters, so fewer than six nodes cannot give each master a replica.
  const assumed = (size?.nodes ?? 0) < 6 ? 0 : 1;
  const count = assumed === 0 ? "no replica" : "one replica";
  const note = `hearsay assumes that each master has ${count}; use --replicas to override this.`;
  return { value: assumed, from: {}, note };
}

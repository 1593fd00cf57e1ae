/**
 * Determines the cluster size from two sources: member lists, and the containers that run the system. If they disagree,
 * or it is unclear whether a container is a node, the user must give the size.
 */
import { sum } from "../../../../shared/statistics/sum.js";
import { rankOf } from "./precedence.js";
import type { Context } from "./resolver.js";
import { NO_CONTAINER, type Entry, type Note, type Text } from "./text.js";
import { FORMS, type Variables } from "./values.js";

/** A number of nodes, and the text that gives it. */
export interface Counted {
  readonly nodes: number;
  readonly at?: Text | undefined;
}

export interface Sized {
  /** Undefined if neither --nodes nor the configuration gives the size. */
  readonly size: Counted | undefined;
  readonly notes: readonly Note[];
}

interface SizeContext extends Pick<Context, "variables" | "servers"> {
  /** All entries, also those that the system ignores. */
  readonly all: readonly Entry[];
}

interface Containers extends Counted {
  /** The number of parts that were added up. */
  readonly parts: number;
  /** Whether the count comes from a single part with several replicas. A lone pod is often not the whole cluster. */
  readonly isExplicit: boolean;
}

/** A part of the cluster: a Compose service, or a workload (a Kubernetes object or a Nomad task group). */
interface Part {
  /** The entry that gives the number of replicas. Without one, the part runs a single container. */
  readonly replicas: Entry | undefined;
}

/** The `document` of an entry that is not in a workload or any other YAML document. */
const NO_DOCUMENT = 0;

/** The kind, name or number of replicas of a workload. */
const WORKLOAD_FIELD =
  /^(?:items\.)?(?:kind|metadata\.name)$|(?:^|\.)spec\.replicas$|^group\..*\.count$/;
/** The number of replicas of a Compose service. */
const SERVICE_COUNT = /\.deploy\.replicas$|^services\.[^.]*\.scale$/;
/** Compose, Kustomize and autoscaler keys that let other files or programs change the number of containers. */
const CHANGES_COUNT =
  /^(?:include|patches\w*|replicas\.count|scale)$|\.extends\.file$|\.minReplicas$/;
/** Consul's keys for a second datacenter, and for a server without a vote. */
const OUTSIDE_CLUSTER =
  /^(?:(?:(?:retry|start)[-_])?join[-_]wan|non[-_]voting[-_]server|read[-_]replica)$/;
const CLUSTER_NAME =
  /^(?:datacenter|cluster_name)$|(?:^|\.)(?:CASSANDRA_CLUSTER_NAME|(?:ETCD_)?initial.cluster.token)$/i;

/**
 * Parses an entry's value as a whole number, after filling in its placeholders.
 * @param name what an error message calls the value
 */
export function countOf(name: string, entry: Entry, variables: Variables): number {
  const found = variables.fill(entry);
  if (found === undefined)
    throw entry.value.failure(`${name} has a placeholder; give its value with --env NAME=VALUE`);
  const count = FORMS.whole.parse(found.text);
  if (count === undefined) throw entry.value.failure(`${name} must be ${FORMS.whole.what}`);
  return count;
}

/**
 * Returns the last of several member lists, after checking that they agree on the number of nodes.
 * @param lists undefined stands for a list that could not be counted
 * @throws InputError if they do not
 */
export function lastIfEqual<List extends Counted>(
  name: string,
  lists: readonly (List | undefined)[],
): List | undefined {
  const last = lists.at(-1);
  if (last === undefined) return undefined;
  const differing = lists.find((list) => list !== undefined && list.nodes !== last.nodes);
  if (differing === undefined) return last;
  throw last.at!.failure(
    `${name} has ${last.nodes} members here and ${differing.nodes} at ${differing.at!.place}; add --nodes`,
  );
}

/**
 * The cluster size: from the member list if there is one, or else from the number of containers.
 * @param listed the size according to the input's member list
 * @throws InputError if a workload's replica count disagrees
 */
export function sizeOf(context: SizeContext, listed: Counted | undefined): Sized {
  const running = containersOf(context);
  if (listed === undefined) return { size: running, notes: sumNotes(running) };
  if (running === undefined || running.nodes === listed.nodes) return { size: listed, notes: [] };
  if (running.isExplicit) {
    throw listed.at!.failure(
      `the cluster has ${listed.nodes} members here, and ${running.nodes} containers at ${running.at!.place}; add --nodes`,
    );
  }
  const text = `The cluster size is taken from this list, although ${running.nodes} containers run the system. Use --nodes to override it.`;
  return { size: listed, notes: [{ text, at: listed.at }] };
}

/** The number of Consul servers. `expected` (bootstrap_expect) is only a minimum: more may join, and they all vote. */
export function serversOf(context: SizeContext, expected: Counted | undefined): Sized {
  // Containers can be counted only if the input shows which of them are servers and which are client agents.
  const running = context.servers.knowsRoles ? containersOf(context) : undefined;
  if (running !== undefined && running.nodes >= (expected?.nodes ?? 0))
    return { size: running, notes: sumNotes(running) };
  const text =
    "hearsay assumes that the cluster has only the servers that bootstrap_expect requires. Use --nodes to set the size.";
  return { size: expected, notes: expected === undefined ? [] : [{ text, at: expected.at }] };
}

/** A note for the user if the size is the sum of several parts. */
function sumNotes(running: Containers | undefined): Note[] {
  if (running === undefined || running.parts === 1) return [];
  const text = `hearsay assumes that the ${running.parts} services or workloads found make up the whole cluster. Use --nodes to set the size.`;
  return [{ text, at: running.at }];
}

/**
 * Counts the node containers from Kubernetes `replicas`, Nomad `count` or Compose services. Returns undefined if any
 * count is uncertain, or if the containers may form several clusters.
 */
function containersOf(context: SizeContext): Containers | undefined {
  const containers = nodeContainers(context);
  if (containers.size === 0 || hasSeveralClusters(context)) return undefined;
  const parts = partsOf(containers, context);
  if (parts === undefined) return undefined;
  const nodes = sum(parts, ({ replicas }) =>
    replicas ? countOf("replicas", replicas, context.variables) : 1,
  );
  const firstReplicas = parts.find(({ replicas }) => replicas !== undefined)?.replicas;
  // A single container without a count is probably one node's file, not the whole cluster.
  if (firstReplicas === undefined && nodes <= 1) return undefined;
  const [firstContainer] = containers.values();
  return {
    nodes,
    at: firstReplicas?.value ?? firstContainer!.key,
    parts: parts.length,
    isExplicit: parts.length === 1 && nodes > 1,
  };
}

/** The containers that are nodes, by id. Each is represented by its image's entry, or else by its first entry. */
function nodeContainers({ all, servers }: SizeContext): Map<number, Entry> {
  const containers = new Map<number, Entry>();
  for (const entry of all) {
    const { member, origin } = entry;
    if (!servers.isNode(member)) continue;
    // A "program" entry names a command or an image. Commands are split into words, so a YAML one is an image.
    const isImage = origin === "program" && entry.syntax === "yaml";
    if (!containers.has(member) || isImage) containers.set(member, entry);
  }
  return containers;
}

/** The parts that run these containers. Returns undefined if the sum of their replicas may not be the cluster size. */
function partsOf(
  containers: ReadonlyMap<number, Entry>,
  { all, servers }: SizeContext,
): Part[] | undefined {
  if (all.some(({ name }) => CHANGES_COUNT.test(name))) return undefined;
  const services = composeServices(all, containers);
  if (services === undefined) return undefined;
  // A service has the id of its container, and a workload that of its document. The two kinds of id never collide.
  const partIdOf = ({ member, document }: Entry): number =>
    services.has(member) ? member : document;
  if (startsSeveralServers(servers, containers, partIdOf)) return undefined;
  // A container is "hidden" if it has a custom command, which may not start a server. If that is so in only some
  // parts, their role is unclear.
  const containersByPart = [...Map.groupBy(containers.values(), partIdOf).values()];
  const hidden = containersByPart.filter((part) =>
    part.every(({ member }) => servers.isHidden(member)),
  );
  if (hidden.length > 0 && hidden.length < containersByPart.length) return undefined;
  const workloadContainers = [...containers.values()].filter(({ member }) => !services.has(member));
  const workloads = workloadsIn(all, new Set(workloadContainers.map(({ document }) => document)));
  if (workloads === undefined) return undefined;
  // Compose services and Kubernetes workloads may be two ways to start the same cluster, so they cannot be added up.
  if (workloads.length > 0 && services.size > 0) return undefined;
  return [...services.values(), ...workloads];
}

/** The Compose services among the containers, by container id. Returns undefined if any count is uncertain. */
function composeServices(
  all: readonly Entry[],
  containers: ReadonlyMap<number, Entry>,
): Map<number, Part> | undefined {
  const services = new Map<number, Part>();
  for (const entry of all) {
    const { member, name, path } = entry;
    if (!containers.has(member) || path.at(0) !== "services") continue;
    // A global service runs once per machine, and one with `services.NAME.profiles` may not run at all.
    const isGlobal = name.endsWith(".deploy.mode") && entry.value.text === "global";
    const hasProfiles = path.length === 3 && path.name === "profiles";
    if (isGlobal || hasProfiles) return undefined;
    if (SERVICE_COUNT.test(name)) services.set(member, { replicas: entry });
    else if (!services.has(member)) services.set(member, { replicas: undefined });
  }
  return services;
}

/** The workloads in the given documents. Returns undefined if any count is uncertain. */
function workloadsIn(all: readonly Entry[], documents: ReadonlySet<number>): Part[] | undefined {
  const fields = all.filter(({ name }) => WORKLOAD_FIELD.test(name));
  const objects = [...Map.groupBy(fields, ({ document }) => document)].map(
    ([document, objectFields]) => {
      const textOf = (name: string): string =>
        objectFields.find(({ path }) => path.name === name)?.value.plain ?? "";
      const replicas = objectFields.find(
        ({ path }) => path.name === "replicas" || path.name === "count",
      );
      return { document, kind: textOf("kind"), name: textOf("name"), replicas };
    },
  );
  const byKindAndName = Map.groupBy(objects, ({ kind, name }) => `${kind} ${name}`);
  const workloads: Part[] = [];
  for (const { document, kind, name, replicas } of objects) {
    if (!documents.has(document)) continue;
    // A second object with the same name may be a patch, a copy, or in another namespace.
    const isRepeated = name !== "" && byKindAndName.get(`${kind} ${name}`)!.length > 1;
    if (kind === "DaemonSet" || isRepeated) return undefined;
    const hasOnePodByDefault = /^(?:Pod|Deployment|StatefulSet)$/.test(kind);
    if (replicas !== undefined || hasOnePodByDefault) workloads.push({ replicas });
  }
  return workloads;
}

/** Whether the commands of any one part start more than one server, so that a replica is more than one node. */
function startsSeveralServers(
  servers: SizeContext["servers"],
  containers: ReadonlyMap<number, Entry>,
  partIdOf: (entry: Entry) => number,
): boolean {
  // A server has a `unit` if a command starts it, and `at` is then that command. Commands in a conditional branch or
  // in an init container (`isHelper`) do not count.
  const commands = servers.all
    .filter(({ unit }) => unit !== undefined)
    .map(({ at }) => at)
    .filter(({ branch, isHelper }) => branch === undefined && isHelper !== true)
    .filter((command) => containers.has(command.member) && partIdOf(command) !== NO_DOCUMENT);
  // Deduplicate by position, because a script is parsed once per reference.
  const distinctCommands = new Set(
    commands.map(
      (command) => `${partIdOf(command)} ${command.key.file.number} ${command.key.start}`,
    ),
  );
  const partsWithCommand = new Set(commands.map(partIdOf));
  return distinctCommands.size > partsWithCommand.size;
}

/** Whether the input has two different cluster names, or a key that shows servers outside the cluster. */
function hasSeveralClusters({ all, variables }: SizeContext): boolean {
  // A "local" entry is a script's variable that reaches no program.
  const entries = all.filter(({ origin }) => origin !== "local");
  if (entries.some(({ name }) => OUTSIDE_CLUSTER.test(name))) return true;
  const nameEntries = entries.filter(({ name }) => CLUSTER_NAME.test(name));
  // Within a container, only the name with the highest precedence (rank) counts, such as a flag over a file.
  const topRanks = new Map<number, number>();
  for (const entry of nameEntries)
    topRanks.set(entry.member, Math.max(topRanks.get(entry.member) ?? 0, rankOf(entry)));
  const inEffect = nameEntries.filter(
    (entry) => entry.member === NO_CONTAINER || rankOf(entry) === topRanks.get(entry.member),
  );
  const names = new Set(inEffect.map((entry) => variables.fill(entry)?.text ?? entry.value.plain));
  return names.size > 1;
}

/**
 * Determines the cluster size from two sources: member lists, and the containers that run the system. If they disagree,
 * or it is unclear whether a container is a node, the user must give the size.
 */
import { sum } from "../../shared/statistics/sum.js";
import { rankOf, type Context } from "./resolver.js";
import type { Entry, Note, Text } from "./text.js";
import { FORMS, type Variables } from "./values.js";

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
  /** The number of services or workloads that were added up. */
  readonly parts: number;
  /** Whether the count comes from a single workload with several pods. A lone pod is often only part of a cluster. */
  readonly isExplicit: boolean;
}

const WORKLOAD_FIELD =
  /^(?:items\.)?(?:kind|metadata\.name)$|(?:^|\.)spec\.replicas$|^group\..*\.count$/;
const SERVICE_COUNT = /\.deploy\.replicas$|^services\.[^.]*\.scale$/;
/** Compose, Kustomize and autoscaler keys that let other files or programs change the number of containers. */
const CHANGES_COUNT =
  /^(?:include|patches\w*|replicas\.count|scale)$|\.extends\.file$|\.minReplicas$/;
/** Consul's keys for a second datacenter, and for a server without a vote. */
const OUTSIDE_CLUSTER =
  /^(?:(?:(?:retry|start)[-_])?join[-_]wan|non[-_]voting[-_]server|read[-_]replica)$/;
const CLUSTER_NAME =
  /^(?:datacenter|cluster_name)$|(?:^|\.)(?:CASSANDRA_CLUSTER_NAME|(?:ETCD_)?initial.cluster.token)$/i;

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
 * @throws InputError if they do not
 */
export function lastIfEqual<List extends Counted>(
  name: string,
  lists: readonly (List | undefined)[],
): List | undefined {
  const last = lists.at(-1);
  const other = last && lists.find((list) => list !== undefined && list.nodes !== last.nodes);
  if (other === undefined) return last;
  throw last!.at!.failure(
    `${name} has ${last!.nodes} members here and ${other.nodes} at ${other.at!.place}; add --nodes`,
  );
}

/**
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
  const running = context.servers.knowsRoles ? containersOf(context) : undefined;
  if (running !== undefined && running.nodes >= (expected?.nodes ?? 0))
    return { size: running, notes: sumNotes(running) };
  const text = "hearsay assumes that no more servers have joined. Use --nodes to set the size.";
  return { size: expected, notes: expected === undefined ? [] : [{ text, at: expected.at }] };
}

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
  const { all, variables, servers } = context;
  // One representative entry per container id (`member`): its image if there is one, or else its first entry.
  const containers = new Map<number, Entry>();
  for (const entry of all) {
    const { member, origin } = entry;
    if (!servers.isNode(member)) continue;
    const isImage = origin === "program" && entry.syntax === "yaml";
    if (!containers.has(member) || isImage) containers.set(member, entry);
  }
  if (containers.size === 0 || hasSeveralClusters(context)) return undefined;
  // The entry with the replica count of each Compose service, or undefined for a single container.
  const services = new Map<number, Entry | undefined>();
  for (const entry of all) {
    const { member, name, path } = entry;
    if (CHANGES_COUNT.test(name)) return undefined;
    if (!containers.has(member) || path.at(0) !== "services") continue;
    const isGlobal = name.endsWith(".deploy.mode") && entry.value.text === "global";
    // A global service runs once per machine, and a service with profiles may not run at all.
    const hasProfiles = path.length === 3 && path.name === "profiles";
    if (isGlobal || hasProfiles) return undefined;
    services.set(member, SERVICE_COUNT.test(name) ? entry : services.get(member));
  }
  // A "part" is one service or workload. Each must run only one node.
  // Container and document ids share a counter, so they never collide.
  const partOf = ({ member, document }: Entry): number =>
    services.has(member) ? member : document;
  if (startsSeveralServers(servers, containers, partOf)) return undefined;
  const parts = [...Map.groupBy(containers.values(), partOf).values()];
  // If only some parts have a custom command that may not start a server, their role is unclear.
  const doubtful = parts.filter((part) => part.every(({ member }) => servers.isHidden(member)));
  if (doubtful.length > 0 && doubtful.length < parts.length) return undefined;
  const workloadContainers = [...containers.values()].filter(({ member }) => !services.has(member));
  const workloads = workloadCounts(
    all,
    new Set(workloadContainers.map(({ document }) => document)),
  );
  // Compose services and Kubernetes workloads may be two ways to start the same cluster, so they cannot be added up.
  if (workloads === undefined || (workloads.length > 0 && services.size > 0)) return undefined;
  const counts = [...services.values(), ...workloads];
  const nodes = sum(counts, (entry) => (entry ? countOf("replicas", entry, variables) : 1));
  const at = counts.find((entry) => entry !== undefined)?.value;
  // A single container without a count is probably one node's file, not the whole cluster.
  if (at === undefined && nodes <= 1) return undefined;
  const first = [...containers.values()][0]!.key;
  return {
    nodes,
    at: at ?? first,
    parts: counts.length,
    isExplicit: counts.length === 1 && nodes > 1,
  };
}

/** Whether the commands of any one service or pod start more than one server. */
function startsSeveralServers(
  servers: SizeContext["servers"],
  containers: ReadonlyMap<number, Entry>,
  partOf: (entry: Entry) => number,
): boolean {
  const started = servers.all
    .filter(({ unit, at }) => unit !== undefined && containers.has(at.member))
    .filter(({ at }) => at.branch === undefined && at.isHelper !== true && partOf(at) > 0);
  // Deduplicate by position, because a script is parsed once per reference.
  const distinctStarts = new Set(
    started.map(({ at }) => `${partOf(at)} ${at.key.file.number} ${at.key.start}`),
  );
  const partsWithServer = new Set(started.map(({ at }) => partOf(at)));
  return distinctStarts.size > partsWithServer.size;
}

function hasSeveralClusters({ all, variables }: SizeContext): boolean {
  const names = all.filter(
    ({ name, origin }) =>
      origin !== "local" && (CLUSTER_NAME.test(name) || OUTSIDE_CLUSTER.test(name)),
  );
  // Within a container, a flag or a variable replaces the name in a file.
  const ranks = new Map<number, number>();
  for (const entry of names)
    ranks.set(entry.member, Math.max(ranks.get(entry.member) ?? 0, rankOf(entry)));
  const used = names.filter(
    (entry) => entry.member === 0 || rankOf(entry) === ranks.get(entry.member),
  );
  const texts = new Set(used.map((entry) => variables.fill(entry)?.text ?? entry.value.plain));
  return texts.size > 1 || names.some(({ name }) => OUTSIDE_CLUSTER.test(name));
}

/** Each workload's replica count entry (undefined for a single pod). Returns undefined if any count is uncertain. */
function workloadCounts(
  all: readonly Entry[],
  documents: ReadonlySet<number>,
): (Entry | undefined)[] | undefined {
  const fields = all.filter(({ name }) => WORKLOAD_FIELD.test(name));
  const objects = [...Map.groupBy(fields, ({ document }) => document)].map(
    ([document, objectFields]) => {
      const textOf = (name: string): string =>
        objectFields.find(({ path }) => path.name === name)?.value.plain ?? "";
      const count = objectFields.find(
        ({ path }) => path.name === "replicas" || path.name === "count",
      );
      return { document, kind: textOf("kind"), name: textOf("name"), count };
    },
  );
  const namesakes = Map.groupBy(objects, ({ kind, name }) => `${kind} ${name}`);
  const counts: (Entry | undefined)[] = [];
  for (const { document, kind, name, count } of objects) {
    if (!documents.has(document)) continue;
    // A second object with the same name may be a patch, a copy, or in another namespace.
    const isRepeated = name !== "" && namesakes.get(`${kind} ${name}`)!.length > 1;
    if (kind === "DaemonSet" || isRepeated) return undefined;
    if (count !== undefined || /^(?:Pod|Deployment|StatefulSet)$/.test(kind)) counts.push(count);
  }
  return counts;
}

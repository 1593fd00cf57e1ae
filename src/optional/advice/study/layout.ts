/**
 * Reads the host layout of a Redis Cluster from CLUSTER NODES. Works out the effect of losing each host, and which
 * manual failovers would spread the masters more safely.
 */
import type { HostRisk } from "../records/record.js";
import { sum } from "../../../shared/statistics/sum.js";
import type { Configuration } from "./read/configuration.js";
import { LEFTOVER, MASTER, nodeLines } from "./read/redis.js";
import { placeOf } from "./read/text.js";

/**
 * Matches what follows a node's id in a line of CLUSTER NODES, and captures the labelled parts:
 *
 *     10.0.0.1:6379@16379 myself,master -      0 1700000000 1 connected 0-5460 5462
 *     host     port       flags         master                link      slot ranges
 */
const FIELDS = /^ +([\w.:-]*):(\d+)\S* +(\S+) +(\S+)(?:[ \d]*(disconnected|connected)([ \d-]*))?/;
/** Redis Cluster divides its keys into this many slots, and each master serves some of them. */
const SLOTS = 16_384;
/** The master id of a node that has no master. */
const NO_MASTER = "-";
const LOOPBACK = /^(?:127\.|::1$|localhost$)/;

interface ClusterNode {
  id: string;
  /** Empty if the line shows no address. */
  host: string;
  port: string;
  /** The id of the node's master, or NO_MASTER. Undefined if the line does not match FIELDS. */
  master: string | undefined;
  isDown: boolean;
  /** Whether the node is the master of a shard. */
  hasSlots: boolean;
  /** The number of slots that the line lists. */
  slots: number;
  /** The node's line in the user's files. */
  at: ReturnType<typeof placeOf>;
}

/** One list per shard: the master, followed by its live replicas. */
export type Layout = readonly (readonly ClusterNode[])[];

/** Parses the cluster members. A disconnected node counts as down even if it is not yet flagged as failed. */
export function nodesOf({ entries }: Configuration): ClusterNode[] {
  // Each parsed line has the node id as its `key`, and the kind of node as its `name`. A leftover is no member, but a
  // pending handshake or the old id of a replaced node.
  const lines = nodeLines(entries).filter(({ name }) => name !== LEFTOVER);
  return lines.map(({ key, name }) => {
    const [, host = "", port = "", flags = "", master, link, ranges = ""] =
      FIELDS.exec(key.lineTail) ?? [];
    const isDown = /\b(?:fail|noaddr)\b/.test(flags) || link === "disconnected";
    const slots = sum(
      [...ranges.matchAll(/(\d+)(?:-(\d+))?/g)],
      ([, first, last = first]) => Number(last) - Number(first) + 1,
    );
    return {
      id: key.text,
      host,
      port,
      master,
      isDown,
      hasSlots: name === MASTER,
      slots,
      at: placeOf(key),
    };
  });
}

/** Groups the nodes into shards. Returns undefined unless the input shows all slots and every live node's host. */
export function layoutOf(configuration: Configuration): Layout | undefined {
  const nodes = nodesOf(configuration);
  const { size, facts } = configuration;
  const validMasterIds = new Set([NO_MASTER, ...nodes.map(({ id }) => id)]);
  const live = nodes.filter(({ isDown }) => !isDown);
  // Mixed with other addresses, a loopback address could be any of those hosts.
  const isAllOrNoneLoopback = new Set(live.map(({ host }) => LOOPBACK.test(host))).size === 1;
  // The lines must cover the whole cluster, which has `size.nodes` nodes.
  const isComplete =
    nodes.length === size?.nodes &&
    sum(nodes, ({ slots }) => slots) >= SLOTS &&
    live.every(({ master, host }) => validMasterIds.has(master!) && host !== "") &&
    isAllOrNoneLoopback;
  const shards = nodes
    .filter(({ hasSlots }) => hasSlots)
    .map((shardMaster) => [shardMaster, ...live.filter((node) => node.master === shardMaster.id)]);
  // For Redis, the first of the `facts` is the replica count. If --replicas sets it, the real layout does not apply.
  const [replicaCount] = facts;
  const hasReplicasFlag = replicaCount?.flag !== undefined;
  return isComplete && shards.length > 0 && !hasReplicasFlag ? shards : undefined;
}

interface HostLoss {
  host: string;
  /** The number of nodes on the host. */
  nodes: number;
  /** For each shard that needs a new master, the number of its replicas that survive. */
  spare: number[];
  /** What the record stores: the line of one of the host's nodes, the masters still up, and the shards lost. */
  risk: HostRisk;
  /** Whether some shard cannot fail over. A failover needs a live replica, and votes from a majority of masters. */
  isFatal: boolean;
}

/** The effect of losing each host. Fatal losses come first, and then those that leave more shards without a master. */
export function lossesOf(layout: Layout): HostLoss[] {
  const hosts = Map.groupBy(layout.flat(), ({ host }) => host);
  hosts.delete("");
  const losses = [...hosts].map(([host, nodes]) => {
    const masterless = layout.filter(([master]) => master!.isDown || master!.host === host);
    const spare = masterless.map(
      ([, ...replicas]) => replicas.filter((node) => node.host !== host).length,
    );
    const mastersUp = layout.length - masterless.length;
    const shardsLost = spare.filter((replicas) => replicas === 0).length;
    const risk: HostRisk = { ...nodes[0]!.at, mastersUp, shardsLost };
    const hasMajority = 2 * mastersUp > layout.length;
    const isFatal = shardsLost > 0 || !hasMajority;
    return { host, nodes: nodes.length, spare, risk, isFatal };
  });
  // `spare` has one entry for each shard without a master.
  return losses.sort(
    (a, b) => Number(b.isFatal) - Number(a.isFatal) || b.spare.length - a.spare.length,
  );
}

/** Plans failovers so that, where possible, each host has fewer than half of the masters. Returns the new layout. */
export function balanceMasters(layout: Layout): Layout {
  // CLUSTER FAILOVER needs the old master to be up, so plan nothing if any master is down.
  if (layout.some(([master]) => master!.isDown)) return layout;
  // `layout` stays as it is, and `moveMasterOff` updates `planned`. A shard has the same index and nodes in both.
  const planned = [...layout];
  const mastersPerHostMax = Math.floor((planned.length - 1) / 2);
  const mastersOn = (host: string): number =>
    planned.filter(([shardMaster]) => shardMaster!.host === host).length;
  /**
   * Moves one master off a host, and returns whether that was possible. If the new host is full, one of its masters
   * is moved first, and so on (an augmenting path, as in bipartite matching).
   */
  const moveMasterOff = (host: string, visitedHosts: Set<string>): boolean => {
    // A move promotes `node` in shard `index`, whose planned master is on this host. Try the least loaded hosts first.
    const moves = layout
      .flatMap((shard, index) =>
        planned[index]![0]!.host === host ? shard.map((node) => ({ node, index })) : [],
      )
      .sort((a, b) => mastersOn(a.node.host) - mastersOn(b.node.host));
    for (const { node, index } of moves) {
      if (visitedHosts.has(node.host)) continue;
      if (mastersOn(node.host) >= mastersPerHostMax) {
        visitedHosts.add(node.host);
        const hasMadeRoom = moveMasterOff(node.host, visitedHosts);
        if (!hasMadeRoom) continue;
      }
      planned[index] = [node, ...layout[index]!.filter((each) => each !== node)];
      return true;
    }
    return false;
  };
  for (const { host } of lossesOf(layout)) {
    while (mastersOn(host) > mastersPerHostMax) {
      const hasMoved = moveMasterOff(host, new Set([host]));
      if (!hasMoved) break;
    }
  }
  return planned;
}

/**
 * Reads the host layout of a Redis Cluster from CLUSTER NODES. Works out the effect of losing each host, and which
 * manual failovers would spread the masters more safely.
 */
import type { HostRisk } from "../records/advice/record.js";
import { sum } from "../shared/statistics/sum.js";
import type { Configuration } from "./read/configuration.js";
import { LEFTOVER, MASTER, nodeLines } from "./read/redis.js";
import { placeOf } from "./read/text.js";

/** What follows a node's id: ip:port@cport[,hostname], its flags, the id of its master, its link and its slots. */
const FIELDS = /^ +([\w.:-]*):(\d+)\S* +(\S+) +(\S+)(?:[ \d]*(disconnected|connected)([ \d-]*))?/;
const SLOTS = 16_384;
const LOOPBACK = /^(?:127\.|::1$|localhost$)/;

/** One list per shard: the master, followed by its live replicas. */
export type Layout = readonly (readonly ReturnType<typeof nodesOf>[number][])[];

/** Parses the cluster members. A disconnected node counts as down even if it is not yet flagged as failed. */
export function nodesOf({ entries }: Configuration) {
  // A line's entry has the node id as its key, and the kind of node as its name.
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
  // "-" is the master id of a node that has no master.
  const ids = new Set(["-", ...nodes.map(({ id }) => id)]);
  const live = nodes.filter(({ isDown }) => !isDown);
  const isComplete =
    nodes.length === size?.nodes &&
    sum(nodes, ({ slots }) => slots) >= SLOTS &&
    live.every(({ master, host }) => ids.has(master!) && host !== "") &&
    // Mixed with other addresses, a loopback address could be any of those hosts.
    new Set(live.map(({ host }) => LOOPBACK.test(host))).size === 1;
  const shards = nodes
    .filter(({ hasSlots }) => hasSlots)
    .map((shardMaster) => [
      shardMaster,
      ...nodes.filter(({ master, isDown }) => master === shardMaster.id && !isDown),
    ]);
  // For Redis, `facts[0]` is the replica count. If --replicas overrides it, the real layout no longer applies.
  const hasReplicasFlag = facts[0]?.flag !== undefined;
  return isComplete && shards.length > 0 && !hasReplicasFlag ? shards : undefined;
}

/** The effect of losing each host, worst first. A failover needs a live replica and votes from a majority of masters. */
export function lossesOf(layout: Layout) {
  const hosts = Map.groupBy(layout.flat(), ({ host }) => host);
  hosts.delete("");
  const losses = [...hosts].map(([host, nodes]) => {
    const leaderless = layout.filter(([master]) => master!.isDown || master!.host === host);
    // For each shard that needs a new master, the number of replicas that survive.
    const spare = leaderless.map(
      (shard) => shard.slice(1).filter((node) => node.host !== host).length,
    );
    const mastersUp = layout.length - leaderless.length;
    const shardsLost = spare.filter((replicas) => replicas === 0).length;
    const risk: HostRisk = { ...nodes[0]!.at, mastersUp, shardsLost };
    const hasMajority = 2 * mastersUp > layout.length;
    const isFatal = shardsLost > 0 || !hasMajority;
    return { host, nodes: nodes.length, spare, risk, isFatal };
  });
  return losses.sort(
    (a, b) => Number(b.isFatal) - Number(a.isFatal) || b.spare.length - a.spare.length,
  );
}

/** Plans failovers so that, where possible, each host has fewer than half of the masters. Returns the new layout. */
export function balanceMasters(layout: Layout): Layout {
  // The planned layout, which `relieve` updates.
  const shards = [...layout];
  const mastersPerHostMax = Math.floor((shards.length - 1) / 2);
  const mastersOn = (host: string): number =>
    shards.filter(([shardMaster]) => shardMaster!.host === host).length;
  /**
   * Moves one master off a host, and returns whether that was possible. If the new host is full, one of its masters
   * is moved first, and so on (an augmenting path, as in bipartite matching).
   */
  const relieve = (host: string, visitedHosts: Set<string>): boolean => {
    // A move promotes `node` in shard `index`, whose master is on this host. Try the least loaded hosts first.
    const moves = layout
      .flatMap((shard, index) =>
        shards[index]![0]!.host === host ? shard.map((node) => ({ node, index })) : [],
      )
      .sort((a, b) => mastersOn(a.node.host) - mastersOn(b.node.host));
    for (const { node, index } of moves) {
      if (visitedHosts.has(node.host)) continue;
      if (
        mastersOn(node.host) >= mastersPerHostMax &&
        !relieve(node.host, visitedHosts.add(node.host))
      )
        continue;
      shards[index] = [node, ...layout[index]!.filter((each) => each !== node)];
      return true;
    }
    return false;
  };
  // CLUSTER FAILOVER needs the old master to be up, so plan nothing if any master is down.
  if (layout.some(([master]) => master!.isDown)) return layout;
  for (const { host } of lossesOf(layout)) {
    while (mastersOn(host) > mastersPerHostMax) {
      const hasMoved = relieve(host, new Set([host]));
      if (!hasMoved) break;
    }
  }
  return shards;
}

/**
 * Chooses the nodes that a failure detector model tracks, and how many nodes each one represents.
 * By default they are spread evenly over the ids. With outages or partitions, each trial builds a
 * table instead: every affected group gets tracked nodes, which represent only that group.
 */
import type { Outage } from "../../network/network.js";

/** The nodes that a trial's faults affect. */
export interface Hits {
  /** u32[nodes]: bit i is set for a node that outage i hits. */
  readonly byNode: Uint32Array;
  readonly outages: readonly Pick<Outage, "tracked">[];
  /** Each cuts the nodes [first, end) off from the others. */
  readonly partitions: readonly { readonly first: number; readonly end: number }[];
}

interface Group {
  readonly has: (node: number) => boolean;
  /** Whether the group gets its full quota of tracked nodes even if it is too large to track completely. */
  readonly getsFullQuota: boolean;
}

/** The most partitions used for weighting. Their bits and the 32 outage bits must fit exactly in a double. */
const PARTITIONS_MAX = 20;

/** The nodes that assembly/runtime/models/tracked.ts tracks when it has no table. */
export function spreadNodes(nodes: number, trackedCount: number): number[] {
  const stride = Math.floor(nodes / trackedCount);
  return Array.from({ length: trackedCount }, (_, index) => index * stride);
}

/**
 * Up to half of the tracked nodes come from groups that a fault affects: all of a small group, and at least one node of
 * a larger one. The rest remain evenly spaced by id, so that false alarms are still observed.
 * @returns ids in ascending order, `trackedCount` of them
 */
export function trackedNodes(hits: Hits, trackedCount: number): number[] {
  const nodes = hits.byNode.length;
  const spread = spreadNodes(nodes, trackedCount);
  const faultCount = hits.outages.length + hits.partitions.length;
  const quota = Math.max(1, Math.floor(trackedCount / 2 / faultCount));
  const affected = new Set(
    groupsOf(hits).flatMap(({ has, getsFullQuota }) => {
      const members: number[] = [];
      for (let node = 0; node < nodes; node++) if (has(node)) members.push(node);
      if (getsFullQuota || members.length <= quota) return pickEvenly(members, quota);
      // A large group gets one tracked node, preferably one of the evenly spaced ones.
      return [spread.find(has) ?? members[0]!];
    }),
  );
  const others = spread.filter((node) => !affected.has(node));
  const evenlySpaced = pickEvenly(others, Math.max(0, trackedCount - affected.size));
  return [...affected, ...evenlySpaced].slice(0, trackedCount).sort((a, b) => a - b);
}

/** The nodes of each outage, and the smaller side of each partition. */
function groupsOf({ byNode, outages, partitions }: Hits): Group[] {
  const smallerSides = partitions.map(({ first, end }) => {
    const isInside = (node: number): boolean => node >= first && node < end;
    const isInsideSmaller = 2 * (end - first) <= byNode.length;
    return {
      has: (node: number) => (isInsideSmaller ? isInside(node) : !isInside(node)),
      getsFullQuota: false,
    };
  });
  const outageGroups = outages.map(({ tracked = false }, index) => ({
    has: (node: number) => (byNode[node]! & (1 << index)) !== 0,
    getsFullQuota: tracked,
  }));
  return [...outageGroups, ...smallerSides];
}

/**
 * The weight of an alarm about each tracked node, as in stratified sampling. Nodes affected by the same faults form a
 * stratum, whose size is divided among its tracked nodes. The weights are normalised to a mean of 1.
 */
export function trackedWeights({ byNode, partitions }: Hits, ids: readonly number[]): number[] {
  const weightedPartitions = partitions.slice(0, PARTITIONS_MAX);
  // A stratum's key has a bit per fault: 32 for the outages, then one for each partition.
  const stratumOf = (node: number): number =>
    weightedPartitions.reduce(
      (stratum, { first, end }, index) =>
        node >= first && node < end ? stratum + 2 ** (32 + index) : stratum,
      byNode[node]!,
    );
  const strata = new Map(ids.map((node) => [stratumOf(node), { nodes: 0, tracked: 0 }]));
  for (const node of ids) strata.get(stratumOf(node))!.tracked++;
  let represented = 0;
  for (let node = 0; node < byNode.length; node++) {
    const stratum = strata.get(stratumOf(node));
    if (stratum === undefined) continue;
    stratum.nodes++;
    represented++;
  }
  return ids.map((node) => {
    const { nodes, tracked } = strata.get(stratumOf(node))!;
    return (nodes * ids.length) / (tracked * represented);
  });
}

/** Returns `count` evenly spaced entries of a list, or all entries of a shorter list. */
function pickEvenly(list: readonly number[], count: number): number[] {
  if (list.length <= count) return [...list];
  return Array.from(
    { length: count },
    (_, index) => list[Math.floor((index * list.length) / count)]!,
  );
}

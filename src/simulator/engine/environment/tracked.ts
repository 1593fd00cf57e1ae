/**
 * Chooses the "tracked" nodes. A model of a failure detector does not follow the health of all nodes, but only of this
 * sample. Without faults, the sample is spread evenly over the ids. With outages or partitions, it must include nodes
 * that the faults hit. The faults share half of the sample equally, and one fault's part is its "quota": 8 nodes, for
 * 2 faults and a sample of 32. That biases the sample, so each tracked node also gets a weight.
 */
import type { Outage } from "../../network/network.js";

/** The nodes that a trial's faults affect. */
export interface Hits {
  /** u32[nodes]: bit i is set for a node that outage i hits. */
  readonly byNode: Uint32Array;
  /** An outage with `tracked` set gets its full quota. */
  readonly outages: readonly Pick<Outage, "tracked">[];
  /** Each cuts the nodes [first, end) off from the others. */
  readonly partitions: readonly { readonly first: number; readonly end: number }[];
}

/** The nodes that one fault hits. */
interface Group {
  readonly has: (node: number) => boolean;
  /** If false, a group that is larger than the quota gets only one tracked node. */
  readonly getsFullQuota: boolean;
}

/** The most partitions used for weighting, so that the key of a stratum (see weighTracked) is a safe integer. */
const PARTITIONS_MAX = 20;

/** The tracked nodes of a trial without faults. assembly/runtime/models/tracked.ts computes the same ids. */
export function spreadNodes(nodes: number, trackedCount: number): number[] {
  const stride = Math.floor(nodes / trackedCount);
  return Array.from({ length: trackedCount }, (_, index) => index * stride);
}

/**
 * The tracked nodes of a trial with faults. Up to half of them are nodes that the faults hit. The rest remain evenly
 * spread, so that false alarms about healthy nodes are still observed.
 * @returns ids in ascending order, `trackedCount` of them
 */
export function trackedNodes(hits: Hits, trackedCount: number): number[] {
  const nodes = hits.byNode.length;
  const spread = spreadNodes(nodes, trackedCount);
  const faultCount = hits.outages.length + hits.partitions.length;
  const quota = Math.max(1, Math.floor(trackedCount / 2 / faultCount));
  const affected = new Set(
    groupsOf(hits).flatMap((group) => sampleOf(group, quota, nodes, spread)),
  );
  const others = spread.filter((node) => !affected.has(node));
  const spreadPart = pickEvenly(others, Math.max(0, trackedCount - affected.size));
  return [...affected, ...spreadPart].slice(0, trackedCount).sort((a, b) => a - b);
}

/** The nodes of a group to track. */
function sampleOf(
  { has, getsFullQuota }: Group,
  quota: number,
  nodes: number,
  spread: readonly number[],
): number[] {
  const members: number[] = [];
  for (let node = 0; node < nodes; node++) if (has(node)) members.push(node);
  if (getsFullQuota || members.length <= quota) return pickEvenly(members, quota);
  // A group that is too large to track completely gets one node, preferably one of the evenly spread ones.
  return [spread.find(has) ?? members[0]!];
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
 * How many nodes each tracked node stands for, as in stratified sampling. Nodes affected by the same faults form a
 * stratum, whose size is divided among its tracked nodes. The weights of alarms are the same, normalised to a mean of 1.
 */
export function weighTracked(
  { byNode, partitions }: Hits,
  ids: readonly number[],
): { represented: number[]; weights: number[] } {
  const weightedPartitions = partitions.slice(0, PARTITIONS_MAX);
  // A stratum's key has a bit for each fault that hits its nodes: bit i for outage i, and bit 32 + i for partition i.
  const keyOf = (node: number): number => {
    let key = byNode[node]!;
    for (let index = 0; index < weightedPartitions.length; index++) {
      const { first, end } = weightedPartitions[index]!;
      if (node >= first && node < end) key += 2 ** (32 + index);
    }
    return key;
  };
  // Only strata with a tracked node are represented.
  const strata = new Map(ids.map((node) => [keyOf(node), { size: 0, trackedCount: 0 }]));
  for (const node of ids) strata.get(keyOf(node))!.trackedCount++;
  let sampledNodes = 0;
  for (let node = 0; node < byNode.length; node++) {
    const stratum = strata.get(keyOf(node));
    if (stratum === undefined) continue;
    stratum.size++;
    sampledNodes++;
  }
  const ofIds = ids.map((node) => strata.get(keyOf(node))!);
  return {
    represented: ofIds.map(({ size, trackedCount }) => size / trackedCount),
    // The average tracked node stands for sampledNodes / ids.length nodes.
    weights: ofIds.map(
      ({ size, trackedCount }) => (size * ids.length) / (trackedCount * sampledNodes),
    ),
  };
}

/** Returns `count` evenly spaced entries of a list, or all entries of a shorter list. */
function pickEvenly(list: readonly number[], count: number): number[] {
  if (list.length <= count) return [...list];
  return Array.from(
    { length: count },
    (_, index) => list[Math.floor((index * list.length) / count)]!,
  );
}

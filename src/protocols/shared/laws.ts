/**
 * Liveness properties ("laws") shared by several models. `hearsay hunt` checks them under random faults; see
 * docs/optional/hunt.md. A law is a named predicate on the `Cluster`, in which `up` lists the live nodes and
 * `member(3, "downs", 5)` reads `downs[5]` of node 3.
 *
 * A failure detector monitors only a sample of the cluster, the tracked nodes ("subjects"). Its `values` include:
 *
 *     subjectsDown         tracked nodes that are down
 *     subjectsNoticed      those of them that some live node believes down
 *     subjectsKnownByAll   those of them that all live nodes believe down
 *     falseBeliefs         pairs in which a live node believes a live tracked node down
 */
import type { Cluster, ClusterLaws } from "../laws.js";

/** Once the faults are over, a detector retracts every false alarm. */
export const LIVE_ARE_UP: ClusterLaws = {
  "no live node believes a live node down": ({ values }) => values.falseBeliefs === 0,
};

/** Strong completeness (Chandra and Toueg 1996). */
export const DEAD_ARE_DOWN: ClusterLaws = {
  "all live nodes believe each dead node down": ({ values }) =>
    values.subjectsKnownByAll === values.subjectsDown,
};

export const BELIEFS_ARE_TRUE: ClusterLaws = { ...LIVE_ARE_UP, ...DEAD_ARE_DOWN };

/**
 * A weaker DEAD_ARE_DOWN, for nodes that learn of members only by their heartbeats, and forget them at a restart. Such
 * a node may never have heard of a dead one, so it only must not believe it to be up.
 * @param isTrusted whether a node has heard the tracked node with index `subject`, and believes it to be up
 */
export function noDeadIsTrusted(
  isTrusted: (member: Cluster["member"], node: number, subject: number) => boolean,
): ClusterLaws {
  return {
    "all live nodes believe each dead node down, if they have heard it": (cluster) => {
      const { values, up, member, tracked } = cluster;
      if (values.subjectsKnownByAll === values.subjectsDown) return true;
      const isDeadButTrusted = (other: number, subject: number): boolean =>
        !up.includes(other) && up.some((node) => isTrusted(member, node, subject));
      return !tracked().some(isDeadButTrusted);
    },
  };
}

/** For phi accrual detectors, which cannot judge a node until its window has at least one heartbeat interval. */
export const PHI_IS_TRUE: ClusterLaws = {
  ...LIVE_ARE_UP,
  ...noDeadIsTrusted(
    (member, node, subject) =>
      member(node, "windows", subject, "count") > 0 && member(node, "downs", subject) === 0,
  ),
};

/** Shows that a hunt's faults were strong enough to matter. */
export const ALARM_IS_RAISED: ClusterLaws = {
  "a node believes another one down": ({ values }) =>
    values.subjectsNoticed! + values.falseBeliefs! > 0,
};

/**
 * For protocols that never contact dead members, so groups that have declared each other dead stay apart.
 * @param dead the status of such a member in a node's view
 */
export function groupsAgree(dead: string): ClusterLaws {
  return {
    "live nodes that are still in one group believe each other up": (cluster) =>
      cluster.values.falseBeliefs === 0 || doGroupsAgree(cluster, dead),
  };
}

/** Whether, within each group, no node believes another one dead. A view maps node ids to their believed status. */
function doGroupsAgree({ up, view }: Cluster, dead: string): boolean {
  const views = new Map(up.map((node) => [node, view(node)]));
  const believesAlive = (node: number, other: number): boolean => views.get(node)![other] !== dead;
  return groupsOf(up, believesAlive).every((group) =>
    group.every((node) => group.every((other) => believesAlive(node, other))),
  );
}

/** The connected components of the live nodes. Two nodes are linked if at least one believes the other alive. */
function groupsOf(
  up: readonly number[],
  believesAlive: (node: number, other: number) => boolean,
): number[][] {
  const groups: number[][] = [];
  const ungrouped = new Set(up);
  for (const first of ungrouped) {
    // A breadth-first search: the loop also visits the nodes that it adds to `group`.
    const group = new Set([first]);
    for (const node of group) {
      ungrouped.delete(node);
      for (const other of ungrouped)
        if (believesAlive(node, other) || believesAlive(other, node)) group.add(other);
    }
    groups.push([...group]);
  }
  return groups;
}

/** Whether all live nodes have one value for an entry of their views. */
export function allAgreeOn(name: string): (cluster: Cluster) => boolean {
  return ({ up, view }) => new Set(up.map((node) => view(node)[name])).size <= 1;
}

/** For nodes that never stop gossiping. The rumor is gone when all nodes that had it have lost their state. */
export const RUMOR_REACHES_ALL: ClusterLaws = {
  "all live nodes have the rumor, or none": ({ up, member }) =>
    new Set(up.map((node) => member(node, "informed"))).size <= 1,
};

/**
 * The liveness property of consensus. The voters are the nodes with the lowest ids.
 * @param votersParameter the name of the parameter that counts them
 * @param toleratedDown how many of them may be down
 * @param hasAll whether a node knows all decisions
 */
export function decisionsArrive(
  votersParameter: string,
  toleratedDown: (voters: number, cluster: Cluster) => number,
  hasAll = ({ member, parameters }: Cluster, node: number): boolean =>
    member(node, "decided") === parameters.entries,
): ClusterLaws {
  return {
    "all live nodes have all decisions, if enough voters are up": (cluster) => {
      const { nodes, parameters, up } = cluster;
      const count = Math.min(nodes, parameters[votersParameter]!);
      const missing = count - up.filter((node) => node < count).length;
      return missing > toleratedDown(count, cluster) || up.every((node) => hasAll(cluster, node));
    },
  };
}

/** The time allowed for stalled connections to recover and a new leader to take over, on top of the remaining work. */
export const RECOVERY_MS = 60_000;

/** How many faulty voters a committee tolerates: a minority if they crash, and under a third if they may lie. */
export const minority = (voters: number): number => Math.floor((voters - 1) / 2);
export const underAThird = (voters: number): number => Math.floor((voters - 1) / 3);

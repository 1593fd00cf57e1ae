/**
 * Schedules probe reads, which measure when a value has reached every node. To save reads, only the first node that
 * lacks the value is polled; once it has the value, polling moves on to the next node. Probes are not part of the
 * history. run/probed-trial.ts checks that they do not affect what they measure.
 */
import type { SetLog } from "../../workloads/set-log.js";

/**
 * The polling interval as a fraction of the value's age, which bounds the relative error. A node that has not run since
 * its last probe can only answer differently if its reads depend on the clock, so it is polled less often.
 */
const POLL_INTERVAL = { active: 0.02, idle: 0.08, idleMsMin: 5 } as const;
/** Cost is counted in values returned, so that it does not depend on the machine. */
const COST = { perProbe: 100, max: 1e8 } as const;
export const TOO_COSTLY = "probe reads would cost too much with this many nodes and values";

/** Each value costs about one probe per node, plus this many repeated probes of nodes that do not have it yet. */
const REPEATS = 20;

/** Estimates whether probing fits the budget. On average, a probe returns half of the values. */
export function canAffordProbes(nodes: number, values: number): boolean {
  return (nodes + REPEATS) * values * (COST.perProbe + values / 2) <= COST.max;
}

/** Reads a node at once; undefined while it is down, paused or starting. */
type ReadNode = (node: number) => readonly unknown[] | undefined;

interface ProbedNode {
  readonly id: number;
  /** Indexed by value: 1 if the node's last reply contained that value. */
  has: Uint8Array;
  probedMs: number;
  /** Whether the node has run since its last probe. */
  hasRun: boolean;
  /** The node's generation, which changes with each restart. */
  life: number;
}

export class Probes {
  readonly #log: SetLog;
  readonly #read: ReadNode;
  readonly #nodes: readonly ProbedNode[];
  readonly #byId: ReadonlyMap<number, ProbedNode>;
  /** For each value that has not reached every node, the index of the first node that may lack it. */
  readonly #spreading = new Map<number, number>();
  /** Nodes that have restarted since their last probe, and so may have lost values. */
  readonly #restarted = new Set<ProbedNode>();
  #cost = 0;

  constructor(log: SetLog, nodes: readonly number[], read: ReadNode) {
    this.#log = log;
    this.#read = read;
    this.#nodes = nodes.map((id) => ({
      id,
      has: new Uint8Array(),
      probedMs: 0,
      hasRun: true,
      life: 0,
    }));
    this.#byId = new Map(this.#nodes.map((node) => [node.id, node]));
  }

  get isOverBudget(): boolean {
    return this.#cost > COST.max;
  }

  /** @param life changes with each restart */
  noteTurn(id: number, life: number): void {
    const node = this.#byId.get(id);
    if (node === undefined) return;
    if (life !== node.life && node.has.length > 0) this.#restarted.add(node);
    node.hasRun = true;
    node.life = life;
  }

  /**
   * Runs the probes that are due, and updates the log's `everywhereMs`. Call this at the end of each tick.
   * @param isLast whether to probe now even if no probe is due
   */
  step(nowMs: number, isLast = false): void {
    const { values, everywhereMs } = this.#log;
    while (everywhereMs.length < values.length) this.#follow(everywhereMs.length);
    for (const node of this.#restarted) this.#probe(node, nowMs);
    for (const [value, index] of this.#spreading) {
      // `add` is the client's operation that added the value to the set.
      const { outcome, start } = values[value]!.add;
      if (outcome === "failed") this.#spreading.delete(value);
      else if (isLast || isDue(this.#nodes[index]!, value, start, nowMs))
        this.#advance(value, index, nowMs);
    }
  }

  /** Starts tracking a value from the first node. A value is also its own index in the log's arrays. */
  #follow(value: number): void {
    this.#log.everywhereMs[value] = Infinity;
    this.#spreading.set(value, 0);
  }

  /** Probes the nodes from index `from` on, until one lacks the value. If none does, the value is everywhere. */
  #advance(value: number, from: number, nowMs: number): void {
    for (let index = from; index < this.#nodes.length; index++) {
      const node = this.#nodes[index]!;
      const mayHaveChanged = node.probedMs < nowMs || node.hasRun;
      if (node.has[value] !== 1 && mayHaveChanged) this.#probe(node, nowMs);
      if (node.has[value] === 1) continue;
      this.#spreading.set(value, index);
      return;
    }
    this.#spreading.delete(value);
    this.#log.everywhereMs[value] = nowMs;
  }

  #probe(node: ProbedNode, nowMs: number): void {
    const values = this.#read(node.id);
    node.probedMs = nowMs;
    // A failed read costs nothing, so keep an unreadable node on the faster polling interval.
    node.hasRun = values === undefined;
    if (values === undefined) return;
    const has = new Uint8Array(this.#log.values.length);
    for (const value of values) if (typeof value === "number") has[value] = 1;
    // A value that the node has lost must be tracked again.
    for (let value = 0; value < node.has.length; value++) {
      const isLost = node.has[value] === 1 && has[value] === 0;
      if (isLost) this.#follow(value);
    }
    node.has = has;
    this.#restarted.delete(node);
    this.#cost += COST.perProbe + has.length;
  }
}

/** Whether to check the node again for a value whose operation began at `startMs`. */
function isDue(node: ProbedNode, value: number, startMs: number, nowMs: number): boolean {
  const ageAtLastProbeMs = node.probedMs - startMs;
  const isProbeOlderThanValue = ageAtLastProbeMs < 0;
  if (node.has[value] === 1 || isProbeOlderThanValue) return true;
  const intervalMs = node.hasRun
    ? POLL_INTERVAL.active * ageAtLastProbeMs
    : Math.max(POLL_INTERVAL.idleMsMin, POLL_INTERVAL.idle * ageAtLastProbeMs);
  return nowMs >= node.probedMs + intervalMs;
}

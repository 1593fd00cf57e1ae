/**
 * Schedules probe reads for workloads whose clients add the values 0, 1, 2, … to a replicated set. A probe reads one
 * node's copy of the set, to measure when each value has reached every node.
 *
 * To save reads, only the first node that lacks a value is probed repeatedly. Once it has the value, probing moves on
 * to the next node. Probes are not part of the clients' history, and run/probed-trial.ts checks that they do not affect
 * what they measure.
 */
import type { SetLog } from "../../workloads/set-log.js";

/**
 * The time between two probes of a node, as a fraction of the awaited value's age. This bounds the relative error.
 * An idle node can only answer differently if its reads depend on the clock, so it is probed less often.
 */
const PROBE_INTERVAL = { active: 0.02, idle: 0.08, idleMsMin: 5 } as const;
/** The fixed cost of a probe, and the budget of a trial. The unit is one returned value, the same on every machine. */
const COST = { perProbe: 100, max: 1e8 } as const;
export const TOO_COSTLY = "probe reads would be too expensive with this many nodes and values";

/** Each value costs about one probe per node, plus this many repeated probes of nodes that do not have it yet. */
const REPEATS = 20;

/** Estimates whether probing fits the budget. On average, a probe returns half of the values. */
export function canAffordProbes(nodes: number, values: number): boolean {
  const probes = (nodes + REPEATS) * values;
  const meanProbeCost = COST.perProbe + values / 2;
  return probes * meanProbeCost <= COST.max;
}

/** Returns the values in a node's set at once, or undefined while the node is down, paused or starting. */
type ReadNode = (node: number) => readonly unknown[] | undefined;

interface ProbedNode {
  readonly id: number;
  /** Indexed by value: 1 if the node's last reply contained that value. */
  has: Uint8Array;
  probedMs: number;
  /** True if the node answered its last probe, and has not run since. */
  isIdle: boolean;
  /** Identifies the node's current life: the number changes with each restart. */
  life: number;
}

export class Probes {
  /** This class reads the clients' values from `values`, and writes to `everywhereMs` when each was on all nodes. */
  readonly #log: SetLog;
  readonly #read: ReadNode;
  readonly #nodes: readonly ProbedNode[];
  readonly #byId: ReadonlyMap<number, ProbedNode>;
  /** For each value that has not reached every node, the index in `#nodes` of the first node that may lack it. */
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
      isIdle: false,
      life: 0,
    }));
    this.#byId = new Map(this.#nodes.map((node) => [node.id, node]));
  }

  get isOverBudget(): boolean {
    return this.#cost > COST.max;
  }

  /** Records that a node has run. A new `life` means that it has restarted. */
  noteTurn(id: number, life: number): void {
    const node = this.#byId.get(id);
    if (node === undefined) return;
    const hasRestarted = life !== node.life;
    const mayHaveHadValues = node.has.length > 0;
    if (hasRestarted && mayHaveHadValues) this.#restarted.add(node);
    node.isIdle = false;
    node.life = life;
  }

  /**
   * Runs the probes that are due, and updates the log's `everywhereMs`. Call this at the end of each tick.
   * @param isLast true for the trial's last step, which probes even if no probe is due
   */
  step(nowMs: number, isLast = false): void {
    const { values, everywhereMs } = this.#log;
    // The values that were added since the last step have no entry in `everywhereMs` yet.
    for (let value = everywhereMs.length; value < values.length; value++) this.#track(value);
    for (const node of this.#restarted) this.#probe(node, nowMs);
    for (const [value, nodeIndex] of this.#spreading) {
      // `add` is the client's operation that added the value to the set.
      const { outcome, start } = values[value]!.add;
      if (outcome === "failed") this.#spreading.delete(value);
      else if (isLast || isDue(this.#nodes[nodeIndex]!, value, start, nowMs))
        this.#probeUntilMissing(value, nodeIndex, nowMs);
    }
  }

  /** Starts tracking a value from the first node. A value is also its own index in the log's arrays. */
  #track(value: number): void {
    this.#log.everywhereMs[value] = Infinity;
    this.#spreading.set(value, 0);
  }

  /** Probes the nodes from index `from` on, until one lacks the value. If none does, the value is everywhere. */
  #probeUntilMissing(value: number, from: number, nowMs: number): void {
    for (let index = from; index < this.#nodes.length; index++) {
      const node = this.#nodes[index]!;
      // The last reply is still valid if it is from this instant, and the node has not run since.
      const mayHaveChanged = node.probedMs < nowMs || !node.isIdle;
      if (node.has[value] !== 1 && mayHaveChanged) this.#probe(node, nowMs);
      if (node.has[value] === 1) continue;
      this.#spreading.set(value, index);
      return;
    }
    this.#spreading.delete(value);
    this.#log.everywhereMs[value] = nowMs;
  }

  #probe(node: ProbedNode, nowMs: number): void {
    const reply = this.#read(node.id);
    node.probedMs = nowMs;
    if (reply === undefined) {
      // Try again after the short interval of an active node. Failed reads do not count against the budget.
      node.isIdle = false;
      return;
    }
    node.isIdle = true;
    const has = new Uint8Array(this.#log.values.length);
    for (const value of reply) if (typeof value === "number") has[value] = 1;
    // A value that the node has lost must be tracked again.
    for (let value = 0; value < node.has.length; value++) {
      const isLost = node.has[value] === 1 && has[value] === 0;
      if (isLost) this.#track(value);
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
  if (isProbeOlderThanValue) return true;
  // A probe for another value may have found this one too. Then it is time to move on to the next node.
  if (node.has[value] === 1) return true;
  const intervalMs = node.isIdle
    ? Math.max(PROBE_INTERVAL.idleMsMin, PROBE_INTERVAL.idle * ageAtLastProbeMs)
    : PROBE_INTERVAL.active * ageAtLastProbeMs;
  return nowMs >= node.probedMs + intervalMs;
}

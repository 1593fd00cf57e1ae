/**
 * Marks the nodes that an outage hits, where these are known only during the trial: for outages that target a role
 * (such as the leader), and for the batches of a long rolling restart. A mark is bit i of `outageHits`, for outage i.
 *
 * With one shard, nodes are marked in the tick in which the outage begins. With more, thread 0 marks them before the
 * stretch (the ticks between two synchronisations) that contains that tick, so a role is read early by less than the
 * shortest latency. If connections hold messages, each crashed node's downtime is recorded at the same time.
 *
 * An outage first lasts from tick `from` to `until`, and repeats each `every` ticks. Its nodes are due to be chosen
 * `notice` ticks before it begins. It has `turns` only if it runs batches of a rolling restart.
 */
import * as CONTEXT from "../../../../assembly/runtime/layout/context.js";
import type { Protocol } from "../../../protocols/protocol.js";
import { threefry } from "../../../shared/kernels/random.js";
import { batchOf } from "../../network/batches.js";
import type { Outage } from "../../network/network.js";
import { has } from "./effects.js";
import { isChanging, NEVER, nextBeginning, outagesAt } from "./environment.js";
import type { PlannedOutage } from "./planned-faults.js";
import { fieldValues, namedParameters, readersOf } from "../memory/node-state.js";
import { OUTAGE_STREAM } from "./outage-hits.js";
import type { TrialRun } from "../trial-run.js";

type Role = Outage["nodes"] & { kind: "role" };
export type RoleReader = Pick<Protocol, "roles" | "knows" | "parameters" | "model">;

export class ChangingHits {
  /** The next tick at which the nodes of an outage must be chosen. */
  due: number;
  readonly #run: TrialRun;
  readonly #protocol: RoleReader;
  readonly #outages: readonly PlannedOutage[];
  /** The next start of each outage, or Infinity if it needs no further marking. */
  readonly #begins: number[];
  /** The nodes of each role-based rolling restart, keyed by the index of the outage that runs its first batch. */
  readonly #rolling = new Map<number, readonly number[]>();

  constructor(run: TrialRun, protocol: RoleReader) {
    this.#run = run;
    this.#protocol = protocol;
    this.#outages = run.task.plan.environment.outages;
    this.#begins = this.#outages.map((outage) =>
      isChanging(outage) || this.#isRecorded(outage) ? outage.from : Infinity,
    );
    this.due = this.#nextDue();
  }

  /**
   * Predicts, before the trial, which nodes each role outage will hit, from the roles at tick 0. They are marked so
   * that a failure detector tracks them.
   */
  foresee(): void {
    if (this.#run.task.plan.environment.tracked === 0) return;
    this.#outages.forEach(({ nodes, turns }, index) => {
      if (nodes.kind !== "role" || turns !== undefined) return;
      // At tick 0, every node counts as up and none as tracked.
      const chosen = this.#choose(nodes, index, 0, () => true, new Set());
      this.#setHits(index, chosen);
    });
  }

  /**
   * Lets time pass up to tick `until`: chooses and marks the nodes of the outages that are due before it.
   * @param context the address of any worker's context
   */
  pass(until: number, context: number): void {
    this.#outages.forEach((outage, index) => {
      const begins = this.#begins[index]!;
      const dueAt = begins - outage.notice;
      if (dueAt >= until) return;
      this.#mark(outage, index, begins, context);
      if (this.#isRecorded(outage)) this.#recordDowntime(outage, index, begins);
      this.#begins[index] = nextBeginning(outage, begins);
    });
    this.due = this.#nextDue();
  }

  /** Whether the outage's downtime must be written to `downSpans`. */
  #isRecorded(outage: PlannedOutage): boolean {
    // After a process is killed, its operating system still sends the data buffered in its connections.
    if (outage.isKill) return false;
    return this.#run.task.plan.fields.downSpans !== undefined && has(outage, "endsProcess");
  }

  /** Writes the span of an outage that begins at `tick` for its nodes; see wasDown in assembly/runtime/nodes/lives.ts. */
  #recordDowntime(
    { nodes, turns, from, until, every }: PlannedOutage,
    index: number,
    tick: number,
  ): void {
    const hits = this.#hits;
    // Two words per node: the tick at which it went down, and the tick at which it returns.
    const spans = this.#run.words.subarray(this.#run.at("downSpans") / 4);
    const returnsAt = Math.min(NEVER, tick + until - from);
    const { first, end } =
      nodes.kind === "range" && turns !== undefined
        ? batchOf(nodes, turns.batches, turns.first + (turns.step * (tick - from)) / every)
        : { first: 0, end: hits.length };
    for (let node = first; node < end; node++) {
      if ((hits[node]! & (1 << index)) === 0) continue;
      const earlierReturn = spans[2 * node + 1]!;
      // If the node is still down from an earlier outage, its span is only extended.
      if (earlierReturn < tick) spans[2 * node] = tick;
      spans[2 * node + 1] = Math.max(earlierReturn, returnsAt);
    }
  }

  #nextDue(): number {
    return Math.min(...this.#outages.map(({ notice }, index) => this.#begins[index]! - notice));
  }

  get #hits(): Uint32Array {
    const first = this.#run.at("outageHits") / 4;
    return this.#run.words.subarray(first, first + this.#run.task.plan.nodes);
  }

  /**
   * Marks the nodes of an outage that begins at `tick`. Several outages share the batches of a rolling restart: each
   * runs batch `turns.first` and every `turns.step`-th one after it.
   */
  #mark(outage: PlannedOutage, index: number, tick: number, context: number): void {
    const { nodes, turns, from, every } = outage;
    if (turns === undefined) {
      if (nodes.kind === "role")
        this.#setHits(index, this.#chooseAndFlag(nodes, index, tick, context));
      return;
    }
    const batch = turns.first + (turns.step * (tick - from)) / every;
    if (nodes.kind === "role" && batch === 0) {
      // The first batch chooses the nodes of all batches. It does so for `turns.whole`, the index of the placeholder
      // outage that represents the whole restart.
      const holders = this.#chooseAndFlag(nodes, turns.whole!, tick, context);
      this.#rolling.set(
        index,
        holders.sort((a, b) => a - b),
      );
    }
    const hits = this.#hits;
    // Toggling clears the marks of this outage's previous batch, if any, and sets those of the new batch.
    const previousBatch = batch - turns.step;
    const toggledBatches = previousBatch < 0 ? [batch] : [previousBatch, batch];
    for (const toggledBatch of toggledBatches) {
      if (nodes.kind === "range") {
        const { first, end } = batchOf(nodes, turns.batches, toggledBatch);
        for (let node = first; node < end; node++) hits[node]! ^= 1 << index;
        continue;
      }
      const outageOfFirstBatch = index - turns.first;
      const holders = this.#rolling.get(outageOfFirstBatch)!;
      const size = Math.max(turns.size!, Math.ceil(holders.length / turns.batches));
      for (const node of holders.slice(toggledBatch * size, (toggledBatch + 1) * size))
        hits[node]! ^= 1 << index;
    }
  }

  /** Makes the outage hit these nodes and no others. */
  #setHits(index: number, nodes: readonly number[]): void {
    const hits = this.#hits;
    for (let node = 0; node < hits.length; node++) hits[node]! &= ~(1 << index);
    for (const node of nodes) hits[node]! |= 1 << index;
  }

  /**
   * Chooses the nodes for a role fault that begins now. Sets a flag in the context if too few match, or none is
   * tracked.
   */
  #chooseAndFlag(role: Role, index: number, tick: number, context: number): number[] {
    const hits = this.#hits;
    const bit = 1 << index;
    const { task, backend, words } = this.#run;
    // Only crashes that began before this tick exclude a node, so simultaneous outages may choose the same one.
    const ongoingCrashes =
      outagesAt(task.plan.environment, "crash", tick - 1) &
      outagesAt(task.plan.environment, "crash", tick);
    // The lowest bit of `lifeAt` is 1 while churn leaves the node up.
    const isUp = (node: number): boolean =>
      (hits[node]! & ongoingCrashes) === 0 &&
      (backend.kernels.lifeAt(context, node, tick) & 1) === 1;
    const tracked = this.#tracked();
    const chosen = this.#choose(role, index, tick, isUp, tracked);
    const hasTooFew = chosen.length > 0 && chosen.length < (role.count ?? 0);
    if (hasTooFew) words[(context >>> 2) + CONTEXT.SCARCE_ROLES]! |= bit;
    if (chosen.length === 0) words[(context >>> 2) + CONTEXT.VACANT_ROLES]! |= bit;
    else if (tracked.size > 0 && !chosen.some((node) => tracked.has(node)))
      words[(context >>> 2) + CONTEXT.UNTRACKED_ROLES]! |= bit;
    return chosen;
  }

  /** The nodes that a failure detector tracks; none for other models. */
  #tracked(): Set<number> {
    const { task, words } = this.#run;
    const { at = 0, count = 0 } = task.plan.fields.tracked ?? {};
    return new Set(words.subarray(at / 4, at / 4 + count));
  }

  /**
   * Chooses among the holders of the role that are up, by a random rank that each node keeps for the whole trial.
   * A failure detector sees only tracked nodes fail, so in its trials `priorityOf` takes precedence over the rank.
   */
  #choose(
    { role, share, count }: Role,
    index: number,
    tick: number,
    isUp: (node: number) => boolean,
    tracked: ReadonlySet<number>,
  ): number[] {
    const { seed } = this.#run.task;
    const hits = this.#hits;
    const holders = this.#holders(role, tick).filter(isUp);
    // `Math.ceil(share)` makes any positive share hit at least one node.
    const wantedCount =
      share === undefined
        ? (count ?? Infinity)
        : Math.max(Math.ceil(share), Math.round(share * holders.length));
    // For a detector, nodes that are already marked come first, then tracked nodes, then the rest.
    const priorityOf = (node: number): number => {
      const isMarked = (hits[node]! & (1 << index)) !== 0;
      if (tracked.size === 0 || isMarked) return 0;
      return tracked.has(node) ? 1 : 2;
    };
    return holders
      .map((node) => ({ node, rank: threefry(seed, OUTAGE_STREAM | index, 1, node) >>> 0 }))
      .sort((a, b) => priorityOf(a.node) - priorityOf(b.node) || a.rank - b.rank)
      .slice(0, wantedCount)
      .map(({ node }) => node);
  }

  #holders(role: string, tick: number): number[] {
    const { task, memory } = this.#run;
    const { plan } = task;
    const { roles, knows, model } = this.#protocol;
    const parameters = namedParameters(this.#protocol, plan);
    const values = fieldValues(plan, memory);
    const shared = {
      nodes: plan.nodes,
      parameters,
      tracked: [],
      periods: tick / plan.clock.periodTicks,
    };
    return Array.from({ length: plan.nodes }, (_, node) => node).filter((node) => {
      const state = { ...shared, node, ...readersOf(model, plan, node, values) };
      return roles![role]!({ ...state, known: () => knows?.(state) ?? {} });
    });
  }
}

/**
 * Marks the nodes that an outage hits, where these are known only during the trial: for outages that target a role
 * (such as the leader), and for the batches of a long rolling restart. The field `outageHits` has a u32 for each node,
 * and a node is marked for outage i if bit i is set. Throughout, `index` is this i: the outage's place in the plan.
 *
 * It also records when crashed nodes go down and return (the field `downSpans`), so that connections can tell which
 * data a crash has lost. This is done for crashes of fixed nodes too.
 *
 * With one shard, nodes are marked in the tick in which the outage begins. With more, thread 0 marks them at the last
 * synchronisation of the threads before that tick. A role is then read early, but by less than the shortest latency.
 */
import * as CONTEXT from "../../../../assembly/runtime/layout/context.js";
import type { Protocol } from "../../../protocols/protocol.js";
import { threefry } from "../../../kernels/random.js";
import { batchOf } from "../../network/batches.js";
import type { Outage } from "../../network/network.js";
import { has } from "./effects.js";
import { isChanging, nextBeginning, outagesAt } from "./environment.js";
import { NEVER } from "./planned-faults.js";
import type { PlannedOutage } from "./planned-faults.js";
import { fieldValues, namedParameters, readersOf } from "../memory/node-state.js";
import { OUTAGE_STREAM } from "./outage-hits.js";
import type { TrialRun } from "../trial-run.js";
import { eachId, isFixed } from "../../network/id-sets.js";

type Role = Outage["nodes"] & { kind: "role" };
export type RoleReader = Pick<Protocol, "roles" | "knows" | "parameters" | "model">;

/**
 * A rolling restart takes nodes down in a number of `batches`. Outages with consecutive indexes take turns to run them:
 * each runs batch `first` and every `step`-th one after it. For example, with 5 batches and a `step` of 2:
 *
 *     outage 3                the placeholder: it stands for the whole restart, and never begins
 *     outage 4, `first` = 0   runs batches 0, 2 and 4
 *     outage 5, `first` = 1   runs batches 1 and 3
 *
 * A restart by role also has `size`, the requested nodes per batch, and `whole`, the placeholder's index (here 3).
 */
type Turns = NonNullable<PlannedOutage["turns"]>;

/**
 * Keeps the marks ("hits") and the downtimes up to date during one trial. The engine calls `foresee` once before the
 * trial, and then `pass` whenever time is about to pass the tick `due`.
 */
export class OutageMarker {
  /** The next tick at which an outage needs its nodes marked or their downtime recorded. */
  due: number;
  readonly #run: TrialRun;
  readonly #protocol: RoleReader;
  readonly #outages: readonly PlannedOutage[];
  /** The tick at which each outage next begins, or Infinity if this class has no more work for it. */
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
   * Predicts, before the trial, which nodes each role outage will hit, from the roles at tick 0. A model of a
   * failure detector watches only a sample of "tracked" nodes, and these marks get the predicted nodes into the sample.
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
   * Lets time pass up to tick `until`: marks the nodes of the outages that are due before it. An outage is due
   * `notice` ticks before it begins, which is when its nodes are warned.
   * @param context the address of any worker's context
   */
  pass(until: number, context: number): void {
    this.#outages.forEach((outage, index) => {
      const begins = this.#begins[index]!;
      const dueAt = begins - outage.notice;
      if (dueAt >= until) return;
      const { nodes, turns } = outage;
      if (turns !== undefined) this.#markBatch(outage, turns, index, begins, context);
      else if (nodes.kind === "role") {
        this.#setHits(index, this.#chooseAndWarn(nodes, index, begins, context));
      }
      if (this.#isRecorded(outage)) this.#recordDowntime(outage, index, begins);
      this.#begins[index] = nextBeginning(outage, begins);
    });
    this.due = this.#nextDue();
  }

  /** Whether to record the outage in `downSpans`, from which connections learn that a crash has lost their data. */
  #isRecorded(outage: PlannedOutage): boolean {
    // After a process is killed, its operating system still sends the data buffered in its connections.
    if (outage.isKill) return false;
    return this.#run.task.plan.fields.downSpans !== undefined && has(outage, "endsProcess");
  }

  /** Notes in `downSpans` that the marked nodes go down at `tick`; see wasDown in assembly/runtime/nodes/lives.ts. */
  #recordDowntime(outage: PlannedOutage, index: number, tick: number): void {
    const { nodes, turns, from, until } = outage;
    const hits = this.#hits;
    // Two words per node: the tick at which it went down, and the tick at which it returns.
    const spans = this.#run.words.subarray(this.#run.at("downSpans") / 4);
    const returnsAt = Math.min(NEVER, tick + until - from);
    // If the batch is a range of ids, only that range needs to be searched for marks.
    const batch =
      isFixed(nodes) && turns !== undefined
        ? batchOf(nodes, turns.batches, batchAt(outage, turns, tick))
        : undefined;
    const { first, end } = batch?.kind === "range" ? batch : { first: 0, end: hits.length };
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

  /** Moves the outage's marks from its previous batch of a rolling restart to the batch that begins at `tick`. */
  #markBatch(
    outage: PlannedOutage,
    turns: Turns,
    index: number,
    tick: number,
    context: number,
  ): void {
    const { nodes } = outage;
    const batch = batchAt(outage, turns, tick);
    if (nodes.kind === "role" && batch === 0) {
      // The nodes of all batches are chosen at once, with the placeholder's marks, random ranks and warning bit.
      const chosen = this.#chooseAndWarn(nodes, turns.whole!, tick, context);
      chosen.sort((a, b) => a - b);
      this.#rolling.set(index, chosen);
    }
    const previousBatch = batch - turns.step;
    if (previousBatch >= 0) this.#toggleMarks(outage, turns, index, previousBatch);
    this.#toggleMarks(outage, turns, index, batch);
  }

  /** Marks the nodes of a batch for this outage, or unmarks them if they are marked. */
  #toggleMarks({ nodes }: PlannedOutage, turns: Turns, index: number, batch: number): void {
    const hits = this.#hits;
    if (isFixed(nodes)) {
      eachId(batchOf(nodes, turns.batches, batch), (node) => (hits[node]! ^= 1 << index));
      return;
    }
    // In the example at `Turns`, this is 4 for both outages: 4 - 0 and 5 - 1.
    const firstBatchOutage = index - turns.first;
    const chosen = this.#rolling.get(firstBatchOutage)!;
    // A batch has the requested size, or more nodes if the batches would otherwise leave some out.
    const size = Math.max(turns.size!, Math.ceil(chosen.length / turns.batches));
    for (const node of chosen.slice(batch * size, (batch + 1) * size)) hits[node]! ^= 1 << index;
  }

  /** Makes the outage hit these nodes and no others. */
  #setHits(index: number, nodes: readonly number[]): void {
    const hits = this.#hits;
    for (let node = 0; node < hits.length; node++) hits[node]! &= ~(1 << index);
    for (const node of nodes) hits[node]! |= 1 << index;
  }

  /**
   * Chooses the nodes of a role outage that begins at `tick`. If it finds too few nodes, none, or only untracked ones,
   * it sets the outage's bit in a context word, so that the run can warn the user.
   */
  #chooseAndWarn(role: Role, index: number, tick: number, context: number): number[] {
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
   * Chooses a `share` or `count` of the role's holders that are up, or all of them if neither is given. They are taken
   * in the order of a random rank, which each node keeps for the whole trial.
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
    // A failure detector sees only tracked nodes fail, so in its trials a priority comes before the rank:
    // 0: nodes that still have this outage's mark, from its last occurrence or from the prediction before the trial
    //    (the tracked sample was picked to include the predicted nodes)
    // 1: other tracked nodes
    // 2: the rest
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

  /** The nodes that have the role at `tick`. The protocol defines each role as a test of a node's state. */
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

/** The batch that an outage begins at `tick`. The outage first begins at `from`, and repeats each `every` ticks. */
function batchAt({ from, every }: PlannedOutage, turns: Turns, tick: number): number {
  return turns.first + (turns.step * (tick - from)) / every;
}

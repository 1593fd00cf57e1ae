/**
 * Tracks which nodes are up during a round on the bit path, which stores one bit per node (see bit-rounds.ts). A round
 * has three moments: calls leave, calls arrive, and answers arrive. Each moment has its own context and bit field of
 * live nodes. See assembly/runtime/rumor/bit-calls.ts.
 *
 * The bit fields are `upBits` (live nodes, per moment), `hitBits` (affected nodes, per outage) and `keptBits` (nodes
 * whose state survives this round's churn). A mask of outages has bit i set for outage i.
 */
import * as CONTEXT from "../../../../assembly/runtime/layout/context.js";
import { batchOf } from "../../network/batches.js";
import { paddedBytes, UP_MOMENTS } from "./bit-plan.js";
import { environmentWords } from "../environment/environment-memory.js";
import { eachHit } from "../environment/outage-hits.js";
import { ownRange } from "../plan/shards.js";
import { Surroundings } from "../environment/surroundings.js";
import type { Job } from "../team.js";
import { contextOf } from "../memory/tick-memory.js";
import type { TrialRun } from "../trial-run.js";

/** The indexes of the three moments. */
const CALLS_LEAVE = 0;
const CALLS_ARRIVE = 1;
const ANSWERS_ARRIVE = 2;

export class BitLives {
  /** The addresses of the contexts. */
  readonly contexts: readonly [number, number, number];
  readonly #run: TrialRun;
  /** The length of one bit field, in words. */
  readonly #fieldWords: number;
  readonly #surroundings: readonly Surroundings[];
  /** Per moment: the tick at which its live bits expire. */
  readonly #expiresAt = new Array<number>(UP_MOMENTS).fill(0);
  /** Per moment: a mask of the outages that begin then and erase node state. */
  readonly #forgetting = new Array<number>(UP_MOMENTS).fill(0);
  /** The currently marked batch of a long rolling restart, by outage index. */
  readonly #batches = new Map<number, number>();
  readonly #writeAllUpBits: Job;
  readonly #forgetAll: Job;

  constructor(run: TrialRun) {
    this.#run = run;
    this.#fieldWords = paddedBytes(run.task.plan.nodes) / 4;
    this.contexts = [contextOf(run, 0), contextOf(run, 1), contextOf(run, 2)];
    this.#surroundings = this.contexts.map((context) => new Surroundings(run, context));
    this.#writeAllUpBits = run.team.define((worker, moment) => this.#writeUpBits(worker, moment));
    this.#forgetAll = run.team.define((worker, outages) => this.#forget(worker, outages));
  }

  /** Writes the contexts, and marks the nodes that each outage hits. Call it when the fields are cleared. */
  open(): void {
    const { words, task } = this.#run;
    const { plan, seed } = task;
    this.contexts.forEach((context, moment) => this.#writeContext(context, moment));
    if (plan.environment.churnForgets) {
      // Churn clears a single field, which has 1 bit per node.
      words[this.#run.at("fieldWidths") / 4] = 1;
      this.#field("keptBits", 0).fill(0xffffffff);
    }
    plan.environment.outages.forEach(({ nodes, turns }, index) => {
      // The batches of a rolling restart, which has `turns`, are marked later by #markBatches.
      if (turns === undefined) this.#markHits(nodes, index, seed);
    });
  }

  /** Updates the live bits of all three moments. Runs before the nodes make their calls in this round. */
  update(round: number): void {
    const { roundTicks, environment } = this.#run.task.plan;
    const tickOffsetOfMoment = [0, 1, roundTicks];
    tickOffsetOfMoment.forEach((offset, moment) => {
      const tick = round * roundTicks + offset;
      const surroundings = this.#surroundings[moment]!;
      const previousMoment = (moment + UP_MOMENTS - 1) % UP_MOMENTS;
      // Calls leave as the last round's answers arrive. In a round of one tick, calls and answers arrive together.
      const sharesTickWithPrevious =
        (moment === CALLS_LEAVE && round > 0) || (moment === ANSWERS_ARRIVE && roundTicks === 1);
      // `write` stores the faults of this tick in the context, and returns the outages that erase state now.
      this.#forgetting[moment] = surroundings.write(tick);
      this.#run.words[this.contexts[moment]! / 4 + CONTEXT.TICK] = tick;
      if (tick < this.#expiresAt[moment]!) return;
      // Under churn the bits expire at once, because nodes may come and go in every round.
      this.#expiresAt[moment] = environment.churn === 0 ? surroundings.until : 0;
      // At the same tick the same nodes are up, so copy their bits and go on to the next moment.
      if (sharesTickWithPrevious)
        return this.#field("upBits", moment).set(this.#field("upBits", previousMoment));
      this.#markBatches(moment, tick);
      this.#writeAllUpBits(moment);
    });
  }

  /**
   * Clears the informed bits of nodes that have lost their state. Runs after the calls but before their results are
   * merged, because such a node may still get an answer in the same round.
   */
  forgetBeforeAnswers(): void {
    const { churnForgets } = this.#run.task.plan.environment;
    const outages = this.#forgetting[CALLS_ARRIVE];
    if (churnForgets || outages !== 0) this.#forgetAll(outages);
  }

  /** Does the same after the merge, because a call may inform a node that then loses its state as the round ends. */
  forgetAtEnd(): void {
    const outages = this.#forgetting[ANSWERS_ARRIVE];
    if (outages !== 0) this.#forgetAll(outages);
  }

  /**
   * Copies the bits of the nodes that are up as the calls of this round leave.
   * @param at the address of the destination, which has one bit per node
   */
  noteAwake(at: number): void {
    const first = this.#run.at("upBits") / 4;
    this.#run.words.copyWithin(at / 4, first, first + Math.ceil(this.#run.task.plan.nodes / 32));
  }

  #writeContext(context: number, moment: number): void {
    const { words, task } = this.#run;
    const { plan, seed, origin } = task;
    const address = (name: string): number => plan.fields[name]?.at ?? 0;
    const values = [
      ...environmentWords(plan, address),
      [CONTEXT.SEED, seed],
      [CONTEXT.ORIGIN, origin],
      [CONTEXT.AWAKE_AT, this.#field("upBits", moment).byteOffset],
      // FIELDS lists the state that the runtime erases when a node returns from churn: here one field, `informed`. The
      // last moment is computed before the calls run, and they still need the old `informed` bits. So it lists
      // `keptBits` instead, and #forget applies that mask to `informed` after the calls.
      [CONTEXT.FIELD_COUNT, 1],
      [CONTEXT.FIELDS, address(moment === ANSWERS_ARRIVE ? "keptBits" : "informed")],
    ] as const;
    for (const [word, value] of values) words[context / 4 + word] = value;
  }

  /** One of several consecutive bit fields. */
  #field(name: string, index: number): Uint32Array {
    const first = this.#run.at(name) / 4 + index * this.#fieldWords;
    return this.#run.words.subarray(first, first + this.#fieldWords);
  }

  #markHits(nodes: Parameters<typeof eachHit>[1], index: number, seed: number): void {
    const hits = this.#field("hitBits", index);
    eachHit(this.#run.task.plan, nodes, index, seed, (node) => {
      hits[node >>> 5]! |= 1 << node;
    });
  }

  /** Marks the nodes of the current batch of each active rolling restart. */
  #markBatches(moment: number, tick: number): void {
    const { plan, seed } = this.#run.task;
    plan.environment.outages.forEach(({ nodes, turns, from, every }, index) => {
      if (turns === undefined || nodes.kind !== "range") return;
      const isActive = ((this.#activeOutagesAt(moment) >>> index) & 1) !== 0;
      if (!isActive) return;
      // The restart begins at tick `from`, and advances by `turns.step` batches each `every` ticks.
      const batch = turns.first + turns.step * Math.floor((tick - from) / every);
      if (this.#batches.get(index) === batch) return;
      this.#batches.set(index, batch);
      this.#field("hitBits", index).fill(0);
      this.#markHits(batchOf(nodes, turns.batches, batch), index, seed);
    });
  }

  #activeOutagesAt(moment: number): number {
    return this.#run.words[this.contexts[moment]! / 4 + CONTEXT.OUTAGES_NOW]!;
  }

  /** Clears the bits of the nodes that these outages hit, in the words [from, to). */
  #clearHits(bits: Uint32Array, outages: number, from: number, to: number): void {
    for (let rest = outages; rest !== 0; rest &= rest - 1) {
      const outage = 31 - Math.clz32(rest & -rest); // The index of the lowest set bit.
      const hits = this.#field("hitBits", outage);
      for (let word = from; word < to; word++) bits[word]! &= ~hits[word]!;
    }
  }

  #writeUpBits(worker: number, moment: number): void {
    const { nodes, workers, environment } = this.#run.task.plan;
    const up = this.#field("upBits", moment);
    const words = Math.ceil(nodes / 32);
    const [from, to] = ownRange(words, worker, workers);
    up.fill(0xffffffff, from, to);
    // Clear the bits beyond the last node. JavaScript takes the shift count modulo 32.
    const ownsLastWord = from < to && to === words;
    if (ownsLastWord) up[to - 1] = 0xffffffff >>> -nodes;
    this.#clearHits(up, this.#activeOutagesAt(moment), from, to);
    if (environment.churn !== 0)
      this.#run.backend.kernels.applyChurn(this.contexts[moment]!, from, to);
  }

  #forget(worker: number, outages: number): void {
    const { workers, environment } = this.#run.task.plan;
    const informed = this.#field("informed", 0);
    const [from, to] = ownRange(this.#fieldWords, worker, workers);
    this.#clearHits(informed, outages, from, to);
    if (!environment.churnForgets) return;
    const kept = this.#field("keptBits", 0);
    for (let word = from; word < to; word++) informed[word]! &= kept[word]!;
    kept.fill(0xffffffff, from, to);
  }
}

/**
 * Tracks which nodes are up on the bit path, which simulates a rumor with one bit per node (see bit-rounds.ts). Nodes
 * go down through churn, or through an outage that "hits" them. Either may also make them forget the rumor.
 *
 * A round has three moments at which it matters who is up: calls leave, calls arrive, and answers arrive. This class
 * maintains these bitmaps, each with one bit per node:
 *
 *     upBits     one per moment    the nodes that are up
 *     hitBits    one per outage    the nodes that it hits
 *     keptBits   one               the nodes that churn has not made forget in this round
 *
 * Each moment also has a "context": a block of words from which the kernels read the settings and the active faults.
 * A mask of outages has bit i set for outage i.
 */
import * as CONTEXT from "../../../../assembly/runtime/layout/context.js";
import { batchOf } from "../../network/batches.js";
import { paddedBytes, UP_MOMENTS } from "./bit-plan.js";
import { environmentWords } from "../environment/environment-memory.js";
import { eachHit } from "../environment/outage-hits.js";
import { ownRange } from "../plan/shards.js";
import { ActiveFaults } from "../environment/active-faults.js";
import type { Job } from "../team.js";
import { contextOf } from "../memory/tick-memory.js";
import type { TrialRun } from "../trial-run.js";

/** The indexes of the three moments. */
const CALLS_LEAVE = 0;
const CALLS_ARRIVE = 1;
const ANSWERS_ARRIVE = 2;

const ALL_BITS = 0xffffffff;

export class BitLives {
  /** Per moment: the address of its context. */
  readonly contexts: readonly [number, number, number];
  readonly #run: TrialRun;
  readonly #bitmapWords: number;
  /** Per moment: writes the faults of a tick into its context. */
  readonly #activeFaults: readonly ActiveFaults[];
  /** Per moment: the tick from which its `upBits` must be recomputed. */
  readonly #expiresAt = new Array<number>(UP_MOMENTS).fill(0);
  /** Per moment: a mask of the outages that begin then and make their nodes forget. */
  readonly #forgetting = new Array<number>(UP_MOMENTS).fill(0);
  /** For each outage of a rolling restart, by its index: the batch of nodes that its `hitBits` now hold. */
  readonly #batches = new Map<number, number>();
  /** These jobs run #writeUpBits and #forget on all workers, each for its own range of nodes. */
  readonly #writeAllUpBits: Job;
  readonly #forgetAll: Job;

  constructor(run: TrialRun) {
    this.#run = run;
    this.#bitmapWords = paddedBytes(run.task.plan.nodes) / 4;
    this.contexts = [
      contextOf(run, CALLS_LEAVE),
      contextOf(run, CALLS_ARRIVE),
      contextOf(run, ANSWERS_ARRIVE),
    ];
    this.#activeFaults = this.contexts.map((context) => new ActiveFaults(run, context));
    this.#writeAllUpBits = run.team.define((worker, moment) => this.#writeUpBits(worker, moment));
    this.#forgetAll = run.team.define((worker, outageMask) => this.#forget(worker, outageMask));
  }

  /** Writes the contexts, and marks the nodes that each outage hits. Call it after the bitmaps have been zeroed. */
  open(): void {
    const { words, task } = this.#run;
    const { plan, seed } = task;
    this.contexts.forEach((context, moment) => this.#writeContext(context, moment));
    if (plan.environment.churnForgets) {
      // The churn kernel needs the bits per node of the state that it erases; see FIELDS in #writeContext.
      words[this.#run.at("fieldWidths") / 4] = 1;
      this.#bitmap("keptBits").fill(ALL_BITS);
    }
    plan.environment.outages.forEach(({ nodes, turns }, index) => {
      // A rolling restart hits one batch after another, so #markBatches marks its nodes as the trial runs.
      const isRollingRestart = turns !== undefined;
      if (!isRollingRestart) this.#markHits(nodes, index, seed);
    });
  }

  /** Updates `upBits` for all three moments. Runs before the nodes make their calls in this round. */
  update(round: number): void {
    const { roundTicks } = this.#run.task.plan;
    const firstTick = round * roundTicks;
    // Calls leave as the last round's answers arrive. In a round of one tick, calls and answers arrive together.
    this.#updateMoment(CALLS_LEAVE, firstTick, round > 0 ? ANSWERS_ARRIVE : undefined);
    this.#updateMoment(CALLS_ARRIVE, firstTick + 1, undefined);
    this.#updateMoment(
      ANSWERS_ARRIVE,
      firstTick + roundTicks,
      roundTicks === 1 ? CALLS_ARRIVE : undefined,
    );
  }

  /** @param sameTickMoment a moment that was already computed for this tick, if any, whose bits can be copied */
  #updateMoment(moment: number, tick: number, sameTickMoment: number | undefined): void {
    const activeFaults = this.#activeFaults[moment]!;
    this.#forgetting[moment] = activeFaults.write(tick);
    this.#run.words[this.contexts[moment]! / 4 + CONTEXT.TICK] = tick;
    if (tick < this.#expiresAt[moment]!) return;
    // The bits hold until the faults next change. Under churn they expire at once: nodes come and go in every round.
    const hasChurn = this.#run.task.plan.environment.churn !== 0;
    this.#expiresAt[moment] = hasChurn ? 0 : activeFaults.until;
    if (sameTickMoment !== undefined) {
      this.#bitmap("upBits", moment).set(this.#bitmap("upBits", sameTickMoment));
      return;
    }
    this.#markBatches(moment, tick);
    this.#writeAllUpBits(moment);
  }

  /**
   * Clears the `informed` bits of nodes that have forgotten. Runs after the calls, but before the newly informed nodes
   * are merged into `informed`, because a node that forgot may still get an answer in the same round.
   */
  forgetBeforeAnswers(): void {
    const { churnForgets } = this.#run.task.plan.environment;
    const outageMask = this.#forgetting[CALLS_ARRIVE];
    if (churnForgets || outageMask !== 0) this.#forgetAll(outageMask);
  }

  /** Does the same after the merge, because a call may inform a node that then forgets as the round ends. */
  forgetAtEnd(): void {
    const outageMask = this.#forgetting[ANSWERS_ARRIVE];
    if (outageMask !== 0) this.#forgetAll(outageMask);
  }

  /**
   * Copies the bits of the nodes that are up ("awake") as the calls of this round leave.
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
      [CONTEXT.AWAKE_AT, this.#bitmap("upBits", moment).byteOffset],
      // When a node returns from churn, the kernel clears its bit in the bitmap that FIELDS names. That is normally
      // `informed`. But ANSWERS_ARRIVE is computed before the calls run, and they still need the old `informed` bits.
      // So that moment clears the bit in `keptBits`, and #forget carries it over to `informed` after the calls.
      [CONTEXT.FIELD_COUNT, 1],
      [CONTEXT.FIELDS, address(moment === ANSWERS_ARRIVE ? "keptBits" : "informed")],
    ] as const;
    for (const [word, value] of values) words[context / 4 + word] = value;
  }

  /** @param index the moment or the outage, where the name stands for several bitmaps */
  #bitmap(name: string, index = 0): Uint32Array {
    const first = this.#run.at(name) / 4 + index * this.#bitmapWords;
    return this.#run.words.subarray(first, first + this.#bitmapWords);
  }

  #markHits(nodes: Parameters<typeof eachHit>[1], index: number, seed: number): void {
    const hits = this.#bitmap("hitBits", index);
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
      // The outage begins at tick `from` with batch `turns.first`. It repeats each `every` ticks, `turns.step` batches
      // further on. `turns.batches` is the number of batches in all.
      const repetition = Math.floor((tick - from) / every);
      const batch = turns.first + turns.step * repetition;
      if (this.#batches.get(index) === batch) return;
      this.#batches.set(index, batch);
      this.#bitmap("hitBits", index).fill(0);
      this.#markHits(batchOf(nodes, turns.batches, batch), index, seed);
    });
  }

  /** The mask of the outages that are active at a moment. */
  #activeOutagesAt(moment: number): number {
    return this.#run.words[this.contexts[moment]! / 4 + CONTEXT.OUTAGES_NOW]!;
  }

  /** Clears the bits of the nodes that these outages hit, in the words [from, to). */
  #clearHits(bits: Uint32Array, outageMask: number, from: number, to: number): void {
    for (let rest = outageMask; rest !== 0; rest &= rest - 1) {
      const outage = 31 - Math.clz32(rest & -rest); // The index of the lowest set bit.
      const hits = this.#bitmap("hitBits", outage);
      for (let word = from; word < to; word++) bits[word]! &= ~hits[word]!;
    }
  }

  #writeUpBits(worker: number, moment: number): void {
    const { nodes, workers, environment } = this.#run.task.plan;
    const up = this.#bitmap("upBits", moment);
    const words = Math.ceil(nodes / 32);
    const [from, to] = ownRange(words, worker, workers);
    up.fill(ALL_BITS, from, to);
    const ownsLastWord = from < to && to === words;
    const bitsBeyondLastNode = 32 * words - nodes;
    if (ownsLastWord) up[to - 1] = ALL_BITS >>> bitsBeyondLastNode;
    this.#clearHits(up, this.#activeOutagesAt(moment), from, to);
    if (environment.churn !== 0)
      this.#run.backend.kernels.applyChurn(this.contexts[moment]!, from, to);
  }

  #forget(worker: number, outageMask: number): void {
    const { workers, environment } = this.#run.task.plan;
    const informed = this.#bitmap("informed");
    const [from, to] = ownRange(this.#bitmapWords, worker, workers);
    this.#clearHits(informed, outageMask, from, to);
    if (!environment.churnForgets) return;
    const kept = this.#bitmap("keptBits");
    for (let word = from; word < to; word++) informed[word]! &= kept[word]!;
    kept.fill(ALL_BITS, from, to);
  }
}

/**
 * Keeps a trial's awake bits up to date: one bit per node, set if it is neither down nor paused. Kernels compute the
 * bits (see assembly/runtime/nodes/awake.ts); this file decides when, and for which nodes. When an outage of a range
 * of ids begins or ends, only that range is recomputed, so that a rolling restart of many batches stays cheap.
 */
import { END, FIRST } from "../../../../assembly/runtime/layout/context.js";
import { batchOf } from "../../network/batches.js";
import { NEVER } from "./planned-faults.js";
import { nextBeginning, ticksLeft } from "./environment.js";
import type { PlannedOutage } from "./planned-faults.js";
import type { TrialRun } from "../trial-run.js";
import { has } from "./effects.js";
import { isFixed, rangesOf } from "../../network/id-sets.js";

/** The node ids [first, end). */
type IdRange = Readonly<Record<"first" | "end", number>>;

/**
 * Each thread has its own instances, and may take over a shard in any tick. The ticks at which bits are computed must
 * not depend on that, because a later computation marks more nodes, and the inspection samples the marked ones.
 */
export class AwakeMarks {
  readonly #run: TrialRun;
  /**
   * The address of the worker's context, a block of words from which the kernels read their arguments. They work on
   * the nodes from its word FIRST to its word END, which are normally the current shard.
   */
  readonly #context: number;
  readonly #hasBits: boolean;
  /** All bits expire at the multiples of this tick: after each period under churn, and otherwise never. */
  readonly #lifetime: number;
  /** A single shard may skip such a tick. It stays in one thread, which can therefore remember `#expiresAt`. */
  readonly #isSingleShard: boolean;
  #expiresAt = 0;
  /** The result of `changedRanges` for the tick #cachedTick, which all shards reuse. */
  #cachedRanges: readonly IdRange[] = [];
  #cachedTick = -1;

  constructor(run: TrialRun, context: number) {
    const { shards, fields, environment, clock } = run.task.plan;
    this.#run = run;
    this.#context = context;
    this.#hasBits = fields.awakeBits !== undefined;
    this.#lifetime = environment.churn === 0 ? NEVER : clock.periodTicks;
    this.#isSingleShard = shards === 1;
  }

  /**
   * Updates the current shard's awake bits. The tick's active faults must already be in the context.
   * @param mayChange false if no outage begins or ends now. It depends on the thread, so `changedRanges` decides
   */
  update(tick: number, mayChange: boolean): void {
    if (!this.#hasBits) return;
    const haveExpired = this.#isSingleShard ? tick >= this.#expiresAt : tick % this.#lifetime === 0;
    if (!haveExpired && !mayChange) return;
    this.#expiresAt = Math.min(NEVER, tick - (tick % this.#lifetime) + this.#lifetime);
    if (haveExpired) this.#recompute();
    else this.#eachChanged(tick, this.#recompute);
  }

  /**
   * Erases the state of the current shard's nodes that these outages hit.
   * @param outages a mask with bit i set for outage i, which begins at this tick
   */
  forget(tick: number, outages: number): void {
    const { kernels } = this.#run.backend;
    this.#eachChanged(tick, () => kernels.forgetHit(this.#context, outages));
  }

  /** Computes the bits of the context's nodes that hold for all ticks before `#expiresAt`. */
  readonly #recompute = (): void => {
    this.#run.backend.kernels.markLives(this.#context, this.#expiresAt);
  };

  /**
   * For each range of the shard whose outage begins or ends at `tick`, narrows the context to that range and calls
   * `visit`. A range is rounded out to whole words of 32 bits.
   */
  #eachChanged(tick: number, visit: () => void): void {
    const { words, task } = this.#run;
    const contextIndex = this.#context >>> 2;
    if (tick !== this.#cachedTick) {
      this.#cachedRanges = changedRanges(task.plan.environment.outages, tick, task.plan.nodes);
      this.#cachedTick = tick;
    }
    const shardFirst = words[contextIndex + FIRST]!;
    const shardEnd = words[contextIndex + END]!;
    for (const ids of this.#cachedRanges) {
      const first = Math.max(shardFirst, 32 * Math.floor(ids.first / 32));
      const end = Math.min(shardEnd, 32 * Math.ceil(ids.end / 32));
      if (first >= end) continue;
      words[contextIndex + FIRST] = first;
      words[contextIndex + END] = end;
      visit();
    }
    words[contextIndex + FIRST] = shardFirst;
    words[contextIndex + END] = shardEnd;
  }
}

/** The node ranges of outages that begin or end at `tick`. Returns all nodes if one selects by share or role. */
function changedRanges(
  outages: readonly PlannedOutage[],
  tick: number,
  nodeCount: number,
): IdRange[] {
  const changed: IdRange[] = [];
  for (const outage of outages) {
    const { nodes, turns, from, every } = outage;
    if (!has(outage, "stopsNodes")) continue;
    // Seen from the previous tick, the outage either begins next or has one tick left.
    const beginsOrEnds =
      nextBeginning(outage, tick - 1) === tick || ticksLeft(outage, tick - 1) === 1;
    if (!beginsOrEnds) continue;
    if (!isFixed(nodes)) return [{ first: 0, end: nodeCount }];
    const isRollingRestart = turns !== undefined;
    if (isRollingRestart) {
      // Only the current batch changes. The outage begins at tick `from` with batch `turns.first`, and repeats each
      // `every` ticks, `turns.step` batches further on.
      const repetition = Math.floor((tick - from) / every);
      changed.push(
        ...rangesOf(batchOf(nodes, turns.batches, turns.first + turns.step * repetition)),
      );
    } else changed.push(...rangesOf(nodes));
  }
  return changed;
}

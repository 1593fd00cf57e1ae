/**
 * Decides when to update the bit field of awake nodes (neither down nor paused), and when nodes lose their state; see
 * assembly/runtime/nodes/awake.ts.
 * An outage of an id range updates only that range, so a rolling restart may have any number of batches.
 */
import { END, FIRST } from "../../../../assembly/runtime/layout/context.js";
import { batchOf } from "../../network/batches.js";
import { NEVER, nextBeginning, ticksLeft } from "./environment.js";
import type { PlannedOutage } from "./planned-faults.js";
import type { TrialRun } from "../trial-run.js";
import { has } from "./effects.js";

type Ids = Readonly<Record<"first" | "end", number>>;

/**
 * Keeps the awake bits of each shard up to date. A thread may mark a shard that another thread has
 * already marked, which is harmless.
 */
export class AwakeMarks {
  readonly #run: TrialRun;
  readonly #context: number;
  /** Per shard, the tick at which all awake bits must be recomputed; Infinity if the trial keeps no such bits. */
  readonly #expiresAt: Float64Array;
  /** Ranges of ids that contain all nodes whose outages begin or end at the tick #changedAt. */
  #changed: readonly Ids[] = [];
  #changedAt = -1;

  constructor(run: TrialRun, context: number) {
    const { shards, fields } = run.task.plan;
    this.#run = run;
    this.#context = context;
    this.#expiresAt = new Float64Array(shards).fill(fields.awakeBits === undefined ? Infinity : 0);
  }

  /**
   * Updates a shard's awake bits. The tick's active faults must already be in the context.
   * @param mayChange false if no outage begins or ends now
   */
  update(shard: number, tick: number, mayChange: boolean): void {
    const until = this.#expiresAt[shard]!;
    const keepsAwakeBits = until !== Infinity;
    if (tick >= until) this.#markShard(shard, tick);
    else if (mayChange && keepsAwakeBits) this.#markChanged(tick, until);
  }

  /**
   * Erases the state of the affected nodes in the current shard.
   * @param outages a bit for each outage that begins at this tick
   */
  forget(tick: number, outages: number): void {
    const { kernels } = this.#run.backend;
    this.#eachChanged(tick, () => kernels.forgetHit(this.#context, outages));
  }

  /** Recomputes all bits of a shard. Under churn they expire with the period, at a tick on which all threads agree. */
  #markShard(shard: number, tick: number): void {
    const { environment, clock } = this.#run.task.plan;
    const nextPeriod = tick + clock.periodTicks - (tick % clock.periodTicks);
    const until = environment.churn === 0 ? NEVER : Math.min(NEVER, nextPeriod);
    this.#run.backend.kernels.markLives(this.#context, until);
    this.#expiresAt[shard] = until;
  }

  #markChanged(tick: number, until: number): void {
    const { kernels } = this.#run.backend;
    this.#eachChanged(tick, () => kernels.markLives(this.#context, until));
  }

  /** Calls `visit` with the context narrowed to each range of changed nodes, rounded out to multiples of 32. */
  #eachChanged(tick: number, visit: () => void): void {
    const { words, task } = this.#run;
    const contextIndex = this.#context >>> 2;
    if (tick !== this.#changedAt) {
      this.#changed = changedIds(task.plan.environment.outages, tick, task.plan.nodes);
      this.#changedAt = tick;
    }
    const shardFirst = words[contextIndex + FIRST]!;
    const shardEnd = words[contextIndex + END]!;
    for (const ids of this.#changed) {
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
function changedIds(outages: readonly PlannedOutage[], tick: number, nodeCount: number): Ids[] {
  const changed: Ids[] = [];
  for (const outage of outages) {
    const { nodes, turns, from, every } = outage;
    if (!has(outage, "stopsNodes")) continue;
    // Seen from the previous tick, the outage either begins next or has one tick left.
    const beginsOrEnds =
      nextBeginning(outage, tick - 1) === tick || ticksLeft(outage, tick - 1) === 1;
    if (!beginsOrEnds) continue;
    if (nodes.kind !== "range") return [{ first: 0, end: nodeCount }];
    // An outage with `turns` runs batches of a rolling restart, and only its current batch changes.
    const batch = turns && turns.first + turns.step * Math.floor((tick - from) / every);
    changed.push(batch === undefined ? nodes : batchOf(nodes, turns!.batches, batch));
  }
  return changed;
}

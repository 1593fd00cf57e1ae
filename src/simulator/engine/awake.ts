/** When the bits of the awake nodes are written; see assembly/runtime/awake.ts. */
import { NEVER } from "./environment.js";
import type { TrialRun } from "./trial-run.js";

/**
 * Marks the nodes of a shard again when its marks no longer hold. A thread does not see when another has renewed them, and
 * then marks too early. That changes no result.
 */
export class AwakeMarks {
  readonly #run: TrialRun;
  readonly #context: number;
  /** For each shard the first tick for which its marks do not hold. */
  readonly #until: Float64Array;

  constructor(run: TrialRun, context: number) {
    const { shards, fields } = run.task.plan;
    this.#run = run;
    this.#context = context;
    this.#until = new Float64Array(shards).fill(fields.awakeBits === undefined ? Infinity : 0);
  }

  /** Call it when the context has the surroundings of the tick. @param change tick at which these change next */
  update(shard: number, tick: number, change: number): void {
    if (tick < this.#until[shard]!) return;
    const { environment, clock } = this.#run.task.plan;
    const until = Math.min(
      change,
      environment.churn === 0 ? NEVER : tick + clock.periodTicks,
      NEVER,
    );
    this.#run.backend.kernels.markLives(this.#context, until);
    this.#until[shard] = until;
  }
}

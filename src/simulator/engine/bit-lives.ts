/** Who is up on the bit path: a bit field for each of the three moments of a round. See assembly/runtime/bit-calls.ts. */
import { paddedBytes, UP_MOMENTS } from "./bit-plan.js";
import { outagesAt } from "./environment.js";
import { eachHit } from "./outage-hits.js";
import { ownRange } from "./shards.js";
import type { Job } from "./team.js";
import type { TrialRun } from "./trial-run.js";

export class BitLives {
  readonly #run: TrialRun;
  /** Words of a bit field. */
  readonly #length: number;
  /** For each moment the outages that its field was made for. */
  readonly #outages = new Array<number | undefined>(UP_MOMENTS).fill(undefined);
  readonly #writeAll: Job;

  constructor(run: TrialRun) {
    this.#run = run;
    this.#length = paddedBytes(run.task.plan.nodes) / 4;
    this.#writeAll = run.team.define((worker, moment, outages) =>
      this.#write(worker, moment, outages),
    );
  }

  /** Marks whom each outage hits. Call it when the fields are cleared. */
  markHits(): void {
    const { words, task } = this.#run;
    task.plan.environment.outages.forEach(({ nodes }, index) => {
      const first = this.#run.at("hitBits") / 4 + index * this.#length;
      eachHit(task.plan, nodes, index, task.seed, (node) => {
        words[first + (node >>> 5)]! |= 1 << node;
      });
    });
  }

  /** Call it before a round. */
  update(round: number): void {
    const { roundTicks, environment } = this.#run.task.plan;
    [0, 1, roundTicks].forEach((tick, moment) => {
      const outages = outagesAt(environment, "down", round * roundTicks + tick);
      if (outages !== this.#outages[moment]) this.#writeAll(moment, outages);
      this.#outages[moment] = outages;
    });
  }

  /** Copies who is up as the calls of this round leave. @param at bits[nodes] */
  noteAwake(at: number): void {
    const first = this.#run.at("upBits") / 4;
    this.#run.words.copyWithin(at / 4, first, first + Math.ceil(this.#run.task.plan.nodes / 32));
  }

  #write(worker: number, moment: number, outages: number): void {
    const { words, task } = this.#run;
    const { nodes, workers, environment } = task.plan;
    const upAt = this.#run.at("upBits") / 4 + moment * this.#length;
    const hits = [...environment.outages.keys()]
      .filter((index) => ((outages >>> index) & 1) === 1)
      .map((index) => this.#run.at("hitBits") / 4 + index * this.#length);
    const [from, to] = ownRange(this.#length, worker, workers);
    for (let word = from; word < to; word++) {
      const left = nodes - 32 * word;
      let up = left >= 32 ? -1 : left > 0 ? 2 ** left - 1 : 0;
      for (const first of hits) up &= ~words[first + word]!;
      words[upAt + word] = up;
    }
  }
}

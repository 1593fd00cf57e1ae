/** Writes the outages, pauses and partitions that are active at a tick into a worker's context. */
import * as CONTEXT from "../../../../assembly/runtime/layout/context.js";
import { EFFECT_NAMES, isOfLinks } from "../../settings/faults.js";
import { APPLIED } from "./effects.js";
import {
  cutAt,
  forgettingAt,
  nextChange,
  noticedAt,
  outagesAt,
  partitionsAt,
  pausedUntil,
  ticksLeft,
  type EnvironmentPlan,
} from "./environment.js";
import { writeRatios } from "./lossy.js";
import type { TrialPlan } from "../plan/plan.js";
import type { PlannedOutage, PlannedPartition } from "./planned-faults.js";
import { cutWords, passesOf } from "./tcp.js";
import type { TrialRun } from "../trial-run.js";

export class ActiveFaults {
  /** The values last written to the context are valid for the ticks [from, until). */
  from = 0;
  until = 0;
  /** A mask of the outages that begin at the tick `from` and erase node state. */
  #erasingOutages = 0;
  readonly #environment: EnvironmentPlan;
  readonly #plan: TrialPlan;
  /** The loss and duplication faults, which affect all links. */
  readonly #linkOutages: readonly PlannedOutage[];
  readonly #words: Uint32Array;

  /** @param context address of the worker's context */
  constructor(run: TrialRun, context: number) {
    this.#environment = run.task.plan.environment;
    this.#plan = run.task.plan;
    this.#linkOutages = this.#environment.outages.filter(
      ({ effect }) => effect !== "cut" && isOfLinks(effect),
    );
    this.#words = run.words.subarray(context >>> 2);
  }

  /**
   * Brings the context up to date for `tick`.
   * @returns the outages that begin at this tick and erase the state of their nodes, with bit i for outage i
   */
  write(tick: number): number {
    if (tick < this.from || tick >= this.until) this.#rewrite(tick);
    return tick === this.from ? this.#erasingOutages : 0;
  }

  #rewrite(tick: number): void {
    const environment = this.#environment;
    const words = this.#words;
    for (const effect of EFFECT_NAMES) {
      // The context word, if any, that holds the mask of the active outages with this effect.
      const { activeWord } = APPLIED[effect];
      if (activeWord !== null) words[activeWord] = outagesAt(environment, effect, tick);
    }
    if (this.#linkOutages.length > 0) {
      const activeWithEndTick = this.#linkOutages
        .map((outage) => [outage, tick + ticksLeft(outage, tick)] as const)
        .filter(([, until]) => until > tick);
      writeRatios(this.#plan, words, activeWithEndTick);
    }
    // The outages that are about to begin, and whose nodes have been warned.
    words[CONTEXT.LEAVING_NOW] = noticedAt(environment, tick);
    words[CONTEXT.PAUSED_UNTIL] = pausedUntil(environment, tick);
    // CUT_… is the id range whose nodes count as cut off, because neither datagrams nor connections reach them.
    // BLOCK_… decides which messages are stopped, so it also covers a partition that lets connections through.
    [words[CONTEXT.CUT_FIRST], words[CONTEXT.CUT_END]] = cutAt(environment, tick);
    this.#writeBlockedTraffic(partitionsAt(environment, tick));
    this.#erasingOutages = forgettingAt(environment, tick);
    this.from = tick;
    this.until = nextChange(environment, tick);
  }

  /**
   * Writes the active partitions, by which the runtime blocks messages (assembly/runtime/network/partitions.ts). The
   * first one that separates an id range from all other nodes gets the words BLOCK_…, which batched sends read. The
   * others go into the list of "further cuts".
   */
  #writeBlockedTraffic(partitions: readonly PlannedPartition[]): void {
    const words = this.#words;
    const main = partitions.find(separatesRangeFromAll);
    words[CONTEXT.BLOCK_FIRST] = main?.first ?? 0;
    words[CONTEXT.BLOCK_END] = main?.end ?? 0;
    // Flags for the traffic that still passes, such as that of one direction.
    words[CONTEXT.BLOCK_PASSES] = main === undefined ? 0 : passesOf(main);
    const further = partitions.filter((partition) => partition !== main);
    words[CONTEXT.FURTHER_CUTS] = further.length;
    words.set(further.flatMap(cutWords), CONTEXT.FURTHER_CUT_WORDS);
  }
}

function separatesRangeFromAll({ outage, others }: PlannedPartition): boolean {
  // A partition by role has no id range, but an `outage` that marks its nodes. One with `others` cuts only the links to
  // those nodes.
  return outage === undefined && others === undefined;
}

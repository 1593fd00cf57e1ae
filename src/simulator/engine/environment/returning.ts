/**
 * Counts the nodes that are temporarily down. Like paused nodes, they count towards coverage.
 * Otherwise "all know" would be true while some nodes have yet to return and learn the rumor.
 */
import { popcount } from "../../../shared/kernels/memory.js";
import { paddedBytes } from "../bits/bit-plan.js";
import type { TrialPlan } from "../plan/plan.js";
import { has, maskOf } from "./effects.js";
import { NEVER, nextChange, ticksLeft } from "./environment.js";
import type { PlannedOutage } from "./planned-faults.js";

export interface Returning {
  readonly nodes: number;
  /** How many of these nodes still have the rumor. Only single-rumor models can tell this for a node that is down. */
  readonly informed: number;
}

export const NONE_RETURNING: Returning = { nodes: 0, informed: 0 };

/** Whether crashed nodes come back. false for an outage that repeats forever without a gap. */
function hasEnd(outage: PlannedOutage): boolean {
  const { from, until, every, ends } = outage;
  const isUnbroken = every > 0 && every <= until - from && ends === undefined;
  return has(outage, "endsProcess") && until < NEVER && !isUnbroken;
}

export class ReturningNodes {
  readonly #plan: TrialPlan;
  readonly #words: Uint32Array;
  #counted = NONE_RETURNING;
  /** Nodes that are down neither learn nor forget, so the counts hold until the outages change at this tick. */
  #expiresAt = 0;

  /** @returns undefined for a trial without such outages, and for a model that has no coverage to reach */
  static of(plan: TrialPlan, words: Uint32Array): ReturningNodes | undefined {
    const isNeeded = !plan.endless && plan.environment.outages.some(hasEnd);
    return isNeeded ? new ReturningNodes(plan, words) : undefined;
  }

  private constructor(plan: TrialPlan, words: Uint32Array) {
    this.#plan = plan;
    this.#words = words;
  }

  /**
   * Counts the temporarily down nodes at the end of a step.
   * @param time the end of the step, in rounds or ticks
   */
  count(time: number): Returning {
    const { clock, roundTicks, environment } = this.#plan;
    // The tick in which the nodes that are up are counted.
    const tick = clock.kind === "event" ? time - 1 : time * roundTicks;
    if (tick < this.#expiresAt) return this.#counted;
    this.#expiresAt = nextChange(environment, tick);
    const isDown = (outage: PlannedOutage): boolean =>
      has(outage, "endsProcess") && ticksLeft(outage, tick) > 0;
    const temporary = maskOf(environment.outages, (outage) => isDown(outage) && hasEnd(outage));
    const permanent = maskOf(environment.outages, isDown) & ~temporary;
    this.#counted = temporary === 0 ? NONE_RETURNING : this.#scan(temporary, permanent);
    return this.#counted;
  }

  /** Counts the nodes that a temporary outage hits and no permanent one. Each mask has bit i set for outage i. */
  #scan(temporary: number, permanent: number): Returning {
    const { nodes, fields, protocolFields } = this.#plan;
    const isSingleRumor = protocolFields[0] === "informed";
    const informedAt = isSingleRumor ? fields["informed"]!.at / 4 : undefined;
    const counted = { nodes: 0, informed: 0 };
    for (let word = 0; 32 * word < nodes; word++) {
      const returning = this.#hitBy(temporary, word) & ~this.#hitBy(permanent, word);
      counted.nodes += popcount(returning);
      if (informedAt !== undefined)
        counted.informed += popcount(returning & this.#words[informedAt + word]!);
    }
    return counted;
  }

  /** A mask of the nodes hit by any of the outages, among the 32 nodes starting at 32 * `word`. */
  #hitBy(outages: number, word: number): number {
    const { nodes, fields } = this.#plan;
    const { hitBits, outageHits } = fields;
    let bits = 0;
    // The bit path stores one bit field per outage (`hitBits`). The other paths store one outage mask per node.
    if (hitBits !== undefined) {
      for (let rest = outages; rest !== 0; rest &= rest - 1) {
        const outage = 31 - Math.clz32(rest & -rest); // The index of the lowest set bit.
        bits |= this.#words[(hitBits.at + outage * paddedBytes(nodes)) / 4 + word]!;
      }
      return bits;
    }
    for (let node = 32 * word; outages !== 0 && node < Math.min(nodes, 32 * word + 32); node++) {
      if ((this.#words[outageHits!.at / 4 + node]! & outages) !== 0) bits |= 1 << node;
    }
    return bits;
  }
}

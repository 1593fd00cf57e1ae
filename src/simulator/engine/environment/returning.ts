/**
 * Counts the nodes that are temporarily down. Like paused nodes, they count towards coverage.
 * Otherwise "all know" would be true while some nodes have yet to return and learn the rumor.
 */
import { popcount } from "../../../kernels/memory.js";
import { paddedBytes } from "../bits/bit-plan.js";
import type { TrialPlan } from "../plan/plan.js";
import { has, maskOf } from "./effects.js";
import { NEVER } from "./planned-faults.js";
import { nextChange, ticksLeft } from "./environment.js";
import type { PlannedOutage } from "./planned-faults.js";

export interface Returning {
  readonly nodes: number;
  /** How many of these nodes still have the rumor. Only single-rumor models can tell this for a node that is down. */
  readonly informed: number;
}

export const NONE_RETURNING: Returning = { nodes: 0, informed: 0 };

/** Whether the outage is a crash from which the nodes come back. */
export function isTemporaryCrash(outage: PlannedOutage): boolean {
  // The outage first lasts from `from` to `until`. If `every` > 0, it repeats at that interval, up to the tick `ends`.
  const { from, until, every, ends } = outage;
  const repeatsForeverWithoutGap = every > 0 && every <= until - from && ends === undefined;
  return has(outage, "endsProcess") && until < NEVER && !repeatsForeverWithoutGap;
}

export class ReturningNodes {
  readonly #plan: TrialPlan;
  /** The trial's whole memory. A byte address, such as a field's `at`, is divided by 4 to index it. */
  readonly #words: Uint32Array;
  #counted = NONE_RETURNING;
  /** Nodes that are down neither learn nor forget, so the counts hold until the outages change at this tick. */
  #expiresAt = 0;

  /** @returns undefined for a trial without temporary crashes, and for an `endless` one, which has no coverage goal */
  static of(plan: TrialPlan, words: Uint32Array): ReturningNodes | undefined {
    const isNeeded = !plan.endless && plan.environment.outages.some(isTemporaryCrash);
    return isNeeded ? new ReturningNodes(plan, words) : undefined;
  }

  private constructor(plan: TrialPlan, words: Uint32Array) {
    this.#plan = plan;
    this.#words = words;
  }

  /**
   * Counts the temporarily down nodes at the end of a step.
   * @param time the end of the step: in ticks on an event clock, and in rounds on a round clock
   */
  count(time: number): Returning {
    const { clock, roundTicks, environment } = this.#plan;
    // Use the tick at which the engine counts the nodes that are up, so that the two counts agree. On an event clock,
    // that is the last tick of the step, one before its end.
    const tick = clock.kind === "event" ? time - 1 : time * roundTicks;
    if (tick < this.#expiresAt) return this.#counted;
    this.#expiresAt = nextChange(environment, tick);
    const isDown = (outage: PlannedOutage): boolean =>
      has(outage, "endsProcess") && ticksLeft(outage, tick) > 0;
    const temporary = maskOf(
      environment.outages,
      (outage) => isDown(outage) && isTemporaryCrash(outage),
    );
    const permanent = maskOf(environment.outages, isDown) & ~temporary;
    this.#counted = temporary === 0 ? NONE_RETURNING : this.#scan(temporary, permanent);
    return this.#counted;
  }

  /** Counts the nodes that a temporary outage hits and no permanent one. Each mask has bit i set for outage i. */
  #scan(temporary: number, permanent: number): Returning {
    const { nodes, fields, protocolFields } = this.#plan;
    // The first field of a single-rumor protocol is `informed`, which has one bit per node.
    const isSingleRumor = protocolFields[0] === "informed";
    const informedAt = isSingleRumor ? fields["informed"]!.at / 4 : undefined;
    const counted = { nodes: 0, informed: 0 };
    // Nodes are counted in blocks of 32, with one bit each.
    for (let block = 0; 32 * block < nodes; block++) {
      const returning = this.#hitBy(temporary, block) & ~this.#hitBy(permanent, block);
      counted.nodes += popcount(returning);
      if (informedAt !== undefined)
        counted.informed += popcount(returning & this.#words[informedAt + block]!);
    }
    return counted;
  }

  /** The nodes of a block that any of the outages hits. Bit i of the result stands for node 32 * `block` + i. */
  #hitBy(outages: number, block: number): number {
    const { nodes, fields } = this.#plan;
    const { hitBits, outageHits } = fields;
    let bits = 0;
    if (hitBits !== undefined) {
      // The "bits" fast path stores a bit set of nodes for each outage, one after the other.
      for (let rest = outages; rest !== 0; rest &= rest - 1) {
        const outage = 31 - Math.clz32(rest & -rest); // The index of the lowest set bit.
        const bitSetAt = hitBits.at + outage * paddedBytes(nodes);
        bits |= this.#words[bitSetAt / 4 + block]!;
      }
      return bits;
    }
    if (outages === 0) return 0;
    // The other paths store a mask of outages for each node.
    const first = 32 * block;
    const end = Math.min(nodes, first + 32);
    for (let node = first; node < end; node++) {
      const outagesOfNode = this.#words[outageHits!.at / 4 + node]!;
      if ((outagesOfNode & outages) !== 0) bits |= 1 << (node - first);
    }
    return bits;
  }
}

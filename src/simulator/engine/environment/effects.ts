/** How the engine applies each effect of an outage. The effects are in src/shared/fault-kinds.ts. */
import * as CONTEXT from "../../../../assembly/runtime/layout/context.js";
import { amount } from "../../network/duration.js";
import type { Duration, Outage } from "../../network/network.js";
import { EFFECTS, type Effect } from "../../settings/faults.js";

interface Applied {
  /**
   * The context word with a bit for each active outage of this effect, which the runtime reads.
   * null if the host applies the effect.
   */
  readonly activeWord: number | null;
  /** Computes the outage's entry in the table at OUTAGE_AMOUNTS_AT: its strength as a u32. null if it has none. */
  readonly amount: ((outage: Outage, ticksOf: (time: Duration) => number) => number) | null;
  /** Whether the amount is a delay in ticks, added once for an affected sender and once for an affected receiver. */
  readonly delaysByAmount: boolean;
  /** The fast paths that implement the effect. A trial with this effect cannot use the others. */
  readonly paths: { readonly bits: boolean; readonly batches: boolean };
}

/** Loss and duplication affect all links, and lossy.ts applies them. The amount is the ratio times 2^32. */
const OF_LINKS: Applied = {
  activeWord: null,
  amount: ({ ratio }) => Math.round(ratio! * 2 ** 32),
  delaysByAmount: false,
  paths: { bits: false, batches: true },
};

/**
 * The host of nodes that run as programs applies these effects, and reads the amount from the plan. See
 * src/simulator/programs/faults.ts.
 */
const OF_HOST: Applied = {
  activeWord: null,
  amount: null,
  delaysByAmount: false,
  paths: { bits: false, batches: true },
};

export const APPLIED: Readonly<Record<Effect, Applied>> = {
  crash: {
    activeWord: CONTEXT.OUTAGES_NOW,
    amount: null,
    delaysByAmount: false,
    paths: { bits: true, batches: true },
  },
  pause: {
    activeWord: CONTEXT.PAUSES_NOW,
    amount: null,
    delaysByAmount: false,
    paths: { bits: false, batches: true },
  },
  slow: {
    activeWord: CONTEXT.SLOW_NOW,
    amount: ({ delay }, ticksOf) => Math.max(1, ticksOf(delay!)),
    delaysByAmount: true,
    paths: { bits: false, batches: true },
  },
  skew: { ...OF_HOST, amount: ({ offsetMs }) => offsetMs! },
  lossy: OF_LINKS,
  duplicate: OF_LINKS,
  // Planned as a crash with `isKill` set.
  kill: OF_HOST,
  reset: OF_HOST,
  split: OF_HOST,
  slowdisk: { ...OF_HOST, amount: ({ delay }) => amount(delay!) },
};

/** An effect, or "cut" for a placeholder outage that only marks the nodes of a partition. */
export type PlannedEffect = Effect | "cut";

type Rule = "stopsNodes" | "endsProcess" | "holdsMessages" | "actsOnDeparture";

/** Whether the outage's effect has this flag in EFFECTS. */
export function has({ effect }: { readonly effect: PlannedEffect }, rule: Rule): boolean {
  return effect !== "cut" && EFFECTS[effect][rule] === true;
}

/** The outages that pass a test: bit i for outage i. */
export function maskOf<T>(outages: readonly T[], passes: (outage: T) => boolean): number {
  return outages.reduce((mask, outage, index) => (passes(outage) ? mask | (1 << index) : mask), 0);
}

/**
 * How the engine applies each effect of an outage. An outage is a scheduled fault, such as "node 7 from 10 s to 22 s",
 * and its effect is what happens then, such as a crash or a pause. Either the runtime (assembly/runtime) applies an
 * effect, or the host: the TypeScript code that drives the runtime.
 */
import * as CONTEXT from "../../../../assembly/runtime/layout/context.js";
import { numberInOwnUnit } from "../../network/duration.js";
import type { Duration, Outage } from "../../network/network.js";
import { EFFECTS, type Effect } from "../../settings/faults.js";

interface Applied {
  /**
   * The index of the word in a worker's context that tells the runtime which outages of this effect are active, with
   * bit i for outage i. null if the host applies the effect.
   */
  readonly activeWord: number | null;
  /** Computes the outage's amount: its strength, such as a delay or a loss ratio. null if the effect has none. */
  readonly amount: ((outage: Outage, ticksOf: (time: Duration) => number) => number) | null;
  /** Whether the amount is a delay in ticks, added once for an affected sender and once for an affected receiver. */
  readonly delaysByAmount: boolean;
  /** Whether the bit path, which runs whole rounds on one bit per node, can run a trial with this effect. */
  readonly suitsBits: boolean;
}

/** Loss and duplication affect all links, and lossy.ts applies them. The amount is the ratio times 2^32. */
const OF_LINKS: Applied = {
  activeWord: null,
  amount: ({ ratio }) => Math.round(ratio! * 2 ** 32),
  delaysByAmount: false,
  suitsBits: false,
};

/** Effects on nodes that run as real programs. src/optional/own-code/programs/faults.ts applies them. */
const OF_PROGRAMS: Applied = {
  activeWord: null,
  amount: null,
  delaysByAmount: false,
  suitsBits: false,
};

export const APPLIED: Readonly<Record<Effect, Applied>> = {
  crash: {
    activeWord: CONTEXT.OUTAGES_NOW,
    amount: null,
    delaysByAmount: false,
    suitsBits: true,
  },
  pause: {
    activeWord: CONTEXT.PAUSES_NOW,
    amount: null,
    delaysByAmount: false,
    suitsBits: false,
  },
  slow: {
    activeWord: CONTEXT.SLOW_NOW,
    amount: ({ delay }, ticksOf) => Math.max(1, ticksOf(delay!)),
    delaysByAmount: true,
    suitsBits: false,
  },
  // Shifts a node's wall clock.
  skew: { ...OF_PROGRAMS, amount: ({ offsetMs }) => offsetMs! },
  lossy: OF_LINKS,
  duplicate: OF_LINKS,
  // A trial's plan turns a kill into a crash with `isKill` set, so the runtime follows the entry for `crash`.
  kill: OF_PROGRAMS,
  // Breaks a node's open connections.
  reset: OF_PROGRAMS,
  // Splits a node's stream reads at random bytes.
  split: OF_PROGRAMS,
  slowdisk: { ...OF_PROGRAMS, amount: ({ delay }) => numberInOwnUnit(delay!) },
};

/** An effect, or "cut" for a placeholder outage that only marks the nodes of a partition. */
export type PlannedEffect = Effect | "cut";

type Rule =
  /** The nodes neither act nor receive: a crash, kill or pause. */
  | "stopsNodes"
  /** The processes of the nodes end: a crash or kill. */
  | "endsProcess"
  /** Messages to the nodes wait until the outage ends: a pause. */
  | "holdsMessages"
  /** The effect is applied when a message is sent: a slow node. */
  | "actsOnDeparture";

/** Whether the rule holds for the outage's effect. */
export function has({ effect }: { readonly effect: PlannedEffect }, rule: Rule): boolean {
  return effect !== "cut" && EFFECTS[effect][rule] === true;
}

/** The outages that pass a test: bit i for outage i. */
export function maskOf<T>(outages: readonly T[], passes: (outage: T) => boolean): number {
  return outages.reduce((mask, outage, index) => (passes(outage) ? mask | (1 << index) : mask), 0);
}

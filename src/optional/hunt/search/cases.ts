/**
 * Generates the random cases of a hunt. A case is a cluster size, a seed and a schedule of faults.
 *
 * Cases come in chains. A chain starts with a fresh case. Each later case may keep the beginning of the previous one
 * and add faults at the moments when its nodes changed state. A case depends only on the seed, its own chain and the
 * hunt's first case, never on the order in which workers finish.
 */
import type { Case, Untested } from "../records/record.js";
import type { FaultKind } from "../../../shared/fault-kinds.js";
import { seededStream } from "../../../shared/seeded.js";
import type { Change } from "../../../simulator/watch/changes.js";
import { Schedule } from "./schedule.js";
import type { Space } from "./space.js";

export const CHAIN_LENGTH = 6;

/**
 * Chains rotate through three styles, because each finds bugs that the others miss (docs/optional/hunt.md). "mixed" injects a
 * few faults of any kind. "pursuit" aims the same fault at each node that makes a certain state change. "storm" repeats
 * one kind of fault many times on a degraded network.
 */
const STYLES = ["mixed", "pursuit", "storm"] as const;

export const styleOf = (index: number): (typeof STYLES)[number] =>
  STYLES[Math.floor(index / CHAIN_LENGTH) % STYLES.length]!;

/** Whether the next case builds on the state changes of this one. */
export const isContinued = (index: number): boolean =>
  (index + 1) % CHAIN_LENGTH !== 0 && styleOf(index) !== "storm";

/** The exclusive upper bound of a case's seed. Short seeds are easier to read and to type. */
const SEED_BOUND = 100_000;
/** The offset of the chains' random streams, which keeps them apart from those of single cases. */
const FIRST_CHAIN_STREAM = 2 ** 30;

/** The previous case of the chain, and the state changes in its trial. */
export interface Earlier {
  readonly case: Case;
  readonly changes: readonly Change[];
}

/**
 * @param space what the hunt may choose from: cluster sizes, fault kinds and time scale
 * @param index the number of the case in the hunt, from 0. Case 0 has no fault
 */
export function randomCase(space: Space, seed: number, index: number, earlier?: Earlier): Case {
  const stream = seededStream(seed, index);
  const { unit, settings, sizes, kinds } = space;
  const fresh = {
    nodes: stream.pick(sizes),
    seed: stream.below(SEED_BOUND),
    unit,
    settings,
    faults: [],
  };
  if (index === 0 || kinds.length === 0) return fresh;
  const style = styleOf(index);
  const startsFresh = style === "storm" || earlier === undefined || earlier.changes.length === 0;
  const schedule = new Schedule(space, stream, startsFresh ? fresh : earlier.case);
  if (style === "storm") {
    schedule.addStorm();
  } else if (startsFresh && style === "pursuit") {
    schedule.beginPursuit();
  } else if (startsFresh) {
    const maxFaults = stream.pick([3, 6, 10]);
    schedule.addRandomFaults(1 + stream.below(maxFaults));
  } else {
    // Every case of a chain gets the same numbers from this stream, so they all pursue with the same kind of fault.
    const chainStream = seededStream(seed, FIRST_CHAIN_STREAM + Math.floor(index / CHAIN_LENGTH));
    const hasPursued = style === "pursuit" && schedule.pursue(earlier.changes, chainStream);
    if (!hasPursued) schedule.addNearChange(earlier.changes);
  }
  return schedule.case;
}

/**
 * A cycle has one chain of each style. Most cycles are "weighted": they favour the fault kinds that affect what the
 * nodes used in case 0. Cycles 0, 4, 8, … are not, because nodes may first use a socket or a file after a fault.
 */
const UNWEIGHTED_EVERY = 4;
/** Resets are favoured because only they lose a connection's bytes. Partitions, loss and slow links just delay them. */
const RESET_WEIGHT = 3;

/** Whether this case picks its fault kinds by `withWeightedKinds`: in all cycles but one in UNWEIGHTED_EVERY. */
export const isWeighted = (index: number): boolean =>
  Math.floor(index / (CHAIN_LENGTH * STYLES.length)) % UNWEIGHTED_EVERY !== 0;

/**
 * Favours the fault kinds that affect what the nodes actually use. "reset" and "split" act on connections, and
 * "slowdisk" on files. Each kind is listed as often as its weight says, so a kind with weight 0 is never picked.
 * @param untested what the fault-free case did not exercise
 */
export function withWeightedKinds(space: Space, untested: readonly Untested[] | undefined): Space {
  if (untested === undefined) return space;
  const connectionWeight = untested.includes("connection") ? 0 : 1;
  const weights: Partial<Record<FaultKind, number>> = {
    reset: RESET_WEIGHT * connectionWeight,
    split: connectionWeight,
    slowdisk: untested.includes("file") ? 0 : 1,
  };
  const kinds = space.kinds.flatMap((kind) => Array<FaultKind>(weights[kind] ?? 1).fill(kind));
  return kinds.length === 0 ? space : { ...space, kinds };
}

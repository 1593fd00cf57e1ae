/**
 * Converts a scenario's outages and partitions to the form that the engine runs, with times in ticks. An outage applies
 * an effect, such as a crash or a pause, to some nodes. Outage i marks these nodes by setting bit i in a word of each.
 */
import { isTypeScriptNode } from "../../../protocols/shared/kinds.js";
import { InputError } from "../../../shared/errors.js";
import { OUTAGES_MAX } from "../../network/batches.js";
import { inTicks } from "../../network/duration.js";
import type { Duration, Environment, Outage, Partition } from "../../network/network.js";
import type { TrialSettings } from "../../scenario/scenario.js";
import { APPLIED, type PlannedEffect } from "./effects.js";

type Clock = TrialSettings["clock"];

/** A tick that no trial reaches. */
export const NEVER = 2 ** 31 - 1;

interface Span {
  /** Ticks [from, until). */
  readonly from: number;
  readonly until: number;
}

export interface PlannedPartition extends Span, Omit<Partition, "from" | "until"> {
  /** For a partition by role, the index of the outage that marks its nodes. */
  readonly outage?: number;
}

/**
 * `from` and `until` are those of the outage's first occurrence. `tracked` makes a failure detector, which watches only
 * a sample of the nodes, draw part of it from the outage's nodes. `others` limits a connection reset to some peers.
 */
export interface PlannedOutage
  extends Span, Pick<Outage, "stateLost" | "diskLost" | "nodes" | "tracked" | "others"> {
  readonly effect: PlannedEffect;
  /** Only the process crashes; its machine stays up. */
  readonly isKill?: true;
  /** Ticks from one beginning to the next; 0 = only once. */
  readonly every: number;
  /** How many ticks of advance notice the affected nodes receive. */
  readonly notice: number;
  /** The strength of the effect, if it has one, such as the extra delay of a slow node. */
  readonly amount?: number;
  /** The tick at which a recurring outage stops repeating. */
  readonly ends?: number;
  /**
   * Set for an outage that runs part of a rolling restart, which takes nodes down in `batches`, one after the other.
   * There may be more batches than a word has bits, so `step` outages take turns. For 5 batches and a `step` of 2:
   *
   *     first = 0:   [batch 0]         [batch 2]         [batch 4]
   *     first = 1:            [batch 1]         [batch 3]
   */
  readonly turns?: {
    readonly batches: number;
    readonly first: number;
    /** The number of outages that take turns, and so the distance from one batch of this outage to its next. */
    readonly step: number;
    /** For a restart by role: the nodes per batch. */
    readonly size?: number;
    /** For a restart by role: the index of the placeholder outage that stands for the whole restart. */
    readonly whole?: number;
  };
}

/** Nodes that may exit by themselves get this extra outage. It has no nodes at first, and marks each one that exits. */
const SELF_EXIT_OUTAGE: Omit<Outage, "effect"> = {
  from: { ms: 0 },
  until: null,
  every: null,
  notice: null,
  nodes: { kind: "range", first: 0, end: 0 },
  stateLost: false,
};

/**
 * The declared outages keep their indexes. After them come the outages that run rolling restarts, those that mark the
 * nodes of partitions by role, and SELF_EXIT_OUTAGE.
 * @throws InputError if there are too many outages
 */
export function planFaults(
  declared: Environment,
  { protocol, clock }: TrialSettings,
): {
  readonly outages: readonly PlannedOutage[];
  readonly partitions: readonly PlannedPartition[];
} {
  const outages = [
    ...declared.outages.map((each) =>
      each.batches === undefined ? planOutage(each, clock) : placeholderOf(each, clock),
    ),
    ...declared.outages.flatMap((each, index) =>
      each.batches === undefined ? [] : batchOutagesOf(each, index, clock),
    ),
  ];
  const partitions: PlannedPartition[] = [];
  for (const partition of declared.partitions) {
    const span = spanOf(partition, clock);
    // A partition by role has `holders`, which selects the nodes that have the role.
    if (partition.holders === undefined) partitions.push({ ...partition, ...span });
    else {
      partitions.push({ ...partition, ...span, outage: outages.length });
      outages.push(markerOfPartition(span, partition.holders));
    }
  }
  if (outages.length > OUTAGES_MAX) {
    throw new InputError(
      `environment.outages must contain at most ${OUTAGES_MAX} outages, got ${outages.length}: ` +
        "a rolling restart counts as 3 outages, plus 1 for each batch that its notice period spans",
    );
  }
  const nodesMayExit = protocol.mayEnd === true;
  if (nodesMayExit) {
    // When a TypeScript node exits, only its process ends and its machine stays up, which is a "kill".
    const effect = isTypeScriptNode(protocol.program) ? "kill" : "crash";
    outages.push(planOutage({ ...SELF_EXIT_OUTAGE, effect }, clock));
  }
  return { outages, partitions };
}

function planOutage(outage: Outage, clock: Clock): PlannedOutage {
  const { stateLost, diskLost, nodes, others, effect, tracked = false } = outage;
  const amount = APPLIED[effect].amount?.(outage, (time) => ticksOf(time, clock));
  return {
    ...spanOf(outage, clock),
    every: outage.every === null ? 0 : ticksOf(outage.every, clock),
    notice: outage.notice === null ? 0 : ticksOf(outage.notice, clock),
    stateLost,
    nodes,
    effect: effect === "kill" ? "crash" : effect,
    tracked,
    ...(diskLost && { diskLost }),
    ...(others && { others }),
    ...(effect === "kill" && { isKill: true }),
    ...(amount !== undefined && { amount }),
  };
}

/** An outage that stands for a whole rolling restart. It marks the restart's nodes, but never begins. */
function placeholderOf(restart: Outage, clock: Clock): PlannedOutage {
  return { ...planOutage(restart, clock), from: NEVER, until: NEVER, notice: 0 };
}

/** The outages that take turns running the batches of a rolling restart; see `PlannedOutage.turns`. */
function batchOutagesOf(restart: Outage, placeholderIndex: number, clock: Clock): PlannedOutage[] {
  const { batches = 1, batchSize: size } = restart;
  const firstBatch = planOutage(restart, clock);
  const batchTicks = Math.max(1, firstBatch.until - firstBatch.from);
  // One outage for the batch that is down, a spare one, and one for each batch that has been given notice.
  const step = 2 + Math.ceil(firstBatch.notice / batchTicks);
  return Array.from({ length: Math.min(step, batches, OUTAGES_MAX) }, (_, first) => ({
    ...firstBatch,
    from: firstBatch.from + first * batchTicks,
    until: firstBatch.from + (first + 1) * batchTicks,
    every: step * batchTicks,
    ends: firstBatch.from + batches * batchTicks,
    // Tracking the restart's nodes is left to the placeholder.
    tracked: false,
    turns: { batches, first, step, ...(size !== undefined && { size, whole: placeholderIndex }) },
  }));
}

/** An outage that only marks the nodes that a partition by role cuts off. */
function markerOfPartition(span: Span, nodes: Outage["nodes"]): PlannedOutage {
  return { ...span, nodes, effect: "cut", every: 0, notice: 0, stateLost: false, tracked: true };
}

function spanOf({ from, until }: Pick<Outage, "from" | "until">, clock: Clock): Span {
  return { from: ticksOf(from, clock), until: until === null ? NEVER : ticksOf(until, clock) };
}

/** A duration in whole ticks, at most NEVER. */
export function ticksOf(duration: Duration, clock: Clock): number {
  return Math.min(NEVER, Math.round(inTicks(duration, clock)));
}

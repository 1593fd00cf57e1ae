/** Partitions and outages with their times in ticks. */
import type { Outage, Partition } from "../../network/network.js";
import type { PlannedEffect } from "./effects.js";

export interface Span {
  /** Ticks [from, until). */
  readonly from: number;
  readonly until: number;
}

export interface PlannedPartition extends Span, Omit<Partition, "from" | "until"> {
  /** With a role: the outage whose bit marks the nodes. */
  readonly outage?: number;
}

export interface PlannedOutage
  extends Span, Pick<Outage, "stateLost" | "diskLost" | "nodes" | "tracked" | "others"> {
  readonly effect: PlannedEffect;
  /** A crash of the process alone. */
  readonly isKill?: true;
  /** Ticks from one beginning to the next; 0 = only once. */
  readonly every: number;
  /** Ticks before it begins in which its nodes know that they will leave. */
  readonly notice: number;
  /** How strong its effect is; see effects.ts. */
  readonly amount?: number;
  /** With `every`: from this tick on it does not begin again. */
  readonly ends?: number;
  /**
   * Set for an outage that runs part of a rolling restart: batch `first` of `batches`, and every
   * `step`-th one after it.
   */
  readonly turns?: {
    readonly batches: number;
    readonly first: number;
    readonly step: number;
    /** With a role: the nodes of a batch, and the index of the outage that represents all batches. */
    readonly size?: number;
    readonly whole?: number;
  };
}

/** Partitions and outages with their times in ticks. */
import type { Outage, Partition } from "../../network/network.js";
import type { PlannedEffect } from "./effects.js";

export interface Span {
  /** Ticks [from, until). */
  readonly from: number;
  readonly until: number;
}

export interface PlannedPartition extends Span, Omit<Partition, "from" | "until"> {
  /** For a partition by role, the index of the outage that marks its nodes. */
  readonly outage?: number;
}

export interface PlannedOutage
  extends Span, Pick<Outage, "stateLost" | "diskLost" | "nodes" | "tracked" | "others"> {
  readonly effect: PlannedEffect;
  /** Only the process crashes; its machine stays up. */
  readonly isKill?: true;
  /** Ticks from one beginning to the next; 0 = only once. */
  readonly every: number;
  /** How many ticks of advance notice the affected nodes receive. */
  readonly notice: number;
  /** How strong its effect is; see effects.ts. */
  readonly amount?: number;
  /** The tick at which a recurring outage stops repeating. */
  readonly ends?: number;
  /**
   * Set for an outage that runs part of a rolling restart: batch `first` of `batches`, and every
   * `step`-th one after it.
   */
  readonly turns?: {
    readonly batches: number;
    readonly first: number;
    readonly step: number;
    /** For a restart by role: the batch size, and the index of the outage that represents the whole restart. */
    readonly size?: number;
    readonly whole?: number;
  };
}

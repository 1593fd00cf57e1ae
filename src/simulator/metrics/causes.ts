/**
 * Counts the causes that a model reports for missing or late failovers, over all trials of a run.
 */
import type { Protocol } from "../../protocols/protocol.js";
import { mean } from "../../shared/statistics/sum.js";

export interface CountedCause {
  /** A clause without a full stop. */
  readonly text: string;
  readonly trials: number;
  /** The mean failover time in these trials, or null if no failover happened. */
  readonly lateMs: number | null;
}

interface Run {
  readonly protocol: Pick<Protocol, "measures"> | undefined;
  readonly nodes: number;
  readonly parameters: Readonly<Record<string, number>>;
}

interface Trial {
  readonly metrics: Readonly<Record<string, number | null>>;
}

/** Groups the trials by cause, most frequent first. */
export function causesOf(run: Run, trials: readonly Trial[]): CountedCause[] {
  const found = trials.flatMap(({ metrics }) => {
    const cause = run.protocol?.measures?.cause?.(metrics, run);
    return cause === undefined ? [] : [{ ...cause, ms: metrics[cause.late ?? ""] ?? 0 }];
  });
  return [...Map.groupBy(found, ({ text }) => text)]
    .map(([text, same]) => ({
      text,
      trials: same.length,
      lateMs: same[0]!.late === undefined ? null : mean(same, ({ ms }) => ms),
    }))
    .sort((a, b) => b.trials - a.trials);
}

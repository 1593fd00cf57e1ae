/** A figure of one node is that of a node that is up. The others would lower it by how much of the trial they miss. */
import { mean, sum } from "../../shared/statistics/sum.js";
import type { MeasuredRun } from "./common.js";
import type { MeasuredTrial } from "./measures.js";
import { withFaultsBefore } from "./totals.js";

/** For each point of the series, the share of the nodes that are up in the step that ends there. */
export function liveSharesOf(
  run: MeasuredRun,
  { time, measures }: MeasuredTrial["series"],
): number[] {
  const live = measures?.["live"];
  if (live === undefined) return time.map(() => 1);
  // A round clock counts the nodes after the faults of that instant, but point 0 always has all of them.
  const lag = run.clock.kind === "round" ? 1 : 0;
  const atStart = withFaultsBefore(run, Number.MIN_VALUE).network.environment?.outages ?? [];
  const first = atStart.length > 0 ? 1 : 0;
  return time.map((_, point) => live[Math.max(first, point - lag)]! / live[0]!);
}

/** The divisor of a rate between these points: the mean share over time. */
export function liveShareOver(
  [from, until]: readonly [number, number],
  shares: readonly number[],
): number {
  return mean(shares.slice(from + 1, until + 1));
}

/**
 * The divisor of a total: it then is the sum of each step's amount per node that was up in that step.
 * @param amountIn how much happens in the step that ends at this point
 */
export function liveShareDuring(
  shares: readonly number[],
  amountIn: (point: number) => number,
): number {
  if (shares.every((share) => share === 1)) return 1;
  const steps = shares.flatMap((share, point) =>
    point > 0 && share > 0 ? { share, amount: amountIn(point) } : [],
  );
  const total = sum(steps, ({ amount }) => amount);
  return total > 0 ? total / sum(steps, ({ amount, share }) => amount / share) : 1;
}

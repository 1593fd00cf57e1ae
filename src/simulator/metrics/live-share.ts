/** A figure of one node is that of a node that is up. The others would lower it by how much of the trial they miss. */
import { sum } from "../../shared/statistics/sum.js";
import type { MeasuredTrial } from "./measures.js";

/**
 * The mean share of the nodes that are up, while something happens. It is 1 if nothing does.
 * @param amountIn how much happens in the step that ends at this point of the series
 */
export function liveShareDuring(
  { measures }: MeasuredTrial["series"],
  amountIn: (point: number) => number,
): number {
  const [nodes, ...live] = measures?.["live"] ?? [];
  const steps = live.map((up, step) => ({ share: up! / nodes!, amount: amountIn(step + 1) }));
  const ofLive = sum(steps, ({ share, amount }) => share * amount);
  return ofLive > 0 ? ofLive / sum(steps, ({ amount }) => amount) : 1;
}

/** Invariants on the message and node counts of every trial. */
import type { TrialResult } from "../../../simulator/engine/trial-run.js";
import { numberInOwnUnit } from "../../../simulator/network/duration.js";
import type { Network } from "../../../simulator/network/network.js";
import type { Scenario } from "../../../simulator/scenario/scenario.js";

/** Whether a partition is active in this round. It may then hold back messages that were sent over a connection. */
export function isHolding(network: Network, round: number): boolean {
  // Round n lasts from time n to n + 1. `numberInOwnUnit` is a duration's number of rounds, and a null `until` means forever.
  return (network.environment?.partitions ?? []).some(
    ({ from, until }) =>
      round + 1 > numberInOwnUnit(from) && (until === null || round < numberInOwnUnit(until)),
  );
}

/** Describes the first invariant that a trial's counts violate, if any. */
export function brokenCounts(
  { clock, network, protocol }: Scenario,
  { series }: TrialResult,
): string | undefined {
  // A series has one count per step. On a round clock, a step is a round.
  const unbalancedStep = series.inFlight.findIndex((inFlight, step) => {
    // On a round clock all messages arrive within their round, unless a partition holds them.
    const mustAllHaveArrived = clock.kind === "round" && !isHolding(network, step);
    return mustAllHaveArrived ? inFlight !== 0 : inFlight < 0;
  });
  if (unbalancedStep >= 0)
    return `some sent messages were neither delivered nor counted as lost in round ${unbalancedStep + 1}`;
  const isPlainRumorWithoutFaults =
    network.environment === undefined && protocol.measures === undefined;
  if (!isPlainRumorWithoutFaults) return undefined;
  // Such a rumor never loses an informed node. It starts with one, the origin.
  const shrinkingStep = series.informed.findIndex(
    (count, step) => count < (series.informed[step - 1] ?? 1),
  );
  return shrinkingStep < 0
    ? undefined
    : `the number of informed nodes fell in round ${shrinkingStep + 1}`;
}

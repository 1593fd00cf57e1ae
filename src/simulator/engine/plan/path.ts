/** Chooses the engine path for a trial: the general "mailbox" path, or a fast path. All give the same result. */
import type { TrialSettings } from "../../scenario/scenario.js";
import { LATENCY_KINDS } from "../environment/delays.js";
import { isCalm, suitsBits, type EnvironmentPlan } from "../environment/environment.js";

export type Path = "bits" | "contacts" | "mailbox";

/**
 * A plain rumor, whose nodes call uniformly random peers, can run for whole blocks of nodes at once: on the "bits" path
 * with a round clock, and on the "contacts" path (assembly/runtime/rumor/contacts.ts) with an event clock. This is
 * possible only when no measure needs the sender of a message or the load of a node.
 */
export function pathOf(
  settings: TrialSettings,
  environment: EnvironmentPlan,
  latencyKind: number,
): Path {
  const { protocol, parameters, network, clock, observe } = settings;
  const isPlain =
    protocol.bitRounds !== undefined &&
    !observe &&
    network.selection === undefined &&
    (parameters.activeRounds ?? 0) === 0 &&
    (parameters.fanoutMean ?? 0) === 0;
  if (!isPlain) return "mailbox";
  if (clock.kind === "round") return suitsBits(environment, protocol) ? "bits" : "mailbox";
  if (network.topology.kind !== "complete" || network.zones !== undefined || !isCalm(environment))
    return "mailbox";
  const isSingleLosslessCall =
    (parameters.fanout ?? 1) === 1 && network.lossRatio === 0 && protocol.measures === undefined;
  const hasSimpleLatency =
    latencyKind === LATENCY_KINDS.constant || latencyKind === LATENCY_KINDS.quantiles;
  return isSingleLosslessCall && clock.timer === "periodic" && hasSimpleLatency
    ? "contacts"
    : "mailbox";
}

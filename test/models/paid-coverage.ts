/** A law of every model that spreads data: if no state is lost, "n nodes have it" needs n − 1 payloads of traffic. */
import type { TrialRecord } from "../../src/records/run/record.js";
import { workloadOf } from "../../src/simulator/metrics/answer.js";
import type { Scenario } from "../../src/simulator/scenario/scenario.js";

/** @returns the violation; undefined if the law holds, or does not apply */
export function unpaidCoverage(scenario: Scenario, trial: TrialRecord): string | undefined {
  const { protocol, network, nodes } = scenario;
  const { churn, outages = [] } = network.environment ?? {};
  const losesState =
    outages.some(({ stateLost, until }) => stateLost || until === null) ||
    churn?.stateLost === true ||
    (churn?.kind === "sessions" && churn.down === null);
  const payloadBytes = workloadOf(scenario)["bytes"];
  if (losesState || protocol.endless === true || payloadBytes === undefined) return undefined;
  const live = trial.series.measures?.["live"]?.at(-1) ?? nodes;
  const holders = Math.floor((trial.metrics["coverage"] ?? 0) * live);
  const bytes = trial.metrics["bytes"]!;
  return bytes >= (holders - 1) * payloadBytes
    ? undefined
    : `${protocol.id}: ${holders} nodes have ${payloadBytes} bytes after ${bytes} bytes of traffic`;
}

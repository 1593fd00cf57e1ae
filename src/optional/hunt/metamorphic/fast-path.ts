/**
 * Detects protocols that behave exactly like push, pull or push-pull, and so could declare `bitRounds` to run on the
 * engine's fast path, which stores only one "informed" bit per node.
 */
import type { Protocol } from "../../../protocols/protocol.js";
import { findProtocol } from "../../../protocols/registry.js";
import { isRumorModel } from "../../../protocols/shared/kinds.js";
import type { TrialResult } from "../../../simulator/engine/trial-run.js";
import { scenarioOf } from "../../../simulator/scenario/resolve.js";
import type { Scenario } from "../../../simulator/scenario/scenario.js";
import { unlessRefused } from "./surroundings.js";

const RUMORS = ["push", "pull", "push-pull"];
const NODES = 500;

/** @returns the built-in protocol with the same counts in a test trial, unless this one already has a fast path */
export async function fasterBuiltIn(
  protocol: Protocol,
  run: (scenario: Scenario) => Promise<TrialResult>,
): Promise<Protocol | undefined> {
  const { bitRounds, clocks } = protocol;
  const isCandidate = bitRounds === undefined && isRumorModel(protocol);
  if (!isCandidate || !clocks.includes("round")) return undefined;
  const countsOf = async (id: string): Promise<string> => {
    const settings = { protocol: id, nodes: NODES, seed: 1, stop: { maxRounds: 40 } };
    const { series } = await run(await scenarioOf(settings));
    return JSON.stringify([series.informed, series.sent, series.requests].map((each) => [...each]));
  };
  const protocolCounts = await unlessRefused(() => countsOf(protocol.id));
  for (const id of RUMORS) if ((await countsOf(id)) === protocolCounts) return findProtocol(id);
  return undefined;
}

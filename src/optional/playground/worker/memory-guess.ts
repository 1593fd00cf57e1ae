/** Estimates a large run's memory use without building its network. */
import { withValues, type Command } from "../../../report/playground/address.js";
import { InputError } from "../../../shared/errors.js";
import { planTrial } from "../../../simulator/engine/plan/plan.js";
import { csrBytes } from "../../../simulator/network/csr.js";
import type { Scenario } from "../../../simulator/scenario/scenario.js";
import { FAULT_FLAGS } from "../../../simulator/settings/faults.js";
import { readCommand } from "./read.js";

/** Node counts to sample. Using two separates the per-node cost from the fixed overhead, which with cities still grows below them. */
const SAMPLES = [4000, 8000] as const;

/** The memory of a trial, and of the graph that is copied into it. */
export function bytesOf(scenario: Scenario): number {
  const { topology } = scenario.network;
  const graph =
    topology.kind === "graph" ? csrBytes(topology.nodes, topology.csr.targets.length) : 0;
  return planTrial(scenario).memoryBytes + graph;
}

/**
 * Plans the same run at two small sizes and extrapolates linearly.
 * @returns undefined if the run cannot be made that small
 */
export async function guessBytes(command: Command, nodes: number): Promise<number | undefined> {
  // A fault may name a node that a small network does not have.
  const withoutFaults = FAULT_FLAGS.reduce((each, name) => withValues(each, name, []), command);
  const bytesAt = async (size: number): Promise<number> => {
    const { resolved } = await readCommand(withValues(withoutFaults, "nodes", [String(size)]));
    return bytesOf({ ...(await resolved.build()), workers: 1, observe: true });
  };
  try {
    const [small, large] = SAMPLES;
    const smallBytes = await bytesAt(small);
    const largeBytes = await bytesAt(large);
    return largeBytes + ((largeBytes - smallBytes) * (nodes - large)) / (large - small);
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}

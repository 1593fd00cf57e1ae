/** Runs trials in the caller's own thread: one worker, either backend, no pool. */
import type { Backend } from "../../kernels/backend/backend.js";
import { isOfTrial } from "../network/graphs.js";
import { resetControl } from "./control.js";
import { pickOrigin } from "./environment/origin.js";
import type { Prepared } from "./plan/prepare.js";
import { executeTrial } from "./trial.js";
import type { TrialResult, TrialTask } from "./trial-run.js";

/** A trial's memory, laid out by the plan, with the network written into it. */
export interface InlineSetup extends Prepared {
  readonly backend: Backend;
}

/**
 * Runs one trial on the network that is already in the setup's memory.
 * @param overrides values for the task, such as its origin, clock or per-round digests
 */
export function runInline(
  { settings, plan, backend, memory }: InlineSetup,
  seed: number,
  overrides: Partial<Omit<TrialTask, "plan" | "seed" | "worker">> = {},
): TrialResult {
  // Some networks draw a new graph for each seed. This function does not draw it.
  const hasGraphForSeed = isOfTrial(settings.network, seed);
  if (!hasGraphForSeed) {
    throw new Error(`hearsay bug: seed ${seed} has its own graph, so it needs prepareGraph`);
  }
  resetControl(memory.buffer, plan.fields.control!.at);
  const task: TrialTask = {
    plan,
    seed,
    worker: 0,
    digestEachRound: false,
    now: () => 0,
    ...pickOrigin(settings.network, seed),
    ...overrides,
  };
  return executeTrial(task, settings.protocol, backend, memory);
}

/** A stored case on each backend. */
import { watchedBackend } from "../../src/kernels/backend/ts.js";
import { compileWasm, wasmBackend } from "../../src/kernels/backend/wasm.js";
import { prepareTrial } from "../../src/simulator/engine/plan/prepare.js";
import type { Scenario } from "../../src/simulator/scenario/scenario.js";
import { MessageSum, outcomeOf } from "./run-case.js";

const release = compileWasm();

export async function runWatched(
  settings: Scenario,
): Promise<{ outcome: string; messages: string }> {
  const { plan, memory } = prepareTrial(settings);
  const { backend, bundle } = await watchedBackend(memory);
  const messages = new MessageSum(memory);
  bundle.listen(messages);
  const outcome = outcomeOf({ settings, plan, memory, backend }, settings.seed);
  return { outcome, messages: messages.toString() };
}

/** @param isUsed true: another trial uses the memory first, which must not change the result */
export function runOnWasm(settings: Scenario, isUsed: boolean): string {
  const { plan, memory } = prepareTrial(settings);
  const stage = { settings, plan, memory, backend: wasmBackend(release, memory) };
  // On the same graph, because another one would clear the memory.
  const { graphs: _, ...network } = settings.network;
  if (isUsed) outcomeOf({ ...stage, settings: { ...settings, network } }, settings.seed + 1);
  return outcomeOf(stage, settings.seed);
}

/** Trials of a scenario as `hearsay run` resolves it, run in this thread. */
import type { TrialRecord } from "../src/records/run/record.js";
import { compileWasm, wasmBackend } from "../src/kernels/backend/wasm.js";
import { runInline, type InlineSetup } from "../src/simulator/engine/inline.js";
import { prepareGraph, prepareTrial } from "../src/simulator/engine/plan/prepare.js";
import { trialRecord } from "../src/runs/trial-record.js";
import type { SettingsLayer } from "../src/simulator/scenario/layer.js";
import { resolveScenario } from "../src/simulator/scenario/resolve.js";
import type { Scenario } from "../src/simulator/scenario/scenario.js";

export type Settings = SettingsLayer["settings"];

const module = compileWasm();

export function layerOf(settings: Settings): SettingsLayer {
  return { settings, label: (field) => field };
}

export function scenarioOf(settings: Settings): Promise<Scenario> {
  return resolveScenario([layerOf(settings)]).build();
}

export function stageOf(settings: Scenario): InlineSetup {
  const { plan, memory } = prepareTrial(settings);
  return { settings, plan, memory, backend: wasmBackend(module, memory) };
}

/** Trials on the seeds from 1 on. */
export async function trialsOf(settings: Settings, count = 1): Promise<TrialRecord[]> {
  const scenario = await scenarioOf(settings);
  let stage = stageOf(scenario);
  return Array.from({ length: count }, (_, trial) => {
    const prepared = prepareGraph(stage, trial + 1);
    const isSame = prepared.memory === stage.memory;
    stage = { ...prepared, backend: isSame ? stage.backend : wasmBackend(module, prepared.memory) };
    return trialRecord(scenario, runInline(stage, trial + 1));
  });
}

/** A measure of each trial; NaN where a trial lacks it. */
export async function valuesOf(measure: string, settings: Settings, count = 1): Promise<number[]> {
  return (await trialsOf(settings, count)).map(({ metrics }) => metrics[measure] ?? NaN);
}

export function meanOf(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}

/** Runs and sweeps as documents, with real trials in this thread on the WebAssembly backend. */
import { buildTasks, sweepOf } from "../../src/cli/run/sweep/tasks.js";
import { recordSchema, type RunRecord, type TrialRecord } from "../../src/records/run/record.js";
import {
  sweepRecordSchema,
  type SweepRecord,
  type SweptRun,
} from "../../src/records/sweep/record.js";
import { upgradeSweep } from "../../src/records/upgrade/sweep.js";
import { upgradeRun } from "../../src/records/upgrade/run.js";
import type { ReportContent } from "../../src/report/content.js";
import { runContent } from "../../src/report/documents/run/document.js";
import { sweepContent } from "../../src/report/documents/sweep/document.js";
import { compileWasm, wasmBackend } from "../../src/kernels/backend/wasm.js";
import { runInline } from "../../src/simulator/engine/inline.js";
import {
  prepareGraph,
  prepareTrial,
  withCapacity,
} from "../../src/simulator/engine/plan/prepare.js";
import { goalResults } from "../../src/runs/goals.js";
import { measureTexts, scenarioRecord } from "../../src/runs/run-scenario.js";
import { sweepRecord } from "../../src/runs/sweeps/sweep-record.js";
import { sweptRun } from "../../src/runs/sweeps/sweep.js";
import { summariesOf, trialRecord } from "../../src/runs/trial-record.js";
import type { SettingsLayer } from "../../src/simulator/scenario/layer.js";
import { resolveScenario } from "../../src/simulator/scenario/resolve.js";
import type { Scenario } from "../../src/simulator/scenario/scenario.js";
import { makeRecord } from "../report/fixture.js";

export type Settings = SettingsLayer["settings"];

const module = compileWasm();
const blank = makeRecord({ name: "push", mode: "push", nodes: 2, trials: 1, observe: false });
const layerOf = (settings: Settings): SettingsLayer => ({
  settings: { trials: 2, observe: false, ...settings },
  label: (field) => field,
});

function trialsOf(scenario: Scenario): Promise<TrialRecord[]> {
  return withCapacity((capacity) => {
    let prepared = prepareTrial({ ...scenario, capacity });
    const trials = Array.from({ length: scenario.trials }, (_, trial) => {
      const seed = scenario.seed + trial;
      prepared = prepareGraph(prepared, seed);
      const backend = wasmBackend(module, prepared.memory);
      return trialRecord(scenario, runInline({ ...prepared, backend }, seed));
    });
    return Promise.resolve(trials);
  });
}

export const scenarioOf = (settings: Settings) => resolveScenario([layerOf(settings)]).build();

export const recordOf = async (settings: Settings) => recordOfScenario(await scenarioOf(settings));

export async function recordOfScenario(scenario: Scenario): Promise<RunRecord> {
  const trials = await trialsOf(scenario);
  const values: Record<string, number | null>[] = trials.map(({ metrics, rounds }) => ({
    ...metrics,
    rounds,
  }));
  const summaryOf = summariesOf(scenario, trials);
  const summary = Object.fromEntries(
    Object.keys(values[0]!).map((name) => [
      name,
      summaryOf(
        name,
        values.map((each) => each[name] ?? null),
      ),
    ]),
  );
  return upgradeRun(
    recordSchema.parse({
      ...blank,
      scenario: scenarioRecord(scenario),
      ...measureTexts(scenario),
      arms: [{ ...blank.arms[0]!, trials, summary }],
      agreement: { digestsEqual: null },
      comparison: { speedup: null },
      goals: goalResults(scenario, trials),
    }),
  );
}

export async function sweepRecordOf(...scenarios: readonly Settings[]): Promise<SweepRecord> {
  const suite = { name: "sweep", title: "Sweep", scenarios: scenarios.map(layerOf) };
  const { ranges, variants } = sweepOf(suite, { settings: {}, label: (field) => field })!;
  const tasks = await buildTasks(variants, "");
  const runs = new Map<string, SweptRun>();
  for (const task of tasks) runs.set(task.key, sweptRun(task, await trialsOf(task.scenario), 0));
  const { environment } = blank;
  return upgradeSweep(
    sweepRecordSchema.parse(
      sweepRecord({ title: suite.title, command: "", environment, ranges, tasks, runs }),
    ),
  );
}

export async function runOf(...scenarios: readonly Settings[]): Promise<ReportContent> {
  return runContent(await Promise.all(scenarios.map(recordOf)));
}

export async function sweptOf(...scenarios: readonly Settings[]): Promise<ReportContent> {
  return sweepContent([await sweepRecordOf(...scenarios)]);
}

export const plain = (text: string): string => text.replaceAll("\u00a0", " ");

/**
 * `hearsay run --profile`. When a record is complete, its seeds run again in new threads, under the profiler. So no
 * time in the record, and no ratio or goal, can come from a profiled trial.
 */
import { join } from "node:path";
import { storeProfile } from "../../harness/measures/profile/files.js";
import { callTree, selfShares, type SelfShare } from "../../harness/measures/profile/stacks.js";
import { trialProfile } from "../../harness/measures/profile/trial.js";
import { isTypeScriptNode } from "../../protocols/shared/kinds.js";
import type { RunRecord, RunVariant } from "../../records/run/record.js";
import { printable } from "../../report/escape.js";
import type { Scenario } from "../../simulator/scenario/scenario.js";
import type { Watched } from "../frame/context.js";
import { sampleScenario } from "./sample-scenario.js";

/** Functions kept per trial: enough for a report's top rows to be exact after merging all trials. */
const FUNCTIONS_MAX = 40;

/** Adds a profile to each backend of the record. If one cannot be taken, a note says why. */
export async function withProfiles(
  record: RunRecord,
  scenario: Scenario,
  out: string,
  { progress, signal }: Watched,
): Promise<RunRecord> {
  if (record.status !== "complete") return record;
  const folder = join(out, `${record.scenario.name}-${record.id}-profiles`);
  const arms = [...record.arms];
  for (const [at, variant] of record.arms.entries()) {
    progress.step(`profiling ${variant.backend}`, at, arms.length);
    try {
      arms[at] = await withProfile(variant, scenario, folder, signal);
    } catch (error) {
      if (signal.aborted) break;
      progress.note(printable(`${scenario.name} has no profile: ${(error as Error).message}`));
    }
  }
  return { ...record, arms };
}

async function withProfile(
  variant: RunVariant,
  scenario: Scenario,
  folder: string,
  signal: AbortSignal,
): Promise<RunVariant> {
  const { backend, trials } = variant;
  // A model does much the same for every seed. Nodes may not, and each of their trials has a profile in the record.
  const hasNodes = isTypeScriptNode(scenario.protocol.program);
  const seeds = trials.slice(0, hasNodes ? undefined : 1).map(({ seed }) => seed);
  const sampled = await sampleScenario(scenario, backend, seeds, signal);
  const { threads, functions, files, sampleCount } = storeProfile(
    trialProfile(sampled),
    folder,
    // Nodes run the same code on both backends.
    hasNodes ? "nodes" : backend,
  );
  const ofSeeds = hasNodes ? sampled.map((each) => selfShares(each.flat())) : [functions];
  return {
    ...variant,
    trials: trials.map((trial, at) =>
      at < ofSeeds.length ? { ...trial, profile: storedFunctions(ofSeeds[at]!) } : trial,
    ),
    profile: {
      of: hasNodes ? "trial" : "rounds",
      files: [...files],
      sampleCount: hasNodes ? sampled.flat(2).length : sampleCount,
      calls: callTree(threads),
    },
  };
}

function storedFunctions(functions: readonly SelfShare[]) {
  return functions.slice(0, FUNCTIONS_MAX).map(({ name, file, line, wasmIndex, share }) => ({
    name: name || "(anonymous)",
    place: line === null ? file : `${file}:${line}`,
    share,
    ...(wasmIndex !== undefined && { wasmIndex }),
  }));
}

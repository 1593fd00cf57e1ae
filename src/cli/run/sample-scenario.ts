/** Runs trials of a scenario under the profiler, for `run --profile` and `bench overview --profile`. */
import { join } from "node:path";
import { BuildSources } from "../../harness/measures/profile/build-sources.js";
import { sampleTrials, type Sampled } from "../../harness/measures/profile/trial.js";
import { isTypeScriptNode } from "../../protocols/shared/kinds.js";
import { packageRoot } from "../../shared/artifacts.js";
import { collectGarbage } from "../../shared/free-memory.js";
import { USUAL_WARM_UP } from "../../shared/statistics/steady.js";
import { compileForProfile } from "../../simulator/compile/folder.js";
import { usefulWorkers } from "../../simulator/engine/plan/prepare.js";
import { sourceFolderOf } from "../../runs/own-protocol.js";
import { TrialExecutor } from "../../runs/trials.js";
import type { BackendName, Scenario } from "../../simulator/scenario/scenario.js";
import { WorkerPool } from "../../workers/pool.js";

/** A built-in model's loops are optimised within its first rounds, so a trial of this length needs no other warm-up. */
const LONG_MODEL_TRIAL_MS = 2000;

/** Runs the seeds under the profiler, in threads of their own. */
export async function sampleScenario(
  scenario: Scenario,
  backend: BackendName,
  seeds: readonly number[],
  signal: AbortSignal,
): Promise<Sampled[]> {
  const folder = sourceFolderOf(scenario.protocol);
  const needsModule = folder !== undefined && backend === "wasm";
  const protocol = needsModule
    ? await compileForProfile(scenario.protocol, folder)
    : scenario.protocol;
  const isBuiltIn = folder === undefined && protocol.program === undefined;
  const sources = new BuildSources({
    root: packageRoot,
    folder,
    kernelFiles: [scenario.filterFile, scenario.samplerFile].filter((file) => file !== undefined),
    module: needsModule ? join(protocol.built!, "hearsay.wasm") : undefined,
    model: isBuiltIn ? protocol.id : undefined,
  });
  const nodes = isTypeScriptNode(protocol.program)
    ? await import("../../optional/own-code/cli/node-frames.js")
    : undefined;
  const workers = usefulWorkers({ ...scenario, observe: false });
  // Frees the memory of earlier trials, which may take gigabytes.
  collectGarbage();
  await using pool = new WorkerPool(workers);
  const executor = new TrialExecutor({ ...scenario, protocol }, pool, {
    workers,
    ignoresResults: true,
  });
  const sampled = await sampleTrials(
    seeds.map((seed) => () => executor.runTrial(backend, seed, () => undefined, signal)),
    (frame) => nodes?.locateInNodes(protocol.program!, frame) ?? sources.locate(frame),
    // V8 optimises by calls, not by time. Until it has, the TypeScript backend's hashes take most of a round.
    backend === "ts" && nodes === undefined ? USUAL_WARM_UP.blocksMin : 1,
    isBuiltIn ? LONG_MODEL_TRIAL_MS : undefined,
  );
  return nodes === undefined ? sampled : sampled.map(nodes.withNodesOnly);
}

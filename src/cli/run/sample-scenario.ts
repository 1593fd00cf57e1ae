/** Runs trials of a scenario under the profiler, for `run --profile` and `bench overview --profile`. */
import { dirname, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { BuildSources, type Frame, type Locate } from "../../gate/profile/build-sources.js";
import { sampleTrials, type Sampled } from "../../gate/profile/trial.js";
import type { NodeBundle } from "../../protocols/program.js";
import { packageRoot } from "../../shared/artifacts.js";
import { compileForProfile } from "../../simulator/compile/folder.js";
import { usefulWorkers } from "../../simulator/engine/plan/prepare.js";
import { BUNDLE_URL, GENERATED, placeIn } from "../../simulator/nodes/stack.js";
import { isBundle } from "../../simulator/programs/interface.js";
import { collectGarbage } from "../../simulator/programs/memory-limit.js";
import { sourceFolderOf } from "../../simulator/run/own-protocol.js";
import { TrialExecutor } from "../../simulator/run/trials.js";
import type { BackendName, Scenario } from "../../simulator/scenario/scenario.js";
import { WorkerPool } from "../../simulator/workers/pool.js";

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
    model: isBuiltIn ? protocol.id : undefined,
  });
  const workers = usefulWorkers({ ...scenario, observe: false });
  // Frees the memory of earlier trials, which may take gigabytes.
  collectGarbage();
  const pool = new WorkerPool(workers);
  try {
    const executor = new TrialExecutor({ ...scenario, protocol }, pool, {
      workers,
      ignoresResults: true,
    });
    const sampled = await sampleTrials(
      seeds.map((seed) => () => executor.runTrial(backend, seed, () => undefined, signal)),
      (frame) =>
        frame.url === BUNDLE_URL ? locateInNodes(scenario, frame) : sources.locate(frame),
    );
    return bundleOf(scenario) === undefined ? sampled : sampled.map(withNodesOnly);
  } finally {
    await pool.close();
  }
}

function bundleOf({ protocol: { program } }: Scenario): NodeBundle | undefined {
  return program !== undefined && isBundle(program.module) ? program.module : undefined;
}

/** A frame of the nodes' own code. */
type NodeFrame = Frame & { readonly isOfNodes?: true };

const label = (name: string): Frame => ({ name, file: "", line: null, url: "" });
/** Stands for code that the bundler has generated. */
const LOADING = label("(loading of modules)");
const SIMULATOR = label("(simulator)");

function locateInNodes(scenario: Scenario, frame: Parameters<Locate>[0]): NodeFrame {
  // `placeIn` counts from 1, but V8 from 0.
  const place = placeIn(bundleOf(scenario)!, frame.lineNumber + 1, frame.columnNumber + 1);
  const [, file, line] = /^(.*):(\d+):\d+$/.exec(place ?? "") ?? [];
  if (file === undefined || GENERATED.test(file)) return LOADING;
  const url = pathToFileURL(resolve(dirname(scenario.protocol.program!.file), file)).href;
  return { name: frame.functionName, file, line: Number(line), url, isOfNodes: true };
}

/** Keeps the phase and the nodes' functions on each stack. Their time then includes the built-ins that they call. */
function withNodesOnly(sampled: Sampled): Sampled {
  const shorten = ([phase, ...frames]: readonly NodeFrame[]): Frame[] => {
    const own = frames.filter(({ isOfNodes }) => isOfNodes);
    const other = frames.find((frame) => frame === LOADING || frame.name === "(garbage collector)");
    return [phase!, ...(own.length > 0 ? own : [other ?? SIMULATOR])];
  };
  return sampled.map((samples) =>
    samples.map(({ frames, weight }) => ({ frames: shorten(frames), weight })),
  );
}

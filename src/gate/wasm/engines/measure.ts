/** Measures one function in several engines. In each round every engine gets a new process, which gives one sample. */
import type { EngineRow, FunctionInEngines } from "../../../records/wasm/record.js";
import { withOriginalPaths } from "../../copies/origins.js";
import { childSeed } from "../../timing/random.js";
import type { FunctionSources } from "../messages.js";
import { meanRatio, sampled } from "../sampled.js";
import { bundleFunction, neededOfNode } from "./bundle.js";
import { isBrowser, type Engine } from "./find.js";
import type { Outcome } from "./messages.js";
import { runInEngine } from "./process.js";

export interface EnginesPlan {
  readonly engines: readonly Engine[];
  readonly rounds: number;
  readonly seed: number;
  readonly signal: AbortSignal;
  /** Called for each engine in each round. */
  onStep(name: string): void;
}

/** One engine's outcome in each round so far, and the bundle that its rounds share. */
interface Runs {
  readonly engine: Engine;
  readonly outcomes: Outcome[];
  bundle?: Promise<string>;
}

const REASON_CHARS_MAX = 400;

export async function measureInEngines(
  sources: FunctionSources,
  plan: EnginesPlan,
): Promise<FunctionInEngines> {
  const { name, unit, sizes } = sources;
  const { rounds, seed, signal } = plan;
  const runsByEngine = plan.engines.map((engine): Runs => ({ engine, outcomes: [] }));
  for (let round = 1; round <= rounds; round++) {
    // Only the first round compares the results of WASM and TypeScript for all inputs.
    const job = { seed: childSeed(seed, `engines ${round}`), comparesAll: round === 1 };
    for (const runs of runsByEngine) {
      if (signal.aborted) break;
      const { engine, outcomes } = runs;
      plan.onStep(`${name} in ${engine.label}, round ${round} of ${rounds}`);
      const hasFailedBefore = outcomes.some(({ status }) => status !== "timed");
      if (hasFailedBefore) continue;
      runs.bundle ??= bundleFunction(sources, engine.engine);
      const outcome = await runs.bundle.then(
        (bundle) => runInEngine(engine, bundle, job, { signal, cwd: sources.cwd }),
        ({ message }: Error): Outcome => ({ status: "failed", reason: message }),
      );
      if (!signal.aborted) outcomes.push(outcome);
    }
  }
  const rows = runsByEngine
    .filter(({ outcomes }) => outcomes.length > 0)
    .map((runs) => rowOf(runs, sizes, seed));
  return { name, unit, sizes: [...sizes], rows };
}

function rowOf(runs: Runs, sizes: readonly number[], seed: number): EngineRow {
  const { engine, version, label } = runs.engine;
  const rowWithoutResults = { engine, version, label, inputs: 0, points: [] };
  const failure = runs.outcomes.find((outcome) => outcome.status !== "timed");
  if (failure !== undefined) {
    const missingNodeApi =
      isBrowser(engine) && failure.status === "failed" && neededOfNode(failure.reason);
    if (missingNodeApi)
      return { ...rowWithoutResults, status: "skipped", reason: `it needs ${missingNodeApi}` };
    const reason = withOriginalPaths(failure.reason).split("\n")[0]!.slice(0, REASON_CHARS_MAX);
    return { ...rowWithoutResults, status: failure.status, reason };
  }
  const timed = runs.outcomes.filter((outcome) => outcome.status === "timed");
  const points = sizes.flatMap((size) => {
    const samples = timed.flatMap(({ times }) => times.filter((each) => each.size === size));
    if (samples.length === 0) return [];
    const valuesOf = (field: "wasmNs" | "tsNs" | "tsOverWasm"): number[] =>
      samples.map((each) => each[field]);
    return {
      size,
      wasm: sampled(valuesOf("wasmNs"), seed, `${label} ${size} wasm`),
      ts: sampled(valuesOf("tsNs"), seed, `${label} ${size} ts`),
      tsOverWasm: meanRatio(valuesOf("tsOverWasm").map(Math.log)),
    };
  });
  return { ...rowWithoutResults, status: "timed", inputs: timed[0]!.inputs, points };
}

/**
 * Measures functions in several engines. In each round every engine gets a new process, which gives one sample of each
 * function. They share it, because a browser takes longer to start than to measure one.
 */
import type { EngineRow, FunctionInEngines } from "../../../records/wasm/record.js";
import { terminalOnly } from "../../../shared/terminal-only.js";
import { shownMessage } from "../../sides/copies/origins.js";
import { childSeed, shuffled, uniform } from "../../verdicts/random.js";
import type { FunctionSources } from "../../tasks/wasm/messages.js";
import { meanRatio, sampled } from "../sampled.js";
import { bundleFunction, neededOfNode } from "./bundle.js";
import { isBrowser, type Engine } from "./find.js";
import type { Job, Outcome } from "./messages.js";
import { runInEngine } from "./process.js";

export interface EnginesPlan {
  readonly engines: readonly Engine[];
  readonly rounds: number;
  readonly seed: number;
  readonly signal: AbortSignal;
  /** Called for each engine in each round. */
  onStep(name: string): void;
}

/** One function in one engine: its outcome in each round so far, and the bundle that its rounds share. */
interface Runs {
  readonly sources: FunctionSources;
  readonly outcomes: Outcome[];
  bundle?: string;
}

const REASON_CHARS_MAX = 600;

/** @param functions must all have the same working directory */
export async function measureInEngines(
  functions: readonly FunctionSources[],
  plan: EnginesPlan,
): Promise<FunctionInEngines[]> {
  const { engines, rounds, seed, signal } = plan;
  const runsByEngine = engines.map(() =>
    functions.map((sources): Runs => ({ sources, outcomes: [] })),
  );
  const topic = functions.length === 1 ? functions[0]!.name : "the kernels";
  for (let round = 1; round <= rounds; round++) {
    // Only the first round compares the results of WASM and TypeScript for all inputs.
    const job = { seed: childSeed(seed, `engines ${round}`), comparesAll: round === 1 };
    for (const [at, engine] of engines.entries()) {
      if (signal.aborted) break;
      plan.onStep(`${topic} in ${engine.label}, round ${round} of ${rounds}`);
      await runRound(engine, runsByEngine[at]!, job, signal);
    }
  }
  return functions.map(({ name, unit, sizes }, index) => {
    const rows = engines.flatMap((engine, at) => {
      const { outcomes } = runsByEngine[at]![index]!;
      return outcomes.length === 0 ? [] : rowOf(engine, outcomes, sizes, seed);
    });
    return { name, unit, sizes: [...sizes], rows };
  });
}

/** Adds an outcome to each function that has not failed in this engine before. */
async function runRound(
  engine: Engine,
  all: readonly Runs[],
  job: Job,
  signal: AbortSignal,
): Promise<void> {
  const hasNotFailed = ({ outcomes }: Runs): boolean =>
    outcomes.every(({ status }) => status === "timed");
  for (const runs of all.filter(hasNotFailed)) {
    try {
      runs.bundle ??= await bundleFunction(runs.sources, engine.engine);
    } catch (error) {
      runs.outcomes.push({ status: "failed", reason: (error as Error).message });
    }
  }
  // Earlier functions affect how code is optimised. A random order makes the confidence interval cover that.
  const due = shuffled(all.filter(hasNotFailed), uniform(job.seed));
  if (due.length === 0) return;
  const files = Object.fromEntries(due.map(({ bundle }, at) => [`bundle${at}.mjs`, bundle!]));
  const work = { bundles: Object.keys(files), job };
  const outcomes = await runInEngine(engine, files, work, { signal, cwd: due[0]!.sources.cwd });
  if (!signal.aborted) due.forEach((runs, at) => runs.outcomes.push(outcomes[at]!));
}

/** Sums up an engine's outcomes. Each of their `times` is one sample. */
export function rowOf(
  { engine, version, label }: Engine,
  outcomes: readonly Outcome[],
  sizes: readonly number[],
  seed: number,
): EngineRow {
  const rowWithoutResults = { engine, version, label, inputs: 0, points: [] };
  const failure = outcomes.find((outcome) => outcome.status !== "timed");
  if (failure !== undefined) {
    const missingNodeApi =
      isBrowser(engine) && failure.status === "failed" && neededOfNode(failure.reason);
    if (missingNodeApi)
      return { ...rowWithoutResults, status: "skipped", reason: `it needs ${missingNodeApi}` };
    const reason = shownMessage(failure.reason).split("\n")[0]!.slice(0, REASON_CHARS_MAX);
    return {
      ...rowWithoutResults,
      status: failure.status,
      reason: failure.status === "failed" ? terminalOnly(reason) : reason,
    };
  }
  const timed = outcomes.filter((outcome) => outcome.status === "timed");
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

/**
 * Loads a variant (one timed function of a benchmark) in a child process. It may come from one of hearsay's kernels, a
 * canary (a noise check), a WASM node program, or a user's suite.
 */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { TaskFacts } from "../../records/timing/task-facts.js";
import { artifact } from "../../shared/artifacts.js";
import type { TimedVariant } from "../timing/block-timer.js";
import { canaries } from "../timing/canaries.js";
import { isProgram, type VariantSource, type SuiteLoader } from "./messages.js";
import type { SideResults } from "../suites/difference.js";
import { prepareTask } from "../suites/task.js";

/** The part of a benchmark's declaration that is used here. bench/kernels/bench.ts has the full type. */
interface DeclaredVariant extends TimedVariant {
  readonly name: string;
  /** Describes the result of the first call. */
  digest?(): string;
  /** Describes the state behind that result. */
  state?(): string;
  /** Returns an error message if the result is wrong. */
  check?(): string | undefined;
  dispose?(): unknown;
}
interface DeclaredBench {
  readonly id: string;
  readonly headlineSize: number;
  readonly sizes: readonly number[];
  /** `only`: the variant that will run. The benchmark may omit the others. */
  prepare(size: number, only?: string): Promise<{ readonly arms: readonly DeclaredVariant[] }>;
}

export interface OpenVariant extends Pick<DeclaredBench, "sizes" | "headlineSize"> {
  /** The variant, which has run once. */
  readonly variant: DeclaredVariant;
  readonly size: number;
  /** The same variant at another size. */
  at(size: number): Promise<DeclaredVariant>;
  /** Set only for a task of a user's suite. */
  readonly task?: { readonly facts: TaskFacts; readonly results: SideResults };
  /** Runs the benchmark's cleanup. */
  close(): Promise<void>;
}

/**
 * Loads the variant that `source` names. The variants of a user's suite are called tasks. A process can open only one
 * of them in this way, because the file runs once; use `walkSuite` to visit all of them.
 * @param compares whether to call the task many times, and keep the digest of each result
 * @returns null when the source has no such variant
 */
export async function openVariant(
  source: VariantSource,
  loader: SuiteLoader,
  compares = false,
  loadDeclared = loadBenches,
): Promise<OpenVariant | null> {
  const { root, suite } = source;
  const isSuiteTask = root !== null && typeof suite === "string" && !isProgram(suite);
  if (isSuiteTask) {
    return openTask({ ...source, root, suite }, loader, compares);
  }
  const bench = (await loadDeclared(source)).find(({ id }) => id === source.bench);
  if (bench === undefined) return null;
  const { sizes, headlineSize } = bench;
  const size = source.smallest ? sizes[0]! : headlineSize;
  const variant = await loadVariant(bench, source.variant, size);
  if (variant === undefined) return null;
  const at = async (otherSize: number): Promise<DeclaredVariant> =>
    (await loadVariant(bench, source.variant, otherSize))!;
  return {
    variant,
    size,
    sizes,
    headlineSize,
    at,
    close: async () => void (await variant.dispose?.()),
  };
}

async function openTask(
  source: VariantSource & { readonly root: string; readonly suite: string },
  loader: SuiteLoader,
  compares: boolean,
): Promise<OpenVariant | null> {
  const batch = await (await import("../suites/file.js")).openBatch(source, loader);
  if (batch === null) return null;
  const task = batch.tasks.find(({ name }) => name === source.variant)!;
  const variant = await prepareTask(task, compares).catch(async (error: unknown) => {
    await batch.close();
    throw error;
  });
  const facts: TaskFacts = {
    file: source.suite,
    loader: typeof loader.vite === "string" ? "vite" : "node",
    group: [...batch.path],
    name: variant.name,
    notes: batch.notes(),
    returnsNothing: variant.returnsNothing,
    isEmpty: false,
    ...(variant.isTimedAlone && { isTimedAlone: true }),
    rare: null,
    ...variant.amounts,
    nodeEnv: process.env["NODE_ENV"] ?? null,
  };
  return {
    variant,
    // A task has no size parameter, so it gets the single size 1.
    size: 1,
    sizes: [1],
    headlineSize: 1,
    at: () => Promise.resolve(variant),
    task: { facts, results: variant.results },
    close: () => variant.dispose().finally(() => batch.close()),
  };
}

async function loadVariant(
  bench: DeclaredBench,
  name: string,
  size: number,
): Promise<DeclaredVariant | undefined> {
  const found = (await bench.prepare(size, name)).arms.find((one) => one.name === name);
  // `check` and `digest` need a first call. A variant with its own loop is not called here.
  if (found?.loop === undefined) found?.run();
  const problem = found?.check?.();
  if (problem !== undefined) throw new Error(problem);
  return found;
}

async function loadBenches({
  root,
  suite,
  bench,
}: VariantSource): Promise<readonly DeclaredBench[]> {
  if (root === null) return canaries; // A canary belongs to no checkout.
  if (suite === null) return []; // This side lacks the file.
  if (suite !== undefined) {
    // The file is a node program, because `openVariant` has handled suites.
    const url = pathToFileURL(artifact("measure", "program.js")).href;
    const { messageBench } = (await import(url)) as {
      messageBench: (id: string, root: string, file: string) => DeclaredBench;
    };
    return [messageBench(bench, root, suite)];
  }
  const url = pathToFileURL(join(root, "dist", "bench", "kernels.js")).href;
  return ((await import(url)) as { kernelBenches: readonly DeclaredBench[] }).kernelBenches;
}

/**
 * Loads a variant in a child process. It may come from one of hearsay's kernels, a canary, a WASM node program, or a
 * suite.
 */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { TaskFacts } from "../../../records/timing/task-facts.js";
import { artifact } from "../../../shared/artifacts.js";
import { loaderWarnings } from "../../../shared/loader/warnings.js";
import type { TimedVariant } from "../timer/block-timer.js";
import { canaries } from "../timer/canaries.js";
import { isProgram, type VariantSource, type SuiteLoader } from "./messages.js";
import { endQuickStart } from "./quick-start.js";
import type { SideResults } from "../suites/difference.js";
import { prepareTask } from "../suites/task.js";
import { warmUpAsAsked } from "../suites/warm-up.js";

/** The part of a benchmark's declaration that is used here. bench/kernels/bench.ts has the full type. */
interface DeclaredVariant extends TimedVariant {
  readonly name: string;
  /** A short text, such as a hash, that identifies the result of the first call. Base and head must agree on it. */
  digest?(): string;
  /** The same for the state that the call has left in memory. */
  state?(): string;
  /** Returns an error message if the result is wrong. */
  check?(): string | undefined;
  dispose?(): unknown;
  /** The calls that a task asks for as a warm-up. */
  readonly warmUpCalls?: number;
  readonly operations?: (() => number) | undefined;
}
interface DeclaredBench {
  readonly id: string;
  /** The input size at which the benchmark is normally timed. */
  readonly headlineSize: number;
  /** All input sizes, smallest first. */
  readonly sizes: readonly number[];
  /**
   * Builds the variants (`arms`) for one input size.
   * @param only the variant that will run. The benchmark may omit the others.
   */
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
 * Loads the variant that `source` names. A process can open only one task in this way, because a suite runs only once;
 * use `walkSuite` to visit all of its tasks.
 * @param comparesMany whether a task keeps the results of many calls, not only the first, to compare base and head
 * @param loadDeclared loads the benchmarks of a source that is not a suite
 * @returns null when the source has no such variant
 */
export async function openVariant(
  source: VariantSource,
  loader: SuiteLoader,
  comparesMany = false,
  loadDeclared = loadBenches,
): Promise<OpenVariant | null> {
  const { root, suite } = source;
  const isSuiteTask = root !== null && typeof suite === "string" && !isProgram(suite);
  if (isSuiteTask) {
    return openTask({ ...source, root, suite }, loader, comparesMany);
  }
  endQuickStart();
  const bench = (await loadDeclared(source)).find(({ id }) => id === source.bench);
  if (bench === undefined) return null;
  const { sizes, headlineSize } = bench;
  const size = source.smallest ? sizes[0]! : (source.size ?? headlineSize);
  const variant = await prepareVariant(bench, source.variant, size);
  if (variant === undefined) return null;
  const at = async (otherSize: number): Promise<DeclaredVariant> =>
    (await prepareVariant(bench, source.variant, otherSize))!;
  return {
    variant,
    size,
    sizes,
    headlineSize,
    at,
    close: async () => void (await variant.dispose?.()),
  };
}

/** Runs the suite until it is about to time the batch of tasks that contains this one, and pauses it there. */
async function openTask(
  source: VariantSource & { readonly root: string; readonly suite: string },
  loader: SuiteLoader,
  comparesMany: boolean,
): Promise<OpenVariant | null> {
  const { openBatch } = await import("../suites/file.js");
  const batch = await openBatch(source, loader);
  if (batch === null) return null;
  const task = batch.tasks.find(({ name }) => name === source.variant)!;
  const variant = await prepareTask(task, comparesMany).catch(async (error: unknown) => {
    await batch.close();
    throw error;
  });
  const warmUpNotes = source.warmsUp === true ? await warmUpAsAsked(variant) : [];
  // The facts are stored with the task's times. `isEmpty` and `rare` are only known after timing, so they get defaults.
  // `amounts` has the items and bytes that one call processes, if the task declares them.
  const facts: TaskFacts = {
    file: source.suite,
    loader: typeof loader.vite === "string" ? "vite" : "node",
    group: [...batch.path],
    name: variant.name,
    notes: [...batch.notes(), ...warmUpNotes, ...loaderWarnings],
    returnsNothing: variant.returnsNothing,
    isEmpty: false,
    ...(variant.isTimedAlone && { isTimedAlone: true }),
    ...(variant.costMs !== undefined && { reportsTime: true }),
    rare: null,
    ...variant.amounts,
    ...(loader.hidesNodeEnv !== true && { nodeEnv: process.env["NODE_ENV"] ?? null }),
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

async function prepareVariant(
  bench: DeclaredBench,
  name: string,
  size: number,
): Promise<DeclaredVariant | undefined> {
  const { arms: variants } = await bench.prepare(size, name);
  const variant = variants.find((one) => one.name === name);
  if (variant === undefined) return undefined;
  // `check` and `digest` need a first call. A variant that brings its own timing loop is not called here.
  if (variant.loop === undefined) variant.run();
  const problem = variant.check?.();
  if (problem !== undefined) throw new Error(problem);
  return variant;
}

/** The benchmarks of any source other than a suite. */
async function loadBenches(source: VariantSource): Promise<readonly DeclaredBench[]> {
  const { root, suite: file, bench } = source;
  // A canary belongs to no checkout.
  if (root === null) return canaries;
  // A null file means that this side lacks the benchmark. No file at all means one of hearsay's kernels.
  if (file === null) return [];
  if (file === undefined) return loadKernelBenches(root);
  return [await loadProgramBench(bench, root, file)];
}

async function loadKernelBenches(root: string): Promise<readonly DeclaredBench[]> {
  const url = pathToFileURL(join(root, "dist", "bench", "kernels.js")).href;
  return ((await import(url)) as { kernelBenches: readonly DeclaredBench[] }).kernelBenches;
}

/** The benchmark that hearsay generates for the WASM node program in `file`. */
async function loadProgramBench(id: string, root: string, file: string): Promise<DeclaredBench> {
  const url = pathToFileURL(artifact("measure", "program.js")).href;
  const { messageBench } = (await import(url)) as {
    messageBench: (id: string, root: string, file: string) => DeclaredBench;
  };
  return messageBench(id, root, file);
}

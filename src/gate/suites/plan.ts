/** Limits for timing a user's benchmark tasks, and the rules that pair the tasks and give them ids. */
import { posix } from "node:path";

/** Number of rounds with new processes. It is enough for an estimate; a gate needs 8 or more. */
export const ROUNDS = 5;
/** Maximum number of quads (four timed blocks, ABBA or BAAB) per round, or of passes over the tasks of one process. */
export const QUADS = 20;
/** Time limit of the passes in one process. */
export const PASSES_MS_MAX = 1000;

export interface OneProcessPlan {
  readonly seed: number;
  /** The maximum number of passes over all tasks. */
  readonly quads: number;
  /** Time limit of the passes. The minimum number always runs. */
  readonly msMax: number;
}

/** @param head the task that is compared with `base`, or `base` itself */
export function pairId(bench: string, base: string, head: string): string {
  return base === head ? `${bench}/${base}` : `${bench}/${head}-over-${base}`;
}

/** Each task is compared with the first. A single task is compared with itself, which shows its noise. */
export function pairsOfTasks(
  names: readonly string[],
): readonly (readonly [base: string, head: string])[] {
  const [first, ...others] = names;
  if (first === undefined) return [];
  return (others.length === 0 ? [first] : others).map((other) => [first, other]);
}

/** The names of a file that compares WASM with TypeScript; see wasm/inputs.ts. */
export const WASM_INPUTS = ["ts", "mts", "js", "mjs"].map((end) => `wasm-inputs.${end}`);

export function isWasmInputs(suite: string): boolean {
  return WASM_INPUTS.includes(posix.basename(suite));
}

/**
 * The id of a benchmark, such as "bench/parse/long lines" for bench/parse.bench.js.
 * @param path names of tests or of the Bench, outermost first
 */
export function benchId(suite: string, path: readonly string[]): string {
  const stem = isWasmInputs(suite) && suite.includes("/") ? posix.dirname(suite) : suite;
  return [stem.replace(/(\.(bench|benchmark))?\.[cm]?[jt]sx?$/, ""), ...path].join("/");
}

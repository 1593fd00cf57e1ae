/**
 * Limits for timing a user's benchmarks, and the rules that pair their tasks and give them ids. The file also
 * recognises one special kind of suite by its name, wasm-inputs.
 */
import { posix } from "node:path";

/** Number of rounds with new processes. It is enough for an estimate; a gate needs 8 or more. */
export const ROUNDS = 5;
/**
 * Maximum number of quads per pair of tasks and round. A quad is four timed blocks of calls, in the order ABBA or BAAB.
 */
export const QUADS = 20;
/** Tasks that share one process are timed in "passes" such as ABCCBA. This is their time limit, per task. */
export const PASSES_MS_MAX = 1000;

export interface OneProcessPlan {
  readonly seed: number;
  /** The maximum number of quads per pair of tasks. Each pass gives every pair one, so it also limits the passes. */
  readonly quads: number;
  /** Time limit of the passes. A minimum number of passes runs even if it takes longer. */
  readonly msMax: number;
}

/** The id of a comparison of two tasks, such as "sort/radix-over-quick", or "sort/quick" for a task against itself. */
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

/** The file names of a special suite, which gives one function in TypeScript and in WASM, and inputs for both. */
export const WASM_INPUTS = ["ts", "mts", "js", "mjs"].map((end) => `wasm-inputs.${end}`);

export function isWasmInputs(suite: string): boolean {
  return WASM_INPUTS.includes(posix.basename(suite));
}

/**
 * The id of a benchmark, such as "bench/parse/long lines" for "long lines" in bench/parse.bench.js.
 * @param path the names of the benchmark and the groups around it, outermost first
 */
export function benchId(suite: string, path: readonly string[]): string {
  // All wasm-inputs files have the same name, so the folder identifies them: "hash" for hash/wasm-inputs.ts.
  const isNamedByFolder = isWasmInputs(suite) && suite.includes("/");
  const location = isNamedByFolder ? posix.dirname(suite) : suite;
  const withoutEnding = location.replace(/(\.(bench|benchmark))?\.[cm]?[jt]sx?$/, "");
  return [withoutEnding, ...path].join("/");
}

/**
 * What precedes the "@" of a URL, and its parameter `password`. A password may contain "/" and "@". But in
 * "http://host:4873/@scope/a" and "file:///app/node_modules/@scope/a", that sign belongs to the path.
 */
const LOGIN = /(?<=:\/\/)(?:[^\s"/:[]*:(?!\d+\/)[^\s"]*|[^\s"/]+)(?=@)|(?<=[?&]password=)[^\s"&]+/g;

/** The name of a task or a group goes to records and comments, and may be made from a database's address. */
export const withoutLogin = (name: string): string => name.replaceAll(LOGIN, "…");

/** One value for each side of a comparison. */
export type Sides<T> = Readonly<Record<"base" | "head", T>>;

/** Whether a name contains one of the values of --only. Without that flag, every name is selected. */
export function isSelected(name: string, only: readonly string[] | undefined): boolean {
  return only?.some((part) => name.includes(part)) ?? true;
}

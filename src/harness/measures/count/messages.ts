/**
 * The requests to a counting process (../counter.ts), and its replies. Each request concerns one variant. The process calls
 * the variant repeatedly and counts its work.
 */
import type { VariantSource, SuiteLoader } from "../../tasks/processes/messages.js";
import type { UsageRequest } from "../usage/messages.js";
import { sum } from "../../../shared/statistics/sum.js";
import type { UsedFiles } from "../../sides/changes/log.js";

/** Turns off V8's optimising compilers, because V8 does not count the calls of an inlined function. */
export const COUNT_FLAGS: readonly string[] = ["--no-opt", "--no-maglev", "--no-flush-bytecode"];

export interface SourceLocation {
  /** The function's name; "" if it has none. */
  readonly name: string;
  /** The path relative to the repository's root. It is the source file if a source map names one. */
  readonly file: string;
  /** The line number, starting at 1, or null if unknown. */
  readonly line: number | null;
}

/** The work of one function, in steps. A step is one executed JavaScript token or WebAssembly instruction. */
export interface FunctionCount extends SourceLocation {
  /** Tells apart functions with the same file, line and name, within one commit. */
  readonly offset: number;
  /** Digest of its code, without comments, layout and names of variables. */
  readonly code: string;
  readonly steps: number;
  /** How many of the function's tokens never ran. Always 0 for WebAssembly. */
  readonly skipped: number;
  /** Those of them in branches that only throw. */
  readonly skippedThrows?: number;
  /** Set if it has `??=` or `||=`. V8 counts their right side even when it does not run. */
  readonly assignsLazily?: true;
}

export interface Counts extends UsedFiles {
  readonly functions: readonly FunctionCount[];
}

export interface CountRequest {
  readonly ask: "count";
  readonly source: VariantSource;
  /** How long to count: for a number of calls, or for about a total number of steps. `ms` limits the CPU time. */
  readonly extent: ({ readonly calls: number } | { readonly steps: number }) & {
    readonly ms?: number;
  };
  /** Set to leave out the first calls, which may fill a cache. */
  readonly isWarm?: true;
}

/**
 * `ask` says what to do with the variant that `source` names:
 * - "count": count its steps.
 * - "usage": measure its memory use and load time.
 * - "built-ins": count its calls of built-in functions.
 * - "results": collect the results of its calls, so that the two sides can be compared.
 * - "check": look for signs that its calls do not measure what they seem to, and collect the results of `calls`.
 * - "in-order": describe the warm calls of its file's tasks, each after calls of all earlier ones.
 * - "alone": describe its warm calls in the state in which it is timed.
 * - "try": run it once, to learn whether the side has it and whether it works there.
 * - "profile": record a CPU profile.
 */
export type VariantRequest =
  | CountRequest
  | UsageRequest
  | { readonly ask: "built-ins"; readonly source: VariantSource; readonly calls: number }
  | { readonly ask: "results"; readonly source: VariantSource; readonly calls: number }
  | { readonly ask: "check"; readonly source: VariantSource; readonly calls: number }
  | { readonly ask: "in-order"; readonly source: VariantSource; readonly wanted: readonly string[] }
  | { readonly ask: "alone"; readonly source: VariantSource; readonly calls: number }
  | { readonly ask: "try"; readonly source: VariantSource }
  | { readonly ask: "profile"; readonly source: VariantSource; readonly repository: string };

/** A request as the child receives it. `isAlone` means that no other variant follows in this process. */
export type OpenRequest = VariantRequest & {
  readonly loader: SuiteLoader;
  readonly isAlone: boolean;
};
export type ChildRequest = OpenRequest | { readonly ask: "close" };

export interface VariantReply {
  /** The error message, if the request failed. */
  readonly failure?: string;
  /** The result otherwise. Null if the side does not declare the variant. */
  readonly value?: unknown;
}

/** Functions that a timing would miss, because it covers only warmed-up calls, and only until they return. */
export interface Outside {
  /** Functions that ran only during loading or in the first half of the calls. */
  readonly first: readonly FunctionCount[];
  /** Functions that did most of their work after the calls had returned. */
  readonly after: readonly FunctionCount[];
}

/** The result of a "count" request: one side of a row in the report. Its steps are the total of all calls. */
export interface RowCounts extends Counts {
  readonly outside?: Outside;
  /** The project's named functions that ran while its file was loaded, and the functions of its hooks. */
  readonly inSetUp?: readonly FunctionCount[];
  readonly calls: number;
  /** The mean number of operations of a call, by default 1. */
  readonly operations?: number;
  /** The calls that the benchmark asks for as a warm-up, or 0. */
  readonly warmUpCalls?: number;
  /** The input size at which the benchmark ran. */
  readonly size: number;
  /** A digest of the variant's result, to compare with the other side's. Null if the variant provides none. */
  readonly digest: string | null;
}

/** What a task does in two batches of calls after a warm-up. */
export interface WarmCalls {
  /** The size of a batch. */
  readonly calls: number;
  /** The steps per call, in the batch with fewer and in that with more. */
  readonly stepsMin: number;
  readonly stepsMax: number;
  /** Whether some result was neither empty nor false. */
  readonly findsSomething: boolean;
}

/** Identifies a task within its file. */
export function taskKey({ bench, variant }: Pick<VariantSource, "bench" | "variant">): string {
  return JSON.stringify([bench, variant]);
}

export function stepsOf({ functions }: Pick<Counts, "functions">): number {
  return sum(functions, ({ steps }) => steps);
}

/** Equal for the same function in all threads and processes of one commit. */
export function functionKey({ file, line, offset, name, code }: FunctionCount): string {
  return `${file}:${line}:${offset}:${name}:${code}`;
}

/** Adds the counts of several threads or periods. Of a function's `skipped` sizes, the smallest is kept. */
export function sumCounts(parts: readonly Counts[]): Counts {
  const functions = new Map<string, FunctionCount>();
  for (const count of parts.flatMap((part) => part.functions)) {
    const earlier = functions.get(functionKey(count));
    const leastSkipped = earlier !== undefined && earlier.skipped < count.skipped ? earlier : count;
    functions.set(functionKey(count), {
      ...leastSkipped,
      steps: (earlier?.steps ?? 0) + count.steps,
    });
  }
  const fileDigests = parts.flatMap((part) => part.files);
  const distinctFileDigests = new Map(fileDigests.map((pair) => [pair.join(), pair]));
  return {
    functions: [...functions.values()],
    files: [...distinctFileDigests.values()],
    imports: [...new Set(parts.flatMap(({ imports = [] }) => imports))],
    unseen: parts.find(({ unseen }) => unseen !== null)?.unseen ?? null,
    uncounted: parts.find(({ uncounted }) => uncounted !== null)?.uncounted ?? null,
  };
}

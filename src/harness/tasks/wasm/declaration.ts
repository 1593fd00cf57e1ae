/** Types for a user's wasm-inputs.ts, and for the glue code that calls its function. */

export type TimedBackend = "wasm" | "ts";

/** A function whose calls are measured. */
export type Work = (...args: unknown[]) => unknown;

/** The exports of a wasm-inputs.ts (docs/your-function.md), and three fields at the end that hearsay adds. */
export interface WasmInputs {
  /** The name under which the function is exported. */
  readonly name: string | Readonly<Record<TimedBackend, string>>;
  /** Where each backend's function is: a relative path, a package name, or the function itself. */
  readonly ts: string | Work;
  readonly wasm: string | Work;
  /** The input sizes to measure, and what they count, such as "items". */
  readonly sizes: readonly number[];
  readonly unit: string;
  /** Makes the arguments of one call, deterministically. */
  readonly input: (size: number, seed: number) => unknown[];
  /** Picks the part of a call's outcome that must be equal on both backends, such as a rounded number. */
  readonly digest?: (result: unknown, args: unknown[]) => unknown;
  readonly imports?: WebAssembly.Imports;
  /** Extra flags for the AssemblyScript compiler. */
  readonly ascFlags?: readonly string[] | undefined;
  /** The name of a WASM export to run and time after each call, such as "__collect". */
  readonly afterCall?: string | undefined;
  /** Whether arguments and results stay in the module's memory, instead of being copied for each call. */
  readonly resident?: boolean | undefined;
  /** How many items and bytes one call processes, for the throughput table. */
  readonly items?: (size: number) => number;
  readonly bytes?: (size: number) => number;

  /** The path of the wasm-inputs.ts. */
  readonly file: string;
  /** Imports that file, and the files that it names. */
  readonly importFile: (file: string) => Promise<unknown>;
  /** AssemblyScript to compile with the user's file, in an experiment that explains the speed (`--why`). */
  readonly addedSource?: string | undefined;
}

export function nameOf({ name }: WasmInputs, backend: TimedBackend): string {
  return typeof name === "string" ? name : name[backend];
}

/** The name suffix of an optional WASM export that is a line-by-line port of the TypeScript function. */
export const PLAIN_ENDING = "Plain";

/** The code that passes JavaScript values to a function, by copying them into the module's memory if necessary. */
export interface Glue {
  /** Calls the function, detects which arguments it changed, and copies those back. */
  readonly checked: Work;
  /**
   * The function for timed calls. It copies back only the arguments that a checked call has changed.
   * @param sample the arguments of one call
   */
  timed(sample: readonly unknown[]): Work;
  /** Prepares calls that copy nothing. Absent for third-party glue, which cannot do that. */
  resident?(sample: readonly unknown[]): Resident;
  /** Whether hearsay has copied a changed argument back, which the glue from the user's compiler does not do. */
  addsCopyBack?(): boolean;
}

/** A way to call the function without copying: its arguments stay in the module's memory between calls. */
interface Resident {
  /** Takes what `place` returns. Its result stays in the module. */
  readonly call: Work;
  /**
   * Copies arguments into the module's memory.
   * @param old the previous result for the same arguments, whose memory is freed or reused
   * @returns the numbers and addresses to pass to `call`
   */
  place(args: readonly unknown[], old?: readonly unknown[]): unknown[];
}

/** @throws Error for glue that is not hearsay's */
export function residentOf(glue: Glue, sample: readonly unknown[]): Resident {
  if (glue.resident !== undefined) return glue.resident(sample);
  throw new Error('"resident" requires AssemblyScript, or a function that takes addresses');
}

/** For a function that needs no glue, or brings its own. */
export function withoutGlue(work: Work): Glue {
  return { checked: work, timed: () => work };
}

/** Whether an argument must be copied into linear memory instead of being passed directly. */
export function needsCopy(arg: unknown): boolean {
  return !/number|bigint|boolean/.test(typeof arg);
}

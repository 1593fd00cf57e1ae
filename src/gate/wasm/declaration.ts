/** Types for a user's wasm-inputs.ts, and for the glue code that calls its function. */

export type TimedBackend = "wasm" | "ts";

export type Work = (...args: unknown[]) => unknown;

/** The exports of the file. docs/wasm.md describes them. */
export interface WasmInputs {
  readonly file: string;
  readonly importFile: (file: string) => Promise<unknown>;
  readonly name: string | Readonly<Record<TimedBackend, string>>;
  readonly ts: string | Work;
  readonly wasm: string | Work;
  readonly sizes: readonly number[];
  readonly unit: string;
  readonly input: (size: number, seed: number) => unknown[];
  readonly digest?: (result: unknown, args: unknown[]) => unknown;
  readonly imports?: WebAssembly.Imports;
  readonly ascFlags?: readonly string[] | undefined;
  readonly afterCall?: string | undefined;
  readonly resident?: boolean | undefined;
  readonly items?: (size: number) => number;
  readonly bytes?: (size: number) => number;
  /** Not an export: AssemblyScript that a variant of `--why` compiles with the user's file. */
  readonly addedSource?: string | undefined;
}

export function nameOf({ name }: WasmInputs, variant: TimedBackend): string {
  return typeof name === "string" ? name : name[variant];
}

/** The name suffix of an optional WASM export that is a line-by-line port of the TypeScript function. */
export const PLAIN_ENDING = "Plain";

/** The code between a caller in JavaScript and a function. */
export interface Glue {
  /** Calls the function, detects which arguments it changed, and copies those back. */
  readonly checked: Work;
  /**
   * The function for timed calls. It copies back only the arguments that a checked call has changed.
   * @param sample the arguments of one call
   */
  timed(sample: readonly unknown[]): Work;
  /** Absent for third-party glue, which cannot keep arguments in the module's memory between calls. */
  resident?(sample: readonly unknown[]): Resident;
  /** Whether hearsay has copied an argument back that the compiler's own bindings would not. */
  addsCopyBack?(): boolean;
}

/** A way to call the function without copying: its arguments stay in the module's memory between calls. */
interface Resident {
  /** Takes what `place` returns. Its result stays in the module. */
  readonly call: Work;
  /**
   * Copies arguments into the module's memory.
   * @param old the previous result for the same arguments, whose memory is freed or reused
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

/** What a file wasm-inputs.ts declares. */
import type { TimedBackend } from "./messages.js";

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
  readonly ascFlags?: readonly string[];
}

export function nameOf({ name }: WasmInputs, variant: TimedBackend): string {
  return typeof name === "string" ? name : name[variant];
}

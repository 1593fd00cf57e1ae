/**
 * Reads a wasm-inputs.ts. Each size becomes a benchmark with the tasks "ts" and "wasm", so any command that runs suites
 * can time it.
 */
import type { Batch } from "../suites/collector.js";
import type { SuiteTask } from "../suites/task.js";
import {
  callText,
  comparedInputs,
  cycleThroughInputs,
  prepareCalls,
  resultOf,
  type Subject,
} from "./calls.js";
import type { TimedBackend, WasmInputs } from "./declaration.js";
import { allowFileFetch } from "./file-fetch.js";
import { allowBundlerEntries, inputsImports, notingImports } from "./packages.js";
import { findSide } from "./side.js";
import { checkSettings, inputsOfVariant } from "./changes.js";

const SIZES_MAX = 32;

/** @throws Error that names the export that is missing or wrong */
export async function readInputs(
  file: string,
  importFile: WasmInputs["importFile"],
): Promise<WasmInputs> {
  allowFileFetch();
  allowBundlerEntries();
  const exported = (await notingImports(inputsImports, () =>
    importFile(file),
  )) as Partial<WasmInputs>;
  checkRequiredExports(exported);
  checkOptionalExports(exported);
  // Rejects exports that are valid on their own, but cannot be used together.
  checkSettings(exported);
  const sizes = [...new Set(exported.sizes)].sort((a, b) => a - b);
  return { unit: "items", ...(exported as Omit<WasmInputs, "unit">), file, importFile, sizes };
}

function demand(isRight: boolean, what: string): void {
  if (!isRight) throw new Error(`it must export ${what}`);
}

function checkRequiredExports(exported: Partial<WasmInputs>): void {
  for (const backend of ["ts", "wasm"] as const) {
    demand(
      ["string", "function"].includes(typeof exported[backend]),
      `${backend}: the path of a file, or a function`,
    );
  }
  const { name, sizes } = exported;
  const names = typeof name === "object" ? [name?.ts, name?.wasm] : [name];
  demand(
    names.every((one) => typeof one === "string" && one !== ""),
    "name: the name of the function",
  );
  demand(
    typeof exported.input === "function",
    "input(size, seed), which returns the arguments of a call",
  );
  const isListOfValidLength = Array.isArray(sizes) && sizes.length > 0 && sizes.length <= SIZES_MAX;
  demand(
    isListOfValidLength && sizes.every((size) => Number.isSafeInteger(size) && size >= 0),
    `sizes: 1 to ${SIZES_MAX} whole numbers`,
  );
}

function checkOptionalExports(exported: Partial<WasmInputs>): void {
  const optional = (key: keyof WasmInputs, type: string, what: string): void =>
    demand([type, "undefined"].includes(typeof exported[key]), `${key} as ${what}, or omit it`);
  optional("afterCall", "string", "the name of a function");
  optional("resident", "boolean", "true or false");
  optional("items", "function", "a function of the size");
  optional("bytes", "function", "a function of the size");
  const { ascFlags = [] } = exported;
  demand(
    Array.isArray(ascFlags) && ascFlags.every((flag) => typeof flag === "string"),
    "ascFlags as a list of strings, or omit it",
  );
}

/**
 * Declares one benchmark (a `Batch`) per size, with the tasks "ts" and "wasm".
 * @param wanted the name of the requested task. It may name a variant of the WASM side, such as "wasm+unchecked", which
 * is built with changed settings. That variant then becomes a third task.
 */
export function batchesOf(inputs: WasmInputs, wanted = ""): Batch[] {
  const variant = inputsOfVariant(inputs, wanted);
  return inputs.sizes.map((size) => ({
    path: [String(size)],
    tasks: [
      taskOf(inputs, "ts", size),
      taskOf(inputs, "wasm", size),
      ...(variant === null ? [] : [{ ...taskOf(variant, "wasm", size), name: wanted }]),
    ],
  }));
}

/**
 * The task that calls one backend's function at one size. The harness first runs its `compare`, which collects results
 * to check against the other backend. Then it runs `start`, which returns the function to time.
 */
export function taskOf(inputs: WasmInputs, backend: TimedBackend, size: number): SuiteTask {
  const load = async (): Promise<Subject> => {
    // A side is one backend's function, with the glue code that passes arguments to it.
    const side = await findSide(inputs, backend).load();
    return { inputs, backend, size, side };
  };
  const compare: SuiteTask["compare"] = async (results, comparesMany) => {
    const subject = await load();
    // `describeCall` names the arguments if a result differs. It counts calls from 0, but inputs are numbered from 1.
    results.describeCall = (callIndex) => Promise.resolve(callText(subject, callIndex + 1));
    for (const inputNumber of comparedInputs(comparesMany))
      results.add(await resultOf(subject, inputNumber));
  };
  const start: SuiteTask["start"] = async () => {
    const subject = await load();
    return cycleThroughInputs(subject, await prepareCalls(subject));
  };
  // `run` is a placeholder. `start` supplies the real one, after it has loaded the side.
  return { name: backend, run: () => undefined, options: {}, compare, start };
}

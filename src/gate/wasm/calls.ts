/** Calls the WASM or TypeScript version of a user's function with generated inputs, to compare results and to time it. */
import { isDeepStrictEqual, types } from "node:util";
import { inspection } from "../processes/inspection.js";
import { previewOf } from "../suites/difference.js";
import { shapeOf, weightOf } from "../suites/shape.js";
import type { SuiteTask } from "../suites/task.js";
import {
  nameOf,
  residentOf,
  type TimedBackend,
  type WasmInputs,
  type Work,
} from "./declaration.js";
import type { Loaded } from "./open-side.js";

/** The number of inputs for each size. */
const INPUTS = 64;
/** Slow functions are compared for fewer inputs. */
const COMPARED = { least: 4, msMax: 10_000 };
/** Timed calls cycle through the inputs. Large inputs get a shorter cycle, so that cache misses do not dominate. */
const CYCLE = { least: 2, bytesMax: 2 ** 22 };
/** The time for the calls that show whether a function writes to its arguments. */
const PROBE_MS_MAX = 100;

/**
 * The seed of an input, counted from 1. Seeds lie far apart below 2^31: simple generators begin with nearly the same
 * values for the seeds 1, 2, 3.
 */
function seedOf(inputNumber: number): number {
  return Math.imul(inputNumber, 0x9e3779b1) >>> 1;
}

/**
 * Makes the same arguments twice.
 * @throws Error when `input` is not deterministic
 */
export function argumentsTwice(
  inputs: WasmInputs,
  size: number,
  inputNumber: number,
): [unknown[], unknown[]] {
  const args = argumentsOf(inputs, size, inputNumber);
  const again = argumentsOf(inputs, size, inputNumber);
  if (isDeepStrictEqual(args, again)) return [args, again];
  throw new Error(
    `input(${size}, ${seedOf(inputNumber)}) returns different values each time: derive them from the seed`,
  );
}

export function argumentsOf({ input }: WasmInputs, size: number, inputNumber: number): unknown[] {
  const seed = seedOf(inputNumber);
  let args: unknown;
  try {
    args = input(size, seed);
  } catch (error) {
    throw new Error(`input(${size}, ${seed}) fails: ${(error as Error).message}`, { cause: error });
  }
  if (Array.isArray(args)) return args;
  throw new Error(`input(${size}, ${seed}) must return a list of arguments, such as [bytes]`);
}

/** One side of the comparison (the WASM or the TypeScript version), at one input size. */
export interface Subject {
  readonly inputs: WasmInputs;
  readonly backend: TimedBackend;
  readonly size: number;
  readonly side: Loaded;
}

/** "count([3, 1, … 64 items]) with input(64, 2)". */
export function callText({ inputs, backend, size }: Subject, inputNumber: number): string {
  const args = argumentsOf(inputs, size, inputNumber).map(previewOf).join(", ");
  return `${nameOf(inputs, backend)}(${args}) from input(${size}, ${seedOf(inputNumber)})`;
}

function callError(subject: Subject, inputNumber: number, error: unknown): Error {
  const verb = error instanceof WebAssembly.RuntimeError ? "traps" : "fails";
  const reason = String((error as Error | null)?.message ?? error);
  return new Error(`${subject.backend} ${verb} in ${callText(subject, inputNumber)}: ${reason}`, {
    cause: error,
  });
}

/**
 * Calls the function with a new input.
 * @returns the `result`, the `args` after the call and an untouched copy (`before`). The list `changed` has the
 * arguments that the function wrote to, and null for the others. The flag `changes` is true if it wrote to any.
 */
async function callWith(subject: Subject, inputNumber: number) {
  const { inputs, size, side } = subject;
  const [args, before] = argumentsTwice(inputs, size, inputNumber);
  try {
    const result: unknown = await side.checked(...args);
    side.after?.();
    const changed = args.map((arg, at) => (isDeepStrictEqual(arg, before[at]) ? null : arg));
    return { result, args, before, changed, changes: changed.some((arg) => arg !== null) };
  } catch (error) {
    throw callError(subject, inputNumber, error);
  }
}

/** The numbers of the inputs whose results are compared, counted from 1. */
export function* comparedInputs(comparesMany: boolean): Generator<number> {
  const start = performance.now();
  for (let inputNumber = 1; inputNumber <= (comparesMany ? INPUTS : 1); inputNumber++) {
    if (inputNumber > COMPARED.least && performance.now() - start > COMPARED.msMax) return;
    yield inputNumber;
  }
}

/** Makes one call, and returns the part of its outcome that both sides must share. */
export async function resultOf(subject: Subject, inputNumber: number): Promise<unknown> {
  const { digest } = subject.inputs;
  const { result, args, changed, changes } = await callWith(subject, inputNumber);
  if (digest !== undefined) return digest(result, args);
  // WebAssembly has no booleans. A function without a result, or with a count, puts its output into its arguments.
  const value = typeof result === "boolean" ? Number(result) : (result ?? null);
  const returnsNothingOrCount = value === null || typeof value === "number";
  const outputIsInArguments = changes && returnsNothingOrCount;
  return outputIsInArguments ? { returned: value, changedArguments: changed } : value;
}

/**
 * Prepares the inputs of the timed calls. It calls the function a varying number of times, so compare the results of a
 * stateful function first.
 */
export async function prepareCalls(subject: Subject): Promise<PreparedCalls> {
  const { inputs, size } = subject;
  const cycle: unknown[][] = [];
  let bytes = 0;
  let changes = false;
  const begin = performance.now();
  while (cycle.length < CYCLE.least || (cycle.length < INPUTS && bytes < CYCLE.bytesMax)) {
    const inputNumber = cycle.length + 1;
    // Call the function while there is time, and at least once, to see whether it writes to its arguments. Under
    // inspection the number of calls is fixed instead: they change the module's heap, and step counts must repeat.
    const mayProbe = inspection.isOn
      ? inputNumber <= CYCLE.least
      : performance.now() - begin < PROBE_MS_MAX;
    const probe = mayProbe || inputNumber === 1 ? await callWith(subject, inputNumber) : null;
    changes ||= probe?.changes ?? false;
    cycle.push(probe?.before ?? argumentsOf(inputs, size, inputNumber));
    for (const arg of cycle.at(-1)!) bytes += bytesOf(arg);
  }
  return { ...callsOf(subject, cycle), changes };
}

function bytesOf(value: unknown): number {
  if (ArrayBuffer.isView(value)) return value.byteLength;
  try {
    return weightOf(shapeOf(value));
  } catch {
    return 0;
  }
}

let generatedRunCount = 0;

/** Generates a function that passes the next input on each call, with explicit arguments as in hand-written code. */
export function cycleThroughInputs(
  subject: Subject,
  { work, calls, restore, changes }: PreparedCalls,
): Pick<SuiteTask, "run" | "options" | "keepsResult" | "explain"> {
  const { after } = subject.side;
  const { length } = calls[0]!;
  const hasFixedArity = calls.every((args) => args.length === length);
  const argumentsCode = hasFixedArity
    ? Array.from({ length }, (_, at) => `args[${at}]`).join()
    : "...args";
  const nextInputCode = `cycle[(at = at === ${calls.length - 1} ? 0 : at + 1)]`;
  // The generated code keeps the index of the current input in `at`, and returns three functions:
  // - `last` returns that index, for error messages.
  // - `beforeEach` advances to the next input, and puts a fresh copy of it in `copied`. It is used only if the function
  //   writes to its arguments (`changes`).
  // - `run` makes the call: with `copied` in that case, and otherwise with the next input, to which it advances.
  // The call has no try block, because V8 makes slower code for a function that it inlines into one.
  const text =
    `"use strict"; let at = -1, copied; return { last: () => at, beforeEach() { copied = restore(${nextInputCode}); }, ` +
    `run: function run${generatedRunCount++}() { const args = ${changes ? "copied" : nextInputCode}; ` +
    `const result = work(${argumentsCode}); ${after ? "after(); " : ""}return result; } };`;
  // oxlint-disable-next-line typescript/no-implied-eval -- V8 keeps feedback for each source text
  const make = new Function("work", "after", "cycle", "restore", text) as (
    ...parts: unknown[]
  ) => Record<"run" | "beforeEach" | "last", () => unknown>;
  const { run, beforeEach, last } = make(work, after, calls, restore);
  const explain = (error: unknown): Error => callError(subject, Number(last()) + 1, error);
  return { run, explain, options: changes ? { beforeEach } : {}, keepsResult: changes };
}

interface Calls {
  readonly work: Work;
  /** The arguments of `work` for each input. */
  readonly calls: readonly (readonly unknown[])[];
  /** Restores the original content of an entry in `calls`. Each entry reuses one result array. */
  readonly restore: (args: readonly unknown[]) => readonly unknown[];
}

interface PreparedCalls extends Calls {
  /** Whether the function writes to its arguments. If so, each call gets a copy, and copying is not timed. */
  readonly changes: boolean;
}

function callsOf({ inputs, backend, side }: Subject, cycle: readonly unknown[][]): Calls {
  if (backend === "ts" || inputs.resident !== true) {
    return { work: side.timed(cycle[0]!), calls: cycle, restore: makeArgumentCopier() };
  }
  // Resident inputs are copied into the module's memory once, and the calls take their addresses.
  const resident = residentOf(side, cycle[0]!);
  const calls = cycle.map((args) => resident.place(args));
  const originalArgs = new Map<readonly unknown[], unknown[]>(
    calls.map((placed, at) => [placed, cycle[at]!]),
  );
  const restore: Calls["restore"] = (placed) =>
    Object.assign(placed, resident.place(originalArgs.get(placed)!, placed));
  return { work: resident.call, calls, restore };
}

/**
 * Returns a function that copies arguments. Typed arrays are reused, so that copying makes no
 * garbage.
 */
function makeArgumentCopier(): (args: readonly unknown[]) => unknown[] {
  const copies = new Map<readonly unknown[], unknown[]>();
  return (args) => {
    if (!copies.has(args)) copies.set(args, []);
    const copiedArgs = copies.get(args)!;
    for (let at = 0; at < args.length; at++) {
      const arg = args[at];
      const copy = copiedArgs[at];
      if (types.isTypedArray(copy)) copy.set(arg as never);
      else if (globalThis.Buffer?.isBuffer(arg)) copiedArgs[at] = Buffer.from(arg);
      else copiedArgs[at] = typeof arg === "object" ? structuredClone(arg) : arg;
    }
    return copiedArgs;
  };
}

/**
 * Calls the WASM or TypeScript version of a user's function, to compare results and to time it. An input is the
 * argument list of one call. The user's `input(size, seed)` makes it, and inputs are numbered from 1.
 */
import { isDeepStrictEqual, types } from "node:util";
import { inspection } from "../../project/inspection.js";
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

/** The most inputs that are used at one size. */
const INPUTS_MAX = 64;
/** The comparison of results ends early after `msMax`, but not before `inputsMin` inputs. */
const COMPARED = { inputsMin: 4, msMax: 10_000 };
/** Timed calls cycle through the inputs. Large inputs get a shorter cycle, so that cache misses do not dominate. */
const CYCLE = { inputsMin: 2, bytesMax: 2 ** 22 };
/** The time for probes: the calls that show whether a function writes to its arguments. */
const PROBE_MS_MAX = 100;

/**
 * The seed of an input. Seeds are spread over the range below 2^31, because simple generators begin with nearly the
 * same values for the seeds 1, 2, 3.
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
    `input(${size}, ${seedOf(inputNumber)}) returns different values each time: use the seed as its only source of randomness`,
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
  /** The exports of the user's wasm-inputs.ts. */
  readonly inputs: WasmInputs;
  readonly backend: TimedBackend;
  readonly size: number;
  /** The function, with the glue code that passes arguments to it. */
  readonly side: Loaded;
}

/** Describes a call for a message, such as "count([3, 1, … 64 items]) from input(64, 1327217880)". */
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

interface CallOutcome {
  readonly result: unknown;
  readonly argsAfter: unknown[];
  /** A copy of the arguments that the function has not touched. */
  readonly argsBefore: unknown[];
  /** Like `argsAfter`, but with null for each argument that the function did not write to. */
  readonly changedArguments: unknown[];
  readonly writesArguments: boolean;
}

/** Makes one untimed call with a freshly generated input. */
async function callWith(subject: Subject, inputNumber: number): Promise<CallOutcome> {
  const { inputs, size, side } = subject;
  const [args, argsBefore] = argumentsTwice(inputs, size, inputNumber);
  try {
    // `checked` copies changed arguments back from WASM memory. `after` is the user's clean-up, such as `__collect`.
    const result: unknown = await side.checked(...args);
    side.after?.();
    const changedArguments = args.map((arg, at) =>
      isDeepStrictEqual(arg, argsBefore[at]) ? null : arg,
    );
    const writesArguments = changedArguments.some((arg) => arg !== null);
    return { result, argsAfter: args, argsBefore, changedArguments, writesArguments };
  } catch (error) {
    throw callError(subject, inputNumber, error);
  }
}

/** The numbers of the inputs whose results are compared. Without `comparesMany`, that is only the first. */
export function* comparedInputs(comparesMany: boolean): Generator<number> {
  const start = performance.now();
  for (let inputNumber = 1; inputNumber <= (comparesMany ? INPUTS_MAX : 1); inputNumber++) {
    if (inputNumber > COMPARED.inputsMin && performance.now() - start > COMPARED.msMax) return;
    yield inputNumber;
  }
}

/** Makes one call, and returns the part of its outcome that both sides must share. */
export async function resultOf(subject: Subject, inputNumber: number): Promise<unknown> {
  const { digest } = subject.inputs;
  const { result, argsAfter, changedArguments, writesArguments } = await callWith(
    subject,
    inputNumber,
  );
  if (digest !== undefined) return digest(result, argsAfter);
  // WebAssembly has no booleans.
  const value = typeof result === "boolean" ? Number(result) : (result ?? null);
  // A function that returns nothing, or only a count, may put its real output into its arguments.
  const returnsNothingOrCount = value === null || typeof value === "number";
  if (writesArguments && returnsNothingOrCount) return { returned: value, changedArguments };
  return value;
}

interface Calls {
  /** The function to time. */
  readonly work: Work;
  /** The arguments of each call of `work`. The timed calls go through these lists in a cycle. */
  readonly calls: readonly (readonly unknown[])[];
  /** Takes an entry of `calls`, and returns arguments with its original content. It reuses one array per entry. */
  readonly restore: (args: readonly unknown[]) => readonly unknown[];
}

interface PreparedCalls extends Calls {
  /** Whether a call changes (writes to) its arguments. If so, `restore` runs before each call, and is not timed. */
  readonly changes: boolean;
}

/**
 * Prepares the inputs of the timed calls. It calls the function a varying number of times, so compare the results of a
 * stateful function first.
 */
export async function prepareCalls(subject: Subject): Promise<PreparedCalls> {
  const { inputs, size } = subject;
  const cycle: unknown[][] = [];
  let bytes = 0;
  let writesArguments = false;
  const begin = performance.now();
  while (cycle.length < CYCLE.inputsMin || (cycle.length < INPUTS_MAX && bytes < CYCLE.bytesMax)) {
    const inputNumber = cycle.length + 1;
    let args: unknown[];
    if (shouldProbe(inputNumber, begin)) {
      const probe = await callWith(subject, inputNumber);
      writesArguments ||= probe.writesArguments;
      args = probe.argsBefore;
    } else {
      args = argumentsOf(inputs, size, inputNumber);
    }
    cycle.push(args);
    for (const arg of args) bytes += bytesOf(arg);
  }
  return { ...callsOf(subject, cycle), changes: writesArguments };
}

/** Probes run while there is time, and at least once. */
function shouldProbe(inputNumber: number, beginMs: number): boolean {
  // A process that counts steps or profiles makes a fixed number of probes, because they change the module's heap.
  if (inspection.isOn) return inputNumber <= CYCLE.inputsMin;
  return performance.now() - beginMs < PROBE_MS_MAX || inputNumber === 1;
}

/** The approximate size of an argument, or 0 if its content is hidden, like that of a function. */
function bytesOf(value: unknown): number {
  if (ArrayBuffer.isView(value)) return value.byteLength;
  try {
    return weightOf(shapeOf(value));
  } catch {
    return 0;
  }
}

/** Makes each generated source text unique, so that V8 optimises each one separately. */
let generatedRunCount = 0;

/**
 * Generates the timed function, `run`. It passes the next input on each call, with explicit arguments as in
 * hand-written code. For 64 inputs of two arguments, the generated code is:
 *
 *     let at = -1, copied;
 *     return {
 *       last: () => at,
 *       beforeEach() { copied = restore(cycle[(at = at === 63 ? 0 : at + 1)]); },
 *       run: function run0() {
 *         const args = cycle[(at = at === 63 ? 0 : at + 1)];
 *         const result = work(args[0],args[1]);
 *         return result;
 *       },
 *     };
 *
 * If the function writes to its arguments, `run` has `const args = copied` instead. Only then is `beforeEach` used.
 */
export function cycleThroughInputs(
  subject: Subject,
  { work, calls, restore, changes: writesArguments }: PreparedCalls,
): Pick<SuiteTask, "run" | "options" | "keepsResult" | "explain"> {
  const { after } = subject.side;
  const { length } = calls[0]!;
  const hasFixedArity = calls.every((args) => args.length === length);
  const argumentsCode = hasFixedArity
    ? Array.from({ length }, (_, at) => `args[${at}]`).join()
    : "...args";
  const nextInputCode = `cycle[(at = at === ${calls.length - 1} ? 0 : at + 1)]`;
  // The call has no try block, because V8 makes slower code for a function that it inlines into one. The caller catches
  // errors instead, and `explain` adds the input to them.
  const text =
    `"use strict"; let at = -1, copied; return { last: () => at, beforeEach() { copied = restore(${nextInputCode}); }, ` +
    `run: function run${generatedRunCount++}() { const args = ${writesArguments ? "copied" : nextInputCode}; ` +
    `const result = work(${argumentsCode}); ${after ? "after(); " : ""}return result; } };`;
  // oxlint-disable-next-line typescript/no-implied-eval -- V8 keeps feedback for each source text
  const make = new Function("work", "after", "cycle", "restore", text) as (
    ...parts: unknown[]
  ) => Record<"run" | "beforeEach" | "last", () => unknown>;
  const { run, beforeEach, last: lastInputIndex } = make(work, after, calls, restore);
  const explain = (error: unknown): Error =>
    callError(subject, Number(lastInputIndex()) + 1, error);
  // `keepsResult` says that the call has an effect that V8 cannot remove, even if it returns nothing.
  return {
    run,
    explain,
    options: writesArguments ? { beforeEach } : {},
    keepsResult: writesArguments,
  };
}

function callsOf({ inputs, backend, side }: Subject, cycle: readonly unknown[][]): Calls {
  const sampleArgs = cycle[0]!;
  if (backend === "ts" || inputs.resident !== true) {
    return { work: side.timed(sampleArgs), calls: cycle, restore: makeArgumentCopier() };
  }
  // Resident inputs are copied into the module's memory once, and the calls take their addresses.
  const resident = residentOf(side, sampleArgs);
  const calls = cycle.map((args) => resident.place(args));
  const originalArgs = new Map<readonly unknown[], unknown[]>(
    calls.map((placed, at) => [placed, cycle[at]!]),
  );
  // Copies the original arguments in again, and overwrites `placed` with their addresses, which may have changed.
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

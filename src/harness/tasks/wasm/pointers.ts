/**
 * Makes the glue code for calling a WASM function that takes only numbers. A typed array or a string is copied into
 * linear memory, and passed as its address and its length, or as only its address if the function has no parameter for
 * the length.
 */
import { types } from "node:util";
import { needsCopy, type Glue, type Work } from "./declaration.js";

export interface LinearMemory {
  buffer(): ArrayBufferLike;
  /** @returns the address of a block that stays reserved */
  allocate(bytes: number): number;
}

/** Copied arguments begin at multiples of this many bytes, as in the generated glue. */
const ALIGNMENT = 16;

interface Generated {
  readonly call: Work;
  /** While on, calls detect which arrays the function writes to. Those are copied back from then on. */
  watch(isOn: boolean): void;
}

/**
 * Provides the three ways in which a benchmark calls `work`:
 * - `checked` finds out which arrays a call changes, and copies them back.
 * - `timed` copies back those same arrays, without the cost of comparing.
 * - `resident` copies nothing per call. `place` puts the arguments into the module's memory beforehand.
 *
 * The glue is generated for the argument types of the first call, so it is as fast as hand-written glue.
 */
export function withPointers(work: Work, name: string, memoryOf: () => LinearMemory): Glue {
  let cachedGlue: Generated | undefined;
  const glueFor = (args: readonly unknown[]): Generated =>
    (cachedGlue ??= generateGlue(work, name, args, memoryOf));
  return {
    checked(...args) {
      const glue = glueFor(args);
      glue.watch(true);
      try {
        return glue.call(...args);
      } finally {
        glue.watch(false);
      }
    },
    timed: (sampleArgs) => glueFor(sampleArgs).call,
    resident: () => ({
      call: work,
      place: (args, old) => copyIntoMemory(args, hasLengths(work, args), memoryOf(), old),
    }),
  };
}

/**
 * Whether each address is followed by a length. For the arguments (array, seed), a function with two parameters gets
 * (address, seed). Any other gets (address, length, seed), including an Emscripten wrapper that declares no parameters.
 */
function hasLengths(work: Work, args: readonly unknown[]): boolean {
  return work.length !== args.length;
}

function allocateAligned(memory: LinearMemory, bytes: number): number {
  const unaligned = memory.allocate(bytes + ALIGNMENT);
  return Math.ceil(unaligned / ALIGNMENT) * ALIGNMENT;
}

/**
 * @param old an earlier result for the same arguments, whose memory is reused
 * @returns the numbers to pass to the function
 */
function copyIntoMemory(
  args: readonly unknown[],
  withLengths: boolean,
  memory: LinearMemory,
  old: readonly unknown[] = [],
): unknown[] {
  const passed: unknown[] = [];
  for (const arg of args) {
    if (!needsCopy(arg)) {
      passed.push(arg);
      continue;
    }
    const isText = typeof arg === "string";
    const { buffer, byteOffset, byteLength, length } = isText
      ? new TextEncoder().encode(`${arg}\0`)
      : (arg as Uint8Array);
    // `old` has the same layout as `passed`, so it holds this argument's previous address.
    const oldAddress = old[passed.length] as number | undefined;
    const address = oldAddress ?? allocateAligned(memory, byteLength);
    new Uint8Array(memory.buffer()).set(new Uint8Array(buffer, byteOffset, byteLength), address);
    passed.push(address);
    // A string's length excludes its final zero.
    if (withLengths) passed.push(isText ? length - 1 : length);
  }
  return passed;
}

function generateGlue(
  work: Work,
  name: string,
  args: readonly unknown[],
  memoryOf: () => LinearMemory,
): Generated {
  const copiedIndexes = [...args.keys()].filter((at) => needsCopy(args[at]));
  const unsupportedIndex = copiedIndexes.find(
    (at) => typeof args[at] !== "string" && !types.isTypedArray(args[at]),
  );
  if (unsupportedIndex !== undefined) {
    throw new Error(`argument ${unsupportedIndex + 1} must be a number, a string or a typed array`);
  }
  const withLengths = hasLengths(work, args);
  const expected = args.length + (withLengths ? copiedIndexes.length : 0);
  const declaresParameters = work.length !== 0;
  if (declaresParameters && work.length !== expected) {
    throw new Error(
      `${name} takes ${work.length} numeric parameters, but the given arguments expand to ${args.length + copiedIndexes.length}: an array or string is passed as an address and a length`,
    );
  }
  if (copiedIndexes.length === 0) return { call: work, watch: () => undefined };
  const kinds = args.map((arg) => (types.isTypedArray(arg) ? arg[Symbol.toStringTag] : typeof arg));
  // oxlint-disable-next-line typescript/no-implied-eval -- see withPointers
  const make = new Function(
    "work",
    "memory",
    "encoder",
    glueText(kinds, copiedIndexes, withLengths),
  ) as (...parts: unknown[]) => Generated;
  return make(work, memoryOf(), new TextEncoder());
}

/**
 * The source of the glue. For the arguments (Int32Array, number), it is in outline:
 *
 *     const call = (a0, a1) => {
 *       // Reserve one block at `start` for all copied arguments, unless the last block is large enough.
 *       let free = start;
 *       const p0 = free; free += ((a0.byteLength + 15) & ~15);
 *       const n0 = a0.length; v0.set(a0, p0 / 4);
 *       const result = work(p0, n0, a1);
 *       // While `isWatched`, compare a0 with its copy in v0, and set w0 if they differ.
 *       if (w0) a0.set(v0.subarray(p0 / 4, p0 / 4 + n0));
 *       return result;
 *     };
 *
 * For argument N, aN is its value, pN its address, nN its length, vN a view of the whole memory with its element type,
 * and wN whether `work` writes to it. Growing the memory detaches the views, which then have length 0. `view()` makes
 * new ones.
 * @param kinds the class name of each typed array, and `typeof` of each other argument
 */
function glueText(
  kinds: readonly string[],
  copiedIndexes: readonly number[],
  withLengths: boolean,
): string {
  const copied = copiedIndexes.map((at) => codeForArgument(at, kinds[at]!));
  const codeOfAll = (step: keyof ArgumentCode, separator = "\n"): string =>
    copied.map((code) => code[step]).join(separator);
  const passed = kinds.map((_, at) => {
    if (!copiedIndexes.includes(at)) return `a${at}`;
    return withLengths ? `p${at}, n${at}` : `p${at}`;
  });
  return `"use strict";
let start = 0, reserved = -1, isWatched = false, ${codeOfAll("variables", ", ")};
function view() {
  ${codeOfAll("makeView")}
}
const call = (${kinds.map((_, at) => `a${at}`).join()}) => {
  const bytes = ${codeOfAll("paddedBytes", " + ")};
  if (bytes > reserved) {
    start = Math.ceil(memory.allocate((reserved = bytes) + 16) / 16) * 16;
    view();
  }
  // Other calls may have grown the memory.
  if (v${copiedIndexes[0]}.length === 0) view();
  let free = start;
  ${codeOfAll("takeAddress")}
  ${codeOfAll("copyIn")}
  const result = work(${passed.join()});
  if (v${copiedIndexes[0]}.length === 0) view();
  if (isWatched) {
    ${codeOfAll("detectWrite")}
  }
  ${codeOfAll("copyBack")}
  return result;
};
return { call, watch(isOn) { isWatched = isOn; } };`;
}

/** The pieces of the glue's source that handle one copied argument. */
type ArgumentCode = Record<
  "variables" | "makeView" | "paddedBytes" | "takeAddress" | "copyIn" | "detectWrite" | "copyBack",
  string
>;

/** @param kind "string", or the class name of a typed array */
function codeForArgument(at: number, kind: string): ArgumentCode {
  const isText = kind === "string";
  // In UTF-8, a string has at most three bytes for each UTF-16 unit, and a zero at its end.
  const bytes = isText ? `a${at}.length * 3 + 1` : `a${at}.byteLength`;
  // Rounds up to a multiple of ALIGNMENT.
  const paddedBytes = `((${bytes} + 15) & ~15)`;
  const shared = {
    variables: `v${at}, w${at} = false`,
    makeView: `v${at} = new ${isText ? "Uint8Array" : kind}(memory.buffer());`,
    paddedBytes,
    takeAddress: `const p${at} = free; free += ${paddedBytes};`,
  };
  if (isText) {
    // Strings are immutable, so they are never copied back.
    const copyIn = `const n${at} = encoder.encodeInto(a${at}, v${at}.subarray(p${at})).written; v${at}[p${at} + n${at}] = 0;`;
    return { ...shared, copyIn, detectWrite: "", copyBack: "" };
  }
  const startInView = `p${at} / ${kind}.BYTES_PER_ELEMENT`;
  return {
    ...shared,
    copyIn: `const n${at} = a${at}.length; v${at}.set(a${at}, ${startInView});`,
    detectWrite: `for (let i = 0, at = ${startInView}; i < n${at} && !w${at}; i++) w${at} = !Object.is(a${at}[i], v${at}[at + i]);`,
    copyBack: `if (w${at}) a${at}.set(v${at}.subarray(${startInView}, ${startInView} + n${at}));`,
  };
}

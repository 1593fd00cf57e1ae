/**
 * Glue for a function that takes only numbers. A typed array or a string is copied into linear
 * memory, and passed as its address and its length, or as only its address if the function has no
 * parameter for the length.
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

/** The glue is generated for the argument types of the first call, so it is as fast as hand-written glue. */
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
    timed: (sample) => glueFor(sample).call,
    resident: () => ({
      call: work,
      place: (args, old) => copyIntoMemory(args, hasLengths(work, args), memoryOf(), old),
    }),
  };
}

/**
 * Whether each address is followed by a length. Only a function with exactly one parameter per argument takes none.
 * An Emscripten wrapper may declare no parameters at all, and so gets lengths too.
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
      `${name} takes ${work.length} numbers, but these arguments expand to ${args.length + copiedIndexes.length}: an array or string is passed as an address and a length`,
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
 * The source of the glue. For argument N, aN is its value, pN its address, nN its length, vN a view of the memory, and
 * wN whether `work` writes to it. The generated `call` takes these steps:
 * 1. It reserves one block at `start` for all copied arguments, unless the last block is large enough.
 * 2. It gives each of them an address in the block, copies it there, and calls `work`.
 * 3. While `isWatched`, it compares each array with its copy, to set wN.
 * 4. It copies back the arrays whose wN is set.
 *
 * Growing the memory detaches the views, which then have length 0. `view()` makes new ones.
 * @param kinds the class name of each typed array, and `typeof` of each other argument
 */
function glueText(
  kinds: readonly string[],
  copiedIndexes: readonly number[],
  withLengths: boolean,
): string {
  const perCopiedArg = (line: (at: number, isText: boolean) => string, separator = "\n"): string =>
    copiedIndexes.map((at) => line(at, kinds[at] === "string")).join(separator);
  // A string has at most three bytes for each UTF-16 unit, and a zero at its end. Addresses are multiples of 16.
  const paddedBytes = (at: number, isText: boolean): string =>
    `((${isText ? `a${at}.length * 3 + 1` : `a${at}.byteLength`} + 15) & ~15)`;
  const index = (at: number): string => `p${at} / ${kinds[at]}.BYTES_PER_ELEMENT`;
  const passed = kinds.map((_, at) => {
    if (!copiedIndexes.includes(at)) return `a${at}`;
    return withLengths ? `p${at}, n${at}` : `p${at}`;
  });
  return `"use strict";
let start = 0, reserved = -1, isWatched = false, ${perCopiedArg((at) => `v${at}, w${at} = false`, ", ")};
function view() {
  ${perCopiedArg((at, isText) => `v${at} = new ${isText ? "Uint8Array" : kinds[at]}(memory.buffer());`)}
}
const call = (${kinds.map((_, at) => `a${at}`).join()}) => {
  const bytes = ${perCopiedArg(paddedBytes, " + ")};
  if (bytes > reserved) {
    start = Math.ceil(memory.allocate((reserved = bytes) + 16) / 16) * 16;
    view();
  }
  // Other calls may have grown the memory.
  if (v${copiedIndexes[0]}.length === 0) view();
  let free = start;
  ${perCopiedArg((at, isText) => `const p${at} = free; free += ${paddedBytes(at, isText)};`)}
  ${perCopiedArg((at, isText) =>
    isText
      ? `const n${at} = encoder.encodeInto(a${at}, v${at}.subarray(p${at})).written; v${at}[p${at} + n${at}] = 0;`
      : `const n${at} = a${at}.length; v${at}.set(a${at}, ${index(at)});`,
  )}
  const result = work(${passed.join()});
  if (v${copiedIndexes[0]}.length === 0) view();
  if (isWatched) {
    ${perCopiedArg((at, isText) => (isText ? "" : `for (let i = 0, at = ${index(at)}; i < n${at} && !w${at}; i++) w${at} = !Object.is(a${at}[i], v${at}[at + i]);`))}
  }
  ${perCopiedArg((at, isText) => (isText ? "" : `if (w${at}) a${at}.set(v${at}.subarray(${index(at)}, ${index(at)} + n${at}));`))}
  return result;
};
return { call, watch(isOn) { isWatched = isOn; } };`;
}

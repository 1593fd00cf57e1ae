/**
 * Runs a script of kernel calls on both backends. After each call the results and all bytes must be equal, also the
 * bytes before and after each array.
 */
import { crc32 } from "node:zlib";
import { expect } from "vitest";
import type { Kernels } from "../../src/kernels/functions.js";
import { workspace, type Workspace } from "./workspace.js";
import { Random } from "../random.js";

const ARENA_BYTES = 2 ** 19;
const SHIFT_BYTES = 128;
/** Between two arrays: at least two vectors. */
const GAP_BYTES = 32;
const NOISE = new Uint8Array(new Random(1).words(ARENA_BYTES / 4).buffer);

/** The memory of one case on one backend. Methods that make an array return its address. */
export class Arena extends Random {
  /** Each call is logged with its result and a checksum of the arena. */
  readonly kernels: Kernels;
  /** For a kernel whose output the script must read or tidy before the next logged call compares the arenas. */
  readonly unlogged: Kernels;
  readonly #space: Workspace;
  readonly #start: number;
  readonly #ignored: (readonly [at: number, bytes: number])[] = [];
  #end: number;

  constructor(space: Workspace, start: number, seed: number, log: (line: string) => void) {
    super(seed);
    this.#space = space;
    this.unlogged = space.kernels;
    this.#start = this.#end = start;
    this.noise(0);
    const logged =
      (name: keyof Kernels) =>
      (...values: number[]) => {
        const given = (space.kernels[name] as (...all: number[]) => number | undefined)(...values);
        // WASM returns signed words. A twin must return unsigned words.
        const result = space.backend === "wasm" && given !== undefined ? given >>> 0 : given;
        log(`${name} returns ${result}, leaves ${this.#checksum()}`);
        return result;
      };
    this.kernels = new Proxy({} as Kernels, { get: (_, name) => logged(name as keyof Kernels) });
  }

  /** Random bytes. A kernel may overwrite `spare` more bytes, and the twins may differ there. */
  noise(bytes: number, spare = 0): number {
    const at = this.#end;
    this.#end += Math.ceil((bytes + spare) / 16) * 16 + GAP_BYTES;
    if (this.#end - this.#start > ARENA_BYTES) throw new Error("the arena is full");
    this.#scramble(at, this.#end - at);
    if (spare > 0) this.#ignored.push([at + bytes, spare]);
    return at;
  }

  /** Working space that the twins use in different ways. */
  scratch(bytes: number): number {
    return this.noise(0, bytes);
  }

  zeros(bytes: number): number {
    return this.put(new Uint8Array(bytes));
  }

  /** A copy of a typed array. A plain array becomes u32. */
  put(values: ArrayBufferView | readonly number[]): number {
    const view = ArrayBuffer.isView(values) ? values : Uint32Array.from(values);
    const at = this.noise(view.byteLength);
    this.#space.u8.set(new Uint8Array(view.buffer, view.byteOffset, view.byteLength), at);
    return at;
  }

  /** A view of `count` words. */
  u32(at: number, count: number): Uint32Array {
    return this.#space.u32.subarray(at / 4, at / 4 + count);
  }

  #scramble(at: number, bytes: number): void {
    this.#space.u8.set(NOISE.subarray(at - this.#start, at - this.#start + bytes), at);
  }

  #checksum(): number {
    for (const [at, bytes] of this.#ignored) this.#scramble(at, bytes);
    return crc32(this.#space.u8.subarray(this.#start, this.#end));
  }
}

/** The values of an exported constant on both backends. */
export function constantOfTwins(name: string): number[] {
  return (["wasm", "ts"] as const).map((backend) =>
    Number(Reflect.get(workspace(backend).kernels, name)),
  );
}

/**
 * Runs `script` for each case, in a new arena with a new seed.
 * @returns the number of calls and a digest of the log, for a snapshot
 */
export function onTwins<T>(cases: readonly T[], script: (arena: Arena, each: T) => void): string {
  const [wasm, ts] = (["wasm", "ts"] as const).map((backend) => {
    const space = workspace(backend);
    const lines: string[] = [];
    // Earlier tests may shift either arena. With this shift, a script that stores addresses also fails on its own.
    const shift = backend === "ts" ? SHIFT_BYTES : 0;
    const start = space.allocate(lines, shift + ARENA_BYTES) + shift;
    cases.forEach((each, index) => {
      const log = (line: string): number => lines.push(`case ${index}: ${line}`);
      script(new Arena(space, start, index + 2, log), each);
    });
    space.release(lines);
    return lines;
  }) as [string[], string[]];
  const first = wasm.findIndex((line, index) => line !== ts[index]);
  expect(ts[first]).toBe(wasm[first]);
  expect(ts.length).toBe(wasm.length);
  return `${wasm.length} calls, ${crc32(wasm.join()).toString(16)}`;
}

/**
 * The declaration of a kernel benchmark: one operation, several sizes, and several variants that do the same work on
 * the same inputs. Only `run` is timed, not `prepare`.
 */
import { workspace, type Workspace } from "../../src/kernels/backend/workspace.js";

/**
 * compute: the kernel with data that is already in its memory. call: one call for each operation, with arguments.
 * end-to-end: the public method of the class, with its checks and copies.
 */
type Scope = "compute" | "call" | "end-to-end";

export interface KernelVariant {
  /** "wasm" and "ts" for ours; a peer's package name; "plain" for straightforward typed-array code. */
  readonly name: string;
  /** Does all operations once. Every call does the same work and leaves the same result. */
  run(): void;
  /**
   * 16 hex digits over the result of the last run: variants are timed only when their digests are
   * equal. Left out by a peer whose results cannot equal ours (another hash, another stream); it
   * must then have `check`.
   */
  digest?(): string;
  /**
   * A digest of what `digest` leaves out, such as the filter behind the answers. It may run further inputs that
   * reach other branches, and then restores the timed ones. It must be equal on both backends.
   */
  state?(): string;
  /** Returns what is wrong with the result of the last run, undefined when it is right. */
  check?(): string | undefined;
  /** Frees memory. */
  dispose?(): void;
}

export interface Prepared {
  readonly arms: readonly KernelVariant[];
  /** Operations that one `run` does. */
  readonly operations: number;
  /** Bytes that one `run` reads or writes. They show which cache the data fits in. */
  readonly workingSetBytes: number;
}

export interface KernelBench {
  /** family/what/how, e.g. "bloom/split-block-insert". */
  readonly id: string;
  readonly title: string;
  readonly scope: Scope;
  /** The name of one operation: "key", "word", "leaf", "shuffle". */
  readonly operation: string;
  /** Sizes from one that fits in L1 to one that needs DRAM. Tests run the first. */
  readonly sizes: readonly number[];
  /** Size whose ratios are judged against the goals. */
  readonly headlineSize: number;
  /**
   * The size at which the gate times it, if a call at `headlineSize` is much longer than a block of 2 ms. A machine's
   * speed varies within such a call, so the gate would need minutes to prove that two builds are equally fast.
   */
  readonly gateSize?: number;
  /** Set if the benchmark runs in the simulator's module, which must then be built too. Others use the library's. */
  readonly usesSimulator?: true;
  /**
   * The C version: bench/native/SOURCE run as `program KERNEL SIZE`, which prints "ns-per-operation digest"; its
   * digest must equal ours. Built with gcc -O3 -march=native.
   */
  readonly native?: { readonly source: string; readonly kernel: string };
  /**
   * Makes the inputs and the variants; "wasm" first, "ts" second, peers after.
   * @param only the one variant that will run: others may be left out where making them takes long
   */
  prepare(size: number, only?: string): Promise<Prepared>;
}

/** Whether `prepare` must make the variant with this name. */
export function isWanted(name: string, only: string | undefined): boolean {
  return only === undefined || only === name;
}

/** XXH64 with seed 0 over `bytes` bytes of a workspace, as 16 hex digits. */
export function digestOf({ kernels }: Workspace, at: number, bytes: number): string {
  const low = kernels.xxh64(at, bytes, 0, 0) >>> 0;
  const high = kernels.xxh64High() >>> 0;
  return high.toString(16).padStart(8, "0") + low.toString(16).padStart(8, "0");
}

/** The same for bytes outside a workspace. */
export function digestOfBytes(bytes: Uint8Array): string {
  const space = workspace("wasm");
  const owner = {};
  const at = space.allocate(owner, bytes.length);
  space.u8.set(bytes, at);
  const digest = digestOf(space, at, bytes.length);
  space.release(owner);
  return digest;
}

/** Words that are the same in every variant and in C (bench.h): XXH64 of the index, low word. */
export function inputWords(count: number, seed: number): Uint32Array {
  const { kernels } = workspace("wasm");
  return Uint32Array.from({ length: count }, (_, index) => kernels.xxh64Of8(index, 0, seed, 0));
}

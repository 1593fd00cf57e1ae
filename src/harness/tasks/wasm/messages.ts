/**
 * What `hearsay wasm` shares with its child processes, in three sections:
 * 1. The built-in kernels: batch routines that exist in both WASM and TypeScript (the two "backends").
 * 2. The messages that measure such a kernel.
 * 3. The messages that examine ("survey") a user's own function, which a wasm-inputs.ts declares.
 */
import type { Shares, WasmFunction, WasmPhase, WasmScope } from "../../../records/wasm/record.js";
import type { Amounts } from "../../../records/timing/task-facts.js";
import type { TimedBackend, WasmInputs } from "./declaration.js";
import type { SideSource } from "./open-side.js";
import type { BuiltChange, Settings } from "./changes.js";

// 1. The built-in kernels

/** A kernel to compare. bench/kernels/scopes.ts has the work itself. */
export interface KernelCase {
  readonly id: string;
  readonly title: string;
  /**
   * The ways in which it is timed: the kernel alone ("compute"), with copying ("call"), or everything as a user calls
   * it ("end-to-end").
   */
  readonly scopes: readonly WasmScope[];
  /** The minimum size of a batch in bytes. */
  readonly bytesMin: number;
}

const ALL_SCOPES = ["compute", "call", "end-to-end"] as const;

export const KERNEL_CASES: readonly KernelCase[] = [
  {
    id: "peer-sampling",
    title: "A peer for every node (4 bytes out)",
    scopes: ALL_SCOPES,
    bytesMin: 64,
  },
  {
    id: "bloom-dedup",
    title: "Keys looked up and inserted, half of them twice (4 bytes in, 1 out)",
    scopes: ALL_SCOPES,
    bytesMin: 0,
  },
  {
    id: "merkle-diff",
    title: "A received Merkle tree hashed and compared, one leaf in 16 differs (8 bytes in)",
    scopes: ALL_SCOPES,
    bytesMin: 64,
  },
];

/** Measures the cost of crossing the boundary between JavaScript and WASM, without any work. */
export const BOUNDARY_CASE: KernelCase = {
  id: "boundary",
  title: "No work: bytes copied in, an empty call, bytes copied out",
  scopes: ["call"],
  bytesMin: 0,
};

/** The batch sizes at which kernels are timed: 0, then 64 bytes to 64 KiB by doubling. */
export const BOUNDARY_BYTES: readonly number[] = [
  0,
  ...Array.from({ length: 11 }, (_, power) => 64 * 2 ** power),
];

export function bytesOfKernel({ bytesMin }: KernelCase): number[] {
  return BOUNDARY_BYTES.filter((bytes) => bytes >= bytesMin);
}

/** Path of a kernel's inputs file, below the folder of this package. */
export function inputsOfKernel(id: string): string {
  return `dist/bench/wasm/${id}/wasm-inputs.js`;
}

/** The size of a batch where only one size is measured: for the scopes, and for the start-up. */
export const HEADLINE_BYTES = 2 ** 14;
/** The size of the batch whose memory is measured. */
export const MEMORY_BYTES = 2 ** 23;

// 2. Messages about a built-in kernel

/** What to run: one kernel in one scope, with a batch of `bytes`, on one backend. */
export interface RowSource {
  readonly kernel: string;
  readonly scope: WasmScope;
  readonly bytes: number;
  readonly backend: TimedBackend;
}

/** "start" times the start-up of a kernel, and "memory" measures its memory use. */
export type Request =
  | { readonly ask: "start"; readonly source: RowSource; readonly warmUpMs: number }
  | { readonly ask: "memory"; readonly source: RowSource };

export interface StartReply {
  /** Identifies the kernel's result, which must be the same for every backend and tier. */
  readonly digest: string;
  /** The V8 compiler tier that the kernel's WASM code has reached; null for TypeScript. */
  readonly tier: "baseline" | "top" | "unknown" | null;
  /**
   * Nanoseconds of each phase, such as `compile`, `instantiate` and `first-call`. For TypeScript, `compile` is loading
   * and running the bundle, and `instantiate` is binding a memory.
   */
  readonly phases: Readonly<Record<WasmPhase, number>>;
}

export interface MemoryReply {
  /** The bytes that the work needs: its state and its results. */
  readonly workBytes: number;
  /** The size of the linear memory, in pages of 64 KiB. */
  readonly pagesBefore: number;
  readonly pagesAfter: number;
  /** How often the linear memory grew, and the total time that this took. */
  readonly grows: number;
  readonly growNs: number;
  /** The bytes that the allocator holds during the work, and after everything was disposed of. */
  readonly liveBytes: number;
  readonly liveBytesEnd: number;
  /** The bytes of buffers outside the JavaScript heap, before and during the work. */
  readonly externalBefore: number;
  readonly externalAfter: number;
}

/** Has the field that the request names in `ask`, or else `failure`. */
export interface Reply {
  readonly failure?: string;
  readonly start?: StartReply;
  readonly memory?: MemoryReply;
}

// 3. Messages about a user's function

export interface SurveyRequest {
  readonly ask: "survey";
  /** The wasm-inputs file is `suite`, relative to the folder `root`. */
  readonly source: { readonly root: string; readonly suite: string };
  /** The question. Each has one field in `SurveyReply`. */
  readonly of: "declaration" | "shares" | "sources" | "variants" | TimedBackend;
}

/** What another JavaScript engine, such as Bun or a browser, needs to load the function. */
export interface FunctionSources extends Pick<WasmInputs, "file" | "sizes" | "unit"> {
  readonly name: string;
  readonly cwd: string;
  readonly sides: Readonly<Record<TimedBackend, SideSource>>;
}

export interface SurveyReply {
  /** The answer to "sources". */
  readonly sources?: FunctionSources;
  /** The answer to "declaration": what the wasm-inputs file declares. */
  readonly declaration?: Pick<WasmFunction, "name" | "unit" | "kind" | "isResident"> & {
    readonly sizes: readonly number[];
    /** The items and bytes of a call at each size, where the file declares them. */
    readonly amounts: readonly Amounts[];
    /** Whether the WASM side also exports a line-by-line port of the TypeScript function. */
    readonly hasPlain: boolean;
  };
  /** The answer to "variants": builds of the WASM side with changed settings, which `--why` times. */
  readonly variants?: {
    /** The settings as the user wrote them. */
    readonly written: Settings;
    /** Each change that applies to this function, and whether it can be timed. */
    readonly built: readonly BuiltChange[];
  };
  /** The answer to "wasm" or "ts": its start-up. `loadNs` is null if the wasm-inputs file has already loaded it. */
  readonly start?: { readonly loadNs: number | null; readonly firstCallNs: number };
  /** The answer to "shares", measured with instrumented calls into WebAssembly (crossings.ts). */
  readonly crossed?: {
    /** How the time divides into computing, copying and calling at the largest size; null if no call was seen. */
    readonly shares: Shares | null;
    /** The calls from WebAssembly into JavaScript per call at that size, and the import that has the most. */
    readonly importCalls?: number;
    readonly mostCalledImport?: string | undefined;
    /** The size at which `memory.growthBytes` was found, if calls leak. */
    readonly leakSize?: number | undefined;
    /** The module's bytes in base64. */
    readonly module: string | null;
    readonly memory: WasmFunction["memory"];
    /** Whether hearsay copies a changed argument back from WASM memory, which the compiler's own glue does not do. */
    readonly addsCopyBack: boolean;
  };
}

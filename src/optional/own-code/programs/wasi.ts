/**
 * The part of WASI (preview 1) that C and Rust libraries import for printing, clocks and random numbers. stdout and
 * stderr go to the log, clocks show simulated time, and random bytes come from the node's seed. There are no files,
 * arguments or environment variables. Layouts: github.com/WebAssembly/WASI, legacy/preview1/docs.md.
 */
import { STDERR, STDIN, STDOUT } from "../nodes/descriptors.js";
import { NodeFault } from "./fault.js";

export const WASI_MODULE = "wasi_snapshot_preview1";

/** The node services on which the WASI calls are built. */
export interface WasiHost {
  readonly memory: () => WebAssembly.Memory;
  /** Receives text in pieces of any length. */
  readonly print: (text: string) => void;
  /** The wall clock and the monotonic one, in microseconds. */
  readonly now: () => number;
  readonly steadyNow: () => number;
  readonly random: () => number;
}

const SUCCESS = 0;
const BAD_DESCRIPTOR = 8;
const CANNOT_SEEK = 70;
const CLOCK_REALTIME = 0;
/** A non-seekable character device looks like a terminal, so the C library line-buffers stdout. */
const CHARACTER_DEVICE = 2;
const FDSTAT_BYTES = 24;
const FILE_TYPE_OFFSET = 0;
const IOVEC_BYTES = 8;
const NS_PER_US = 1000;

type Call = (...values: number[]) => number;

/** Each 32-bit random word supplies four bytes, lowest first. */
function fillRandomly(target: Uint8Array, random: () => number): void {
  for (let index = 0, word = 0; index < target.length; index++) {
    word = index % 4 === 0 ? random() : word >>> 8;
    target[index] = word;
  }
}

/**
 * The imports of one instance. An address beyond the memory throws a RangeError, which ends the node.
 * `at` and `...At` are addresses. WebAssembly passes integers as signed, so `>>> 0` reads them as unsigned.
 */
export function wasiCalls({
  memory,
  print,
  now,
  steadyNow,
  random,
}: WasiHost): Record<string, Call> {
  const view = (): DataView => new DataView(memory().buffer);
  const bytes = (at: number, length: number): Uint8Array =>
    new Uint8Array(memory().buffer, at >>> 0, length >>> 0);
  const writeZeros = (at: number, length: number): number => {
    bytes(at, length).fill(0);
    return SUCCESS;
  };
  // Reports an empty argument list or environment: zero strings, of zero bytes in total.
  const noStrings: Call = (countAt, sizeAt) => {
    writeZeros(countAt, 4);
    return writeZeros(sizeAt, 4);
  };
  const writeTime = (at: number, ns: number): number => {
    view().setBigUint64(at >>> 0, BigInt(Math.round(ns)), true);
    return SUCCESS;
  };
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  return {
    fd_write: (fd, listAt, count, writtenAt) => {
      if (fd !== STDOUT && fd !== STDERR) return BAD_DESCRIPTOR;
      decoder ??= new TextDecoder();
      const words = view();
      let written = 0;
      for (let index = 0; index < count >>> 0; index++) {
        // Each iovec in the list is an address followed by a length.
        const at = (listAt >>> 0) + index * IOVEC_BYTES;
        const piece = bytes(words.getUint32(at, true), words.getUint32(at + 4, true));
        print(decoder.decode(piece, { stream: true }));
        written += piece.length;
      }
      words.setUint32(writtenAt >>> 0, written, true);
      return SUCCESS;
    },
    fd_read: (fd, _list, _count, readAt) => (fd === STDIN ? writeZeros(readAt, 4) : BAD_DESCRIPTOR),
    fd_fdstat_get: (fd, at) => {
      if (fd >>> 0 > STDERR) return BAD_DESCRIPTOR;
      const fdstat = bytes(at, FDSTAT_BYTES).fill(0);
      fdstat[FILE_TYPE_OFFSET] = CHARACTER_DEVICE;
      return SUCCESS;
    },
    fd_seek: () => CANNOT_SEEK,
    fd_close: (fd) => (fd >>> 0 > STDERR ? BAD_DESCRIPTOR : SUCCESS),
    fd_prestat_get: () => BAD_DESCRIPTOR,
    fd_prestat_dir_name: () => BAD_DESCRIPTOR,
    args_sizes_get: noStrings,
    args_get: () => SUCCESS,
    environ_sizes_get: noStrings,
    environ_get: () => SUCCESS,
    clock_time_get: (clock, _precision, at) =>
      writeTime(at, (clock === CLOCK_REALTIME ? now() : steadyNow()) * NS_PER_US),
    clock_res_get: (_clock, at) => writeTime(at, NS_PER_US),
    random_get: (at, length) => {
      fillRandomly(bytes(at, length), random);
      return SUCCESS;
    },
    sched_yield: () => SUCCESS,
    proc_exit: (code) => {
      throw new NodeFault(`exit(${code})`);
    },
  };
}

/** Names of the calls that a node may import. */
export const WASI_CALLS: readonly string[] = Object.keys(wasiCalls({} as WasiHost));

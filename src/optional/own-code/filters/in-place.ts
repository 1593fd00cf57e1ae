/** Runs a filter without state of its own, which works on batches, in rows of the trial's memory. */
import type { FilterFile } from "../../../shared/filter-file.js";
import type { AddUnseen } from "../../../kernels/filter-slot.js";
import { failure, instantiate, refusal, type Exports } from "./exports.js";
import { filterMachine } from "./machine.js";
import { STACK_POINTER } from "./wasm.js";

type OnArrays = (
  rows: Uint32Array,
  rowWords: number,
  nodes: Uint32Array,
  ids: Uint32Array,
  count: number,
  unseen: Uint8Array,
  round: number,
) => void;

/** `round` may be left out. */
const ARGUMENTS_MIN = 6;

/** @param script the exports of a script; undefined for a WebAssembly module */
export function openInPlace(
  { file, code, area }: FilterFile,
  script: Exports | undefined,
  { memory, worker, nodes }: { memory: WebAssembly.Memory; worker: number; nodes: number },
): AddUnseen {
  const exports = script ?? instantiate(file, code, memory);
  const given = exports["addUnseen"] as AddUnseen & OnArrays;
  if (given.length < ARGUMENTS_MIN)
    throw refusal(
      file,
      `it must export create, or else addUnseen must take a batch, in ${ARGUMENTS_MIN} arguments; got ${given.length}`,
    );
  // A stack grows downwards.
  const stackPointer = exports[STACK_POINTER] as WebAssembly.Global | undefined;
  if (area && stackPointer) stackPointer.value = area.end + (worker + 1) * area.stackBytes;
  const addUnseen = script ? withArrays(given, memory.buffer, nodes) : given;
  return (rowsAt, rowBytes, nodesAt, idsAt, count, resultAt, round) => {
    try {
      addUnseen(rowsAt, rowBytes, nodesAt, idsAt, count, resultAt, round);
    } catch (error) {
      throw failure(file, `addUnseen failed in round ${round}`, error);
    }
  };
}

/** A script gets views that end with their lists, so it can reach nothing else. */
function withArrays(addUnseen: OnArrays, buffer: ArrayBufferLike, nodes: number): AddUnseen {
  let rows: Uint32Array | undefined;
  return (rowsAt, rowBytes, nodesAt, idsAt, count, resultAt, round) => {
    const rowWords = rowBytes >>> 2;
    rows ??= new Uint32Array(buffer, rowsAt, nodes * rowWords);
    const receivers = new Uint32Array(buffer, nodesAt, count);
    const ids = new Uint32Array(buffer, idsAt, count);
    const unseen = new Uint8Array(buffer, resultAt, count);
    filterMachine.inRound(round, () =>
      addUnseen(rows!, rowWords, receivers, ids, count, unseen, round),
    );
  };
}

/**
 * The WebAssembly memory of a peer sampling service, shared with the kernels in assembly/views. It is one block:
 *
 *     context | scratch space | one liveness bit per node | one row per node
 *
 * The context is an array of u32 words with the kernels' settings. A row holds one node's view, its list of peers.
 * SCAMP's views have no size limit, so they are linked lists of fixed-size chunks, which are allocated separately.
 */
import {
  AGES_OFFSET,
  ALIVE_AT,
  CHUNK_FREE,
  CHUNK_NEXT,
  CHUNKS_LEFT,
  CHUNK_BYTES,
  CONTEXT_WORDS,
  NODES,
  P0,
  ROWS_AT,
  ROW_BYTES,
  SCRATCH_AT,
  SCRATCH_BYTES,
  SEED,
  SLOTS,
  VIEW,
} from "../../../assembly/views/context.js";
import type { Workspace } from "../../kernels/backend/workspace.js";
import type { ViewSettings } from "./options.js";

/** A SCAMP row holds only the headers of the node's two linked lists. See assembly/views/lists.ts. */
const SCAMP_ROW_BYTES = 16;
/** The capacity of one chunk of a SCAMP list. */
const IDS_PER_CHUNK = 15;
/** A HyParView row starts with two u32 words: the sizes of its active and its passive view. */
export const HYPARVIEW_HEADER_BYTES = 8;
const ID_BYTES = 4;
const AGE_BYTES = 2;
const VECTOR_BYTES = 16;
/** The liveness bits are padded to a multiple of this size, so that the rows after them stay aligned. */
const ALIGNMENT_BYTES = 128;

export interface RowLayout {
  readonly rowBytes: number;
  /** The number of id slots, or 0 if views are linked lists. */
  readonly slots: number;
  /** Byte offset of the ages within a row, or 0 if entries have no age. */
  readonly agesOffset: number;
}

export interface Region {
  readonly at: number;
  readonly bytes: number;
}

/** The layout of one node's row: ids, then ages, each padded to whole SIMD vectors. */
export function rowLayout({ protocol, view, parameters }: ViewSettings): RowLayout {
  if (protocol === "scamp") return { rowBytes: SCAMP_ROW_BYTES, slots: 0, agesOffset: 0 };
  const idsPerVector = VECTOR_BYTES / ID_BYTES;
  if (protocol === "hyparview") {
    const [activeSize = 0, passiveSize = 0] = parameters;
    const slots = roundUp(activeSize + passiveSize, idsPerVector);
    const rowBytes = roundUp(HYPARVIEW_HEADER_BYTES + ID_BYTES * slots, VECTOR_BYTES);
    return { rowBytes, slots, agesOffset: 0 };
  }
  const slots = roundUp(view, idsPerVector);
  const idsBytes = ID_BYTES * slots;
  const agesBytes = roundUp(AGE_BYTES * view, VECTOR_BYTES);
  return { rowBytes: idsBytes + agesBytes, slots, agesOffset: idsBytes };
}

/** The expected number of peers in a view. In SCAMP it grows to about (copies + 1) ln n. */
export function meanViewSize({ protocol, view, nodes, parameters }: ViewSettings): number {
  const [copies = 0] = parameters;
  return protocol === "scamp" ? (copies + 1) * Math.log(nodes) : view;
}

/** The room that SCAMP needs, in ids. Each node has two lists, whose last chunks may be almost empty. */
export function listIds(settings: ViewSettings): number {
  if (settings.protocol !== "scamp") return 0;
  return 2 * settings.nodes * (meanViewSize(settings) + IDS_PER_CHUNK);
}

/** Values to write into the context, each with the index of its word. The imported constants name those indexes. */
export type ContextWords = readonly (readonly [word: number, value: number])[];

/** The words of the context that describe the rows, and the parameters of the protocol. */
export function rowWords(settings: ViewSettings): ContextWords {
  const { rowBytes, slots, agesOffset } = rowLayout(settings);
  return [
    [ROW_BYTES, rowBytes],
    [AGES_OFFSET, agesOffset],
    [VIEW, settings.view],
    [SLOTS, slots],
    // The protocol's parameters go into consecutive words, of which P0 is the first.
    ...settings.parameters.map((value, index) => [P0 + index, value] as const),
  ];
}

export class ViewMemory {
  readonly space: Workspace;
  /** The address of the context, which `word` and `setWord` access. */
  readonly context: number;
  readonly layout: RowLayout;
  /** The object to which the workspace assigns all allocations, so that they can be released together. */
  readonly #owner: object;
  readonly #aliveAt: number;
  readonly rows: Region;
  readonly #chunkRegions: Region[] = [];

  constructor(space: Workspace, owner: object, settings: ViewSettings) {
    const { nodesMax, seed } = settings;
    this.space = space;
    this.#owner = owner;
    this.layout = rowLayout(settings);
    const aliveBytes = roundUp(nodesMax / 8, ALIGNMENT_BYTES);
    const contextBytes = 4 * CONTEXT_WORDS;
    const rowsBytes = nodesMax * this.layout.rowBytes;
    this.context = space.allocate(owner, contextBytes + SCRATCH_BYTES + aliveBytes + rowsBytes);
    const scratch = this.context + contextBytes;
    this.#aliveAt = scratch + SCRATCH_BYTES;
    this.rows = { at: this.#aliveAt + aliveBytes, bytes: rowsBytes };
    const words: ContextWords = [
      [NODES, nodesMax],
      [SEED, seed],
      [ALIVE_AT, this.#aliveAt],
      [SCRATCH_AT, scratch],
      [ROWS_AT, this.rows.at],
      ...rowWords(settings),
    ];
    for (const [index, value] of words) this.setWord(index, value);
  }

  word(index: number): number {
    return this.space.u32[(this.context >>> 2) + index]!;
  }

  setWord(index: number, value: number): void {
    this.space.u32[(this.context >>> 2) + index] = value;
  }

  /** Address of a node's row. */
  row(node: number): number {
    return this.rows.at + node * this.layout.rowBytes;
  }

  isAlive(node: number): boolean {
    return ((this.space.u32[(this.#aliveAt >>> 2) + (node >>> 5)]! >>> (node & 31)) & 1) === 1;
  }

  setAlive(node: number, isAlive: boolean): void {
    const word = (this.#aliveAt >>> 2) + (node >>> 5);
    const bit = 1 << (node & 31);
    const { u32 } = this.space;
    if (isAlive) u32[word]! |= bit;
    else u32[word]! &= ~bit;
  }

  /**
   * Allocates a region of chunks with room for at least `values` more ids in SCAMP's lists. The kernels find available
   * chunks through three words of the context:
   * - CHUNK_NEXT: the address of the first chunk of the newest region that has never been used;
   * - CHUNK_FREE: the head of the free list, in which each chunk starts with the address of the next;
   * - CHUNKS_LEFT: the number of available chunks of both kinds.
   */
  addChunks(values: number): void {
    const chunks = Math.max(1024, Math.ceil(values / IDS_PER_CHUNK));
    const bytes = chunks * CHUNK_BYTES;
    const at = this.space.allocate(this.#owner, bytes);
    const previous = this.#chunkRegions.at(-1);
    if (previous !== undefined) {
      // CHUNK_NEXT is about to leave the previous region, so move that region's unused chunks to the free list.
      const end = previous.at + previous.bytes;
      for (let chunk = this.word(CHUNK_NEXT); chunk < end; chunk += CHUNK_BYTES) {
        this.space.u32[chunk >>> 2] = this.word(CHUNK_FREE);
        this.setWord(CHUNK_FREE, chunk);
      }
    }
    this.#chunkRegions.push({ bytes, at });
    this.setWord(CHUNK_NEXT, at);
    this.setWord(CHUNKS_LEFT, this.word(CHUNKS_LEFT) + chunks);
  }

  /** Bytes of rows and chunks. */
  bytes(): number {
    return this.#chunkRegions.reduce((sum, { bytes }) => sum + bytes, this.rows.bytes);
  }
}

function roundUp(value: number, multiple: number): number {
  return Math.ceil(value / multiple) * multiple;
}

/**
 * The memory of a peer sampling service. One block holds the context, scratch space, liveness bits and view rows. SCAMP
 * also allocates list chunks on demand. The layouts are defined in assembly/views.
 * The context holds the kernels' settings, and a row holds one node's view. SCAMP's views are linked lists of chunks.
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
import type { Workspace } from "../../shared/kernels/workspace.js";
import type { ViewSettings } from "./options.js";

/** Size of a node's list headers, and the number of values per chunk. See assembly/views/lists.ts. */
const LISTS_BYTES = 16;
const CHUNK_VALUES = 15;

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
  if (protocol === "scamp") return { rowBytes: LISTS_BYTES, slots: 0, agesOffset: 0 };
  if (protocol === "hyparview") {
    const [active = 0, passive = 0] = parameters;
    // Two words with the sizes of both views precede the ids, which are looked up four at a time.
    const slots = roundUp(active + passive, 4);
    return { rowBytes: roundUp(4 * (2 + slots), 16), slots, agesOffset: 0 };
  }
  // An id takes 4 bytes and an age 2, so a vector holds four ids or eight ages.
  const slots = roundUp(view, 4);
  return { rowBytes: 4 * slots + 2 * roundUp(view, 8), slots, agesOffset: 4 * slots };
}

/** Values for the context, the array of u32 words from which the kernels read their settings and addresses. */
export type ContextWords = readonly (readonly [word: number, value: number])[];

/** The words of the context that describe the rows, and the parameters of the protocol. */
export function rowWords(settings: ViewSettings): ContextWords {
  const { rowBytes, slots, agesOffset } = rowLayout(settings);
  return [
    [ROW_BYTES, rowBytes],
    [AGES_OFFSET, agesOffset],
    [VIEW, settings.view],
    [SLOTS, slots],
    ...settings.parameters.map((value, index) => [P0 + index, value] as const),
  ];
}

export class ViewMemory {
  readonly space: Workspace;
  /** The address of the context, which `word` and `setWord` access. */
  readonly context: number;
  readonly layout: RowLayout;
  readonly #owner: object;
  readonly #aliveAt: number;
  readonly rows: Region;
  readonly #chunkRegions: Region[] = [];

  constructor(space: Workspace, owner: object, settings: ViewSettings) {
    const { nodesMax, seed } = settings;
    this.space = space;
    this.#owner = owner;
    this.layout = rowLayout(settings);
    const aliveBytes = roundUp(nodesMax / 8, 128);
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
    for (const [word, value] of words) this.setWord(word, value);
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

  /** Adds capacity for `values` values in lists. The remaining old capacity stays usable. */
  addChunks(values: number): void {
    const chunks = Math.max(1024, Math.ceil(values / CHUNK_VALUES));
    const region = { bytes: chunks * CHUNK_BYTES, at: 0 };
    region.at = this.space.allocate(this.#owner, region.bytes);
    const last = this.#chunkRegions.at(-1);
    if (last !== undefined) {
      // Move the unused chunks of the previous region to the free list. A chunk's first word links to the next.
      const end = last.at + last.bytes;
      for (let chunk = this.word(CHUNK_NEXT); chunk < end; chunk += CHUNK_BYTES) {
        this.space.u32[chunk >>> 2] = this.word(CHUNK_FREE);
        this.setWord(CHUNK_FREE, chunk);
      }
    }
    this.#chunkRegions.push(region);
    this.setWord(CHUNK_NEXT, region.at);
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

/**
 * Many XXH64 Merkle trees of one shape in kernel memory, stored level by level as kernels/merkle.ts describes. Names
 * that end in `At` are byte addresses.
 */
import { MERKLE_BLOCK } from "../../kernels/merkle.js";
import type { Workspace } from "../../kernels/backend/workspace.js";
import { itemBuffer } from "./items.js";
import { writeForm, type KeyPlacement, type MerkleShape } from "./shape.js";

const HASH_BYTES = 8;
/** Each level has room for a multiple of this many trees. Its hashes then fill whole pairs of cache lines. */
const TREES_STEP = 16;
/** The form comes first. It takes a pair of lines, which keeps the levels aligned. */
const FORM_BYTES = 128;
/** The pairs that one call compares. The list of their leaves takes at most 64 KiB for trees of 64 leaves. */
const PAIRS_MAX = 256;
/** merkleDiffPairs writes this many words past the end of a list. */
const PADDING_WORDS = 4;

export class Forest {
  /** The address of the roots, with which the forest begins. */
  readonly at: number;
  readonly formAt: number;
  readonly #space: Workspace;
  readonly #shape: MerkleShape;
  readonly #slots: number;

  /**
   * Empty trees.
   * @param owner the object that owns the memory; `space.release(owner)` frees it
   */
  constructor(
    space: Workspace,
    owner: object,
    trees: number,
    shape: MerkleShape,
    placement: KeyPlacement,
  ) {
    this.#space = space;
    this.#shape = shape;
    this.#slots = TREES_STEP * Math.ceil(trees / TREES_STEP);
    // The scratch memory outlives the trees. It comes first, so that freeing them leaves one contiguous block.
    this.#scratch();
    this.formAt = space.allocate(owner, FORM_BYTES + this.#slots * shape.nodes * HASH_BYTES);
    this.at = this.formAt + FORM_BYTES;
    writeForm(space.u32, this.formAt, shape, placement, this.#slots);
    this.#fillEmpty();
  }

  rootAt(tree: number): number {
    return this.at + tree * HASH_BYTES;
  }

  /** The address of each level, root first, and the bytes that one tree has in it. */
  get levels(): { at: number; bytes: number }[] {
    let next = this.at;
    return this.#shape.levels.map(({ nodes }) => {
      const at = next;
      next += this.#slots * nodes * HASH_BYTES;
      return { at, bytes: nodes * HASH_BYTES };
    });
  }

  /**
   * Compares the trees `first[i]` and `second[i]`. The three lists are u32[count].
   * @param comparedAt receives the hashes compared, only for the pairs that differ
   * @param masksAt for trees of up to 64 leaves: a zeroed u64 for each pair, in which the differing leaves' bits are set
   */
  diff(firstAt: number, secondAt: number, count: number, comparedAt: number, masksAt = 0): void {
    const { pairsAt, leavesAt, scratchAt } = this.#scratch();
    const { kernels } = this.#space;
    for (let from = 0; from < count; from += PAIRS_MAX) {
      const a = firstAt + 4 * from;
      const b = secondAt + 4 * from;
      const length = Math.min(PAIRS_MAX, count - from);
      const differing = kernels.merkleDiffRoots(this.at, this.formAt, a, b, length, pairsAt);
      kernels.merkleDiffPairs(
        this.at,
        this.formAt,
        a,
        b,
        pairsAt,
        differing,
        comparedAt + 4 * from,
        leavesAt,
        scratchAt,
        masksAt === 0 ? 0 : masksAt + 8 * from,
      );
    }
  }

  /** The lists of merkleDiffRoots and merkleDiffPairs, in memory that all trees of the workspace share. */
  #scratch(): { pairsAt: number; leavesAt: number; scratchAt: number } {
    const listWords = PAIRS_MAX * this.#shape.leaves + PADDING_WORDS;
    const pairsAt = itemBuffer(this.#space).list(PAIRS_MAX + 2 * listWords + 2 * MERKLE_BLOCK);
    const leavesAt = pairsAt + 4 * PAIRS_MAX;
    return { pairsAt, leavesAt, scratchAt: leavesAt + 4 * listWords };
  }

  /** Hashes one empty tree, and copies each of its levels. Each step doubles the number of copies. */
  #fillEmpty(): void {
    const treeBytes = this.#shape.nodes * HASH_BYTES;
    let from = this.#scratch().leavesAt;
    const { kernels, u8 } = this.#space;
    u8.fill(0, from, from + treeBytes);
    kernels.merkleHashLevels(from, this.formAt);
    // The leaves of an empty tree are 0, like new memory.
    for (const { at, bytes } of this.levels.slice(0, -1)) {
      u8.copyWithin(at, from, from + bytes);
      from += bytes;
      const levelBytes = this.#slots * bytes;
      for (let done = bytes; done < levelBytes; done *= 2)
        u8.copyWithin(at + done, at, at + Math.min(done, levelBytes - done));
    }
  }
}

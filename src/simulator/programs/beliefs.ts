/**
 * Records which peers each node reports as down, and updates the engine's failure detector counts. Only reports about a
 * sample of nodes, the tracked nodes, are kept.
 */
import type { EngineState } from "./engine-state.js";

const WORD_BITS = 32;
/** Words per node in the `downs` bitset, which has one bit per tracked node. */
export const WORDS = 2;

export class Beliefs {
  readonly #engine: EngineState;
  readonly #trackedCount: number;
  /** A view of the engine's `downs` bitset. In a node's words, bit t is set if it believes tracked node t is down. */
  readonly #downs: Uint32Array;

  constructor(engine: EngineState, trackedCount: number) {
    this.#engine = engine;
    this.#trackedCount = trackedCount;
    const at = engine.fieldAt("downs")!;
    this.#downs = engine.words.subarray(at, at + WORDS * engine.plan.nodes);
  }

  /** Records that the running node considers `peer` down or up. */
  note(peer: number, isDown: boolean): void {
    const { kernels, context, self } = this.#engine;
    // The peer's index among the tracked nodes, or their count if it is not one of them.
    const tracked = kernels.trackedIndex(context, this.#trackedCount, peer);
    const isUntracked = tracked === this.#trackedCount;
    if (isUntracked || peer === self) return;
    const word = WORDS * self + Math.floor(tracked / WORD_BITS);
    const bit = 1 << (tracked % WORD_BITS);
    if (((this.#downs[word]! & bit) !== 0) === isDown) return;
    this.#downs[word]! ^= bit;
    if (isDown) kernels.convict(context, this.#trackedCount, self, tracked);
    else kernels.acquit(context, this.#trackedCount, tracked);
  }

  /** Clears the beliefs of a node that stopped. */
  forget(node: number): void {
    this.#downs.fill(0, WORDS * node, WORDS * (node + 1));
  }

  /** For each tracked node, counts how many of the nodes in [first, end) believe that it is down. */
  measure(first: number, end: number): void {
    const { kernels, context } = this.#engine;
    kernels.forgetBelievers(context, this.#trackedCount);
    for (let word = WORDS * first; word < WORDS * end; word++) {
      const base = (word % WORDS) * WORD_BITS;
      for (
        let remainingBits = this.#downs[word]!;
        remainingBits !== 0;
        remainingBits &= remainingBits - 1
      ) {
        const bit = 31 - Math.clz32(remainingBits & -remainingBits); // The index of the lowest set bit.
        kernels.countBeliever(context, this.#trackedCount, base + bit);
      }
    }
    kernels.measureBeliefs(context, this.#trackedCount);
  }
}

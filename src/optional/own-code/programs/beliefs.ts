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

  /** Records that the node whose code is running (`self`) believes `peer` to be down or up. */
  note(peer: number, isDown: boolean): void {
    const { kernels, context, self } = this.#engine;
    // The peer's index among the tracked nodes, or their count if it is not one of them.
    const peerIndex = kernels.trackedIndex(context, this.#trackedCount, peer);
    const isUntracked = peerIndex === this.#trackedCount;
    if (isUntracked || peer === self) return;
    const word = WORDS * self + Math.floor(peerIndex / WORD_BITS);
    const mask = 1 << (peerIndex % WORD_BITS);
    const wasDown = (this.#downs[word]! & mask) !== 0;
    if (wasDown === isDown) return;
    this.#downs[word]! ^= mask;
    // The engine counts each new belief that a peer is down (`convict`), and each retraction of one (`acquit`).
    if (isDown) kernels.convict(context, this.#trackedCount, self, peerIndex);
    else kernels.acquit(context, this.#trackedCount, peerIndex);
  }

  /** Clears the beliefs of a node that stopped. */
  forget(node: number): void {
    this.#downs.fill(0, WORDS * node, WORDS * (node + 1));
  }

  /**
   * For each tracked node, counts its believers: the nodes in [first, end) that believe that it is down. The engine's
   * counts are reset, rebuilt from the bitset, and then added to the trial's measurements.
   */
  measure(first: number, end: number): void {
    const { kernels, context } = this.#engine;
    kernels.forgetBelievers(context, this.#trackedCount);
    for (let word = WORDS * first; word < WORDS * end; word++) {
      const firstPeerIndex = (word % WORDS) * WORD_BITS;
      let remainingBits = this.#downs[word]!;
      while (remainingBits !== 0) {
        const lowestSetBit = 31 - Math.clz32(remainingBits & -remainingBits);
        kernels.countBeliever(context, this.#trackedCount, firstPeerIndex + lowestSetBit);
        remainingBits &= remainingBits - 1; // Clears that bit.
      }
    }
    kernels.measureBeliefs(context, this.#trackedCount);
  }
}

/**
 * Shared `knows` functions, which describe a node's state for the microscope, the step-by-step view of a trial.
 * They read the state by path: `member("members", 2, "status")` is the number `node.members[2].status`, and
 * `row("have")` is the words of the bit set `node.have`.
 */
import type { NodeState, Protocol } from "../protocol.js";

type Knows = NonNullable<Protocol["knows"]>;

/**
 * For a failure detector: what a node believes of each other tracked node, by node id. The tracked nodes are the sample
 * of the cluster that all nodes monitor.
 * @param belief returns the belief about the tracked node with index `s`
 */
export function believes(belief: (state: NodeState, s: number) => string): Knows {
  return (state) => {
    const others = state.tracked.map((other, s) => [other, belief(state, s)] as const);
    return Object.fromEntries(others.filter(([other]) => other !== state.node));
  };
}

/** For detectors that store one bit per tracked node in `downs`. */
export const believesDown: Knows = believes(({ member }, s) =>
  member("downs", s) === 1 ? "down" : "up",
);

const BELIEFS = ["alive", "suspected", "dead"] as const;
/** For the SWIM family. */
export const believesStatus: Knows = believes(
  ({ member }, s) => BELIEFS[member("members", s, "status")] ?? "alive",
);

export function hasBit(words: ArrayLike<number>, bit: number): boolean {
  return ((words[bit >>> 5]! >>> (bit & 31)) & 1) === 1;
}

/**
 * Numbers of the bits that are set: "0 2 5".
 * @param width the low bits of each word that belong to the set
 */
export function bitNumbers(words: ArrayLike<number>, width = 32): string {
  const numbers: number[] = [];
  for (let bit = 0; bit < words.length * width; bit++)
    if ((words[Math.floor(bit / width)]! >>> (bit % width)) & 1) numbers.push(bit);
  return numbers.join(" ");
}

/** Items that a relay has. */
export const hasItems: Knows = ({ row }) => ({ has: bitNumbers(row("have")) });

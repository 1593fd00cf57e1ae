/**
 * Random numbers for events such as joins and walks, which need an unknown number of them.
 *
 * The generator has no state: `drawBelow` hashes its first four arguments to a number below the fifth. The second
 * argument is a "purpose": a constant, such as CONTACT or IN_EVENT, that keeps different uses independent.
 *
 * `c` is the address of the service's context (context.ts). It holds the current event's two-word key (EVENT and
 * EVENT_SECOND), and how many numbers the event has drawn (EVENT_DRAWS).
 */
import { getU32, setU32 } from "../memory";
import { drawBelow, threefry, threefrySecond } from "../kernels/random";
import { CONTACT, EVENT, EVENT_DRAWS, EVENT_SECOND, IN_EVENT, ROUND, SEED } from "./context";
import { isAlive } from "./rows";

/** Starts the random numbers of one event of `node` in this round. */
export function openEvent(c: u32, purpose: u32, node: u32): void {
  // The hash `threefry` yields two words: it returns the first, and `threefrySecond` then returns the other.
  setU32(c, EVENT, threefry(getU32(c, SEED), purpose, getU32(c, ROUND), node));
  setU32(c, EVENT_SECOND, threefrySecond());
  setU32(c, EVENT_DRAWS, 0);
}

/** The next random number of the event, unbiased below `bound`. */
export function nextRandom(c: u32, bound: u32): u32 {
  const count = getU32(c, EVENT_DRAWS);
  setU32(c, EVENT_DRAWS, count + 1);
  return drawBelow(getU32(c, EVENT), IN_EVENT, count, getU32(c, EVENT_SECOND), bound);
}

/** Picks a random live node that joined before `newcomer`, and so has a lower id. At least one must exist. */
export function pickContact(c: u32, newcomer: u32): u32 {
  const earlierNodes: u32 = newcomer;
  let attempt: u32 = 0;
  while (true) {
    const contact = drawBelow(getU32(c, SEED), CONTACT, attempt, newcomer, earlierNodes);
    if (isAlive(c, contact) == 1) return contact;
    attempt++;
  }
}

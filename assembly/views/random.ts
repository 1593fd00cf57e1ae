/**
 * Random streams for events such as joins and walks, which need an unknown number of values. Each stream is keyed
 * by event type, round and node, and has its own counter.
 * `c` is the address of the service's context (context.ts).
 */
import { getU32, setU32 } from "../memory";
import { drawBelow, threefry, threefrySecond } from "../kernels/random";
import { CONTACT, EVENT, EVENT_DRAWS, EVENT_SECOND, IN_EVENT, ROUND, SEED } from "./context";
import { isAlive } from "./rows";

/** Starts the random numbers of one event of `node` in this round. */
export function openEvent(c: u32, purpose: u32, node: u32): void {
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

/** Picks a live node below `newcomer` uniformly at random. At least one must exist. */
export function pickContact(c: u32, newcomer: u32): u32 {
  let attempt: u32 = 0;
  while (true) {
    const contact = drawBelow(getU32(c, SEED), CONTACT, attempt, newcomer, newcomer);
    if (isAlive(c, contact) == 1) return contact;
    attempt++;
  }
}

/** Rumor lifetimes and storage. Each active rumor has its own slot in a node's state, and slots are packed 32 to a cell. */
import { bornBy } from "../../../../assembly/internal";
import { Node, Slots, period, settings, sizes } from "../model";

/** Rounds as ticks, 2^31 - 1 at most. */
export function ticksOf(rounds: f64): u32 {
  return Math.floor(Math.min(rounds * period, 2147483647.0));
}

export function birthInterval(): f64 {
  return period / settings.rumorsPerRound;
}

export function bornBefore(tick: u32): u32 {
  return tick == 0 ? 0 : bornBy(tick - 1, birthInterval(), settings.rumors);
}

/** The number of rumors that expired before a tick. */
export function retiredBefore(tick: u32): u32 {
  const lifetime = ticksOf(settings.lifetimeRounds);
  return tick < lifetime ? 0 : bornBefore(tick - lifetime);
}

export function slotOf(rumor: u32): u32 {
  return rumor & (sizes.slots - 1);
}

export function cellOf(node: Node, rumor: u32): Slots {
  return node.rows[slotOf(rumor) >>> 5];
}

/** The bit of a rumor in the words of its cell. */
export function bitOf(rumor: u32): u32 {
  return 1 << (rumor & 31);
}

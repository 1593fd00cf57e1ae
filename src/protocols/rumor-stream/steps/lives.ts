/**
 * When rumors are born and retired, and where nodes store them. Rumors are numbered from 0 and born at a steady rate. A
 * rumor is retired `lifetimeRounds` after its birth.
 *
 * Until then it has a slot in each node's state, which a later rumor reuses. Slots are stored in groups of 32, called
 * "cells". With 64 slots, rumor 100 has slot 36, which is bit 4 of cell 1.
 */
import { bornBy } from "../../../../assembly/internal";
import { Node, Slots, period, settings, sizes } from "../model";

/** 2^31 - 1. */
const TICKS_MAX: f64 = 2147483647.0;

/** Converts rounds to ticks. `period` is the number of ticks in a round. */
export function ticksOf(rounds: f64): u32 {
  return Math.floor(Math.min(rounds * period, TICKS_MAX));
}

/** The ticks between the births of two rumors. */
export function birthInterval(): f64 {
  return period / settings.rumorsPerRound;
}

/** The number of rumors born before a tick. `bornBy` counts up to and including its tick. */
export function bornBefore(tick: u32): u32 {
  return tick == 0 ? 0 : bornBy(tick - 1, birthInterval(), settings.rumors);
}

/** The number of rumors retired before a tick. */
export function retiredBefore(tick: u32): u32 {
  const lifetime = ticksOf(settings.lifetimeRounds);
  return tick < lifetime ? 0 : bornBefore(tick - lifetime);
}

/** The rumor's number modulo the number of slots, which is a power of two. */
export function slotOf(rumor: u32): u32 {
  return rumor & (sizes.slots - 1);
}

/** The cell that has a rumor's slot. Its words have one bit per slot: `given`, for example, marks accepted rumors. */
export function cellOf(node: Node, rumor: u32): Slots {
  return node.rows[slotOf(rumor) >>> 5];
}

/** The bit of a rumor in the words of its cell. */
export function bitOf(rumor: u32): u32 {
  return 1 << (rumor & 31);
}

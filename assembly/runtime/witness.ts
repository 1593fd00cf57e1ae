/**
 * Hooks for the microscope, which records every message. They are empty here, so compilers remove the calls and
 * ordinary trials pay nothing. One TypeScript bundle replaces this file with src/shared/kernels/witness.ts.
 * `c` is the address of the worker's context (layout/context.ts), and `m` the address of a message.
 */

/** true when the microscope is recording. Loops that only report to it run only then. */
export function isWatched(): bool {
  return false;
}
/** A message, or a timer, is in the wheel, and due in `ticks`. */
export function sawSent(c: u32, m: u32, ticks: u32): void {}
/**
 * The network loses a message as it is sent.
 * @param kind the protocol's own, without flags
 */
export function sawLost(c: u32, from: u32, to: u32, kind: u32): void {}
/** The same for the push in `slot` of the peers that a node chose; only its sender knows its kind. */
export function sawPushLost(c: u32, node: u32, slot: u32): void {}
/** A message that is due is lost at its receiver. */
export function sawGone(c: u32, m: u32): void {}
/** A message that is due waits for its receiver. */
export function sawWaiting(c: u32, m: u32, ticks: u32): void {}
/** A shard takes its next message; 0 when none is left. It has finished with the previous one. */
export function sawTaken(c: u32, m: u32): void {}

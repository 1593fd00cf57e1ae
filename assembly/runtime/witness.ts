/**
 * Hooks for the microscope, which records every message. They are empty here, so compilers remove the calls and
 * ordinary trials pay nothing. One TypeScript bundle replaces this file with src/kernels/witness.ts.
 */

/** true when the microscope is recording. Loops that only report to it run only then. */
export function isWatched(): bool {
  return false;
}
/** A message or a timer has been scheduled, and is due in `ticks`. */
export function sawSent(c: u32, m: u32, ticks: u32): void {}
/**
 * The network loses a message as it is sent.
 * @param kind the protocol's number for that type of message, without the engine's flag bits
 */
export function sawLost(c: u32, from: u32, to: u32, kind: u32): void {}
/** A message that is due is lost at its receiver. */
export function sawGone(c: u32, m: u32): void {}
/** A message that is due waits for its receiver. */
export function sawWaiting(c: u32, m: u32, ticks: u32): void {}
/** The worker has finished with the previous message, and takes `m` from its inbox. `m` is 0 when none is left. */
export function sawTaken(c: u32, m: u32): void {}

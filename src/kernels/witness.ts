/**
 * Forwards message events to a listener (the "witness") that records a trial. The simulator calls the `saw*` hooks.
 * Ordinary builds use the empty hooks of assembly/runtime/witness.ts; the recording bundle uses this file instead.
 * `c` is the address of the worker's context (its state in the shared memory), and `m` the address of a message.
 */

export interface Witness {
  /** A message or a timer has been scheduled, and is due in `ticks`. */
  sent(c: number, m: number, ticks: number): void;
  /** The network loses a message as it is sent. `kind` is the protocol's number for that type of message. */
  lost(c: number, from: number, to: number, kind: number): void;
  /** A message that is due is lost at its receiver. */
  gone(c: number, m: number): void;
  /** A message that is due has to wait for its receiver. */
  waiting(c: number, m: number, ticks: number): void;
  /** The worker has finished with the previous message, and takes `m` from its inbox. `m` is 0 when none is left. */
  taken(c: number, m: number): void;
}

let witness: Witness | undefined;

/** Sets the listener of this thread's bundle. Undefined removes it. */
export function listen(listener: Witness | undefined): void {
  witness = listener;
}

export function isWatched(): boolean {
  return witness !== undefined;
}
export function sawSent(c: number, m: number, ticks: number): void {
  witness?.sent(c, m, ticks);
}
export function sawLost(c: number, from: number, to: number, kind: number): void {
  witness?.lost(c, from, to, kind);
}
export function sawGone(c: number, m: number): void {
  witness?.gone(c, m);
}
export function sawWaiting(c: number, m: number, ticks: number): void {
  witness?.waiting(c, m, ticks);
}
export function sawTaken(c: number, m: number): void {
  witness?.taken(c, m);
}

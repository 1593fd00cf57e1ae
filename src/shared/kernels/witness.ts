/**
 * Forwards message events to a listener (the "witness") that records a trial. In the recording bundle, this file
 * replaces assembly/runtime/witness.ts, which documents the hooks. `c` is the context, and `m` a message's address.
 */

export interface Witness {
  sent(c: number, m: number, ticks: number): void;
  lost(c: number, from: number, to: number, kind: number): void;
  pushLost(c: number, node: number, slot: number): void;
  gone(c: number, m: number): void;
  waiting(c: number, m: number, ticks: number): void;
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
export function sawPushLost(c: number, node: number, slot: number): void {
  witness?.pushLost(c, node, slot);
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

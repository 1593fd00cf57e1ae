/**
 * Forwards message events to a listener (the "witness") that records a trial. The simulator calls the `saw*` hooks.
 * Ordinary builds use the empty hooks of assembly/runtime/witness.ts; the recording bundle uses this file instead.
 * `c` is the address of the worker's context (its state in the shared memory), and `m` the address of a message.
 */
import { IS_PAST } from "../../assembly/runtime/layout/context.js";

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
let words = new Uint32Array();

/** Sets the listener of this thread's bundle, for a trial in this memory. Undefined removes it. */
export function listen(listener: Witness | undefined, memory?: WebAssembly.Memory): void {
  witness = listener;
  words = memory ? new Uint32Array(memory.buffer) : new Uint32Array();
}

/** Nobody listens before time 0. */
const witnessOf = (c: number) => (words[(c >>> 2) + IS_PAST] === 1 ? undefined : witness);

export function isWatched(): boolean {
  return witness !== undefined;
}
export function sawSent(c: number, m: number, ticks: number): void {
  witnessOf(c)?.sent(c, m, ticks);
}
export function sawLost(c: number, from: number, to: number, kind: number): void {
  witnessOf(c)?.lost(c, from, to, kind);
}
export function sawGone(c: number, m: number): void {
  witnessOf(c)?.gone(c, m);
}
export function sawWaiting(c: number, m: number, ticks: number): void {
  witnessOf(c)?.waiting(c, m, ticks);
}
export function sawTaken(c: number, m: number): void {
  witnessOf(c)?.taken(c, m);
}

/**
 * The API (version 1) for hearsay nodes in AssemblyScript, a TypeScript dialect that compiles to WebAssembly. Extend
 * Node, pass an instance to `run`, and re-export the entry points below. Times are microseconds of simulated time.
 */

/** How a message travels. A datagram may be lost. Stream messages arrive in order, and are never lost in transit. */
export const DATAGRAM: u32 = 0;
export const STREAM: u32 = 1;

// The events of `report(event, subject)`.
/** This node has the rumor. */
export const INFORMED: u32 = 1;
/** This node believes that node `subject` is up again, or down. */
export const UP: u32 = 2;
export const DOWN: u32 = 3;
/** Your invariant number `subject` was violated. This ends the trial. */
export const BROKEN: u32 = 4;

// The LAW_ events are for `hearsay hunt`, which runs many cases with different faults. You number the properties.
/** Property `subject`, which must eventually be true, is now false (PENDING) or true (HOLDS) at this node. */
export const LAW_PENDING: u32 = 5;
export const LAW_HOLDS: u32 = 6;
/** Property `subject` must be true in at least one case (EXPECTED, report it in `start`), or is true now (REACHED). */
export const LAW_EXPECTED: u32 = 7;
export const LAW_REACHED: u32 = 8;

@external("hearsay_1", "send")
declare function sendBytes(to: u32, at: usize, length: u32, how: u32): void;
/** Calls the node's `timer(id)` once, `after` microseconds from now. */
@external("hearsay_1", "set_timer")
export declare function setTimer(id: u32, after: f64): void;
@external("hearsay_1", "now")
export declare function now(): f64;
@external("hearsay_1", "random")
export declare function random(): u32;
@external("hearsay_1", "setting")
declare function settingOf(name: usize, length: u32, otherwise: f64): f64;
@external("hearsay_1", "report")
export declare function report(event: u32, subject: u32): void;
@external("hearsay_1", "log")
declare function logText(at: usize, length: u32): void;

/** What a node does. */
export abstract class Node {
  /** Called when the node starts. `self` is its id, and `nodes` is the number of nodes. */
  abstract start(self: u32, nodes: u32): void;
  abstract message(from: u32, bytes: Uint8Array, how: u32): void;
  abstract timer(id: u32): void;
  /** Called on the node where the rumor starts. Only programs that spread a rumor need it. */
  inform(): void {}
}

export function send(to: u32, bytes: Uint8Array, how: u32 = DATAGRAM): void {
  sendBytes(to, bytes.dataStart, bytes.length, how);
}
/** The value of `--set name=value`, or `otherwise`. Ask for all settings in start. */
export function setting(name: string, otherwise: f64): f64 {
  const text = String.UTF8.encode(name);
  return settingOf(changetype<usize>(text), text.byteLength, otherwise);
}
export function log(line: string): void {
  const text = String.UTF8.encode(line);
  logText(changetype<usize>(text), text.byteLength);
}

let node: Node | null = null;
let inbox: Uint8Array = new Uint8Array(0);

/** Registers the node that this WebAssembly instance runs. Call it at the top level of your file. */
export function run(own: Node): void {
  node = own;
}

// The entry points that the simulator calls. Re-export them from your file.

/** Returns the address to which the simulator copies an arriving message, before it calls `message`. */
export function buffer(length: u32): usize {
  inbox = new Uint8Array(length);
  return inbox.dataStart;
}
export function start(self: u32, nodes: u32): void {
  node!.start(self, nodes);
}
export function message(from: u32, _at: usize, _length: u32, how: u32): void {
  node!.message(from, inbox, how);
}
export function timer(id: u32): void {
  node!.timer(id);
}
export function inform(): void {
  node!.inform();
}

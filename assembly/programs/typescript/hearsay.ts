/**
 * A node of hearsay in AssemblyScript, the TypeScript that compiles to WebAssembly: extend Node, hand an instance to `run`,
 * and export the calls of this file. Times are microseconds of simulated time. Version 1 of the interface.
 */

/** How a message travels: alone, and perhaps lost; or in order after those before it, and never lost on the way. */
export const DATAGRAM: u32 = 0;
export const STREAM: u32 = 1;

/** Events of `report`: the node has the rumor; it believes another one up, or down; an invariant was violated. */
export const INFORMED: u32 = 1;
export const UP: u32 = 2;
export const DOWN: u32 = 3;
export const BROKEN: u32 = 4;
/** For a hunt, with a number of your own: a liveness property; something that must happen in some case. */
export const LAW_PENDING: u32 = 5;
export const LAW_HOLDS: u32 = 6;
export const LAW_EXPECTED: u32 = 7;
export const LAW_REACHED: u32 = 8;

@external("hearsay_1", "send")
declare function sendBytes(to: u32, at: usize, length: u32, how: u32): void;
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
  /** The node with the number `self` starts, one of `nodes`. */
  abstract start(self: u32, nodes: u32): void;
  abstract message(from: u32, bytes: Uint8Array, how: u32): void;
  abstract timer(id: u32): void;
  /** Only for a program that spreads a rumor: it begins at this node. */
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

/** The node of this instance; call it where your file begins. */
export function run(own: Node): void {
  node = own;
}

/** Calls of the host: export them from your file. */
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

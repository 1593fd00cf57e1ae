/** An example push-pull node: each period it sends the rumor to a random peer, or asks that peer for it. */
import { INFORMED, Node, random, report, run, send, setTimer, setting } from "./hearsay";
export { buffer, inform, message, start, timer } from "./hearsay";

const ASK: u8 = 0;
const RUMOR: u8 = 1;
const MESSAGE_BYTES: i32 = 32;

class Gossip extends Node {
  self: u32 = 0;
  nodes: u32 = 0;
  /** In microseconds, the unit of `setTimer`. */
  period: f64 = 0;
  isInformed: bool = false;

  start(self: u32, nodes: u32): void {
    this.self = self;
    this.nodes = nodes;
    this.period = setting("periodMs", 1000) * 1000;
    setTimer(0, this.period);
  }
  /** hearsay calls this only on the node where the rumor starts. The others learn it from a message. */
  inform(): void {
    this.learn();
  }
  timer(id: u32): void {
    // Pick one of the other nodes: ids from this node's own upwards are shifted by one.
    const peer = random() % (this.nodes - 1);
    this.call(peer >= this.self ? peer + 1 : peer, this.isInformed ? RUMOR : ASK);
    setTimer(id, this.period);
  }
  message(from: u32, bytes: Uint8Array, _how: u32): void {
    if (bytes[0] == RUMOR) this.learn();
    else if (this.isInformed) this.call(from, RUMOR);
  }
  private learn(): void {
    // Tell hearsay, which measures the spread. The 0 is the event's subject, which INFORMED does not need.
    if (!this.isInformed) report(INFORMED, 0);
    this.isInformed = true;
  }
  private call(peer: u32, kind: u8): void {
    const bytes = new Uint8Array(MESSAGE_BYTES);
    bytes[0] = kind;
    send(peer, bytes);
  }
}

run(new Gossip());

/**
 * SWIM with Lifeguard, as HashiCorp's memberlist runs it: probes in round-robin order, indirect probes with
 * nacks, a ping over TCP, suspicion timers that confirmations shorten, local health, refutation, gossip of
 * news with a transmit limit in packets of bounded size, exchanges of full state. The engine is
 * shared/steps/swim-*.ts, with memberlist's settings of shared/steps/memberlist.ts.
 */
import { startMemberlist } from "../shared/steps/memberlist";
import { swimNextWork } from "../shared/steps/swim-probe";
import { actAll, measureAll, receiveAll } from "../shared/steps/swim-run";

export function start(c: u32): void {
  startMemberlist(c);
}
export function receive(c: u32): void {
  receiveAll(c);
}
export function act(c: u32): void {
  actAll(c);
}
export function nextWork(c: u32): u32 {
  return swimNextWork(c);
}
export function measure(c: u32): void {
  measureAll(c);
}

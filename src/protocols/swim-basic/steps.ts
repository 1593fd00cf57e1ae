/**
 * SWIM (Das, Gupta, Motivala 2002): every period a node pings one other, drawn at random or in round-robin
 * order; after a timeout `indirectChecks` helpers ping it; at the end of the period silence is a failure, or
 * a suspicion that lasts a fixed time. News rides on pings and answers only. The engine is
 * shared/steps/swim-*.ts.
 */
import { NODES, PERIOD, getU32, mul32, parameter, setU32, setting } from "../../../assembly/steps";
import { swimNextWork } from "../shared/steps/swim-probe";
import { actAll, measureAll, receiveAll } from "../shared/steps/swim-run";
import {
  ACK_BYTES, ALARM_BYTES, ALIVE_BYTES, BACKGROUND, INDIRECT_CHECKS, PACKET_BYTES, PING_BYTES, REQUEST_BYTES,
  ROUND_ROBIN, SUBJECTS, SUSPECTS, SUSPICION_TICKS, TIMEOUT, TRANSMITS, cappedTransmits, countHits, rulesAt, ticksOf,
} from "../shared/steps/swim-rules";
import { Parameter } from "./names";

/** Message type, address of the subject, incarnation. */
const NEWS_BYTES: u32 = 12;
/** Sequence number and the address of a third node. */
const THIRD_BYTES: u32 = 8;

export function start(c: u32): void {
  const r = rulesAt(c);
  const suspicion = setting(c, Parameter.suspicionPeriods);
  setU32(r, SUBJECTS, setting(c, Parameter.subjects));
  setU32(r, ROUND_ROBIN, setting(c, Parameter.targets));
  setU32(r, TIMEOUT, ticksOf(c, parameter(c, Parameter.probeTimeout), parameter(c, Parameter.probeInterval)));
  setU32(r, INDIRECT_CHECKS, setting(c, Parameter.indirectChecks));
  setU32(r, SUSPECTS, suspicion > 0 ? 1 : 0);
  setU32(r, SUSPICION_TICKS, mul32(suspicion, getU32(c, PERIOD)));
  setU32(r, TRANSMITS, cappedTransmits(setting(c, Parameter.retransmitMult), getU32(c, NODES)));
  setU32(r, PACKET_BYTES, mul32(setting(c, Parameter.piggybackMax), NEWS_BYTES) + THIRD_BYTES);
  setU32(r, PING_BYTES, 0);
  setU32(r, REQUEST_BYTES, THIRD_BYTES);
  setU32(r, ACK_BYTES, 0);
  setU32(r, ALARM_BYTES, NEWS_BYTES);
  setU32(r, ALIVE_BYTES, NEWS_BYTES);
  setU32(r, BACKGROUND, setting(c, Parameter.backgroundLoad));
  countHits(c);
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

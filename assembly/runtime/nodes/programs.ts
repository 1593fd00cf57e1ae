/**
 * Messages and timers for nodes that are user programs. The host runs the programs and stores the message
 * contents; see src/simulator/programs. A message refers to its contents by a handle, which stays the same if the
 * message returns undelivered.
 * `c` is the address of the worker's context (layout/context.ts), and `m` the address of a message.
 */
import { addF64, getF64, getU32, setU32, toF64 } from "../../memory";
import { BANDWIDTH_AT, BYTES_LEFT, DC_SIZE, DOWNLINK_AT, SLOW_NOW, UPLINK_AT } from "../layout/context";
import { ARRIVED } from "../layout/counters";
import { ALARM_LEFT, ALARM_LIFE, COPY, IN_ORDER, OVER_TCP, PACKET, PACKET_BYTES, PACKET_HANDLE, WAIT_MAX } from "../layout/message";
import { LONGEST_WAIT } from "../layout/network";
import { NO_EDGE, NO_LINK } from "../layout/values";
import { addArrived, countArrived, countBytes } from "../access";
import { later } from "../messages/mailbox";
import { postOne } from "../messages/post-slowly";
import { countPosted, enter, leave } from "../network/carry";
import { latencyOf } from "../network/delay";
import { DROPPED } from "../network/links";
import { downlinkTicks, uplinkTicks } from "../network/rates";
import { slowTicks } from "../network/transport";
import { countCarried } from "../network/zones";
import { hops, receiveRumor } from "../rumor/infection";

/** Linux sizes a send buffer for twice the bytes in flight. */
const WINDOW_ROUND_TRIPS: f64 = 2.0;
/** One stream fills this share of a link's queue, so datagrams beside a few streams are not dropped. */
const QUEUE_SHARE: f64 = 0.25;

/** Sends a datagram, which the network may lose. */
export function sendPacket(c: u32, from: u32, to: u32, handle: u32, bytes: u32): void {
  const latency = latencyOf(c, from, to, PACKET, NO_EDGE);
  writePacket(postOne(c, from, to, PACKET | COPY, 0, bytes, NO_LINK, latency), handle, bytes);
}

/**
 * Sends bytes on a stream. They arrive in order, and a loss or a partition delays them. They return to their sender if
 * the connection breaks.
 * @param earlierBytesTicks ticks until the bytes sent earlier on this stream arrive
 * @returns the value of `earlierBytesTicks` for the stream's next call
 */
export function sendOnStream(c: u32, from: u32, to: u32, handle: u32, bytes: u32, earlierBytesTicks: u32): u32 {
  const kind = PACKET | COPY | OVER_TCP;
  countPosted(c, from, kind, bytes);
  const latency = latencyOf(c, from, to, kind, NO_EDGE);
  // `leave` applies the sender's network rules and returns the delay, or DROPPED. `enter` then creates the message.
  const ticks = leave(c, from, to, kind, bytes, NO_LINK, latency);
  const ticksInOrder = ticks < earlierBytesTicks ? earlierBytesTicks : ticks;
  writePacket(enter(c, from, to, kind, 0, bytes, NO_LINK, latency, ticksInOrder), handle, bytes);
  return ticks == DROPPED ? earlierBytesTicks : ticksInOrder;
}

/** The bytes in flight that keep the slower link of a stream busy. Called while links have rates. */
export function streamWindow(c: u32, from: u32, to: u32): f64 {
  const upTicksPerByte: f64 = getU32(c, UPLINK_AT) == 0 ? 0.0 : uplinkTicks(c, from, 1.0);
  const downTicksPerByte: f64 = getU32(c, DOWNLINK_AT) == 0 ? 0.0 : downlinkTicks(c, to, 1.0);
  const slow: u32 = getU32(c, SLOW_NOW) == 0 ? 0 : slowTicks(c, from, to);
  const roundTrip = toF64((latencyOf(c, from, to, IN_ORDER, NO_EDGE) + slow) << 1);
  const ticks = WINDOW_ROUND_TRIPS * roundTrip + QUEUE_SHARE * getF64(getU32(c, BANDWIDTH_AT), LONGEST_WAIT);
  return ticks / (upTicksPerByte > downTicksPerByte ? upTicksPerByte : downTicksPerByte);
}

/** Adds headers and acknowledgements of a stream to the traffic. They take no time: rates leave a share for them. */
export function countHeaders(c: u32, from: u32, to: u32, bytes: u32): void {
  countBytes(c, toF64(bytes));
  addF64(c, BYTES_LEFT, toF64(bytes));
  if (getU32(c, DC_SIZE) != 0) countCarried(c, to, from, bytes);
}

/** Fills in a packet. `m` is 0 if no message was created. */
function writePacket(m: u32, handle: u32, bytes: u32): void {
  if (m == 0) return;
  setU32(m, PACKET_HANDLE, handle);
  setU32(m, PACKET_BYTES, bytes);
}

/** Counts a packet that a node received. */
export function countTaken(c: u32): void {
  countArrived(c, ARRIVED);
}

/**
 * Sets a timer of any length. A timer longer than WAIT_MAX is set again for the remaining ticks.
 * @param life identifies the node's current incarnation; it is stored in the timer
 */
export function setAlarm(c: u32, node: u32, kind: u32, id: u32, ticks: u32, life: u32): void {
  const delay = ticks < WAIT_MAX ? ticks : WAIT_MAX;
  const m = later(c, node, kind, delay, id);
  if (m == 0) return;
  setU32(m, ALARM_LEFT, ticks - delay);
  setU32(m, ALARM_LIFE, life);
}

/** The program of a node reports that it has the rumor, which it got from `from`. */
export function noteInformed(c: u32, node: u32, from: u32): void {
  // receiveRumor counts an arrival, and countTaken has counted the packet already.
  if (receiveRumor(c, node, from == node ? 0 : hops(c, from)) == 1) addArrived(c, ARRIVED, -1.0);
}

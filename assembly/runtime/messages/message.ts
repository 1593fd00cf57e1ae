/** Accessors for the header of the message at address `m`; see layout/message.ts. */
import { getU32, setU32 } from "../../memory";
import {
  COUNTING_FLAGS, DELAY_SHIFT, KIND_NUMBER, MESSAGE_FROM, MESSAGE_INFO, MESSAGE_PAYLOAD, MESSAGE_TO, WAITED, WAIT_MAX,
} from "../layout/message";

export function messageTo(m: u32): u32 {
  return getU32(m, MESSAGE_TO);
}
export function messageFrom(m: u32): u32 {
  return getU32(m, MESSAGE_FROM);
}
export function messageKind(m: u32): u32 {
  return getU32(m, MESSAGE_INFO) & KIND_NUMBER;
}
/** The message's counting flags: COPY if it carries the data being spread, CONTROL, both, or 0 (a timer). */
export function messageFlags(m: u32): u32 {
  return getU32(m, MESSAGE_INFO) & COUNTING_FLAGS;
}
/** Ticks from sending to receipt, capped at WAIT_MAX. If the message had to wait, they count from its last wait. */
export function messageDelay(m: u32): u32 {
  return (getU32(m, MESSAGE_INFO) >>> DELAY_SHIFT) & WAIT_MAX;
}
/** true when a message was held up on its way, so that its delay is not the network's latency. */
export function hasWaited(m: u32): bool {
  return (getU32(m, MESSAGE_INFO) & WAITED) != 0;
}
/** true for a timer, and for a node's own request that returns because it had no answer. */
export function isOwnMessage(m: u32): bool {
  return (getU32(m, MESSAGE_INFO) & COUNTING_FLAGS) == 0;
}
export function messagePayload(m: u32): u32 {
  return getU32(m, MESSAGE_PAYLOAD);
}
/** Changes the payload. A receiver uses it between two passes over its inbox. */
export function setMessagePayload(m: u32, payload: u32): void {
  setU32(m, MESSAGE_PAYLOAD, payload);
}

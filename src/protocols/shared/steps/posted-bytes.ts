/** Reads the engine's count of bytes, for measures that split it by sender. */
import {
  BYTES, CONTROL, COPY, OUTBOX_COUNT, REQUESTED, SENT, SENT_COUNTS_AT, bytesOf, getF64, getU32, sendPosted, toF64,
} from "../../../../assembly/internal";

/** The bytes sent by the current shard so far. Only differences within one call of the steps are meaningful. */
export function postedBytes(c: u32): f64 {
  if (getU32(c, OUTBOX_COUNT) != 0) sendPosted(c);
  const counts = getU32(c, SENT_COUNTS_AT);
  // The engine counts the messages with and without a payload, which have fixed sizes, and separately all further bytes.
  const copies = getF64(counts, SENT) * toF64(bytesOf(c, COPY, 0));
  return copies + getF64(counts, REQUESTED) * toF64(bytesOf(c, CONTROL, 0)) + getF64(counts, BYTES);
}

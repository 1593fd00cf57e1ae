/** The two sides of a reconciliation, and the opening handshake that the methods share. */
import type { Workspace } from "../../kernels/backend/workspace.js";
import type { Exchange } from "./exchange.js";
import type { Difference, IdSet } from "./id-set.js";
import { MessageWriter, type MessageReader } from "../message.js";

/** Side `a` asks and learns the difference; `b` replies. Each side may see the other's set only through messages. */
export interface Sides {
  /** The memory and the compute kernels that the methods work with. */
  readonly space: Workspace;
  readonly a: IdSet;
  readonly b: IdSet;
  /** Carries the messages. `send(sender, message)` counts one, and returns the receiver's reader for it. */
  readonly exchange: Exchange;
}

/** The first byte of `b`'s reply to the handshake: whether the two sets are equal. */
export const EQUAL = 0;
export const DIFFERENT = 1;

/** Size and checksum of a set: enough to see that two sets are equal, and that a difference is right. */
export interface Summary {
  readonly count: number;
  readonly checksum: bigint;
}

export function writeSummary(writer: MessageWriter, { ids, checksum }: IdSet): MessageWriter {
  return writer.varint(ids.length).word64(checksum);
}

export function readSummary(reader: MessageReader): Summary {
  return { count: reader.varint(), checksum: reader.word64() };
}

export function isSummaryOf({ count, checksum }: Summary, set: IdSet): boolean {
  return count === set.ids.length && checksum === set.checksum;
}

/** Sends the summary of `a`. If the sets match, `b` replies EQUAL; otherwise the caller must send the reply. */
export function handshakeFindsEqual({ a, b, exchange }: Sides): boolean {
  const receivedRequest = exchange.send("a", writeSummary(new MessageWriter(), a));
  if (!isSummaryOf(readSummary(receivedRequest), b)) return false;
  exchange.send("b", new MessageWriter().byte(EQUAL));
  return true;
}

const NO_IDS = new BigUint64Array(0);
export const NO_DIFFERENCE: Difference = { missing: NO_IDS, extra: NO_IDS };

/**
 * The simplest reconciliation method: side `a` asks, and side `b` sends all its ids, 8 bytes each. With
 * `checksumFirst`, the request carries a summary of `a`'s set (its size and checksum). If that matches `b`'s set, the
 * answer is a single byte.
 */
import { differenceOf, type Difference } from "./id-set.js";
import { MessageWriter } from "../message.js";
import {
  DIFFERENT,
  EQUAL,
  isSummaryOf,
  NO_DIFFERENCE,
  readSummary,
  writeSummary,
  type Sides,
} from "./sides.js";

/** First byte of the request. */
const UNCONDITIONAL = 0;
const UNLESS_EQUAL = 1;

export function fullExchange(
  { a, b, exchange }: Sides,
  { checksumFirst }: { readonly checksumFirst: boolean },
): Difference {
  const request = new MessageWriter().byte(checksumFirst ? UNLESS_EQUAL : UNCONDITIONAL);
  if (checksumFirst) writeSummary(request, a);

  const receivedRequest = exchange.send("a", request);
  const isEqual =
    receivedRequest.byte() === UNLESS_EQUAL && isSummaryOf(readSummary(receivedRequest), b);
  const answer = new MessageWriter().byte(isEqual ? EQUAL : DIFFERENT);
  if (!isEqual) answer.varint(b.ids.length).words64(b.ids);

  const receivedAnswer = exchange.send("b", answer);
  if (receivedAnswer.byte() === EQUAL) return NO_DIFFERENCE;
  const idCount = receivedAnswer.varint();
  return differenceOf(a.ids, receivedAnswer.words64(idCount));
}

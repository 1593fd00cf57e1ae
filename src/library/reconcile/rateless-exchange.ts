/**
 * Set reconciliation with a rateless invertible Bloom lookup table (Yang, Gilad, Alizadeh 2024). It encodes a set as an
 * endless sequence of "coded symbols", each of which sums up some of the ids. The more two sets differ, the more
 * symbols it takes to decode their difference.
 *
 * Side `b` streams its symbols until side `a` has decoded the difference and tells it to stop, so no size estimate is
 * needed. Symbols still in flight at that point are not counted, because their number depends on the link.
 */
import { explainsChecksums, type Difference } from "./id-set.js";
import { MessageWriter } from "../message.js";
import { CodedSymbols, RatelessDecoder } from "./rateless.js";
import {
  handshakeFindsEqual,
  DIFFERENT,
  EQUAL,
  NO_DIFFERENCE,
  readSummary,
  writeSummary,
  type Sides,
  type Summary,
} from "./sides.js";

export interface RatelessSettings {
  /** Minimum symbols per message. Later messages grow to a sixteenth of the symbols sent so far. */
  readonly symbolsPerMessage: number;
  readonly seed: number;
}

/** The byte with which side `a` ends the stream, whether or not it has decoded the difference. */
const STOP = EQUAL;

/**
 * The number of symbols after which decoding gives up, for two sets with `ids` ids in all. A difference of n ids
 * normally needs 1.35 n symbols, or 1.8 n for small n.
 */
function symbolsMax(ids: number): number {
  return 3 * ids + 100;
}

/** @returns undefined when the symbols give no difference that matches the checksums */
export function ratelessExchange(sides: Sides, settings: RatelessSettings): Difference | undefined {
  if (handshakeFindsEqual(sides)) return NO_DIFFERENCE;
  const { space, a, b, exchange } = sides;
  const { seed } = settings;
  const theirs = new CodedSymbols(space, { at: b.idsAt, count: b.ids.length }, seed);
  const own = new CodedSymbols(space, { at: a.idsAt, count: a.ids.length }, seed);
  const decoder = new RatelessDecoder(space, own, seed);
  let message = writeSummary(new MessageWriter().byte(DIFFERENT), b);
  let summary: Summary | undefined;
  let difference: Difference | undefined;
  for (;;) {
    const from = decoder.taken; // The number of symbols received so far.
    const count = Math.max(settings.symbolsPerMessage, Math.floor(from / 16));
    theirs.write(message, from, from + count);
    // `send` counts the message, and returns the reader with which `a` reads it.
    const reader = exchange.send("b", message);
    // Only the first message begins with the summary (size and checksum) of `b`'s set.
    if (summary === undefined) {
      reader.byte(); // Skips DIFFERENT.
      summary = readSummary(reader);
    }
    const isDecoded = decoder.read(reader, count, summary.count) > 0;
    if (isDecoded) {
      difference = decoder.found();
      break;
    }
    if (decoder.taken > symbolsMax(a.ids.length + summary.count)) break;
    message = new MessageWriter();
  }
  exchange.send("a", new MessageWriter().byte(STOP));
  for (const each of [theirs, own, decoder]) each.dispose();
  if (difference === undefined) return undefined;
  return explainsChecksums(space, a.checksum, summary.checksum, difference)
    ? difference
    : undefined;
}

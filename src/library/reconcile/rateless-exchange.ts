/**
 * Set reconciliation with a rateless IBLT (Yang, Gilad, Alizadeh 2024). Side `b` streams coded symbols until side `a`
 * has decoded the difference and tells it to stop, so no size estimate is needed. Symbols still in flight at that point
 * are not counted, because their number depends on the link.
 */
import { explainsChecksums, type Difference } from "./id-set.js";
import { MessageWriter } from "./message.js";
import { CodedSymbols, RatelessDecoder } from "./rateless.js";
import {
  handshakeFindsEqual,
  DIFFERENT,
  EQUAL,
  NO_DIFFERENCE,
  readSummary,
  writeSummary,
  type Sides,
} from "./sides.js";

export interface RatelessSettings {
  /** Minimum symbols per message. Later messages grow to a sixteenth of the symbols sent so far. */
  readonly symbolsPerMessage: number;
  readonly seed: number;
}

/** The number of symbols after which decoding gives up. n ids normally need 1.35 n symbols, or 1.8 n for small n. */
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
  let summary: { count: number; checksum: bigint } | undefined;
  let difference: Difference | undefined;
  // The decoder returns 0 until it has the whole difference.
  for (let symbolsUsed = 0; symbolsUsed === 0;) {
    const from = decoder.taken;
    const count = Math.max(settings.symbolsPerMessage, Math.floor(from / 16));
    theirs.write(message, from, from + count);
    const reader = exchange.send("b", message);
    // Only the first message begins with the summary (size and checksum) of `b`'s set.
    if (summary === undefined) {
      reader.byte(); // Skips DIFFERENT.
      summary = readSummary(reader);
    }
    symbolsUsed = decoder.read(reader, count, summary.count);
    if (symbolsUsed > 0) difference = decoder.found();
    else if (decoder.taken > symbolsMax(a.ids.length + summary.count)) break;
    message = new MessageWriter();
  }
  exchange.send("a", new MessageWriter().byte(EQUAL)); // Tells b to stop.
  for (const each of [theirs, own, decoder]) each.dispose();
  if (summary === undefined || difference === undefined) return undefined;
  return explainsChecksums(space, a.checksum, summary.checksum, difference)
    ? difference
    : undefined;
}

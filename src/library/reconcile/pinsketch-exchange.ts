/**
 * Set reconciliation with PinSketch, as in Erlay (Naumenko et al. 2019). A sketch summarises a set of "elements", which
 * are non-zero numbers of `bits` bits. A sketch of capacity c consists of c such numbers, its "syndromes". Merging the
 * sketches of two sets reveals the elements in which the sets differ, if there are at most c.
 *
 * Side `b` sends a sketch, which side `a` merges with its own and decodes. If the capacity was too small, `b` extends
 * the sketch with more syndromes. Under 64 bits, the elements are salted hashes of the ids, so `a` must then request
 * the full ids that it lacks.
 *
 * The code plays both sides: `own` is side `a` and `theirs` is `b`. `exchange.send(sender, message)` counts a message
 * and returns the receiver's reader for it.
 */
import type { FieldBits } from "./field.js";
import { explainsChecksums, wordsOf, type Difference, type IdSet } from "./id-set.js";
import { MessageWriter, type MessageReader } from "../message.js";
import { CAPACITY_MAX, PinSketch, sketchBytes } from "./pinsketch.js";
import {
  handshakeFindsEqual,
  DIFFERENT,
  NO_DIFFERENCE,
  readSummary,
  writeSummary,
  type Sides,
} from "./sides.js";

export interface PinSketchSettings {
  readonly bits: FieldBits;
  /** Capacity of the first sketch. */
  readonly capacity: number;
  readonly seed: number;
}

/** Number of salts to try before sending the full sets. In large sets, shortened ids collide under every salt. */
const SALTS = 4;
/** The high half of the 64-bit seed of the hash that shortens ids. The salt is the low half. */
const SHORT_SEED_HIGH = 5;

/** The elements of a set under one salt. */
interface Elements {
  readonly list: BigUint64Array;
  /** The id of each element. If several ids share an element, the last one. */
  readonly ids: ReadonlyMap<bigint, bigint>;
  /** Whether the set has an id 0 that `list` leaves out. This happens only at 64 bits, where ids are not hashed. */
  readonly hasZero: boolean;
}

/** @returns undefined when a sketch would cost more than all ids, or no salt led to a verified difference */
export function pinsketchExchange(
  sides: Sides,
  settings: PinSketchSettings,
): Difference | undefined {
  if (handshakeFindsEqual(sides)) return NO_DIFFERENCE;
  const salts = settings.bits === 64 ? 1 : SALTS;
  for (let attempt = 0; attempt < salts; attempt++) {
    // Side `a` asks for a sketch with the next salt. Both sides share this loop, so the message is only counted.
    if (attempt > 0) sides.exchange.send("a", new MessageWriter().byte(attempt));
    const salt = (settings.seed + attempt) >>> 0;
    const found = exchangeWithSalt(sides, settings, salt);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Sends sketches of growing capacity, until one gives a verified difference or a larger one cannot help. */
function exchangeWithSalt(
  sides: Sides,
  { bits, capacity }: PinSketchSettings,
  salt: number,
): Difference | undefined {
  const { exchange } = sides;
  const own = elementsOf(sides, sides.a, bits, salt);
  const theirs = elementsOf(sides, sides.b, bits, salt);
  const received: Part[] = [];
  // The first message from `b`: DIFFERENT, the summary (size and checksum) of its set, `hasZero`, and syndromes.
  const opening = writeSummary(new MessageWriter().byte(DIFFERENT), sides.b);
  opening.byte(Number(theirs.hasZero));
  // Each message from `b` carries the syndromes numbered `from` to `end - 1`, so `end` is the current capacity.
  let from = 0;
  let end = Math.min(capacity, capacityMax(bits));
  let reader = exchange.send("b", opening.raw(encodeSyndromes(sides, theirs, bits, from, end)));
  reader.byte(); // Skips DIFFERENT.
  const summary = readSummary(reader);
  const theyHaveZero = reader.byte() === 1;
  for (;;) {
    received.push({ from, end, bytes: reader.raw(sketchBytes(bits, end - from)) });
    const elements = decodeElements(sides, own, bits, received);
    if (elements !== undefined) {
      const found = resolveIds(sides, own, theirs, theyHaveZero, bits, elements);
      if (explainsChecksums(sides.space, sides.a.checksum, summary.checksum, found)) return found;
      // If the sketch had spare capacity, the decoding is trustworthy, so the mismatch comes from ids that hash to the
      // same element. A larger sketch cannot help with that.
      if (elements.length < end) return undefined;
    }
    from = end;
    end *= 2;
    // Give up when the sketch would be as large as all ids, at 8 bytes each.
    if (end > capacityMax(bits) || sketchBytes(bits, end) >= summary.count * 8) return undefined;
    const receivedRequest = exchange.send("a", new MessageWriter().varint(end));
    const part = encodeSyndromes(sides, theirs, bits, from, receivedRequest.varint());
    reader = exchange.send("b", new MessageWriter().raw(part));
  }
}

/** The syndromes of one message, numbered `from` to `end - 1`. */
interface Part {
  readonly from: number;
  readonly end: number;
  readonly bytes: Uint8Array;
}

function capacityMax(bits: FieldBits): number {
  return Math.min(CAPACITY_MAX, 2 ** bits - 1);
}

/** The syndromes that b sends for its set. */
function encodeSyndromes(
  { space }: Sides,
  { list }: Elements,
  bits: FieldBits,
  from: number,
  end: number,
): Uint8Array {
  const sketch = new PinSketch({ capacity: end, bits, backend: space.backend });
  sketch.add(list);
  const bytes = sketch.syndromes(from, end);
  sketch.dispose();
  return bytes;
}

/** Merges the received syndromes with side `a`'s own elements, and decodes the difference. */
function decodeElements(
  { space }: Sides,
  { list }: Elements,
  bits: FieldBits,
  received: readonly Part[],
): BigUint64Array | undefined {
  const options = { capacity: received.at(-1)!.end, bits, backend: space.backend };
  const sketch = new PinSketch(options);
  for (const { from, end, bytes } of received) sketch.setSyndromes(from, end, bytes);
  sketch.add(list);
  const elements = sketch.decode();
  sketch.dispose();
  return elements;
}

/** Maps decoded elements back to ids. Side a asks b for the full ids of short elements that it does not know. */
function resolveIds(
  sides: Sides,
  own: Elements,
  theirs: Elements,
  theyHaveZero: boolean,
  bits: FieldBits,
  elements: BigUint64Array,
): Difference {
  // A decoded element that `a` has gives one of its extra ids. Any other stands for an id that `a` is missing.
  const extra = [...elements].flatMap((element) => own.ids.get(element) ?? []);
  const unknown = elements.filter((element) => !own.ids.has(element));
  // At 64 bits, the elements are the ids. Shorter elements take one more round trip.
  const needsRequest = bits !== 64 && unknown.length > 0;
  const missing = needsRequest ? requestFullIds(sides, theirs, bits, unknown) : [...unknown];
  // A sketch cannot hold the id 0, so the sides compare their flags for it instead.
  if (theyHaveZero && !own.hasZero) missing.push(0n);
  if (own.hasZero && !theyHaveZero) extra.push(0n);
  return {
    missing: BigUint64Array.from(missing).sort(),
    extra: BigUint64Array.from(extra).sort(),
  };
}

/** One round trip: side `a` sends shortened elements, and side `b` answers with the full id of each. */
function requestFullIds(
  { exchange }: Sides,
  theirs: Elements,
  bits: FieldBits,
  elements: BigUint64Array,
): bigint[] {
  const request = new MessageWriter().varint(elements.length);
  for (const element of elements) writeElement(request, element, bits);
  const answer = new MessageWriter();
  const receivedRequest = exchange.send("a", request);
  for (let left = receivedRequest.varint(); left > 0; left--) {
    const element = readElement(receivedRequest, bits);
    // An element that b does not know was decoded wrongly. The checksums will then differ.
    answer.word64(theirs.ids.get(element) ?? 0n);
  }
  return [...exchange.send("b", answer).words64(elements.length)];
}

/** Writes an element in as many bytes as `bits` needs, little-endian. */
function writeElement(writer: MessageWriter, element: bigint, bits: FieldBits): void {
  for (let shift = 0; shift < bits; shift += 8)
    writer.byte(Number((element >> BigInt(shift)) & 0xffn));
}

function readElement(reader: MessageReader, bits: FieldBits): bigint {
  let element = 0n;
  for (let shift = 0; shift < bits; shift += 8) element |= BigInt(reader.byte()) << BigInt(shift);
  return element;
}

/** Turns a set's ids into the elements of a sketch, which must not be 0. */
function elementsOf(sides: Sides, set: IdSet, bits: FieldBits, salt: number): Elements {
  return bits === 64 ? idsAsElements(set) : hashesAsElements(sides, set, bits, salt);
}

/** Each id is its own element. The id 0, which would come first in the sorted set, is left out. */
function idsAsElements(set: IdSet): Elements {
  const list = set.ids.filter((id) => id !== 0n);
  const ids = new Map<bigint, bigint>();
  for (const id of list) ids.set(id, id);
  return { list, ids, hasZero: set.ids[0] === 0n };
}

/** Each id, including 0, is shortened to a salted hash. */
function hashesAsElements({ space }: Sides, set: IdSet, bits: 12 | 32, salt: number): Elements {
  const { kernels } = space;
  const words = wordsOf(set.ids);
  const ids = new Map<bigint, bigint>();
  const mask = bits === 12 ? 0xfff : 0xffffffff;
  const list = new BigUint64Array(set.ids.length);
  for (const [i, id] of set.ids.entries()) {
    // The hash takes the id as two 32-bit words.
    const hash = kernels.xxh64Of8(words[2 * i]!, words[2 * i + 1]!, salt, SHORT_SEED_HIGH);
    // Keep the low `bits` bits as an unsigned number, and replace a result of 0 with 1.
    const element = BigInt((hash & mask) >>> 0 || 1);
    list[i] = element;
    ids.set(element, id);
  }
  return { list, ids, hasZero: false };
}

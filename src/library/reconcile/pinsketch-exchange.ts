/**
 * Set reconciliation with PinSketch, as in Erlay (Naumenko et al. 2019). Side `b` sends a sketch, which side `a` merges
 * with its own and decodes. If the capacity was too small, `b` extends the sketch with more syndromes. In fields under
 * 64 bits, the elements are salted hashes of the ids, so `a` must then request the full ids that it lacks.
 * A sketch of capacity c consists of c syndromes; see pinsketch.ts. Below, `own` is side `a` and `theirs` is `b`.
 */
import type { FieldBits } from "./field.js";
import { explainsChecksums, wordsOf, type Difference, type IdSet } from "./id-set.js";
import { MessageWriter } from "./message.js";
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
/** High seed word of the hashes that shorten ids. */
const SHORT_SEED_HIGH = 5;

/** The elements of a set under one salt. */
interface Elements {
  readonly list: BigUint64Array;
  /** The id of each element. If several ids share an element, the last one. */
  readonly ids: ReadonlyMap<bigint, bigint>;
  /** Whether the id 0 is in the set: it cannot be an element of the field. */
  readonly hasZero: boolean;
}

/** @returns undefined when a sketch would cost more than all ids, or no salt led to a verified difference */
export function pinsketchExchange(
  sides: Sides,
  settings: PinSketchSettings,
): Difference | undefined {
  if (handshakeFindsEqual(sides)) return NO_DIFFERENCE;
  const salts = settings.bits === 64 ? 1 : SALTS;
  for (let salt = 0; salt < salts; salt++) {
    if (salt > 0) sides.exchange.send("a", new MessageWriter().byte(salt));
    const found = exchangeWithSalt(sides, settings, (settings.seed + salt) >>> 0);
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
  const opening = writeSummary(new MessageWriter().byte(DIFFERENT), sides.b);
  opening.byte(Number(theirs.hasZero));
  // Each message from `b` carries the syndromes from .. end - 1, so `end` is the current capacity.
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

/** The received syndromes from .. end - 1. */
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
  { exchange }: Sides,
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
  let missing = [...unknown];
  if (bits !== 64 && unknown.length > 0) {
    // Side `a` sends the number of unknown elements, and then each one, little-endian.
    const request = new MessageWriter().varint(unknown.length);
    for (const element of unknown) {
      for (let shift = 0; shift < bits; shift += 8)
        request.byte(Number((element >> BigInt(shift)) & 0xffn));
    }
    const answer = new MessageWriter();
    const receivedRequest = exchange.send("a", request);
    // Side `b` reads each element, and answers with its full id.
    for (let left = receivedRequest.varint(); left > 0; left--) {
      let element = 0n;
      for (let shift = 0; shift < bits; shift += 8)
        element |= BigInt(receivedRequest.byte()) << BigInt(shift);
      // An element that b does not know was decoded wrongly. The checksums will then differ.
      answer.word64(theirs.ids.get(element) ?? 0n);
    }
    missing = [...exchange.send("b", answer).words64(unknown.length)];
  }
  // A sketch cannot hold the id 0, so the sides compare their flags for it instead.
  if (theyHaveZero && !own.hasZero) missing.push(0n);
  if (own.hasZero && !theyHaveZero) extra.push(0n);
  return {
    missing: BigUint64Array.from(missing).sort(),
    extra: BigUint64Array.from(extra).sort(),
  };
}

/**
 * Turns a set's ids into the elements of a sketch, which must not be 0.
 * - At 64 bits, each id is its own element. The id 0 is left out, and reported as `hasZero`.
 * - At 12 or 32 bits, each id is shortened to a salted hash.
 */
function elementsOf({ space }: Sides, set: IdSet, bits: FieldBits, salt: number): Elements {
  const { kernels } = space;
  const words = wordsOf(set.ids);
  const ids = new Map<bigint, bigint>();
  const mask = bits === 12 ? 0xfff : 0xffffffff;
  // At 64 bits, `list` is complete here and the loop fills only the map. Otherwise the loop fills both.
  const list = bits === 64 ? set.ids.filter((id) => id !== 0n) : new BigUint64Array(set.ids.length);
  for (const [i, id] of set.ids.entries()) {
    if (bits === 64) {
      if (id !== 0n) ids.set(id, id);
      continue;
    }
    const hash = kernels.xxh64Of8(words[2 * i]!, words[2 * i + 1]!, salt, SHORT_SEED_HIGH);
    // Keep the low `bits` bits as an unsigned number, and replace a result of 0 with 1.
    const element = BigInt((hash & mask) >>> 0 || 1);
    list[i] = element;
    ids.set(element, id);
  }
  return { list, ids, hasZero: bits === 64 && set.ids[0] === 0n };
}

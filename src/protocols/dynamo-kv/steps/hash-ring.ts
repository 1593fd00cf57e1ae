/**
 * A consistent hashing ring that is computed instead of stored. Its positions, called "places", are evenly spaced, as
 * in Dynamo's third partitioning strategy.
 *
 * The ring is a sequence of "rounds". A round has n places, one for each of the n nodes, so every node owns one place
 * (its token) per round. The i-th place of a round belongs to node (FACTOR * i + SHIFT) mod n. Each round has its own
 * random FACTOR, coprime to n, so a node has different neighbours in each. The formula gives, for n = 5:
 *
 *              round 0: FACTOR 2, SHIFT 0     round 1: FACTOR 3, SHIFT 4
 *     place    0  1  2  3  4                  5  6  7  8  9
 *     owner    0  2  4  1  3                  4  2  0  3  1
 *
 * The parameter `c` is the address of the engine's context, and `ring` is the address of the words below.
 */
import { NODES, SEED, div32, drawBelow, getU32, mul32, setU32, toF64, toU32 } from "../../../../assembly/internal";

/**
 * Word offsets. The ring stores the number of places, the number of rounds, and then three words per round.
 * INVERSE is the inverse of FACTOR modulo n, which leads from a node back to its place.
 */
const PLACES: u32 = 0;
const ROUNDS: u32 = 1;
const FIRST_ROUND: u32 = 2;
const FACTOR: u32 = 0;
const INVERSE: u32 = 1;
const SHIFT: u32 = 2;
const ROUND_WORDS: u32 = 3;
export const ROUNDS_MAX: u32 = 16;

/** With fewer nodes than this, all rounds are made equal. Any n consecutive places then have different owners. */
const NODES_MIN: u32 = 256;
const ATTEMPTS: u32 = 64;

/**
 * Draws the rounds and writes them at `ring`. n must be below 2^26, so that products are exact in a double.
 *
 * Within a round all owners differ, but a node could appear on both sides of the boundary between two rounds, a "seam".
 * So each SHIFT is redrawn, up to ATTEMPTS times, until no node does so within `distinctSpan` places.
 * @param distinctSpan this many consecutive places should belong to different nodes; at most the number of nodes
 * @param purpose the id of the random stream
 */
export function writeRing(c: u32, ring: u32, rounds: u32, distinctSpan: u32, purpose: u32): void {
  const nodes = getU32(c, NODES);
  setU32(ring, PLACES, mul32(nodes, rounds));
  setU32(ring, ROUNDS, rounds);
  const areRoundsEqual = nodes < NODES_MIN;
  for (let round: u32 = 0; round < rounds; round++) {
    const roundAddress = ring + ((FIRST_ROUND + mul32(round, ROUND_WORDS)) << 2);
    const factor = randomFactor(c, nodes, purpose | (areRoundsEqual ? 0 : round));
    setU32(roundAddress, FACTOR, factor);
    setU32(roundAddress, INVERSE, inverseOf(factor, nodes));
    for (let attempt: u32 = 0; attempt < ATTEMPTS; attempt++) {
      // The bit 0x100 separates the random stream of a round's shift from that of its factor.
      const key = purpose | 0x100 | round;
      setU32(roundAddress, SHIFT, areRoundsEqual ? 0 : drawBelow(getU32(c, SEED), key, attempt, 0, nodes));
      if (areRoundsEqual || round == 0 || hasDistinctOwnersAtSeams(c, ring, round, distinctSpan)) break;
    }
  }
}

/** Checks the seam before `round`. For the last round it also checks the seam at place 0, where the ring closes. */
function hasDistinctOwnersAtSeams(c: u32, ring: u32, round: u32, distinctSpan: u32): bool {
  const nodes = getU32(c, NODES);
  const seam = mul32(round, nodes);
  if (!hasDistinctOwnersAround(c, ring, seam, distinctSpan)) return false;
  return round + 1 < getU32(ring, ROUNDS) || hasDistinctOwnersAround(c, ring, 0, distinctSpan);
}
function hasDistinctOwnersAround(c: u32, ring: u32, seam: u32, distinctSpan: u32): bool {
  for (let before: u32 = 1; before < distinctSpan; before++) {
    const owner = ringOwner(c, ring, placeBefore(ring, seam, before));
    for (let after: u32 = 0; after + before < distinctSpan; after++) {
      if (ringOwner(c, ring, seam + after) == owner) return false;
    }
  }
  return true;
}

/** The node that owns a ring position. */
export function ringOwner(c: u32, ring: u32, place: u32): u32 {
  const nodes = getU32(c, NODES);
  const round = div32(place, nodes);
  const roundAddress = ring + ((FIRST_ROUND + mul32(round, ROUND_WORDS)) << 2);
  const node = mulMod(place - mul32(round, nodes), getU32(roundAddress, FACTOR), nodes) + getU32(roundAddress, SHIFT);
  return node >= nodes ? node - nodes : node;
}
/** The place that a node owns in a round. */
export function ringPlace(c: u32, ring: u32, node: u32, round: u32): u32 {
  const nodes = getU32(c, NODES);
  const roundAddress = ring + ((FIRST_ROUND + mul32(round, ROUND_WORDS)) << 2);
  const shift = getU32(roundAddress, SHIFT);
  const unshifted = node >= shift ? node - shift : node + nodes - shift;
  return mul32(round, nodes) + mulMod(unshifted, getU32(roundAddress, INVERSE), nodes);
}
/** The round that a place lies in. This is also the place's index among its owner's tokens. */
export function ringRound(c: u32, place: u32): u32 {
  return div32(place, getU32(c, NODES));
}
export function placeAfter(ring: u32, place: u32, steps: u32): u32 {
  const places = getU32(ring, PLACES);
  const next = place + steps;
  return next >= places ? next - places : next;
}
export function placeBefore(ring: u32, place: u32, steps: u32): u32 {
  return place >= steps ? place - steps : place + getU32(ring, PLACES) - steps;
}

/** (a * b) mod n, for a, b < n < 2^26. */
function mulMod(a: u32, b: u32, n: u32): u32 {
  const product = toF64(a) * toF64(b);
  let rest = product - toF64(toU32(product / toF64(n))) * toF64(n);
  // The quotient may be off by one where it was rounded.
  if (rest < 0.0) rest = rest + toF64(n);
  if (rest >= toF64(n)) rest = rest - toF64(n);
  return toU32(rest);
}

/** A random number below n that is coprime to n. */
function randomFactor(c: u32, nodes: u32, purpose: u32): u32 {
  let factor: u32 = 1 + drawBelow(getU32(c, SEED), purpose, 0, 0, nodes - 1);
  while (gcd(factor, nodes) != 1) factor = factor + 1 < nodes ? factor + 1 : 1;
  return factor;
}
function gcd(a: u32, b: u32): u32 {
  let x = a;
  let y = b;
  while (y != 0) {
    const rest = x % y;
    x = y;
    y = rest;
  }
  return x;
}
/** The inverse of a modulo n, by the extended Euclidean algorithm. Coefficients are kept mod n to stay non-negative. */
function inverseOf(a: u32, n: u32): u32 {
  let x = n;
  let y = a;
  // Modulo n, x = xCoefficient * a and y = yCoefficient * a. So yCoefficient is the inverse once y is 1.
  let xCoefficient: u32 = 0;
  let yCoefficient: u32 = 1 % n;
  while (y > 1) {
    const quotient = div32(x, y);
    const next = xCoefficient + n - mulMod(quotient % n, yCoefficient, n);
    xCoefficient = yCoefficient;
    yCoefficient = next >= n ? next - n : next;
    const rest = x - mul32(quotient, y);
    x = y;
    y = rest;
  }
  return yCoefficient;
}

/**
 * A consistent hashing ring that is computed instead of stored. The ring consists of `tokens` segments ("rounds") of n
 * positions ("places"). In round t, place i belongs to node (c_t * i + b_t) mod n, where c_t is random and coprime to
 * n. Every node therefore has one token per round, with different neighbours each time. b_t is redrawn until nearby
 * places also have distinct owners across the boundary between two rounds (a "seam"). All ranges have the same size, as
 * in Dynamo's third partitioning strategy.
 * In the code, c_t is FACTOR and b_t is SHIFT. The parameter `c` is unrelated: it is the engine's context.
 */
import { NODES, SEED, div32, drawBelow, getU32, mul32, setU32, toF64, toU32 } from "../../../../assembly/internal";

/** Memory layout, in words: the number of places, the number of rounds, then FACTOR, INVERSE and SHIFT per round. */
const PLACES: u32 = 0;
const ROUNDS: u32 = 1;
const FIRST_ROUND: u32 = 2;
const FACTOR: u32 = 0;
const INVERSE: u32 = 1;
const SHIFT: u32 = 2;
const ROUND_WORDS: u32 = 3;
export const ROUNDS_MAX: u32 = 16;

/** With fewer nodes all rounds are equal, so seams need no special care. */
const NODES_MIN: u32 = 256;
const ATTEMPTS: u32 = 64;

/**
 * Writes the ring at `ring`; n < 2^26, so that products are exact in a double.
 * @param window this many consecutive places belong to different nodes; at most the number of nodes
 * @param purpose the id of the random stream
 */
export function writeRing(c: u32, ring: u32, rounds: u32, window: u32, purpose: u32): void {
  const nodes = getU32(c, NODES);
  setU32(ring, PLACES, mul32(nodes, rounds));
  setU32(ring, ROUNDS, rounds);
  const areRoundsEqual = nodes < NODES_MIN;
  for (let t: u32 = 0; t < rounds; t++) {
    const roundAddress = ring + ((FIRST_ROUND + mul32(t, ROUND_WORDS)) << 2);
    const factor = randomFactor(c, nodes, purpose | (areRoundsEqual ? 0 : t));
    setU32(roundAddress, FACTOR, factor);
    setU32(roundAddress, INVERSE, inverseOf(factor, nodes));
    for (let attempt: u32 = 0; attempt < ATTEMPTS; attempt++) {
      // The bit 0x100 separates the random stream of a round's shift from that of its factor.
      const key = purpose | 0x100 | t;
      setU32(roundAddress, SHIFT, areRoundsEqual ? 0 : drawBelow(getU32(c, SEED), key, attempt, 0, nodes));
      if (areRoundsEqual || t == 0 || isSeamless(c, ring, t, window)) break;
    }
  }
}

/** Whether the places around the seam before round t, and after the last round, belong to different nodes. */
function isSeamless(c: u32, ring: u32, t: u32, window: u32): bool {
  const nodes = getU32(c, NODES);
  const seam = mul32(t, nodes);
  if (!areDistinct(c, ring, seam, window)) return false;
  return t + 1 < getU32(ring, ROUNDS) || areDistinct(c, ring, 0, window);
}
function areDistinct(c: u32, ring: u32, seam: u32, window: u32): bool {
  for (let before: u32 = 1; before < window; before++) {
    const owner = ringOwner(c, ring, placeBefore(ring, seam, before));
    for (let after: u32 = 0; after + before < window; after++) {
      if (ringOwner(c, ring, seam + after) == owner) return false;
    }
  }
  return true;
}

/** The node that owns a ring position. */
export function ringOwner(c: u32, ring: u32, place: u32): u32 {
  const nodes = getU32(c, NODES);
  const t = div32(place, nodes);
  const roundAddress = ring + ((FIRST_ROUND + mul32(t, ROUND_WORDS)) << 2);
  const node = mulMod(place - mul32(t, nodes), getU32(roundAddress, FACTOR), nodes) + getU32(roundAddress, SHIFT);
  return node >= nodes ? node - nodes : node;
}
/** Place of a node's token of round t. */
export function ringPlace(c: u32, ring: u32, node: u32, t: u32): u32 {
  const nodes = getU32(c, NODES);
  const roundAddress = ring + ((FIRST_ROUND + mul32(t, ROUND_WORDS)) << 2);
  const shift = getU32(roundAddress, SHIFT);
  const unshifted = node >= shift ? node - shift : node + nodes - shift;
  return mul32(t, nodes) + mulMod(unshifted, getU32(roundAddress, INVERSE), nodes);
}
/** Round of a place, which is the number of its owner's token. */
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

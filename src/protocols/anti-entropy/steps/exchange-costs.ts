/**
 * Predicts the bytes and round trips that a caller and a callee need to find the difference of their sets of ids.
 * `keys` is the number of ids in a set, and `difference` the number that only one side has. The formulas follow the
 * messages of the real methods in src/library/reconcile, and tests compare the two. Random sizes are taken as means.
 */
import { exponential, naturalLog, normalBelow, toF64, toU32 } from "../../../../assembly/internal";
import { Costs } from "../model";

/** Methods, in the order of src/protocols/anti-entropy/protocol.ts. */
const FULL: u32 = 0;
const CHECKSUM: u32 = 1;
const MERKLE: u32 = 2;
const IBLT: u32 = 3;
const RATELESS: u32 = 4;
const RANGE: u32 = 5;
const PINSKETCH: u32 = 6;

/** Sizes in bytes: the IPv4 and UDP headers, an id, and the tag that gives the type of the next message part. */
export const HEADER: f64 = 28;
export const ID: f64 = 8;
const TAG: f64 = 1;
/** Bytes that describe the shape of a Merkle tree, and bytes of one of its hashes. */
export const FORM: f64 = 2;
export const HASH: f64 = 8;
/** Bytes of a set's checksum. */
const CHECKSUM_BYTES: f64 = 8;
/**
 * An IBLT (invertible Bloom lookup table) sums each id into a few cells. Subtracting two IBLTs reveals the difference,
 * if they have enough cells for it. A cell has a count, and these bytes: a 4-byte checksum and an 8-byte sum of ids.
 */
const CELL: f64 = 12;
/** The strata estimator, which estimates the size of a difference: its number of small IBLTs, and the cells of each. */
const STRATA: u32 = 32;
const STRATUM_CELLS: f64 = 80;
/** Each id goes into this many cells of an IBLT. */
const HASH_FUNCTIONS: f64 = 4;
/**
 * Range reconciliation compares fingerprints (hashes) of ranges of ids. A differing range is split into BUCKETS parts,
 * which is 2^BUCKETS_BITS, until it has fewer than LIST_BELOW ids. Those are then listed.
 */
export const BUCKETS_BITS: u32 = 4;
const BUCKETS: f64 = 16;
const FINGERPRINT: f64 = 16;
export const LIST_BELOW: f64 = 32;

/** Bytes of a set's "summary": its number of ids and its checksum. */
export function summaryBytes(keys: f64): f64 {
  return varintBytes(keys) + CHECKSUM_BYTES;
}
/** The size of a varint, which holds seven bits per byte. */
export function varintBytes(value: f64): f64 {
  let bytes: f64 = 1;
  for (let rest = value; rest >= 128.0; rest = rest / 128.0) bytes = bytes + 1.0;
  return bytes;
}
/** Rounds to whole bytes, so that floating-point totals are exact and do not depend on the order of addition. */
export function roundBytes(bytes: f64): f64 {
  return toF64(toU32(bytes + 0.5));
}

function setCost(costs: Costs, difference: u32, bytes: f64, trips: f64): void {
  costs.byDifference[difference].bytes = roundBytes(bytes);
  costs.byDifference[difference].trips = trips;
}

/**
 * Fills the cost table for differences of 0 .. maxDifference. For the full, checksum, Merkle and range methods it only
 * sets the first message and the cost of equal sets; pair-costs.ts computes the rest per exchange.
 * @param firstSize the number of symbols in the first message of a rateless IBLT, or the first PinSketch's capacity
 */
export function writeCosts(costs: Costs, method: u32, keys: f64, maxDifference: u32, firstSize: u32): void {
  const summary = summaryBytes(keys);
  costs.boundBytes = meanBoundBytes(keys);
  let firstMessageBytes = summary;
  if (method == FULL) firstMessageBytes = TAG;
  if (method == CHECKSUM) firstMessageBytes = TAG + summary;
  if (method == MERKLE) firstMessageBytes = FORM + HASH;
  // The whole set is split once. Each part is sent with its upper bound, but the last bound takes only 1 byte.
  if (method == RANGE) firstMessageBytes = splitBytes(costs) - costs.boundBytes + 1.0;
  // The 1 byte announces that a strata estimator follows.
  if (method == IBLT) firstMessageBytes = summary + 1.0 + strataBytes(keys);
  costs.firstBytes = roundBytes(firstMessageBytes);
  // Equal sets cost one request and a one-byte reply, if the method compares checksums first.
  setCost(costs, 0, HEADER + costs.firstBytes + HEADER + TAG, 1.0);
  if (method == IBLT) writeIblt(costs, keys, maxDifference);
  else if (method == RATELESS) writeRateless(costs, keys, maxDifference, firstSize);
  else if (method == PINSKETCH) writePinSketch(costs, keys, maxDifference, firstSize);
}

/** IBLT: the caller sends a strata estimator, and the callee answers with an IBLT large enough for the difference. */
function writeIblt(costs: Costs, keys: f64, maxDifference: u32): void {
  const request = HEADER + costs.firstBytes;
  for (let difference: u32 = 1; difference <= maxDifference; difference++) {
    // The IBLT has 2 * difference + 20 cells, rounded up to four equal parts: one per hash function.
    const cellsPerHash = toF64((2 * difference + 20 + 3) >>> 2);
    const cells = cellsPerHash * HASH_FUNCTIONS;
    // The answer begins with a tag, the callee's summary, the number of cells and the number of ids. The last one is
    // signed, and zigzag encoding doubles it.
    const head = TAG + summaryBytes(keys) + varintBytes(cells) + varintBytes(2.0 * keys);
    const allCellsBytes = cells * cellBytes(keys, 1.0 / cellsPerHash);
    setCost(costs, difference, request + HEADER + head + allCellsBytes, 1.0);
  }
}

/** The mean size of a strata estimator. Stratum i holds an id with probability 2^-(i + 1); the last holds the rest. */
function strataBytes(keys: f64): f64 {
  let bytes: f64 = 0;
  let ids = keys;
  for (let i: u32 = 0; i < STRATA; i++) {
    if (i < STRATA - 1) ids = ids * 0.5;
    // Poisson probabilities: that the stratum has an id, and that one of its cells has none.
    const stratumUsed = 1.0 - exponential(0.0 - ids);
    const hitChance = HASH_FUNCTIONS / STRATUM_CELLS;
    const cellEmpty = exponential(0.0 - ids * hitChance);
    const usedCellBytes = STRATUM_CELLS * (1.0 - cellEmpty) * (CELL + cellCountBytes(ids, hitChance));
    // An empty cell takes one byte, but only in a used stratum: P(stratum is used) - P(cell is used).
    const emptyCellBytes = STRATUM_CELLS * (stratumUsed - (1.0 - cellEmpty));
    // One byte says whether the stratum is used. If so, its number of ids (doubled by zigzag) and its cells follow.
    bytes = bytes + 1.0 + stratumUsed * varintBytes(2.0 * ids) + usedCellBytes + emptyCellBytes;
  }
  return bytes;
}

/** The mean bytes of a cell that each of `ids` ids enters with probability `hitChance`. An empty one takes one byte. */
function cellBytes(ids: f64, hitChance: f64): f64 {
  const empty = exponential(0.0 - ids * hitChance);
  return empty + (1.0 - empty) * (CELL + cellCountBytes(ids, hitChance));
}

/**
 * The mean bytes of a cell's count, which is sent as its signed distance from the expected count. That takes one byte,
 * a second from a distance of 64 on, and a third from 8192 on. The binomial count is approximated as normal.
 */
function cellCountBytes(ids: f64, hitChance: f64): f64 {
  const variance = ids * hitChance * (1.0 - hitChance);
  if (variance < 1.0) return 1.0;
  // The square root of the variance, written as 1 / e^(-ln(variance) / 2) because `exponential` takes only x <= 0.
  const deviation = 1.0 / exponential(-0.5 * naturalLog(variance));
  // `normalBelow` is the standard normal distribution function. The factor 2 covers both tails.
  const secondByteChance = 2.0 * normalBelow(-63.5 / deviation);
  const thirdByteChance = 2.0 * normalBelow(-8191.5 / deviation);
  return 1.0 + secondByteChance + thirdByteChance;
}

/**
 * Rateless IBLT: the callee streams cells, here called "symbols", until the caller has decoded the difference and stops
 * it. Each message carries `perMessageMin` symbols, or a sixteenth of the total sent so far if that is more.
 */
function writeRateless(costs: Costs, keys: f64, maxDifference: u32, perMessageMin: u32): void {
  const summary = summaryBytes(keys);
  const startAndStopBytes = HEADER + summary + HEADER + TAG;
  for (let difference: u32 = 1; difference <= maxDifference; difference++) {
    // The callee's first message begins with a tag and its own summary.
    setCost(costs, difference, startAndStopBytes + TAG + summary, 1.0);
  }
  // Messages more than four standard deviations beyond the mean are too unlikely to count.
  const symbolsMax = symbolsMean(maxDifference) + 4.0 * symbolsDeviation(maxDifference);
  // One pass per message: adds its bytes to each difference, weighted by the probability that it is sent.
  for (let sentSoFar: u32 = 0; toF64(sentSoFar) <= symbolsMax;) {
    // The larger of `perMessageMin` and sentSoFar / 16.
    const count = perMessageMin > sentSoFar >>> 4 ? perMessageMin : sentSoFar >>> 4;
    // Symbol i contains each id with probability 2 / (i + 2).
    let bytes = HEADER;
    for (let i = sentSoFar; i < sentSoFar + count; i++) bytes = bytes + cellBytes(keys, 2.0 / toF64(i + 2));
    for (let difference: u32 = 1; difference <= maxDifference; difference++) {
      const sendProbability = sentSoFar == 0 ? 1.0 : probabilityOfMore(difference, toF64(sentSoFar));
      costs.byDifference[difference].bytes += bytes * sendProbability;
    }
    sentSoFar = sentSoFar + count;
  }
  // Rounds the totals to whole bytes.
  for (let difference: u32 = 1; difference <= maxDifference; difference++) {
    setCost(costs, difference, costs.byDifference[difference].bytes, 1.0);
  }
}

/** Probability that a difference needs more than `symbols` symbols. */
function probabilityOfMore(difference: u32, symbols: f64): f64 {
  if (difference == 1) return 0.0;
  // A normal approximation; 0.5 is the continuity correction.
  const shortfall = symbolsMean(difference) - symbols - 0.5;
  return normalBelow(shortfall / symbolsDeviation(difference));
}

/** The mean number of symbols that a difference needs. The factors are measured symbols per differing id. */
function symbolsMean(difference: u32): f64 {
  const d = toF64(difference);
  if (d < 2.0) return 1.0;
  if (d < 3.0) return 2.0 * 1.6;
  if (d < 8.0) return d * 1.752;
  if (d < 20.0) return d * interpolate(d, 8.0, 1.752, 20.0, 1.636);
  if (d < 50.0) return d * interpolate(d, 20.0, 1.636, 50.0, 1.516);
  if (d < 100.0) return d * interpolate(d, 50.0, 1.516, 100.0, 1.454);
  return d * interpolate(d, 100.0, 1.454, 512.0, 1.388);
}
/** Interpolates linearly in ln d between two points. */
function interpolate(d: f64, d0: f64, y0: f64, d1: f64, y1: f64): f64 {
  return y0 + ((y1 - y0) * naturalLog(d / d0)) / naturalLog(d1 / d0);
}
/** The standard deviation of that number: 1.6 * difference^0.43, a fit of measured values (2 for 2 ids, 23 for 512). */
function symbolsDeviation(difference: u32): f64 {
  // Divides by difference^-0.43, because `exponential` takes only x <= 0.
  return 1.6 / exponential(-0.43 * naturalLog(toF64(difference)));
}

/**
 * PinSketch: the callee sends a sketch of `capacity` numbers ("syndromes"), which can decode a difference of up to that
 * many ids. While the difference is larger, each further round trip doubles the number of syndromes.
 */
function writePinSketch(costs: Costs, keys: f64, maxDifference: u32, capacity: u32): void {
  const summary = summaryBytes(keys);
  for (let difference: u32 = 1; difference <= maxDifference; difference++) {
    let totalCapacity = capacity;
    let trips: f64 = 1;
    // The first trip. The caller sends its summary. The callee answers with a tag, its summary, one byte that says
    // whether it has the id 0, and the sketch, whose syndromes each have the size of an id.
    let bytes = HEADER + summary + HEADER + TAG + summary + TAG + ID * toF64(totalCapacity);
    for (; totalCapacity < difference; totalCapacity = 2 * totalCapacity) {
      // Each further trip. The caller asks for twice the capacity, and the callee sends the additional syndromes.
      bytes = bytes + HEADER + varintBytes(toF64(2 * totalCapacity)) + HEADER + ID * toF64(totalCapacity);
      trips = trips + 1.0;
    }
    setCost(costs, difference, bytes, trips);
  }
}

/** The bytes of a range that is split into parts. Each part has its upper bound, a tag and a fingerprint. */
export function splitBytes(costs: Costs): f64 {
  return BUCKETS * (costs.boundBytes + TAG + FINGERPRINT);
}
/** The bytes that skip a range in which both sets are equal: its upper bound and a tag. */
export function skipBytes(costs: Costs): f64 {
  return costs.boundBytes + TAG;
}

/** The mean size of a range bound: a length byte, plus the prefix that distinguishes two adjacent random ids. */
function meanBoundBytes(keys: f64): f64 {
  let bytes: f64 = 1;
  let keysPerPrefix = keys;
  for (let k: u32 = 0; k < 8; k++) {
    // A prefix of k bytes is in use with probability 1 - e^-keysPerPrefix, and then one id is the first to have it.
    const firstOfPrefixChance = keysPerPrefix < 1e-6 ? 1.0 : (1.0 - exponential(0.0 - keysPerPrefix)) / keysPerPrefix;
    // Any other id has the same first k bytes as the id before it, and so needs one more.
    bytes = bytes + 1.0 - firstOfPrefixChance;
    keysPerPrefix = keysPerPrefix / 256.0;
  }
  return bytes;
}

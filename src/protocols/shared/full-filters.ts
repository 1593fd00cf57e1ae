/**
 * Computes `falsePositiveRate`: the chance that a node's filter rejects an id that it has never seen, at the time when
 * the filters are fullest. It follows from the bits that are set, so it does not depend on which ids happen to arrive.
 * A model keeps its filters in the fields "filters" and, for a second generation, "otherFilters".
 */
import { popcount } from "../../shared/kernels/memory.js";
import type { InspectedTrial, Inspector } from "../measure-text.js";
import { BLOCK_BITS, type Filter } from "./filters.js";

const BLOCK_WORDS = BLOCK_BITS / 32;
/** The masks that an id can have in a block: one of 32 bits in each word. */
const BLOCK_MASKS = 32 ** BLOCK_WORDS;
/** A larger cluster is sampled: 4 MiB are the filters of 65,536 nodes with 512 bits each, and take a few ms to read. */
const WORDS_READ_MAX = 2 ** 20;
/** Its multiples, modulo 1, are evenly spread and follow no period. */
const GOLDEN_RATIO = (1 + Math.sqrt(5)) / 2;

/** A filter is fullest at the end of the trial, just before a rotation, or before its node loses it in a crash. */
export function fullFilters(filter: Filter, trial: InspectedTrial): Inspector {
  const rateNow = (): number => meanRate(filter, trial);
  if (filter.kind === "exact") return { everyRounds: Infinity, read: () => resultOf(0) };
  if (trial.canNodesFail) return highestOfRounds(rateNow);
  if (filter.kind === "rotating") return fullestRotation(filter, trial, rateNow);
  return { everyRounds: Infinity, read: () => resultOf(rateNow()) };
}

const resultOf = (falsePositiveRate: number) => ({ falsePositiveRate });

function highestOfRounds(rateNow: () => number): Inspector {
  let highest = NaN;
  const read = () => {
    const rate = rateNow();
    if (rate > highest || Number.isNaN(highest)) highest = rate;
    return resultOf(highest);
  };
  return { everyRounds: 1, read };
}

/**
 * Takes the two generations that have received the most ids, as the model's cell "firstCopies" counts them. The highest
 * rate of all rotations would be too high: with one hash for all nodes, it is that of the least lucky ids.
 */
function fullestRotation(filter: Filter, trial: InspectedTrial, rateNow: () => number): Inspector {
  // The ids that had arrived when the older and the active generation were empty.
  let olderStart = 0;
  let activeStart = 0;
  let fullest = { ids: -1, rate: NaN };
  const read = () => {
    const arrived = trial.cell("firstCopies");
    const ids = arrived - olderStart;
    if (ids > fullest.ids) fullest = { ids, rate: rateNow() };
    [olderStart, activeStart] = [activeStart, arrived];
    return resultOf(fullest.rate);
  };
  return { everyRounds: filter.rotateRounds, read };
}

/** The mean over the nodes that are awake; NaN if none is. */
function meanRate({ kind, words, probes }: Filter, trial: InspectedTrial): number {
  const filters = trial.words("filters");
  const others = kind === "rotating" ? trial.words("otherFilters") : undefined;
  const sampled = Math.min(trial.nodes, Math.ceil(WORDS_READ_MAX / words));
  let sum = 0;
  let counted = 0;
  for (let part = 0; part < sampled; part++) {
    // One node from each of equal parts of the cluster, at a varying place, because roles often go by id modulo a number.
    const node = Math.floor(((part + ((part * GOLDEN_RATIO) % 1)) * trial.nodes) / sampled);
    if (!trial.isAwake(node)) continue;
    const first = node * words;
    sum +=
      kind === "classic"
        ? classicRate(filters, first, words, probes)
        : splitBlockRate(filters, others, first, words);
    counted++;
  }
  return sum / counted;
}

/** Each probe of a new id meets a set bit with the share of the bits that are set. */
function classicRate(filters: Int32Array, first: number, words: number, probes: number): number {
  let ones = 0;
  for (let at = first; at < first + words; at++) ones += popcount(filters[at]!);
  // Unlike `**`, products give the same bits in every JavaScript engine.
  let rate = 1;
  for (let probe = 0; probe < probes; probe++) rate *= ones / (32 * words);
  return rate;
}

/** An id has the same block and mask in both generations, so the masks that both contain must count only once. */
function splitBlockRate(
  filters: Int32Array,
  others: Int32Array | undefined,
  first: number,
  words: number,
): number {
  let masks = 0;
  for (let block = first; block < first + words; block += BLOCK_WORDS) {
    masks += masksInBoth(filters, filters, block);
    if (others) masks += masksInBoth(others, others, block) - masksInBoth(filters, others, block);
  }
  return masks / BLOCK_MASKS / (words / BLOCK_WORDS);
}

/** The number of masks whose bits are all set in the block of `a` and in that of `b`. */
function masksInBoth(a: Int32Array, b: Int32Array, block: number): number {
  let masks = 1;
  for (let at = block; at < block + BLOCK_WORDS; at++) masks *= popcount(a[at]! & b[at]!);
  return masks;
}

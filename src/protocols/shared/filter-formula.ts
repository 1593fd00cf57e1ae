/**
 * The false-positive rate that follows from the bits that are set in a built-in Bloom filter. The formula assumes a
 * layout that a changed kernel may not have, so `fitsKernel` tests it where the rate is high enough to count.
 */
import { popcount } from "../../kernels/memory.js";
import type { InspectedTrial } from "../inspection.js";
import { sampleOf, type Count, type FilterQueries } from "./filter-queries.js";
import { BLOCK_WORDS, type Filter } from "./filters.js";

/** The masks that an id can have in a block: one of 32 bits in each word. */
const BLOCK_MASKS = 32 ** BLOCK_WORDS;
/** A larger cluster is sampled: 4 MiB are the filters of 65,536 nodes with 512 bits each, and take a few ms to read. */
const WORDS_READ_MAX = 2 ** 20;
/** `fitsKernel` fills filters of about this many words in all, with an id for each 4 bits. A third of its queries hit. */
const TEST = { words: 1024, idsPerWord: 8, queries: 16_384 };

/** The mean over these nodes, by default those that are awake; NaN if there is none. */
export function formulaRate(
  { kind, words, probes }: Filter,
  trial: InspectedTrial,
  nodes: readonly number[] = sampleOf(trial, Math.ceil(WORDS_READ_MAX / words)),
): number {
  const filters = trial.words("filters");
  const others = kind === "rotating" ? trial.words("otherFilters") : undefined;
  let sum = 0;
  for (const node of nodes) {
    sum +=
      kind === "classic"
        ? classicRate(filters, node * words, words, probes)
        : splitBlockRate(filters, others, node * words, words);
  }
  return sum / nodes.length;
}

/** Whether chance explains the count. The margin is five standard deviations, and three hits for the smallest rates. */
export function agrees({ hits, queries }: Count, rate: number): boolean {
  const expected = rate * queries;
  return Math.abs(hits - expected) <= 5 * Math.sqrt(expected) + 3;
}

/** The results of `fitsKernel`, by backend and shape of the filter. */
const tested = new WeakMap<InspectedTrial["kernels"], Map<string, boolean>>();

/** Whether the formula predicts the kernel's answers for overfull filters. */
export function fitsKernel(filter: Filter, trial: InspectedTrial, queries: FilterQueries): boolean {
  const { kind, words, probes } = filter;
  const shape = `${kind} ${words} ${probes}`;
  const results = tested.get(trial.kernels) ?? new Map<string, boolean>();
  tested.set(trial.kernels, results);
  if (results.has(shape)) return results.get(shape)!;
  const length = Math.min(trial.nodes, Math.ceil(TEST.words / words));
  const nodes = Array.from({ length }, (_, node) => node);
  const fits = queries.withFilled(nodes, TEST.idsPerWord * words, () =>
    agrees(queries.unseen(TEST.queries, nodes), formulaRate(filter, trial, nodes)),
  );
  results.set(shape, fits);
  return fits;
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

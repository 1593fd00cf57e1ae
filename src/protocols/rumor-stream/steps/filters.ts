/**
 * The filters with which nodes recognise rumors that they have seen. `settings.filter` chooses one of four kinds:
 * - exact: never errs. It needs no code here, because the model records which rumors each node has;
 * - split-block: a Bloom filter that sets all bits of a key in one small block;
 * - classic: a Bloom filter that sets `settings.probes` bits anywhere;
 * - rotating: two split-block filters, the "generations" 0 and 1. Both are queried, but only the active one takes keys.
 *
 * Filters are queried in batches, so that cache misses overlap. Copy i of a batch brings the rumor with the number
 * `batch.rumors[i]` to the node `batch.receivers[i]`.
 */
import {
  classicInsert, classicQuery, filterClear, hashKeys32, populationAddUnseen,
} from "../../../../assembly/kernels/bloom";
import { Filter, Node, Salt, nodes, now, scratch, seeded, settings, shard, sizes } from "../model";
import { ticksOf } from "./lives";

/** Random stream that makes the keys differ between trials. */
const TRIAL_SALT = 0xf5000000;
/** A multiplicative hash constant, which turns a node's id into its own salt. */
const NODE_MIXER = 0x9e3779b1;
/** As the address of a second generation: there is none. */
const NO_FILTERS: u32 = 0;
/** Words of a block of a split-block filter. */
const BLOCK_WORDS = 8;

/** For the first `copies` entries of the batch: sets `isUnseen`, and adds the rumor to its receiver's filter. */
export function askFilters(copies: u32): void {
  if (settings.filter == Filter.exact) return;
  // A filter's key is the rumor's number, salted by the trial and optionally by the node. With a `nodeFactor` of 0, all
  // nodes use the same keys, and so have the same false positives.
  const trialSalt = seeded.word(TRIAL_SALT, 0, 0);
  const nodeFactor = settings.salt == Salt.own ? NODE_MIXER : 0;
  const batch = scratch.batch;
  for (let i = 0; i < copies; i++) batch.keys[i] = (batch.receivers[i] * nodeFactor + trialSalt) ^ batch.rumors[i];
  if (settings.filter == Filter.classic) {
    askClassic(copies);
    return;
  }
  const rotates = settings.filter == Filter.rotating;
  const active = rotates ? activeGeneration() : 0;
  // The filters of one generation form one array for all nodes, which begins at that of node 0.
  const olderFilters = rotates ? filterOf(nodes[0], 1 - active) : NO_FILTERS;
  const blocks = Math.floor(sizes.filterWords / BLOCK_WORDS);
  const activeFilters = filterOf(nodes[0], active);
  populationAddUnseen(activeFilters, olderFilters, blocks, batch.receivers, batch.keys, copies, batch.isUnseen);
}

function askClassic(copies: u32): void {
  const bits = 32 * sizes.filterWords;
  const batch = scratch.batch;
  hashKeys32(batch.keys, copies, batch.hashes);
  for (let i = 0; i < copies; i++) {
    const filter = batch.receivers[i].filters;
    // Query a list of 1 hash. The kernel returns the number of hits, so its output in `batch.answer` is not needed.
    const hits = classicQuery(filter, bits, settings.probes, batch.hashes[i], 1, batch.answer);
    batch.isUnseen[i] = hits == 0;
    if (hits == 0) classicInsert(filter, bits, settings.probes, batch.hashes[i], 1);
  }
}

/** The generation that takes new keys. It alternates every `rotateRounds`. */
function activeGeneration(): u32 {
  return Math.floor(now / ticksOf(settings.rotateRounds)) & 1;
}

/** The address of a node's filter of generation `number`, 0 or 1. */
function filterOf(node: Node, number: u32): u32 {
  if (number == 0) return node.filters;
  return node.otherFilters;
}

/** Runs in every tick. When the generations swap roles, it empties the shard's filters of the newly active one. */
export function rotateFilters(): void {
  if (settings.filter != Filter.rotating || now == 0 || now % ticksOf(settings.rotateRounds) != 0) return;
  filterClear(filterOf(nodes[shard.first], activeGeneration()), 4 * sizes.filterWords * (shard.end - shard.first));
}

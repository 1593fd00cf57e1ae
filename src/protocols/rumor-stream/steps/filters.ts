/** The nodes' deduplication filters. A kernel queries them in batches, so that cache misses overlap. */
import {
  classicInsert, classicQuery, filterClear, hashKeys32, populationAddUnseen,
} from "../../../../assembly/kernels/bloom";
import { Filter, Node, Salt, nodes, now, scratch, seeded, settings, shard, sizes } from "../model";
import { ticksOf } from "./lives";

/** Random stream that makes the keys differ between trials. */
const TRIAL_SALT = 0xf5000000;
const NODE_SALT = 0x9e3779b1;
/** Words of a block of a split-block filter. */
const BLOCK_WORDS = 8;

/** For the first `copies` entries of the batch: sets `isUnseen`, and adds the rumor to its receiver's filter. */
export function askFilters(copies: u32): void {
  if (settings.filter == Filter.exact) return;
  const salt = seeded.word(TRIAL_SALT, 0, 0);
  // With a factor of 0, all nodes use the same keys, and so have the same false positives.
  const factor = settings.salt == Salt.own ? NODE_SALT : 0;
  const batch = scratch.batch;
  for (let i = 0; i < copies; i++) batch.keys[i] = (batch.receivers[i] * factor + salt) ^ batch.rumors[i];
  if (settings.filter == Filter.classic) {
    askClassic(copies);
    return;
  }
  const rotates = settings.filter == Filter.rotating;
  // Split-block filters. `active` is a generation's number; `other` is the other generation's address, or 0 for none.
  const active = rotates ? generation() : 0;
  const otherAddress = rotates ? filterOf(nodes[0], 1 - active) : 0;
  const blocks = Math.floor(sizes.filterWords / BLOCK_WORDS);
  populationAddUnseen(filterOf(nodes[0], active), otherAddress, blocks, batch.receivers, batch.keys, copies, batch.isUnseen);
}

function askClassic(copies: u32): void {
  const bits = 32 * sizes.filterWords;
  const batch = scratch.batch;
  hashKeys32(batch.keys, copies, batch.hashes);
  for (let i = 0; i < copies; i++) {
    const filter = batch.receivers[i].filters;
    const seen = classicQuery(filter, bits, settings.probes, batch.hashes[i], 1, batch.answer);
    batch.isUnseen[i] = seen == 0;
    if (seen == 0) classicInsert(filter, bits, settings.probes, batch.hashes[i], 1);
  }
}

/** Which of the two generations takes new rumors. */
function generation(): u32 {
  return Math.floor(now / ticksOf(settings.rotateRounds)) & 1;
}

/** The address of a node's filter of generation `number`, 0 or 1. */
function filterOf(node: Node, number: u32): u32 {
  if (number == 0) return node.filters;
  return node.otherFilters;
}

/** At a rotation the older generation is emptied and takes over. */
export function rotateFilters(): void {
  if (settings.filter != Filter.rotating || now == 0 || now % ticksOf(settings.rotateRounds) != 0) return;
  filterClear(filterOf(nodes[shard.first], generation()), 4 * sizes.filterWords * (shard.end - shard.first));
}

/**
 * Block production and its timing (producer_plugin.cpp). A producer's turn starts at the timestamp of the previous
 * turn's last block. Each block takes one slot to build, minus its share of the production offset, and extends the
 * producer's head as of the start of that build.
 */
import { TICKS_PER_MS, getF64, noteBroken } from "../../../../assembly/internal";
import { Finality, c, count, now, period, settings, sizes, world } from "../model";
import { blockOf, keepBlock } from "./chain";
import { countElections, nodeOf, producerOf } from "./elections";
import { noteFinal, settleLegacy, settleSavanna } from "./finality";
import { afterBlock, sendToProducers } from "./relay";

/** This invariant's position in the declaration's `never`. */
const CONFIRMS_TWICE = 2;

/** Begins and ends blocks. All candidates share one clock. */
export function produce(): void {
  if (now == 0) for (let candidate = 0; candidate < sizes.candidates; candidate++) nodeOf(candidate).isCurrent = true;
  const repetitions = settings.repetitions;
  const turn = Math.floor(now / (repetitions * period));
  const blockTicks = period - (sizes.offsetMs * getF64(c, TICKS_PER_MS)) / repetitions;
  for (let ready = 0; ready <= repetitions; ready++) {
    if (now != turn * repetitions * period + Math.round(blockTicks * ready)) continue;
    const slot = turn * repetitions + ready;
    if (slot > settings.slots) return;
    for (let candidate = 0; candidate < sizes.candidates; candidate++) {
      if (ready > 0) finish(candidate, slot - 1);
      if (ready < repetitions) begin(candidate, slot);
    }
  }
}

/** A producer takes its turn by the schedule that it knows. */
function begin(candidate: u32, slot: u32): void {
  const node = nodeOf(candidate);
  if (!node.isAwake) return;
  const own = world.producerRows[candidate];
  const head = blockOf(node.head);
  if (producerOf(Math.floor(slot / settings.repetitions), head) != candidate) return;
  if (!node.isCurrent && !settings.staleProduction) return;
  if (settings.finality == Finality.legacy && own.made > head.height) return;
  own.buildsOn = node.head;
  // A fork: the last block of the turn before was made, and this producer does not have it.
  const isHandover = slot > 0 && slot % settings.repetitions == 0 && world.made > 0;
  if (isHandover && blockOf(world.made).slot == slot - 1 && head.slot != slot - 1) count.handoverForks++;
}

function finish(candidate: u32, slot: u32): void {
  const node = nodeOf(candidate);
  const own = world.producerRows[candidate];
  const parent = own.buildsOn;
  own.buildsOn = null;
  if (parent == null || !node.isAwake || world.made >= 2 * settings.slots) return;
  world.made++;
  const number = world.made;
  writeBlock(number, parent, candidate, slot);
  keepBlock(node, number);
  count.blocks++;
  noteFinal(number);
  sendToProducers(node, number);
  afterBlock(node, number, null);
}

/** A block begins as a copy of its parent. */
function writeBlock(number: u32, parent: u32, candidate: u32, slot: u32): void {
  const node = nodeOf(candidate);
  const own = world.producerRows[candidate];
  const block = blockOf(number);
  block.copy(blockOf(parent));
  block.parent = parent;
  block.height++;
  block.slot = slot;
  block.producer = candidate;
  // A producer confirms no height twice, on whatever fork.
  block.confirmsFrom = own.made + 1;
  if (block.confirmsFrom <= own.made) noteBroken(c, CONFIRMS_TWICE, node);
  own.made = Math.max(own.made, block.height);
  if (settings.finality == Finality.savanna) settleSavanna(node, block);
  else settleLegacy(number);
  countElections(node, block);
  if (block.height <= count.height) return;
  count.height = block.height;
  count.slotsPassed = slot + 1;
}

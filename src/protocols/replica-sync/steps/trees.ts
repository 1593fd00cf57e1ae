/**
 * Stores the replicas: a 16-bit version of each key, and a Merkle tree over these. `treeHash` selects the design of the
 * tree. A summed tree is that of assembly/kernels/merkle-sums.ts. The other hashes each node's children with XXH64, as
 * the library's trees do (merkle.ts there).
 *
 * The trees are stored level by level, and versions only for the leaves that updates write, so that a round touches few
 * cache lines. Where the leaves are bare, they are the versions.
 */
import {
  FORM_FANOUT_BITS, FORM_LEAF_BITS, FORM_TREES, FORM_WIDTH_LOW, merkleAddItems, merkleHashLevels, merkleUpdate,
} from "../../../../assembly/kernels/merkle";
import { summedUpdate } from "../../../../assembly/kernels/merkle-sums";
import { Kernel, addKernelTime, clearShort, clockMs, copyShort, prefetchAddresses, seedKey } from "../../../../assembly/lists";
import { copy } from "../../../../assembly/memory";
import { Node, TreeHash, Versions, c, nodes, settings, shard, sizes, world } from "../model";
import { Field } from "../names";

export const VERSION_BYTES: u32 = 2;
/** The initial hashes are copied in pieces of up to this size, whose source stays in the cache. */
const PIECE_BYTES: u32 = 16384;

export function isSummed(): bool {
  return settings.treeHash == TreeHash.sum;
}

/** Does the first `length` writes of the batch. */
export function writeToTrees(length: u32): void {
  const batch = shard.batches;
  const startMs = clockMs();
  if (!isSummed()) rehashTrees(length);
  else summedUpdate(world.trees, batch.form, batch.writtenLeaves, batch.writtenKeys, batch.writtenAt, batch.newVersions, length, seedKey(c), batch.itemHashes);
  addKernelTime(c, Field.kernelMs, Kernel.merkleUpdate, startMs);
}

/** The library's kernel takes 64-bit numbers (`Long`). Keys and versions use only the `low` half. */
function rehashTrees(length: u32): void {
  const batch = shard.batches;
  const leafBits = sizes.leafBits;
  prefetchAddresses(c, batch.writtenAt, length);
  for (let i: u32 = 0; i < length; i++) {
    // View the address as an array, so that `version[0]` reads and writes the u16 there.
    const version = batch.writtenAt[i] as Versions;
    batch.writtenTrees[i] = batch.writtenLeaves[i] >>> leafBits;
    batch.longKeys[i].low = batch.writtenKeys[i];
    batch.longOlds[i].low = version[0];
    batch.longNews[i].low = batch.newVersions[i];
    version[0] = batch.newVersions[i];
  }
  // A leaf with one key is the hash of its new version alone.
  const olds: u32 = sizes.keysPerLeaf == 1 ? 0 : batch.longOlds as u32;
  merkleUpdate(world.trees, batch.form, batch.writtenTrees, batch.longKeys, olds, batch.longNews, length, shard.diffScratch);
}

/** Describes the trees for the kernels, and builds that of the initial content, in which every key has version 0. */
export function buildInitialTree(): void {
  const batch = shard.batches;
  batch.form[FORM_LEAF_BITS] = sizes.leafBits;
  batch.form[FORM_FANOUT_BITS] = sizes.fanoutBits;
  batch.form[FORM_WIDTH_LOW] = sizes.keysPerLeaf;
  batch.form[FORM_TREES] = sizes.replicaSlots;
  // Sums leave out version 0.
  if (isSummed()) return;
  for (let key: u32 = 0; key < settings.keys; key++) {
    batch.longKeys[0].low = key;
    // The list of versions is still all zero.
    merkleAddItems(shard.initialTree, batch.form, batch.longKeys, batch.longNews, 1);
  }
  merkleHashLevels(shard.initialTree, batch.form);
}

/** Gives the replicas [first, end) the initial content. */
export function fillReplicas(first: u32, end: u32): void {
  for (let level: u32 = 0; level <= sizes.levels; level++) {
    const at = hashesOf(first, level);
    const bytes = (end - first) * levelBytes(level);
    copyShort(at, (shard.initialTree as u32) + levelOffset(level), levelBytes(level));
    let piece = levelBytes(level);
    for (let done = piece; done < bytes;) {
      if (done <= PIECE_BYTES) piece = done;
      copy(at + done, at, Math.min(piece, bytes - done));
      done += piece;
    }
  }
  const rowBytes = VERSION_BYTES * sizes.versionCount;
  clearShort((world.versions as u32) + first * rowBytes, (end - first) * rowBytes);
}

/** The index of a node's replica. For a node that lost its state, it is that of the extra replica. */
export function replicaOf(node: Node, hasReplica: bool): u32 {
  return hasReplica ? (node as u32) : nodes.length;
}
/** The address of a replica's versions of the keys of a leaf that some update writes. */
export function versionsOf(replica: u32, leaf: u32): u32 {
  return shard.leafVersions[leaf] + replica * versionsBytes();
}
/** The bytes of one replica's versions. */
export function versionsBytes(): u32 {
  return VERSION_BYTES * (sizes.hasBareLeaves == 1 ? sizes.leafCount : sizes.versionCount);
}
/** The address of a level of a replica's tree. The root is level 0. */
export function hashesOf(replica: u32, level: u32): u32 {
  return (world.trees as u32) + sizes.replicaSlots * levelOffset(level) + replica * levelBytes(level);
}
/** The bytes of a level of one tree. */
function levelBytes(level: u32): u32 {
  if (level == sizes.levels && sizes.hasBareLeaves == 1) return versionsBytes();
  return level == 0 ? sizes.storedHashBytes : sizes.storedHashBytes << (sizes.leafBits - (sizes.levels - level) * sizes.fanoutBits);
}
/** The bytes of the levels of one tree above this one. */
function levelOffset(level: u32): u32 {
  let bytes: u32 = 0;
  for (let above: u32 = 0; above < level; above++) bytes += levelBytes(above);
  return bytes;
}

/** Writes to the replicas. They are collected and applied in the order of the nodes, so memory is read forwards. */
import { clockMs } from "../../../../assembly/kernels/clock";
import {
  FORM_FANOUT_BITS, FORM_LEAF_BITS, FORM_TREE_BYTES, FORM_WIDTH_LOW, merkleAddItems, merkleHashLevels, merkleUpdate,
} from "../../../../assembly/kernels/merkle";
import { Kernel, addKernelTime } from "../../../../assembly/runtime/kernel-times";
import {
  END, FIRST, MORTAL, copy, field, getU16, getU32, leadingZeros, lowestBit, mul32, popcount, setBit, setU16, setU32, setting,
} from "../../../../assembly/steps";
import { Field, Parameter } from "../names";
import { BATCH, COMPLETE_NODES, FANOUT_BITS, KEY_STRIDE, LEAF_BITS_MAX, List, Updates, Word } from "./layout";
import { formAt, initialReplica, listAt, replicaBytes, replicaOf, rowBytes, setAt, setWords, tally, treesAt, versionsAt } from "./state";

/** All replicas start equal: every key has version 0. */
export function buildReplicas(c: u32): void {
  const keys = setting(c, Parameter.keys);
  const keyBits: u32 = 31 - leadingZeros(keys);
  const leafBits = keyBits < LEAF_BITS_MAX ? keyBits : LEAF_BITS_MAX;
  const leaves: u32 = 1 << leafBits;
  const form = formAt(c);
  setU32(form, FORM_LEAF_BITS, leafBits);
  setU32(form, FORM_FANOUT_BITS, FANOUT_BITS);
  setU32(form, FORM_WIDTH_LOW, (keys + leaves - 1) >>> leafBits);
  // Root and inner nodes end a cache line, so 16 leaves fill two lines. The versions follow in the same page of memory.
  const treeBytes: u32 = 64 + (((leaves + 7) >>> 3) << 6);
  setU32(form, Word.rootOffset, 56 - (leaves > 16 ? leaves >>> 1 : 0));
  setU32(form, Word.versionsOffset, treeBytes);
  setU32(form, FORM_TREE_BYTES, treeBytes + (((keys + 31) >>> 5) << 6));
  const first = getU32(c, FIRST);
  const tree = treesAt(c) + mul32(first, replicaBytes(c));
  for (let from: u32 = 0; from < keys; from += BATCH) {
    const count = keys - from < BATCH ? keys - from : BATCH;
    for (let i: u32 = 0; i < count; i++) setU32(listAt(c, List.keys), i << 1, from + i);
    merkleAddItems(tree, form, listAt(c, List.keys), listAt(c, List.newVersions), count);
  }
  merkleHashLevels(tree, form);
  for (let node = first; node < getU32(c, END); node++) resetReplica(c, node, first);
  if (first == 0) copyReplica(c, initialReplica(c), first);
}

function resetReplica(c: u32, node: u32, initial: u32): void {
  copyReplica(c, node, initial);
  setBit(field(c, Field.hasReplica), node);
}
function copyReplica(c: u32, to: u32, from: u32): void {
  const replicas = field(c, Field.replicas);
  copy(replicas + mul32(to, replicaBytes(c)), replicas + mul32(from, replicaBytes(c)), replicaBytes(c));
  publishRoot(field(c, Field.roots), to, treesAt(c) + mul32(to, replicaBytes(c)));
}
/** Most comparisons end at equal roots. With the roots in an array of their own, these need not read a tree. */
function publishRoot(roots: u32, replica: u32, tree: u32): void {
  setU32(roots, replica << 1, getU32(tree, 0));
  setU32(roots, (replica << 1) + 1, getU32(tree, 1));
}

/** Writes the accepted updates of the shard into versions and trees. No other shard may read them in this tick. */
export function applyWrites(c: u32): void {
  const flags = listAt(c, List.words);
  if (getU32(flags, Word.writers) == 0) return;
  setU32(flags, Word.writers, 0);
  const writers = field(c, Field.writers);
  const nodes = listAt(c, List.writerNodes);
  const versions = listAt(c, List.newVersions);
  const words = setWords(c);
  const stride = rowBytes(c);
  const firstSet = setAt(c, Updates.known, 0);
  const isMortal = getU32(c, MORTAL) != 0;
  const end = (getU32(c, END) + 31) >>> 5;
  const updates = setting(c, Parameter.updates);
  let complete: u32 = 0;
  let count: u32 = 0;
  for (let group = getU32(c, FIRST) >>> 5; group < end; group++) {
    for (let members = getU32(writers, group); members != 0; members = members & (members - 1)) {
      const node = (group << 5) + lowestBit(members);
      if (isMortal && replicaOf(c, node) != node) resetReplica(c, node, initialReplica(c));
      const known = firstSet + mul32(node, stride);
      const unwritten = known + (mul32(Updates.unwritten, words) << 2);
      let has: u32 = 0;
      for (let word: u32 = 0; word < words; word++) {
        for (let bits = getU32(unwritten, word); bits != 0; bits = bits & (bits - 1)) {
          setU32(nodes, count, node);
          setU32(versions, count << 1, (word << 5) + lowestBit(bits) + 1);
          count++;
          if (count < BATCH) continue;
          writeBatch(c, count);
          count = 0;
        }
        setU32(unwritten, word, 0);
        has += popcount(getU32(known, word));
      }
      complete += has == updates ? 1 : 0;
    }
    setU32(writers, group, 0);
  }
  writeBatch(c, count);
  tally(c, COMPLETE_NODES, complete);
}

/** The lists of keys and versions have u64 entries, whose high words stay 0. */
function writeBatch(c: u32, count: u32): void {
  if (count == 0) return;
  const nodes = listAt(c, List.writerNodes);
  const keys = listAt(c, List.keys);
  const oldVersions = listAt(c, List.oldVersions);
  const newVersions = listAt(c, List.newVersions);
  const stored = versionsAt(c);
  const stride = replicaBytes(c) >>> 1;
  const keyCount = setting(c, Parameter.keys);
  for (let i: u32 = 0; i < count; i++) setU32(keys, i << 1, mul32(getU32(newVersions, i << 1) - 1, KEY_STRIDE) % keyCount);
  for (let i: u32 = 0; i < count; i++) {
    const at = mul32(getU32(nodes, i), stride) + getU32(keys, i << 1);
    setU32(oldVersions, i << 1, getU16(stored, at));
    setU16(stored, at, getU32(newVersions, i << 1));
  }
  const since = clockMs();
  merkleUpdate(treesAt(c), formAt(c), nodes, keys, oldVersions, newVersions, count, listAt(c, List.numbers));
  addKernelTime(c, Field.kernelMs, Kernel.merkleUpdate, since);
  const roots = field(c, Field.roots);
  const trees = treesAt(c);
  for (let i: u32 = 0; i < count; i++) publishRoot(roots, getU32(nodes, i), trees + mul32(getU32(nodes, i), stride << 1));
}

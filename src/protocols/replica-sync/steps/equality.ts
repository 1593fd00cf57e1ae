/** Counts the live nodes whose replicas are complete: they have every update that exists or is still to come. */
import {
  END, FIRST, MORTAL, SHARD, SHARDS, addCell, clear, field, getF64, getU32, mul32, nextUp, parameter, popcount, setBit, setU32, setting,
  shardTallies, toF64,
} from "../../../../assembly/steps";
import { Cell, Field, Parameter } from "../names";
import { COMPLETE_NODES, KNOWN_PAIRS, List, TALLY_COUNT, Updates, Word } from "./layout";
import { listAt, setAt, setWords } from "./state";

/** @param written number of updates that clients have written until now */
export function measureReplicas(c: u32, written: u32): void {
  const tallies = shardTallies(c, Field.tallies, TALLY_COUNT);
  for (let cell = Cell.byPush; cell <= Cell.lostToFilter; cell++) addCell(c, cell, getF64(tallies, cell));
  if (getU32(c, MORTAL) != 0) {
    measureSurvivors(c, written);
    return;
  }
  const nodes = toF64(getU32(c, END) - getU32(c, FIRST));
  addCell(c, Cell.live, nodes);
  addCell(c, Cell.equal, getF64(tallies, COMPLETE_NODES));
  addCell(c, Cell.missing, nodes * parameter(c, Parameter.updates) - getF64(tallies, KNOWN_PAIRS));
}

/**
 * An update can vanish with the nodes that have it. So each shard publishes the updates that its live nodes have, and
 * reads what all shards published at the step before. When all live nodes have exactly this set, their replicas are equal.
 */
function measureSurvivors(c: u32, written: u32): void {
  const counters = listAt(c, List.words);
  const parity = getU32(counters, Word.measurements) & 1;
  setU32(counters, Word.measurements, parity + 1);
  const words = setWords(c);
  const own = existingAt(c, parity, getU32(c, SHARD));
  clear(own, words << 2);
  for (let update = written; update < setting(c, Parameter.updates); update++) setBit(own, update);
  const wanted = listAt(c, List.wanted);
  for (let word: u32 = 0; word < words; word++) {
    let any = getU32(own, word);
    for (let shard: u32 = 0; shard < getU32(c, SHARDS); shard++) any = any | getU32(existingAt(c, 1 - parity, shard), word);
    setU32(wanted, word, any);
  }
  countEqual(c, wanted, own);
}

function existingAt(c: u32, parity: u32, shard: u32): u32 {
  return field(c, Field.existing) + (mul32(mul32(parity, getU32(c, SHARDS)) + shard, setWords(c)) << 2);
}

function countEqual(c: u32, wanted: u32, existing: u32): void {
  const words = setWords(c);
  const end = getU32(c, END);
  let live: u32 = 0;
  let unequal: u32 = 0;
  let missing: u32 = 0;
  for (let node = nextUp(c, getU32(c, FIRST), end); node < end; node = nextUp(c, node + 1, end)) {
    const known = setAt(c, Updates.known, node);
    let differences: u32 = 0;
    for (let word: u32 = 0; word < words; word++) {
      const has = getU32(known, word);
      differences = differences | (has ^ getU32(wanted, word)) | getU32(known, mul32(Updates.unwritten, words) + word);
      missing += popcount(getU32(wanted, word) & ~has);
      if ((has & ~getU32(existing, word)) != 0) setU32(existing, word, getU32(existing, word) | has);
    }
    live++;
    unequal += (differences | (0 - differences)) >>> 31;
  }
  addCell(c, Cell.equal, toF64(live - unequal));
  addCell(c, Cell.live, toF64(live));
  addCell(c, Cell.missing, toF64(missing));
}

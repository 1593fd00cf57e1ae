/**
 * Compares the changes that each node's proxy has applied (`node.followed`) with those that have really happened
 * (`shard.happened`). Both are bit sets, stored in 32-bit words:
 *
 *     words 0 to endpointWords - 1   changes of single endpoints; an even bit adds one, an odd bit removes one
 *     word endpointWords             deaths of the "tracked" nodes, a sample of up to 32 that stands for all nodes
 *     the last word                  returns of the tracked nodes
 *
 * The results go to `cells`, the counters from which measures.ts derives the measures:
 * - `live` and `current`: the proxies that are up, and those of them that have applied all changes;
 * - `stale`: the changes that proxies have not applied ("unknown" changes), summed over the proxies;
 * - `deadRequests`: the endpoints that proxies still use although they are gone, summed likewise;
 * - two lists, with an entry for each of the first 64 endpoint changes and then one for each death. `cells.happened` is
 *   1 if the bit is set in `shard.happened`, and `cells.unknown` counts the proxies that have not applied the change.
 */
import { MORTAL, getU32, isCut, isDownNow, isGone, isPaused, trackedNode } from "../../../../assembly/internal";
import { Changes, Node, addTallies, c, cells, lowestBit, now, period, popcount, settings, shard, sizes, world } from "../model";
import { weightOf } from "./weights";

/** Bit mask of the odd-numbered changes, which remove an endpoint. */
const REMOVALS = 0xaaaaaaaa;
/** The index of the first death in `cells.happened` and `cells.unknown`. */
const FIRST_DEATH_CELL = 64;
/** The samples in one period. */
const STEPS_PER_PERIOD = 10.0;

export function measure(): void {
  if (getU32(c, MORTAL) == 0) measureCounts();
  else measureProxies();
  addTallies(); // Adds the model's running counters to the cells of the same names.
  for (let change = 0; change < FIRST_DEATH_CELL; change++) {
    cells.delay[change] = Math.max(cells.delay[change], (shard.delayTicks[change] * STEPS_PER_PERIOD) / period);
  }
  // The rest is the same in all shards, so only one counts it: nodes that wait for a server (hub), and the true state.
  if (!shard.isFirst) return;
  for (let hub = 0; hub < settings.hubs; hub++) {
    cells.listsWaiting += world.hubs[hub].waiting;
    cells.hubsAway += isDownNow(c, hub) | isPaused(c, hub);
    if (isCut(c, 0, hub)) cells.hubsCut++;
  }
  const happened = shard.happened.words;
  // Each loop visits the set bits of one word: `bits &= bits - 1` clears the lowest.
  for (let word = 0; word < sizes.timedWords; word++) {
    for (let bits = happened[word]; bits != 0; bits &= bits - 1) cells.happened[32 * word + lowestBit(bits)]++;
  }
  for (let bits = happened[sizes.endpointWords]; bits != 0; bits &= bits - 1) cells.happened[FIRST_DEATH_CELL + lowestBit(bits)]++;
  if (getU32(c, MORTAL) == 0) return;
  for (let subject = 0; subject < settings.subjects; subject++) cells.subjectsDown += isGone(c, trackedNode(c, settings.subjects, subject));
}

/**
 * Times and counts the changes that a proxy is about to apply. If no node can fail, a sample then need not visit the
 * nodes.
 */
export function countUpdate(node: Node): void {
  for (let word = 0; word < sizes.timedWords; word++) {
    for (let bits = node.heard.words[word] & ~node.followed.words[word]; bits != 0; bits &= bits - 1) {
      const change = 32 * word + lowestBit(bits);
      shard.delayTicks[change] = now - shard.changes[change].tick;
    }
  }
  if (getU32(c, MORTAL) == 1) return;
  let applied = 0;
  for (let word = 0; word < sizes.endpointWords; word++) applied += popcount(node.followed.words[word]);
  for (let word = 0; word < sizes.endpointWords; word++) {
    for (let bits = node.heard.words[word] & ~node.followed.words[word]; bits != 0; bits &= bits - 1) {
      shard.applied[32 * word + lowestBit(bits)]++;
      shard.appliedMore[applied]++;
      applied++;
    }
  }
}
function measureCounts(): void {
  const proxies = shard.end - shard.first;
  cells.live += proxies;
  cells.current += shard.happened.isEmpty() ? proxies : shard.appliedMore[shard.happened.count() - 1];
  for (const change of shard.happened) {
    const unaware = proxies - shard.applied[change];
    cells.stale += unaware;
    if (change % 2 == 1) cells.deadRequests += unaware;
    if (change < FIRST_DEATH_CELL) cells.unknown[change] += unaware;
  }
}

/** Consecutive nodes usually have the same state, so each run of equal proxies is compared only once. */
function measureProxies(): void {
  let followed: Changes | null = null;
  let runLength = 0;
  for (const node of shard.upNodes) {
    if (followed == null || !areEqual(node.followed, followed)) {
      if (followed != null) countProxies(followed, runLength);
      followed = node.followed;
      runLength = 0;
    }
    runLength++;
  }
  if (followed != null) countProxies(followed, runLength);
}

export function areEqual(a: Changes, b: Changes): bool {
  for (let word = 0; word < sizes.words; word++) if (a.words[word] != b.words[word]) return false;
  return true;
}

/**
 * Measures a run of equal proxies.
 * @param followed the changes that they have applied
 * @param proxies their number
 */
function countProxies(followed: Changes, proxies: f64): void {
  const happened = shard.happened.words;
  const deathsWord = sizes.endpointWords;
  const returnsWord = deathsWord + 1;
  // What one proxy adds to `cells.stale` and to `cells.deadRequests`.
  let staleChanges = 0;
  let deadEndpoints = 0.0;
  for (let word = 0; word < deathsWord; word++) {
    const unknown = happened[word] & ~followed.words[word];
    staleChanges += popcount(unknown);
    deadEndpoints += popcount(unknown & REMOVALS);
    if (word < sizes.timedWords) countUnknown(32 * word, unknown, proxies);
  }
  // These masks have one bit for each tracked node.
  const believedDead = followed.words[deathsWord] & ~followed.words[returnsWord];
  const unknownDeaths = happened[deathsWord] & ~believedDead;
  countUnknown(FIRST_DEATH_CELL, unknownDeaths, proxies);
  const unknownReturns = happened[returnsWord] & believedDead;
  staleChanges += popcount(unknownDeaths) + popcount(unknownReturns);
  // A proxy that has missed a death still uses the endpoints of all the nodes for which that tracked node stands.
  if (unknownDeaths != 0) deadEndpoints += settings.endpointsPerNode * nodesDownFor(unknownDeaths);
  cells.live += proxies;
  if (staleChanges == 0) cells.current += proxies;
  cells.stale += staleChanges * proxies;
  cells.deadRequests += deadEndpoints * proxies;
}

/** Adds `proxies` to the `unknown` cell of each bit in `changes`. Bit 0 has the cell `first`. */
function countUnknown(first: u32, changes: u32, proxies: f64): void {
  for (let bits = changes; bits != 0; bits &= bits - 1) cells.unknown[first + lowestBit(bits)] += proxies;
}

/**
 * The number of nodes that are down, and for which the tracked nodes in the mask `deaths` stand. A drained node counts
 * as dead, but it answers requests until it is down.
 */
function nodesDownFor(deaths: u32): f64 {
  let down = 0.0;
  for (let bits = deaths; bits != 0; bits &= bits - 1) {
    const subject = lowestBit(bits);
    if (isDownNow(c, trackedNode(c, settings.subjects, subject)) == 1) down += weightOf(subject);
  }
  return down;
}

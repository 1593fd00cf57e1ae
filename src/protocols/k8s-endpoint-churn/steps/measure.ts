/** Compares the proxies' endpoints with the true state. The first 32 changes and all crashes have their own cells. */
import { isDownNow, trackedNode } from "../../../../assembly/internal";
import { Changes, addTallies, c, cells, lowestBit, popcount, settings, shard, sizes, world } from "../model";
import { nodesPerTracked } from "./bytes";

/** Bit mask of the odd-numbered changes, which remove an endpoint. */
const REMOVALS = 0xaaaaaaaa;
/** The cell of the first crash, after those of the changes. */
const FIRST_CRASH_CELL = 32;

export function measure(): void {
  measureProxies();
  addTallies();
  if (!shard.isFirst) return;
  for (let hub = 0; hub < settings.hubs; hub++) cells.listsWaiting += world.hubs[hub].waiting;
  const happened = shard.happened.words;
  for (let bits = happened[0]; bits != 0; bits &= bits - 1) cells.happened[lowestBit(bits)]++;
  for (let bits = happened[sizes.endpointWords]; bits != 0; bits &= bits - 1) cells.happened[FIRST_CRASH_CELL + lowestBit(bits)]++;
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

function areEqual(a: Changes, b: Changes): bool {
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
  // A set of changes has the endpoint words, then one word of deaths and one of returns; see truth.ts.
  const deathsWord = sizes.endpointWords;
  const returnsWord = deathsWord + 1;
  let stale = 0;
  let deadEndpoints = 0.0;
  for (let word = 0; word < deathsWord; word++) {
    const unknown = happened[word] & ~followed.words[word];
    stale += popcount(unknown);
    deadEndpoints += popcount(unknown & REMOVALS);
    if (word == 0) countUnknown(0, unknown, proxies);
  }
  // Tracked nodes whose endpoints the proxies have removed and not added again.
  const dropped = followed.words[deathsWord] & ~followed.words[returnsWord];
  const unseenDeaths = happened[deathsWord] & ~dropped;
  countUnknown(FIRST_CRASH_CELL, unseenDeaths, proxies);
  stale += popcount(unseenDeaths) + popcount(happened[returnsWord] & dropped);
  if (unseenDeaths != 0) deadEndpoints += settings.endpointsPerNode * nodesPerTracked() * popcount(unseenDeaths & ~stillServing());
  cells.live += proxies;
  if (stale == 0) cells.current += proxies;
  cells.stale += stale * proxies;
  cells.deadRequests += deadEndpoints * proxies;
}

/** Adds `proxies` to the `unknown` cell of each bit in `changes`. Bit 0 has the cell `first`. */
function countUnknown(first: u32, changes: u32, proxies: f64): void {
  for (let bits = changes; bits != 0; bits &= bits - 1) cells.unknown[first + lowestBit(bits)] += proxies;
}

/** A bitmask of the tracked nodes that are draining: their endpoints are removed, but still answer requests. */
function stillServing(): u32 {
  let serving = 0;
  for (let subject = 0; subject < settings.subjects; subject++) {
    if (shard.gone[subject].isDrained && isDownNow(c, trackedNode(c, settings.subjects, subject)) == 0) serving |= 1 << subject;
  }
  return serving;
}

/**
 * Outages, partitions and lost messages of each node in a traced trial, packed for the run's JSON record.
 *
 * Times are converted from the plan's ticks to stamps, and from stamps to steps:
 * - A stamp is a time in the trial's memory: the round (on an event clock, the tick) plus 1, so that 0 means "never".
 * - A step is a time in the record: one of the time slices in the picture that shows when each node was informed.
 */
import { deflateRawSync } from "node:zlib";
import {
  CHANGES_MAX,
  type EnvironmentPlan,
} from "../../simulator/engine/environment/environment.js";
import type { Losses } from "../../records/run/record.js";
import type { PictureTime } from "./raster.js";

/** Largest number of lost messages that a byte can represent. */
const LOST_MAX = 255;
/** The most ranges of node ids stored for one partition. Each takes about 50 bytes in a record. */
const RANGES_MAX = 10_000;

/** Fields from the traced trial's memory. `changes` exists only if nodes can go down. */
export interface KeptLosses {
  /** u32[CHANGES_MAX * nodes]: each node's alternating down and up stamps, padded with 0. */
  readonly changes?: Uint32Array;
  /** u32[nodes]: messages that the node could not send or receive. */
  readonly lostAt: Uint32Array;
  /** u32[nodes]: bit i is set if outage i of the plan targets the node. */
  readonly hits?: Uint32Array;
}

/** @param ticksPerStamp the ticks of a round on a round clock, and 1 on an event clock */
export function packLosses(
  { changes, lostAt, hits }: KeptLosses,
  { partitions }: EnvironmentPlan,
  time: PictureTime,
  ticksPerStamp: number,
): Losses {
  // Rounds count from 1, so on a round clock tick 0 is in round 1, whose stamp is 2.
  const stampOfTickZero = time.isEvent ? 1 : 2;
  const stampOf = (tick: number): number => Math.floor(tick / ticksPerStamp) + stampOfTickZero;
  const stepAt = (tick: number): number => time.stepOf(stampOf(tick));
  // A cut says that the nodes [first, end) were cut off from all others during the steps [from, until).
  const cuts = isolatedRanges(partitions, hits).map(({ first, end, from, until }) => ({
    first,
    end,
    from: stepAt(from),
    until: Math.min(time.steps + 1, stepAt(until)),
  }));
  const lostMax = lostAt.reduce((max, count) => Math.max(max, count), 0);
  return {
    ...(changes === undefined ? {} : packChanges(changes, time)),
    cuts: cuts.filter(({ from, until }) => from < until),
    lost: pack(Uint8Array.from(lostAt, (count) => Math.min(count, LOST_MAX))),
    lostMax,
  };
}

/** The partitions that cut nodes off, with one entry for each range of node ids [first, end). */
function isolatedRanges(partitions: EnvironmentPlan["partitions"], hits: KeptLosses["hits"]) {
  return partitions.flatMap((partition) => {
    // A partial partition blocks only the links to some `others`, so it cuts no node off.
    if (partition.others !== undefined) return [];
    if (partition.outage === undefined) return [partition];
    // This partition selects its nodes by role, such as "the leader", so their ids were not known in advance. The plan
    // has an extra outage that marks them in `hits`, and `partition.outage` is its index.
    return rangesOf(hits!, partition.outage).map((ids) => ({ ...partition, ...ids }));
  });
}

/** The nodes that an outage has marked, as ranges of ids. None when they would make the record too large. */
function rangesOf(hits: Uint32Array, outage: number): { first: number; end: number }[] {
  const ranges: { first: number; end: number }[] = [];
  for (let node = 0; node < hits.length && ranges.length <= RANGES_MAX; node++) {
    if ((hits[node]! & (1 << outage)) === 0) continue;
    const last = ranges.at(-1);
    if (last?.end === node) last.end++;
    else ranges.push({ first: node, end: node + 1 });
  }
  return ranges.length <= RANGES_MAX ? ranges : [];
}

/**
 * Encodes each node's up/down changes as a zero-terminated list of steps. Two changes in one step cancel out. For
 * example, 3 7 0 0 says that node 0 went down in step 3 and came back in step 7, and that node 1 stayed up.
 * @returns the packed lists, and as `cutNodes` (unrelated to cuts) the number of full lists, which may be truncated
 */
function packChanges(
  changes: Uint32Array,
  { stepOf }: PictureTime,
): { changes: string; cutNodes: number } {
  const nodes = changes.length / CHANGES_MAX;
  const bytes = new Uint8Array(changes.length + nodes);
  let length = 0;
  let fullLists = 0;
  for (let node = 0; node < nodes; node++) {
    const listStart = length;
    for (let index = 0; index < CHANGES_MAX; index++) {
      const stamp = changes[node * CHANGES_MAX + index]!;
      if (stamp === 0) break;
      const step = stepOf(stamp);
      const cancelsPrevious = length > listStart && bytes[length - 1] === step;
      if (cancelsPrevious) length--;
      else bytes[length++] = step;
      if (index === CHANGES_MAX - 1) fullLists++;
    }
    bytes[length++] = 0;
  }
  return { changes: pack(bytes.subarray(0, length)), cutNodes: fullLists };
}

function pack(bytes: Uint8Array): string {
  return deflateRawSync(bytes, { level: 9 }).toString("base64");
}

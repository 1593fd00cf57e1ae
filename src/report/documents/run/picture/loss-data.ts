/**
 * Decodes a record's loss data into counts of down nodes, partitioned nodes and lost messages. Time is measured in the
 * steps of the record's picture (rounds, or equal spans of simulated time), which are numbered from 1.
 * `cut` and `cuts` are about partitions, whereas `cutNodes` counts the nodes whose data are truncated.
 */
import { InputError } from "../../../../shared/errors.js";
import type { Losses, Picture } from "../../../../records/run/record.js";
import { unpack } from "../../../unpack.js";

/** A change is a node going down or coming back. A record stores at most 8 per node, a byte each, then END_OF_LIST. */
const CHANGE_BYTES_MAX = 9;
const END_OF_LIST = 0;

export interface LossCounts {
  /** The number of nodes that are down at each step. Step 0 is unused. */
  readonly down: readonly number[];
  /** The number of nodes that a partition cuts off at each step. */
  readonly cut: readonly number[];
  /** The number of nodes that were down at any time. */
  readonly everDown: number;
  /** The number of nodes whose list of changes is full, and so may be truncated. */
  readonly cutNodes: number;
  /** The number of nodes that lost at least one message, at any step. */
  readonly losing: number;
  /** The most messages that one node lost. */
  readonly lostMax: number;
}

/** @throws InputError if the data do not match the record */
export function countLosses(label: string, losses: Losses, { nodes, steps }: Picture): LossCounts {
  const field = `observed.losses of ${label}`;
  // One byte per node: the number of messages that it lost.
  const lost = unpack(`${field}.lost`, losses.lost, nodes);
  if (lost.length !== nodes) {
    throw new InputError(`${field}.lost must contain ${nodes} bytes, got ${lost.length}`);
  }
  const cutOffByStep = countCutOffNodes(`${field}.cuts`, losses.cuts, nodes, steps);
  return {
    ...countDownNodes(`${field}.changes`, losses.changes, nodes, steps),
    cut: cutOffByStep,
    cutNodes: losses.cutNodes ?? 0,
    losing: lost.reduce((count, value) => count + Number(value > 0), 0),
    lostMax: losses.lostMax,
  };
}

/** The number of nodes that are cut off at each step. A node in several partitions at once counts only once. */
function countCutOffNodes(
  field: string,
  partitions: Losses["cuts"],
  nodes: number,
  steps: number,
): number[] {
  const cutOff = new Array<number>(steps + 1).fill(0);
  // Partitions are taken in order of their first node, so a partition's nodes below countedEnd[step] are
  // already counted.
  const countedEnd = new Array<number>(steps + 1).fill(0);
  // A partition cuts off the nodes [first, end) during the steps [from, until).
  for (const { first, end, from, until } of partitions.toSorted((a, b) => a.first - b.first)) {
    if (first > end || end > nodes || until > steps + 1) {
      throw new InputError(`${field} must lie within ${nodes} nodes and ${steps} steps`);
    }
    for (let step = from; step < until; step++) {
      const firstUncounted = Math.max(first, countedEnd[step]!);
      cutOff[step]! += Math.max(0, end - firstUncounted);
      countedEnd[step] = Math.max(end, countedEnd[step]!);
    }
  }
  return cutOff;
}

/**
 * @param packed compressed bytes with one list per node: the steps at which it alternately goes down and comes back.
 * For example, in `3 5 0 0 2 0`, node 0 goes down at step 3 and comes back at step 5, node 1 stays up, and node 2 goes
 * down for good at step 2. Undefined if no node could be down.
 */
function countDownNodes(
  field: string,
  packed: string | undefined,
  nodes: number,
  steps: number,
): { down: number[]; everDown: number } {
  // For each step, the nodes that go down minus those that come back.
  const netDown = new Array<number>(steps + 1).fill(0);
  let everDown = 0;
  if (packed !== undefined) {
    const bytes = unpack(field, packed, CHANGE_BYTES_MAX * nodes);
    let node = 0;
    let changeIndex = 0;
    for (const step of bytes) {
      if (step > steps) {
        throw new InputError(`${field} must contain steps from 0 to ${steps}, got ${step}`);
      }
      if (step === END_OF_LIST) {
        node++;
        changeIndex = 0;
        continue;
      }
      const goesDown = changeIndex % 2 === 0;
      netDown[step]! += goesDown ? 1 : -1;
      if (changeIndex === 0) everDown++;
      changeIndex++;
    }
    if (node !== nodes || changeIndex !== 0) {
      throw new InputError(
        `${field} must list the up/down transitions of ${nodes} nodes, got ${node}`,
      );
    }
  }
  let runningTotal = 0;
  return { down: netDown.map((net) => (runningTotal += net)), everDown };
}

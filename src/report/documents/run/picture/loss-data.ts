/**
 * Decodes a record's loss data into counts of down nodes, partitioned nodes and lost messages. `changes` holds a
 * zero-terminated list of bytes per node: the steps at which it alternately goes down and comes back.
 */
import { InputError } from "../../../../shared/errors.js";
import type { Losses, Picture } from "../../../../records/run/record.js";
import { unpack } from "../../../unpack.js";

/** The bytes for a node's stored changes, including their terminator. */
const CHANGE_BYTES_MAX = 9;

export interface LossCounts {
  /** The nodes that are down at each step. Step 0 is unused. */
  readonly down: readonly number[];
  /** The number of nodes that a partition cuts off at each step. */
  readonly cut: readonly number[];
  /** Nodes that were down at any time. */
  readonly everDown: number;
  /** The number of nodes whose list of changes was cut short to fit its bytes. Unrelated to partitions and `cut`. */
  readonly cutNodes: number;
  /** The number of nodes that lost at least one message. */
  readonly losing: number;
  /** The most messages that one node lost. */
  readonly lostMax: number;
}

/** @throws InputError if the data do not match the record */
export function countLosses(label: string, losses: Losses, { nodes, steps }: Picture): LossCounts {
  const field = `observed.losses of ${label}`;
  const lost = unpack(`${field}.lost`, losses.lost, nodes);
  if (lost.length !== nodes) {
    throw new InputError(`${field}.lost must contain ${nodes} bytes, got ${lost.length}`);
  }
  const cut = new Array<number>(steps + 1).fill(0);
  // Partitions may overlap. To count each node once, track per step the end of the node range counted so far.
  const countedEnd = new Array<number>(steps + 1).fill(0);
  // A partition cuts off the nodes [first, end) during the steps [from, until).
  for (const { first, end, from, until } of losses.cuts.toSorted((a, b) => a.first - b.first)) {
    if (first > end || end > nodes || until > steps + 1) {
      throw new InputError(`${field}.cuts must lie within ${nodes} nodes and ${steps} steps`);
    }
    for (let step = from; step < until; step++) {
      cut[step]! += Math.max(0, end - Math.max(first, countedEnd[step]!));
      countedEnd[step] = Math.max(end, countedEnd[step]!);
    }
  }
  return {
    ...countDownNodes(`${field}.changes`, losses.changes, nodes, steps),
    cut,
    cutNodes: losses.cutNodes ?? 0,
    losing: lost.reduce((count, value) => count + Number(value > 0), 0),
    lostMax: losses.lostMax,
  };
}

function countDownNodes(
  field: string,
  packed: string | undefined,
  nodes: number,
  steps: number,
): { down: number[]; everDown: number } {
  /** gained[step] = nodes that go down there minus those that come back. */
  const gained = new Array<number>(steps + 1).fill(0);
  let everDown = 0;
  if (packed !== undefined) {
    const bytes = unpack(field, packed, CHANGE_BYTES_MAX * nodes);
    let node = 0;
    let changeIndex = 0;
    // A 0 ends a node's list. Within a list, even entries take the node down, and odd ones bring it back.
    for (const step of bytes) {
      if (step > steps) {
        throw new InputError(`${field} must contain steps from 0 to ${steps}, got ${step}`);
      }
      if (step === 0) {
        node++;
        changeIndex = 0;
        continue;
      }
      const goesDown = changeIndex % 2 === 0;
      gained[step]! += goesDown ? 1 : -1;
      if (changeIndex === 0) everDown++;
      changeIndex++;
    }
    if (node !== nodes || changeIndex !== 0) {
      throw new InputError(`${field} must contain the changes of ${nodes} nodes, got ${node}`);
    }
  }
  let sum = 0;
  return { down: gained.map((gain) => (sum += gain)), everDown };
}

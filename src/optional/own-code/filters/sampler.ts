/** Runs and checks a user's peer sampler, which keeps the state of all nodes itself and is called for each node. */
import { inspect } from "node:util";
import { isTypedArray } from "node:util/types";
import type { SamplePeers } from "../../../kernels/filter-slot.js";
import { NO_PEER } from "../../../kernels/peer-sampling.js";
import type { TrialPlan } from "../../../simulator/engine/plan/plan.js";
import { asScript } from "./compiled-sampler.js";
import { guarded, refusal, type Exports } from "./exports.js";
import { Machine } from "./machine.js";

interface Functions {
  readonly create: (nodes: number, zoneOf: (node: number) => number) => unknown;
  readonly peers: (node: number, count: number, round: number, zone: number) => unknown;
  readonly clear?: (node: number) => void;
}

interface Trial {
  readonly seed: number;
  readonly words: Uint32Array;
  /** u8[nodes]. The engine zeroes the entry of a node that loses its state. */
  readonly hasState?: Uint8Array;
}

/** The check before the first trial asks this many nodes. */
const CHECKED_NODES = 256;

/** It is not the filter's, so that an edit of one file does not change the other's random numbers. */
export const samplerMachine = new Machine(0xf6000001);

/** Calls `create`, and returns what the steps call for each batch. */
export function startSampler(
  file: string,
  code: Exports | WebAssembly.Module,
  { nodes, zones }: TrialPlan,
  { seed, words, hasState }: Trial,
): SamplePeers {
  const zoneNodes = zones.dc || nodes;
  const zoneOf = (node: number): number => Math.floor(node / zoneNodes);
  samplerMachine.restart(seed);
  const { create, peers, clear } = samplerMachine.call(0, file, "create", () =>
    code instanceof WebAssembly.Module ? asScript(file, code, zoneNodes) : code,
  ) as unknown as Functions;
  const created = samplerMachine.call(0, file, "create", () => create(nodes, zoneOf));
  if (created instanceof Promise)
    throw refusal(file, "create must not be async; use await at the top of the file");

  const sampleBatch: SamplePeers = (nodesAt, count, slots, peersAt, round) => {
    for (let i = 0; i < count; i++) {
      const node = words[nodesAt / 4 + i]!;
      if (clear && hasState?.[node] === 0) {
        guarded(file, "clear", () => clear(node));
        hasState[node] = 1;
      }
      const list = peers(node, slots, round, zoneOf(node));
      const fault = faultOf(list, slots, nodes);
      if (fault !== undefined)
        throw refusal(file, `peers(${node}, ${slots}, ${round}) returned ${fault}`);
      writeRow(words, peersAt / 4 + i * slots, slots, node, list as number[]);
    }
  };
  return (nodesAt, count, slots, peersAt, round) =>
    samplerMachine.call(round, file, "peers", () =>
      sampleBatch(nodesAt, count, slots, peersAt, round),
    );
}

/** What is wrong with a result of `peers`, if anything. */
function faultOf(list: unknown, slots: number, nodes: number): string | undefined {
  if (!Array.isArray(list) && !isTypedArray(list))
    return `${brief(list)}, but must return an array of nodes`;
  if (list.length > slots) return `${list.length} nodes, but may return at most ${slots}`;
  for (let at = 0; at < list.length; at++) {
    const peer: unknown = list[at];
    if (typeof peer !== "number" || peer >>> 0 !== peer || peer >= nodes)
      return `the peer ${brief(peer)}, but the nodes are the numbers from 0 to ${nodes - 1}`;
  }
  return undefined;
}

const brief = (value: unknown): string =>
  inspect(value, { depth: -1, maxStringLength: 20 }).split("\n")[0]!;

/** Leaves out the node itself and repeated peers, because a node sends nothing to them. */
function writeRow(
  words: Uint32Array,
  row: number,
  slots: number,
  node: number,
  list: readonly number[],
): void {
  let end = row;
  for (let at = 0; at < list.length; at++) {
    const peer = list[at]!;
    let isNew = peer !== node;
    for (let earlier = row; earlier < end; earlier++) isNew &&= words[earlier] !== peer;
    if (isNew) words[end++] = peer;
  }
  while (end < row + slots) words[end++] = NO_PEER;
}

/**
 * A run also repeats each seed, but after a warm-up, which would hide what only the first `create` does.
 * @throws InputError if the same calls get other peers the second time
 */
export function checkSampler(
  file: string,
  code: Exports | WebAssembly.Module,
  plan: TrialPlan,
): void {
  const count = Math.min(plan.nodes, CHECKED_NODES);
  const run = (): string => {
    const words = new Uint32Array(count * (1 + plan.fanout));
    for (let i = 0; i < count; i++) words[i] = Math.floor((i * plan.nodes) / count);
    startSampler(file, code, plan, { seed: 0, words })(0, count, plan.fanout, 4 * count, 0);
    return words.join();
  };
  const first = run();
  if (run() !== first)
    throw refusal(
      file,
      "the same calls get other peers after create; it must drop all earlier state",
    );
}

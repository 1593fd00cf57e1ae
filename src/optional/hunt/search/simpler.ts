/**
 * Proposes smaller cases for shrinking, in stages. The stages that make a case easiest to understand come first.
 *
 * A case has a list of faults, sorted by start. The fault { kind: "crash", first: 2, count: 3, from: 100, until: 900 }
 * crashes the nodes 2, 3 and 4 from time 100 to 900. Some kinds have no `until`. Some have an `amount`, such as a
 * delay, or `others`, a second range of nodes at the far end of the affected links.
 */
import type { Protocol } from "../../../protocols/protocol.js";
import type { Case, Fault, Finding } from "../records/record.js";
import type { FaultKind } from "../../../shared/fault-kinds.js";
import { sum } from "../../../shared/statistics/sum.js";
import { hitsAllLinks, inOrder } from "./faults.js";

/** Proposes candidates. The caller skips those that are invalid or not simpler. */
export type ShrinkStage = (current: Case, finding: Finding) => Iterable<Case>;

/** `count` nodes with consecutive ids. */
type NodeRange = Pick<Fault, "first" | "count">;

/** Seeds per candidate. A new size or schedule changes the random latencies, which a failure may depend on. */
const SEEDS = 3;
/** Times are rounded to multiples of these values, the coarsest first. A case counts time in ms or in rounds. */
const GRAINS = { ms: [1000, 100, 10], rounds: [1] } as const;
/** For some fault kinds, a simpler kind to try instead. */
const MILDER: Readonly<Partial<Record<FaultKind, FaultKind>>> = {
  wipe: "crash",
  cut: "partition",
  partial: "partition",
};

export const SCHEDULE_STAGES: readonly ShrinkStage[] = [
  fewerFaults,
  withSeeds(fewerNodes),
  narrowerFaults,
  withSeeds(fewerFaults),
  earlierFaults,
  shorterFaults,
  rounderFaults,
];

/** The shrinking stages for a protocol. A workload adds a stage that reduces the client load. */
export function stagesFor({ program, parameters }: Protocol): readonly ShrinkStage[] {
  if (program?.declared?.workload === undefined) return SCHEDULE_STAGES;
  const defaults = {
    rate: parameters["rate"]!.default,
    timeLimit: parameters["timeLimit"]!.default,
  };
  return [...SCHEDULE_STAGES, withSeeds((current) => lessLoad(current, defaults))];
}

/** The parameters of a client workload: how many requests it sends per second, and for how long. */
type Load = Readonly<Record<"rate" | "timeLimit", number>>;
const loadOf = ({ parameters }: Case["settings"]): Partial<Load> => parameters ?? {};

/** Shortens the load first, which keeps its early operations, and then lowers the rate, which changes them all. */
function* lessLoad(current: Case, defaults: Load): Generator<Case> {
  const load = { ...defaults, ...loadOf(current.settings) };
  for (const name of ["timeLimit", "rate"] as const) {
    const lowerValues = [1, 2, 5, 10, Math.ceil(load[name] / 2)].filter(
      (each) => each < load[name],
    );
    for (const value of lowerValues)
      yield {
        ...current,
        settings: { ...current.settings, parameters: { ...load, [name]: value } },
      };
  }
}

/** Whether the first case is simpler. The order is well-founded, so shrinking terminates. */
export function isSimpler(one: Case, other: Case): boolean {
  const costs = costsOf(one);
  const otherCosts = costsOf(other);
  const firstDifference = costs.findIndex((cost, index) => cost !== otherCosts[index]);
  return firstDifference >= 0 && costs[firstDifference]! < otherCosts[firstDifference]!;
}

/** The measures of a case's complexity, the most important first. They are compared in this order. */
function costsOf({ nodes, faults, unit, settings }: Case): number[] {
  // Round numbers are simpler: count the grains that do not divide a time, and the significant digits of an amount.
  const roughness = (time: number): number => GRAINS[unit].filter((g) => time % g !== 0).length;
  const digits = (amount: number): number => String(Math.abs(amount)).replace(/0+$/, "").length;
  const { rate = Infinity, timeLimit = Infinity } = loadOf(settings);
  // A load that is still unset counts as infinite, so setting it is progress. `|| 0` turns Infinity × 0 (NaN) into 0.
  const clientRequests = rate * timeLimit || 0;
  const settingsLength = JSON.stringify(settings).length;
  const nodesHit = sum(faults, ({ count, others }) => count + (others?.count ?? 0));
  const faultsWithMilderKind = faults.filter(({ kind }) => kind in MILDER).length;
  const totalRoughness = sum(
    faults,
    ({ from, until = 0, amount = 0 }) => roughness(from) + roughness(until) + digits(amount),
  );
  const totalDuration = sum(faults, ({ from, until = from }) => until - from);
  const sumOfStarts = sum(faults, ({ from }) => from);
  return [
    faults.length,
    clientRequests,
    settingsLength,
    nodes,
    nodesHit,
    faultsWithMilderKind,
    totalRoughness,
    totalDuration,
    sumOfStarts,
  ];
}

const withFaults = (current: Case, faults: readonly Fault[]): Case => ({
  ...current,
  faults: inOrder(faults),
});

/** Extends a stage, so that it proposes each of its candidates with SEEDS consecutive seeds. */
function withSeeds(stage: ShrinkStage): ShrinkStage {
  return function* (current, finding) {
    for (let seedOffset = 0; seedOffset < SEEDS; seedOffset++)
      for (const each of stage(current, finding)) yield { ...each, seed: each.seed + seedOffset };
  };
}

/** Changes one fault at a time. */
function* eachChanged(current: Case, changes: (fault: Fault) => Iterable<Fault>): Generator<Case> {
  for (const [index, fault] of current.faults.entries())
    for (const changed of changes(fault))
      yield withFaults(current, current.faults.with(index, changed));
}

/** Tries only the faults up to the failure, no faults, each fault alone, ever smaller deletions, and then merges. */
function* fewerFaults(current: Case, { at: failedAt = Infinity }: Finding): Generator<Case> {
  const { faults } = current;
  const beforeFailure = faults.filter(({ from }) => from <= failedAt);
  yield withFaults(current, beforeFailure);
  yield withFaults(current, []);
  for (const fault of faults.toReversed()) yield withFaults(current, [fault]);
  for (let size = faults.length >> 1; size >= 1; size >>= 1)
    for (let start = 0; start < faults.length; start += size)
      yield withFaults(current, faults.toSpliced(start, size));
  yield* mergedFaults(current);
}

/** Merges a fault with the next one of the same kind and first node, because the two may act as one long fault. */
function* mergedFaults(current: Case): Generator<Case> {
  const { faults } = current;
  for (const [index, one] of faults.entries()) {
    const next = faults.findIndex(
      ({ kind, first }, later) => later > index && kind === one.kind && first === one.first,
    );
    const until = faults[next]?.until;
    if (until === undefined) continue;
    const joined = { ...one, until: Math.max(until, one.until!) };
    yield withFaults(current, faults.with(index, joined).toSpliced(next, 1));
  }
}

/** Removes ranges of consecutive nodes, large ranges and high ids first. */
function* fewerNodes(current: Case): Generator<Case> {
  const { nodes } = current;
  // Try each size up to 8, and then halve the distance to the current size.
  const nextSize = (size: number): number => (size < 8 ? size + 1 : Math.ceil((size + nodes) / 2));
  for (let remaining = 2; remaining < nodes; remaining = nextSize(remaining)) {
    const removed = nodes - remaining;
    // When removing one node from a small cluster, try each node. Otherwise remove from either end.
    const firstRemovedIds =
      removed === 1 && nodes <= 8 ? [...Array(nodes).keys()].toReversed() : [remaining, 0];
    for (const first of firstRemovedIds) yield withoutNodes(current, { first, count: removed });
  }
}

/** Removes nodes, and renumbers the faults. For example, without the nodes 1 and 2, a fault at 2-4 hits 1-2. */
function withoutNodes(current: Case, removed: NodeRange): Case {
  const remaining = current.nodes - removed.count;
  const newIdOf = (node: number): number => {
    const removedBelow = Math.min(removed.count, Math.max(0, node - removed.first));
    return node - removedBelow;
  };
  const renumbered = (range: NodeRange): NodeRange => {
    const start = newIdOf(range.first);
    const end = newIdOf(range.first + range.count);
    // A fault whose nodes are gone moves to a neighbour.
    return { first: Math.min(start, remaining - 1), count: Math.max(1, end - start) };
  };
  const faults = current.faults.map((fault) => {
    if (hitsAllLinks(fault)) return fault;
    const moved = { ...fault, ...renumbered(fault) };
    return fault.others ? { ...moved, others: renumbered(fault.others) } : moved;
  });
  return { ...current, nodes: remaining, faults };
}

/** Gives one fault a milder kind, or fewer nodes. */
function narrowerFaults(current: Case): Generator<Case> {
  return eachChanged(current, function* (fault) {
    const { kind, first, count, direction: _, others, ...rest } = fault;
    // The milder fault has neither a direction nor a second group (`others`).
    if (kind in MILDER || others !== undefined)
      yield { kind: MILDER[kind] ?? kind, first, count, ...rest };
    for (const part of subrangesOf(fault)) yield { ...fault, ...part };
    for (const part of others === undefined ? [] : subrangesOf(others))
      yield { ...fault, others: part };
    // A partition can name either of its sides, so try the other one, which may have fewer nodes.
    if (kind === "partition" && first === 0)
      yield { ...fault, first: count, count: current.nodes - count };
    if (kind === "partition" && first + count === current.nodes)
      yield { ...fault, first: 0, count: first };
  });
}

/** Smaller ranges of nodes, taken from either end of a group. */
const subrangesOf = ({ first, count }: NodeRange): NodeRange[] =>
  [...new Set([1, count >> 1, count - 1])].flatMap((fewer) => [
    { first, count: fewer },
    { first: first + count - fewer, count: fewer },
  ]);

const shiftFault = (fault: Fault, by: number): Fault => ({
  ...fault,
  from: fault.from + by,
  ...(fault.until !== undefined && { until: fault.until + by }),
});

/** Moves a fault and all later ones together, which keeps the times between them. */
function* earlierFaults(current: Case): Generator<Case> {
  const { faults, unit } = current;
  const [grain] = GRAINS[unit];
  for (const [index, { from }] of faults.entries()) {
    const ends = faults.slice(0, index).map((fault) => fault.until ?? fault.from);
    const previousEnd = Math.max(0, ...ends.filter((end) => end <= from));
    const soonAfterPrevious = [previousEnd + grain, previousEnd + 2 * grain];
    const halfway = (previousEnd + from) / 2;
    // Each start is then rounded down to a multiple of the grain. The last two thus round `from` down and up.
    const starts = [...soonAfterPrevious, halfway, from, from + grain];
    for (const start of starts.map((each) => grain * Math.floor(each / grain))) {
      yield withFaults(
        current,
        faults.map((fault, position) =>
          position < index ? fault : shiftFault(fault, start - from),
        ),
      );
    }
  }
}

/** Cuts one fault to a few short lengths, then to its first half, and then to its second half. */
function shorterFaults(current: Case): Generator<Case> {
  const [grain] = GRAINS[current.unit];
  return eachChanged(current, function* (fault) {
    const { from, until } = fault;
    if (until === undefined) return;
    const lengths = [1, 2, 5, 10, 20].map((count) => count * grain);
    for (const length of lengths) yield { ...fault, until: from + length };
    const half = grain * Math.ceil((until - from) / 2 / grain);
    yield { ...fault, until: from + half };
    yield { ...fault, from: until - half };
  });
}

function rounderFaults(current: Case): Generator<Case> {
  return eachChanged(current, function* (fault) {
    const { from, until, amount } = fault;
    for (const grain of GRAINS[current.unit]) {
      for (const start of nearestMultiples(from, grain)) yield { ...fault, from: start };
      if (until === undefined) continue;
      for (const end of nearestMultiples(until, grain)) yield { ...fault, until: end };
      for (const start of nearestMultiples(from, grain)) yield shiftFault(fault, start - from);
    }
    if (amount === undefined) return;
    // Keep one significant digit: 347 becomes 300 or 400.
    const grain = 10 ** Math.floor(Math.log10(Math.abs(amount)));
    for (const rounded of nearestMultiples(amount, grain)) yield { ...fault, amount: rounded };
  });
}

const nearestMultiples = (value: number, grain: number): number[] =>
  [Math.floor(value / grain), Math.ceil(value / grain)].map((count) => count * grain);

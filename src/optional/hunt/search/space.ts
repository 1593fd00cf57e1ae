/**
 * The search space of a hunt: the cluster sizes, fault kinds and time scale that the options and the code under test
 * (the "subject") allow.
 */
import type { Protocol } from "../../../protocols/protocol.js";
import type { Case, Fault, TimeUnit } from "../records/record.js";
import { InputError } from "../../../shared/errors.js";
import {
  checkFaultKinds,
  FAULT_KINDS,
  faultName,
  type FaultKind,
} from "../../../shared/fault-kinds.js";
import { sum } from "../../../shared/statistics/sum.js";
import { lackedBy, lawsOf, type DeclaredLaws } from "../../../simulator/scenario/laws.js";
import type { Scenario } from "../../../simulator/scenario/scenario.js";
import type { PlainSettings } from "../../../simulator/scenario/schema.js";
import { scenarioOf } from "../../../simulator/scenario/resolve.js";
import { unitOf } from "./examination.js";
import { endOf, hitsAllLinks, rowOf } from "./faults.js";
import type { HuntOptions } from "./options.js";

export interface Space {
  /** A size that is listed twice is twice as likely. */
  readonly sizes: readonly number[];
  /** The sizes to which a case may shrink. */
  readonly allowsSize: (nodes: number) => boolean;
  /** A kind that is listed twice is twice as likely. */
  readonly kinds: readonly FaultKind[];
  readonly unit: TimeUnit;
  /** The deadline of liveness properties, counted from the last fault. */
  readonly within: number;
  /** The first fault of a case begins before this time. */
  readonly opening: number;
  /** The maximum number of simultaneous cuts of the network: partitions of any kind. */
  readonly cutsMax: number;
  readonly settings: Case["settings"];
  /** The invariants and liveness properties that the subject declares. */
  readonly laws: DeclaredLaws;
}

/** Most bugs show with three nodes (Yuan et al., Simple Testing Can Prevent Most Critical Failures, OSDI 2014). */
const SMALL_SIZES = [3, 3, 3, 3, 4, 4, 5, 5, 5, 6, 7];
/** Models are cheap to run, and some only work if the cluster is larger than a node's neighbour set. */
const MODEL_SIZES = [9, 12, 16, 24, 40];
/** The larger sizes for a program that declares no size. */
const PROGRAM_SIZES = [9, 12];
const DECLARED_SIZE_MAX = 16;
/** Variable latency reorders messages. */
const LATENCY = { latency: "uniform", latencyMsMin: 5, latencyMsMax: 50 } as const;
/** Programs take a few seconds to join, whatever their deadline is. */
const OPENING_MS = { min: 5000, max: 20_000 } as const;
/** Faults per case. The engine holds a limited number, and needs room for those of a preset and for nodes that die. */
const FAULTS_MAX = 20;

/** @throws InputError for settings or options that the subject cannot have */
export async function spaceOf(protocol: Protocol, options: HuntOptions): Promise<Space> {
  const settings = withLatency(protocol, options.settings ?? {});
  const scenarios = await scenariosBySize(protocol, settings, options);
  const sizes = scenarios.map(({ nodes }) => nodes);
  // The rest of the space comes from one scenario: the last, which among the default sizes is the largest.
  const scenario = scenarios.at(-1)!;
  const laws = lawsOf(scenario);
  const { topology } = scenario.network;
  // An overlay in which nodes change their neighbours during the trial supports only one partition at a time.
  const hasDynamicOverlay = topology.kind === "graph" && topology.views !== undefined;
  return {
    sizes,
    allowsSize: (nodes) => options.nodes?.includes(nodes) ?? true,
    kinds: kindsOf(scenario, laws.excludedFaults, options.faults),
    unit: unitOf(scenario),
    within: laws.within,
    opening: Math.ceil(openingOf(protocol, laws)),
    cutsMax: hasDynamicOverlay ? 1 : 2,
    settings: { ...settings },
    laws,
  };
}

/** The time before which the first fault begins. It is about a third of the liveness deadline. */
function openingOf({ program }: Protocol, laws: DeclaredLaws): number {
  // When the subject's planned work begins, such as the spread of its rumor.
  const workStart = laws.from;
  const thirdOfDeadline = laws.within / 3;
  if (program === undefined) return Math.max(workStart, thirdOfDeadline);
  return workStart + Math.min(OPENING_MS.max, Math.max(OPENING_MS.min, thirdOfDeadline));
}

/** Adds LATENCY, unless the user chose a latency, a preset or the round clock, or the subject has no event clock. */
function withLatency({ clocks }: Protocol, settings: PlainSettings): PlainSettings {
  const { network, clock, preset } = settings;
  const latencyOrPreset = network?.latency ?? preset;
  const hasOwnLatency = latencyOrPreset !== undefined || clock?.kind === "round";
  if (hasOwnLatency || !clocks.includes("event")) return settings;
  return { ...settings, network: { ...network, ...LATENCY } };
}

/** Builds a scenario per cluster size. Sizes that the user chose must work; default sizes are dropped if rejected. */
async function scenariosBySize(
  { id, program }: Protocol,
  settings: PlainSettings,
  { nodes: userChoice, label }: HuntOptions,
): Promise<Scenario[]> {
  const build = (nodes?: number): Promise<Scenario> =>
    scenarioOf({ ...settings, protocol: id, ...(nodes !== undefined && { nodes }) }, label);
  if (userChoice?.length === 0) throw new InputError("nodes must list at least one cluster size");
  // A graph from a file has its own size.
  if (userChoice === undefined && settings.network?.topology === "file") return [await build()];
  const sizes = userChoice ?? defaultSizes(program);
  const built = new Map<number, Scenario>();
  let refusal: unknown;
  for (const nodes of new Set(sizes)) {
    try {
      built.set(nodes, await build(nodes));
    } catch (error) {
      if (userChoice !== undefined || !(error instanceof InputError)) throw error;
      refusal = error;
    }
  }
  if (built.size === 0) throw refusal;
  return sizes.flatMap((nodes) => built.get(nodes) ?? []);
}

/** The cluster sizes to try if the user chose none. Programs get smaller clusters than models. */
function defaultSizes(program: Protocol["program"]): number[] {
  if (program === undefined) return [...SMALL_SIZES, ...MODEL_SIZES];
  const declaredNodes = program.declared?.nodes;
  if (declaredNodes === undefined) return [...SMALL_SIZES, ...PROGRAM_SIZES];
  const smaller = SMALL_SIZES.filter((size) => size <= declaredNodes);
  return [...smaller, Math.min(declaredNodes, DECLARED_SIZE_MAX)];
}

/** The fault kinds to inject. `stop`, a permanent crash, is opt-in: it breaks properties that count all nodes. */
function kindsOf(
  scenario: Scenario,
  excluded: readonly string[],
  requested: HuntOptions["faults"],
): FaultKind[] {
  const possible = FAULT_KINDS.filter((kind) => !excluded.includes(kind));
  if (requested === "all") return possible;
  if (requested === undefined) return possible.filter((kind) => kind !== "stop");
  const userChoice = checkFaultKinds("--faults", requested);
  for (const kind of userChoice) {
    const needed = lackedBy(scenario, kind);
    if (needed !== undefined)
      throw new InputError(
        `--faults ${faultName(kind)} requires ${needed}, got ${scenario.protocol.id}`,
      );
  }
  return FAULT_KINDS.filter((kind) => userChoice.includes(kind));
}

/** Whether a case lies in the search space. Both generation and shrinking use this check. */
export function isAllowed({ kinds, cutsMax, allowsSize }: Space, { nodes, faults }: Case): boolean {
  const stopped = sum(faults, ({ kind, count }) => (kind === "stop" ? count : 0));
  const stopsHalfOrMore = 2 * stopped >= nodes;
  if (!allowsSize(nodes) || faults.length > FAULTS_MAX || stopsHalfOrMore) return false;
  const partitions = faults.filter(isPartition);
  const partitionsAt = (time: number): number =>
    partitions.filter(({ from, until }) => from <= time && time < until!).length;
  return faults.every((fault, index) => {
    if (!kinds.includes(fault.kind) || !isWellFormed(fault, nodes)) return false;
    if (isPartition(fault)) return fault.count < nodes && partitionsAt(fault.from) <= cutsMax;
    const earlierFaults = faults.slice(0, index);
    return !earlierFaults.some((other) => collide(fault, other));
  });
}

/** Checks a fault by itself. It hits `count` consecutive nodes, starting with the node `first`. */
function isWellFormed(fault: Fault, nodes: number): boolean {
  const { first, count, from, until = Infinity, amount = 1 } = fault;
  const hitsExistingNodes = first >= 0 && count >= 1 && first + count <= nodes;
  const hasValidTimes = from >= 1 && until > from;
  // The amount is a delay or a clock offset. For a fault that hits all links, such as loss, it is a percentage.
  const hasValidAmount = amount !== 0 && (!hitsAllLinks(fault) || amount < 100);
  return hitsExistingNodes && hasValidTimes && hasValidAmount && hasValidSecondGroup(fault, nodes);
}

// `rowOf` returns the definition of a fault's kind. Its `adds` is the basic fault of which that kind is a variant: a
// one-way cut, for example, adds a "partition".
const isPartition = (fault: Fault): boolean => rowOf(fault).adds === "partition";
const stopsNodes = (fault: Fault): boolean =>
  rowOf(fault).adds === "crash" || rowOf(fault).effect?.stopsNodes === true;

/**
 * Some faults hit only the links between their nodes and a second group, `others`. The two groups must be disjoint, and
 * at least one node must be in neither.
 */
function hasValidSecondGroup(fault: Fault, nodes: number): boolean {
  if (fault.others === undefined) return rowOf(fault).others !== "needed";
  const { first, count } = fault.others;
  const isApart = first + count <= fault.first || fault.first + fault.count <= first;
  return isApart && count >= 1 && first + count <= nodes && count + fault.count < nodes;
}

/** Whether two similar faults overlap on a node. They would act as one longer fault, and the report would mislead. */
function collide(one: Fault, other: Fault): boolean {
  const areSimilar = one.kind === other.kind || (stopsNodes(one) && stopsNodes(other));
  const shareNodes = one.first < other.first + other.count && other.first < one.first + one.count;
  const overlapInTime = one.from <= endOf(other) && other.from <= endOf(one);
  return areSimilar && shareNodes && overlapInTime;
}

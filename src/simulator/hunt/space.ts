/** The search space of a hunt: the cluster sizes, fault kinds and time scale that the subject and the options allow. */
import type { Protocol } from "../../protocols/protocol.js";
import type { Case, Fault, TimeUnit } from "../../records/hunt/record.js";
import { InputError } from "../../shared/errors.js";
import {
  checkFaultKinds,
  FAULT_KINDS,
  faultName,
  type FaultKind,
} from "../../shared/fault-kinds.js";
import { sum } from "../../shared/statistics/sum.js";
import { lackedBy, lawsOf } from "../scenario/laws.js";
import type { Scenario } from "../scenario/scenario.js";
import type { PlainSettings } from "../scenario/schema.js";
import { scenarioOf } from "../scenario/resolve.js";
import { unitOf } from "./examine.js";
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
  /** The maximum number of simultaneous partitions and cuts. */
  readonly cutsMax: number;
  readonly settings: Case["settings"];
  readonly laws: ReturnType<typeof lawsOf>;
}

/** Most bugs show with three nodes (Yuan et al., Simple Testing Can Prevent Most Critical Failures, OSDI 2014). */
const SMALL_SIZES = [3, 3, 3, 3, 4, 4, 5, 5, 5, 6, 7];
/** Models are cheap to run, and some only work if the cluster is larger than a node's neighbour set. */
const MODEL_SIZES = [9, 12, 16, 24, 40];
/** The larger sizes for a program that declares no size, and the cap on a size that a program declares. */
const PROGRAM_SIZES = [9, 12];
const DECLARED_SIZE_MAX = 16;
/** Variable latency reorders messages. */
const LATENCY = { latency: "uniform", latencyMsMin: 5, latencyMsMax: 50 } as const;
/** Programs take a few seconds to join, whatever their deadline is. */
const OPENING_MS = { min: 5000, max: 20_000 } as const;
/** The maximum per case. It leaves some of the engine's outage slots for the user's preset and for nodes that die. */
const FAULTS_MAX = 20;

/** @throws InputError for settings or options that the subject cannot have */
export async function spaceOf(protocol: Protocol, options: HuntOptions): Promise<Space> {
  const settings = withLatency(protocol, options.settings ?? {});
  const built = await scenariosBySize(protocol, settings, options);
  const scenario = built.at(-1)!;
  const sizes = built.map(({ nodes }) => nodes);
  const laws = lawsOf(scenario);
  const { within, from } = laws;
  const { topology } = scenario.network;
  const opening =
    protocol.program === undefined
      ? Math.max(from, within / 3)
      : from + Math.min(OPENING_MS.max, Math.max(OPENING_MS.min, within / 3));
  return {
    sizes,
    allowsSize: (nodes) => options.nodes?.includes(nodes) ?? true,
    kinds: kindsOf(scenario, laws.excludedFaults, options.faults),
    unit: unitOf(scenario),
    within,
    opening: Math.ceil(opening),
    cutsMax: topology.kind === "graph" && topology.views !== undefined ? 1 : 2,
    settings: { ...settings },
    laws,
  };
}

function withLatency({ clocks }: Protocol, settings: PlainSettings): PlainSettings {
  const { network, clock, preset } = settings;
  const hasOwnLatency = (network?.latency ?? preset) !== undefined || clock?.kind === "round";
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

/** The fault kinds to inject. `stop` is opt-in, because a property that counts all nodes cannot hold after it. */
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
  const cuts = faults.filter(isPartition);
  return faults.every((fault, index) => {
    const { kind, first, count, from, until = Infinity, amount = 1 } = fault;
    const isValid =
      kinds.includes(kind) &&
      first >= 0 &&
      count >= 1 &&
      first + count <= nodes &&
      from >= 1 &&
      until > from &&
      amount !== 0 &&
      hasFittingOthers(fault, nodes) &&
      // The amount of a fault that hits all links is a percentage.
      (!hitsAllLinks(fault) || amount < 100);
    if (!isValid) return false;
    if (!isPartition(fault)) return !faults.slice(0, index).some((other) => collide(fault, other));
    const isActiveAtStart = (cut: Fault): boolean => cut.from <= from && from < cut.until!;
    return count < nodes && cuts.filter(isActiveAtStart).length <= cutsMax;
  });
}

/** Whether a fault is any kind of partition, not just the one-way kind "cut". */
const isPartition = (fault: Fault): boolean => rowOf(fault).adds === "partition";
const stopsNodes = (fault: Fault): boolean =>
  rowOf(fault).adds === "crash" || rowOf(fault).effect?.stopsNodes === true;

/** Whether a fault's second group is valid: disjoint from the first, with at least one node in neither group. */
function hasFittingOthers(fault: Fault, nodes: number): boolean {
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

/**
 * Parses faults in the short form of their flags, TARGET@FROM[..UNTIL]. Each becomes a partition, which cuts links, or
 * an outage, which is any other fault. The form of TARGET depends on the flag:
 *
 *     --crash 17@60s             NODES                            an outage of these nodes
 *     --slow 7:200ms@10s..22s    NODES:TIME                       an outage with a delay or a clock offset
 *     --lossy 30%@10s..22s       RATIO                            an outage of all links
 *     --restart all:10@60s..65s  NODES[:BATCH_SIZE]               a rolling restart
 *     --cut 7:out@10s..40s       NODES[:in|:out][:datagrams]      a partition
 *     --partial 0/1@10s..40s     NODES/OTHER_NODES                a fault between two groups only
 */
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { FAULTS } from "../../shared/fault-kinds.js";
import { quantityIn } from "../../shared/units.js";
import type { DurationText } from "../network/duration.js";
import type { EnvironmentSpec } from "../network/environment.js";
import type { OutageSpec, PartitionSpec, Surroundings } from "../network/faults.js";
import { dcRange, hostRange, nodesAt } from "../network/zones.js";
import {
  EFFECTS,
  FAULT_FLAGS,
  isOfLinks,
  type Effect,
  type FaultFlag,
  type ShortFaults,
} from "../settings/faults.js";
import type { Label } from "./layer.js";

/** The ids `first` to `first + count - 1`, a `share` of the nodes, a data centre (`dc`), or nodes with a `role`. */
type NodeSelection = Pick<OutageSpec, "first" | "count" | "share" | "dc" | "role" | "zone">;
type OtherGroup = Pick<PartitionSpec, "otherFirst" | "otherCount" | "otherZone">;
/** When a fault begins and ends, and its second group of nodes if it has one. */
type SpanAndOthers = OtherGroup & { readonly from: DurationText; readonly until?: DurationText };
/**
 * The number of `nodes`, their `names` if a network file gives any, the `roles` that the model defines, and the
 * `zones`: how many data centres there are, and how many racks each has. A host is the same as a rack.
 */
type Cluster = Pick<Surroundings, "nodes" | "names" | "roles"> &
  Partial<Pick<Surroundings, "zones">>;

interface PartitionEntry {
  readonly spec: PartitionSpec;
  /** The flag and its text. Absent for a partition that the environment already had. */
  readonly source?: string;
}

export interface WithFaults {
  readonly spec: EnvironmentSpec;
  /** The flag and text behind a field such as "environment.outages[2]". */
  readonly sources: ReadonlyMap<string, string>;
}

/**
 * Adds the short faults, such as `settings.crash`, to the outages and partitions of `settings.environment`.
 * @param label names a field in messages, such as "--crash"
 * @throws InputError for text that does not have its flag's form
 */
export function withShortFaults(
  settings: ShortFaults & { readonly environment?: EnvironmentSpec | undefined },
  cluster: Cluster,
  label: Label,
): WithFaults {
  const { environment = {} } = settings;
  const outages = [...(environment.outages ?? [])];
  const partitionEntries: PartitionEntry[] = (environment.partitions ?? []).map((spec) => ({
    spec,
  }));
  const sources = new Map<string, string>();
  for (const name of FAULT_FLAGS) {
    for (const text of settings[name] ?? []) {
      const source = `${label(name)} ${text}`;
      const spec = parseFault(name, text, cluster);
      if (spec === undefined)
        throw new InputError(
          `${label(name)} must be ${FAULTS[name].flag.form}, got ${shown(text)}`,
        );
      checkRanges(spec, source, cluster);
      if (FAULTS[name].adds === "partition")
        partitionEntries.splice(insertionIndex(spec, partitionEntries), 0, { spec, source });
      else {
        sources.set(`environment.outages[${outages.length}]`, source);
        outages.push(spec);
      }
    }
  }
  // An insertion shifts later partitions, so their indices are final only now.
  partitionEntries.forEach(({ source }, index) => {
    if (source !== undefined) sources.set(`environment.partitions[${index}]`, source);
  });
  const spec = {
    ...environment,
    ...(outages.length > 0 && { outages }),
    ...(partitionEntries.length > 0 && { partitions: partitionEntries.map((entry) => entry.spec) }),
  };
  return { spec, sources };
}

/** Refuses a range such as 40..60 in the flag's own terms. Later checks would speak of the field `count`. */
function checkRanges(spec: PartitionSpec, source: string, { nodes }: Cluster): void {
  const isWrong = (first: unknown, count = 1): boolean =>
    typeof first === "number" && count !== 1 && (count < 1 || first + count > nodes);
  if (isWrong(spec.first, spec.count) || isWrong(spec.otherFirst, spec.otherCount))
    throw new InputError(`${source}: the nodes must be a range within 0..${nodes - 1}`);
}

/** Where to insert a partition to keep the list sorted by start time, since flags may come in any order. */
function insertionIndex(
  { from }: PartitionSpec,
  partitionEntries: readonly PartitionEntry[],
): number {
  const asNumber = (time: DurationText): number =>
    typeof time === "number" ? time : (quantityIn("ms", time) ?? NaN);
  const next = partitionEntries.findIndex(({ spec }) => asNumber(spec.from) > asNumber(from));
  return next < 0 ? partitionEntries.length : next;
}

/** Parses TARGET@FROM[..UNTIL]. Returns undefined if the text does not have the form that this flag requires. */
export function parseFault(
  name: FaultFlag,
  text: string,
  cluster: Cluster,
): (OutageSpec & PartitionSpec) | undefined {
  const [, target, from, until] = /^(.+)@\s*(\S.*?)(?:\.\.(\S.*))?$/.exec(text.trim()) ?? [];
  if (target === undefined || from === undefined) return undefined;
  const { firstGroup, secondGroup } = splitGroups(name, target);
  const otherGroup = secondGroup === undefined ? undefined : parseOthers(secondGroup, cluster);
  const expectsOtherGroup = secondGroup !== undefined || FAULTS[name].others === "needed";
  if (expectsOtherGroup && otherGroup === undefined) return undefined;
  const spanAndOthers = {
    from: timeOf(from),
    ...(until === undefined ? {} : { until: timeOf(until) }),
    ...otherGroup,
  };
  if (FAULTS[name].adds !== "partition")
    return parseOutage(name, firstGroup, spanAndOthers, cluster);
  const partition = parsePartition(firstGroup, cluster);
  // --cut is the flag for a one-way partition.
  if (name === "cut" && partition?.direction === undefined) return undefined;
  return mergeIfParsed(partition, spanAndOthers);
}

/** Splits a target "A/B", if the flag takes a second group of nodes. Otherwise the first group is the whole target. */
function splitGroups(
  name: FaultFlag,
  target: string,
): { firstGroup: string; secondGroup?: string } {
  const takesSecondGroup = FAULTS[name].others !== undefined;
  const match = takesSecondGroup ? /^(.+)\/(.+)$/.exec(target) : null;
  if (match === null) return { firstGroup: target };
  return { firstGroup: match[1]!, secondGroup: match[2]! };
}

function parseOutage(
  name: FaultFlag,
  target: string,
  spanAndOthers: SpanAndOthers,
  cluster: Cluster,
): (OutageSpec & PartitionSpec) | undefined {
  // The effect is what happens to the nodes. Most flags are named after theirs, but --restart and --wipe add crashes.
  const effect = (FAULTS[name].adds ?? name) as Effect;
  const hasEnd = spanAndOthers.until !== undefined;
  const outage = {
    ...spanAndOthers,
    ...(effect !== "crash" && { effect }), // A crash is the default.
    // A process that starts again has lost its memory. After --wipe its disk is empty too.
    ...(EFFECTS[effect].endsProcess && hasEnd && ({ state: "lost" } as const)),
    ...(name === "wipe" && ({ state: "wiped" } as const)),
  };
  if (name === "restart") {
    // UNTIL is required, because it sets how long each batch is down.
    return hasEnd ? mergeIfParsed(parseRolling(target, cluster), outage) : undefined;
  }
  // The field of the outage that takes the value in the target, if there is one: "delay", "offset" or "ratio".
  const valueField = FAULTS[name].amount;
  if (valueField === undefined) return mergeIfParsed(parseNodes(target, cluster), outage);
  if (isOfLinks(effect)) return mergeIfParsed(parseRatio(target), { ...spanAndOthers, effect });
  // The remaining form is NODES:TIME, such as "7:200ms" or "7:+5s".
  const [, who = "", time = ""] = /^(.+):([+-]?\d[^:]*[a-z])$/.exec(target) ?? [];
  return mergeIfParsed(parseNodes(who, cluster), { ...outage, [valueField]: time });
}

/**
 * Parses the second group of "A/B" into a range of ids. A share selects the last ids here, because in A it selects the
 * first ones. A role is refused, because its nodes are not a range.
 */
function parseOthers(text: string, cluster: Cluster): OtherGroup | undefined {
  const { nodes, zones = { dcs: 1, racks: 1 } } = cluster;
  const selection = parseNodes(text, cluster);
  if (selection === undefined || selection.role !== undefined) return undefined;
  const { first, count = 1, share, dc, zone } = selection;
  if (first !== undefined) return { otherFirst: first, otherCount: count };
  if (zone !== undefined) return { otherZone: zone };
  if (dc !== undefined && dc < zones.dcs) {
    const ids = nodesAt(nodes, zones.moved, dcRange(nodes, zones, dc));
    if (ids.kind === "ranges") return { otherZone: ids };
    return { otherFirst: ids.first, otherCount: ids.end - ids.first };
  }
  if (share !== undefined && share > 0 && share < 1) {
    const otherCount = Math.max(1, Math.round(share * nodes));
    return { otherFirst: nodes - otherCount, otherCount };
  }
  return undefined;
}

/** Parses "0.3" or "30%". */
function parseRatio(text: string): { ratio: number } | undefined {
  const [, number, percentSign] = /^(\d*\.?\d+)(%?)$/.exec(text) ?? [];
  if (number === undefined) return undefined;
  return { ratio: percentSign === "%" ? Number(number) / 100 : Number(number) };
}

/** Joins a parsed target with the fault's other fields. Returns undefined if the target could not be parsed. */
function mergeIfParsed<A extends object, const B extends object>(
  selection: A | undefined,
  otherFields: B,
): (A & B) | undefined {
  return selection && { ...otherFields, ...selection };
}

/** A time without a unit is in rounds. */
function timeOf(text: string): DurationText {
  return /^\d+$/.test(text) ? Number(text) : text;
}

/** Parses NODES: "30%", "dc:1" (or "zone:1"), "host:2", a node's name, ids, or a role. */
function parseNodes(text: string, cluster: Cluster): NodeSelection | undefined {
  const [, percent, dc, host] = /^(?:([\d.]+)%|(?:dc|zone):(\d+)|host:(\d+))$/.exec(text) ?? [];
  if (host !== undefined) return selectHost(Number(host), cluster);
  if (percent !== undefined) return { share: Number(percent) / 100 };
  if (dc !== undefined) return selectDataCentre(Number(dc), cluster);

  const { names, roles = [] } = cluster;
  const byRole = parseRole(text);
  if (names === undefined) return parseIds(text) ?? byRole;
  // The network's file names its nodes. Any text, even a number, is then read as a name. The exception is a role of the
  // model that no node has as its name.
  const isModelRole = byRole !== undefined && roles.includes(byRole.role);
  if (isModelRole && !names.some((each) => each === text)) return byRole;
  return text === "" ? undefined : { first: text };
}

/** Parses "17" or "3..7". */
function parseIds(text: string): NodeSelection | undefined {
  const [, first, last] = /^(\d+)(?:\.\.(\d+))?$/.exec(text) ?? [];
  if (first === undefined) return undefined;
  if (last === undefined) return { first: Number(first) };
  return { first: Number(first), count: Number(last) - Number(first) + 1 };
}

/** Parses "leader", "followers:2" or "masters:50%". Any word is accepted as a role. */
function parseRole(text: string): (NodeSelection & { readonly role: string }) | undefined {
  const [, role, size, percentSign] = /^([a-z]+)(?::([\d.]+)(%?))?$/i.exec(text) ?? [];
  if (role === undefined) return undefined;
  if (size === undefined) return { role };
  return percentSign === "%" ? { role, share: Number(size) / 100 } : { role, count: Number(size) };
}

/** @throws InputError if the data centre has no node. One that does not exist is refused later. */
function selectDataCentre(dc: number, { nodes, zones }: Cluster): NodeSelection {
  const exists = zones !== undefined && dc < zones.dcs;
  if (!exists) return { dc };
  const [firstNode] = dcRange(nodes, zones, dc);
  if (firstNode < nodes) return { dc };
  throw new InputError(`zone:${dc} has no nodes, because all the nodes fit in the zones before it`);
}

/** @throws InputError if the host does not exist, or has no node */
function selectHost(host: number, { nodes, zones }: Cluster): NodeSelection {
  if (zones === undefined)
    throw new InputError(`host:${host} needs --hosts, or network.hosts in a file`);
  const hosts = zones.dcs * zones.racks;
  if (host >= hosts)
    throw new InputError(
      `host:${host} must be one of the hosts 0 to ${hosts - 1}; --hosts sets the number of hosts`,
    );
  const [first, end] = hostRange(nodes, zones, host);
  const ids = nodesAt(nodes, zones.moved, [first, end]);
  if (ids.kind === "ranges") return { zone: ids };
  if (end > first) return { first: ids.first, count: end - first };
  throw new InputError(
    `host:${host} has no nodes, because all the nodes fit on the hosts before it`,
  );
}

/** Parses NODES[:in|:out][:datagrams]. */
function parsePartition(text: string, cluster: Cluster): Omit<PartitionSpec, "from"> | undefined {
  const [, who = "", direction, transport] =
    /^(.+?)(?::(in|out))?(?::(datagrams|udp))?$/.exec(text) ?? [];
  const selection = parseNodes(who, cluster);
  if (selection === undefined) return undefined;
  return {
    ...selection,
    ...(direction === undefined ? {} : { direction: direction as "in" | "out" }),
    ...(transport === undefined ? {} : { transport: "datagrams" }),
  };
}

/** Parses NODES[:BATCH_SIZE], where NODES may be "all". A share means the first ids. */
function parseRolling(text: string, cluster: Cluster): Omit<OutageSpec, "from"> | undefined {
  // The first alternative keeps the number in "dc:1" from being read as a batch size.
  const [, who = "", size = "1"] = /^((?:dc|zone|host):\d+|.+?)(?::([1-9]\d*))?$/.exec(text) ?? [];
  const selection = parseRollingNodes(who, cluster);
  if (selection === undefined) return undefined;
  const batchSize = Math.min(Number(size), cluster.nodes);
  const { role, share } = selection;
  if (role !== undefined || share === undefined) return { ...selection, batchSize };
  if (!(share > 0 && share <= 1)) return undefined;
  return { first: 0, count: Math.max(1, Math.round(share * cluster.nodes)), batchSize };
}

/** Like `parseNodes`, but it accepts "all", and reads a number as an id unless a node has that number as its name. */
function parseRollingNodes(who: string, cluster: Cluster): NodeSelection | undefined {
  if (who === "all") return { share: 1 };
  const ids = parseIds(who);
  if (ids !== undefined && !cluster.names?.some((each) => String(each) === who)) return ids;
  const selection = parseNodes(who, cluster);
  // "all:50%" parses as a role, but it is really "all" with an invalid batch size.
  return selection?.role === "all" ? undefined : selection;
}

/** Parses the shorthand of fault flags: "17@60s", "masters:50%@30s", "7:out@10s..40s". */
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { FAULTS } from "../../shared/fault-kinds.js";
import { quantityIn } from "../../shared/units.js";
import type { DurationText } from "../network/duration.js";
import type { EnvironmentSpec } from "../network/environment.js";
import type { OutageSpec, PartitionSpec, Surroundings } from "../network/faults.js";
import { dcRange, hostRange } from "../network/zones.js";
import {
  EFFECTS,
  FAULT_NAMES,
  isOfLinks,
  type Effect,
  type FaultFlag,
  type ShortFaults,
} from "../settings/faults.js";
import type { Label } from "./layer.js";

type NodeSelection = Pick<OutageSpec, "first" | "count" | "share" | "dc" | "role">;
type Cluster = Pick<Surroundings, "nodes" | "names" | "roles"> &
  Partial<Pick<Surroundings, "zones">>;

export interface WithFaults {
  readonly spec: EnvironmentSpec;
  /** The flag and text behind a field such as "environment.outages[2]". */
  readonly sources: ReadonlyMap<string, string>;
}

/**
 * Appends the short faults to those of the environment.
 * @throws InputError
 */
export function withShortFaults(
  settings: ShortFaults & { readonly environment?: EnvironmentSpec | undefined },
  cluster: Cluster,
  label: Label,
): WithFaults {
  const { environment = {} } = settings;
  const outages = [...(environment.outages ?? [])];
  const partitionEntries: { spec: PartitionSpec; source?: string }[] = (
    environment.partitions ?? []
  ).map((spec) => ({ spec }));
  const sources = new Map<string, string>();
  for (const name of FAULT_NAMES) {
    for (const text of settings[name] ?? []) {
      const source = `${label(name)} ${text}`;
      const spec = parseFault(name, text, cluster);
      if (spec === undefined)
        throw new InputError(
          `${label(name)} must be ${FAULTS[name].flag.form}, got ${shown(text)}`,
        );
      if (FAULTS[name].adds === "partition")
        partitionEntries.splice(insertionIndex(spec, partitionEntries), 0, { spec, source });
      else {
        sources.set(`environment.outages[${outages.length}]`, source);
        outages.push(spec);
      }
    }
  }
  partitionEntries.forEach(({ source }, index) => {
    if (source !== undefined) sources.set(`environment.partitions[${index}]`, source);
  });
  const spec = {
    ...environment,
    ...(outages.length > 0 && { outages }),
    ...(partitionEntries.length > 0 && { partitions: partitionEntries.map((cut) => cut.spec) }),
  };
  return { spec, sources };
}

/** Where to insert a partition to keep the list sorted by start time, since flags may come in any order. */
function insertionIndex(
  { from }: PartitionSpec,
  partitionEntries: readonly { spec: PartitionSpec }[],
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
  const {
    adds, // What the flag creates: a partition, or an outage with this effect. By default the effect is `name`.
    amount, // If TARGET includes a value, such as a delay: the outage field that takes it.
    others, // Whether a second group of nodes is "possible" or "needed".
  } = FAULTS[name];
  // Split a TARGET of the form "A/B" if the flag takes a second group. Otherwise the first group is all of TARGET.
  const [, firstGroup = target, secondGroup] = (others && /^(.+)\/(.+)$/.exec(target)) ?? [];
  const otherGroup = secondGroup === undefined ? undefined : parseOthers(secondGroup, cluster);
  const expectsOtherGroup = secondGroup !== undefined || others === "needed";
  if (expectsOtherGroup && otherGroup === undefined) return undefined;
  const spanAndOthers = {
    from: timeOf(from),
    ...(until === undefined ? {} : { until: timeOf(until) }),
    ...otherGroup,
  };
  // A partition: "30%", or with a direction, "7:out".
  if (adds === "partition") {
    const cut = parseCut(firstGroup, cluster);
    const lacksRequiredDirection = name === "cut" && cut?.direction === undefined;
    return lacksRequiredDirection ? undefined : mergeIfParsed(cut, spanAndOthers);
  }
  // All other faults are outages. They share these fields, and differ in the form of TARGET.
  const effect = (adds ?? name) as Effect;
  const outage = {
    ...spanAndOthers,
    tracked: true,
    ...(effect !== "crash" && { effect }),
    // A process that starts again has only what it wrote to disk.
    ...(EFFECTS[effect].endsProcess && until !== undefined && ({ state: "lost" } as const)),
    ...(name === "wipe" && ({ state: "wiped" } as const)),
  };
  // A rolling restart, such as "all:10". It needs UNTIL, which sets how long each batch is down.
  if (name === "restart")
    return until === undefined
      ? undefined
      : mergeIfParsed(parseRolling(firstGroup, cluster), outage);
  // Only nodes, such as "17" or "leader".
  if (amount === undefined) return mergeIfParsed(parseNodes(firstGroup, cluster), outage);
  // Only a share of the packets, such as "30%", for an effect on all links.
  if (isOfLinks(effect)) return mergeIfParsed(parseRatio(firstGroup), { ...spanAndOthers, effect });
  // The remaining form is NODES:TIME, such as "7:200ms" or "7:+5s".
  const [, selection = "", time = ""] = /^(.+):([+-]?\d[^:]*[a-z])$/.exec(firstGroup) ?? [];
  return mergeIfParsed(parseNodes(selection, cluster), { ...outage, [amount]: time });
}

/**
 * Parses the second group of "A/B". A share selects the last ids here, because in A it selects the
 * first ones.
 */
function parseOthers(
  text: string,
  cluster: Cluster,
): Pick<PartitionSpec, "otherFirst" | "otherCount"> | undefined {
  const { nodes, zones = { dcs: 1, racks: 1 } } = cluster;
  // The group is given by ids (`first`), a data centre or a share, which are tested in turn. A missing `dc` or `share`
  // gets an out-of-range default, so that its test fails.
  const { first, count = 1, share = 0, dc = Infinity } = parseNodes(text, cluster) ?? {};
  if (first !== undefined) return { otherFirst: first, otherCount: count };
  if (dc < zones.dcs) {
    const [start, end] = dcRange(nodes, zones, dc);
    return { otherFirst: start, otherCount: end - start };
  }
  if (!(share > 0 && share < 1)) return undefined;
  const otherCount = Math.max(1, Math.round(share * nodes));
  return { otherFirst: nodes - otherCount, otherCount };
}

function parseRatio(text: string): { ratio: number } | undefined {
  const [, number, percent] = /^(\d*\.?\d+)(%?)$/.exec(text) ?? [];
  return number === undefined ? undefined : { ratio: Number(number) / (percent === "" ? 1 : 100) };
}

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

/**
 * Parses a selection of nodes: "17", "3..7", "30%", "dc:1", "host:2", "leader", "followers:2" or "masters:50%". If the
 * network's file names its nodes, a number is read as a name, and a name takes priority over a role.
 */
function parseNodes(text: string, cluster: Cluster): NodeSelection | undefined {
  const { names, roles = [] } = cluster;
  const [, percent, dc, host] = /^(?:([\d.]+)%|(?:dc|zone):(\d+)|host:(\d+))$/.exec(text) ?? [];
  if (host !== undefined) return hostOf(Number(host), cluster);
  if (percent !== undefined) return { share: Number(percent) / 100 };
  if (dc !== undefined) return zoneOf(Number(dc), cluster);
  const [, role, part, percentSign] = /^([a-z]+)(?::([\d.]+)(%?))?$/i.exec(text) ?? [];
  const isRole = roles.includes(role ?? "");
  const isReadAsName = names !== undefined && (!isRole || names.some((each) => each === text));
  if (isReadAsName) return text === "" ? undefined : { first: text };
  const [, first, last = first] = /^(\d+)(?:\.\.(\d+))?$/.exec(text) ?? [];
  if (first === text) return { first: Number(first) }; // A single id, not a range.
  if (first !== undefined) return { first: Number(first), count: Number(last) - Number(first) + 1 };
  if (role === undefined) return undefined;
  if (part === undefined) return { role };
  return percentSign === "%" ? { role, share: Number(part) / 100 } : { role, count: Number(part) };
}

/** @throws InputError for a zone that exists, and is empty */
function zoneOf(dc: number, { nodes, zones }: Cluster): NodeSelection {
  const exists = zones !== undefined && dc < zones.dcs;
  if (!exists) return { dc };
  const [firstNode] = dcRange(nodes, zones, dc);
  if (firstNode < nodes) return { dc };
  throw new InputError(`zone:${dc} has no node, because the zones before it are filled first`);
}

/** @throws InputError */
function hostOf(host: number, { nodes, zones }: Cluster): NodeSelection {
  if (zones === undefined)
    throw new InputError(`host:${host} needs --hosts, or network.hosts in a file`);
  const hosts = zones.dcs * zones.racks;
  if (host >= hosts)
    throw new InputError(
      `host:${host} must be one of the hosts 0 to ${hosts - 1}; --hosts sets the number of hosts`,
    );
  const [first, end] = hostRange(nodes, zones, host);
  if (end > first) return { first, count: end - first };
  throw new InputError(`host:${host} has no node, because the hosts before it are filled first`);
}

/** Parses NODES[:in|:out][:datagrams]. */
function parseCut(text: string, cluster: Cluster): Omit<PartitionSpec, "from"> | undefined {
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
  const [, who = "", size = "1"] = /^((?:dc|zone|host):\d+|.+?)(?::([1-9]\d*))?$/.exec(text) ?? [];
  // A number is an id here, unless a node has it as its name. `parseNodes` reads an id only if it gets no `names`.
  const isId = /^\d+(\.\.\d+)?$/.test(who) && !cluster.names?.some((each) => String(each) === who);
  const selection =
    who === "all" ? { share: 1 } : parseNodes(who, isId ? { nodes: cluster.nodes } : cluster);
  // Text such as "all:50%" has no valid batch size, and `parseNodes` has mistaken it for a role.
  if (selection === undefined || selection.role === "all") return undefined;
  const batchSize = Math.min(Number(size), cluster.nodes);
  if (selection.role !== undefined || selection.share === undefined)
    return { ...selection, batchSize };
  if (!(selection.share > 0 && selection.share <= 1)) return undefined;
  return { first: 0, count: Math.max(1, Math.round(selection.share * cluster.nodes)), batchSize };
}

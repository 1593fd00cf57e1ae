/**
 * Converts a scenario's outages and partitions to "events": labelled spans on the time axis of its charts. The axis is
 * in rounds or milliseconds, depending on the scenario's clock.
 */
import { inClockUnit } from "../simulator/network/duration.js";
import type { ScenarioRecord } from "../records/run/record.js";
import { formatCount, formatShare } from "../shared/units.js";
import { lastSpan } from "../simulator/network/batches.js";
import { cutText, effectText } from "../simulator/network/fault-text.js";
import { sizeOf } from "../simulator/network/id-sets.js";
import type { Duration, FixedNodes, Outage, Partition } from "../simulator/network/network.js";
import type { Scenario } from "../simulator/scenario/scenario.js";
import { isOfLinks } from "../simulator/settings/faults.js";

/** For example `{ name: "node 3 cut off", from: 10, until: 20 }`. `until` is null if the event never ends. */
type Event = NonNullable<ScenarioRecord["events"]>[number];

/** More outages than this are merged into one span, because a chart has no room for their labels. */
const OUTAGES_MAX = 4;
/** A repeated outage is listed at most this many times. */
const REPEATS_MAX = 30;

export function eventsOf({ nodes, network, clock }: Scenario): Event[] {
  const { partitions = [], outages: splitOutages = [] } = network.environment ?? {};
  // A rolling restart is split into one outage per batch. List the whole restart once.
  const outages = [...new Set(splitOutages.map((outage) => outage.partOf ?? outage))];
  const toAxis = (time: Duration): number => inClockUnit(time, clock);
  const partitionEvents = partitions.map((partition) =>
    eventOf(partitionName(partition, nodes), partition, toAxis),
  );
  const outageEvents = outages.flatMap((outage) => eventsOfOutage(outage, nodes, toAxis));
  if (outages.length > OUTAGES_MAX) return [...partitionEvents, mergeEvents(outageEvents)];
  return [...partitionEvents, ...outageEvents];
}

/** One event for each time that the outage occurs. Only the first has a label; the repetitions have an empty name. */
function eventsOfOutage(
  outage: Outage,
  nodes: number,
  toAxis: (time: Duration) => number,
): Event[] {
  // An outage in batches lasts until its last batch ends.
  const wholeOutage = { from: outage.from, until: lastSpan(outage).until };
  const first = eventOf(outageName(outage, nodes), wholeOutage, toAxis);
  const { every: period } = outage;
  const occursOnce = period === null || first.until === null;
  if (occursOnce) return [first];
  return Array.from({ length: REPEATS_MAX }, (_, index) => ({
    name: index === 0 ? first.name : "",
    from: first.from + index * toAxis(period),
    until: first.until! + index * toAxis(period),
  }));
}

function eventOf(
  name: string,
  { from, until }: { readonly from: Duration; readonly until: Duration | null },
  toAxis: (time: Duration) => number,
): Event {
  return { name, from: toAxis(from), until: until === null ? null : toAxis(until) };
}

function mergeEvents(events: readonly Event[]): Event {
  const ends = events.map(({ until }) => until ?? Infinity);
  const lastEnd = Math.max(...ends);
  const from = Math.min(...events.map((event) => event.from));
  return { name: "outages", from, until: lastEnd === Infinity ? null : lastEnd };
}

function partitionName(partition: Partition, nodes: number): string {
  const who = partition.holders ?? { ...partition, kind: "range" as const };
  return `${who.kind === "role" ? roleName(who) : idsName(who, nodes)} ${cutText(partition)}`;
}

/** For a role named "seeds": "the seeds", "2 of the seeds" or "30 % of the seeds". */
function roleName({ role, share, count }: Outage["nodes"] & { kind: "role" }): string {
  const amount = share === undefined ? count : formatShare(share);
  return `${amount === undefined ? "" : `${amount} of `}the ${role}`;
}

/** Names given nodes: "node 3", or their share, "30 %". */
function idsName(who: FixedNodes, nodes: number): string {
  const size = sizeOf(who);
  return who.kind === "range" && size === 1 ? `node ${who.first}` : formatShare(size / nodes);
}

/** Says who is affected and how, such as "node 3 wiped". "in turn" marks an outage that hits its nodes in batches. */
function outageName(outage: Outage, nodes: number): string {
  const who = outage.nodes;
  const isInBatches = outage.batches !== undefined;
  const effect = outage.diskLost === true ? "wiped" : effectText(outage);
  if (isOfLinks(outage.effect)) return `all links ${effect}`;
  if (who.kind === "share") {
    const population = { nodes: "", racks: " of the racks", dcs: " of the data centres" }[who.of];
    return `${formatShare(who.share)}${population} ${effect}`;
  }
  if (who.kind === "role") return `${roleName(who)} ${effect}${isInBatches ? " in turn" : ""}`;
  if (isInBatches) return `${formatCount(sizeOf(who))} nodes ${effect} in turn`;
  return `${idsName(who, nodes)} ${effect}`;
}

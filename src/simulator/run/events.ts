/**
 * Converts a scenario's outages and partitions to labelled spans on the time axis of its charts.
 */
import { onAxis } from "../network/duration.js";
import type { ScenarioRecord } from "../../records/run/record.js";
import { formatCount, formatShare } from "../../shared/units.js";
import { lastSpan } from "../network/batches.js";
import { cutText, effectText } from "../network/faults.js";
import type { Duration, Outage, Partition } from "../network/network.js";
import type { Scenario } from "../scenario/scenario.js";
import { isOfLinks } from "../settings/faults.js";

type Event = NonNullable<ScenarioRecord["events"]>[number];

/** More outages than this are merged into one span, because a chart has no room for their labels. */
const OUTAGES_MAX = 4;
/** A repeated outage is listed at most this many times. */
const REPEATS_MAX = 30;

export function eventsOf({ nodes, network, clock }: Scenario): Event[] {
  const { partitions = [], outages: splitOutages = [] } = network.environment ?? {};
  // A rolling restart is split into one outage per batch. List the whole restart once.
  const outages = [...new Set(splitOutages.map((outage) => outage.partOf ?? outage))];
  const toAxis = (time: Duration): number => onAxis(time, clock);
  const partitionSpans = partitions.map((partition) =>
    spanOf(partitionName(partition, nodes), partition, toAxis),
  );
  const outageSpans = outages.flatMap((outage) => {
    // An outage in batches lasts until its last batch ends.
    const wholeOutage = { from: outage.from, until: lastSpan(outage).until };
    const first = spanOf(outageName(outage, nodes), wholeOutage, toAxis);
    const { every: period } = outage;
    if (period === null || first.until === null) return [first];
    // The outage repeats. Only its first span gets a label.
    return Array.from({ length: REPEATS_MAX }, (_, index) => ({
      name: index === 0 ? first.name : "",
      from: first.from + index * toAxis(period),
      until: first.until! + index * toAxis(period),
    }));
  });
  return [
    ...partitionSpans,
    ...(outages.length > OUTAGES_MAX ? [mergeSpans(outageSpans)] : outageSpans),
  ];
}

function spanOf(
  name: string,
  { from, until }: { readonly from: Duration; readonly until: Duration | null },
  toAxis: (time: Duration) => number,
): Event {
  return { name, from: toAxis(from), until: until === null ? null : toAxis(until) };
}

function mergeSpans(events: readonly Event[]): Event {
  const ends = events.map(({ until }) => until ?? Infinity);
  const lastEnd = Math.max(...ends);
  const from = Math.min(...events.map((event) => event.from));
  return { name: "outages", from, until: lastEnd === Infinity ? null : lastEnd };
}

function partitionName(partition: Partition, nodes: number): string {
  // `holders` is set if the partition selects its nodes by role instead of by id.
  const { holders } = partition;
  return `${holders ? roleName(holders) : idsName(partition, nodes)} ${cutText(partition)}`;
}

function roleName({ role, share, count }: NonNullable<Partition["holders"]>): string {
  const amount = share === undefined ? count : formatShare(share);
  return `${amount === undefined ? "" : `${amount} of `}the ${role}`;
}

function idsName({ first, end }: Pick<Partition, "first" | "end">, nodes: number): string {
  return end - first === 1 ? `node ${first}` : formatShare((end - first) / nodes);
}

function outageName(outage: Outage, nodes: number): string {
  const who = outage.nodes;
  const effect = outage.diskLost === true ? "wiped" : effectText(outage);
  if (isOfLinks(outage.effect)) return `all links ${effect}`;
  if (who.kind === "share") {
    const population = { nodes: "", racks: " of the racks", dcs: " of the data centres" }[who.of];
    return `${formatShare(who.share)}${population} ${effect}`;
  }
  if (who.kind === "role")
    return `${roleName(who)} ${effect}${outage.batches === undefined ? "" : " in turn"}`;
  return outage.batches === undefined
    ? `${idsName(who, nodes)} ${effect}`
    : `${formatCount(who.end - who.first)} nodes ${effect} in turn`;
}

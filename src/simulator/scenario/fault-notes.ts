/**
 * Warns about faults that will not run exactly as written.
 *
 * A rolling restart is an outage that takes its nodes down in "batches", one after another. In a built environment, a
 * short one is split into one outage per batch, each with `partOf` set. A long one stays whole, with `batches` set.
 */
import type { Committee } from "../../shared/committee.js";
import { formatShare } from "../../shared/units.js";
import type { Span } from "../network/batches.js";
import { inTicks, type Ticks } from "../network/duration.js";
import type { Surroundings } from "../network/faults.js";
import type { Duration, Environment, Outage } from "../network/network.js";
import { EFFECTS } from "../settings/faults.js";
import type { WithFaults } from "./short-faults.js";

const SHORTER_TICK = "set a shorter clock.tickMs";

/**
 * @param faults `spec` has the faults as the user wrote them, and `sources` has the flag behind each, if any
 * @param environment built from that `spec`
 */
export function notesOnFaults(
  faults: WithFaults,
  environment: Environment,
  cluster: Surroundings,
  ticks: Ticks,
): string[] {
  const onOutages = outageNotes(faults, environment, ticks);
  const onPartitions = partitionNotes(faults, environment, ticks);
  return [...smallShareNotes(environment, cluster), ...onOutages, ...onPartitions];
}

function outageNotes(faults: WithFaults, { outages }: Environment, ticks: Ticks): string[] {
  // Group the batches of each rolling restart, so that group i comes from `spec.outages[i]`. Any generated outages,
  // such as those of sleeping nodes, come last and are ignored.
  const groups = [...Map.groupBy(outages, (outage) => outage.partOf ?? outage).values()];
  return (faults.spec.outages ?? []).flatMap(({ count, first, role }, index) => {
    const name = nameInNote(faults, `environment.outages[${index}]`);
    // A count needs either the id of the first node, or a role from which to pick the nodes.
    const isCountUnused = count !== undefined && (first ?? role) === undefined;
    const countNotes = isCountUnused
      ? [`${name}.count has no effect without "first": leave it out`]
      : [];
    return [...countNotes, ...roundingNotes(name, groups[index]!, ticks)];
  });
}

function partitionNotes(faults: WithFaults, { partitions }: Environment, ticks: Ticks): string[] {
  return partitions.flatMap((partition, index) => {
    if (roundedTicks(partition, ticks) !== 0) return [];
    const name = nameInNote(faults, `environment.partitions[${index}]`);
    const stateLost = false; // Only an outage can wipe a node's state.
    return [emptySpanNote(name, stateLost, ticks)];
  });
}

/** A partition of a share takes the lowest ids. Warns if these include more or fewer of a committee than that share. */
export function notesOnCutCommittee(
  faults: WithFaults,
  { name, ids }: Committee,
  nodes: number,
): string[] {
  return (faults.spec.partitions ?? []).flatMap(({ share, role }, index) => {
    if (share === undefined || role !== undefined) return [];
    const cut = ids.filter((id) => id < Math.round(share * nodes)).length;
    if (Math.abs(cut - share * ids.length) <= 1) return [];
    const source = nameInNote(faults, `environment.partitions[${index}]`);
    return [
      `${source} takes the lowest ids, and so ${cut} of the ${ids.length} ${name}, in every trial; name a data centre or a range of ids to choose others`,
    ];
  });
}

/** Names the first leader if a fault takes a zone, because the result then depends on which zone that is. */
export function notesOnFirstLeader({ spec }: WithFaults, leader: number | undefined): string[] {
  const { outages = [], partitions = [] } = spec;
  const takesZone = [...outages, ...partitions].some(({ dc }) => dc !== undefined);
  if (leader === undefined || !takesZone) return [];
  return [
    `node ${leader} is the first leader in every trial, so only the loss of its zone replaces the leader`,
  ];
}

/** The flag that set the field, or else the field's path. */
function nameInNote({ sources }: WithFaults, field: string): string {
  return sources.get(field) ?? field;
}

/** The length of a span after both of its ends are rounded to whole ticks. */
function roundedTicks({ from, until }: Span, ticks: Ticks): number {
  const tickOf = (time: Duration): number => Math.round(inTicks(time, ticks));
  return until === null ? Infinity : tickOf(until) - tickOf(from);
}

function emptySpanNote(name: string, stateLost: boolean, { tickMs }: Ticks): string {
  const result = stateLost ? "its nodes only lose their state" : "it has no effect";
  return `${name} is rounded to 0 ticks of ${tickMs} ms, so ${result}; ${SHORTER_TICK}`;
}

/**
 * Notes on an outage whose duration is distorted by rounding to whole ticks.
 * @param parts the outages that were built from it: one, or one per batch
 */
function roundingNotes(name: string, parts: readonly Outage[], ticks: Ticks): string[] {
  const outage = parts[0]!;
  if (EFFECTS[outage.effect].isInstant) return [];
  if (outage.batches !== undefined) return longRestartNotes(name, outage, outage.batches, ticks);
  const emptyCount = parts.filter((part) => roundedTicks(part, ticks) === 0).length;
  if (emptyCount === 0) return [];
  const what = emptyCount === parts.length ? name : `a batch of ${name}`;
  return [emptySpanNote(what, outage.stateLost, ticks)];
}

/** All batches of a long rolling restart have the same rounded length. Warns if the errors add up to a whole batch. */
function longRestartNotes(name: string, outage: Outage, batches: number, ticks: Ticks): string[] {
  const { from, until } = outage; // The span of the first batch.
  const exactTicks = inTicks(until!, ticks) - inTicks(from, ticks);
  const rounded = Math.max(1, roundedTicks(outage, ticks));
  const totalErrorTicks = batches * Math.abs(exactTicks - rounded);
  if (totalErrorTicks < exactTicks) return [];
  const ms = (count: number): string => `${Number((count * ticks.tickMs).toPrecision(6))} ms`;
  return [`each batch of ${name} lasts ${ms(rounded)}, not ${ms(exactTicks)}; ${SHORTER_TICK}`];
}

const UNIT_NAMES = { nodes: "nodes", racks: "racks", dcs: "data centres" } as const;

/** Notes on outages whose share rounds to zero nodes, racks or data centres. Such an outage still hits one. */
function smallShareNotes({ outages }: Environment, { nodes, zones }: Surroundings): string[] {
  const { dcs = 1, racks: racksPerDc = 1 } = zones ?? {};
  return outages.flatMap(({ nodes: target }) => {
    if (target.kind !== "share" || target.share === 0) return [];
    const total = { nodes, dcs, racks: dcs * racksPerDc }[target.of];
    if (Math.round(target.share * total) !== 0) return [];
    return [
      `${formatShare(target.share)} of ${total} ${UNIT_NAMES[target.of]} is less than one, so it is rounded up to one`,
    ];
  });
}

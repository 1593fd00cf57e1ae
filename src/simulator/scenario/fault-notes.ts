/**
 * Warns about faults that will not run exactly as written. Earlier releases accepted them, so they
 * are not errors.
 */
import { formatShare } from "../../shared/units.js";
import type { Span } from "../network/batches.js";
import { inTicks, type Ticks } from "../network/duration.js";
import type { Surroundings } from "../network/faults.js";
import type { Duration, Environment, Outage } from "../network/network.js";
import { EFFECTS } from "../settings/faults.js";
import type { WithFaults } from "./short-faults.js";

const SHORTER_TICK = "set a shorter clock.tickMs";

/** @param environment built from the spec of `faults` */
export function notesOnFaults(
  { spec, sources }: WithFaults,
  environment: Environment,
  place: Surroundings,
  ticks: Ticks,
): string[] {
  const { outages, partitions } = environment;
  const nameOf = (field: string): string => sources.get(field) ?? field;
  // Each outage of the spec, as itself or as its batches. The outages of sleep come last.
  const parts = [...Map.groupBy(outages, (outage) => outage.partOf ?? outage).values()];
  const ofOutages = (spec.outages ?? []).flatMap(({ count, first, role }, index) => {
    const name = nameOf(`environment.outages[${index}]`);
    const isCountUnused = count !== undefined && (first ?? role) === undefined;
    return [
      ...(isCountUnused ? [`${name}.count has no effect without "first": leave it out`] : []),
      ...roundingNotes(name, parts[index]!, ticks),
    ];
  });
  const ofPartitions = partitions.flatMap((cut, index) =>
    roundedTicks(cut, ticks) === 0
      ? [emptySpanNote(nameOf(`environment.partitions[${index}]`), false, ticks)]
      : [],
  );
  return [...smallShareNotes(environment, place), ...ofOutages, ...ofPartitions];
}

function roundedTicks({ from, until }: Span, ticks: Ticks): number {
  const tickOf = (time: Duration): number => Math.round(inTicks(time, ticks));
  return until === null ? Infinity : tickOf(until) - tickOf(from);
}

function emptySpanNote(name: string, stateLost: boolean, { tickMs }: Ticks): string {
  const result = stateLost ? "its nodes only lose their state" : "it has no effect";
  return `${name} is rounded to 0 ticks of ${tickMs} ms, so ${result}; ${SHORTER_TICK}`;
}

/** @param parts an outage, or one for each of its batches */
function roundingNotes(name: string, parts: readonly Outage[], ticks: Ticks): string[] {
  const outage = parts[0]!;
  const { from, until, batches, stateLost } = outage;
  if (EFFECTS[outage.effect].isInstant) return [];
  if (batches === undefined) {
    const empty = parts.filter((part) => roundedTicks(part, ticks) === 0).length;
    const what = empty === parts.length ? name : `a batch of ${name}`;
    return empty === 0 ? [] : [emptySpanNote(what, stateLost, ticks)];
  }
  // All batches of a long restart have one rounded length. The error may add up to a whole batch.
  const length = inTicks(until!, ticks) - inTicks(from, ticks);
  const rounded = Math.max(1, roundedTicks(outage, ticks));
  if (batches * Math.abs(length - rounded) < length) return [];
  const ms = (count: number): string => `${Number((count * ticks.tickMs).toPrecision(6))} ms`;
  return [`each batch of ${name} lasts ${ms(rounded)}, not ${ms(length)}; ${SHORTER_TICK}`];
}

const UNIT_NAMES = { nodes: "nodes", racks: "racks", dcs: "data centres" } as const;

/** Notes on outages whose share is less than half a node, rack or data centre. They hit one, so that something happens. */
function smallShareNotes({ outages }: Environment, { nodes, zones }: Surroundings): string[] {
  const { dcs = 1, racks = 1 } = zones ?? {};
  return outages.flatMap(({ nodes: who }) => {
    if (who.kind !== "share" || who.share === 0) return [];
    const units = { nodes, dcs, racks: dcs * racks }[who.of];
    return Math.round(who.share * units) === 0
      ? [
          `${formatShare(who.share)} of ${units} ${UNIT_NAMES[who.of]} is less than one, so it is rounded up to one`,
        ]
      : [];
  });
}

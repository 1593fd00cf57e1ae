/**
 * Checks the settings of partitions and outages, adds their defaults. An
 * outage is any other fault with a time span. Its `effect` says what it does, such as "crash", "pause" or "slow". The
 * tables FAULTS and EFFECTS hold the facts about each effect.
 *
 * A `spec` is one fault as the user wrote it, such as `{ effect: "pause", first: 3, count: 2, from: "10 s" }`.
 * `field("count")` gives the name of one of its settings for an error message, and `field()` the name of the fault.
 * A range of node ids (`Ids`) goes from `first` up to, but excluding, `end`.
 */
import { checkChoice, checkNumber, shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { FAULTS } from "../../shared/fault-kinds.js";
import { normalName } from "../../shared/text/decode.js";
import { formatShare, quantityIn } from "../../shared/units.js";
import { SettingsReader, type FieldNamer, type FieldNames } from "../settings/read.js";
import type { ValuesOf } from "../settings/setting.js";
import { OUTAGE, PARTITION } from "../settings/environment.js";
import { EFFECTS, isOfLinks, type Effect, type EFFECT_SETTINGS } from "../settings/faults.js";
import { LATENCY_MS_MAX } from "../settings/table.js";
import type { Span } from "./batches.js";
import {
  numberInOwnUnit,
  durationText,
  isLater,
  parseDuration,
  type DurationText,
} from "./duration.js";
import { isFixed, rangesOf } from "./id-sets.js";
import type { Duration, FixedNodes, Ids, Outage, Partition, Zones } from "./network.js";
import { batchesOf } from "./rolling.js";
import { dcRange, nodesAt } from "./zones.js";

/** Groups that only a flag can name, by a zone whose ids may not be consecutive. They replace `first` and `otherFirst`. */
interface ZoneGroups {
  readonly zone?: FixedNodes;
  readonly otherZone?: FixedNodes;
}

export interface PartitionSpec extends ValuesOf<typeof PARTITION>, ZoneGroups {
  readonly from: DurationText;
}

export interface OutageSpec extends ValuesOf<typeof OUTAGE>, ZoneGroups {
  readonly from: DurationText;
}

/** The network and clock for which the environment is built. */
export interface Surroundings extends FieldNames {
  readonly nodes: number;
  readonly zones: Zones | undefined;
  readonly clock: "round" | "event";
  /** The name of each node in a user's file. */
  readonly names?: Uint32Array | readonly string[] | undefined;
  /** False if the network does not record which end opened each link. */
  readonly hasCallers?: boolean;
  /** Names of the protocol's roles. */
  readonly roles?: readonly string[];
  /** The maximum number of nodes that can have each role; by default all. */
  readonly roleSizes?: Readonly<Record<string, number>> | undefined;
}

/** One partition, or one for each range of ids if the second group has several. */
export function partitionsOf(
  { otherZone, ...spec }: PartitionSpec,
  field: FieldNamer,
  surroundings: Surroundings,
): Partition[] {
  if (otherZone === undefined) return [partitionOf(spec, field, surroundings)];
  return rangesOf(otherZone).map(({ first, end }) =>
    partitionOf({ ...spec, otherFirst: first, otherCount: end - first }, field, surroundings),
  );
}

function partitionOf(
  spec: PartitionSpec,
  field: FieldNamer,
  surroundings: Surroundings,
): Partition {
  const reader = new SettingsReader(PARTITION, spec, field);
  const direction = reader.choice("direction");
  const span = spanOf(spec, field, surroundings);
  const side = partitionSide(spec, field, surroundings);
  // With `isOfDatagrams`, the partition blocks only datagrams, and connections keep working.
  return {
    ...span,
    ...side,
    ...othersOf(spec, side.holders ?? { ...side, kind: "range" }, field, surroundings),
    ...(direction === "both" ? {} : { direction }),
    ...(reader.choice("transport") === "all" ? {} : { isOfDatagrams: true }),
  };
}

/** The ids on one side of a partition. */
function partitionSide(
  spec: PartitionSpec,
  field: FieldNamer,
  surroundings: Surroundings,
): Pick<Partition, "first" | "end" | "holders"> {
  if (spec.role !== undefined) {
    // The side consists of the role's holders, so its id range is empty.
    return { first: 0, end: 0, holders: withRole(spec, spec.role, field, surroundings) };
  }
  const sideOf = (nodes: FixedNodes): Pick<Partition, "first" | "end" | "holders"> =>
    nodes.kind === "range"
      ? { first: nodes.first, end: nodes.end }
      : { first: 0, end: 0, holders: nodes };
  if (spec.zone !== undefined) return sideOf(spec.zone);
  checkOneOf({ share: spec.share, dc: spec.dc, first: spec.first }, field);
  if (spec.first === undefined && spec.count !== undefined) {
    throw new InputError(`${field("count")} has no effect without "first": leave it out`);
  }
  if (spec.share !== undefined) return lowestIds(spec.share, field, surroundings);
  if (spec.first === undefined) return sideOf(dcIds(spec.dc, field, surroundings));
  const { first, end } = consecutiveIds(spec, field, surroundings);
  if (end - first < surroundings.nodes) return { first, end };
  throw new InputError(
    `${field("count")} must leave at least one node outside the partition, got ${end - first}`,
  );
}

/**
 * A fault may affect only the links between its nodes and a second group, `others`. This reads that group, if any.
 */
function othersOf(
  { otherFirst, otherCount }: Pick<PartitionSpec, "otherFirst" | "otherCount">,
  firstGroup: Outage["nodes"],
  field: FieldNamer,
  surroundings: Surroundings,
): { others?: Ids } {
  if (otherFirst === undefined) {
    if (otherCount === undefined) return {};
    throw new InputError(`${field("otherCount")} has no effect without "otherFirst": leave it out`);
  }
  const range = { first: otherFirst, count: otherCount };
  const { first, end } = consecutiveIds(range, field, surroundings, "otherFirst", "otherCount");
  const overlapping = (isFixed(firstGroup) ? rangesOf(firstGroup) : []).find(
    (group) => Math.max(first, group.first) < Math.min(end, group.end),
  );
  if (overlapping === undefined) return { others: { first, end } };
  throw new InputError(
    `${field("otherFirst")}: the two groups must not overlap, but both contain node ${Math.max(first, overlapping.first)}`,
  );
}

function checkOneOf(
  ways: Readonly<Record<"share" | "dc" | "first", unknown>>,
  field: FieldNamer,
): void {
  const given = Object.entries(ways).filter(([, value]) => value !== undefined);
  if (given.length === 1) return;
  const got = given.length === 0 ? "none" : given.map(([name]) => name).join(" and ");
  throw new InputError(`${field()} must have exactly one of "share", "dc" and "first", got ${got}`);
}

function spanOf(
  spec: PartitionSpec | OutageSpec,
  field: FieldNamer,
  { clock }: Surroundings,
): Span {
  const from = parseDuration(field("from"), spec.from, clock);
  const until = spec.until === undefined ? null : parseDuration(field("until"), spec.until, clock);
  if (until !== null && !isLater(until, from)) {
    const range = `must be later than "from", in the same unit (${durationText(from)})`;
    throw new InputError(`${field("until")} ${range}, got ${shown(spec.until)}`);
  }
  return { from, until };
}

/** The lowest ids that make up a share of all nodes. */
function lowestIds(share: number, field: FieldNamer, { nodes }: Surroundings): Ids {
  const end = Math.round(checkNumber(field("share"), share, PARTITION.share.range) * nodes);
  // Keep at least one node on each side, even in a tiny network.
  return { first: 0, end: share > 0 && share < 1 ? Math.min(nodes - 1, Math.max(1, end)) : end };
}

/** The ids of the nodes in data centre number `dc`. */
function dcIds(
  dc: number | undefined,
  field: FieldNamer,
  { nodes, zones }: Surroundings,
): FixedNodes {
  const dcs = zones?.dcs ?? 1;
  const range = {
    min: 0,
    max: dcs - 1,
    integer: true,
    unit: "(set the number of data centres with --dcs or network.dcs)",
  };
  const checkedDc = checkNumber(field("dc"), dc, range);
  return nodesAt(nodes, zones?.moved, dcRange(nodes, zones ?? { dcs: 1, racks: 1 }, checkedDc));
}

export function outageOf(spec: OutageSpec, field: FieldNamer, surroundings: Surroundings): Outage {
  const reader = new SettingsReader(OUTAGE, spec, field);
  // A node that restarts has either "kept" its state, "lost" its memory, or had its disk "wiped" too.
  const state = reader.choice("state");
  const effect = reader.choice("effect");
  checkState(spec, state, effect, field);
  checkClock(effect, field, surroundings);
  reader.refuseUnused();
  const userSpan = spanOf(spec, field, surroundings);
  const { isInstant } = EFFECTS[effect];
  if (isInstant && userSpan.until !== null)
    throw new InputError(
      `${field("until")} has no effect, because a ${effect} is instantaneous: leave it out`,
    );
  const span = isInstant ? { ...userSpan, until: userSpan.from } : userSpan;
  const every = everyOf(spec, span, field, surroundings);
  const notice = noticeOf(spec, effect, field, surroundings);
  const actsOnAllLinks = isOfLinks(effect);
  const nodes = actsOnAllLinks
    ? noNodes(spec, effect, field)
    : affectedNodes(spec, field, surroundings);
  // In a rolling restart, the nodes fail in batches, one batch after the other.
  const batches = batchesOf(spec, { ...userSpan, every, nodes }, field, surroundings);
  // A failure detector's model tracks only a sample of the nodes. With `tracked`, it prefers those of this outage.
  const tracked = spec.tracked ?? OUTAGE.tracked.default;
  return {
    ...span,
    every,
    effect,
    notice,
    stateLost: state !== "kept",
    ...(state === "wiped" && { diskLost: true }),
    nodes,
    tracked,
    ...batches,
    ...othersOf(spec, nodes, field, surroundings),
    ...strengthOf(effect)?.read(spec, field),
  };
}

function checkState({ until }: OutageSpec, state: string, effect: Effect, field: FieldNamer): void {
  if (state !== "kept" && !EFFECTS[effect].endsProcess) {
    throw new InputError(`${field("effect")} ${effect} requires state kept, got ${state}`);
  }
  if (state === "wiped" && until === undefined) {
    throw new InputError(
      `${field("until")} must be set, because a wiped disk only affects a node that restarts`,
    );
  }
}

function checkClock(effect: Effect, field: FieldNamer, { clock }: Surroundings): void {
  // `needs` is what a fault requires of the system under test. Every such requirement implies an event clock.
  if (clock !== "round" || FAULTS[effect].needs === undefined) return;
  throw new InputError(
    `${field("effect")} ${effect} requires an event clock, got a round clock: set a latency to switch to an event clock`,
  );
}

/** How strong an effect is, such as a slow node's `delay`, a skewed clock's `offset`, or the `ratio` of losses. */
interface Strength {
  /** Checks the settings of the effect. */
  readonly read: (spec: OutageSpec, field: FieldNamer) => Partial<Outage>;
  /** Words that follow the name of the effect. */
  readonly text: (outage: Outage) => string;
}

const STRENGTHS: Readonly<Record<keyof typeof EFFECT_SETTINGS, Strength>> = {
  delay: {
    read: (spec, field) => ({ delay: delayOf(spec, field) }),
    text: ({ delay }) => `by ${durationText(delay!)}`,
  },
  offset: {
    read: (spec, field) => ({ offsetMs: offsetOf(spec, field) }),
    text: ({ offsetMs: ms = 0 }) => `by ${ms < 0 ? "-" : "+"}${durationText({ ms: Math.abs(ms) })}`,
  },
  ratio: {
    read: (spec, field) => ({ ratio: new SettingsReader(OUTAGE, spec, field).number("ratio") }),
    text: ({ ratio }) => `(${formatShare(ratio!)})`,
  },
};

/** Undefined for an effect without a strength. A fault's `amount` names the setting that holds its strength. */
export function strengthOf(effect: Effect): Strength | undefined {
  const { amount: setting } = FAULTS[effect];
  return setting && STRENGTHS[setting];
}

/** A year. */
const OFFSET_MS_MAX = 365 * 86_400_000;

/** Parses the offset of a skewed clock, such as "+5s" or "-500ms", to milliseconds. */
function offsetOf({ offset }: OutageSpec, field: FieldNamer): number {
  const [, sign, time = ""] = /^([+-]?)(\d.*)$/.exec(String(offset)) ?? [];
  const ms = quantityIn("ms", time) ?? NaN;
  const hasUnit = /[a-z]$/.test(time);
  if (hasUnit && ms > 0 && ms <= OFFSET_MS_MAX) return sign === "-" ? -ms : ms;
  throw new InputError(
    `${field("offset")} must be a non-zero time of at most 365 d, such as +5s or -500ms, got ${shown(offset)}`,
  );
}

/** What messages call several faults with this effect. `words` holds the singular and the plural. */
const pluralOf = (effect: Effect): string => FAULTS[effect].words[1];

/** The empty node range of an effect on all links. Rejects any setting that selects nodes. */
function noNodes(spec: OutageSpec, effect: Effect, field: FieldNamer): Outage["nodes"] {
  const ways = ["share", "of", "dc", "first", "role", "count", "batches", "batchSize"] as const;
  const given = ways.find((name) => spec[name] !== undefined);
  if (given === undefined) return { kind: "range", first: 0, end: 0 };
  throw new InputError(
    `${field(given)} has no effect for ${pluralOf(effect)}, which act on all links: leave it out`,
  );
}

function delayOf({ delay, effect }: OutageSpec, field: FieldNamer): Duration {
  if (delay === undefined)
    throw new InputError(`${field("delay")} must be set for effect ${effect}`);
  const time = parseDuration(field("delay"), delay, "event");
  if ("ms" in time && time.ms > 0 && time.ms <= LATENCY_MS_MAX) return time;
  throw new InputError(
    `${field("delay")} must be a positive time of at most 1 min, such as 500ms, got ${shown(delay)}`,
  );
}

/** How long before the outage its nodes learn that they will stop; null if they get no warning. */
function noticeOf(
  { notice, role }: OutageSpec,
  effect: Effect,
  field: FieldNamer,
  { clock }: Surroundings,
): Duration | null {
  if (notice === undefined) return null;
  if (!EFFECTS[effect].endsProcess) {
    throw new InputError(`${field("notice")} has no effect for ${pluralOf(effect)}: leave it out`);
  }
  if (role !== undefined) {
    throw new InputError(
      `${field("notice")} cannot be used with a role, because the nodes in that role are not known in advance`,
    );
  }
  return parseDuration(field("notice"), notice, clock);
}

/** The repeat interval, from one start to the next. It must be longer than the outage. */
function everyOf(
  spec: OutageSpec,
  { from, until }: Span,
  field: FieldNamer,
  { clock }: Surroundings,
): Duration | null {
  if (spec.every === undefined) return null;
  const every = parseDuration(field("every"), spec.every, clock);
  const length = until === null ? Infinity : numberInOwnUnit(until) - numberInOwnUnit(from);
  // A duration is either { ms } or { rounds }. Both must have the key "ms", or neither.
  const hasSameUnit = "ms" in every === "ms" in from;
  if (hasSameUnit && numberInOwnUnit(every) > length) return every;
  throw new InputError(
    `${field("every")} must be longer than the time between "from" and "until", in the same unit, ` +
      `got ${shown(spec.every)}`,
  );
}

/** The nodes of an outage: a role, a data centre, consecutive ids, or a share of all nodes, racks or data centres. */
function affectedNodes(
  spec: OutageSpec,
  field: FieldNamer,
  surroundings: Surroundings,
): Outage["nodes"] {
  const { dc, first, share, role } = spec;
  if (role !== undefined) return withRole(spec, role, field, surroundings);
  if (spec.zone !== undefined) return spec.zone;
  if (first !== undefined && share !== undefined && dc === undefined) {
    return consecutiveShare(spec, field, surroundings);
  }
  checkOneOf({ share, dc, first }, field);
  if (spec.of !== undefined && share === undefined) {
    throw new InputError(`${field("of")} has no effect without "share": leave it out`);
  }
  if (dc !== undefined) return dcIds(dc, field, surroundings);
  if (first !== undefined) return { kind: "range", ...consecutiveIds(spec, field, surroundings) };
  const reader = new SettingsReader(OUTAGE, spec, field);
  const of = reader.choice("of");
  if (of !== "nodes" && surroundings.zones === undefined) {
    throw new InputError(`${field("of")} ${of} needs network.dcs or network.racks, got neither`);
  }
  return { kind: "share", share: reader.number("share"), of };
}

/** All nodes with a role, a share of them, or a number of them. */
function withRole(
  spec: Pick<OutageSpec, "dc" | "first" | "of" | "share" | "count">,
  name: string,
  field: FieldNamer,
  surroundings: Surroundings,
): Outage["nodes"] & { kind: "role" } {
  const { roles = [], nodes } = surroundings;
  if (roles.length === 0) {
    throw new InputError(`${field("role")} is ${shown(name)}, but the protocol declares no roles`);
  }
  const role = checkChoice(field("role"), name, roles);
  refuseTogether(spec, ["dc", "first", "of"], "role", field);
  if (spec.share !== undefined) refuseTogether(spec, ["count"], "role and share", field);
  const reader = new SettingsReader(OUTAGE, spec, field);
  if (spec.share !== undefined) return { kind: "role", role, share: reader.number("share") };
  if (spec.count === undefined) return { kind: "role", role };
  return { kind: "role", role, count: reader.number("count", { max: nodes }) };
}

/** Throws if the spec has any of the `refused` settings. `given` names the settings that rule them out. */
function refuseTogether<Spec>(
  spec: Spec,
  refused: readonly (keyof Spec & string)[],
  given: string,
  field: FieldNamer,
): void {
  const setting = refused.find((name) => spec[name] !== undefined);
  if (setting === undefined) return;
  throw new InputError(`${field(setting)} cannot be used together with ${given}: leave it out`);
}

/** A range of consecutive ids, at least one, whose length is a share of the nodes. */
function consecutiveShare(
  spec: OutageSpec,
  field: FieldNamer,
  surroundings: Surroundings,
): Outage["nodes"] {
  refuseTogether(spec, ["count", "of"], '"first" and "share"', field);
  const first = firstId(spec, field, surroundings);
  const share = new SettingsReader(OUTAGE, spec, field).number("share");
  const count = Math.max(1, Math.round(share * surroundings.nodes));
  return { kind: "range", first, end: Math.min(surroundings.nodes, first + count) };
}

/** Resolves `first`, which is a node id, a node's name from a network file, or a fraction of the id range. */
function firstId(
  { first }: Pick<OutageSpec, "first">,
  field: FieldNamer,
  { nodes, names }: Surroundings,
  setting = "first",
): number {
  if (typeof first === "string") {
    const node = names?.findIndex((each) => String(each) === normalName(first)) ?? -1;
    if (node >= 0) return node;
    const where = names === undefined ? "name from a network file" : "name from the file";
    throw new InputError(
      `${field(setting)} must be a number or a node ${where}, got ${shown(first)}`,
    );
  }
  if (first !== undefined && first > 0 && first < 1) {
    return Math.min(nodes - 1, Math.round(first * nodes));
  }
  return checkNumber(field(setting), first, { min: 0, max: nodes - 1, integer: true });
}

/** The `count` ids from `first` on. The last two parameters name those settings in error messages. */
function consecutiveIds(
  spec: Pick<OutageSpec, "first" | "count">,
  field: FieldNamer,
  surroundings: Surroundings,
  firstSetting = "first",
  countSetting = "count",
): Ids {
  const first = firstId(spec, field, surroundings, firstSetting);
  const range = { min: 1, max: surroundings.nodes - first, integer: true };
  return { first, end: first + checkNumber(field(countSetting), spec.count ?? 1, range) };
}

/**
 * Settings -> environment: duplicates, partitions, outages, churn and bandwidth, checked and named in
 * full. Times are rounds or, on an event clock, spans with a unit; see duration.ts.
 */
import { basename } from "node:path";
import { checkNumber, shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { normalName } from "../../shared/text/decode.js";
import { SettingsReader } from "../settings/read.js";
import type { ValuesOf } from "../settings/setting.js";
import { CHURN, ENVIRONMENT, OUTAGE, PARTITION } from "../settings/environment.js";
import { readChurnTrace } from "./churn-trace.js";
import { dutyCycle } from "./duty-cycle.js";
import { durationText, isLater, parseDuration, type DurationText } from "./duration.js";
import type {
  Bandwidth,
  Churn,
  Duration,
  Energy,
  Environment,
  Outage,
  Partition,
  Zones,
} from "./network.js";
import { dcRange } from "./zones.js";

/** Settings of a user (src/simulator/settings/environment.ts, docs/environment.md). */
export interface EnvironmentSpec extends ValuesOf<typeof ENVIRONMENT> {
  readonly partitions?: readonly PartitionSpec[] | undefined;
  readonly outages?: readonly OutageSpec[] | undefined;
  readonly churn?: ChurnSpec | undefined;
}

export interface PartitionSpec extends ValuesOf<typeof PARTITION> {
  readonly from: DurationText;
}

export interface OutageSpec extends ValuesOf<typeof OUTAGE> {
  readonly from: DurationText;
}

export type ChurnSpec = ValuesOf<typeof CHURN>;

/** The network and clock for which the environment is built. */
export interface Surroundings {
  readonly nodes: number;
  readonly zones: Zones | undefined;
  readonly clock: "round" | "event";
  /** What a user's file calls each node. */
  readonly names?: Uint32Array | readonly string[] | undefined;
}

export interface DescribedEnvironment {
  readonly environment: Environment;
  readonly description: Readonly<Record<string, string | number>>;
}

/** One bit each in the state of a node. */
const OUTAGES_MAX = 31;

/** @throws InputError "environment.FIELD must be …, got …" */
export function buildEnvironment(spec: EnvironmentSpec, place: Surroundings): DescribedEnvironment {
  const duplicateRatio = new SettingsReader(ENVIRONMENT, spec, "environment").number(
    "duplicateRatio",
  );
  const partitions = (spec.partitions ?? []).map((partition, index) =>
    partitionOf(partition, `environment.partitions[${index}]`, place),
  );
  checkApart(partitions);
  const described = (spec.outages ?? []).map((outage, index) =>
    outageOf(outage, `environment.outages[${index}]`, place),
  );
  const sleep = sleepOf(spec, place);
  const outages = [...described.flatMap(inBatches), ...sleep.outages];
  if (outages.length > OUTAGES_MAX) {
    const range = `at most ${OUTAGES_MAX}, each batch counted`;
    throw new InputError(`environment.outages must contain ${range}, got ${outages.length}`);
  }
  const churn = spec.churn === undefined ? undefined : churnOf(spec.churn, place);
  const bandwidth = bandwidthOf(spec, place);
  return {
    environment: {
      duplicateRatio,
      partitions,
      outages,
      ...(churn === undefined ? {} : { churn }),
      ...(bandwidth === undefined ? {} : { bandwidth }),
      ...(sleep.energy === undefined ? {} : { energy: sleep.energy }),
    },
    description: {
      ...(duplicateRatio > 0 ? { duplicateRatio } : {}),
      ...(partitions.length > 0 ? { partitions: partitions.map(partitionText).join("; ") } : {}),
      ...(described.length > 0
        ? { outages: described.map((each) => outageText(each, place)).join("; ") }
        : {}),
      ...(churn === undefined ? {} : { churn: churnText(churn, spec.churn!) }),
      ...bandwidth,
      ...sleep.description,
    },
  };
}

/** Duty cycles and the energy that they save. */
function sleepOf(
  spec: EnvironmentSpec,
  { nodes, clock }: Surroundings,
): { outages: Outage[]; energy?: Energy; description: Record<string, string | number> } {
  const { wakeEvery, awakeMilliwatts, sendMicrojoules } = spec;
  const reader = new SettingsReader(ENVIRONMENT, spec, "environment");
  const awakeShare = reader.number("awakeShare");
  const sleeps = awakeShare < 1;
  if (sleeps !== (wakeEvery !== undefined)) {
    throw new InputError(
      "environment.awakeShare below 1 and environment.wakeEvery need each other",
    );
  }
  if (awakeMilliwatts === undefined && sendMicrojoules !== undefined) {
    throw new InputError("environment.sendMicrojoules has no effect without awakeMilliwatts");
  }
  if (clock === "round" && (sleeps || awakeMilliwatts !== undefined)) {
    const name = sleeps ? "awakeShare" : "awakeMilliwatts";
    throw new InputError(`environment.${name} needs an event clock: set network.latency`);
  }
  const every = sleeps ? parseDuration("environment.wakeEvery", wakeEvery!, clock) : undefined;
  const energy =
    awakeMilliwatts === undefined
      ? undefined
      : {
          awakeShare,
          awakeMilliwatts: reader.number("awakeMilliwatts"),
          sendMicrojoules: reader.number("sendMicrojoules"),
        };
  return {
    outages: every === undefined ? [] : dutyCycle(nodes, awakeShare, every),
    ...(energy === undefined ? {} : { energy }),
    description: {
      ...(every === undefined ? {} : { awakeShare, wakeEvery: durationText(every) }),
      ...(energy === undefined
        ? {}
        : { awakeMilliwatts: energy.awakeMilliwatts, sendMicrojoules: energy.sendMicrojoules }),
    },
  };
}

function partitionOf(spec: PartitionSpec, field: string, place: Surroundings): Partition {
  return { ...spanOf(spec, field, place), ...rangeOf(spec, field, place) };
}

function spanOf(
  spec: PartitionSpec | OutageSpec,
  field: string,
  { clock }: Surroundings,
): { from: Duration; until: Duration | null } {
  const from = parseDuration(`${field}.from`, spec.from, clock);
  const until =
    spec.until === undefined ? null : parseDuration(`${field}.until`, spec.until, clock);
  if (until !== null && !isLater(until, from)) {
    const range = `must be later than from, in the same unit (${durationText(from)})`;
    throw new InputError(`${field}.until ${range}, got ${shown(spec.until)}`);
  }
  return { from, until };
}

/** The ids that a share or a data centre means. */
function rangeOf(
  { share, dc }: PartitionSpec,
  field: string,
  { nodes, zones }: Surroundings,
): { first: number; end: number } {
  if ((share === undefined) === (dc === undefined)) {
    throw new InputError(
      `${field} must have either share or dc, got ${dc === undefined ? "none" : "both"}`,
    );
  }
  if (share !== undefined) {
    const end = Math.round(checkNumber(`${field}.share`, share, PARTITION.share.range) * nodes);
    // Each side has a node, however few there are.
    return { first: 0, end: share > 0 && share < 1 ? Math.min(nodes - 1, Math.max(1, end)) : end };
  }
  const dcs = zones?.dcs ?? 1;
  const range = {
    min: 0,
    max: dcs - 1,
    integer: true,
    unit: "(--dcs, or network.dcs in a file, sets how many)",
  };
  const [first, end] = dcRange(
    nodes,
    zones ?? { dcs: 1, racks: 1 },
    checkNumber(`${field}.dc`, dc, range),
  );
  return { first, end };
}

/** There is at most one partition at a time. */
function checkApart(partitions: readonly Partition[]): void {
  partitions.forEach((partition, index) => {
    const before = partitions[index - 1];
    if (before === undefined) return;
    if (before.until === null || isLater(before.until, partition.from)) {
      throw new InputError(
        `environment.partitions[${index}].from must not lie before the end of the one above ` +
          `(${before.until === null ? "it has none" : durationText(before.until)}), ` +
          `got ${durationText(partition.from)}`,
      );
    }
  });
}

/** In the unit that a duration has. */
function amount(duration: Duration): number {
  return "ms" in duration ? duration.ms : duration.rounds;
}

/** An outage as it was set. `batches` is 1 when all nodes fail at once. */
interface DescribedOutage extends Outage {
  readonly batches: number;
}

function outageOf(spec: OutageSpec, field: string, place: Surroundings): DescribedOutage {
  const reader = new SettingsReader(OUTAGE, spec, field);
  const stateLost = reader.choice("state") === "lost";
  const effect = reader.choice("effect");
  if (effect === "paused" && (stateLost || place.clock === "round")) {
    const [what, got] = stateLost ? ["kept state", "lost"] : ["an event clock", "a round clock"];
    throw new InputError(`${field}.effect paused needs ${what}, got ${got}`);
  }
  const span = spanOf(spec, field, place);
  const every = everyOf(spec, span, field, place);
  const notice = noticeOf(spec, effect, field, place);
  const nodes = failing(spec, field, place);
  const batches = batchesOf(spec, { ...span, every, nodes }, field);
  const tracked = spec.tracked ?? OUTAGE.tracked.default;
  return { ...span, every, effect, notice, stateLost, nodes, batches, tracked };
}

function batchesOf(
  { batches }: OutageSpec,
  { until, every, nodes }: Pick<Outage, "until" | "every" | "nodes">,
  field: string,
): number {
  if (batches === undefined) return 1;
  if (nodes.kind !== "range" || until === null || every !== null) {
    const range = "needs ids in a row (first, count or dc), until, and no every";
    throw new InputError(`${field}.batches ${range}, got ${shown(batches)}`);
  }
  const range = { min: 2, max: Math.min(OUTAGES_MAX, nodes.end - nodes.first), integer: true };
  return checkNumber(`${field}.batches`, batches, range);
}

/** Turns an outage in batches into one outage for each batch. Each begins when the batch before it ends. */
function inBatches({ batches, ...outage }: DescribedOutage): Outage[] {
  const { from, until, nodes } = outage;
  if (batches === 1 || nodes.kind === "share" || until === null) return [outage];
  const bound = (batch: number): number =>
    nodes.first + Math.round((batch * (nodes.end - nodes.first)) / batches);
  return Array.from({ length: batches }, (_, batch) => ({
    ...outage,
    from: later(from, from, until, batch),
    until: later(until, from, until, batch),
    nodes: { kind: "range", first: bound(batch), end: bound(batch + 1) },
  }));
}

/** A time plus a multiple of a span. Both have the same unit. */
function later(time: Duration, from: Duration, until: Duration, lengths: number): Duration {
  const moved = amount(time) + lengths * (amount(until) - amount(from));
  return "ms" in time ? { ms: moved } : { rounds: moved };
}

function noticeOf(
  { notice }: OutageSpec,
  effect: Outage["effect"],
  field: string,
  { clock }: Surroundings,
): Duration | null {
  if (notice === undefined) return null;
  if (effect === "paused") {
    throw new InputError(`${field}.notice has no effect for pauses: leave it out`);
  }
  return parseDuration(`${field}.notice`, notice, clock);
}

/** Time from one beginning to the next: longer than the outage itself. */
function everyOf(
  spec: OutageSpec,
  { from, until }: { from: Duration; until: Duration | null },
  field: string,
  { clock }: Surroundings,
): Duration | null {
  if (spec.every === undefined) return null;
  const every = parseDuration(`${field}.every`, spec.every, clock);
  const length = until === null ? Infinity : amount(until) - amount(from);
  if ("ms" in every === "ms" in from && amount(every) > length) return every;
  throw new InputError(
    `${field}.every must be longer than the time between from and until, in the same unit, ` +
      `got ${shown(spec.every)}`,
  );
}

/** The nodes that an outage names: a data centre, ids in a row, or a share of all units. */
function failing(spec: OutageSpec, field: string, place: Surroundings): Outage["nodes"] {
  const { dc, first, share } = spec;
  if (first !== undefined && share !== undefined && dc === undefined) {
    return shareInARow(spec, field, place);
  }
  const ways = Object.entries({ share, dc, first }).filter(([, value]) => value !== undefined);
  if (ways.length !== 1) {
    const got = ways.length === 0 ? "none" : ways.map(([name]) => name).join(" and ");
    throw new InputError(`${field} must have one of share, dc and first, got ${got}`);
  }
  if (spec.of !== undefined && share === undefined) {
    throw new InputError(`${field}.of has no effect without share: leave it out`);
  }
  if (dc !== undefined) return { kind: "range", ...rangeOf({ from: spec.from, dc }, field, place) };
  if (first !== undefined) return idsInARow(spec, field, place);
  const reader = new SettingsReader(OUTAGE, spec, field);
  const of = reader.choice("of");
  if (of !== "nodes" && place.zones === undefined) {
    throw new InputError(`${field}.of ${of} needs network.dcs or network.racks, got neither`);
  }
  return { kind: "share", share: reader.number("share"), of };
}

/** Ids in a row, at least one, whose number grows with the nodes. */
function shareInARow(spec: OutageSpec, field: string, place: Surroundings): Outage["nodes"] {
  for (const name of ["count", "of"] as const) {
    if (spec[name] === undefined) continue;
    throw new InputError(`${field}.${name} has no effect beside first and share: leave it out`);
  }
  const first = firstId(spec, field, place);
  const share = new SettingsReader(OUTAGE, spec, field).number("share");
  const count = Math.max(1, Math.round(share * place.nodes));
  return { kind: "range", first, end: Math.min(place.nodes, first + count) };
}

function firstId({ first }: OutageSpec, field: string, { nodes, names }: Surroundings): number {
  if (typeof first === "string") {
    const node = names?.findIndex((name) => String(name) === normalName(first)) ?? -1;
    if (node >= 0) return node;
    const where = names === undefined ? "of a network from a file" : "that the file has";
    throw new InputError(`${field}.first must be a number or a node ${where}, got ${shown(first)}`);
  }
  if (first !== undefined && first > 0 && first < 1) {
    return Math.min(nodes - 1, Math.round(first * nodes));
  }
  return checkNumber(`${field}.first`, first, { min: 0, max: nodes - 1, integer: true });
}

function idsInARow(spec: OutageSpec, field: string, place: Surroundings): Outage["nodes"] {
  const { nodes } = place;
  const whole = { integer: true } as const;
  const first = firstId(spec, field, place);
  const range = { min: 1, max: nodes - first, ...whole };
  return {
    kind: "range",
    first,
    end: first + checkNumber(`${field}.count`, spec.count ?? 1, range),
  };
}

function churnOf(spec: ChurnSpec, { clock }: Surroundings): Churn {
  const reader = new SettingsReader(CHURN, spec, "environment.churn");
  const law = reader.choice("law");
  const stateLost = reader.choice("state") === "lost";
  const time = (name: "session" | "downtime" | "hour"): Duration => {
    const value = spec[name];
    if (value === undefined)
      throw new InputError(`environment.churn.${name} must be set for law ${law}`);
    return parseDuration(`environment.churn.${name}`, value, clock);
  };
  reader.refuseUnused();
  if (law === "trace") {
    if (spec.file === undefined) {
      throw new InputError("environment.churn.file must name a trace for law trace, got nothing");
    }
    const { offsets, timesMs, lengthMs } = readChurnTrace(spec.file);
    return { kind: "trace", offsets, timesMs, lengthMs, hour: time("hour"), stateLost };
  }
  const shape = law === "exponential" ? 1 : reader.number("shape");
  const down = spec.downtime === undefined ? null : time("downtime");
  return { kind: "sessions", up: time("session"), down, shape, stateLost };
}

function bandwidthOf(spec: EnvironmentSpec, { clock }: Surroundings): Bandwidth | undefined {
  const { uplinkKbps, downlinkKbps, queueMs } = spec;
  const given = { uplinkKbps, downlinkKbps, queueMs };
  const named = Object.entries(given).find(([, value]) => value !== undefined)?.[0];
  if (named === undefined) return undefined;
  if (clock === "round") {
    throw new InputError(`environment.${named} needs an event clock: set network.latency`);
  }
  if (uplinkKbps === undefined && downlinkKbps === undefined) {
    throw new InputError("environment.queueMs has no effect without uplinkKbps or downlinkKbps");
  }
  const reader = new SettingsReader(ENVIRONMENT, spec, "environment");
  const rate = (name: "uplinkKbps" | "downlinkKbps"): number =>
    spec[name] === undefined ? 0 : reader.number(name);
  return {
    uplinkKbps: rate("uplinkKbps"),
    downlinkKbps: rate("downlinkKbps"),
    queueMs: reader.number("queueMs"),
  };
}

function spanText({ from, until }: { from: Duration; until: Duration | null }): string {
  return `from ${durationText(from)}${until === null ? "" : ` until ${durationText(until)}`}`;
}

function partitionText(partition: Partition): string {
  return `nodes ${partition.first} to ${partition.end - 1} cut off ${spanText(partition)}`;
}

function outageText(outage: DescribedOutage, { names }: Surroundings): string {
  const { nodes, stateLost, batches } = outage;
  const nameOf = (node: number): string => String(names?.[node] ?? node);
  const who =
    nodes.kind === "range"
      ? `nodes ${nameOf(nodes.first)} to ${nameOf(nodes.end - 1)}`
      : `${nodes.share} of all ${nodes.of}`;
  const again = outage.every === null ? "" : `, again every ${durationText(outage.every)}`;
  const state = outage.effect === "paused" ? "" : `, state ${stateLost ? "lost" : "kept"}`;
  const notice = outage.notice === null ? "" : `, told ${durationText(outage.notice)} before`;
  const rolling = batches === 1 ? "" : ` in ${batches} batches, the first`;
  return `${who} ${outage.effect}${rolling} ${spanText(outage)}${again}${state}${notice}`;
}

function churnText(churn: Churn, spec: ChurnSpec): string {
  const state = `state ${churn.stateLost ? "lost" : "kept"}`;
  if (churn.kind === "trace") {
    return `trace ${basename(spec.file ?? "")}, an hour in ${durationText(churn.hour)}, ${state}`;
  }
  const law = churn.shape === 1 ? "exponential" : `Weibull ${churn.shape}`;
  const down = churn.down === null ? "for ever" : durationText(churn.down);
  return `${law}, up ${durationText(churn.up)}, down ${down}, ${state}`;
}

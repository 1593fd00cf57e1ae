/** Checks the settings of link rates and connections, and adds their defaults. */
import { InputError } from "../../shared/errors.js";
import { ENVIRONMENT, NODE_RATES } from "../settings/environment.js";
import { fieldIn, SettingsReader, type FieldNamer, type FieldNames } from "../settings/read.js";
import type { ValuesOf } from "../settings/setting.js";
import { durationText, parseDuration } from "./duration.js";
import type { Surroundings } from "./faults.js";
import type { Bandwidth, Connections, Environment, Rates } from "./network.js";

type RatesSpec = ValuesOf<typeof NODE_RATES>;

export interface TransportSpec extends ValuesOf<typeof ENVIRONMENT> {
  /** Rates that differ between nodes: node i gets entry i mod length. */
  readonly nodeRates?: readonly RatesSpec[] | undefined;
}

type Transport = Pick<Environment, "bandwidth" | "connections" | "breakAfter"> & {
  readonly description: Readonly<Record<string, string | number>>;
};

/**
 * The engine stores in one byte which entry of `nodeRates` a node has. One of the 256 values is reserved for
 * `reachableKbps`, the rate of the nodes that accept incoming connections.
 */
const NODE_RATES_MAX = 255;
/** The value of a rate or a window size that is not limited. */
const NO_LIMIT = 0;
const RATE_SETTINGS = ["uplinkKbps", "downlinkKbps", "nodeRates", "reachableKbps"] as const;
const QUEUE_SETTINGS = ["queueMs", "datagramQueueMs", "sharing"] as const;
/** Settings that act only on messages over connections. */
const CONNECTION_SETTINGS = [
  "connections",
  "handshakeRtts",
  "windowBytes",
  "keptConnections",
] as const;

/**
 * The bandwidth and connection settings of an environment, with a flat `description` of them for display.
 * @param surroundings the run's network and clock, and how error messages name a setting
 * @throws InputError
 */
export function transportOf(spec: TransportSpec, surroundings: Surroundings): Transport {
  const field = fieldIn("environment", surroundings);
  refuseIneffectiveSettings(spec, surroundings, field);
  const hasRates = RATE_SETTINGS.some((name) => spec[name] !== undefined);
  const bandwidth = hasRates ? bandwidthOf(spec, surroundings) : undefined;
  const connections = connectionsOf(spec, field);
  // The time without an acknowledgement after which a connection breaks.
  const breakAfter =
    spec.breakAfter === undefined
      ? undefined
      : parseDuration(field("breakAfter"), spec.breakAfter, surroundings.clock);
  return {
    ...(bandwidth && { bandwidth }),
    ...(connections && { connections }),
    ...(breakAfter && { breakAfter }),
    description: {
      ...(bandwidth && describeBandwidth(bandwidth)),
      ...(connections && describeConnections(connections)),
      ...(breakAfter && { breakAfter: durationText(breakAfter) }),
    },
  };
}

/** Throws for a setting that can have no effect with this clock, this network or the other settings. */
function refuseIneffectiveSettings(
  spec: TransportSpec,
  surroundings: Surroundings,
  field: FieldNamer,
): void {
  const { clock, hasCallers: nodesDialOthers } = surroundings;
  const isSet = (name: keyof TransportSpec): boolean => spec[name] !== undefined;
  const firstSet = [...RATE_SETTINGS, ...QUEUE_SETTINGS, ...CONNECTION_SETTINGS].find(isSet);
  if (firstSet !== undefined && clock === "round") {
    throw new InputError(
      `${field(firstSet)} requires an event clock: set network.latency to switch to one`,
    );
  }
  const queueSetting = QUEUE_SETTINGS.find(isSet);
  if (queueSetting !== undefined && !RATE_SETTINGS.some(isSet)) {
    throw new InputError(`${field(queueSetting)} has no effect without uplinkKbps or downlinkKbps`);
  }
  if (isSet("reachableKbps") && nodesDialOthers === false) {
    throw new InputError(
      `${field("reachableKbps")} needs a network in which nodes dial others, such as the "reachable" network`,
    );
  }
}

function bandwidthOf(spec: TransportSpec, names: FieldNames): Bandwidth {
  const field = fieldIn("environment", names);
  const reader = new SettingsReader(ENVIRONMENT, spec, field);
  const defaults = ratesOf(spec, field, { uplinkKbps: NO_LIMIT, downlinkKbps: NO_LIMIT });
  const length = spec.nodeRates?.length;
  if (length !== undefined && (length === 0 || length > NODE_RATES_MAX)) {
    throw new InputError(
      `${field("nodeRates")} must contain 1 to ${NODE_RATES_MAX} entries, got ${length}`,
    );
  }
  const nodeRates = spec.nodeRates?.map((each, index) =>
    ratesOf(each, fieldIn(`environment.nodeRates[${index}]`, names), defaults),
  );
  return {
    ...defaults,
    queueMs: reader.number("datagramQueueMs"),
    ...(spec.queueMs !== undefined && {
      queueMs: reader.number("queueMs"),
      queueLimits: "all messages",
    }),
    ...(nodeRates && { nodeRates }),
    ...(spec.reachableKbps === undefined ? {} : { reachableKbps: reader.number("reachableKbps") }),
    ...(reader.choice("sharing") === "queue" ? { sharing: "queue" } : {}),
  };
}

/** @param defaults the defaults for rates that `spec` omits */
function ratesOf(spec: RatesSpec, field: FieldNamer, defaults: Rates): Rates {
  const reader = new SettingsReader(NODE_RATES, spec, field);
  const rate = (name: keyof Rates): number =>
    spec[name] === undefined ? defaults[name] : reader.number(name);
  return { uplinkKbps: rate("uplinkKbps"), downlinkKbps: rate("downlinkKbps") };
}

/**
 * How connections behave. They start "warm" (open and at full speed), "idle" (in slow start) or "new" (not yet open).
 * Returns undefined for the default: warm, with no limit on a connection's window or on how many a node keeps open.
 */
function connectionsOf(spec: TransportSpec, field: FieldNamer): Connections | undefined {
  const reader = new SettingsReader(ENVIRONMENT, spec, field);
  const state = reader.choice("connections");
  // Throws for a setting that has no effect with the choices made in other settings, such as this state.
  reader.refuseUnused();
  if (spec.windowUpdates !== undefined && spec.windowBytes === undefined)
    throw new InputError(`${field("windowUpdates")} has no effect without windowBytes`);
  const hasLimit = (spec.windowBytes ?? spec.keptConnections) !== undefined;
  if (state === "warm" && !hasLimit) return undefined;
  return {
    state,
    handshakeRtts: state === "new" ? reader.number("handshakeRtts") : 0,
    windowBytes: spec.windowBytes === undefined ? NO_LIMIT : reader.number("windowBytes"),
    ...(reader.choice("windowUpdates") === "whole" && { windowUpdates: "whole" }),
    ...(spec.keptConnections !== undefined && { kept: reader.number("keptConnections") }),
  };
}

function describeBandwidth({ nodeRates, ...rest }: Bandwidth): Transport["description"] {
  const rateTexts = nodeRates?.map(
    ({ uplinkKbps, downlinkKbps }) => `${uplinkKbps || "any"} up, ${downlinkKbps || "any"} down`,
  );
  return { ...rest, ...(rateTexts && { nodeRates: `${rateTexts.join("; ")} (kbit/s)` }) };
}

function describeConnections({
  state,
  handshakeRtts,
  windowBytes,
  windowUpdates,
  kept,
}: Connections): Transport["description"] {
  return {
    connections: state,
    ...(state === "new" ? { handshakeRtts } : {}),
    ...(windowBytes === NO_LIMIT ? {} : { windowBytes }),
    ...(windowUpdates && { windowUpdates }),
    ...(kept === undefined ? {} : { keptConnections: kept }),
  };
}

/** Checks the settings of link rates and connections, and adds their defaults. */
import { InputError } from "../../shared/errors.js";
import { ENVIRONMENT, NODE_RATES } from "../settings/environment.js";
import { fieldIn, SettingsReader, type Field, type FieldNames } from "../settings/read.js";
import type { ValuesOf } from "../settings/setting.js";
import { durationText, parseDuration } from "./duration.js";
import type { Surroundings } from "./faults.js";
import type { Bandwidth, Connections, Environment, Rates } from "./network.js";

type RatesSpec = ValuesOf<typeof NODE_RATES>;

export interface TransportSpec extends ValuesOf<typeof ENVIRONMENT> {
  readonly nodeRates?: readonly RatesSpec[] | undefined;
}

type Transport = Pick<Environment, "bandwidth" | "connections" | "breakAfter"> & {
  readonly description: Readonly<Record<string, string | number>>;
};

/** A node's rate class is one byte, and one class is reserved for reachable nodes. */
const NODE_RATES_MAX = 255;
const RATE_SETTINGS = ["uplinkKbps", "downlinkKbps", "nodeRates", "reachableKbps"] as const;
const QUEUE_SETTINGS = ["queueMs", "sharing"] as const;
/** Settings that act only on messages over connections. */
const CONNECTION_SETTINGS = [
  "connections",
  "handshakeRtts",
  "windowBytes",
  "keptConnections",
] as const;

/**
 * The bandwidth and connection settings of an environment, with a flat `description` of them for display.
 * @throws InputError
 */
export function transportOf(spec: TransportSpec, surroundings: Surroundings): Transport {
  const { clock, hasCallers: nodesDialOthers } = surroundings;
  const field = fieldIn("environment", surroundings);
  const isSet = (name: keyof TransportSpec): boolean => spec[name] !== undefined;
  const firstSet = [...RATE_SETTINGS, ...QUEUE_SETTINGS, ...CONNECTION_SETTINGS].find(isSet);
  if (firstSet !== undefined && clock === "round") {
    throw new InputError(`${field(firstSet)} requires an event clock: set network.latency`);
  }
  const hasRates = RATE_SETTINGS.some(isSet);
  const withoutEffect = hasRates ? undefined : QUEUE_SETTINGS.find(isSet);
  if (withoutEffect !== undefined) {
    throw new InputError(
      `${field(withoutEffect)} has no effect without uplinkKbps or downlinkKbps`,
    );
  }
  if (isSet("reachableKbps") && nodesDialOthers === false) {
    throw new InputError(
      `${field("reachableKbps")} needs a network in which nodes dial others, such as reachable`,
    );
  }
  const bandwidth = hasRates ? bandwidthOf(spec, surroundings) : undefined;
  const connections = connectionsOf(spec, field);
  const breakAfter =
    spec.breakAfter === undefined
      ? undefined
      : parseDuration(field("breakAfter"), spec.breakAfter, clock);
  return {
    ...(bandwidth && { bandwidth }),
    ...(connections && { connections }),
    ...(breakAfter && { breakAfter }),
    description: {
      ...(bandwidth && bandwidthText(bandwidth)),
      ...(connections && connectionsText(connections)),
      ...(breakAfter && { breakAfter: durationText(breakAfter) }),
    },
  };
}

function bandwidthOf(spec: TransportSpec, names: FieldNames): Bandwidth {
  const field = fieldIn("environment", names);
  const reader = new SettingsReader(ENVIRONMENT, spec, field);
  // A rate of 0 means unlimited.
  const defaults = ratesOf(spec, field, { uplinkKbps: 0, downlinkKbps: 0 });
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
    queueMs: reader.number("queueMs"),
    ...(nodeRates && { nodeRates }),
    ...(spec.reachableKbps === undefined ? {} : { reachableKbps: reader.number("reachableKbps") }),
    ...(reader.choice("sharing") === "queue" ? { sharing: "queue" } : {}),
  };
}

/** @param defaults the defaults for rates that `spec` omits */
function ratesOf(spec: RatesSpec, field: Field, defaults: Rates): Rates {
  const reader = new SettingsReader(NODE_RATES, spec, field);
  const rate = (name: keyof Rates): number =>
    spec[name] === undefined ? defaults[name] : reader.number(name);
  return { uplinkKbps: rate("uplinkKbps"), downlinkKbps: rate("downlinkKbps") };
}

/** Returns undefined if connections are already open ("warm") and neither their window nor their number is limited. */
function connectionsOf(spec: TransportSpec, field: Field): Connections | undefined {
  const reader = new SettingsReader(ENVIRONMENT, spec, field);
  const state = reader.choice("connections");
  reader.refuseUnused();
  if (spec.windowUpdates !== undefined && spec.windowBytes === undefined)
    throw new InputError(`${field("windowUpdates")} has no effect without windowBytes`);
  const hasLimit = (spec.windowBytes ?? spec.keptConnections) !== undefined;
  if (state === "warm" && !hasLimit) return undefined;
  return {
    state,
    handshakeRtts: state === "new" ? reader.number("handshakeRtts") : 0,
    windowBytes: spec.windowBytes === undefined ? 0 : reader.number("windowBytes"),
    ...(reader.choice("windowUpdates") === "whole" && { windowUpdates: "whole" }),
    ...(spec.keptConnections !== undefined && { kept: reader.number("keptConnections") }),
  };
}

function bandwidthText({ nodeRates, ...rest }: Bandwidth): Transport["description"] {
  const rateTexts = nodeRates?.map(
    ({ uplinkKbps, downlinkKbps }) => `${uplinkKbps || "any"} up, ${downlinkKbps || "any"} down`,
  );
  return { ...rest, ...(rateTexts && { nodeRates: `${rateTexts.join("; ")} (kbit/s)` }) };
}

function connectionsText({
  state,
  handshakeRtts,
  windowBytes,
  windowUpdates,
  kept,
}: Connections): Transport["description"] {
  return {
    connections: state,
    ...(state === "new" ? { handshakeRtts } : {}),
    ...(windowBytes === 0 ? {} : { windowBytes }),
    ...(windowUpdates && { windowUpdates }),
    ...(kept === undefined ? {} : { keptConnections: kept }),
  };
}

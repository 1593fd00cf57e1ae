/**
 * Finds the meaning of columns and attributes by their names: the two ends of an edge, the latency, and its unit. Edge
 * lists, GraphML, GML and JSON all use it.
 */
import { shown } from "../../../shared/check.js";
import { InputError } from "../../../shared/errors.js";
import { shortUnitMs, unitMs } from "../../../shared/units.js";
import { LATENCY_MS_MAX } from "../../settings/table.js";
import { checkOneReading, quantityOf, type Decimals } from "./values.js";

/** A column or attribute with one-way latencies: value * msPerUnit, unless the value has a unit of its own. */
export interface LatencyColumn {
  readonly name: string;
  readonly msPerUnit: number;
  /** Whether the name gives the unit and is not that of a round-trip time, so that nothing had to be assumed. */
  readonly isExact: boolean;
  /** What the column holds, as shown to the user, such as "latencies in ms". */
  readonly unit: string;
  /** Whether the values are round-trip times. They are then halved, even if they carry their own unit. */
  readonly isRoundTrip?: boolean;
  readonly decimals?: Decimals;
}

const FROM = /^(from|source|src|start|origin|sender|citing)(node|vertex|id|name|host|ip)*$/;
const TO =
  /^(to|target|tgt|dst|dest|destination|end|receiver|cited)(node|vertex|id|name|host|ip)*$/;
/** Pairs of suffixes that distinguish the two ends: node1 node2, host_a host_b, u v. */
const PAIRS = [
  ["1", "2"],
  ["a", "b"],
  ["i", "j"],
  ["u", "v"],
  ["x", "y"],
] as const;

/** Indices of two columns called "from" and "to", or another such pair of words. */
export function endsByWord(names: readonly string[]): readonly [number, number] | undefined {
  const words = names.map(plainWord);
  const from = words.findIndex((word) => FROM.test(word));
  const to = words.findIndex((word) => TO.test(word));
  return from >= 0 && to >= 0 ? [from, to] : undefined;
}

/** Indices of the columns that name the two ends of an edge; undefined where the names do not identify them. */
export function endColumns(names: readonly string[]): readonly [number, number] | undefined {
  const words = names.map(plainWord);
  const pairsBySuffix = PAIRS.flatMap(([one, other]) =>
    words.flatMap((word, index) => {
      const partner = word.endsWith(one) ? words.indexOf(word.slice(0, -1) + other) : -1;
      return partner < 0 ? [] : [[index, partner] as const];
    }),
  );
  return endsByWord(names) ?? pairsBySuffix[0];
}

/** "Node_A" -> "nodea". */
function plainWord(name: string): string {
  return name.toLowerCase().replace(/[^\p{L}\d]/gu, "");
}

/** "delayMs", "Delay (ms)" -> ["delay", "ms"]. */
export function wordsOf(name: string): string[] {
  return name
    .replace(/([a-z\d])([A-Z])/g, "$1 $2")
    .toLowerCase()
    .split(/[^\p{L}\d]+/u)
    .filter((word) => word !== "");
}

/** Interprets a name such as "latency_s", "delayMs" or "rtt (us)". Returns undefined for others, such as "weight". */
function latencyColumn(name: string): LatencyColumn | undefined {
  const words = wordsOf(name);
  // "latencyms" is one word with a unit. The s of "delays" is not a unit.
  const attachedUnit = /^(?:latency|delay|rtt|ping)(ns|us|µs|ms|sec)$/.exec(
    words.at(-1) ?? "",
  )?.[1];
  const unit = attachedUnit ?? words.findLast((word) => shortUnitMs(word) !== undefined);
  const isDelay = words.some((word) => /^(latenc|delay|rtt|ping|lag$)|roundtrip/.test(word));
  const endsInSmallUnit =
    /^([nuµμ]s|ms)$/.test(words.at(-1) ?? "") && !/time|date|epoch/.test(name);
  if (!isDelay && !endsInSmallUnit) return undefined;
  const isRoundTrip = /rtt|ping|round.?trip/i.test(name);
  const msPerUnit = unitMs(unit ?? "ms")! / (isRoundTrip ? 2 : 1);
  return {
    name,
    msPerUnit,
    isRoundTrip,
    isExact: unit !== undefined && !isRoundTrip,
    unit: isRoundTrip
      ? `round-trip times in ${unit ?? "ms"}, which are halved`
      : `latencies in ${unit ?? "ms"}`,
  };
}

/** Matches names such as "rtt_count" or "latency_std", which describe latencies but do not hold them. */
const NO_LATENCY =
  /(^|[^a-z])(cnt|count|num|n|samples|std|stdev|sd|var|variance|loss|jitter)([^a-z]|$)/i;

/** The best of several names that mean latencies: one-way before round trips, means before extremes. */
export function findLatency(names: readonly string[]): LatencyColumn | undefined {
  const found = names
    .filter((name) => !NO_LATENCY.test(name))
    .map(latencyColumn)
    .filter((column) => column !== undefined);
  const penalty = ({ name, isRoundTrip }: LatencyColumn): number => {
    const isAverage = /avg|mean|median|p50/i.test(name);
    return (isRoundTrip === true ? 2 : 0) + (isAverage ? 0 : 1);
  };
  return found.sort((one, other) => penalty(one) - penalty(other))[0];
}

/**
 * Converts a value such as 12.5, "10 ms" or "0,5" to a one-way latency in ms.
 * @param place names file and line, for the message
 */
export function latencyMs(
  value: unknown,
  { msPerUnit, isRoundTrip = false, decimals = "point" }: LatencyColumn,
  place: () => string,
): number {
  const text = String(value).trim();
  checkOneReading(text, decimals, () => `${place()}: latency`);
  const { number = NaN, unit = "" } = quantityOf(text) ?? {};
  const cellUnitMs = shortUnitMs(unit) ?? NaN;
  const factor = unit === "" ? msPerUnit : cellUnitMs / (isRoundTrip ? 2 : 1);
  const latency = number * factor;
  if (latency >= 0 && latency <= LATENCY_MS_MAX) return latency;
  throw new InputError(
    `${place()}: latency must be a number from 0 to ${LATENCY_MS_MAX} ms, got ${shown(text)}`,
  );
}

/** Error for a file without a column of latencies, when the user asked for latencies. */
export function noLatency(label: string, names: readonly string[]): InputError {
  return new InputError(
    `${label} has no latencies for --latency edge, only ${names.join(", ")}; name the column ` +
      "latency_ms, latency_us or latency_s",
  );
}

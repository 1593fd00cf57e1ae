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
  /** Whether nothing was guessed: the name means a one-way delay, gives the unit, and has no rival. */
  readonly isExact: boolean;
  /** What the column holds, as shown to the user, such as "latencies in ms". */
  readonly unit: string;
  /** Whether the values are round-trip times. They are then halved, even if they carry their own unit. */
  readonly isRoundTrip?: boolean;
  /** The decimal mark of the values. The default is a point. */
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
  return endsByWord(names) ?? endsBySuffix(names);
}

/** Indices of two columns whose names differ only by one of the `PAIRS` of suffixes. */
function endsBySuffix(names: readonly string[]): readonly [number, number] | undefined {
  const words = names.map(plainWord);
  for (const [fromSuffix, toSuffix] of PAIRS) {
    for (const [from, word] of words.entries()) {
      if (!word.endsWith(fromSuffix)) continue;
      const to = words.indexOf(word.slice(0, -1) + toSuffix);
      if (to >= 0) return [from, to];
    }
  }
  return undefined;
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

/** Matches a word that means a delay, such as "latencies" or "rtt". */
const DELAY_WORD = /^(latenc|delay|rtt|ping|lag$)|roundtrip/;
/** Matches a word such as "latencyms", and captures its unit. A lone "s" does not count, because of "delays". */
const DELAY_WITH_UNIT = /^(?:latency|delay|rtt|ping)(ns|us|µs|ms|sec)$/;
/** Matches ns, us and ms. Microseconds may also be written with the micro sign or the Greek mu. */
const SUBSECOND_UNIT = /^([nuµμ]s|ms)$/;
/** Matches names that are never latencies by their unit alone. "time_ms" is the usual name of a log's clock. */
const TIMESTAMP_NAMES = [/time.?stamp|date|epoch/i, /time/];
/** Matches "Time_ms" or "Start Time (ms)", which may be timestamps too, but not "Transit Time (ms)". */
const VAGUE_TIME = /^(?!.*(transit|travel|one.?way|propagation)).*time/i;
/** Matches a name such as "srtt", "fping" or "round trip", but not "StartTime". */
const ROUND_TRIP_NAME = /rtt(?!ime)|round.?trip|ping/i;
/** Matches English words that only happen to end in "ping", such as "shipping" and "shaping". */
const NOT_PING = /([aeiou]p|sha|dam|ram|ee|oo|ou)ping/gi;

const hasDelayWord = (name: string): boolean => wordsOf(name).some((word) => DELAY_WORD.test(word));

/** Interprets a name such as "latency_s", "delayMs" or "rtt (us)". Returns undefined for others, such as "weight". */
function latencyColumn(name: string): LatencyColumn | undefined {
  const words = wordsOf(name);
  const lastWord = words.at(-1) ?? "";
  const isRoundTrip = ROUND_TRIP_NAME.test(name.replace(NOT_PING, ""));
  // The unit alone makes "cost_ms" a latency, but not "timestamp_ms".
  const isTimestamp = TIMESTAMP_NAMES.some((pattern) => pattern.test(name)) && !isRoundTrip;
  const unitImpliesDelay = SUBSECOND_UNIT.test(lastWord) && !isTimestamp;
  if (!hasDelayWord(name) && !unitImpliesDelay) return undefined;

  const attachedUnit = DELAY_WITH_UNIT.exec(lastWord)?.[1];
  // `shortUnitMs` knows only units up to a second, so the "min" of "rtt_min" is not taken for minutes.
  const statedUnit = attachedUnit ?? words.findLast((word) => shortUnitMs(word) !== undefined);
  const timeUnit = statedUnit ?? "ms";
  const msPerUnit = unitMs(timeUnit)! / (isRoundTrip ? 2 : 1);
  return {
    name,
    msPerUnit,
    isRoundTrip,
    isExact: hasDelayWord(name) && statedUnit !== undefined && !isRoundTrip,
    unit: isRoundTrip
      ? `round-trip times in ${timeUnit}, which are halved`
      : `latencies in ${timeUnit}`,
  };
}

/** Matches names such as "rtt_count" or "latency_std", which describe latencies but do not hold them. */
const OTHER_STATISTIC =
  /(^|[^a-z])(cnt|count|num|n|samples|std|stdev|sd|var|variance|loss|jitter)([^a-z]|$)/i;

/**
 * The best of several names that mean latencies: one-way before round trips, means before extremes, and then the first.
 * A vague time counts only if no name says that it is a delay.
 */
export function findLatency(names: readonly string[]): LatencyColumn | undefined {
  const found = names
    .filter((name) => !OTHER_STATISTIC.test(name))
    .map(latencyColumn)
    .filter((column) => column !== undefined);
  const isDelay = ({ name, isRoundTrip }: LatencyColumn): boolean =>
    isRoundTrip === true || hasDelayWord(name);
  const candidates = found.some(isDelay)
    ? found.filter((column) => isDelay(column) || !VAGUE_TIME.test(column.name))
    : found;
  const penalty = ({ name, isRoundTrip }: LatencyColumn): number => {
    const isAverage = /avg|mean|median|p50/i.test(name);
    return (isRoundTrip === true ? 2 : 0) + (isAverage ? 0 : 1);
  };
  const [best, rival] = candidates.sort((one, other) => penalty(one) - penalty(other));
  return rival === undefined ? best : { ...best!, isExact: false };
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
  // Refuse a number such as "1,250" if it could mean either 1.25 or 1250.
  checkOneReading(text, decimals, () => `${place()}: latency`);
  // An unreadable number or an unknown unit gives NaN, which fails the range check.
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
    `${label} has no latencies for --latency edge, only ${names.join(", ")}; name the latency column ` +
      "latency_ms, latency_us or latency_s",
  );
}

/**
 * The simulated `Date`, `process.hrtime` and `performance` of the node whose code is running. Except for `hrtime`, the
 * clocks do not advance while code runs. Only the wall clock can be skewed.
 */
import { NS_PER_MS } from "../../../shared/units.js";
import { refusal, refused } from "./errors.js";
import { parseDate } from "./locale.js";
import { perNode, running } from "./loop.js";

/** The wall clock at the start of each trial: 2027-01-15 08:00 UTC. */
export const EPOCH_MS = 1.8e12;
const NS_PER_S = 1e9;
/** Monotonic clocks do not begin at 0, which code often takes for "never". */
const BOOT_MS = 1000;
/** A node that reads the same time this often is busy-waiting. In a real process, these readings take about 0.3 s. */
const READINGS_MAX = 1e7;

/** The time that the node read last, and how many times in a row it has read that time. */
const lastReading = perNode(() => ({ ms: 0, count: 0 }));

/**
 * The current simulated time, on which all of a node's clocks are based.
 * @throws if the node busy-waits on the clock
 */
export function readTime(): number {
  const ms = running().world.nowMs();
  if (running().servesAllNodes) return ms;
  const last = lastReading();
  last.count = ms === last.ms ? last.count + 1 : 1;
  last.ms = ms;
  // Only every READINGS_MAX-th reading throws, so the code that handles the error can still read the clock.
  if (last.count % READINGS_MAX !== 0) return ms;
  throw refusal("polling the clock", "no time passes while a node computes, so wait with a timer");
}

export function wallMs(): number {
  const { world, id } = running();
  return EPOCH_MS + Math.floor(readTime() + world.skewMs(id));
}

/** The monotonic clock, which resets when the node restarts. */
export function uptimeMs(): number {
  return BOOT_MS + readTime() - running().startMs;
}

const hrtimeReadings = perNode(() => ({ count: 0 }));

/**
 * The monotonic clock for `hrtime`. Each reading permanently advances it by a nanosecond, so that readings are unique
 * and a timer never appears to fire early.
 */
function uptimeNs(): number {
  const readings = hrtimeReadings();
  const extraNs = readings.count;
  // A node is "observed" while the simulator reads its state, which must not affect the trial.
  if (!running().isObserved) readings.count++;
  return Math.round(uptimeMs() * NS_PER_MS) + extraNs;
}

/** Replaces `process.hrtime`. Given an earlier reading, it returns the time since then. */
export const hrtime = Object.assign(
  ([seconds, ns]: readonly [number, number] = [0, 0]): [number, number] => {
    const elapsedNs = uptimeNs() - seconds * NS_PER_S - ns;
    return [Math.floor(elapsedNs / NS_PER_S), elapsedNs % NS_PER_S];
  },
  { bigint: () => BigInt(uptimeNs()) },
);

/** Reduces the arguments of `new Date` to one value that does not depend on the machine's time zone. */
function dateArgumentOf(values: unknown[]): unknown {
  if (values.length === 0) return wallMs();
  if (values.length > 1) return Date.UTC(...(values as [number]));
  return typeof values[0] === "string" ? parseDate(values[0]) : values[0];
}

/** A `Date` on the simulated clock. It is a proxy, so `instanceof` also works for dates from Node's own modules. */
export const SimulatedDate: DateConstructor = new Proxy(Date, {
  // Without `new`, `Date()` returns the current time as a string.
  apply: (RealDate) => String(new RealDate(wallMs())),
  construct: (RealDate, values, newTarget) => {
    const dateOrSubclass = newTarget === SimulatedDate ? RealDate : newTarget;
    return Reflect.construct(RealDate, [dateArgumentOf(values)], dateOrSubclass) as object;
  },
});

/** An entry of the performance timeline. */
interface Entry {
  readonly name: string;
  readonly entryType: "mark" | "measure";
  readonly startTime: number;
  readonly duration: number;
  readonly detail: unknown;
}
/** A time, or the name of a mark. */
type Moment = number | string | undefined;
/** The options of `performance.measure`. */
interface Span {
  readonly start?: Moment;
  readonly end?: Moment;
  readonly duration?: number;
  readonly detail?: unknown;
}

const timeline = perNode(() => ({ entries: [] as Entry[] }));
function record(entry: Entry): Entry {
  timeline().entries.push(entry);
  return entry;
}
/** A predicate for entries. An omitted name or type matches any. */
const matching = (name?: string, type?: string) => (entry: Entry) =>
  (name ?? entry.name) === entry.name && (type ?? entry.entryType) === entry.entryType;
/** The matching entries, in chronological order. */
const findEntries = (name?: string, type?: string): Entry[] =>
  timeline()
    .entries.filter(matching(name, type))
    .sort((a, b) => a.startTime - b.startTime);
/** Builds `performance.clearMarks` or `performance.clearMeasures`. */
const clearFunction = (type: string) => (name?: string) => {
  timeline().entries = timeline().entries.filter((entry) => !matching(name, type)(entry));
};

function timeOfMoment(moment: Moment): number | undefined {
  if (typeof moment !== "string") return moment;
  const mark = timeline().entries.findLast(matching(moment, "mark"));
  if (mark !== undefined) return mark.startTime;
  throw new DOMException(`The "${moment}" performance mark has not been set`, "SyntaxError");
}

/** Replaces `performance.measure`. */
function measure(name: string, startOrSpan?: string | Span, endMark?: string): Entry {
  const span: Span = typeof startOrSpan === "string" ? { start: startOrSpan } : (startOrSpan ?? {});
  let start = timeOfMoment(span.start);
  const { duration, detail = null } = span;
  let end = timeOfMoment(endMark ?? span.end);
  // A missing end or start follows from the duration if possible. Otherwise the end is now and the start is 0.
  if (start !== undefined && duration !== undefined) end ??= start + duration;
  end ??= uptimeMs();
  start ??= duration === undefined ? 0 : end - duration;
  return record({ name, entryType: "measure", startTime: start, duration: end - start, detail });
}

export const performance = {
  now: uptimeMs,
  get timeOrigin(): number {
    return EPOCH_MS + running().startMs - BOOT_MS;
  },
  mark: (name: string, { startTime = uptimeMs(), detail = null }: Partial<Entry> = {}) =>
    record({ name, entryType: "mark", startTime, duration: 0, detail }),
  measure,
  clearMarks: clearFunction("mark"),
  clearMeasures: clearFunction("measure"),
  getEntries: () => findEntries(),
  getEntriesByName: findEntries,
  getEntriesByType: (type: string) => findEntries(undefined, type),
  /** A stub for undici (Node's `fetch`), which calls it for every request. */
  markResourceTiming: () => undefined,
  timerify: refused("performance.timerify", "use performance.now()"),
  eventLoopUtilization: () => ({ idle: uptimeMs(), active: 0, utilization: 0 }),
};

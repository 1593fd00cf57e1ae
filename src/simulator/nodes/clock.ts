/** The clocks of a node. They stand still within a turn. Only the wall clock can be skewed. */
import { parseDate } from "./locale.js";
import { running } from "./loop.js";

/** The wall clock at the start of each trial: 2027-01-15 08:00 UTC. */
const EPOCH_MS = 1.8e12;
const NS_PER_MS = 1e6;
const NS_PER_S = 1e9;
/** Monotonic clocks do not begin at 0, which code often takes for "never". */
const BOOT_MS = 1000;

export function wallMs(): number {
  const { world, id } = running();
  return EPOCH_MS + Math.floor(world.nowMs() + world.skewMs(id));
}

/** The monotonic clock, which starts again with each life of a node. */
export function uptimeMs(): number {
  const { world, startMs } = running();
  return BOOT_MS + world.nowMs() - startMs;
}

const uptimeNs = (): number => Math.round(uptimeMs() * NS_PER_MS);

export const hrtime = Object.assign(
  ([seconds, ns]: readonly [number, number] = [0, 0]): [number, number] => {
    const all = uptimeNs() - seconds * NS_PER_S - ns;
    return [Math.floor(all / NS_PER_S), all % NS_PER_S];
  },
  { bigint: () => BigInt(uptimeNs()) },
);

/** The arguments of `new Date` as one that does not depend on the machine's zone. */
function timeOf(values: unknown[]): unknown {
  if (values.length === 0) return wallMs();
  if (values.length > 1) return Date.UTC(...(values as [number]));
  return typeof values[0] === "string" ? parseDate(values[0]) : values[0];
}

/** Its objects are real dates, so `instanceof` holds for those that Node's modules make. */
export const SimulatedDate: DateConstructor = new Proxy(Date, {
  apply: (real) => String(new real(wallMs())),
  construct: (real, values, target) =>
    Reflect.construct(real, [timeOf(values)], target === SimulatedDate ? real : target) as object,
});

const entry = (entryType: string) => (name: string) => ({
  name,
  entryType,
  startTime: uptimeMs(),
  duration: 0,
});
const nothing = (): void => undefined;

/** Marks and measures are accepted, but not kept. */
export const performance = {
  now: uptimeMs,
  get timeOrigin(): number {
    return EPOCH_MS + running().startMs - BOOT_MS;
  },
  mark: entry("mark"),
  measure: entry("measure"),
  markResourceTiming: nothing,
  clearMarks: nothing,
  clearMeasures: nothing,
  getEntries: () => [],
  getEntriesByName: () => [],
  getEntriesByType: () => [],
  eventLoopUtilization: () => ({ idle: uptimeMs(), active: 0, utilization: 0 }),
};

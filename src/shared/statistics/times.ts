/** The one rule by which two series of times are judged: of designs, of worker counts, or of an earlier run. */
import { isBusy } from "../busy.js";
import { isTooWide, pairedRatio, unpairedRatio, type PairedRatio } from "./interval.js";

export interface Times {
  /** A time for each seed, in their order. A trial that has none is null or undefined. */
  readonly ms: readonly (number | null | undefined)[];
  readonly clock?: "running" | undefined;
  readonly waitedShare?: number | undefined;
}

export interface TimeRatio extends PairedRatio {
  /** Set if the whole interval lies beyond the floor. */
  readonly verdict?: "faster" | "slower";
}

/**
 * A smaller difference can come from where code and data happen to lie, which more trials do not average out. Times that
 * did not take turns also differ by their process, and by the drift of the machine.
 */
const FLOORS = { paired: 0.02, unpaired: 0.05 };
/** Stands for the time of a part that did not run, since 0 has no logarithm. */
const TINY_MS = 1e-6;

/**
 * How many times as long as `base` the `times` took, over the seeds that both have.
 * @param pairing "paired" if the trials took turns, so that a drift of the machine cancels
 * @param level of the interval of paired times
 * @returns undefined without times, and if a busy machine's waits are part of only one series
 */
export function timeRatio(
  times: Times,
  base: Times,
  pairing: keyof typeof FLOORS,
  level = 0.95,
): TimeRatio | undefined {
  if (times.clock !== base.clock && (isBusy(times.waitedShare) || isBusy(base.waitedShare)))
    return undefined;
  const seeds = [...times.ms.keys()].filter(
    (at) => typeof times.ms[at] === "number" && typeof base.ms[at] === "number",
  );
  const [own, others] = [times, base].map(({ ms }) => seeds.map((at) => ms[at]!)) as [
    number[],
    number[],
  ];
  const found = pairing === "paired" ? pairedRatio(own, others, level) : unpairedRatio(own, others);
  if (!found) return undefined;
  if (isTooWide(found.ci95)) return { ...found, ci95: [null, null] };
  const [low, high] = found.ci95;
  const factor = 1 + FLOORS[pairing];
  if (low !== null && low > factor) return { ...found, verdict: "slower" };
  return high !== null && high < 1 / factor ? { ...found, verdict: "faster" } : found;
}

/**
 * Whether `times` are shorter than `others`, with which they took turns.
 * @param candidates how many took turns. Any two of them might have been picked, so the test is stricter for more
 * @param risk the chance that any of equally fast candidates is found faster than another
 */
export function isSurelyFaster(
  times: Times["ms"],
  others: Times["ms"],
  candidates: number,
  risk = 0.05,
): boolean {
  const level = 1 - (2 * risk) / (candidates * (candidates - 1));
  const positive = (ms: Times["ms"]): Times => ({
    ms: ms.map((each) => (each === 0 ? TINY_MS : each)),
  });
  return timeRatio(positive(times), positive(others), "paired", level)?.verdict === "faster";
}

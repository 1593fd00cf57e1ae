/**
 * Finds a benchmark task whose calls get slower and slower. It looks at times rather than counted steps, because the
 * work may grow inside a built-in function.
 */
import type { Flaw } from "../../records/timing/flaw-schema.js";
import type { MeasuredRound } from "../../records/timing/record.js";
import { median } from "../../shared/statistics/quantile.js";

/**
 * A round is split into this many parts. It shows a slowdown if each part's fastest block is slower than the previous
 * part's. Machine load seldom rises that steadily.
 */
const PARTS = 4;
const BLOCKS_PER_PART_MIN = 4;
/** Each part must be slower than the previous one by this factor. */
const PART_SLOWDOWN_MIN = 1.1;
/** If only one round shows a slowdown, it must reach this factor, because a busy core can almost double a time. */
const SINGLE_ROUND_SLOWDOWN_MIN = 2.2;

/** A side has the flaw when at least half of its rounds show a slowdown. */
export function slowingFlaws(rounds: readonly MeasuredRound[]): Flaw[] {
  return (["base", "head"] as const).flatMap((side): Flaw[] => {
    const slowdowns = rounds
      .map((round) => steadySlowdown(blockTimes(round, side)))
      .filter((slowdown) => slowdown !== null);
    const isBeyondNoise =
      slowdowns.length > 1 || slowdowns.some((slowdown) => slowdown >= SINGLE_ROUND_SLOWDOWN_MIN);
    if (!isBeyondNoise || slowdowns.length < rounds.length / 2) return [];
    const detail = `a call takes ${median(slowdowns).toFixed(1)} times as long at the end of a round as at its start`;
    return [{ side, kind: "slowing", detail }];
  });
}

/** The time per call in each of a side's blocks, in the order in which they ran, including the warm-up. */
function blockTimes({ warmUp, quads }: MeasuredRound, side: Flaw["side"]): number[] {
  // A quad is four blocks. Its `order`, such as "ABBA", gives the side of each.
  const letter = side === "base" ? "A" : "B";
  const timed = quads.flatMap(({ order, ns }) => ns.filter((_, at) => order[at] === letter));
  return [...warmUp[side].ns, ...timed];
}

/** @returns the best time of the last part divided by that of the first, or null if the times do not rise steadily */
function steadySlowdown(times: readonly number[]): number | null {
  if (times.length < BLOCKS_PER_PART_MIN * PARTS) return null;
  const startOf = (part: number): number => Math.round((part * times.length) / PARTS);
  const bestTimes = Array.from({ length: PARTS }, (_, part) =>
    Math.min(...times.slice(startOf(part), startOf(part + 1))),
  );
  const isSteady = bestTimes.every(
    (time, part) => part === 0 || time >= PART_SLOWDOWN_MIN * bestTimes[part - 1]!,
  );
  return isSteady ? bestTimes.at(-1)! / bestTimes[0]! : null;
}

/** Finds a task whose calls get slower and slower. The clock decides, because the work may grow in a built-in function. */
import type { Flaw } from "../../records/timing/flaw-schema.js";
import type { MeasuredRound } from "../../records/timing/record.js";
import { median } from "../../shared/statistics/quantile.js";

/**
 * A round is split into this many parts, and each part's fastest block must be slower than the previous part's.
 * Machine load seldom rises that steadily.
 */
const PARTS = 4;
/**
 * Minimum slowdown factors. `part` applies from one part to the next. `alone` applies to the whole round if only one
 * process shows the slowdown, because a busy core can almost double a time.
 */
const RISE_MIN = { part: 1.1, alone: 2.2 };

/** A side has the flaw when at least half of its rounds show it. Each round runs in a new process. */
export function slowingFlaws(rounds: readonly MeasuredRound[]): Flaw[] {
  return (["base", "head"] as const).flatMap((side): Flaw[] => {
    // A quad is four timed blocks. Its `order`, such as "ABBA", gives the side of each.
    const letter = side === "base" ? "A" : "B";
    const rises = rounds.flatMap(({ warmUp, quads }) => {
      const timed = quads.flatMap(({ order, ns }) => ns.filter((_, at) => order[at] === letter));
      return steadyRise([...warmUp[side].ns, ...timed]) ?? [];
    });
    const isSure = rises.length > 1 || rises.some((rise) => rise >= RISE_MIN.alone);
    if (!isSure || rises.length < rounds.length / 2) return [];
    const detail = `${median(rises).toFixed(1)} times as long at the end of a round as at its start`;
    return [{ side, kind: "slowing", detail }];
  });
}

/** @returns the best time of the last part divided by that of the first, or null if the times do not rise steadily */
function steadyRise(ns: readonly number[]): number | null {
  if (ns.length < 4 * PARTS) return null;
  const edge = (part: number): number => Math.round((part * ns.length) / PARTS);
  const bestTimes = Array.from({ length: PARTS }, (_, at) =>
    Math.min(...ns.slice(edge(at), edge(at + 1))),
  );
  const isSteady = bestTimes.slice(1).every((part, at) => part >= RISE_MIN.part * bestTimes[at]!);
  return isSteady ? bestTimes.at(-1)! / bestTimes[0]! : null;
}

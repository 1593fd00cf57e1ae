/** Finds a task whose calls get slower and slower. The clock decides, because the work may grow in a built-in function. */
import type { Flaw } from "../../records/timing/flaws.js";
import type { MeasuredRound } from "../../records/timing/record.js";
import { median } from "../../shared/statistics/quantile.js";

/** Noise moves the times in one or two steps. It seldom raises each of six parts above the part before. */
const PARTS = 6;
const RISE_MIN = { part: 1.01, whole: 1.25 };

/** A side has the flaw when at least half of its processes show it. */
export function slowingFlaws(rounds: readonly MeasuredRound[]): Flaw[] {
  return (["base", "head"] as const).flatMap((side): Flaw[] => {
    const letter = side === "base" ? "A" : "B";
    const rises = rounds.flatMap(({ warmUp, quads }) => {
      const timed = quads.flatMap(({ order, ns }) => ns.filter((_, at) => order[at] === letter));
      return steadyRise([...warmUp[side].ns, ...timed]) ?? [];
    });
    if (rises.length < Math.max(1, rounds.length / 2)) return [];
    const detail = `${median(rises).toFixed(1)} times as long at the end of a round as at its start`;
    return [{ side, kind: "slowing", detail }];
  });
}

/** @returns the last part of the blocks divided by the first; null: they do not rise steadily */
function steadyRise(ns: readonly number[]): number | null {
  if (ns.length < 2 * PARTS) return null;
  const edge = (part: number): number => Math.round((part * ns.length) / PARTS);
  const parts = Array.from({ length: PARTS }, (_, at) => median(ns.slice(edge(at), edge(at + 1))));
  const rise = parts.at(-1)! / parts[0]!;
  const isSteady = parts.slice(1).every((part, at) => part >= RISE_MIN.part * parts[at]!);
  return isSteady && rise >= RISE_MIN.whole ? rise : null;
}

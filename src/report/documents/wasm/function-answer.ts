/** One sentence on a user's function: which side is faster, by how much, and from which size on. */
import type { Boundary } from "../../../records/wasm/record.js";
import { formatCount } from "../../../shared/units.js";
import { isSure } from "../../ratio-words.js";
import { factorText } from "../tasks/comparisons.js";

type Point = Pick<Boundary["points"][number], "bytes" | "tsOverWasm">;

/** null: the interval includes 1. */
function fasterSide({ tsOverWasm }: Point): "WASM" | "TypeScript" | null {
  if (!isSure(tsOverWasm)) return null;
  return tsOverWasm.ratio > 1 ? "WASM" : "TypeScript";
}

/**
 * The answer uses measured ratios, not on a fitted line, because the time of a function need not be
 * linear in its size.
 */
export function functionAnswer(points: readonly Point[], unit: string): string {
  const sizeText = (size: number): string => `${formatCount(size)} ${unit}`;
  const decided = points.findLast((point) => fasterSide(point) !== null);
  const last = points.at(-1)!;
  if (decided === undefined) {
    const ratio = factorText(last.tsOverWasm.ratio);
    return `No side is clearly faster: at ${sizeText(last.bytes)} TypeScript takes ${ratio} times as long as WASM, and more rounds may decide.`;
  }
  const side = fasterSide(decided)!;
  const other = side === "WASM" ? "TypeScript" : "WASM";
  const factor = factorText(Math.exp(Math.abs(Math.log(decided.tsOverWasm.ratio))));
  const start = `${side} is ${factor} times as fast as ${other} at ${sizeText(decided.bytes)}`;
  if (decided !== last) return `${start}; at larger sizes no side is clearly faster.`;
  if (points.length === 1) return `${start}.`;
  const before = points.findLastIndex((point) => fasterSide(point) !== side);
  if (before < 0)
    return `${start}, and faster at every size from ${sizeText(points[0]!.bytes)} on.`;
  const [below, from] = [points[before]!, points[before + 1]!];
  if (fasterSide(below) === other) {
    return `${start}, and faster from about ${sizeText(breakEven(below, from))} on; at ${sizeText(below.bytes)} ${other} is faster.`;
  }
  const won = points.findLast((point) => fasterSide(point) === other);
  const rest = won === undefined ? "" : `; at ${sizeText(won.bytes)} ${other} is faster`;
  return `${start}, and clearly faster from ${sizeText(from.bytes)} on${rest}.`;
}

/** Where the ratio passes 1 between two sizes, to two digits. */
function breakEven(below: Point, above: Point): number {
  // The ratio is interpolated on logarithmic axes, where it is nearly straight.
  const [low, high] = [below, above].map(({ tsOverWasm }) => Math.log(tsOverWasm.ratio)) as [
    number,
    number,
  ];
  const from = Math.max(1, below.bytes);
  const size = from * (above.bytes / from) ** (low / (low - high));
  return Math.min(above.bytes, Math.max(below.bytes + 1, Math.ceil(Number(size.toPrecision(2)))));
}

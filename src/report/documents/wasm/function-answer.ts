/**
 * The headline and key figures for a user's function: whether WASM or TypeScript is faster, by how much, and at
 * which sizes.
 */
import type { Boundary, Ratio, WasmFunction } from "../../../records/wasm/record.js";
import { formatCount } from "../../../shared/units.js";
import { listInWords } from "../../../shared/words.js";
import type { Fact } from "../../facts.js";
import { factorText } from "../../format.js";
import { isSure } from "../../ratio-words.js";

/** One measured size. For a user's function, `bytes` is the input size in the function's own unit. */
type Point = Pick<Boundary["points"][number], "bytes" | "tsOverWasm">;

/** `tsOverWasm` is TypeScript time divided by WASM time. Returns null if the difference is not significant. */
export function fasterSide({
  tsOverWasm,
}: Pick<Point, "tsOverWasm">): "WASM" | "TypeScript" | null {
  if (!isSure(tsOverWasm)) return null;
  return tsOverWasm.ratio > 1 ? "WASM" : "TypeScript";
}

export const sizeText = (size: number, unit: string): string => `${formatCount(size)} ${unit}`;

/** "WASM is 2.1 times as fast as TypeScript", for a ratio that is decided. */
export function winnerText({ ratio }: Pick<Ratio, "ratio">): string {
  const [side, other] = ratio > 1 ? ["WASM", "TypeScript"] : ["TypeScript", "WASM"];
  return `${side} is ${factorText(Math.max(ratio, 1 / ratio))} times as fast as ${other}`;
}

/** The headline. It uses measured ratios rather than a fitted line, because the time of a function need not be linear in its size. */
export function functionAnswer(points: readonly Point[], unit: string): string {
  const decided = points.findLast((point) => fasterSide(point) !== null);
  if (decided === undefined) return "Neither side is clearly faster; more rounds may decide.";
  const rest = decided === points.at(-1) ? "" : "; larger sizes are undecided";
  return `${winnerText(decided.tsOverWasm)} at ${sizeText(decided.bytes, unit)}${rest}.`;
}

/** The size at which the faster side last changes, or null unless the sizes on both sides of it have a clear winner. */
export function breakEvenOf(points: readonly Point[]): number | null {
  const side = points.length === 0 ? null : fasterSide(points.at(-1)!);
  const lastNonWin = points.findLastIndex((point) => fasterSide(point) !== side);
  if (side === null || lastNonWin < 0 || fasterSide(points[lastNonWin]!) === null) return null;
  return interpolateBreakEven(points[lastNonWin]!, points[lastNonWin + 1]!);
}

/** A tile that gives the size from which `side`, the winner at the largest size, is always faster. */
export function rangeFacts(points: readonly Point[], unit: string): Fact[] {
  const side = points.length < 2 ? null : fasterSide(points.at(-1)!);
  if (side === null) return [];
  // `lastNonWin` is the index of the last size that `side` loses or that is undecided, or -1 if it wins them all.
  // `lastDefeat` is the last point that it clearly loses.
  const lastNonWin = points.findLastIndex((point) => fasterSide(point) !== side);
  const lastDefeat = points.findLast((point) => ![side, null].includes(fasterSide(point)));
  const breakEvenSize = breakEvenOf(points);
  const from = `from ${breakEvenSize === null ? "" : "about "}${sizeText(breakEvenSize ?? points[lastNonWin + 1]!.bytes, unit)}`;
  const note =
    lastDefeat && `${fasterSide(lastDefeat)} is faster at ${sizeText(lastDefeat.bytes, unit)}`;
  const value = lastNonWin < 0 ? "at every size" : from;
  return [{ name: `${side} is faster`, unit: "count", value, note }];
}

/** The best possible speed-up, assuming that the WASM computation itself takes no time. Null if unknown. */
export function boundOf(ratio: number | null | undefined, { shares }: SizeResult): number | null {
  // The share of the WASM time that is spent crossing the JavaScript-WASM boundary.
  const crossing = shares === null ? 0 : shares.copying + shares.calling;
  return crossing > 0 && typeof ratio === "number" ? ratio / crossing : null;
}

type SizeResult = WasmFunction["sizes"][number];

/** Time shares are estimates, so "WASM cannot win" requires the best possible speed-up to be below this. */
const BOUND_MAX = 0.85;

/** A tile for the sizes at which crossing the JavaScript-WASM boundary alone takes longer than the TypeScript call. */
export function boundFacts(points: readonly Point[], { sizes, unit, why }: WasmFunction): Fact[] {
  // The best build that --why recommends, among those that still copy their data.
  const bestBuild = why?.steps.findLast((step) => step.tsOverWasm !== null && !step.isResident);
  const hopeless = points.flatMap(({ bytes, tsOverWasm: { ratio, ci95 } }, at) => {
    // The best possible speed-up, from the measured ratio and from the upper end of its interval.
    const [bound, optimisticBound] = [ratio, ci95[1]].map(
      (each) => boundOf(each, sizes[at]!) ?? Infinity,
    );
    // The bound does not hold if a build tried by --why beat it: a different runtime can make the crossing cheaper too.
    const isBeaten = bytes === why?.size && (bestBuild?.tsOverWasm?.ratio ?? 0) > bound!;
    return optimisticBound! < BOUND_MAX && !isBeaten ? [{ bytes, bound: bound! }] : [];
  });
  const last = hopeless.at(-1);
  if (last === undefined) return [];
  const list = listInWords(hopeless.map(({ bytes }) => formatCount(bytes)));
  const boundText = `at ${formatCount(last.bytes)} ${unit}, this code can reach at most ${Number(last.bound.toPrecision(2))}× the speed of TypeScript`;
  return [
    {
      name: "WASM cannot win",
      unit: "count",
      value: `at ${list} ${unit}`,
      note: `crossing the boundary alone takes longer than the TypeScript call (${boundText})`,
    },
  ];
}

/** Where the ratio passes 1 between two sizes, to two digits. */
function interpolateBreakEven(below: Point, above: Point): number {
  // The ratio is interpolated on logarithmic axes, where it is nearly straight.
  const [logRatioBelow, logRatioAbove] = [below, above].map(({ tsOverWasm }) =>
    Math.log(tsOverWasm.ratio),
  ) as [number, number];
  const from = Math.max(1, below.bytes);
  const size = from * (above.bytes / from) ** (logRatioBelow / (logRatioBelow - logRatioAbove));
  return Math.min(above.bytes, Math.max(below.bytes + 1, Math.ceil(Number(size.toPrecision(2)))));
}

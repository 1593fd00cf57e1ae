/**
 * How integers are represented when steps are "lowered" (lower.ts): translated into code that is valid as both
 * AssemblyScript and TypeScript. The file ends with the numeric helper functions that such code calls.
 *
 * A `Value` is a translated expression. For an integer it has:
 * - `code`: code for its low 32 bits, which is all that a store or an index needs;
 * - `range`: the least and the greatest value that it can have;
 * - `exact`: code for JavaScript's value as an f64, if that may not fit into 32 bits, as for `a - b`;
 * - `isClamped`: whether `code` limits `exact` to the range of u32, instead of taking its low bits;
 * - `acts`: whether it may have side effects.
 *
 * In generated code, `name$` is one of those helpers, and `$name` is a function of the engine.
 */
import { portableType } from "../vocabulary/shapes.js";
import type { Range, Value } from "./values.js";

/** Where the expression stands: its file and its function. */
interface Frame {
  /** `wraps`: whether the file's integer arithmetic wraps at 2^32, so that no value needs `exact`. */
  readonly file: { readonly wraps: boolean };
  /** The return type of the current function; undefined outside functions. */
  readonly result: string | undefined;
}

export const ANY: Range = [-Infinity, Infinity];
/** The range of a node id or a list length, which fits both u32 and i32. */
export const SMALL: Range = [0, 2 ** 31 - 1];

export const limitsOf = (type: string): Range =>
  type === "i32" ? [-(2 ** 31), 2 ** 31 - 1] : [0, 2 ** 32 - 1];
export const isWithin = ([least, most]: Range, [from, to]: Range): boolean =>
  least >= from && most <= to;

export function rangeOf({ range, type }: Value): Range {
  if (range !== undefined) return range;
  if (type === "f64") return ANY;
  return type === "Node" ? SMALL : limitsOf(type);
}

/** The value of an expression that is constant and has no side effects; otherwise undefined. */
export function constantOf({ range, acts }: Value): number | undefined {
  return range !== undefined && range[0] === range[1] && acts !== true ? range[0] : undefined;
}

function floatText(number: number): string {
  return /^\d+$/.test(String(number)) ? `${number}.0` : String(number);
}

export function literal(number: number, isFloat = false): Value {
  const range = [number, number] as const;
  return isFloat || number >= 2 ** 32
    ? { code: floatText(number), type: "f64", range }
    : { code: `(${number} as u32)`, type: "u32", range };
}

/** Code for the value that JavaScript would compute, as an f64. */
export function floatOf(frame: Frame, { code, type, exact }: Value): string {
  if (exact !== undefined) return exact;
  if (type === "f64") return code;
  // An integer literal becomes a float literal: `(7 as u32)` gives `7.0`.
  const digits = /^\((\d+) as u32\)$/.exec(code)?.[1];
  if (digits !== undefined) return `${digits}.0`;
  // `$toF64` takes only a u32. And a top-level constant is faster if its initialiser has no function call.
  const isTopLevel = frame.result === undefined;
  return type === "i32" || isTopLevel ? `(${code} as f64)` : `$toF64(${code})`;
}

/** The low 32 bits, as a u32. */
export function wordOf({ code, type, exact, isClamped }: Value): string {
  // The `code` of a clamped value is limited to the range of u32, which loses the low bits. `exact` still has them.
  if (type === "f64" || isClamped === true) return `word$(${exact ?? code})`;
  return type === "i32" ? `((${code} as u32) >>> 0)` : code;
}

/** The low 32 bits, as a u32 or an i32. */
export function bitsOf(value: Value, type: string): string {
  if (type !== "i32") return wordOf(value);
  return value.type === "i32" ? value.code : `((${wordOf(value)} as i32) | 0)`;
}

/** Builds the Value of an integer ("whole number") result. `exact` is kept only if the value may overflow its type. */
export function whole(frame: Frame, value: Value & { exact: string; range: Range }): Value {
  const { code, type, range, acts = false } = value;
  if (frame.file.wraps) return { code, type, acts };
  return isWithin(range, limitsOf(type)) ? { code, type, range, acts } : value;
}

/** An integer that is available only as an f64. Its `code` takes the low bits, or clamps to u32 if `isClamped`. */
export function fromFloat(exact: string, type: string, range: Range, isClamped = false) {
  const code = isClamped ? `$floor_f64(${exact})` : bitsOf({ code: exact, type: "f64" }, type);
  return { code, type, exact, range, isClamped };
}

/** The type of the variable that holds a value without loss. */
export const heldType = ({ type, exact }: Value): string =>
  exact === undefined ? portableType(type) : "f64";

/** The source of the helper functions, which is valid as both AssemblyScript and TypeScript. */
export const NUMBER_FUNCTIONS = {
  // As `x >>> 0` in JavaScript.
  word$: `function word$(x: f64): u32 {
  if (x >= 0.0 && x < 4294967296.0) return $toU32(x);
  const low = Math.trunc(x) - Math.floor(Math.trunc(x) / 4294967296.0) * 4294967296.0;
  return low >= 0.0 ? $toU32(low) : 0;
}`,
  // Integer `/` and `%`. They give 0 for a divisor of 0, on which WebAssembly would trap.
  quotient$: "function quotient$(a: u32, b: u32): u32 { return b == 0 ? 0 : $div32(a, b); }",
  remainder$: "function remainder$(a: u32, b: u32): u32 { return b == 0 ? 0 : (a % b) >>> 0; }",
  // `%` of floats. WebAssembly has no instruction for it, so whole numbers that fit a u32 use the integer one.
  modulo$: `function modulo$(a: f64, b: f64): f64 {
  const isSmall = a > 0.0 && a < 4294967296.0 && b >= 1.0 && b < 4294967296.0;
  return isSmall && Math.floor(a) == a && Math.floor(b) == b ? $toF64($toU32(a) % $toU32(b)) : a % b;
}`,
  // `base ** exponent`: a square root, exp(exponent * log(base)) for a fractional or huge exponent, or a whole power.
  power$: `function power$(base: f64, exponent: f64): f64 {
  if (exponent == 0.5) return Math.sqrt(base + 0.0);
  const size = Math.abs(exponent);
  if (Math.floor(size) != size || size >= 4294967296.0) return $exp_f64(exponent * $log_f64(base));
  return exponent < 0.0 ? 1.0 / $power_f64(base, $toU32(size)) : $power_f64(base, $toU32(size));
}`,
  // sin(x + quarters * pi / 2), so `quarters` = 1 gives the cosine. First x is split into k * pi / 2 + r, with r small.
  // For precision, pi / 2 is subtracted in two parts. The result is then sin r, cos r, -sin r or -cos r, for `quarter`
  // 0 to 3, and is computed by Taylor series.
  // The loop sums the series in Horner form, from its last term: r^18 for the cosine, and r^19 for the sine.
  sine$: `function sine$(x: f64, quarters: f64): f64 {
  const k = Math.round(x / 1.5707963267948966);
  const r = x - k * 1.5707963267341256 - k * 6.077100506506192e-11;
  const quarter = k + quarters - Math.floor((k + quarters) / 4.0) * 4.0;
  const isCosine = quarter == 1.0 || quarter == 3.0;
  let sum: f64 = 1.0;
  for (let n: f64 = isCosine ? 17.0 : 18.0; n > 0.0; n -= 2.0) sum = 1.0 - (sum * r * r) / (n * (n + 1.0));
  return (quarter < 2.0 ? sum : -sum) * (isCosine ? 1.0 : r);
}`,
  distance$: "function distance$(a: f64, b: f64): f64 { return Math.sqrt(a * a + b * b); }",
  // The result is exact for a power of the base. Otherwise Math.ceil could turn 3.0000000000000004 into 4.
  logarithm$: `function logarithm$(x: f64, base: f64): f64 {
  const near = $log_f64(x) / $log_f64(base);
  return power$(base, Math.round(near)) == x ? Math.round(near) : near;
}`,
};

/**
 * Lowers `Math` and `Number`, so that both backends compute identical values.
 *
 * An integer has `code` for its 32-bit value and, if it may overflow, `exact` for JavaScript's value as an f64. In a
 * file with `wraps` set, integers wrap at 2^32 and need no `exact`. `acts` says whether a value has side effects.
 *
 * `floatOf` gives the code for a value as an f64, and `bitsOf` the code for its low 32 bits. A `Range` is the
 * [least, most] that a value can be, and `ANY` has no bounds.
 *
 * Generated code calls `$name` from assembly/internal.ts, and `name$` from NUMBER_FUNCTIONS in whole.ts.
 */
import { meantName } from "../../../shared/check.js";
import { isUnsigned, numberOf, numberType, power, signedResult } from "./arithmetic.js";
import { checkedNumber, withWarning } from "./checks.js";
import { anyActs, checkType, isAtTopLevel, valuesOf, type Frame } from "./frame.js";
import type { Value } from "./values.js";
import { after, hold } from "./order.js";
import type { Ast } from "./syntax.js";
import { ANY, bitsOf, floatOf, fromFloat, isWithin, limitsOf, literal } from "./whole.js";
import { rangeOf, whole } from "./whole.js";
import type { Range } from "./values.js";

/** Lowers a call of one function, given its lowered arguments. */
type Rule = (frame: Frame, values: readonly Value[], node: Ast) => Value;

/** A rule for a function from f64 to f64. In the template, `%1` is the argument. */
const floatFunction =
  (template: string): Rule =>
  (frame, [x]) => ({
    code: template.replace("%1", () => floatOf(frame, x!)),
    type: "f64",
    acts: anyActs(x!),
  });

/**
 * The Value of an integer that is computed as an f64 by the code `exact`. If it does not fit `type`, its 32-bit value
 * wraps, or is clamped to the u32 range if `isClamped`.
 */
function integerFromFloat(
  frame: Frame,
  exact: string,
  {
    type,
    range,
    isClamped,
    acts,
  }: { type: string; range: Range; isClamped?: boolean | undefined; acts: boolean },
): Value {
  // `whole` finishes the Value of a whole number: it drops `exact` if that is not needed.
  return whole(frame, { ...fromFloat(exact, type, range, isClamped), acts });
}

function rounding(name: "floor" | "ceil" | "round" | "trunc"): Rule {
  return (frame, values, call) => {
    const value = values[0]!;
    if (isUnsigned(value)) return numberOf(frame, call, value); // already an integer
    const x = floatOf(frame, value);
    const exact = `Math.${name}(${x})`;
    const acts = anyActs(value);
    // If the argument is `a / b`, then `quotient` is [a, b].
    const { quotient } = value;
    const roundsDown = name === "floor" || name === "trunc";
    // Rounding down a quotient of unsigned integers is an integer division.
    if (roundsDown && quotient?.every(isUnsigned)) {
      const { code, max } = integerDivision(frame, call, ...quotient);
      return whole(frame, { code, type: "u32", exact, range: [0, max], acts });
    }
    // A file that wraps needs no `exact`, so `$floor_f64` can round straight down to a u32.
    if (frame.file.wraps && name !== "ceil")
      return { code: `$floor_f64(${x}${name === "round" ? " + 0.5" : ""})`, type: "u32", acts };
    // The general case rounds as an f64.
    const operands = quotient ?? [value];
    const isNonNegative = operands.map(rangeOf).every(([min]) => min >= 0);
    const range: Range = isNonNegative ? [0, Infinity] : ANY;
    return integerFromFloat(frame, exact, { type: "u32", range, isClamped: true, acts });
  };
}

/** The code that divides two u32 values and rounds down, and the largest possible result. */
function integerDivision(
  frame: Frame,
  call: Ast,
  dividend: Value,
  divisor: Value,
): { code: string; max: number } {
  const [, dividendMax] = rangeOf(dividend);
  const [divisorMin] = rangeOf(divisor);
  const isDivisorPositive = divisorMin >= 1;
  if (!frame.file.wraps && !isDivisorPositive) {
    // WebAssembly traps on a division by 0, so `quotient$` returns 0 instead. JavaScript's value may be Infinity.
    const checkedDivisor = withWarning(frame, call, "divisor", divisor.code);
    return { code: `quotient$(${dividend.code}, ${checkedDivisor})`, max: Infinity };
  }
  // A top-level constant is faster if its initialiser has no function call.
  const code = isAtTopLevel(frame)
    ? `((${dividend.code} / ${divisor.code}) >>> 0)`
    : `$div32(${dividend.code}, ${divisor.code})`;
  return { code, max: Math.floor(dividendMax / divisorMin) };
}

/** The range of the minimum or maximum of values that have these ranges. */
function rangeOfExtreme(name: "min" | "max", ranges: readonly Range[]): Range {
  const min = Math[name](...ranges.map(([low]) => low));
  const max = Math[name](...ranges.map(([, high]) => high));
  // An infinite bound also means that a value may be NaN. The result would then be NaN too, so it keeps such a bound.
  const isUnbounded = ranges.some(([low, high]) => high - low === Infinity);
  return [min, isUnbounded ? Infinity : max];
}

function minOrMax(name: "min" | "max"): Rule {
  return (frame, values) => {
    const type = numberType(values);
    const acts = anyActs(...values);
    const ranges = values.map(rangeOf);
    const range = rangeOfExtreme(name, ranges);
    const fitsType =
      type !== "f64" &&
      values.every((each, i) => each.exact === undefined && isWithin(ranges[i]!, limitsOf(type)));
    const canCompareInType = fitsType || frame.file.wraps;
    if (canCompareInType) {
      const codes = values.map((each) =>
        type === "f64" ? floatOf(frame, each) : bitsOf(each, type),
      );
      const code = codes.reduce((a, b) => `$${name}_${type}(${a}, ${b})`);
      return { code, type, acts, ...(fitsType && { range }) };
    }
    // A value may not fit the result type, so compare the exact values as f64.
    const exact = values
      .map((each) => floatOf(frame, each))
      .reduce((a, b) => `Math.${name}(${a}, ${b})`);
    if (type === "f64") return { code: exact, type, acts };
    const isClamped = type === "u32" && values.some((each) => each.isClamped);
    return integerFromFloat(frame, exact, { type, range, isClamped, acts });
  };
}

const absolute: Rule = (frame, values) => {
  const value = values[0]!;
  const exact = `Math.abs(${floatOf(frame, value)})`;
  const acts = anyActs(value);
  if (value.type === "f64") return { code: exact, type: "f64", acts };
  if (frame.file.wraps) {
    if (value.type === "i32") return { code: exact, type: "f64", acts };
    // A u32 such as `a - b` may have wrapped below 0, so it is read as an i32. `word$` converts the result to a u32.
    return { code: `word$(Math.abs(${bitsOf(value, "i32")} as f64))`, type: "u32", acts };
  }
  const max = Math.max(...rangeOf(value).map(Math.abs));
  return integerFromFloat(frame, exact, {
    type: "u32",
    range: [0, max],
    isClamped: value.isClamped,
    acts,
  });
};

/** A rule for a numeric predicate. The template may repeat its argument, `%1`, so that is held in a temporary. */
const predicate =
  (template: string): Rule =>
  (frame, [value], node) => {
    const assignments: string[] = [];
    const x = floatOf(frame, hold(frame, node, value!, assignments));
    return after(assignments, { code: template.replaceAll("%1", () => x), type: "bool" });
  };

/** The argument count of a function that takes one or more arguments. */
const VARIADIC = 0;

/** How an error message describes each argument count. */
const ARGUMENT_COUNT_TEXT: Readonly<Record<number, string>> = {
  [VARIADIC]: "numbers",
  1: "one number",
  2: "two numbers",
};

/** The supported functions, each as [argument count, rule]. */
const FUNCTIONS: Readonly<Record<string, readonly [number, Rule]>> = {
  "Math.floor": [1, rounding("floor")],
  "Math.ceil": [1, rounding("ceil")],
  "Math.round": [1, rounding("round")],
  "Math.trunc": [1, rounding("trunc")],
  "Math.min": [VARIADIC, minOrMax("min")],
  "Math.max": [VARIADIC, minOrMax("max")],
  "Math.abs": [1, absolute],
  "Math.sign": [
    1,
    (frame, [x]) =>
      integerFromFloat(frame, `Math.sign(${floatOf(frame, x!)})`, {
        type: "i32",
        range: ANY,
        acts: anyActs(x!),
      }),
  ],
  "Math.sqrt": [1, floatFunction("Math.sqrt(%1)")],
  "Math.log": [1, floatFunction("$log_f64(%1)")],
  "Math.log2": [1, floatFunction("logarithm$(%1, 2.0)")],
  "Math.log10": [1, floatFunction("logarithm$(%1, 10.0)")],
  "Math.exp": [1, floatFunction("$exp_f64(%1)")],
  // The second argument of `sine$` is a phase shift in quarter turns.
  "Math.sin": [1, floatFunction("sine$(%1, 0.0)")],
  "Math.cos": [1, floatFunction("sine$(%1, 1.0)")],
  "Math.hypot": [
    2,
    (frame, [a, b]) => ({
      code: `distance$(${floatOf(frame, a!)}, ${floatOf(frame, b!)})`,
      type: "f64",
      acts: anyActs(a!, b!),
    }),
  ],
  "Math.pow": [2, (frame, [a, b]) => power(frame, a!, b!)],
  "Math.imul": [
    2,
    (frame, [a, b]) =>
      signedResult(
        frame,
        `$mul32(${bitsOf(a!, "u32")}, ${bitsOf(b!, "u32")})`,
        "u32",
        anyActs(a!, b!),
      ),
  ],
  "Math.clz32": [
    1,
    (_, [x]) => ({
      code: `$leadingZeros(${bitsOf(x!, "u32")})`,
      type: "u32",
      range: [0, 32],
      acts: anyActs(x!),
    }),
  ],
  "Number.isNaN": [1, predicate("(%1 != %1)")],
  // `x - x` is NaN if x is infinite or NaN.
  "Number.isFinite": [1, predicate("(%1 - %1 == 0.0)")],
  "Number.isInteger": [1, predicate("(%1 - Math.floor(%1) == 0.0)")],
};

const CONSTANTS: Readonly<Record<string, number>> = {
  "Math.PI": Math.PI,
  "Math.E": Math.E,
  "Math.LN2": Math.LN2,
  "Math.LN10": Math.LN10,
  "Math.SQRT2": Math.SQRT2,
  "Number.EPSILON": Number.EPSILON,
  "Number.MAX_VALUE": Number.MAX_VALUE,
  "Number.MAX_SAFE_INTEGER": Number.MAX_SAFE_INTEGER,
  "Number.POSITIVE_INFINITY": Infinity,
};

/**
 * Lowers a constant or a call of `Math` or `Number`.
 * @param name such as `Math.floor`
 */
export function math(frame: Frame, node: Ast, name: string, call: Ast | undefined): Value {
  const { file } = frame;
  if (call === undefined && Object.hasOwn(CONSTANTS, name))
    return literal(CONSTANTS[name]!, /* isFloat */ true);
  if (name === "Math.random")
    file.fail(
      node,
      "Math.random is not reproducible; use node.random() for a random number from 0 to 1",
    );
  if (!Object.hasOwn(FUNCTIONS, name)) {
    const [owner, member] = name.split(".") as [string, string];
    const prefix = `${owner}.`;
    const known = Object.keys({ ...FUNCTIONS, ...CONSTANTS })
      .filter((each) => each.startsWith(prefix))
      .map((each) => each.slice(prefix.length));
    // Suggest no spelling for a real JavaScript function that is merely unsupported.
    const meant = Object.hasOwn(owner === "Math" ? Math : Number, member)
      ? ""
      : meantName(member, known);
    file.fail(node, `steps do not support ${name}${meant || `; ${owner} has ${known.join(", ")}`}`);
  }
  const [count, rule] = FUNCTIONS[name]!;
  const { args } = call ?? file.fail(node, `${name} must be called`);
  if (count === VARIADIC ? args.length === 0 : args.length !== count)
    file.fail(node, `${name} takes ${ARGUMENT_COUNT_TEXT[count]}`);
  const values = valuesOf(frame, args).map((each, i) => checkedNumber(frame, args[i]!, each));
  for (const [i, { type }] of values.entries()) checkType(frame, args[i]!, type, "f64");
  return rule(frame, values, call!);
}

/**
 * Lowers `Math` and `Number`, so that both backends compute identical values.
 *
 * An integer result has `code` for its 32-bit value and, if it may overflow, `exact` for JavaScript's value as an f64
 * (see whole.ts). In a file with `wraps` set, integers wrap at 2^32 and need no `exact`. `acts` marks side effects.
 */
import { meantName } from "../../../shared/check.js";
import { isUnsigned, numberOf, numberType, power, signedResult } from "./arithmetic.js";
import { checkedNumber, withWarning } from "./checks.js";
import { anyActs, checkType, valuesOf, type Frame } from "./frame.js";
import type { Value } from "./values.js";
import { after, hold } from "./order.js";
import type { Ast } from "./syntax.js";
import { ANY, bitsOf, floatOf, fromFloat, isWithin, limitsOf, literal } from "./whole.js";
import { rangeOf, whole, wordOf } from "./whole.js";
import type { Range } from "./values.js";

/** Lowers a call of one function, given its lowered arguments. */
type Rule = (frame: Frame, values: readonly Value[], node: Ast) => Value;

const floatFunction =
  (template: string): Rule =>
  (frame, [x]) => ({
    code: template.replace("%1", () => floatOf(frame, x!)),
    type: "f64",
    acts: anyActs(x!),
  });

/** Code for the integer quotient of two u32 values. */
function quotientCode(
  frame: Frame,
  call: Ast,
  a: Value,
  b: Value,
  needsZeroCheck: boolean,
): string {
  if (needsZeroCheck) return `quotient$(${a.code}, ${withWarning(frame, call, "divisor", b.code)})`;
  const isTopLevelConstant = frame.result === undefined;
  return isTopLevelConstant ? `((${a.code} / ${b.code}) >>> 0)` : `$div32(${a.code}, ${b.code})`;
}

function rounding(name: string): Rule {
  return (frame, [value], call) => {
    const x = floatOf(frame, value!);
    const acts = anyActs(value!);
    if (isUnsigned(value!)) return numberOf(frame, call, value!);
    const exact = `Math.${name}(${x})`;
    // Rounding `a / b` down is an integer division if both operands are unsigned.
    const [a, b] = value!.quotient ?? [];
    if (a && b && [a, b].every(isUnsigned) && (name === "floor" || name === "trunc")) {
      const [, dividendMax] = rangeOf(a);
      const [divisorMin] = rangeOf(b);
      const isDivisorPositive = divisorMin >= 1;
      const needsZeroCheck = !frame.file.wraps && !isDivisorPositive;
      const code = quotientCode(frame, call, a, b, needsZeroCheck);
      const most = needsZeroCheck ? Infinity : Math.floor(dividendMax / divisorMin);
      return whole(frame, { code, type: "u32", exact, range: [0, most], acts });
    }
    if (frame.file.wraps && name !== "ceil")
      return { code: `$floor_f64(${x}${name === "round" ? " + 0.5" : ""})`, type: "u32", acts };
    const operands = value!.quotient ?? [value!];
    const isNonNegative = operands.map(rangeOf).every(([min]) => min >= 0);
    const isClamped = true; // outside the u32 range, `code` is clamped instead of wrapping
    return whole(frame, {
      ...fromFloat(exact, "u32", isNonNegative ? [0, Infinity] : ANY, isClamped),
      acts,
    });
  };
}

function minOrMax(name: "min" | "max"): Rule {
  return (frame, values) => {
    const type = numberType(values);
    const acts = anyActs(...values);
    const ranges = values.map(rangeOf);
    const isUnbounded = ranges.some(([least, most]) => most - least === Infinity);
    const lower = Math[name](...ranges.map(([least]) => least));
    const upper = Math[name](...ranges.map(([, most]) => most));
    const range: Range = [lower, isUnbounded ? Infinity : upper];
    const fitsType =
      type !== "f64" &&
      values.every((each, i) => each.exact === undefined && isWithin(ranges[i]!, limitsOf(type)));
    // Compare in the result type if that loses nothing. Otherwise compare the exact values as f64.
    if (fitsType || frame.file.wraps) {
      const codes = values.map((each) =>
        type === "f64" ? floatOf(frame, each) : bitsOf(each, type),
      );
      const code = codes.reduce((a, b) => `$${name}_${type}(${a}, ${b})`);
      return { code, type, acts, ...(fitsType && { range }) };
    }
    const exact = values
      .map((each) => floatOf(frame, each))
      .reduce((a, b) => `Math.${name}(${a}, ${b})`);
    if (type === "f64") return { code: exact, type, acts };
    const isClamped = type === "u32" && values.some((each) => each.isClamped);
    return whole(frame, { ...fromFloat(exact, type, range, isClamped), acts });
  };
}

const absolute: Rule = (frame, [value]) => {
  const exact = `Math.abs(${floatOf(frame, value!)})`;
  const acts = anyActs(value!);
  if (value!.type === "f64" || (value!.type === "i32" && frame.file.wraps))
    return { code: exact, type: "f64", acts };
  if (frame.file.wraps) {
    return { code: `word$(Math.abs(${bitsOf(value!, "i32")} as f64))`, type: "u32", acts };
  }
  const most = Math.max(...rangeOf(value!).map(Math.abs));
  return whole(frame, { ...fromFloat(exact, "u32", [0, most], value!.isClamped), acts });
};

/** A rule for a numeric predicate. The template may use its argument, `%1`, more than once. */
const predicate =
  (template: string): Rule =>
  (frame, [value], node) => {
    const before: string[] = [];
    const x = floatOf(frame, hold(frame, node, value!, before));
    return after(before, { code: template.replaceAll("%1", () => x), type: "bool" });
  };

/** The argument count of a function that takes one or more arguments. */
const VARIADIC = 0;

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
      whole(frame, {
        ...fromFloat(`Math.sign(${floatOf(frame, x!)})`, "i32", ANY),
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
      signedResult(frame, `$mul32(${wordOf(a!)}, ${wordOf(b!)})`, "u32", anyActs(a!, b!)),
  ],
  "Math.clz32": [
    1,
    (_, [x]) => ({
      code: `$leadingZeros(${wordOf(x!)})`,
      type: "u32",
      range: [0, 32],
      acts: anyActs(x!),
    }),
  ],
  "Number.isNaN": [1, predicate("(%1 != %1)")],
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
  if (call === undefined && Object.hasOwn(CONSTANTS, name)) return literal(CONSTANTS[name]!, true);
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
    file.fail(node, `${name} takes ${["numbers", "one number", "two numbers"][count]}`);
  const values = valuesOf(frame, args).map((each, i) => checkedNumber(frame, args[i]!, each));
  for (const [i, { type }] of values.entries()) checkType(frame, args[i]!, type, "f64");
  return rule(frame, values, call!);
}

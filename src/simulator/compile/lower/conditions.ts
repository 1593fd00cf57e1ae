/**
 * Lowers conditions, and the operators that choose a value: `?:`, `&&`, `||`, `??` and `?.`. A type that ends in `?` is
 * nullable. `hold` saves a value in a temporary variable, and appends that assignment to `before`.
 */
import { NONE, withoutNull } from "../vocabulary/shapes.js";
import {
  anyActs,
  checkNullTest,
  commonType,
  convert,
  lowerEach,
  fits,
  isEnumeration,
} from "./frame.js";
import { nullOf, shapeOf, shownType, valueOf, type Frame } from "./frame.js";
import { NULL, type Value } from "./values.js";
import { after, hold, sequence } from "./order.js";
import type { Ast } from "./syntax.js";
import { bitsOf, floatOf, rangeOf, whole } from "./whole.js";
import type { Range } from "./values.js";

const bool = (code: string, ...from: Value[]): Value => ({
  code,
  type: "bool",
  acts: anyActs(...from),
});

/**
 * `a && b` or `a || b` of two bools. If `a` has side effects (`acts`), this emits `?:` instead. With `&&` or `||`,
 * asc drops an `a` that it can compute at compile time, including the assignments in it.
 */
function shortCircuit(a: Value, sign: string, b: Value): Value {
  if (a.acts !== true) return bool(`(${a.code} ${sign} ${b.code})`, a, b);
  const branches = sign === "&&" ? `${b.code} : false` : `true : ${b.code}`;
  return bool(`(${a.code} ? ${branches})`, a, b);
}

/** A test that may assign to a temporary. */
const guardOf = (code: string): Value => ({ code, type: "bool", acts: true });

/** true for a node, link, record or similar. All of them are truthy, even node 0. */
const isObjectLike = (frame: Frame, type: string): boolean =>
  shapeOf(frame, type) !== undefined && !isEnumeration(frame, type);

function isPresent(frame: Frame, value: Value): Value {
  return bool(`(${value.code} != ${nullOf(frame, value.type)})`, value);
}

function truthOf(frame: Frame, node: Ast, value: Value): Value {
  const { code, type, exact } = value;
  if (type === "bool") return value;
  if (type === "null") return bool("false");
  if (type === "void" || shapeOf(frame, type)?.isScope === true)
    frame.file.fail(node, `${frame.file.source(node)} cannot be used as a condition`);
  if (isObjectLike(frame, type)) {
    checkNullTest(frame, node, value);
    return isPresent(frame, value);
  }
  // This test is false for both 0 and NaN, as in JavaScript.
  if (type === "f64" || exact !== undefined)
    return bool(`(Math.abs(${exact ?? code}) > 0.0)`, value);
  // Neither 0 nor null (0xffffffff): subtracting 1 turns those into the two largest u32 values.
  if (type.endsWith("?")) return bool(`(((${code} - 1) >>> 0) < ((${NONE} - 1) >>> 0))`, value);
  return bool(`(${code} != 0)`, value);
}

/** Lowers an expression that is only tested for truthiness. */
export function condition(frame: Frame, node: Ast): Value {
  if (node.kind === "Logical" && node.sign !== "??") {
    const [a, b] = lowerEach(frame, [node.left, node.right], (each) => condition(frame, each));
    return shortCircuit(a!, node.sign, b!);
  }
  if (node.kind === "Unary" && node.sign === "!") {
    const value = condition(frame, node.operand);
    return bool(`(!${value.code})`, value);
  }
  if (node.kind !== "Chain") return truthOf(frame, node, valueOf(frame, node));
  const { guard, value } = chain(frame, node);
  return shortCircuit(guard, "&&", truthOf(frame, node, value));
}

/** Lowers `a?.b` to a null guard, and the value to use if the guard passes. */
export function chain(frame: Frame, node: Ast): { guard: Value; value: Value } {
  const guards: string[] = [];
  const value = valueOf({ ...frame, guards }, node.expression);
  const [first = guardOf("(true)"), ...others] = guards.map(guardOf);
  return { guard: others.reduce((all, next) => shortCircuit(all, "&&", next), first), value };
}

/** Adds a null guard for the `a` in `a?.b`, and returns `a` with a non-null type. */
export function addNullGuard(frame: Frame, node: Ast, owner: Value): Value {
  checkNullTest(frame, node.expression, owner);
  if (!owner.type.endsWith("?")) return owner;
  const before: string[] = [];
  const held = hold(frame, node, owner, before);
  frame.guards!.push(sequence(before, isPresent(frame, held).code));
  return { ...held, type: withoutNull(held.type) };
}

/** `test ? a : b`. */
export function choose(frame: Frame, node: Ast, test: Value, a: Value, b: Value): Value {
  const type = commonType(frame, node, a.type, b.type);
  const acts = anyActs(test, a, b);
  // After `<`, asc would read `(name ?` as the start of a function's type.
  const boolPrefix = /^[\w$]+$/.test(test.code) ? "!!" : "";
  const ternaryCode = (code: (value: Value) => string): string =>
    `(${boolPrefix}${test.code} ? ${code(a)} : ${code(b)})`;
  if (type !== "u32" && type !== "i32")
    return { code: ternaryCode((each) => convert(frame, node, each, type)), type, acts };
  // A branch that may overflow has its full value in `exact`, and its `code` either clamps that value or wraps it.
  // The result is clamped if one branch clamps and neither wraps.
  const eitherClamps = [a, b].some((each) => each.isClamped);
  const neitherWraps = [a, b].every((each) => each.isClamped === true || each.exact === undefined);
  const isClamped = type === "u32" && eitherClamps && neitherWraps;
  const code = ternaryCode((each) => (isClamped ? each.code : bitsOf(each, type)));
  const rangeBounds = [...rangeOf(a), ...rangeOf(b)];
  const range: Range = [Math.min(...rangeBounds), Math.max(...rangeBounds)];
  return whole(frame, {
    code,
    type,
    acts,
    range,
    isClamped,
    exact: ternaryCode((each) => floatOf(frame, each)),
  });
}

/** `a && b`, `a || b` and `a ?? b` as values. */
export function logical(frame: Frame, node: Ast): Value {
  const { left, right, sign } = node;
  if (sign === "??") return orElse(frame, node);
  const [a, b] = lowerEach(frame, [left, right], (each) => valueOf(frame, each)) as [Value, Value];
  if (a.type === "bool" && b.type === "bool") return shortCircuit(a, sign, b);
  const failMixedTypes = (): never =>
    frame.file.fail(
      node,
      `${frame.file.source(node)} may be either ${shownType(a.type)} or ${shownType(b.type)}; write !!(…) for a bool, or choose with ? :`,
    );
  if (a.type === "bool" || b.type === "bool") failMixedTypes();
  if (isObjectLike(frame, a.type)) checkNullTest(frame, left, a);
  if (sign === "&&" && isObjectLike(frame, a.type)) {
    if (b.type === "f64" || b.type === "i32") failMixedTypes();
    return choose(frame, node, isPresent(frame, a), b, NULL);
  }
  const before: string[] = [];
  const heldA = hold(frame, node, a, before);
  const test = truthOf(frame, left, heldA);
  // `a && b` is `a ? b : a`.
  if (sign === "&&") return after(before, choose(frame, node, test, b, heldA));
  // `a || b` is `a ? a : b`, where a truthy `a` cannot be null.
  const nonNull = { ...heldA, type: withoutNull(heldA.type) };
  return after(before, choose(frame, node, test, nonNull, b));
}

/** Lowers `a ?? b`, where `a` may be an optional chain. */
function orElse(frame: Frame, node: Ast): Value {
  const { guard, value } =
    node.left.kind === "Chain"
      ? chain(frame, node.left)
      : { guard: undefined, value: valueOf(frame, node.left) };
  const fallback = valueOf(frame, node.right);
  if (value.type === "null") return fallback;
  checkNullTest(frame, node.left, value);
  if (!value.type.endsWith("?")) return guard ? choose(frame, node, guard, value, fallback) : value;
  const before: string[] = [];
  const held = hold(frame, node, value, before);
  const nullTest = guardOf(sequence(before, isPresent(frame, held).code));
  const test = guard ? shortCircuit(guard, "&&", nullTest) : nullTest;
  const nonNull = { ...held, type: withoutNull(held.type) };
  return choose(frame, node, test, nonNull, fallback);
}

/** Rejects `a?.b` without a fallback, because steps cannot represent undefined. */
export function refuseChain(frame: Frame, node: Ast): never {
  const { type } = chain(frame, node).value;
  const isPlainNumber = !shapeOf(frame, type) && fits(frame, type, "f64");
  const emptyValue = isPlainNumber ? "0" : "null";
  const fallback = type === "bool" ? "false" : emptyValue;
  const source = frame.file.source(node);
  return frame.file.fail(node, `${source} may be undefined; write (${source} ?? ${fallback})`);
}

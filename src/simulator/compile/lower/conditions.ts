/**
 * Translates ("lowers") the conditions in a protocol's steps, and the operators that choose a value (`?:`, `&&`, `||`,
 * `??` and `?.`), to code that is valid as both TypeScript and AssemblyScript.
 *
 * In the code, `node` is a node of the syntax tree, and `frame` is its context: the file, and the names in scope.
 * A lowered expression is a Value: its `code`, its `type`, and whether it may have side effects (`acts`). An integer
 * that may overflow 32 bits also has `exact`, the code for its full value as an f64.
 *
 * Steps have no undefined, and store null as a reserved number. `checkNullTest` rejects a null test that works only
 * with undefined, such as a test of an entry past the end of a list.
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

/** A type is a string, which ends in "?" if it allows null, as in "u32?". */
const isNullable = (type: string): boolean => type.endsWith("?");

/** A bool that has side effects if any of its operands has. */
const bool = (code: string, ...operands: Value[]): Value => ({
  code,
  type: "bool",
  acts: anyActs(...operands),
});

/**
 * `a && b` or `a || b` of two bools. If `a` has side effects, this emits `?:` instead. With `&&` or `||`, the
 * AssemblyScript compiler (asc) drops an `a` that it can compute at compile time, including the assignments in it.
 */
function shortCircuit(a: Value, sign: string, b: Value): Value {
  if (a.acts !== true) return bool(`(${a.code} ${sign} ${b.code})`, a, b);
  const branches = sign === "&&" ? `${b.code} : false` : `true : ${b.code}`;
  return bool(`(${a.code} ? ${branches})`, a, b);
}

/** Wraps the code of a test as a Value. The code may assign to a temporary, so it counts as having side effects. */
const asGuard = (code: string): Value => ({ code, type: "bool", acts: true });

/**
 * Whether the type is a cluster node, link, record or similar. All their values except null are truthy, even id 0.
 * Every type but the numbers and bool has a "shape", which describes its members.
 */
const isObjectLike = (frame: Frame, type: string): boolean =>
  shapeOf(frame, type) !== undefined && !isEnumeration(frame, type);

/** Lowers `value != null`. */
function isPresent(frame: Frame, value: Value): Value {
  return bool(`(${value.code} != ${nullOf(frame, value.type)})`, value);
}

/** Converts a value to a bool by JavaScript's rules of truthiness. */
function truthOf(frame: Frame, node: Ast, value: Value): Value {
  const { code, type, exact } = value;
  if (type === "bool") return value;
  if (type === "null") return bool("false");
  const isNamespace = shapeOf(frame, type)?.isScope === true;
  if (type === "void" || isNamespace)
    frame.file.fail(node, `${frame.file.source(node)} cannot be used as a condition`);
  if (isObjectLike(frame, type)) {
    checkNullTest(frame, node, value);
    return isPresent(frame, value);
  }
  // This test is false for both 0 and NaN, as in JavaScript.
  if (type === "f64" || exact !== undefined)
    return bool(`(Math.abs(${exact ?? code}) > 0.0)`, value);
  // A nullable integer is truthy unless it is 0 or null (NONE, 0xffffffff). Subtracting 1 turns those into the two
  // largest u32 values, so one comparison excludes both.
  if (isNullable(type)) return bool(`(((${code} - 1) >>> 0) < ((${NONE} - 1) >>> 0))`, value);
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
  // While the expression is lowered, `addNullGuard` appends a test to `guards` for each `?.` after a nullable value.
  const value = valueOf({ ...frame, guards }, node.expression);
  const [first = asGuard("(true)"), ...others] = guards.map(asGuard);
  return { guard: others.reduce((all, next) => shortCircuit(all, "&&", next), first), value };
}

/** Adds a null guard for the `a` in `a?.b`, and returns `a` with a non-null type. */
export function addNullGuard(frame: Frame, node: Ast, owner: Value): Value {
  checkNullTest(frame, node.expression, owner);
  if (!isNullable(owner.type)) return owner;
  // `a` must be evaluated once, so `hold` saves it in a temporary and appends that to `assignments`.
  // The guard is then the comma expression `(held$1 = a, held$1 != null)`.
  const assignments: string[] = [];
  const held = hold(frame, node, owner, assignments);
  frame.guards!.push(sequence(assignments, isPresent(frame, held).code));
  return { ...held, type: withoutNull(held.type) };
}

/** `test ? a : b`. */
export function choose(frame: Frame, node: Ast, test: Value, a: Value, b: Value): Value {
  const type = commonType(frame, node, a.type, b.type);
  if (type === "u32" || type === "i32") return chooseInteger(frame, type, test, a, b);
  const code = ternaryCode(test, convert(frame, node, a, type), convert(frame, node, b, type));
  return { code, type, acts: anyActs(test, a, b) };
}

/** `test ? a : b` for integers, which needs both a 32-bit and an exact version because a branch may overflow. */
function chooseInteger(frame: Frame, type: string, test: Value, a: Value, b: Value): Value {
  // On overflow, a branch's `code` either clamps its exact value to the u32 range, or wraps to the low 32 bits.
  // The result clamps if one branch clamps and neither wraps. Otherwise `bitsOf` makes both branches wrap.
  const eitherClamps = [a, b].some((each) => each.isClamped);
  const neitherWraps = [a, b].every((each) => each.isClamped === true || each.exact === undefined);
  const isClamped = type === "u32" && eitherClamps && neitherWraps;
  const code = isClamped
    ? ternaryCode(test, a.code, b.code)
    : ternaryCode(test, bitsOf(a, type), bitsOf(b, type));
  const exact = ternaryCode(test, floatOf(frame, a), floatOf(frame, b));
  const rangeBounds = [...rangeOf(a), ...rangeOf(b)];
  const range: Range = [Math.min(...rangeBounds), Math.max(...rangeBounds)];
  // `whole` builds the Value of a whole number. It keeps `exact` only if the result may overflow its type.
  return whole(frame, { code, type, acts: anyActs(test, a, b), range, isClamped, exact });
}

function ternaryCode(test: Value, ifTrue: string, ifFalse: string): string {
  // In `x < (name ? a : b)`, asc would read `(name ?` as the start of a function type. `!!name` prevents that.
  const isBareName = /^[\w$]+$/.test(test.code);
  return `(${isBareName ? "!!" : ""}${test.code} ? ${ifTrue} : ${ifFalse})`;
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
      `${frame.file.source(node)} may be either ${shownType(a.type)} or ${shownType(b.type)}; write !!(…) to get a bool, or use the ?: operator`,
    );
  if (a.type === "bool" || b.type === "bool") failMixedTypes();
  if (isObjectLike(frame, a.type)) checkNullTest(frame, left, a);
  if (sign === "&&" && isObjectLike(frame, a.type)) {
    // An object is falsy only if it is null, so this is `a != null ? b : null`. An f64 or an i32 cannot hold null.
    if (b.type === "f64" || b.type === "i32") failMixedTypes();
    return choose(frame, node, isPresent(frame, a), b, NULL);
  }
  const assignments: string[] = [];
  const heldA = hold(frame, node, a, assignments);
  const test = truthOf(frame, left, heldA);
  // `a && b` is `a ? b : a`. `after` puts the assignments in front of that, in a comma expression.
  if (sign === "&&") return after(assignments, choose(frame, node, test, b, heldA));
  // `a || b` is `a ? a : b`, where a truthy `a` cannot be null.
  const nonNull = { ...heldA, type: withoutNull(heldA.type) };
  return after(assignments, choose(frame, node, test, nonNull, b));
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
  if (!isNullable(value.type)) return guard ? choose(frame, node, guard, value, fallback) : value;
  const assignments: string[] = [];
  const held = hold(frame, node, value, assignments);
  const nullTest = asGuard(sequence(assignments, isPresent(frame, held).code));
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

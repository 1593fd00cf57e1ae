/**
 * Translates ("lowers") the arithmetic, comparison and bitwise operators in a protocol's steps to code that is valid as
 * both TypeScript and AssemblyScript. Results match JavaScript, except that a bitwise operation on unsigned operands
 * stays unsigned.
 *
 * A lowered expression is a Value. An integer may overflow 32 bits, so its Value may carry two versions of the code.
 * For `a - b` with u32 operands:
 *
 *     type:  "u32"
 *     code:  "((a - b) >>> 0)"           computes the low 32 bits
 *     exact: "($toF64(a) - $toF64(b))"   computes JavaScript's result, as an f64
 *     range: [-(2^32 - 1), 2^32 - 1]     the bounds of that result
 *     acts:  false                       whether the code may have side effects
 *
 * In generated code, a name that starts or ends with `$` is a helper function.
 */
import { withoutNull } from "../vocabulary/shapes.js";
import { checkedNumber } from "./checks.js";
import { anyActs, checkNullTest, checkType, commonType, convert, fits, valueOf } from "./frame.js";
import type { Frame } from "./frame.js";
import type { Range, Value } from "./values.js";
import type { Ast } from "./syntax.js";
import { ANY, SMALL, bitsOf, constantOf, floatOf, fromFloat, isWithin } from "./whole.js";
import { limitsOf, literal, rangeOf, whole, wordOf } from "./whole.js";

const EQUALITY_OPERATORS = ["==", "!=", "===", "!=="];
const ORDER_OPERATORS = ["<", "<=", ">", ">="];
const ARITHMETIC_OPERATORS = ["+", "-", "*", "/", "%", "**"];
const BITWISE_OPERATORS = ["&", "|", "^", "<<", ">>", ">>>"];

/** The type in which these operands are combined. */
export function numberType(values: readonly Value[]): string {
  if (values.some(({ type }) => type === "f64")) return "f64";
  return values.some(({ type }) => type === "i32") ? "i32" : "u32";
}

/** Whether `code` is the exact value as a u32, with no sign, fraction or overflow. */
export const isUnsigned = ({ type, exact }: Value): boolean =>
  type !== "f64" && type !== "i32" && exact === undefined;

/** Lowers `left operator right`. */
export function compute(
  frame: Frame,
  node: Ast,
  operator: string,
  left: Value,
  right: Value,
): Value {
  if (EQUALITY_OPERATORS.includes(operator)) {
    const looseOperator = operator.slice(0, 2);
    return compare(frame, node, looseOperator, left, right);
  }
  // The node of `x++` has an operand instead of two sides.
  const a = checkedNumber(frame, node.left ?? node.operand, left);
  const b = checkedNumber(frame, node.right ?? node, right);
  if (ORDER_OPERATORS.includes(operator)) return compare(frame, node, operator, a, b);

  const isBitwise = BITWISE_OPERATORS.includes(operator);
  if (!isBitwise && !ARITHMETIC_OPERATORS.includes(operator)) frame.file.refuse(node);
  checkType(frame, node.left ?? node, a.type, "f64");
  checkType(frame, node.right ?? node, b.type, "f64");

  if (isBitwise) return bitwise(frame, operator, a, b);
  if (operator === "/") return divide(frame, a, b);
  if (operator === "%") return remainder(frame, a, b);
  if (operator === "**") return power(frame, a, b);
  return sumOrProduct(frame, operator, a, b);
}

/** Code for `a operator b` as an f64. `floatOf` gives the code of an operand's exact value. */
function floatCode(frame: Frame, operator: string, a: Value, b: Value): string {
  return `(${floatOf(frame, a)} ${operator} ${floatOf(frame, b)})`;
}

/** Code for `a operator b`, wrapped to an i32 or a u32. `bitsOf` gives an operand's low 32 bits in that type. */
function wrappedCode(type: string, operator: string, a: Value, b: Value): string {
  const wrap = type === "i32" ? "| 0" : ">>> 0";
  return `((${bitsOf(a, type)} ${operator} ${bitsOf(b, type)}) ${wrap})`;
}

/** Lowers `+`, `-` and `*`. */
function sumOrProduct(frame: Frame, operator: string, a: Value, b: Value): Value {
  const type = numberType([a, b]);
  const acts = anyActs(a, b);
  const exact = floatCode(frame, operator, a, b);
  if (type === "f64") return { code: exact, type, acts };

  const code =
    operator === "*" ? productCode(frame, type, a, b) : wrappedCode(type, operator, a, b);
  const range = resultRange(operator, rangeOf(a), rangeOf(b));
  // `whole` builds the Value of a whole number. It keeps `exact` only if the result may overflow its type.
  return whole(frame, { code, type, exact, acts, range });
}

/** Code for a product's low 32 bits. JavaScript's `*` loses them in a large one, so this normally calls a helper. */
function productCode(frame: Frame, type: string, a: Value, b: Value): string {
  const operands = `${bitsOf(a, type)}, ${bitsOf(b, type)}`;
  if (type === "i32") return `$mulSigned(${operands})`;
  // A top-level constant is faster without a call in its initialiser. Only functions have a return type (`result`).
  const isTopLevelConstant = frame.result === undefined;
  return isTopLevelConstant ? wrappedCode(type, "*", a, b) : `$mul32(${operands})`;
}

/** Interval arithmetic for `+`, `-` and `*`. */
function resultRange(operator: string, [aMin, aMax]: Range, [bMin, bMax]: Range): Range {
  if (operator === "+") return [aMin + bMin, aMax + bMax];
  if (operator === "-") return [aMin - bMax, aMax - bMin];

  // The operator is `*`. A zero product may be -0, and only an unbounded range, such as ANY, includes -0 and NaN.
  const min = aMin * bMin;
  const areConstants = aMin === aMax && bMin === bMax;
  if (areConstants && min !== 0) return [min, min];
  // A negative factor can give -0.
  if (aMin < 0 || bMin < 0) return ANY;
  const isUnbounded = Math.max(aMax, bMax) === Infinity;
  return [min, isUnbounded ? Infinity : aMax * bMax];
}

/** Keeps the operands, so that `Math.floor(a / b)` can become an integer division. */
function divide(frame: Frame, a: Value, b: Value): Value {
  return { code: floatCode(frame, "/", a, b), type: "f64", acts: anyActs(a, b), quotient: [a, b] };
}

/** Lowers `%`: as an integer remainder for unsigned operands, or for any integers if the file `wraps`; else as f64. */
function remainder(frame: Frame, a: Value, b: Value): Value {
  const type = numberType([a, b]);
  const acts = anyActs(a, b);
  const exact = `modulo$(${floatOf(frame, a)}, ${floatOf(frame, b)})`;
  if (type === "f64") return { code: exact, type, acts };

  const plainCode = wrappedCode(type, "%", a, b);
  // In a file that `wraps`, all integer arithmetic is plain 32-bit arithmetic, with no exact values.
  if (frame.file.wraps) return { code: plainCode, type, acts };

  const [dividendMin, dividendMax] = rangeOf(a);
  const [divisorMin, divisorMax] = rangeOf(b);
  // The result can be NaN if the divisor is 0 or an operand is unbounded. The sum is finite only if both maxima are.
  const areBounded = dividendMax + divisorMax < Infinity;
  const isNeverNaN = divisorMin >= 1 && areBounded;
  const max = isNeverNaN ? Math.min(dividendMax, divisorMax - 1) : Infinity;
  const range: Range = dividendMin < 0 ? ANY : [0, max];
  const areUnsigned = isUnsigned(a) && isUnsigned(b);
  // Other operands are divided as f64 values, and `fromFloat` derives the 32-bit code from that.
  if (!areUnsigned) return whole(frame, { ...fromFloat(exact, type, range), acts });

  // WebAssembly traps on a zero divisor, which `remainder$` guards against.
  const code = isNeverNaN ? plainCode : `remainder$(${a.code}, ${b.code})`;
  return whole(frame, { code, type, exact, range, acts });
}

/** Lowers `**` and `Math.pow`. */
export function power(frame: Frame, base: Value, exponent: Value): Value {
  const acts = anyActs(base, exponent);
  const exact = isUnsigned(exponent)
    ? `$power_f64(${floatOf(frame, base)}, ${exponent.code})`
    : `power$(${floatOf(frame, base)}, ${floatOf(frame, exponent)})`;
  if (numberType([base, exponent]) !== "u32") return { code: exact, type: "f64", acts };

  const folded = foldPower(constantOf(base), constantOf(exponent));
  if (folded !== undefined) return literal(folded);

  const range: Range = mayBeNegative(base) ? ANY : [0, Infinity];
  const clampsOnOverflow = true;
  return whole(frame, { ...fromFloat(exact, "u32", range, clampsOnOverflow), acts });
}

/** `base ** exponent`, if both are constants and the result is an integer in SMALL, the range 0 to 2^31 - 1. */
function foldPower(base: number | undefined, exponent: number | undefined): number | undefined {
  if (base === undefined || exponent === undefined) return undefined;
  const result = base ** exponent;
  return Number.isInteger(result) && isWithin([result, result], SMALL) ? result : undefined;
}

function mayBeNegative(value: Value): boolean {
  const [min] = rangeOf(value);
  return value.type === "f64" || min < 0;
}

function compare(frame: Frame, node: Ast, operator: string, a: Value, b: Value): Value {
  if (b.type === "null") checkNullTest(frame, node.left, a);
  const type = comparisonType(frame, node, a, b);
  // A nullable value may be compared with an f64 or an i32, although those cannot be null.
  const asOperand = (value: Value): Value =>
    type === "f64" || type === "i32" ? { ...value, type: withoutNull(value.type) } : value;
  const left = convert(frame, node.left, asOperand(a), type);
  const right = convert(frame, node.right, asOperand(b), type);
  return { code: `(${left} ${operator} ${right})`, type: "bool", acts: anyActs(a, b) };
}

/** The common type of both operands, or f64 if one of them may not fit that type. */
function comparisonType(frame: Frame, node: Ast, a: Value, b: Value): string {
  const areNumbers = fits(frame, a.type, "f64") && fits(frame, b.type, "f64");
  if (!areNumbers) return commonType(frame, node, a.type, b.type);

  // Nodes, links and enums are all stored as u32. `commonType` rejects a mix of them.
  const numeric = numberType([a, b]);
  const type = numeric === "u32" ? commonType(frame, node, a.type, b.type) : numeric;
  if (frame.file.wraps) return type;

  const mayOverflow = (value: Value): boolean =>
    value.exact !== undefined || !isWithin(rangeOf(value), limitsOf(type));
  return mayOverflow(a) || mayOverflow(b) ? "f64" : type;
}

/** A 32-bit result whose exact value is signed, even if `type` is u32. */
export function signedResult(frame: Frame, code: string, type: string, acts: boolean): Value {
  const exact = `(${bitsOf({ code, type }, "i32")} as f64)`;
  return whole(frame, { code, type, exact, range: limitsOf("i32"), acts });
}

function bitwise(frame: Frame, operator: string, a: Value, b: Value): Value {
  const acts = anyActs(a, b);
  const hasI32 = a.type === "i32" || b.type === "i32";
  const type = hasI32 && operator !== ">>>" ? "i32" : "u32";
  const code = type === "i32" ? wrappedCode(type, operator, a, b) : bitwiseU32Code(operator, a, b);

  // A mask without the sign bit bounds the result, whatever the other operand is: `x & 255` is at most 255.
  const masks = operator === "&" ? [a, b].filter(lacksSignBit) : [];
  if (masks.length > 0) {
    const bound = Math.min(...masks.map(rangeOf).map(([, max]) => max));
    return { code, type, acts, range: [0, Math.floor(bound)] };
  }
  if (type === "i32" || hasSignedResult(operator, a, b))
    return signedResult(frame, code, type, acts);

  if (resultLacksSignBit(operator, a, b)) return { code, type, acts, range: SMALL };
  return { code, type, acts };
}

/** Whether bit 31 of the value is known to be 0. */
function lacksSignBit(value: Value): boolean {
  return isWithin(rangeOf(value), SMALL);
}

/** Whether bit 31 of an unsigned bitwise result is known to be 0. */
function resultLacksSignBit(operator: string, a: Value, b: Value): boolean {
  if (operator === "<<") return false;
  if (lacksSignBit(a) && lacksSignBit(b)) return true;
  // A right shift by at least one bit clears it. Shift counts are taken modulo 32.
  const count = constantOf(b);
  return operator.startsWith(">>") && count !== undefined && (count & 31) > 0;
}

/** Code for a bitwise operation as a u32. `wordOf` gives a value's low 32 bits as a u32. */
function bitwiseU32Code(operator: string, a: Value, b: Value): string {
  const extendsSign = operator === ">>" && mayBeNegative(a);
  if (extendsSign) return wordOf({ code: wrappedCode("i32", operator, a, b), type: "i32" });
  if (operator.startsWith(">>")) return `(${wordOf(a)} >>> ${wordOf(b)})`;
  return wrappedCode("u32", operator, a, b);
}

/** Whether the top bit of a bitwise result counts as a sign. */
function hasSignedResult(operator: string, a: Value, b: Value): boolean {
  switch (operator) {
    case "&":
      return mayBeNegative(a) && mayBeNegative(b);
    case "|":
      // `x | 0` is the idiom for converting to a signed integer.
      return mayBeNegative(a) || mayBeNegative(b) || constantOf(b) === 0;
    case "^":
      return mayBeNegative(a) || mayBeNegative(b);
    case "<<":
    case ">>":
      return mayBeNegative(a);
    default:
      return false;
  }
}

/** Lowers `-x`, `+x` and `~x`. */
export function unary(frame: Frame, node: Ast): Value {
  const { sign: operator, operand } = node;
  if (!["-", "+", "~"].includes(operator)) frame.file.refuse(node);
  const value = checkedNumber(frame, operand, valueOf(frame, operand));
  if (operator === "+") return numberOf(frame, operand, value);
  checkType(frame, operand, value.type, "f64");
  return operator === "~" ? complement(frame, value) : negate(frame, value);
}

function complement(frame: Frame, value: Value): Value {
  const acts = anyActs(value);
  if (value.type === "i32") return { code: `(~${value.code} | 0)`, type: "i32", acts };
  return signedResult(frame, `(~${wordOf(value)} >>> 0)`, "u32", acts);
}

function negate(frame: Frame, value: Value): Value {
  const acts = anyActs(value);
  const exact = `(-${floatOf(frame, value)})`;
  if (value.type === "f64") return { code: exact, type: "f64", acts };

  // Negating 0 gives -0, which only an unbounded range includes.
  const constant = constantOf(value);
  const range: Range = constant === undefined || constant === 0 ? ANY : [-constant, -constant];
  return whole(frame, { code: `(-${bitsOf(value, "i32")} | 0)`, type: "i32", exact, range, acts });
}

/** Lowers `Number(x)`. */
export function numberOf(frame: Frame, node: Ast, value: Value): Value {
  const acts = anyActs(value);
  if (value.type === "bool")
    return { code: `((!!${value.code} ? 1 : 0) as u32)`, type: "u32", range: [0, 1], acts };
  checkType(frame, node, value.type, "f64");
  // The result is a new value, so drop `local`, which links a value to the variable that it was read from.
  const { local: _local, ...rest } = checkedNumber(frame, node, value);
  return { ...rest, type: numberType([value]), range: rangeOf(value) };
}

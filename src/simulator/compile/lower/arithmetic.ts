/** Operators on numbers. They give the values of JavaScript, except that the bits of numbers without a sign have none. */
import { withoutNull } from "../vocabulary/shapes.js";
import { checkedNumber } from "./checks.js";
import { anyActs, checkNullTest, checkType, commonType, convert, fits, valueOf } from "./frame.js";
import type { Frame } from "./frame.js";
import type { Value } from "./values.js";
import type { Ast } from "./syntax.js";
import { ANY, SMALL, bitsOf, constantOf, floatOf, fromFloat, isWithin } from "./whole.js";
import { limitsOf, literal, rangeOf, whole, wordOf } from "./whole.js";
import type { Range } from "./values.js";

/** The type in which numbers are computed together. */
export function numberType(values: readonly Value[]): string {
  return ["f64", "i32"].find((type) => values.some((value) => value.type === type)) ?? "u32";
}

/** true: its code is its value, as a u32. */
export const isUnsigned = ({ type, exact }: Value): boolean =>
  type !== "f64" && type !== "i32" && exact === undefined;

/** `a sign b`. */
export function compute(frame: Frame, node: Ast, sign: string, left: Value, right: Value): Value {
  if (/^[=!]==?$/.test(sign)) return compare(frame, node, sign.slice(0, 2), left, right);
  const a = checkedNumber(frame, node.left ?? node.operand, left);
  const b = checkedNumber(frame, node.right ?? node, right);
  if (/^[<>]=?$/.test(sign)) return compare(frame, node, sign, a, b);
  if (!/^([-+*/%&|^]|\*\*|<<|>>>?)$/.test(sign)) frame.file.refuse(node);
  checkType(frame, node.left ?? node, a.type, "f64");
  checkType(frame, node.right ?? node, b.type, "f64");
  const type = numberType([a, b]);
  const acts = anyActs(a, b);
  const exact = `(${floatOf(frame, a)} ${sign} ${floatOf(frame, b)})`;
  if (sign === "/") return { code: exact, type: "f64", acts, quotient: [a, b] };
  if (sign === "**") return power(frame, a, b);
  if (sign === "%") return remainder(frame, a, b);
  if (!"+-*".includes(sign)) return bitwise(frame, sign, a, b);
  if (type === "f64") return { code: exact, type, acts };
  const x = bitsOf(a, type);
  const y = bitsOf(b, type);
  const isCall = sign === "*" && (frame.result !== undefined || type === "i32");
  const code = isCall
    ? `$${type === "i32" ? "mulSigned" : "mul32"}(${x}, ${y})`
    : `((${x} ${sign} ${y}) ${type === "i32" ? "|" : ">>>"} 0)`;
  return whole(frame, { code, type, exact, acts, range: rangeAfter(sign, rangeOf(a), rangeOf(b)) });
}

function rangeAfter(sign: string, [a, b]: Range, [c, d]: Range): Range {
  if (sign === "+") return [a + c, b + d];
  if (sign === "-") return [a - d, b - c];
  if (a === b && c === d && a * c !== 0) return [a * c, a * c];
  return a < 0 || c < 0 ? ANY : [a * c, Math.max(b, d) === Infinity ? Infinity : b * d];
}

function compare(frame: Frame, node: Ast, sign: string, a: Value, b: Value): Value {
  const isNumber = [a, b].every((each) => fits(frame, each.type, "f64"));
  if (b.type === "null") checkNullTest(frame, node.left, a);
  const shared = numberType([a, b]);
  const type = isNumber && shared !== "u32" ? shared : commonType(frame, node, a.type, b.type);
  const isOutside = (each: Value): boolean =>
    each.exact !== undefined || !isWithin(rangeOf(each), limitsOf(type));
  const wanted = isNumber && !frame.file.wraps && [a, b].some(isOutside) ? "f64" : type;
  // A null may be compared with a number that has a sign: it equals none.
  const plain = (each: Value): Value =>
    wanted === "f64" || wanted === "i32" ? { ...each, type: withoutNull(each.type) } : each;
  const x = convert(frame, node.left, plain(a), wanted);
  const y = convert(frame, node.right, plain(b), wanted);
  return { code: `(${x} ${sign} ${y})`, type: "bool", acts: anyActs(a, b) };
}

function remainder(frame: Frame, a: Value, b: Value): Value {
  const type = numberType([a, b]);
  const acts = anyActs(a, b);
  const exact = `modulo$(${floatOf(frame, a)}, ${floatOf(frame, b)})`;
  if (type === "f64") return { code: exact, type, acts };
  const plain = `((${bitsOf(a, type)} % ${bitsOf(b, type)}) ${type === "i32" ? "|" : ">>>"} 0)`;
  if (frame.file.wraps) return { code: plain, type, acts };
  const [least, most] = rangeOf(a);
  const [low, high] = rangeOf(b);
  const isFinite = low >= 1 && most + high < Infinity;
  const range: Range = least < 0 ? ANY : [0, isFinite ? Math.min(most, high - 1) : Infinity];
  if (![a, b].every(isUnsigned)) return whole(frame, { ...fromFloat(exact, type, range), acts });
  const code = isFinite ? plain : `remainder$(${a.code}, ${b.code})`;
  return whole(frame, { code, type, exact, range, acts });
}

export function power(frame: Frame, a: Value, b: Value): Value {
  const base = floatOf(frame, a);
  const acts = anyActs(a, b);
  const exact = isUnsigned(b)
    ? `$power_f64(${base}, ${b.code})`
    : `power$(${base}, ${floatOf(frame, b)})`;
  if (numberType([a, b]) !== "u32") return { code: exact, type: "f64", acts };
  const known = (constantOf(a) ?? NaN) ** (constantOf(b) ?? NaN);
  if (
    !acts &&
    Number.isInteger(known) &&
    constantOf(a) !== undefined &&
    isWithin([known, known], SMALL)
  )
    return literal(known);
  const range: Range = [rangeOf(a)[0] < 0 ? -Infinity : 0, Infinity];
  return whole(frame, { ...fromFloat(exact, "u32", range, true), acts });
}

/** A word whose value has a sign, in a type that may have none. */
export function signed(frame: Frame, code: string, type: string, acts: boolean): Value {
  const exact = `(${bitsOf({ code, type }, "i32")} as f64)`;
  return whole(frame, { code, type, exact, range: limitsOf("i32"), acts });
}

function bitwise(frame: Frame, sign: string, a: Value, b: Value): Value {
  const acts = anyActs(a, b);
  const first = rangeOf(a);
  const second = rangeOf(b);
  const hasSign = (each: Value): boolean => each.type === "f64" || rangeOf(each)[0] < 0;
  const type = sign !== ">>>" && [a, b].some((each) => each.type === "i32") ? "i32" : "u32";
  const isSigned =
    type === "i32" ||
    (sign === "&" ? hasSign(a) && hasSign(b) : sign !== ">>>" && hasSign(a)) ||
    (sign === "|" && constantOf(b) === 0) ||
    ("|^".includes(sign) && hasSign(b));
  const asSigned = `((${bitsOf(a, "i32")} ${sign} ${bitsOf(b, "i32")}) | 0)`;
  const code =
    type === "i32"
      ? asSigned
      : sign === ">>" && isSigned
        ? wordOf({ code: asSigned, type: "i32" })
        : sign.startsWith(">>")
          ? `(${wordOf(a)} >>> ${wordOf(b)})`
          : `((${wordOf(a)} ${sign} ${wordOf(b)}) >>> 0)`;
  const small = [first, second].filter((each) => isWithin(each, SMALL));
  if (sign === "&" && small.length > 0)
    return { code, type, acts, range: [0, Math.floor(Math.min(...small.map(([, most]) => most)))] };
  if (isSigned) return signed(frame, code, type, acts);
  const isShortened = sign.startsWith(">>") && ((constantOf(b) ?? 0) & 31) > 0;
  const isSmall = isShortened || (sign !== "<<" && small.length === 2);
  return { code, type, acts, ...(isSmall && { range: SMALL }) };
}

/** `-x`, `+x` and `~x`. */
export function unary(frame: Frame, node: Ast): Value {
  const { sign } = node;
  if (!"-+~".includes(sign)) frame.file.refuse(node);
  const value = checkedNumber(frame, node.operand, valueOf(frame, node.operand));
  if (sign === "+") return numberOf(frame, node.operand, value);
  checkType(frame, node.operand, value.type, "f64");
  const acts = anyActs(value);
  if (sign === "~") {
    return value.type === "i32"
      ? { code: `(~${value.code} | 0)`, type: "i32", acts }
      : signed(frame, `(~${wordOf(value)} >>> 0)`, "u32", acts);
  }
  const exact = `(-${floatOf(frame, value)})`;
  const known = constantOf(value);
  if (value.type === "f64") return { code: exact, type: "f64", acts };
  const range: Range = known === undefined || known === 0 ? ANY : [-known, -known];
  return whole(frame, { code: `(-${bitsOf(value, "i32")} | 0)`, type: "i32", exact, range, acts });
}

/** `Number(x)`. */
export function numberOf(frame: Frame, node: Ast, value: Value): Value {
  const acts = anyActs(value);
  if (value.type === "bool")
    return { code: `((!!${value.code} ? 1 : 0) as u32)`, type: "u32", range: [0, 1], acts };
  checkType(frame, node, value.type, "f64");
  const { local: _local, ...rest } = checkedNumber(frame, node, value);
  return { ...rest, type: numberType([value]), range: rangeOf(value) };
}

/**
 * The frame (scopes, variables and errors) in which a protocol's steps are lowered to portable code (see lower.ts),
 * and the rules for type compatibility and conversion. Types are strings, and a trailing `?` marks a nullable type.
 * "Checked steps" are steps that are lowered with the runtime checks of checks.ts. This file adds some of those checks,
 * and records what lowering learns about the variables that have no declared type.
 *
 * A `Value` is a lowered expression: its `code`, its `type`, and whether it has side effects (`acts`). An integer that
 * may not fit its type has two forms. For u32s a = 1 and b = 2, the `code` of `a - b` computes the low 32 bits,
 * 0xffffffff, and its `exact` code computes -1 as an f64.
 */
import { NONE, withoutNull, type Shape, type Vocabulary } from "../vocabulary/shapes.js";
import { forTypes } from "./advice.js";
import { checkedNumber, placeCode, withWarning } from "./checks.js";
import { StepError, type StepFile } from "./source.js";
import type { Ast } from "./syntax.js";
import type { Guess, Guesses, Local, Value } from "./values.js";
import { bitsOf, constantOf, floatOf, isWithin, limitsOf, literal, rangeOf } from "./whole.js";

export interface Frame {
  readonly file: StepFile;
  /** The names and types that the protocol's model gives to its steps. */
  readonly words: Vocabulary;
  readonly scopes: Map<string, Local>[];
  /** Generated helper functions to append to the lowered file, by name. */
  readonly functions: Map<string, string>;
  /** Whether to emit the runtime checks of checks.ts. */
  readonly checksIndexes: boolean;
  /** The return type of the function that is being lowered; undefined outside functions. */
  result: string | undefined;
  /** Lowers the operand of a `return`. By default it is converted to `result`. */
  readonly returned?: ((frame: Frame, node: Ast) => string) | undefined;
  /** The types of the temporary variables that order.ts has added to this function. */
  readonly held?: string[] | undefined;
  /** The current output line. Absent for generated code that is appended to the file. */
  readonly cursor?: { line: number } | undefined;
  /** The target of the assignment, or the method such as `list.push`, that is being lowered. */
  readonly changed?: Ast;
  /** Collects the null checks of an optional chain such as `a?.b`. */
  readonly guards?: string[];
  /** Whether constants are replaced by their values. */
  readonly inlines?: boolean;
  /** The types inferred so far for variables. Lowering is repeated until they stop changing. */
  readonly guesses: Guesses;
  readonly errors: StepError[];
  /** Lowers an expression. Passed in the frame because expression and call lowering are mutually recursive. */
  readonly lower: (frame: Frame, node: Ast) => Value;
}

export const valueOf = (frame: Frame, node: Ast): Value => frame.lower(frame, node);
export const isAtTopLevel = (frame: Frame): boolean => frame.result === undefined;
export const shownType = (type: string): string => type.replace(/\?$/, " | null");
/** Whether any of the values may have side effects. */
export const anyActs = (...values: readonly Value[]): boolean => values.some(({ acts }) => acts);

/** Runs `lower`. A StepError is recorded and returned, so that lowering can continue and find further errors. */
export function resultOrError<T>({ errors }: Frame, lower: () => T): T | StepError {
  try {
    return lower();
  } catch (error) {
    if (!(error instanceof StepError)) throw error;
    errors.push(error);
    return error;
  }
}

/**
 * Like `resultOrError`.
 * @returns undefined after an error
 */
export function attempt<T>(frame: Frame, lower: () => T): T | undefined {
  const result = resultOrError(frame, lower);
  return result instanceof StepError ? undefined : result;
}

/** Lowers every item of a list, continuing after an error so that all errors are reported. */
export function lowerEach<A, B>(
  frame: Frame,
  list: readonly A[],
  lower: (each: A, index: number) => B,
): B[] {
  const results = list.map((each, index) => resultOrError(frame, () => lower(each, index)));
  const error = results.find((each) => each instanceof StepError);
  if (error !== undefined) throw error;
  return results as B[];
}
export const valuesOf = (frame: Frame, nodes: readonly Ast[]): Value[] =>
  lowerEach(frame, nodes, (node) => valueOf(frame, node));

/**
 * Updates a guess: what has been inferred so far about a variable without a declared type. Any change increments the
 * version, which causes another lowering pass.
 */
export function learn({ guesses }: Frame, guess: Guess, changes: Partial<Guess>): void {
  if (Object.entries(changes).some(([key, each]) => guess[key as keyof Guess] !== each))
    guesses.version++;
  Object.assign(guess, changes);
}

/**
 * Marks the variables whose `exact` form `code` reads, so that they keep more than their low 32 bits. Call it for code
 * that will be emitted. Such a read appears as the placeholder `§id§`, where `id` identifies the variable's guess.
 */
export function demand(frame: Frame, code: string): void {
  for (const [, id] of code.matchAll(/\u00a7(\d+)\u00a7/g))
    learn(frame, frame.guesses.all[Number(id)]!, { isRead: true });
}

/** A frame for the top level of `file`, which need not be the current file. */
export function topOf(frame: Frame, file: StepFile): Frame {
  const words = file.words ?? frame.words;
  return {
    ...frame,
    file,
    words,
    scopes: [],
    result: undefined,
    returned: undefined,
    held: undefined,
    cursor: undefined,
  };
}

/** An enumeration `E` has a second type in the vocabulary, `typeof E`, whose members are its values. */
export function isEnumeration({ words }: Frame, type: string): boolean {
  return Object.hasOwn(words.shapes, `typeof ${withoutNull(type)}`);
}

/** The description of a type of the vocabulary, such as a node, a list or an enum; undefined for numbers and bool. */
export function shapeOf({ words }: Frame, type: string): Shape | undefined {
  return Object.hasOwn(words.shapes, withoutNull(type))
    ? words.shapes[withoutNull(type)]
    : undefined;
}

/**
 * Whether `given` is assignable to `wanted`. Null safety is left to tsc, which narrows types by
 * control flow.
 */
export function fits(frame: Frame, given: string, wanted: string): boolean {
  if (given === "null") return wanted.endsWith("?");
  const from = withoutNull(given);
  const to = withoutNull(wanted);
  const shape = shapeOf(frame, given);
  const isNamespace = shape?.isScope === true; // such as the `node.send` of `node.send.ping()`
  if (from === "void" || isNamespace) return false;
  if (from === to) return true;
  if (from === "u32") return to === "f64" || to === "i32";
  if (from === "i32") return to === "f64";
  if (from === "f64" || from === "bool") return false;
  // Any other type, such as Node or an enum, fits wherever its base type does. The root base type is u32.
  return fits(frame, shape?.base ?? "u32", to);
}

/** Code for null in this type: 0 for an address, otherwise 0xffffffff. */
export function nullOf(frame: Frame, type: string): string {
  return shapeOf(frame, type)?.isAddress === true ? "(0 as u32)" : NONE;
}

/**
 * In checked steps, adds a null check. Messages are exempt, because writing to a null message is allowed.
 * @param isWrite whether a member of the value is being assigned. The check then also applies to `x!` (`wasNullable`).
 */
function withNullCheck(frame: Frame, node: Ast, value: Value, isWrite = false): Value {
  const mayBeNull = value.type.endsWith("?") || (isWrite && value.wasNullable === true);
  if (!frame.checksIndexes || !mayBeNull || fits(frame, value.type, "Message")) return value;
  const code = `check$present(${value.code}, ${nullOf(frame, value.type)}, ${placeCode(frame, node)}, ${isWrite})`;
  return { code, type: withoutNull(value.type), acts: anyActs(value) };
}

/** Whether `node` is the assignment target or a prefix of it, as `a.b` is in `a.b[i].c = 1`. */
export function isChanged({ changed }: Frame, node: Ast): boolean {
  let part = changed;
  while (part !== undefined && part !== node) part = part.expression;
  return part !== undefined;
}

/** In checked steps, adds runtime checks to the "owner" of an access: the `a` in `a.b` or `a[i]`. */
export function checkedOwner(frame: Frame, access: Ast, given: Value): Value {
  if (!frame.checksIndexes) return given;
  const { local, type } = given;
  const node = access.expression;
  const isOptionalAccess = access.isNullable; // `a?.b` needs no null check
  let owner = isOptionalAccess
    ? given
    : withNullCheck(frame, node, given, isChanged(frame, access));
  const withCode = (code: string): Value => ({ code, type: owner.type, acts: anyActs(owner) });
  // A variable that refers to a list entry goes stale if the entry moves, as in a sort. To detect that, the generated
  // variable `NAME$$since` records when NAME was set. It is out of reach in a callback that captures NAME (`isOuter`).
  if (local?.isReference === true && local.isOuter !== true)
    owner = withCode(withWarning(frame, node, "unmoved", owner.code, `${given.code}$$since`));
  // Warn if a handler changes the state of a node other than its own.
  if (isChanged(frame, access) && fits(frame, type, "Node"))
    owner = withCode(withWarning(frame, frame.changed!, "changed", owner.code));
  return owner;
}

/** @throws StepError unless the value fits the type */
export function checkType(frame: Frame, node: Ast, type: string, wanted: string): void {
  if (fits(frame, type, wanted)) return;
  const advice =
    type === "f64" && ["u32", "i32"].includes(wanted) && frame.file.usesNumber(node)
      ? `the type \`number\` means f64: declare a whole number as ${wanted}, or use Math.floor`
      : forTypes(type, withoutNull(wanted), isEnumeration(frame, wanted));
  const text = `${frame.file.source(node)} is ${shownType(type)}, must be ${shownType(wanted)}`;
  frame.file.fail(node, advice === undefined ? text : `${text}; ${advice}`);
}

/**
 * Rejects a null test of a value that JavaScript could leave `undefined`: a list entry, or a variable without an
 * initialiser. Steps have no `undefined`, so the test would never find the value missing.
 */
export function checkNullTest({ file }: Frame, node: Ast, { type, isEntry, local }: Value): void {
  if (type.endsWith("?")) return;
  const neverNull = `${file.source(node)} is never null`;
  const isListEntry = (isEntry ?? local?.isEntry) === true;
  if (isListEntry)
    file.fail(node, `${neverNull}, even if the index is out of range; test the length of the list`);
  const hasNoInitialiser = local?.guess?.mayLack === true;
  if (hasNoInitialiser) file.fail(node, `${neverNull}; initialise it to null`);
}

/**
 * Code for an integer that is stored as a u32. That is its plain `code`, unless the steps are checked and the integer
 * may be negative, as `a - b` may be. Then the code also computes the `exact` value, and warns if that is negative.
 */
function unsignedCode(frame: Frame, node: Ast, value: Value): string {
  const { code, exact, acts } = value;
  if (exact === undefined) return code;
  const [min] = rangeOf(value);
  if (min >= 0 || isAtTopLevel(frame)) return code;
  // Only checked steps emit `exact`, but unchecked steps demand it too, so that both infer the same variable types.
  demand(frame, exact);
  if (!frame.checksIndexes) return code;

  const exactWithWarning = withWarning(frame, node, "unsigned", exact);
  const hasSideEffects = acts === true;
  if (!hasSideEffects) return `(${exactWithWarning}, ${code})`;
  // Side effects must run only once, so the u32 is computed from the f64 that the check returns: `$floor_f64` clamps
  // it to the u32 range, and `word$` takes its low 32 bits. Beyond 2^53 an f64 loses those bits, so no check is made.
  if (value.isClamped === true) return `$floor_f64(${exactWithWarning})`;
  const isExactInF64 = isWithin(rangeOf(value), [-(2 ** 53), 2 ** 53]);
  return isExactInF64 ? `word$(${exactWithWarning})` : code;
}

/** Code that converts a value to the type `wanted`. */
export function convert(frame: Frame, node: Ast, value: Value, wanted: string): string {
  const { code, type } = value;
  const floatConstant = type === "f64" && wanted !== "f64" ? constantOf(value) : undefined;
  // A float constant with an integer value, such as 1e3, is accepted as an integer.
  if (Number.isInteger(floatConstant) && isWithin(value.range!, limitsOf("u32")))
    return convert(frame, node, literal(floatConstant!), wanted);
  // An i32 is accepted as a u32 if its minimum is not negative.
  if (type === "i32" && withoutNull(wanted) === "u32" && rangeOf(value)[0] >= 0)
    return bitsOf(value, "u32");
  checkType(frame, node, type, wanted);
  if (type === "null") return nullOf(frame, wanted);
  const acceptsNull = wanted.endsWith("?");
  const wantsModelType = shapeOf(frame, wanted) !== undefined;
  if (wantsModelType && !acceptsNull) return withNullCheck(frame, node, { code, type }).code;
  // Checked steps warn of a null that is used as a number.
  const number = acceptsNull ? value : checkedNumber(frame, node, value);
  if (wanted === "f64") return floatOf(frame, number);
  if (wanted === "i32") return bitsOf(number, wanted);
  return withoutNull(wanted) === "u32" ? unsignedCode(frame, node, number) : code;
}

/** Code for an index. A negative index wraps to a u32 that is out of range for every list. */
export function indexCode(frame: Frame, node: Ast, value: Value): string {
  if (value.type === "i32") return bitsOf(value, "u32");
  return value.type === "u32" ? value.code : convert(frame, node, value, "u32");
}

/** Lowers an expression and converts it to the type `wanted`. */
export function codeAs(frame: Frame, node: Ast, wanted: string): string {
  return convert(frame, node, valueOf(frame, node), wanted);
}

/** Whichever of the two types the other is assignable to; undefined if there is none. */
function widerType(frame: Frame, a: string, b: string): string | undefined {
  if (fits(frame, a, b)) return b;
  return fits(frame, b, a) ? a : undefined;
}

/** The narrowest type to which both `a` and `b` are assignable. */
export function commonType(frame: Frame, node: Ast, a: string, b: string): string {
  const other = a === "null" ? b : a;
  const otherCanHoldNull = !["f64", "bool", "i32", "null"].includes(other);
  if ((a === "null" || b === "null") && otherCanHoldNull) {
    return `${withoutNull(other)}?`;
  }
  const type = widerType(frame, a, b);
  const isNullable = [a, b].some((each) => each.endsWith("?") || each === "null");
  const eitherCannotBeNull = [a, b].some((each) => each === "f64" || each === "i32");
  if (type === undefined || (isNullable && eitherCannotBeNull)) {
    const advice =
      isNullable && eitherCannotBeNull ? "; use a sentinel value, such as -1 or Infinity" : "";
    frame.file.fail(node, `${shownType(a)} and ${shownType(b)} are incompatible${advice}`);
  }
  return isNullable ? `${withoutNull(type)}?` : type;
}

/**
 * Lowers variables and infers their types. A variable without a declared type must hold every value
 * assigned to it, including later ones, so a function is lowered repeatedly until the inferred
 * types stop changing. What is inferred about a variable is kept in its `Guess` (values.ts).
 *
 * An integer variable is normally a u32 or i32. If an assigned value may not fit, its guess says how it is cut down:
 * - `wraps`: to its low 32 bits, as for `a * b`. If some code needs the exact value, the variable becomes "wide": it is
 *   stored as an f64, and a second variable, `NAME$$word`, holds the low 32 bits.
 * - `clamps`: to the nearest u32. Such a variable is always wide.
 *
 * A file can also declare that all its integer arithmetic is modulo 2^32 (`file.wraps`). Then no variable is wide.
 */
import { portableType, withoutNull } from "../vocabulary/shapes.js";
import {
  commonType,
  convert,
  demand,
  fits,
  learn,
  resultOrError,
  shapeOf,
  valueOf,
} from "./frame.js";
import type { Frame } from "./frame.js";
import { NULL, type Guess, type Local, type Value } from "./values.js";
import { hold, sequence, zeroOf } from "./order.js";
import { StepError } from "./source.js";
import { contains, type Ast } from "./syntax.js";
import { bitsOf, floatOf, fromFloat, limitsOf, rangeOf, wordOf } from "./whole.js";
import type { Range } from "./values.js";

/**
 * The assumed limit on how far a step counts with `++`. Upper bounds are rounded up to a multiple of it, so that
 * inference converges quickly.
 */
const INCREMENTS_MAX = 2 ** 29;

/** @param isFixed whether the variable is never reassigned */
export function newLocal(type: string, isFixed: boolean): Local {
  return { type, isFixed, rows: new Map() };
}

/** A placeholder for a variable whose declaration has an error, to avoid follow-on errors. */
export function failedLocal(error: StepError): Local {
  return { ...newLocal("", false), error };
}

export function guessOf({ guesses }: Frame, node: Ast): Guess {
  return guesses.of.getOrInsertComputed(node, () => {
    const guess = { id: guesses.all.length, most: 0 };
    guesses.all.push(guess);
    return guess;
  });
}

/** Repeats `lower` until the inferred types stop changing. Only the errors of the last pass are kept. */
export function lowerUntilStable(frame: Frame, lower: () => string): string {
  const earlierErrorCount = frame.errors.length;
  for (;;) {
    const { version } = frame.guesses;
    const text = lower();
    // Where `text` needs a variable's exact value but only its low bits are stored, it has a placeholder. `demand`
    // finds these and marks their guesses. Like any change to a guess, that increments the version.
    demand(frame, text);
    if (frame.guesses.version === version) return text;
    frame.errors.length = earlierErrorCount;
  }
}

const isInteger = (type = ""): boolean => type === "u32" || type === "i32";

/** Whether an integer variable must be stored as an f64, because it may overflow 32 bits. */
function isWide({ type, clamps, wraps, isRead }: Guess): boolean {
  // A value that wraps still has the right low bits, so it matters only if some code reads the exact value (`isRead`).
  const needsExactValue = wraps === true && isRead === true;
  return isInteger(type) && (clamps === true || needsExactValue);
}

/** Whether a second variable tracks the low 32 bits. Hashes need them, and an f64 loses them in a large product. */
const tracksLowBits = (guess: Guess): boolean => isWide(guess) && guess.wraps === true;

const hasSideEffects = (value: Value): boolean => value.acts === true;

/** Code for the low 32 bits of a value just assigned to `name`. */
function lowBits(name: string, value: Value): string {
  // A value with side effects must not be evaluated again, so its bits are taken from the variable.
  return hasSideEffects(value) ? `word$(${name})` : wordOf(value);
}

/** Code that assigns to a variable without a declared type. `isIncrement` is true for `++`. */
export function assignmentCode(
  frame: Frame,
  node: Ast,
  { name, guess }: { name: string; guess: Guess },
  value: Value,
  isIncrement = false,
): string {
  const code = `${name} = ${widenAndStore(frame, node, guess, value, isIncrement)}`;
  if (!tracksLowBits(guess)) return code;
  const lowCode = lowBits(name, value);
  if (hasSideEffects(value)) return sequence([code], `${name}$$word = ${lowCode}`);
  // The value may read the variable itself, so `hold` saves its low bits in a temporary before the assignment:
  // `(temporary = LOW_BITS, x = VALUE, x$$word = temporary)`.
  const saveLow: string[] = [];
  const savedLow = hold(frame, node, { code: lowCode, type: "u32" }, saveLow);
  return sequence([...saveLow, code], `${name}$$word = ${savedLow.code}`);
}

/**
 * The Value of a named variable. Its low 32 bits come from `NAME$$word`, if the variable has one. The exception is a
 * variable that a callback captures (`isOuter`), because the callback receives only `NAME`.
 */
export function readLocal(frame: Frame, name: string, local: Local): Value {
  const value = { ...read(frame, name, local), local };
  if (local.guess === undefined || !tracksLowBits(local.guess) || local.isOuter === true)
    return value;
  return { ...value, code: bitsOf({ code: `${name}$$word`, type: "u32" }, local.type) };
}

export function storedType({ type, guess }: Pick<Local, "type" | "guess">): string {
  return guess !== undefined && isWide(guess) ? "f64" : portableType(type);
}

/** The type that covers both the guess and `given`. A non-number without an initialiser (`mayLack`) is nullable. */
function widenType(frame: Frame, node: Ast, { type, mayLack }: Guess, given: string): string {
  const both = type === undefined || type === given ? given : commonType(frame, node, type, given);
  return mayLack === true && shapeOf(frame, both) ? `${withoutNull(both)}?` : both;
}

/**
 * Extends a variable's inferred type and range to include an assigned value. Each `learn` updates the guess, and causes
 * another pass if that changes it.
 * @returns code for the value, converted to the variable's storage type
 */
export function widenAndStore(
  frame: Frame,
  node: Ast,
  guess: Guess,
  value: Value,
  isIncrement = false,
): string {
  // `let x = null` gets its type from a later assignment. `isTried` records that there is one, even if it fails below.
  if (guess.type === "null" && value.type !== "null") learn(frame, guess, { isTried: true });
  const type = widenType(frame, node, guess, value.type);
  learn(frame, guess, { type });
  if (type === "null") return "";
  if (!isInteger(type) || frame.file.wraps) return convert(frame, node, value, type);
  learnRange(frame, guess, value, isIncrement);
  const [, typeMax] = limitsOf(type);
  if (upperBoundOf(guess) > typeMax) learn(frame, guess, { wraps: true });
  return isWide(guess) ? floatOf(frame, value) : bitsOf(value, type);
}

/** Records the sign of an assigned integer, and either how it may overflow or its upper bound. */
function learnRange(frame: Frame, guess: Guess, value: Value, isIncrement: boolean): void {
  const mayOverflow = value.exact !== undefined;
  const [least, most] = rangeOf(value);
  if (least < 0) learn(frame, guess, { isNegative: true });
  if (isIncrement) learn(frame, guess, { counts: true });
  else if (value.isClamped === true) learn(frame, guess, { clamps: true });
  else if (mayOverflow) learn(frame, guess, { wraps: true });
  else learn(frame, guess, { most: Math.max(guess.most, roundedUpBound(most)) });
}

/** Rounds an inclusive upper bound up to just below a multiple of INCREMENTS_MAX. */
const roundedUpBound = (most: number): number =>
  Math.ceil((most + 1) / INCREMENTS_MAX) * INCREMENTS_MAX - 1;

/** The bound on the assigned values, plus room for increments with `++`. */
const upperBoundOf = ({ most, counts: isIncremented }: Guess): number =>
  most + (isIncremented === true ? INCREMENTS_MAX : 0);

/**
 * Turns `code`, which reads a variable or calls a function, into a Value. An inferred integer also gets its range and,
 * if it may overflow, code for its `exact` value.
 */
export function read(
  frame: Frame,
  code: string,
  local: Pick<Local, "type" | "guess" | "range">,
): Value {
  const { type, guess } = local;
  if (guess === undefined || !isInteger(type) || frame.file.wraps) return { code, type };
  const { wraps = false, clamps = false, isNegative } = guess;
  // An integer that cannot overflow is already exact.
  if (!wraps && !clamps)
    return { code, type, range: local.range ?? [limitsOf(type)[0], upperBoundOf(guess)] };
  const range: Range = local.range ?? [isNegative === true ? -Infinity : 0, Infinity];
  const isClamped = !wraps && type === "u32";
  // A wide integer is stored as an f64, so `code` is its exact value.
  if (isWide(guess)) return fromFloat(code, type, range, isClamped);
  // Otherwise only the low bits are stored, and `exact` is the placeholder `§id§`. If that reaches the output, `demand`
  // widens the variable for the next pass.
  return { code, type, range, exact: `\u00a7${guess.id}\u00a7` };
}

/**
 * Adds a variable to the innermost scope.
 * @returns its declaration, without `const` or `let`
 */
export function declare(frame: Frame, node: Ast, isFixed: boolean): string {
  const scope = frame.scopes.at(-1) ?? new Map<string, Local>();
  const codeOrError = resultOrError(frame, () => declareOrThrow(frame, node, scope, isFixed));
  if (!(codeOrError instanceof StepError))
    return codeOrError + referenceCheck(frame, node.name.text, scope);
  // The declaration failed. Declare the name anyway, so that its uses are not reported as unknown.
  if (!scope.has(node.name.text)) scope.set(node.name.text, failedLocal(codeOrError));
  throw codeOrError;
}

/**
 * In checked steps, timestamps a reference to a record, to detect its use after the record has moved.
 * @returns the declaration of the timestamp, or ""
 */
function referenceCheck(frame: Frame, name: string, scope: Map<string, Local>): string {
  const local = scope.get(name)!;
  const isRecord =
    shapeOf(frame, local.type)?.isAddress === true && !fits(frame, local.type, "Message");
  // Only constants inside a function get a timestamp. At the top level, `frame.result` (the return type) is undefined.
  if (!frame.checksIndexes || !local.isFixed || !isRecord || frame.result === undefined) return "";
  scope.set(name, { ...local, isReference: true });
  return `, ${name}$$since: f64 = check$movesSoFar()`;
}

/** Does the work of `declare`, but on an error it may leave the name undeclared. */
function declareOrThrow(
  frame: Frame,
  node: Ast,
  scope: Map<string, Local>,
  isFixed: boolean,
): string {
  const { file } = frame;
  if (node.kind !== "VariableDeclaration") file.refuse(node);
  const name = node.name.text;
  const value = node.initializer && valueOf(frame, node.initializer);
  if (value !== null && shapeOf(frame, value.type)?.isScope === true)
    file.fail(
      node,
      `${file.source(node.initializer!)} cannot be stored in a variable; use it directly`,
    );
  // Inside a function, where `frame.result` is set, a missing type is inferred from all assignments. At the top level
  // it is the type of the initialiser.
  if (node.type === null && frame.result !== undefined)
    return declareInferred(frame, node, value, isFixed);
  const type = node.type === null ? value!.type : file.typeOf(node.type);
  scope.set(name, newLocal(type, isFixed));
  const code =
    value === null ? firstValue(frame, node, type) : convert(frame, node.initializer!, value, type);
  return `${name}: ${portableType(type)} = ${code}`;
}

/** Code for the value of a variable without an initialiser: null if it is nullable, otherwise zero. */
function firstValue(frame: Frame, node: Ast, type: string): string {
  return type.endsWith("?") ? convert(frame, node, NULL, type) : zeroOf(type);
}

/** Like `declare`, for a variable whose type is inferred from all assignments to it. */
function declareInferred(frame: Frame, node: Ast, value: Value | null, isFixed: boolean): string {
  const name = node.name.text;
  const guess = guessOf(frame, node);
  if (value === null) guess.mayLack = true;
  // Nothing has read the variable in this pass, so what is inferred here needs no further pass.
  const { version } = frame.guesses;
  const code = value && widenAndStore(frame, node.initializer!, guess, value);
  frame.guesses.version = version;
  const type = guess.type ?? "null";
  // A constant keeps what is known about its initial value: its range, and whether it was read from a list.
  const constantFacts =
    isFixed && value !== null ? { range: rangeOf(value), isEntry: value.isEntry === true } : {};
  const local = { ...newLocal(type, isFixed), guess, ...constantFacts };
  frame.scopes.at(-1)!.set(name, local);
  // If a later assignment failed to give the variable a type, that assignment reports the error.
  const isAssignedLater = guess.isTried === true;
  if (type === "null" && !isAssignedLater)
    frame.file.fail(node, `${name} needs a type, such as Node | null`);
  const lowBitsDeclaration = tracksLowBits(guess)
    ? `, ${name}$$word: u32 = ${value ? lowBits(name, value) : 0}`
    : "";
  return `${name}: ${storedType(local)} = ${code ?? firstValue(frame, node, type)}${lowBitsDeclaration}`;
}

/** Whether anything within `node` assigns to the name. */
export function isAssigned(node: Ast, name: string): boolean {
  const isTarget = (each: Ast): boolean =>
    each.kind === "ArrayLiteral"
      ? each.values.some(isTarget)
      : each.kind === "Identifier" && each.text === name;
  return contains(node, (each) =>
    each.kind === "Assignment"
      ? isTarget(each.left)
      : each.kind.startsWith("Update") && isTarget(each.operand),
  );
}

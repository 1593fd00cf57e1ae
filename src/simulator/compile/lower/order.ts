/**
 * Keeps side effects in their source order when steps are lowered (compiled) to portable code. A value that is needed
 * later, or twice, is held in a temporary variable: `held$1`, `held$2`, … For example, code that needs `f()` twice is
 *
 *     (held$1 = f(), held$1 * held$1)
 *
 * The caller starts with an empty list of assignments. `hold` and `inOrder` append to that list, and `sequence` or
 * `after` then puts the assignments in front of the code that uses the temporaries.
 */
import type { Frame } from "./frame.js";
import type { Value } from "./values.js";
import type { Ast } from "./syntax.js";
import { fromFloat, heldType, rangeOf } from "./whole.js";

/** Matches the empty code of null or a global, a boolean, the context `c$`, a temporary, an enum value or a number. */
const STABLE_CODE = /^(|true|false|c\$|held\$\d+|\(\d+ as u32\)|[\d.]+)$/;

/** Whether it makes no difference when, or how often, the value is evaluated. */
function isStable({ code, local }: Value): boolean {
  const isNeverReassigned = local?.isFixed === true;
  return isNeverReassigned || STABLE_CODE.test(code);
}

/**
 * Stores a value in a new temporary, unless it is stable, and appends the assignment to `assignments`.
 * @returns a value that reads the temporary
 */
export function hold(frame: Frame, node: Ast, value: Value, assignments: string[]): Value {
  if (isStable(value)) return value;
  const temporaryTypes =
    frame.held ?? frame.file.fail(node, "this expression can be used only inside a function");
  temporaryTypes.push(heldType(value));
  const name = `held$${temporaryTypes.length}`;
  // An integer that may overflow has `exact`, which is code for its full value as an f64. The temporary holds that f64,
  // and `fromFloat` converts it back to the integer type.
  const { type, exact, range, isClamped } = value;
  assignments.push(`${name} = ${exact ?? value.code}`);
  if (exact !== undefined) return fromFloat(name, type, rangeOf(value), isClamped);
  return range === undefined ? { code: name, type } : { code: name, type, range };
}

/** The declarations of a function's temporaries, given the types that `hold` has collected in `frame.held`. */
export function heldVariables(types: readonly string[]): string {
  return types.map((type, i) => ` let held$${i + 1}: ${type} = ${zeroOf(type)};`).join("");
}

export const zeroOf = (type: string): string => (type === "bool" ? "false" : "0");

/** A comma expression that runs the assignments, and then evaluates `code`. */
export function sequence(assignments: readonly string[], code: string): string {
  return assignments.length === 0 ? code : `(${[...assignments, code].join(", ")})`;
}

/** Like `sequence`, for a Value. The result is marked as having side effects (`acts`). */
export function after(assignments: readonly string[], value: Value): Value {
  if (assignments.length === 0) return value;
  // `local` marks a plain variable and `quotient` a plain division. A comma expression is neither.
  const { local: _local, quotient: _quotient, exact, ...rest } = value;
  const code = sequence(assignments, value.code);
  if (!exact) return { ...rest, code, acts: true };
  return { ...rest, code, exact: sequence(assignments, exact), acts: true };
}

/**
 * Prepares operands for a code template, in which `%N` stands for operand N, and `%@` for an address computed from
 * operand 0. A template such as `%1 + %0 * %0` would reorder or repeat their side effects. The operands are then held
 * in temporaries, whose assignments are appended to `assignments`.
 * @returns the values to put into the template
 */
export function inOrder(
  frame: Frame,
  node: Ast,
  template: string,
  operands: readonly Value[],
  assignments: string[],
): readonly Value[] {
  const hasSideEffects = operands.some(({ acts }) => acts);
  if (!hasSideEffects) return operands;
  const unstableIndexes = operands.flatMap((each, index) => (isStable(each) ? [] : index));
  const usedIndexes = [...template.matchAll(/%([@\d])/g)].map(([, placeholder]) =>
    placeholder === "@" ? 0 : Number(placeholder),
  );
  const unstableUses = usedIndexes.filter((index) => unstableIndexes.includes(index));
  const usesEachOnceInOrder = unstableUses.join() === unstableIndexes.join();
  if (usesEachOnceInOrder) return operands;
  return operands.map((each) => hold(frame, node, each, assignments));
}

/**
 * Preserves the order of side effects in lowered code (see lower.ts). A value that is needed later, or twice, is held
 * in a temporary variable, `held$N`. Callers collect the assignments in a list, `before`, which `after` prepends.
 */
import type { Frame } from "./frame.js";
import type { Value } from "./values.js";
import type { Ast } from "./syntax.js";
import { fromFloat, heldType, rangeOf } from "./whole.js";

/** Whether the expression has the same value everywhere: a constant, literal, temporary or the context. */
function isStable({ code, local }: Value): boolean {
  return (
    local?.isFixed === true || /^(|true|false|c\$|held\$\d+|\(\d+ as u32\)|[\d.]+)$/.test(code)
  );
}

/**
 * Stores a value in a temporary, appending the assignment to `before`.
 * @returns a value that reads the temporary
 */
export function hold(frame: Frame, node: Ast, value: Value, before: string[]): Value {
  if (isStable(value)) return value;
  const types =
    frame.held ?? frame.file.fail(node, "this expression can be used only inside a function");
  const name = `held$${types.push(heldType(value))}`;
  before.push(`${name} = ${value.exact ?? value.code}`);
  // An integer that may overflow is held as its `exact` f64 value, and converted back when it is read.
  const { type, exact, range, isClamped } = value;
  if (exact === undefined) return { code: name, type, ...(range && { range }) };
  return fromFloat(name, type, rangeOf(value), isClamped);
}

export function heldVariables(types: readonly string[]): string {
  return types.map((type, i) => ` let held$${i + 1}: ${type} = ${zeroOf(type)};`).join("");
}

export const zeroOf = (type: string): string => (type === "bool" ? "false" : "0");

export function sequence(before: readonly string[], code: string): string {
  return before.length === 0 ? code : `(${[...before, code].join(", ")})`;
}

/** Prefixes a value with the expressions in `before`, using the comma operator. */
export function after(before: readonly string[], value: Value): Value {
  if (before.length === 0) return value;
  // The result is no longer a plain variable or quotient, so those two properties are dropped.
  const { local: _local, quotient: _quotient, exact, ...rest } = value;
  const code = sequence(before, value.code);
  return { ...rest, code, ...(exact && { exact: sequence(before, exact) }), acts: true };
}

/** Moves the operands into temporaries, unless the template evaluates each exactly once and in order. */
export function inOrder(
  frame: Frame,
  node: Ast,
  template: string,
  operands: readonly Value[],
  before: string[],
): readonly Value[] {
  if (!operands.some(({ acts }) => acts)) return operands;
  const unstable = operands.flatMap((each, index) => (isStable(each) ? [] : index));
  // The operands in the order in which the template uses them. `%N` uses operand N, and `%@` uses operand 0.
  const uses = [...template.matchAll(/%([@\d])/g)].map(([, mark]) =>
    mark === "@" ? 0 : Number(mark),
  );
  const unstableUses = uses.filter((index) => unstable.includes(index));
  if (unstableUses.join() === unstable.join()) return operands;
  return operands.map((each) => hold(frame, node, each, before));
}

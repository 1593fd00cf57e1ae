/**
 * Preserves the order of side effects. A value that is needed later, or twice, is held in a
 * temporary variable.
 */
import type { Frame } from "./frame.js";
import type { Value } from "./values.js";
import type { Ast } from "./syntax.js";
import { fromFloat, heldType, rangeOf } from "./whole.js";

/** Whether the expression has the same value wherever it is evaluated. */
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
  // `%@` is the row of the owner, which is operand 0.
  const uses = [...template.matchAll(/%([@\d])/g)].map(([, mark]) =>
    mark === "@" ? 0 : Number(mark),
  );
  const unstableUses = uses.filter((index) => unstable.includes(index));
  if (unstableUses.join() === unstable.join()) return operands;
  return operands.map((each) => hold(frame, node, each, before));
}

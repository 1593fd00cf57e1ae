/**
 * Translates ("lowers") assignments, `++` and `--` to portable code, both as statements and as values.
 *
 * A value that is needed twice, or after a side effect, is saved in a temporary variable. `hold` does that: it appends
 * the assignment of the temporary to a list, `before`, and returns a Value that reads it. The list then precedes the
 * main code in a comma expression. In simplified form, `y = x++` becomes `y = (held$1 = x, x = held$1 + 1, held$1)`.
 */
import { compute } from "./arithmetic.js";
import {
  checkedOwner,
  convert,
  lowerEach,
  indexCode,
  shapeOf,
  valueOf,
  valuesOf,
} from "./frame.js";
import type { Frame } from "./frame.js";
import type { Value } from "./values.js";
import { fill, memberOf } from "./members.js";
import { after, hold, sequence } from "./order.js";
import { contains, type Ast } from "./syntax.js";
import { assignmentCode } from "./variables.js";
import { literal } from "./whole.js";

/** The target of an assignment: a variable or a member. */
interface AssignmentTarget {
  /** Its value before the assignment. */
  readonly old: Value;
  /**
   * Returns the code that stores `value`.
   * @param isIncrement whether it adds 1 to a value that has not overflowed. Type inference then treats the variable
   *   as a counter.
   */
  readonly write: (node: Ast, value: Value, isIncrement?: boolean) => string;
}

/** Matches `(f(…) >>> 0)`, a call whose result is converted to a u32. Group 1 is the call alone. */
const CALL_AS_U32 = /^\((\w+\(.*\)) >>> 0\)$/s;

/** The code of an expression whose value is not needed. */
export function effect(frame: Frame, node: Ast): string {
  if (node.kind === "Call") return valueOf(frame, node).code.replace(CALL_AS_U32, "$1");
  if (node.kind === "Sequence")
    return lowerEach(frame, node.values, (each) => effect(frame, each)).join(", ");
  if (!isAssignment(node)) frame.file.fail(node, "this has no effect");
  if (node.left?.kind === "ArrayLiteral") return swap(frame, node);
  const before: string[] = [];
  const { code } = assign(frame, node, before, false);
  return sequence(before, code);
}

const isAssignment = ({ kind }: Ast): boolean => kind === "Assignment" || kind.startsWith("Update");
/** Whether evaluating the expression may have side effects. */
export const mayAct = (node: Ast): boolean =>
  contains(node, (each) => isAssignment(each) || each.kind === "Call");

/** Lowers an assignment within an expression, to a comma expression that writes the target and yields the value. */
export function assignment(frame: Frame, node: Ast): Value {
  const before: string[] = [];
  const { code, value } = assign(frame, node, before, true);
  return after([...before, code], value);
}

/**
 * Returns the `code` that writes the target, and the `value` of the assignment expression.
 * @param before collects the expressions that must run before the returned code
 * @param isValueUsed whether the assignment is part of a larger expression
 */
function assign(frame: Frame, node: Ast, before: string[], isValueUsed: boolean) {
  const { sign: operator } = node;
  const isLogicalAssignment = /^(&&|\|\||\?\?)=/.test(operator);
  if (isLogicalAssignment)
    frame.file.fail(
      node,
      `${operator} must be a statement of its own, with no call on its left side; use \`if\` instead`,
    );
  const { target, right } = lowerSides(frame, node, before, isValueUsed);

  // `x++` and `x--` yield the old value, which must be saved before the write.
  const yieldsOld = isValueUsed && node.kind === "UpdateAfter";
  const old = yieldsOld ? hold(frame, node, target.old, before) : target.old;
  const computed = newValue(frame, node, old, right);
  // A new value that is both written and yielded is saved, so that it is computed once.
  const yieldsNew = isValueUsed && !yieldsOld;
  const written = yieldsNew ? hold(frame, node, computed, before) : computed;

  // `exact` is code for the full value of an integer that may have overflowed. Without it, `old` fits its type.
  const isIncrement = operator === "++" && old.exact === undefined;
  const nodeForErrors = operator === "=" ? node.right : node;
  return {
    code: target.write(nodeForErrors, written, isIncrement),
    value: yieldsOld ? old : written,
  };
}

/** Whether an assignment is `++` or `--`. */
const isUpdate = ({ kind }: Ast): boolean => kind !== "Assignment";

/** Lowers the two sides of an assignment. For `++` and `--`, the right side is 1. */
function lowerSides(
  frame: Frame,
  node: Ast,
  before: string[],
  isValueUsed: boolean,
): { target: AssignmentTarget; right: Value } {
  // The write is delayed if a save to a temporary, or a side effect of the right side, precedes it.
  const isWriteDelayed = isValueUsed || (!isUpdate(node) && mayAct(node.right));
  const lowerRight = (): Value => (isUpdate(node) ? literal(1) : valueOf(frame, node.right));
  const lowerTarget = (): AssignmentTarget =>
    targetOf(frame, isUpdate(node) ? node.operand : node.left, before, isWriteDelayed);
  // `lowerEach` lowers both sides even if the first has an error, so that the errors of both are reported.
  const [right, target] = lowerEach(frame, [lowerRight, lowerTarget], (lower) => lower()) as [
    Value,
    AssignmentTarget,
  ];
  return { target, right };
}

/** The value that an assignment stores. */
function newValue(frame: Frame, node: Ast, old: Value, right: Value): Value {
  const { sign: operator } = node;
  if (operator === "=") return right;
  const binaryOperator = operator.slice(0, -1); // `+` for both `+=` and `++`
  const value = compute(frame, node, binaryOperator, old, right);
  // Only the model's types, such as Node or an enum, have a shape. `++` and `--` keep such a type.
  const keepsType = isUpdate(node) && shapeOf(frame, old.type) !== undefined;
  return keepsType ? { code: value.code, type: old.type } : value;
}

/** Lowers `[a, b] = [b, a]` to one comma expression, which first saves all right-hand values and then writes them. */
function swap(frame: Frame, node: Ast): string {
  const { left, right } = node;
  if (right.kind !== "ArrayLiteral" || right.values.length !== left.values.length)
    frame.file.refuse({ ...node, kind: "Pattern" });
  const parts: string[] = [];
  const values = valuesOf(frame, right.values).map((each) => hold(frame, node, each, parts));
  for (const [i, targetNode] of left.values.entries()) {
    const target = targetOf(frame, targetNode, parts, false);
    parts.push(target.write(right.values[i]!, values[i]!));
  }
  // `sequence` takes the last part of a comma expression separately.
  return sequence(parts.slice(0, -1), parts.at(-1)!);
}

/** @param isDelayed whether other code runs between evaluating the target and writing to it */
function targetOf(
  frame: Frame,
  given: Ast,
  before: string[],
  isDelayed: boolean,
): AssignmentTarget {
  const isNonNullAssertion = given.kind === "Assertion" && given.toType === null;
  const target = isNonNullAssertion ? given.expression : given;
  if (!target.kind.endsWith("Access")) return variableTarget(frame, target);
  // `changed` tells the runtime checks that this access is a write.
  return memberTarget({ ...frame, changed: target }, target, before, isDelayed);
}

/** The target `x`. Fails unless it is a variable that the current function may change. */
function variableTarget(frame: Frame, target: Ast): AssignmentTarget {
  const { file } = frame;
  const old = valueOf(frame, target);
  const { local } = old;
  const name = target.kind === "Identifier" ? target.text : file.source(target);
  if (local?.isOuter === true)
    file.fail(target, `a callback cannot change ${name}; use a loop with for … of`);
  if (local === undefined) return file.fail(target, `${name} cannot be changed`);
  if (local.isFixed) return file.fail(target, `${name} cannot be changed; declare it with let`);
  // `guess` is the variable's inferred type, if it has one. An assignment may widen it.
  const { guess } = local;
  return {
    old,
    write: (node, value, isIncrement) =>
      guess
        ? assignmentCode(frame, node, { name, guess }, value, isIncrement)
        : `${name} = ${convert(frame, node, value, local.type)}`,
  };
}

/**
 * The target `a.b` or `a[i]`, where `a` is the "owner". A member's `get` and `set` are code templates. `fill` inserts
 * the owner and the index into them, and leaves `%v`, the placeholder for the new value.
 */
function memberTarget(
  frame: Frame,
  target: Ast,
  before: string[],
  isDelayed: boolean,
): AssignmentTarget {
  const { file } = frame;
  const owner = checkedOwner(frame, target, valueOf(frame, target.expression));
  const member = memberOf(frame, target, owner);
  const { type, get, set } = member;
  if (set === undefined) {
    const isProperty = member.takes === undefined; // only a method `takes` arguments
    const hasCopyMethod = isProperty && shapeOf(frame, type)?.members["copy"] !== undefined;
    const hint = hasCopyMethod ? "; use copy(from)" : "";
    return file.fail(target, `${file.source(target)} cannot be changed${hint}`);
  }
  const indexNodes = target.kind === "ElementAccess" ? [target.elementExpression] : [];
  const indexes = indexNodes.map((node) => {
    const index = valueOf(frame, node);
    return { code: indexCode(frame, node, index), type: "u32", acts: index.acts === true };
  });
  // A template may evaluate the owner and index twice or out of order, so they may need temporaries.
  const hasSideEffects = [owner, ...indexes].some(({ acts }) => acts);
  const needsTemporaries = isDelayed || hasSideEffects;
  const [heldOwner, ...heldIndexes] = [owner, ...indexes].map((each) =>
    needsTemporaries ? hold(frame, target, each, before) : each,
  );
  const fillTemplate = (template: string): string =>
    fill(
      frame,
      target,
      template,
      heldOwner!,
      heldIndexes.map(({ code }) => code),
      member,
    );
  return {
    old: { code: fillTemplate(get), type },
    write: (node, value) =>
      fillTemplate(set).replace("%v", () => convert(frame, node, value, type)),
  };
}

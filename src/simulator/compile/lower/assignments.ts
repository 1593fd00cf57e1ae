/** Translates ("lowers") assignments, `++` and `--` to portable code, both as statements and as values. */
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
   * @param isIncrement whether the assignment is an increment by 1
   */
  readonly write: (node: Ast, value: Value, isIncrement?: boolean) => string;
}

/** The code of an expression whose value is not needed. */
export function effect(frame: Frame, node: Ast): string {
  // A call whose result is dropped needs no `>>> 0`.
  if (node.kind === "Call")
    return valueOf(frame, node).code.replace(/^\((\w+\(.*\)) >>> 0\)$/s, "$1");
  if (node.kind === "Sequence")
    return lowerEach(frame, node.values, (each) => effect(frame, each)).join(", ");
  if (!isAssignment(node)) frame.file.fail(node, "this has no effect");
  const before: string[] = [];
  if (node.left?.kind === "ArrayLiteral") return swap(frame, node);
  const { code } = assign(frame, node, before, false);
  return sequence(before, code);
}

const isAssignment = ({ kind }: Ast): boolean => kind === "Assignment" || kind.startsWith("Update");
/** Whether evaluating the expression may have side effects. */
export const mayAct = (node: Ast): boolean =>
  contains(node, (each) => isAssignment(each) || each.kind === "Call");

/** An assignment within an expression. */
export function assignment(frame: Frame, node: Ast): Value {
  const before: string[] = [];
  const { code, value } = assign(frame, node, before, true);
  return after([...before, code], value);
}

/**
 * Returns the `code` that writes the target, and the `value` of the assignment expression. `hold` saves a value in a
 * temporary variable.
 * @param before collects the expressions that must run before the returned code
 * @param isValueUsed whether the assignment is part of a larger expression
 */
function assign(frame: Frame, node: Ast, before: string[], isValueUsed: boolean) {
  const isUpdate = node.kind !== "Assignment"; // `++` or `--`
  const isLogicalAssignment = /^(&&|\|\||\?\?)=/.test(node.sign); // `sign` is the operator
  if (isLogicalAssignment)
    frame.file.fail(
      node,
      `${node.sign} must be a statement of its own, with no call on its left side; use \`if\` instead`,
    );
  // Lower both sides. The write is delayed if a save to a temporary, or a side effect of the right side, precedes it.
  const isWriteDelayed = isValueUsed || (!isUpdate && mayAct(node.right));
  const lowerRight = (): Value => (isUpdate ? literal(1) : valueOf(frame, node.right));
  const lowerTarget = (): AssignmentTarget =>
    targetOf(frame, isUpdate ? node.operand : node.left, before, isWriteDelayed);
  // `lowerEach` lowers both sides even if the first has an error, so that the errors of both are reported.
  const [right, target] = lowerEach(frame, [lowerRight, lowerTarget], (lower) => lower()) as [
    Value,
    AssignmentTarget,
  ];
  // Compute the new value. `x++` and `x--` yield the old one, which must be saved before the write.
  const yieldsOld = isValueUsed && node.kind === "UpdateAfter";
  const old = yieldsOld ? hold(frame, node, target.old, before) : target.old;
  const binaryOperator = node.sign.slice(0, -1); // `+` for both `+=` and `++`
  let value = node.sign === "=" ? right : compute(frame, node, binaryOperator, old, right);
  // Incrementing a typed value, such as a Node, keeps its type.
  if (isUpdate && shapeOf(frame, old.type)) value = { code: value.code, type: old.type };
  const isIncrement = node.sign === "++" && old.exact === undefined;
  // A new value that is both written and yielded is saved, so that it is computed once.
  if (isValueUsed && !yieldsOld) value = hold(frame, node, value, before);
  return {
    code: target.write(node.sign === "=" ? node.right : node, value, isIncrement),
    value: yieldsOld ? old : value,
  };
}

/** `[a, b] = [b, a]`. */
function swap(frame: Frame, node: Ast): string {
  const { left, right } = node;
  if (right.kind !== "ArrayLiteral" || right.values.length !== left.values.length)
    frame.file.refuse({ ...node, kind: "Pattern" });
  const before: string[] = [];
  const values = valuesOf(frame, right.values).map((each) => hold(frame, node, each, before));
  for (const [i, target] of left.values.entries()) {
    const place = targetOf(frame, target, before, false);
    before.push(place.write(right.values[i]!, values[i]!));
  }
  return sequence(before.slice(0, -1), before.at(-1)!);
}

/** @param isDelayed whether other code runs between evaluating the target and writing to it */
function targetOf(
  frame: Frame,
  given: Ast,
  before: string[],
  isDelayed: boolean,
): AssignmentTarget {
  const { file } = frame;
  // An assertion without a type is `x!`.
  const target = given.kind === "Assertion" && given.toType === null ? given.expression : given;
  if (target.kind.endsWith("Access"))
    return memberTarget({ ...frame, changed: target }, target, before, isDelayed);
  const old = valueOf(frame, target);
  const { local } = old;
  const name = target.kind === "Identifier" ? target.text : file.source(target);
  if (local?.isOuter === true)
    file.fail(target, `a callback cannot change ${name}; use a loop with for … of`);
  // Fail if the target is not a variable (`local` is undefined), or is a constant (`isFixed` is true).
  if (local?.isFixed !== false)
    return file.fail(target, `${name} cannot be changed${local ? "; declare it with let" : ""}`);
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

/** The target `a.b` or `a[i]`. A member's `get` and `set` are code templates, in which `%v` is the new value. */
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
    const hint = isProperty && shapeOf(frame, type)?.members["copy"] ? "; use copy(from)" : "";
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

/**
 * Lowers (compiles) the statements of a protocol's steps to portable code, which is valid as both AssemblyScript and
 * TypeScript. Each statement keeps its line number, so that errors point to the source.
 *
 * A `Frame` is the state of lowering one function, such as its scopes and return type. `effect` lowers an expression
 * whose value is not needed. A syntax node's `sign` is its operator, or "forEach" for a loop made from such a call.
 *
 * Lowering continues after an error, in order to report all errors. `attempt` and `resultOrError` record the error in
 * the frame, and return undefined or the error. The code that is then generated is never run.
 */
import { portableType } from "../vocabulary/shapes.js";
import { effect, mayAct } from "./assignments.js";
import { chain, condition } from "./conditions.js";
import {
  attempt,
  checkType,
  codeAs,
  commonType,
  convert,
  isEnumeration,
  resultOrError,
  shapeOf,
  shownType,
  valueOf,
} from "./frame.js";
import type { Frame } from "./frame.js";
import type { Local, Value } from "./values.js";
import { fill } from "./members.js";
import { StepError } from "./source.js";
import { contains, rightSideCondition, makeNode, type Ast } from "./syntax.js";
import { declare, failedLocal, isAssigned, newLocal } from "./variables.js";
import { wordOf } from "./whole.js";

/** Returns the line breaks that advance the output to the line of source offset `at`. Call it in source order. */
export function moveTo({ file, cursor }: Frame, at: number): string {
  // Generated code that is appended to the file has no cursor, and no lines to keep.
  if (cursor === undefined) return " ";
  const lineCount = Math.max(0, file.line(at) - cursor.line);
  cursor.line += lineCount;
  return "\n".repeat(lineCount) || " ";
}

/**
 * Declares `const VARIABLE$ROW = address` for each row that the code accesses through a variable. A row is the record
 * that holds the state of one node or link. Lowering an access adds its row to the variable's `rows`.
 */
function rowDeclarations(name: string, { rows }: Local): string {
  return [...rows].map(([row, address]) => ` const ${name}$${row}: u32 = ${address};`).join("");
}

/**
 * Lowers a block or a single statement, in a new scope.
 * @param bound variables that are bound on entry, such as parameters or a loop variable
 * @param prologue code to insert at the start of the block
 */
export function block(
  frame: Frame,
  node: Ast,
  bound = new Map<string, Local>(),
  prologue = "",
): string {
  const statements = ["Block", "SwitchCase"].includes(node.kind) ? node.statements : [node];
  const scope = new Map<string, Local>();
  const inner = { ...frame, scopes: [...frame.scopes, bound, scope] };
  const splitStatements = statements.flatMap(splitDeclarations);
  const codes = splitStatements.map(
    (each) =>
      moveTo(frame, each.range.start) + (attempt(frame, () => statement(inner, each)) ?? ""),
  );
  // A second pass, because the rows that a variable needs are known only after all its uses are lowered.
  const lines = splitStatements.map((each, index) => {
    const name = each.kind === "Variable" ? each.declarations[0]!.name.text : "";
    return codes[index] + (scope.has(name) ? rowDeclarations(name, scope.get(name)!) : "");
  });
  const boundRows = [...bound].map(([name, local]) => rowDeclarations(name, local)).join("");
  return `{${prologue}${boundRows}${lines.join("")}${moveTo(frame, node.range.end)}}`;
}

/** Splits `let a, b` into `let a; let b`, because `b` may use the row addresses that are declared after `a`. */
function splitDeclarations(node: Ast): Ast[] {
  if (node.kind !== "Variable") return [node];
  return node.declarations.map((declaration, index) => ({
    ...node,
    range: index === 0 ? node.range : declaration.range,
    declarations: [declaration],
  }));
}

/** Lowers a `const` or `let` statement, without its semicolon. `node.text` is the keyword. */
export function variables(frame: Frame, node: Ast): string {
  const { file } = frame;
  const list = node.declarations.map((each) =>
    attempt(frame, () => declare(frame, each, node.text === "const")),
  );
  if (node.text !== "const" && node.text !== "let")
    file.fail(node, `use let instead of ${node.text}`);
  return `${node.text} ${list.join(", ")}`;
}

const testOf = (frame: Frame, node: Ast): string =>
  attempt(frame, () => condition(frame, node).code) ?? "";

function statement(frame: Frame, node: Ast): string {
  const test = (): string => testOf(frame, node.condition);
  switch (node.kind) {
    case "Block":
      return block(frame, node);
    case "Variable":
      return `${variables(frame, node)};`;
    case "Expression":
      return expressionStatement(frame, node.expression);
    case "If":
      if (isCounting(frame, node)) return conditionalCount(frame, node);
      return `if (${test()}) ${block(frame, node.ifTrue)}${node.ifFalse ? ` else ${block(frame, node.ifFalse)}` : ""}`;
    case "While":
      return `while (${test()}) ${block(frame, node.body)}`;
    case "Do":
      return `do ${block(frame, node.body)} while (${test()});`;
    case "For":
      return countedLoop({ ...frame, scopes: [...frame.scopes, new Map<string, Local>()] }, node);
    case "ForOf":
      return forOfLoop(frame, node);
    case "Switch":
      return switchStatement(frame, node);
    case "Return":
      return returnStatement(frame, node);
    case "Break":
    case "Continue":
      return `${node.kind.toLowerCase()};`;
    case "FunctionDeclaration":
      // Steps cannot nest functions. `declare` reports that, and still puts the name in scope.
      return declare(frame, node, true);
    default:
      return frame.file.refuse(node);
  }
}

/** `a?.b()` and the assignments `&&=`, `||=` and `??=` become `if` statements. */
function expressionStatement(frame: Frame, node: Ast): string {
  if (node.kind === "Chain") {
    const { guard, value } = chain(frame, node);
    return `if (${guard.code}) { ${value.code}; }`;
  }
  const isLogicalAssignment = /^(&&|\|\||\?\?)=/.test(node.sign);
  // The `if` evaluates the left side twice, so that side must have no side effects (`mayAct`).
  if (!isLogicalAssignment || mayAct(node.left)) return `${effect(frame, node)};`;
  const ifTrue = makeNode(node, "Expression", { expression: { ...node, sign: "=" } });
  return statement(
    frame,
    makeNode(node, "If", {
      condition: rightSideCondition(node.sign.slice(0, 2), node.left),
      ifTrue,
      ifFalse: null,
    }),
  );
}

function returnStatement(frame: Frame, node: Ast): string {
  const { value } = node;
  if (value === null) {
    // `frame.result` is the function's return type, or "" if that type has an error.
    if (frame.result === "void" || frame.result === "") return "return;";
    return frame.file.fail(node, `must return ${shownType(frame.result!)}`);
  }
  if (frame.result === "void" && /^(Call|Assignment|Update)/.test(value.kind))
    return `${effect(frame, value)}; return;`;
  // `frame.returned`, if it is set, replaces the usual conversion to the return type.
  return `return ${frame.returned?.(frame, value) ?? codeAs(frame, value, frame.result!)};`;
}

/** The switches that have a case for each value of an enumeration. `switchStatement` adds them, for `canReachEnd`. */
const exhaustiveSwitches = new WeakSet<Ast>();

/** Whether control can reach the end of the statement. It must have been lowered already. */
export function canReachEnd(node: Ast): boolean {
  // A missing condition, as in `for (;;)`, counts as true.
  const isAlwaysTrue = (node.condition as Ast | null) === null || node.condition?.kind === "True";
  switch (node.kind) {
    case "Block":
    case "SwitchCase":
      return node.statements.every(canReachEnd);
    case "If":
      return (
        canReachEnd(node.ifTrue) ||
        (node.ifFalse === null ? !isAlwaysTrue : canReachEnd(node.ifFalse))
      );
    case "While":
    case "For":
      return !isAlwaysTrue || breaks(node.body);
    case "Do":
      if (breaks(node.body)) return true;
      if (isAlwaysTrue) return false;
      // The loop can end if control reaches its condition.
      return canReachEnd(node.body) || contains(node, ({ kind }) => kind === "Continue");
    case "Switch": {
      const coversAllValues =
        exhaustiveSwitches.has(node) || node.cases.some(({ label }) => label === null);
      return !coversAllValues || canReachEnd(node.cases.at(-1)!) || node.cases.some(breaks);
    }
    default:
      return !["Return", "Break", "Continue", "ThrowStatement", "LabeledStatement"].includes(
        node.kind,
      );
  }
}

/** Whether the statement contains a `break` out of the enclosing loop or switch. */
function breaks(node: Ast): boolean {
  if (node.kind === "If")
    return breaks(node.ifTrue) || (node.ifFalse !== null && breaks(node.ifFalse));
  return (
    node.kind === "Break" ||
    (["Block", "SwitchCase"].includes(node.kind) && node.statements.some(breaks))
  );
}

/**
 * Whether the statement has the form `if (condition) count++;`, where `count` is a u32 variable that cannot overflow.
 * As a side effect, type inference learns of the increment.
 */
function isCounting(frame: Frame, { ifTrue, ifFalse }: Ast): boolean {
  if (ifFalse || ifTrue.kind !== "Expression" || ifTrue.expression.sign !== "++") return false;
  const { operand } = ifTrue.expression;
  const local = frame.scopes.findLast((scope) => scope.has(operand.text))?.get(operand.text);
  if (operand.kind !== "Identifier" || local?.type !== "u32" || local.isFixed) return false;
  // Lower the increment once, so that type inference knows the variable is a counter.
  effect(frame, ifTrue.expression);
  // Only an integer that may overflow has `exact`, the code for its full value.
  const mayOverflow = valueOf(frame, operand).exact !== undefined;
  return !mayOverflow;
}

/** Lowers `if (condition) count++;` as an addition of 0 or 1, which avoids a branch that is often mispredicted. */
function conditionalCount(frame: Frame, node: Ast): string {
  const name = node.ifTrue.expression.operand.text;
  return `${name} = (((${testOf(frame, node.condition)} ? 1 : 0) as u32) + ${name}) >>> 0;`;
}

/** Lowers `for (initializer; condition; incrementor)`. */
function countedLoop(frame: Frame, node: Ast): string {
  const { initializer, incrementor } = node;
  if (initializer?.kind === "Variable" && initializer.text === "const")
    frame.file.fail(initializer, "the counter of a for loop cannot be const; use let instead");
  const lowerInitializer = initializer?.kind === "Variable" ? variables : effect;
  const start = initializer && attempt(frame, () => lowerInitializer(frame, initializer));
  const test = (node.condition as Ast | null) && testOf(frame, node.condition);
  const step = incrementor && attempt(frame, () => effect(frame, incrementor));
  return `for (${start ?? ""}; ${test ?? ""}; ${step ?? ""}) ${block(frame, node.body)}`;
}

/** Lowers the iterable of a `for … of`. `walk` has the code templates with which its type is iterated. */
function iterationOf(frame: Frame, node: Ast) {
  if (node.declarations[0]!.kind === "LoopPattern") frame.file.refuse(node.declarations[0]!);
  const iterable = valueOf(frame, node.iterable);
  const walk =
    shapeOf(frame, iterable.type)?.each ??
    frame.file.fail(node, `cannot iterate over ${shownType(iterable.type)}`);
  return { iterable, walk };
}

/**
 * Lowers `for (const x of list) BODY` to a counted loop. Without type annotations, that is
 *
 *     for (let x$$of = list, x$$end = END, x$$at = FROM; x$$at < x$$end; x$$at = NEXT) { const x = ITEM; BODY }
 *
 * END, FROM, NEXT and ITEM are the templates of `walk`. In them, `%0` is `x$$of`, `%1` is `x$$at` and `%2` is `x$$end`.
 */
function forOfLoop(frame: Frame, node: Ast): string {
  const name = node.declarations[0]!.name.text;
  const iteration = resultOrError(frame, () => iterationOf(frame, node));
  // After an error, the body is lowered only to find its own errors.
  if (iteration instanceof StepError)
    return block(frame, node.body, new Map([[name, failedLocal(iteration)]]));
  const { iterable, walk } = iteration;
  const isFixed = node.text === "const" || !isAssigned(node.body, name);
  const at = `${name}$$at`;
  const end = `${name}$$end`;
  // The iterable is evaluated once, into a variable. A global such as `nodes` has no code and needs no variable.
  const isGlobal = iterable.code === "";
  const list = isGlobal ? iterable : { code: `${name}$$of`, type: iterable.type };
  const fillTemplate = (template: string): string => fill(frame, node, template, list, [at, end]);

  const declareList = isGlobal ? "" : `${list.code}: u32 = ${iterable.code}, `;
  const initialiser = `${declareList}${end}: u32 = ${fillTemplate(walk.end)}, ${at}: u32 = ${fillTemplate(walk.from)}`;
  const item = ` ${isFixed ? "const" : "let"} ${name}: ${portableType(walk.type)} = ${fillTemplate(walk.item ?? "%1")};`;
  const body = block(frame, node.body, new Map([[name, newLocal(walk.type, isFixed)]]), item);

  const { isLive: endMayChange, isOpen: stopsOnEquality } = walk;
  const currentEnd = endMayChange ? fillTemplate(walk.end) : end;
  let test = `${at} ${stopsOnEquality ? "!=" : "<"} ${currentEnd}`;
  // A loop that was written as `list.forEach(…)` also stops at the initial end, so it skips appended entries.
  if (node.sign === "forEach" && endMayChange && !stopsOnEquality)
    test = `${end} > ${at} && ${test}`;
  const step = `${at} = ${fillTemplate(walk.next ?? "%1 + 1")}`;
  return `for (let ${initialiser}; ${test}; ${step}) ${body}`;
}

/** Lowers a switch. Its value and labels are compared as u32: `wordOf` gives the low 32 bits of an integer. */
function switchStatement(frame: Frame, node: Ast): string {
  const value = attempt(frame, () => switchValue(frame, node));
  const labelOf = (label: Ast): string => {
    const labelValue = valueOf(frame, label);
    const type = commonType(frame, label, value?.type ?? labelValue.type, labelValue.type);
    if (type === "i32" || type === "u32") return wordOf(labelValue);
    // An f64 label converts to u32 only if it is a whole constant, such as 1e3.
    return convert(frame, label, labelValue, type === "f64" ? "u32" : type);
  };
  const labels = node.cases.map(({ label }) =>
    label === null ? "default" : `case ${attempt(frame, () => labelOf(label))}`,
  );
  const cases = node.cases.map(
    (each, i) => `${moveTo(frame, each.range.start)}${labels[i]}: ${block(frame, each)}`,
  );
  if (value !== undefined && isEnumeration(frame, value.type) && !value.type.endsWith("?")) {
    // The members of the type `typeof E` are the values of the enumeration E, and `get` is the code of each.
    const { members } = frame.words.shapes[`typeof ${value.type}`]!;
    if (Object.values(members).every(({ get }) => labels.includes(`case ${get}`)))
      exhaustiveSwitches.add(node);
  }
  return `switch (${value && wordOf(value)}) {${cases.join("")}}`;
}

/** Lowers the value that a switch tests, which must be an integer. */
function switchValue(frame: Frame, node: Ast): Value {
  const value = valueOf(frame, node.condition);
  if (value.type === "bool")
    frame.file.fail(node, "a switch needs a whole number; for a bool, use if and else");
  if (value.type !== "i32") checkType(frame, node.condition, value.type, "u32");
  return value;
}

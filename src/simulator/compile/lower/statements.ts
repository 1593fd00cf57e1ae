/** Lowers statements to portable code. Each keeps its line number, so that errors point to the source. */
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
import type { Local } from "./values.js";
import { fill } from "./members.js";
import { StepError } from "./source.js";
import { contains, rightSideCondition, makeNode, type Ast } from "./syntax.js";
import { declare, failedLocal, isAssigned, newLocal } from "./variables.js";
import { wordOf } from "./whole.js";

/** Returns the line breaks that advance the output to the line of source offset `at`. Call it in source order. */
export function moveTo({ file, cursor }: Frame, at: number): string {
  if (cursor === undefined) return " ";
  const breaks = Math.max(0, file.line(at) - cursor.line);
  cursor.line += breaks;
  return "\n".repeat(breaks) || " ";
}

/** Declares a constant with the address of each state row that is accessed through this variable. */
function rowDeclarations(name: string, { rows }: Local): string {
  return [...rows].map(([row, address]) => ` const ${name}$${row}: u32 = ${address};`).join("");
}

/**
 * Lowers a block or a single statement, in a new scope.
 * @param given variables that are bound on entry, such as parameters or a loop variable
 * @param prologue code to insert at the start of the block
 */
export function block(
  frame: Frame,
  node: Ast,
  given = new Map<string, Local>(),
  prologue = "",
): string {
  const statements = ["Block", "SwitchCase"].includes(node.kind) ? node.statements : [node];
  const scope = new Map<string, Local>();
  const inner = { ...frame, scopes: [...frame.scopes, given, scope] };
  // Split `let a, b` into two statements, because `b` may use the row addresses declared after `a`.
  const splitStatements = statements.flatMap((each) =>
    each.kind === "Variable"
      ? each.declarations.map((one, i) => ({
          ...each,
          ...(i > 0 && { range: one.range }),
          declarations: [one],
        }))
      : each,
  );
  const codes = splitStatements.map(
    (each) =>
      moveTo(frame, each.range.start) + (attempt(frame, () => statement(inner, each)) ?? ""),
  );
  // A second pass, because the rows that a variable needs are known only after all its uses are lowered.
  const lines = splitStatements.map((each, index) => {
    const name = each.kind === "Variable" ? each.declarations[0]!.name.text : "";
    return codes[index] + (scope.has(name) ? rowDeclarations(name, scope.get(name)!) : "");
  });
  const head = [...given].map(([name, local]) => rowDeclarations(name, local)).join("");
  return `{${prologue}${head}${lines.join("")}${moveTo(frame, node.range.end)}}`;
}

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
    // The result type is "" if it has an error.
    const isVoid = frame.result === "void" || frame.result === "";
    return isVoid ? "return;" : frame.file.fail(node, `must return ${shownType(frame.result!)}`);
  }
  if (frame.result === "void" && /^(Call|Assignment|Update)/.test(value.kind))
    return `${effect(frame, value)}; return;`;
  return `return ${frame.returned?.(frame, value) ?? codeAs(frame, value, frame.result!)};`;
}

/** The switches that have a case for each value of an enumeration. */
const exhaustiveSwitches = new WeakSet<Ast>();

/** Whether control can reach the end of the statement. It must have been lowered already. */
export function mayEnd(node: Ast): boolean {
  // A missing condition, as in `for (;;)`, counts as true.
  const isAlwaysTrue = (node.condition as Ast | null) === null || node.condition?.kind === "True";
  switch (node.kind) {
    case "Block":
    case "SwitchCase":
      return node.statements.every(mayEnd);
    case "If":
      return mayEnd(node.ifTrue) || (node.ifFalse === null ? !isAlwaysTrue : mayEnd(node.ifFalse));
    case "While":
    case "For":
      return !isAlwaysTrue || breaks(node.body);
    case "Do":
      if (breaks(node.body)) return true;
      if (isAlwaysTrue) return false;
      // The loop can end if control reaches its condition.
      return mayEnd(node.body) || contains(node, ({ kind }) => kind === "Continue");
    case "Switch": {
      const coversAllValues =
        exhaustiveSwitches.has(node) || node.cases.some(({ label }) => label === null);
      return !coversAllValues || mayEnd(node.cases.at(-1)!) || node.cases.some(breaks);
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
  const mayOverflow = valueOf(frame, operand).exact !== undefined;
  return !mayOverflow;
}

/** Adds the condition as 0 or 1, which avoids a branch that is often mispredicted. */
function conditionalCount(frame: Frame, node: Ast): string {
  const name = node.ifTrue.expression.operand.text;
  return `${name} = (((${testOf(frame, node.condition)} ? 1 : 0) as u32) + ${name}) >>> 0;`;
}

/** Lowers `for (initializer; condition; incrementor)`. */
function countedLoop(frame: Frame, node: Ast): string {
  const { initializer: from, incrementor: step } = node;
  if (from?.kind === "Variable" && from.text === "const")
    frame.file.fail(from, "use let instead of const");
  const head = [
    from && attempt(frame, () => (from.kind === "Variable" ? variables : effect)(frame, from)),
    (node.condition as Ast | null) && testOf(frame, node.condition),
    step && attempt(frame, () => effect(frame, step)),
  ];
  return `for (${head.map((each) => each ?? "").join("; ")}) ${block(frame, node.body)}`;
}

/** `for … of` becomes a counted loop, built from the templates of the iterable's type (see Walk in shapes.ts). */
function forOfLoop(frame: Frame, node: Ast): string {
  const name = node.declarations[0]!.name.text;
  const head = resultOrError(frame, () => {
    if (node.declarations[0]!.kind === "LoopPattern") frame.file.refuse(node.declarations[0]!);
    const iterable = valueOf(frame, node.iterable);
    const walk = shapeOf(frame, iterable.type)?.each;
    return [
      iterable,
      walk ?? frame.file.fail(node, `cannot iterate over ${shownType(iterable.type)}`),
    ] as const;
  });
  if (head instanceof StepError)
    return block(frame, node.body, new Map([[name, failedLocal(head)]]));
  const [iterable, walk] = head;
  const isFixed = node.text === "const" || !isAssigned(node.body, name);
  // The generated loop is `for (let OWNER, END, AT; TEST; STEP) { ITEM; … }`. AT runs from `walk.from` to `walk.end`.
  // In the templates, `%0` is the iterable, `%1` is AT and `%2` is END.
  const at = `${name}$$at`;
  const end = `${name}$$end`;
  // The iterable is evaluated once, into a variable. A global such as `nodes` has no code and needs none.
  const isGlobal = iterable.code === "";
  const self = isGlobal ? iterable : { code: `${name}$$of`, type: iterable.type };
  const fillTemplate = (template: string): string => fill(frame, node, template, self, [at, end]);
  const owner = isGlobal ? "" : `${self.code}: u32 = ${iterable.code}, `;
  const initialiser = `${owner}${end}: u32 = ${fillTemplate(walk.end)}, ${at}: u32 = ${fillTemplate(walk.from)}`;
  const item = ` ${isFixed ? "const" : "let"} ${name}: ${portableType(walk.type)} = ${fillTemplate(walk.item ?? "%1")};`;
  const body = block(frame, node.body, new Map([[name, newLocal(walk.type, isFixed)]]), item);
  // The test computes the end anew in each pass if the body may change it.
  const { isLive: endMayChange, isOpen: stopsOnEquality } = walk;
  // As in JavaScript, forEach does not visit entries that are appended during the loop.
  const skipsAppended = node.sign === "forEach" && endMayChange && !stopsOnEquality;
  const limit = skipsAppended ? `${end} > ${at} && ` : "";
  const test = `${at} ${stopsOnEquality ? "!=" : "<"} ${endMayChange ? fillTemplate(walk.end) : end}`;
  const step = `${at} = ${fillTemplate(walk.next ?? "%1 + 1")}`;
  return `for (let ${initialiser}; ${limit}${test}; ${step}) ${body}`;
}

function switchStatement(frame: Frame, node: Ast): string {
  const value = attempt(frame, () => {
    const given = valueOf(frame, node.condition);
    if (given.type === "bool")
      frame.file.fail(node, "a switch needs a whole number; use if and else");
    if (given.type !== "i32") checkType(frame, node.condition, given.type, "u32");
    return given;
  });
  const labelOf = (label: Ast): string => {
    const given = valueOf(frame, label);
    const type = commonType(frame, label, value?.type ?? given.type, given.type);
    return type === "i32" || type === "u32"
      ? wordOf(given)
      : convert(frame, label, given, type === "f64" ? "u32" : type);
  };
  const labels = node.cases.map(({ label }) =>
    label === null ? "default" : `case ${attempt(frame, () => labelOf(label))}`,
  );
  const cases = node.cases.map(
    (each, i) => `${moveTo(frame, each.range.start)}${labels[i]}: ${block(frame, each)}`,
  );
  if (value !== undefined && isEnumeration(frame, value.type) && !value.type.endsWith("?")) {
    const { members } = frame.words.shapes[`typeof ${value.type}`]!;
    if (Object.values(members).every(({ get }) => labels.includes(`case ${get}`)))
      exhaustiveSwitches.add(node);
  }
  return `switch (${value && wordOf(value)}) {${cases.join("")}}`;
}

/** Lowers statements. Each begins with a mark of its line, so that it can stay on that line. */
import { portableType } from "../vocabulary/shapes.js";
import { effect } from "./assignments.js";
import { codeAs, commonType, convert, shapeOf, shownType, valueOf } from "./frame.js";
import type { Frame, Local } from "./frame.js";
import { fill } from "./members.js";
import type { Ast } from "./syntax.js";

export function mark({ file }: Frame, at: number): string {
  return `\0${file.line(at)}\0`;
}

/** Turns marks into line breaks. */
export function withLines(marked: string): string {
  let line = 1;
  const parts = marked.split("\0").map((part, index) => {
    if (index % 2 === 0) return part;
    const breaks = Math.max(0, Number(part) - line);
    line += breaks;
    return "\n".repeat(breaks) || " ";
  });
  return `${parts.join("").replace(/^ /, "")}\n`;
}

export function newLocal(type: string, isFixed: boolean): Local {
  return { type, isFixed, rows: new Map() };
}

function rowsOf(name: string, { rows }: Local): string {
  return [...rows].map(([row, address]) => ` const ${name}$${row}: u32 = ${address};`).join("");
}

/**
 * @param given variables that get their values before the block
 * @param first code with which it begins
 */
export function block(
  frame: Frame,
  node: Ast,
  given = new Map<string, Local>(),
  first = "",
): string {
  const isList = ["Block", "SwitchCase"].includes(frame.file.kind(node));
  const statements = isList ? node.statements : [node];
  const scope = new Map<string, Local>();
  frame.scopes.push(given, scope);
  const codes = statements.map((each) => mark(frame, each.range.start) + statement(frame, each));
  frame.scopes.length -= 2;
  const lines = statements.map((each, index) => {
    const names = frame.file.kind(each) === "Variable" ? each.declarations : [];
    return (
      codes[index] + names.map(({ name }) => rowsOf(name.text, scope.get(name.text)!)).join("")
    );
  });
  const head = [...given].map(([name, local]) => rowsOf(name, local)).join("");
  return `{${first}${head}${lines.join("")}${mark(frame, node.range.end)}}`;
}

export function variables(frame: Frame, node: Ast): string {
  const { file } = frame;
  const [word] = /\b(const|let|var)\b/.exec(file.source(node))!;
  if (word === "var") file.refuse(node);
  const list = node.declarations.map((each) => {
    const name = each.name.text;
    const from = each.initializer ?? file.fail(each, `${name} needs a first value`);
    const value = valueOf(frame, from);
    const type = each.type === null ? value.type : file.typeOf(each.type);
    if (type === "null") file.fail(each, `${name} needs a type, such as Node | null`);
    if (shapeOf(frame, type)?.isScope === true)
      file.fail(each, `${file.source(from)} cannot be stored`);
    frame.scopes.at(-1)!.set(name, newLocal(type, word === "const"));
    return `${name}: ${portableType(type)} = ${convert(frame, from, value, type)}`;
  });
  if (word === "const" && list.length > 1)
    file.fail(node, "give each constant a statement of its own");
  return `${word} ${list.join(", ")}`;
}

function statement(frame: Frame, node: Ast): string {
  const { file } = frame;
  const test = (): string => codeAs(frame, node.condition, "bool");
  switch (file.kind(node)) {
    case "Block":
      return block(frame, node);
    case "Variable":
      return `${variables(frame, node)};`;
    case "Expression":
      return `${effect(frame, node.expression)};`.replace(/};$/, "}");
    case "If":
      if (isCounting(frame, node)) return conditionalCount(frame, node);
      return `if (${test()}) ${block(frame, node.ifTrue)}${node.ifFalse ? ` else ${block(frame, node.ifFalse)}` : ""}`;
    case "While":
      return `while (${test()}) ${block(frame, node.body)}`;
    case "Do":
      return `do ${block(frame, node.body)} while (${test()});`;
    case "For":
      return countedLoop(frame, node);
    case "ForOf":
      return walk(frame, node);
    case "Switch":
      return choice(frame, node);
    case "Return":
      if (node.value !== null) return `return ${codeAs(frame, node.value, frame.result!)};`;
      return frame.result === "void"
        ? "return;"
        : file.fail(node, `must return ${shownType(frame.result!)}`);
    case "Break":
    case "Continue":
      return node.label === null ? `${file.kind(node).toLowerCase()};` : file.refuse(node);
    default:
      return file.refuse(node);
  }
}

/** true for `if (condition) count++;` with a whole number in a variable. */
function isCounting(frame: Frame, { ifTrue, ifFalse }: Ast): boolean {
  const { file } = frame;
  if (ifFalse || file.kind(ifTrue) !== "Expression" || file.sign(ifTrue.expression) !== "++")
    return false;
  const { operand } = ifTrue.expression;
  if (file.kind(operand) !== "Identifier") return false;
  const { type, local } = valueOf(frame, operand);
  return type === "u32" && local?.isFixed === false;
}

/** Adds the condition as a number. A processor often mispredicts the branch of such a count. */
function conditionalCount(frame: Frame, { condition, ifTrue }: Ast): string {
  const name = ifTrue.expression.operand.text;
  const one = `((${codeAs(frame, condition, "bool")} ? 1 : 0) as u32)`;
  return `${name} = (${one} + ${name}) >>> 0;`;
}

function countedLoop(frame: Frame, node: Ast): string {
  const { file } = frame;
  const { initializer: from, incrementor: step } = node;
  frame.scopes.push(new Map());
  const isDeclared = from !== null && file.kind(from) === "Variable";
  if (isDeclared && file.source(from).startsWith("const")) file.refuse(from);
  const head = [
    from === null ? "" : isDeclared ? variables(frame, from) : effect(frame, from.expression),
    (node.condition as Ast | null) === null ? "" : codeAs(frame, node.condition, "bool"),
    step === null ? "" : effect(frame, step),
  ];
  const body = block(frame, node.body);
  frame.scopes.pop();
  // asc does not see that such a loop ends only by a return, and asks for one behind it.
  const isEndless = head[1] === "" && !/\bbreak\b/.test(body) && frame.result !== "void";
  const unreached = isEndless ? ` return ${frame.result === "bool" ? "false" : "0"};` : "";
  return `for (${head.join("; ")}) ${body}${unreached}`;
}

/** `for … of` becomes a counted loop. */
function walk(frame: Frame, node: Ast): string {
  const over = valueOf(frame, node.iterable);
  const each =
    shapeOf(frame, over.type)?.each ??
    frame.file.fail(node, `a loop cannot go over ${shownType(over.type)}`);
  const name = node.variable.declarations[0]!.name.text;
  const [at, end] = [`${name}$$at`, `${name}$$end`];
  const self = over.code === "" ? over : { code: `${name}$$of`, type: over.type };
  const code = (template: string): string => fill(frame, node, template, self, [at, end]);
  const owner = self === over ? "" : `${self.code}: u32 = ${over.code}, `;
  const first = `${owner}${end}: u32 = ${code(each.end)}, ${at}: u32 = ${code(each.from)}`;
  const item = ` const ${name}: ${portableType(each.type)} = ${code(each.item ?? "%1")};`;
  const body = block(frame, node.body, new Map([[name, newLocal(each.type, true)]]), item);
  return `for (let ${first}; ${at} ${each.isOpen ? "!=" : "<"} ${end}; ${at} = ${code(each.next ?? "%1 + 1")}) ${body}`;
}

function choice(frame: Frame, node: Ast): string {
  const value = valueOf(frame, node.condition);
  const cases = node.cases.map((each) => {
    if (each.label === null)
      return `${mark(frame, each.range.start)}default: ${block(frame, each)}`;
    const label = valueOf(frame, each.label);
    const code = convert(
      frame,
      each.label,
      label,
      commonType(frame, each.label, value.type, label.type),
    );
    return `${mark(frame, each.range.start)}case ${code}: ${block(frame, each)}`;
  });
  return `switch (${convert(frame, node.condition, value, "u32")}) {${cases.join("")}}`;
}

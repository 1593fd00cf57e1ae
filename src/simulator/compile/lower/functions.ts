/** Lowers function declarations, and the callbacks passed to list methods. */
import { condition } from "./conditions.js";
import {
  attempt,
  convert,
  demand,
  fits,
  outcome,
  shownType,
  topOf,
  valueOf,
  type Frame,
} from "./frame.js";
import type { Guess, Local } from "./values.js";
import { heldVariables, zeroOf } from "./order.js";
import { StepError, type Declaration } from "./source.js";
import { block, mayEnd } from "./statements.js";
import { contains, made, type Ast } from "./syntax.js";
import {
  failedLocal,
  guessOf,
  isAssigned,
  newLocal,
  settled,
  stored,
  storedType,
} from "./variables.js";

type Result = Pick<Local, "type" | "guess">;
/** The result of a function whose type has an error. Its body is still searched for other errors. */
const UNKNOWN: Result = { type: "" };

/** true for a function in readable steps that receives the context as an implicit parameter. */
export function hidesContext({ file, node }: Declaration): boolean {
  const [first] = node.parameters;
  // Whether portable code may call the function, passing the context explicitly.
  const isOpen = file.wraps || file.source(node).startsWith("export");
  return (
    file.words !== undefined && !(isOpen && first?.name.text === "c" && first.type?.text === "u32")
  );
}

/** Without a declared type, the result follows from the `return` statements. */
export function resultOf(frame: Frame, { file, node }: Declaration): Result {
  if (node.returnType !== null) return { type: file.typeOf(node.returnType) };
  if (!contains(node.body, (each) => each.kind === "Return" && each.value !== null))
    return { type: "void" };
  const guess = guessOf(frame, node);
  if (guess.state === "open")
    file.fail(node, `${node.name.text} is recursive, so it needs a return type, such as ): u32 {`);
  if (guess.state === undefined) inferResult(topOf(frame, file), node, guess);
  if (guess.type === undefined) throw guess.error!;
  return { type: guess.type, guess };
}

/** Lowers a function only to learn from its `return` statements, and drops the text. */
function inferResult(frame: Frame, node: Ast, guess: Guess): void {
  Object.assign(guess, { state: "open", isRead: true });
  const draft: Frame = { ...frame, functions: new Map(), errors: [] };
  attempt(draft, () =>
    settled(draft, () => textOf(draft, node, { type: guess.type ?? "f64", guess })),
  );
  Object.assign(guess, { state: "known", error: draft.errors[0] });
  frame.errors.push(...draft.errors);
}

/** @param first generates a prologue for the body, given the name of the first parameter */
export function functionText(frame: Frame, node: Ast, first?: (name: string) => string): string {
  const result = attempt(frame, () => resultOf(frame, { file: frame.file, node })) ?? UNKNOWN;
  const start = { ...frame.cursor! };
  return settled(frame, () => {
    // Each pass writes the function anew.
    Object.assign(frame.cursor!, start);
    return textOf(frame, node, result, first);
  });
}

function textOf(frame: Frame, node: Ast, result: Result, first?: (name: string) => string): string {
  const { file } = frame;
  const given = node.parameters.slice(hidesContext({ file, node }) ? 0 : 1).map((each) => {
    const name = each.name.text;
    const type = outcome(frame, () => file.parameterType(each));
    return [
      name,
      type instanceof StepError ? failedLocal(type) : newLocal(type, !isAssigned(node.body, name)),
    ] as const;
  });
  const inner = { ...frame, result: result.type, returned: returning(result) };
  const body = bodyText(inner, node, new Map(given), first?.(given[0]?.[0] ?? ""));
  return `function ${node.name.text}(c$: u32${typed(given)}): ${storedType(result)} ${body}`;
}

function returning(result: Result): Frame["returned"] {
  const { guess } = result;
  if (guess !== undefined) return (frame, node) => stored(frame, node, guess, valueOf(frame, node));
  return result === UNKNOWN ? (frame, node) => valueOf(frame, node).code : undefined;
}

const typed = (list: readonly (readonly [string, Local])[]): string =>
  list.map(([name, local]) => `, ${name}: ${storedType(local)}`).join("");

function bodyText(frame: Frame, node: Ast, given: Map<string, Local>, first = ""): string {
  const held: string[] = [];
  const inner = { ...frame, held };
  const body = block(inner, node.body, given, first).slice(1, -1);
  const hasResult = frame.result !== "void" && frame.result !== UNKNOWN.type;
  if (hasResult && mayEnd(node.body)) {
    const text = `the function may end without a result; return ${shownType(frame.result!)} at its end`;
    attempt(frame, () => frame.file.fail({ range: { start: node.range.end - 1, end: 0 } }, text));
  }
  // asc cannot always prove that every path returns, so it may need an unreachable `return`.
  const isUnreached = hasResult && node.body.statements.at(-1)?.kind !== "Return";
  return `{${heldVariables(held)}${body}${isUnreached ? ` return ${zeroOf(frame.result!)}; ` : ""}}`;
}

/**
 * Lifts a callback to a top-level function. Captured variables become extra parameters.
 * @param takes the types of the callback's own parameters
 * @returns the function's name, and the captured variables as parameter and argument lists
 */
export function callback(frame: Frame, given: Ast, takes: readonly string[], result: string) {
  const { file } = frame;
  const node = asFunction(frame, given, takes.length);
  if (node.parameters.length > takes.length)
    file.fail(node, `this callback takes at most ${takes.length} parameters`);
  const own = takes.map((type, index) => {
    const each = node.parameters[index];
    const declared = each?.type ? file.typeOf(each.type) : type;
    if (declared === "i32" || declared === "f64" ? declared !== type : !fits(frame, type, declared))
      file.fail(each!, `${each!.name.text} is ${shownType(type)}; leave its type out`);
    const name = each?.name.text ?? `unused$${index}`;
    return [name, newLocal(type, !isAssigned(node.body, name))] as const;
  });
  const words = new Set(file.source(node).match(/[\p{ID_Continue}$]+/gu));
  const outer = [...new Map(frame.scopes.flatMap((scope) => [...scope]))]
    .filter(([name]) => words.has(name) && !own.some(([other]) => other === name))
    .map(
      ([name, local]) =>
        [name, { ...local, isFixed: true, isOuter: true, rows: new Map() }] as const,
    );
  const returned = (inner: Frame, value: Ast): string => {
    if (result === "bool") return condition(inner, value).code;
    const order = valueOf(inner, value);
    if (order.type === "bool")
      file.fail(value, "a comparator must return a number, as in (a, b) => a - b");
    return convert(inner, value, order, result);
  };
  const body = bodyText(
    { ...frame, scopes: [], cursor: undefined, result, returned },
    node,
    new Map([...outer, ...own]),
  );
  const name = `callback$${node.range.start}$`;
  demand(frame, body);
  frame.functions.set(
    name,
    `function ${name}(c$: u32${typed([...outer, ...own])}): ${result} ${body}`,
  );
  const numbered = outer.map(([, local], index) => [`outer$${index}`, local] as const);
  const listed = (list: typeof outer | typeof numbered): string =>
    list.map(([each]) => `, ${each}`).join("");
  return { name, parameters: typed(numbered), passed: listed(numbered), given: listed(outer) };
}

/** Wraps a function that is passed by name in an equivalent arrow function. */
function asFunction({ file }: Frame, node: Ast, most: number): Ast {
  if (node.kind === "Function") return node;
  const found = node.kind === "Identifier" ? file.find(node.text)?.node : undefined;
  if (found?.kind !== "FunctionDeclaration")
    return file.fail(node, `${file.source(node)} must be a function, such as (x) => x > 0`);
  const args = found.parameters
    .slice(0, most)
    .map((_, i) => made(node, "Identifier", { text: `given$${i}` }));
  const value = made(node, "Call", { expression: node, args });
  return made(node, "Function", {
    parameters: args.map((name) => made(node, "VariableDeclaration", { name, type: null })),
    body: made(node, "Block", { statements: [made(node, "Return", { value })] }),
  });
}

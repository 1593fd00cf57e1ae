/**
 * Lowers function declarations, and the callbacks passed to list methods, to portable code (see lower.ts). Every
 * generated function takes `c$`, the address of the worker's context, as its first parameter.
 */
import { condition } from "./conditions.js";
import {
  attempt,
  convert,
  demand,
  fits,
  resultOrError,
  shownType,
  topOf,
  valueOf,
  type Frame,
} from "./frame.js";
import type { Guess, Local } from "./values.js";
import { heldVariables, zeroOf } from "./order.js";
import { StepError, type Declaration } from "./source.js";
import { block, mayEnd } from "./statements.js";
import { contains, makeNode, type Ast } from "./syntax.js";
import {
  failedLocal,
  guessOf,
  isAssigned,
  newLocal,
  lowerUntilStable,
  widenAndStore,
  storedType,
} from "./variables.js";

/** A function's return type. `guess` holds the state of its inference, and is set only if the type is not declared. */
type Result = Pick<Local, "type" | "guess">;
/** The result of a function whose type has an error. Its body is still searched for other errors. */
const UNKNOWN: Result = { type: "" };

/** Whether the lowering adds the context parameter `c$` to this function, because its source does not declare one. */
export function hidesContext({ file, node }: Declaration): boolean {
  const [first] = node.parameters;
  // In a file that `wraps`, integer arithmetic wraps at 2^32, as in portable code.
  const isCallableFromPortable = file.wraps || file.source(node).startsWith("export");
  const declaresContext = first?.name.text === "c" && first.type?.text === "u32";
  const isLowered = file.words !== undefined; // only a file that is lowered has a vocabulary (`words`)
  return isLowered && !(isCallableFromPortable && declaresContext);
}

/** A function's return type: the declared one, or else the one inferred from its `return` statements. */
export function resultOf(frame: Frame, { file, node }: Declaration): Result {
  if (node.returnType !== null) return { type: file.typeOf(node.returnType) };
  if (!contains(node.body, (each) => each.kind === "Return" && each.value !== null))
    return { type: "void" };
  const guess = guessOf(frame, node);
  const isBeingInferred = guess.state === "open";
  if (isBeingInferred)
    file.fail(node, `${node.name.text} is recursive, so it needs a return type, such as ): u32 {`);
  if (guess.state === undefined) inferResult(topOf(frame, file), node, guess);
  if (guess.type === undefined) throw guess.error!;
  return { type: guess.type, guess };
}

/** Lowers a function only to infer its return type, and discards the generated code. */
function inferResult(frame: Frame, node: Ast, guess: Guess): void {
  // `state` is "open" during the inference. `isRead` means that callers need the exact value, not only its low 32 bits.
  Object.assign(guess, { state: "open", isRead: true });
  const draft: Frame = { ...frame, functions: new Map(), errors: [] };
  attempt(draft, () =>
    lowerUntilStable(draft, () => lowerOnce(draft, node, { type: guess.type ?? "f64", guess })),
  );
  Object.assign(guess, { state: "known", error: draft.errors[0] });
  frame.errors.push(...draft.errors);
}

/**
 * The portable text of a function declaration.
 * @param prologue generates a prologue for the body, given the name of the first parameter
 */
export function functionText(frame: Frame, node: Ast, prologue?: (name: string) => string): string {
  const result = attempt(frame, () => resultOf(frame, { file: frame.file, node })) ?? UNKNOWN;
  const start = { ...frame.cursor! };
  return lowerUntilStable(frame, () => {
    // Each pass emits the whole function again, so rewind the output line.
    Object.assign(frame.cursor!, start);
    return lowerOnce(frame, node, result, prologue);
  });
}

/** One lowering pass over a function. */
function lowerOnce(
  frame: Frame,
  node: Ast,
  result: Result,
  prologue?: (name: string) => string,
): string {
  const { file } = frame;
  // `c$` replaces a context parameter that the source declares.
  const declaresContext = !hidesContext({ file, node });
  const ordinaryParameters = declaresContext ? node.parameters.slice(1) : node.parameters;
  const parameters = ordinaryParameters.map((each) => {
    const name = each.name.text;
    const type = resultOrError(frame, () => file.parameterType(each));
    return [
      name,
      type instanceof StepError ? failedLocal(type) : newLocal(type, !isAssigned(node.body, name)),
    ] as const;
  });
  const inner = { ...frame, result: result.type, returned: returnLowering(result) };
  const firstParameterName = parameters[0]?.[0] ?? "";
  const body = bodyText(inner, node, new Map(parameters), prologue?.(firstParameterName));
  return `function ${node.name.text}(c$: u32${parameterList(parameters)}): ${storedType(result)} ${body}`;
}

/** How to lower the operand of `return`; undefined selects the default, a conversion to the declared type. */
function returnLowering(result: Result): Frame["returned"] {
  const { guess } = result;
  if (guess !== undefined)
    return (frame, node) => widenAndStore(frame, node, guess, valueOf(frame, node));
  return result === UNKNOWN ? (frame, node) => valueOf(frame, node).code : undefined;
}

const parameterList = (list: readonly (readonly [string, Local])[]): string =>
  list.map(([name, local]) => `, ${name}: ${storedType(local)}`).join("");

function bodyText(frame: Frame, node: Ast, parameters: Map<string, Local>, prologue = ""): string {
  // Collects the types of the body's temporaries, which are then declared inside its braces.
  const held: string[] = [];
  const inner = { ...frame, held };
  const body = block(inner, node.body, parameters, prologue).slice(1, -1);
  const hasResult = frame.result !== "void" && frame.result !== UNKNOWN.type;
  if (hasResult && mayEnd(node.body)) {
    const text = `the function may end without a result; return ${shownType(frame.result!)} at its end`;
    const closingBrace = { range: { start: node.range.end - 1, end: 0 } };
    attempt(frame, () => frame.file.fail(closingBrace, text));
  }
  // asc cannot always prove that every path returns, so it may need an unreachable `return`.
  const needsFinalReturn = hasResult && node.body.statements.at(-1)?.kind !== "Return";
  return `{${heldVariables(held)}${body}${needsFinalReturn ? ` return ${zeroOf(frame.result!)}; ` : ""}}`;
}

/** The variables in scope that a callback's source names, as read-only copies. Its own parameters shadow them. */
function capturedVariables(
  frame: Frame,
  node: Ast,
  ownParameters: readonly (readonly [string, Local])[],
) {
  const usedNames = new Set(frame.file.source(node).match(/[\p{ID_Continue}$]+/gu));
  const inScope = new Map(frame.scopes.flatMap((scope) => [...scope]));
  return [...inScope]
    .filter(([name]) => usedNames.has(name) && !ownParameters.some(([other]) => other === name))
    .map(
      ([name, local]) =>
        [name, { ...local, isFixed: true, isOuter: true, rows: new Map() }] as const,
    );
}

/**
 * Lifts a callback to a top-level function. Captured variables become extra parameters.
 * @param takes the types of the callback's own parameters
 * @param result "bool" for a predicate, or the number type of a comparator
 * @returns the function's name and three lists of the captured variables: `parameters` declares them in the generated
 * loop function, `passed` forwards them from there to the callback, and `given` supplies them at the call site
 */
export function callback(frame: Frame, argument: Ast, takes: readonly string[], result: string) {
  const { file } = frame;
  const node = asFunction(frame, argument, takes.length);
  if (node.parameters.length > takes.length)
    file.fail(node, `this callback takes at most ${takes.length} parameters`);
  const ownParameters = takes.map((type, index) => {
    const each = node.parameters[index];
    const declared = each?.type ? file.typeOf(each.type) : type;
    // The argument is passed without conversion, so it cannot be widened to i32 or f64.
    const mustBeSame = declared === "i32" || declared === "f64";
    const isCompatible = mustBeSame ? declared === type : fits(frame, type, declared);
    if (!isCompatible)
      file.fail(each!, `${each!.name.text} is ${shownType(type)}; leave its type out`);
    const name = each?.name.text ?? `unused$${index}`;
    return [name, newLocal(type, !isAssigned(node.body, name))] as const;
  });
  const captured = capturedVariables(frame, node, ownParameters);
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
    new Map([...captured, ...ownParameters]),
  );
  const name = `callback$${node.range.start}$`;
  // Record which variables the body needs exactly, rather than as their low 32 bits.
  demand(frame, body);
  frame.functions.set(
    name,
    `function ${name}(c$: u32${parameterList([...captured, ...ownParameters])}): ${result} ${body}`,
  );
  const renamed = captured.map(([, local], index) => [`outer$${index}`, local] as const);
  const argumentList = (list: typeof captured | typeof renamed): string =>
    list.map(([each]) => `, ${each}`).join("");
  return {
    name,
    parameters: parameterList(renamed),
    passed: argumentList(renamed),
    given: argumentList(captured),
  };
}

/** Wraps a function that is passed by name in an equivalent arrow function. */
function asFunction({ file }: Frame, node: Ast, parametersMax: number): Ast {
  if (node.kind === "Function") return node;
  const found = node.kind === "Identifier" ? file.find(node.text)?.node : undefined;
  if (found?.kind !== "FunctionDeclaration")
    return file.fail(node, `${file.source(node)} must be a function, such as (x) => x > 0`);
  const args = found.parameters
    .slice(0, parametersMax)
    .map((_, i) => makeNode(node, "Identifier", { text: `given$${i}` }));
  const value = makeNode(node, "Call", { expression: node, args });
  return makeNode(node, "Function", {
    parameters: args.map((name) => makeNode(node, "VariableDeclaration", { name, type: null })),
    body: makeNode(node, "Block", { statements: [makeNode(node, "Return", { value })] }),
  });
}

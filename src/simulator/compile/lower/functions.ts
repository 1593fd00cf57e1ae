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
import { block, canReachEnd } from "./statements.js";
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

/**
 * A function's return type. An undeclared type has a `guess`: what has been inferred about it so far. The guess's
 * `state` is unset before the inference, "open" during it, and "known" afterwards.
 */
type Result = Pick<Local, "type" | "guess">;
/** A parameter's name, and the variable that it declares. */
type Parameter = readonly [name: string, local: Local];
/** The result of a function whose type has an error. Its body is still searched for other errors. */
const UNKNOWN: Result = { type: "" };

/**
 * Whether the context is a hidden parameter of this function: absent from its source, and added by the lowering. That
 * holds for every lowered function, except one that follows the convention of portable code and declares the context
 * itself, as in `export function f(c: u32)`.
 */
export function hidesContext({ file, node }: Declaration): boolean {
  const isLowered = file.words !== undefined; // only a file that is lowered has a vocabulary (`words`)
  if (!isLowered) return false;
  const [first] = node.parameters;
  // The convention covers exports, and all of a file that keeps the 32-bit arithmetic of portable code (`wraps`).
  const mayDeclareContext = file.wraps || file.source(node).startsWith("export");
  const declaresContext =
    mayDeclareContext && first?.name.text === "c" && first.type?.text === "u32";
  return !declaresContext;
}

/** A function's return type: the declared one, or else the one inferred from its `return` statements. */
export function resultOf(frame: Frame, { file, node }: Declaration): Result {
  if (node.returnType !== null) return { type: file.typeOf(node.returnType) };
  if (!contains(node.body, (each) => each.kind === "Return" && each.value !== null))
    return { type: "void" };
  const guess = guessOf(frame, node);
  if (guess.state === "open")
    file.fail(node, `${node.name.text} is recursive, so it needs a return type, such as ): u32 {`);
  if (guess.state !== "known") {
    const topLevelFrame = topOf(frame, file);
    inferResult(topLevelFrame, node, guess);
  }
  if (guess.type === undefined) throw guess.error!;
  return { type: guess.type, guess };
}

/** Lowers a function only to infer its return type, and discards the generated code. */
function inferResult(frame: Frame, node: Ast, guess: Guess): void {
  // `isRead` tells the inference that callers need an integer result in full, even if it overflows 32 bits.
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
 * @param prologue generates the statements that open the body, given the name of the first parameter
 */
export function functionText(frame: Frame, node: Ast, prologue?: (name: string) => string): string {
  const result = attempt(frame, () => resultOf(frame, { file: frame.file, node })) ?? UNKNOWN;
  const start = { ...frame.cursor! };
  return lowerUntilStable(frame, () => {
    // Passes repeat until the inferred types stop changing. Each emits the whole function, so rewind the output line.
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
  const ordinaryParameters = hidesContext({ file, node })
    ? node.parameters
    : node.parameters.slice(1);
  const parameters = ordinaryParameters.map((each): Parameter => {
    const name = each.name.text;
    const type = resultOrError(frame, () => file.parameterType(each));
    if (type instanceof StepError) return [name, failedLocal(type)];
    const isReadOnly = !isAssigned(node.body, name);
    return [name, newLocal(type, isReadOnly)];
  });
  const inner = { ...frame, result: result.type, returned: returnLowering(result) };
  const firstParameterName = parameters[0]?.[0] ?? "";
  const body = bodyText(inner, node, new Map(parameters), prologue?.(firstParameterName));
  return `function ${node.name.text}(c$: u32${parameterList(parameters)}): ${storedType(result)} ${body}`;
}

/**
 * How to lower the operand of `return`. An inferred return type is widened to include the operand.
 * @returns undefined for a declared type, which selects the default: a conversion to that type
 */
function returnLowering(result: Result): Frame["returned"] {
  const { guess } = result;
  if (guess !== undefined)
    return (frame, node) => widenAndStore(frame, node, guess, valueOf(frame, node));
  return result === UNKNOWN ? (frame, node) => valueOf(frame, node).code : undefined;
}

/** Such as `, a: u32, b: f64`. The list starts with a comma because it follows other parameters. */
const parameterList = (list: readonly Parameter[]): string =>
  list.map(([name, local]) => `, ${name}: ${storedType(local)}`).join("");

/** Such as `, a, b`. */
const argumentList = (list: readonly Parameter[]): string =>
  list.map(([name]) => `, ${name}`).join("");

/** The lowered body of a function, with its braces. */
function bodyText(frame: Frame, node: Ast, parameters: Map<string, Local>, prologue = ""): string {
  // Collects the types of the body's temporaries, which are then declared inside its braces.
  const held: string[] = [];
  const inner = { ...frame, held };
  const withoutBraces = block(inner, node.body, parameters, prologue).slice(1, -1);
  const hasResult = frame.result !== "void" && frame.result !== UNKNOWN.type;
  if (hasResult && canReachEnd(node.body)) {
    const text = `the function can end without returning a value; return ${shownType(frame.result!)} at its end`;
    const closingBrace = { range: { start: node.range.end - 1, end: 0 } };
    attempt(frame, () => frame.file.fail(closingBrace, text));
  }
  // The AssemblyScript compiler cannot always prove that every path returns, so it may need an unreachable `return`.
  const needsFinalReturn = hasResult && node.body.statements.at(-1)?.kind !== "Return";
  const finalReturn = needsFinalReturn ? ` return ${zeroOf(frame.result!)}; ` : "";
  return `{${heldVariables(held)}${withoutBraces}${finalReturn}}`;
}

/**
 * A callback that has become a top-level function. The variables that it captures are extra parameters. They reach it
 * through the loop of the list method, in three pieces of code. The examples are for `(x) => x > limit`.
 */
interface LiftedCallback {
  readonly name: string;
  /** The extra arguments of the loop: ", limit" in `loop(c$, list, limit)`. */
  readonly given: string;
  /** The loop's parameters for them: ", outer$0: u32" in `function loop(c$: u32, list: u32, outer$0: u32)`. */
  readonly parameters: string;
  /** The extra arguments of the callback, within the loop: ", outer$0" in `callback$12$(c$, outer$0, entry)`. */
  readonly passed: string;
}

/**
 * Lifts the callback of a list method to a top-level function. The caller generates the method's loop.
 * @param parameterTypes the types of the callback's own parameters
 * @param resultType "bool" for a predicate, or the number type of a comparator
 */
export function callback(
  frame: Frame,
  argument: Ast,
  parameterTypes: readonly string[],
  resultType: string,
): LiftedCallback {
  const node = asFunction(frame, argument, parameterTypes.length);
  const ownParameters = callbackParameters(frame, node, parameterTypes);
  const captured = capturedVariables(frame, node, ownParameters);
  const allParameters = [...captured, ...ownParameters];
  const returned = (inner: Frame, operand: Ast): string =>
    callbackReturn(inner, operand, resultType);
  const body = bodyText(
    { ...frame, scopes: [], cursor: undefined, result: resultType, returned },
    node,
    new Map(allParameters),
  );
  const name = `callback$${node.range.start}$`;
  // Tell type inference which integer variables the body reads in full, so that they are not cut to 32 bits.
  demand(frame, body);
  frame.functions.set(
    name,
    `function ${name}(c$: u32${parameterList(allParameters)}): ${resultType} ${body}`,
  );
  const loopParameters = captured.map(([, local], index): Parameter => [`outer$${index}`, local]);
  return {
    name,
    parameters: parameterList(loopParameters),
    passed: argumentList(loopParameters),
    given: argumentList(captured),
  };
}

/** One parameter for each of the types. Those that the callback leaves out get a placeholder name. */
function callbackParameters(
  frame: Frame,
  node: Ast,
  parameterTypes: readonly string[],
): Parameter[] {
  const { file } = frame;
  if (node.parameters.length > parameterTypes.length)
    file.fail(node, `this callback can take at most ${parameterTypes.length} parameters`);
  return parameterTypes.map((type, index) => {
    const each = node.parameters[index];
    const declared = each?.type ? file.typeOf(each.type) : type;
    // The argument is passed without conversion, so it cannot be widened to i32 or f64.
    const mustBeSame = declared === "i32" || declared === "f64";
    const isCompatible = mustBeSame ? declared === type : fits(frame, type, declared);
    if (!isCompatible)
      file.fail(each!, `${each!.name.text} is ${shownType(type)}; remove its type annotation`);
    const name = each?.name.text ?? `unused$${index}`;
    const isReadOnly = !isAssigned(node.body, name);
    return [name, newLocal(type, isReadOnly)];
  });
}

/** The variables in scope that a callback's source names. Its own parameters shadow them. */
function capturedVariables(
  frame: Frame,
  node: Ast,
  ownParameters: readonly Parameter[],
): Parameter[] {
  const usedNames = new Set(frame.file.source(node).match(/[\p{ID_Continue}$]+/gu));
  const ownNames = new Set(ownParameters.map(([name]) => name));
  const inScope = new Map(frame.scopes.flatMap((scope) => [...scope]));
  // The callback gets a read-only copy (`isFixed`) that is marked as captured (`isOuter`). It cannot reach the state
  // addresses that the enclosing function has cached for the variable (`rows`), so it starts with none.
  return [...inScope]
    .filter(([name]) => usedNames.has(name) && !ownNames.has(name))
    .map(([name, local]) => [name, { ...local, isFixed: true, isOuter: true, rows: new Map() }]);
}

/** Lowers the operand of a `return` in a predicate or a comparator. */
function callbackReturn(frame: Frame, operand: Ast, resultType: string): string {
  if (resultType === "bool") return condition(frame, operand).code;
  const order = valueOf(frame, operand);
  if (order.type === "bool")
    frame.file.fail(operand, "a comparator must return a number, as in (a, b) => a - b");
  return convert(frame, operand, order, resultType);
}

/** Wraps a function that is passed by name in an arrow function: `f` becomes `(given$0) => f(given$0)`. */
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

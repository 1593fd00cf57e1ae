/**
 * Translates ("lowers") the expressions of a protocol's steps to portable code. Functions declare their types, so the
 * type of each expression follows in one pass. A file's `words` are its model's vocabulary; portable files have none.
 * A type that ends in `?` is nullable, and `frame.result` is undefined outside functions.
 */
import { meantName } from "../../../shared/check.js";
import {
  PLAIN,
  contextWord,
  portableType,
  withoutNull,
  type Member,
} from "../vocabulary/shapes.js";
import { FOR_NAMES, ONLY_CONSTANTS, adviceFor } from "./advice.js";
import { compute, numberOf, unary } from "./arithmetic.js";
import { assignment, effect } from "./assignments.js";
import { withWarning } from "./checks.js";
import { choose, condition, addNullGuard, logical, refuseChain } from "./conditions.js";
import {
  anyActs,
  checkedOwner,
  convert,
  lowerEach,
  fits,
  indexCode,
  nullOf,
  shapeOf,
  shownType,
} from "./frame.js";
import { topOf, valuesOf, type Frame } from "./frame.js";
import { NULL, type Value } from "./values.js";
import { hidesContext, resultOf } from "./functions.js";
import { pick, pushLiteral, withCallback } from "./list-calls.js";
import { math } from "./math.js";
import { apply, argumentsOf, memberOf } from "./members.js";
import { after } from "./order.js";
import { send } from "./sends.js";
import type { Declaration } from "./source.js";
import type { Ast } from "./syntax.js";
import { read, readLocal } from "./variables.js";
import { SMALL, literal, wordOf } from "./whole.js";

export function expression(frame: Frame, node: Ast): Value {
  switch (node.kind) {
    case "Identifier":
    case "PropertyAccess":
      return nameOrMember(frame, node);
    case "Call": {
      const callee = node.expression;
      const callFrame = isMutatingCall(node) ? { ...frame, changed: callee } : frame;
      return nameOrMember(callFrame, callee, node);
    }
    case "ElementAccess":
      return element(frame, node);
    case "True":
    case "False":
      return { code: node.kind.toLowerCase(), type: "bool" };
    case "Null":
      return NULL;
    case "FloatLiteral":
    case "IntegerLiteral":
      return literal(Number(node.text), node.kind === "FloatLiteral");
    case "Assertion":
      return cast(frame, node);
    case "Binary": {
      const [a, b] = valuesOf(frame, [node.left, node.right]);
      return compute(frame, node, node.sign, a!, b!);
    }
    case "Logical":
      return logical(frame, node);
    case "Chain":
      return refuseChain(frame, node);
    case "Unary":
      return node.sign === "!" ? condition(frame, node) : unary(frame, node);
    case "Assignment":
    case "Update":
    case "UpdateAfter":
      return assignment(frame, node);
    case "Sequence": {
      const before = node.values.slice(0, -1).map((each) => effect(frame, each));
      return after(before, expression(frame, node.values.at(-1)!));
    }
    case "Ternary": {
      const [test, a, b] = lowerEach(frame, [node.condition, node.ifThen, node.ifElse], (each, i) =>
        i === 0 ? condition(frame, each) : expression(frame, each),
      );
      return choose(frame, node, test!, a!, b!);
    }
    default:
      return frame.file.refuse(node);
  }
}

/** The methods that change their list, set, record or node. */
const MUTATING_METHODS =
  /^(add|delete|clear|copy|addAll|deleteAll|keepOnly|keepLarger|fill|sort|reverse|push|unshift|insert|pop|shift|remove|removeAt|inform|forget)$/;
const isMutatingCall = ({ expression: callee }: Ast): boolean =>
  callee.kind === "PropertyAccess" && MUTATING_METHODS.test(callee.property.text);

/** The value before a dot or a bracket. */
function ownerOf(frame: Frame, node: Ast): Value {
  const owner = expression(frame, node.expression);
  return checkedOwner(frame, node, node.isNullable ? addNullGuard(frame, node, owner) : owner);
}

/** Lowers a read of `list[index]`. */
function element(frame: Frame, node: Ast): Value {
  const indexNode = node.elementExpression;
  const [self, index] = lowerEach(frame, [node, indexNode], (each) =>
    each === indexNode ? expression(frame, indexNode) : ownerOf(frame, node),
  );
  const member = memberOf(frame, node, self!);
  const value = apply(frame, node, member, [
    self!,
    { code: indexCode(frame, indexNode, index!), type: "u32", acts: anyActs(index!) },
  ]);
  // `isEntry` marks a read that may be past the end of the list, and so undefined in JavaScript.
  const hasVariableLength = shapeOf(frame, self!.type)?.each?.isLive === true;
  return { ...value, isEntry: hasVariableLength };
}

/** `x as T`, and `x!`. A whole number keeps its low 32 bits. */
function cast(frame: Frame, node: Ast): Value {
  const value = expression(frame, node.expression);
  const isNullable = value.type.endsWith("?");
  // `x!` has no `toType`.
  if (node.toType === null && !isNullable) return value;
  const type = node.toType === null ? withoutNull(value.type) : frame.file.typeOf(node.toType);
  const acts = anyActs(value);
  const isInteger =
    (value.type === "i32" || portableType(value.type) === "u32") &&
    value.type !== "null" &&
    !shapeOf(frame, value.type)?.isScope;
  if (portableType(type) !== "u32" || !isInteger)
    return { code: convert(frame, node.expression, value, type), type, acts };
  const assertsNonNull = isNullable && !type.endsWith("?");
  // Writing to a null message is allowed, so it needs no warning.
  if (assertsNonNull && !fits(frame, type, "Message")) {
    const code = withWarning(frame, node, "number", value.code, nullOf(frame, value.type));
    return { code, type, acts, wasNullable: true };
  }
  const code = value.type === "i32" ? wordOf(value) : value.code;
  const isInFunction = frame.result !== undefined;
  const needsNodeIdCheck = type === "Node" && value.type !== "Node" && isInFunction;
  return {
    code: needsNodeIdCheck ? withWarning(frame, node, "node", code, contextWord("NODES")) : code,
    type,
    acts,
  };
}

/** Lowers a name or a member access, or a call to either if `call` is given. */
function nameOrMember(frame: Frame, node: Ast, call?: Ast): Value {
  const { file, words, scopes } = frame;
  const isMember = node.kind === "PropertyAccess";
  const head = isMember ? node.expression : node;
  const isNamed = head.kind === "Identifier";
  if (!isNamed && !isMember) file.refuse(node);
  // The `a` of `a` or `a.b`; "" if the owner is any other expression, as in `f().b`.
  const name = isNamed ? head.text : "";
  const local = scopes.findLast((scope) => scope.has(name))?.get(name);
  const found = local === undefined && name !== "" ? file.find(name) : undefined;
  if (isMember) {
    if (name === "Math" || name === "Number")
      return math(frame, node, `${name}.${node.property.text}`, call);
    if (found?.node.kind === "EnumDeclaration") return enumMember(frame, node, found);
    const self = ownerOf(frame, node);
    return useMember(frame, node, memberOf(frame, node, self), self, call);
  }
  if (local?.error !== undefined) throw local.error;
  if (local !== undefined) {
    return call === undefined
      ? readLocal(frame, name, local)
      : file.fail(node, `${name} is not a function`);
  }
  if (found !== undefined)
    return call === undefined ? constant(frame, node, found) : functionCall(frame, call, found);
  if (Object.hasOwn(words.globals, name))
    return useMember(frame, node, words.globals[name]!, { code: "", type: "void" }, call);
  return javaScriptGlobal(frame, node, call);
}

function javaScriptGlobal(frame: Frame, node: Ast, call: Ast | undefined): Value {
  const name = node.text;
  const soleArgument = call?.args.length === 1 ? call.args[0] : undefined;
  if (name === "Infinity" || name === "NaN") return { code: name, type: "f64" };
  if (name === "isNaN" || name === "isFinite") return math(frame, node, `Number.${name}`, call);
  if (name === "Number" && soleArgument)
    return numberOf(frame, soleArgument, expression(frame, soleArgument));
  if (name === "Boolean" && soleArgument) return condition(frame, soleArgument);
  const { file, words, scopes } = frame;
  const known = [
    ...scopes.flatMap((scope) => [...scope.keys()]),
    ...file.names(),
    ...Object.keys(words.globals),
  ];
  return file.fail(
    node,
    `cannot find ${name}${adviceFor(FOR_NAMES, name) || meantName(name, known)}`,
  );
}

/** Lowers a read of a member of `self`, or a call to it. Only methods have `takes`, their parameter list. */
function useMember(
  frame: Frame,
  node: Ast,
  member: Member,
  self: Value,
  call: Ast | undefined,
): Value {
  const { takes } = member;
  const isMethod = takes !== undefined;
  const isCalled = call !== undefined;
  if (isMethod !== isCalled) {
    frame.file.fail(
      node,
      `${frame.file.source(node)} ${call ? "is not a function" : "must be called"}`,
    );
  }
  if (call === undefined) {
    const value = apply(frame, node, member, [self]);
    const isLength =
      node.property?.text === "length" && shapeOf(frame, self.type)?.each !== undefined;
    const yieldsOwner = member.get === "%0"; // `get` is a code template, and `%0` is the owner
    const isId = yieldsOwner && member.type === "u32" && node.property?.text === "id";
    if (!isLength && !isId) return value;
    // Lengths and ids have a known range. The list of all nodes is never empty.
    const min = self.type === "nodes" ? 1 : 0;
    const [, maxI32] = SMALL;
    return { ...value, range: [min, maxI32] };
  }
  // Some methods have their own lowering: those that send or set a timer (`sends`), `node.pick` (`picks`), those that
  // take a callback (`loop`), and `push` (`grows`).
  if (member.sends !== undefined) return send(frame, call, member, self);
  if (member.picks === true) return pick(frame, call, member, self);
  const requiresCallback = member.get === ""; // no template for a call without one
  if (member.loop !== undefined && (call.args.length > 0 || requiresCallback))
    return withCallback(frame, call, member, self);
  const passesObjectLiteral = call.args.length === 1 && call.args[0]!.kind === "ObjectLiteral";
  if (member.grows !== undefined && passesObjectLiteral)
    return pushLiteral(frame, call, member, self);
  return { ...apply(frame, call, member, [self, ...argumentsOf(frame, call, takes!)]), acts: true };
}

/** A member of an enumeration of portable code, such as `Cell.sums`. */
function enumMember({ file }: Frame, node: Ast, found: Declaration): Value {
  const name = node.property.text;
  const known = found.node.values.map((each) => each.text);
  if (!known.includes(name))
    file.fail(node, `${node.expression.text} has no ${name}${meantName(name, known)}`);
  return { code: `(${file.source(node)} as u32)`, type: "u32" };
}

/** Lowers a reference to a top-level constant, which may be declared in another file. */
function constant(frame: Frame, node: Ast, { file, node: found }: Declaration): Value {
  if (found.kind === "FunctionDeclaration") frame.file.fail(node, `${node.text} must be called`);
  if (found.kind !== "VariableDeclaration") file.refuse(found);
  if (found.initializer === null) return file.fail(found, ONLY_CONSTANTS);
  const isAtTopLevel = frame.result === undefined;
  if (isAtTopLevel && file === frame.file && found.range.end > node.range.start)
    file.fail(node, `${node.text} is used before it has a value; declare it first`);
  const declared = found.type === null ? undefined : file.typeOf(found.type);
  const isPortable = file.words === undefined;
  const inlines = frame.inlines === true && !isPortable;
  if (declared !== undefined && !inlines) return { code: node.text, type: declared };
  // Inline nested constants, because the exact value may be used in files that do not import them.
  const top = { ...topOf(frame, file), inlines: true };
  const value = expression(top, found.initializer);
  if (declared !== undefined) return { code: convert(top, found, value, declared), type: declared };
  const { type, exact, range, isClamped = false } = value;
  // AssemblyScript infers i32 for an untyped integer constant in portable code.
  if (isPortable) return { code: `(${node.text} as ${type})`, type };
  // Where integer arithmetic wraps at 32 bits, exact values and ranges are not tracked.
  if (frame.file.wraps) return { code: node.text, type };
  return inlines
    ? value
    : { code: node.text, type, isClamped, ...(exact && { exact }), ...(range && { range }) };
}

/** Requires the first argument to be the context `c`. Any other value would make the function read unrelated memory. */
function checkContext({ file, scopes }: Frame, call: Ast): void {
  // The context parameter declares its type, so a `c` with an inferred type (`guess`) is some other variable.
  const isOtherVariable = scopes.findLast((scope) => scope.has("c"))?.get("c")?.guess !== undefined;
  if (call.args[0]?.text === "c" && !isOtherVariable) return;
  file.fail(
    call,
    `the first parameter c of ${call.expression.text} is reserved for the context; rename it`,
  );
}

/** The name and type of each parameter of a function, and in `otherwise` the code of its default value. */
function declaredParameters(frame: Frame, { file, node }: Declaration) {
  return node.parameters.map((each) => {
    const type = file.parameterType(each);
    const defaultValue = each.initializer;
    if (defaultValue === null) return { name: each.name.text, type };
    const withoutMinus =
      defaultValue.sign === "-" ? (defaultValue.operand ?? defaultValue) : defaultValue;
    const isLiteral = /^(\w+Literal|True|False|Null)$/.test(withoutMinus.kind);
    if (!isLiteral)
      file.fail(defaultValue, "the default of a parameter must be a number, true, false or null");
    const top = topOf(frame, file);
    return {
      name: each.name.text,
      type,
      otherwise: convert(top, defaultValue, expression(top, defaultValue), type),
    };
  });
}

function functionCall(frame: Frame, call: Ast, found: Declaration): Value {
  const { file, node } = found;
  const name = call.expression.text;
  if (node.kind !== "FunctionDeclaration") frame.file.fail(call, `${name} is not a function`);
  const takes = declaredParameters(frame, found);
  const isPortable = file.words === undefined;
  // A lowered function receives the context either as its own first parameter `c`, or as `c$`, which is added here.
  const addsContext = hidesContext(found);
  if (!isPortable && !addsContext) checkContext(frame, call);
  const codes = argumentsOf(frame, call, takes).map(({ code }) => code);
  const code = `${name}(${[...(addsContext ? ["c$"] : []), ...codes].join(", ")})`;
  const result = resultOf(frame, found);
  const { type } = result;
  if (shapeOf(frame, type) === undefined && !PLAIN.includes(withoutNull(type))) {
    frame.file.fail(call, `${name} returns ${shownType(type)}, which this model does not declare`);
  }
  // In TypeScript, portable code may return a u32 as a negative number.
  const mayBeSigned = isPortable && type === "u32";
  return { ...read(frame, mayBeSigned ? `(${code} >>> 0)` : code, result), acts: true };
}

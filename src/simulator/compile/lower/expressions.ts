/**
 * Translates ("lowers") the expressions of a protocol's steps to portable code. Functions declare their types, so the
 * type of each expression follows in one pass. A type that ends in `?` is nullable.
 *
 * Each expression becomes a `Value`: its `code`, its `type`, and in `acts` whether it may have side effects.
 * `words` is the vocabulary of a file: the types and globals that its model provides. A portable file has none.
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
  isAtTopLevel,
  nullOf,
  shapeOf,
  shownType,
} from "./frame.js";
import { topOf, valuesOf, type Frame } from "./frame.js";
import { NULL, type Local, type Value } from "./values.js";
import { hidesContext, resultOf } from "./functions.js";
import { pick, pushLiteral, withCallback } from "./list-calls.js";
import { math } from "./math.js";
import { apply, argumentsOf, memberOf } from "./members.js";
import { after } from "./order.js";
import { send } from "./sends.js";
import type { Declaration } from "./source.js";
import type { Ast } from "./syntax.js";
import { read, readLocal } from "./variables.js";
import { SMALL, bitsOf, literal } from "./whole.js";

export function expression(frame: Frame, node: Ast): Value {
  switch (node.kind) {
    case "Identifier":
    case "PropertyAccess":
      return nameOrMember(frame, node);
    case "Call": {
      const callee = node.expression;
      // `changed` tells the runtime checks what the call writes to, as it does for the target of an assignment.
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
  const [owner, index] = lowerEach(frame, [node, indexNode], (each) =>
    each === indexNode ? expression(frame, indexNode) : ownerOf(frame, node),
  );
  const member = memberOf(frame, node, owner!);
  const value = apply(frame, node, member, [
    owner!,
    { code: indexCode(frame, indexNode, index!), type: "u32", acts: anyActs(index!) },
  ]);
  // `each` describes how to iterate over a type, and `isLive` says that its end can move. A read of such a list may be
  // past the end, and so undefined in JavaScript. `isEntry` marks that.
  const hasVariableLength = shapeOf(frame, owner!.type)?.each?.isLive === true;
  return { ...value, isEntry: hasVariableLength };
}

/** Lowers `x as T` and `x!`. */
function cast(frame: Frame, node: Ast): Value {
  const value = expression(frame, node.expression);
  const isNullable = value.type.endsWith("?");
  // `x!` has no `toType`.
  if (node.toType === null && !isNullable) return value;
  const type = node.toType === null ? withoutNull(value.type) : frame.file.typeOf(node.toType);
  if (isStoredAsInteger(frame, value.type) && portableType(type) === "u32")
    return castToU32(frame, node, value, type);
  return { code: convert(frame, node.expression, value, type), type, acts: anyActs(value) };
}

/** True for i32, u32 and the model's types, such as Node, which are all stored as a u32. */
function isStoredAsInteger(frame: Frame, type: string): boolean {
  const isNamespace = shapeOf(frame, type)?.isScope === true;
  if (type === "null" || isNamespace) return false;
  return type === "i32" || portableType(type) === "u32";
}

/**
 * Casts an integer to a `type` that is stored as a u32. The value keeps its 32 bits. If runtime checks are on, they
 * warn of two mistakes, and `withWarning` takes the name of the check:
 * - "number": a null is cast to a non-null type;
 * - "node": a number that is not a node's id is cast to Node.
 */
function castToU32(frame: Frame, node: Ast, value: Value, type: string): Value {
  const acts = anyActs(value);
  const assertsNonNull = value.type.endsWith("?") && !type.endsWith("?");
  // Writing to a null message is allowed, so it needs no warning.
  if (assertsNonNull && !fits(frame, type, "Message")) {
    const code = withWarning(frame, node, "number", value.code, nullOf(frame, value.type));
    return { code, type, acts, wasNullable: true };
  }
  const code = value.type === "i32" ? bitsOf(value, "u32") : value.code;
  const needsNodeIdCheck = type === "Node" && value.type !== "Node" && !isAtTopLevel(frame);
  return {
    code: needsNodeIdCheck ? withWarning(frame, node, "node", code, contextWord("NODES")) : code,
    type,
    acts,
  };
}

/** Lowers a name or a member access, or a call to either if `call` is given. */
function nameOrMember(frame: Frame, node: Ast, call?: Ast): Value {
  if (node.kind === "PropertyAccess") return memberAccess(frame, node, call);
  if (node.kind !== "Identifier") frame.file.refuse(node);
  return identifier(frame, node, call);
}

function findLocal({ scopes }: Frame, name: string): Local | undefined {
  return scopes.findLast((scope) => scope.has(name))?.get(name);
}

/** Lowers `a.b` or `a.b(…)`, where `a` is `Math`, `Number`, an enumeration or a value. */
function memberAccess(frame: Frame, node: Ast, call: Ast | undefined): Value {
  if (node.expression.kind === "Identifier") {
    const ownerName = node.expression.text;
    const isLocal = findLocal(frame, ownerName) !== undefined;
    const declaration = isLocal ? undefined : frame.file.find(ownerName);
    if (ownerName === "Math" || ownerName === "Number")
      return math(frame, node, `${ownerName}.${node.property.text}`, call);
    if (declaration?.node.kind === "EnumDeclaration") return enumMember(frame, node, declaration);
  }
  const owner = ownerOf(frame, node);
  return useMember(frame, node, memberOf(frame, node, owner), owner, call);
}

/** Lowers `a` or `a(…)`. Tries the variables, the file's declarations, the model's globals, then JavaScript's. */
function identifier(frame: Frame, node: Ast, call: Ast | undefined): Value {
  const { file, words } = frame;
  const name = node.text;
  const local = findLocal(frame, name);
  if (local?.error !== undefined) throw local.error;
  if (local !== undefined) {
    return call === undefined
      ? readLocal(frame, name, local)
      : file.fail(node, `${name} is not a function`);
  }
  const found = file.find(name);
  if (found !== undefined)
    return call === undefined ? constant(frame, node, found) : functionCall(frame, call, found);
  if (Object.hasOwn(words.globals, name)) {
    const noOwner = { code: "", type: "void" };
    return useMember(frame, node, words.globals[name]!, noOwner, call);
  }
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

/** Lowers a read of a member of `owner`, or a call to it. Only methods have `takes`, their parameter list. */
function useMember(
  frame: Frame,
  node: Ast,
  member: Member,
  owner: Value,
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
  if (call === undefined) return readProperty(frame, node, member, owner);
  // Some methods have their own lowering: those that send or set a timer (`sends`), `node.pick` (`picks`), those that
  // take a callback (`loop`), and `push` (`grows`).
  if (member.sends !== undefined) return send(frame, call, member, owner);
  if (member.picks === true) return pick(frame, call, member, owner);
  const requiresCallback = member.get === ""; // no template for a call without one
  if (member.loop !== undefined && (call.args.length > 0 || requiresCallback))
    return withCallback(frame, call, member, owner);
  const passesObjectLiteral = call.args.length === 1 && call.args[0]!.kind === "ObjectLiteral";
  if (member.grows !== undefined && passesObjectLiteral)
    return pushLiteral(frame, call, member, owner);
  return {
    ...apply(frame, call, member, [owner, ...argumentsOf(frame, call, takes!)]),
    acts: true,
  };
}

/** Lowers a read of a property. The value of a `length` or an `id` also gets its range. */
function readProperty(frame: Frame, node: Ast, member: Member, owner: Value): Value {
  const value = apply(frame, node, member, [owner]);
  const name = node.property?.text;
  const isIterable = shapeOf(frame, owner.type)?.each !== undefined;
  const isLength = name === "length" && isIterable;
  const yieldsOwner = member.get === "%0"; // `get` is a code template, and `%0` is the owner
  const isId = name === "id" && yieldsOwner && member.type === "u32";
  if (!isLength && !isId) return value;
  // The list of all nodes is never empty.
  const min = owner.type === "nodes" ? 1 : 0;
  const [, maxI32] = SMALL;
  return { ...value, range: [min, maxI32] };
}

/** A member of an enumeration of portable code, such as `Cell.sums`. */
function enumMember({ file }: Frame, node: Ast, found: Declaration): Value {
  const name = node.property.text;
  const known = found.node.values.map((each) => each.text);
  if (!known.includes(name))
    file.fail(node, `${node.expression.text} has no ${name}${meantName(name, known)}`);
  return { code: `(${file.source(node)} as u32)`, type: "u32" };
}

/**
 * Lowers a reference to a top-level constant. `frame.file` has the reference and `file` the declaration; they differ if
 * the constant is imported. The code is the constant's name, unless `frame.inlines` asks for its initialiser instead.
 * A constant of a portable file is never inlined.
 */
function constant(frame: Frame, node: Ast, { file, node: declaration }: Declaration): Value {
  if (declaration.kind === "FunctionDeclaration")
    frame.file.fail(node, `${node.text} must be called`);
  if (declaration.kind !== "VariableDeclaration") file.refuse(declaration);
  if (declaration.initializer === null) return file.fail(declaration, ONLY_CONSTANTS);
  if (isAtTopLevel(frame) && file === frame.file && declaration.range.end > node.range.start)
    file.fail(node, `${node.text} is used before it has a value; declare it first`);

  // With a declared type, the name is enough, unless the constant is inlined.
  const declaredType = declaration.type === null ? undefined : file.typeOf(declaration.type);
  const isPortable = file.words === undefined;
  const inlines = frame.inlines === true && !isPortable;
  if (declaredType !== undefined && !inlines) return { code: node.text, type: declaredType };

  // Otherwise the initialiser is lowered, for its code or its type. Parts of that code may end up in `frame.file`,
  // which need not import the constants that the initialiser names. Those constants are therefore inlined.
  const top = { ...topOf(frame, file), inlines: true };
  const initial = expression(top, declaration.initializer);
  if (declaredType !== undefined)
    return { code: convert(top, declaration, initial, declaredType), type: declaredType };

  // Without a declared type, the constant has the type of its initialiser.
  const { type } = initial;
  // The cast is needed because AssemblyScript infers i32 for an untyped integer constant in portable code.
  if (isPortable) return { code: `(${node.text} as ${type})`, type };
  // In a file whose integer arithmetic wraps at 32 bits, overflow is not tracked.
  if (frame.file.wraps) return { code: node.text, type };
  return inlines ? initial : namedValue(node.text, initial);
}

/**
 * A value that is read by `name`, but keeps what is known about its overflow: its `range`, code for its `exact` value
 * as an f64, and whether its 32-bit form is clamped rather than wrapped.
 */
function namedValue(name: string, { type, exact, range, isClamped = false }: Value): Value {
  return { code: name, type, isClamped, ...(exact && { exact }), ...(range && { range }) };
}

/**
 * Requires the first argument to be `c`, the address of the worker's context. Any other value would make the function
 * read unrelated memory.
 */
function checkContext(frame: Frame, call: Ast): void {
  const { file } = frame;
  // The context parameter declares its type, so a `c` with an inferred type (`guess`) is some other variable.
  const isOtherVariable = findLocal(frame, "c")?.guess !== undefined;
  if (call.args[0]?.text === "c" && !isOtherVariable) return;
  file.fail(
    call,
    `the first parameter of ${call.expression.text} is named c, which is reserved for the context; rename the parameter`,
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
      file.fail(defaultValue, "a parameter's default value must be a number, true, false or null");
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

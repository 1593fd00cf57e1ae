/**
 * Generates model.ts, the type declarations that tsc and editors use for a protocol's steps. They come from the
 * vocabulary, which lists the types ("shapes") and globals that steps can use. Nothing in model.ts runs: the compiler
 * of steps removes its import.
 */
import {
  PLAIN,
  withoutNull,
  type Argument,
  type Member,
  type Shape,
  type Vocabulary,
} from "./shapes.js";

/** The first line of a generated model.ts, which tells it apart from one that the user wrote. */
export const WRITTEN =
  "/** Written by hearsay from the model of the declaration; do not edit. */\n";

const SEND_OPTIONS =
  "export type SendOptions = { bytes?: u32; after?: u32; isCopy?: bool; overTcp?: bool; inOrder?: bool; isLossless?: bool };\n";

/** Declares `Members$<T>`, an object literal with any of the properties of the record T, but none of its methods. */
const RECORD_LITERAL =
  "type Members$<T> = { [K in keyof T as T[K] extends Function ? never : K]?: T[K] };\n";

/** Parameter names for a callback, by its return type: a predicate returns bool, and a comparator returns f64. */
const CALLBACK_PARAMETERS: Readonly<Record<string, readonly string[]>> = {
  bool: ["entry", "index"],
  f64: ["a", "b"],
};

/**
 * Returns the text of model.ts.
 * @param numberTypesModule the import path of the module that declares u32 and the like, such as "hearsay/steps"
 */
export function typesText(
  { shapes, aliases, globals }: Vocabulary,
  numberTypesModule: string,
): string {
  const types = Object.entries(shapes).map(([type, shape]) => typeDeclaration(type, shape));
  const aliasDeclarations = Object.entries(aliases).map(
    ([name, type]) => `export type ${name} = ${typeScriptName(type)};\n`,
  );
  const globalDeclarations = Object.entries(globals).map(([name, member]) => {
    return `export declare ${isMethod(member) ? "function" : "const"} ${name}${signature(member)};\n`;
  });
  return [
    WRITTEN,
    `import type {} from "${numberTypesModule}";\n`,
    SEND_OPTIONS,
    RECORD_LITERAL,
    ...types,
    ...aliasDeclarations,
    ...globalDeclarations,
  ].join("");
}

/**
 * Declares one type. Every value in steps is a number at run time, so a brand lets tsc keep the types apart:
 *
 *     export type Node = number & {
 *       readonly $Node: true;
 *       readonly isInformed: bool;
 *     };
 *
 * A scope, such as `settings`, is only a namespace for its members, so it becomes a plain object type.
 */
function typeDeclaration(type: string, { base, isScope, members, each: iteration }: Shape): string {
  const name = typeScriptName(type);
  const head = isScope ? "{\n" : `${base ?? "number"} & {\n  readonly $${name}: true;\n`;
  const lines = Object.entries(members).map(([key, member]) => memberLine(key, member));
  if (iteration !== undefined) {
    const entryType = typeScriptName(iteration.type);
    lines.push(
      `  [Symbol.iterator](): Iterator<${entryType}>;\n`,
      `  forEach(callback: (entry: ${entryType}, index: u32) => unknown): void;\n`,
    );
  }
  return `export type ${name} = ${head}${lines.join("")}};\n`;
}

function memberLine(name: string, member: Member): string {
  const isUnavailable = member.refusal !== undefined;
  if (isUnavailable) return "";
  const isReadOnlyProperty = !member.set && !isMethod(member);
  return `  ${isReadOnlyProperty ? "readonly " : ""}${name}${signature(member)};\n`;
}

/** `takes` lists the parameters of a method. A property has no such list. */
function isMethod(member: Member): boolean {
  return member.takes !== undefined;
}

/** The text after a member's name: `: Type` for a property, or `(parameters): Type` for a method. */
function signature(member: Member): string {
  // `node.pick` is generic in the type of the list's entries.
  const isNodePick = member.picks === true;
  if (isNodePick)
    return "<T>(number: u32, list: { readonly length: u32; readonly [index: number]: T }): T | null";
  const callback = member.loop;
  if (callback !== undefined) return signatureWithCallback(member, callback);
  // `push` onto a list of records accepts a record or an object literal.
  const isRecordPush = member.grows !== undefined;
  if (isRecordPush) {
    const record = typeScriptName(member.takes![0]!.type);
    return `(value: ${record} | Members$<${record}>): u32`;
  }
  if (!isMethod(member)) return `: ${typeScriptName(member.type)}`;
  return `(${methodParameters(member).join(", ")}): ${typeScriptName(member.type)}`;
}

/** The signature of a method such as `find`: `(callback: (entry: Node, index: u32) => unknown): Node | null`. */
function signatureWithCallback(method: Member, callback: NonNullable<Member["loop"]>): string {
  const parameters = callback.takes
    .map((type, i) => `${CALLBACK_PARAMETERS[callback.result]![i]}: ${typeScriptName(type)}`)
    .join(", ");
  const result = callback.result === "bool" ? "unknown" : callback.result;
  // `get` is the code of a call without a callback, such as `sort()`. It is empty if the method has no such form.
  const needsCallback = method.get === "";
  return `(callback${needsCallback ? "" : "?"}: (${parameters}) => ${result}): ${typeScriptName(method.type)}`;
}

/**
 * Declares a method's parameters. A method that sends a message or sets a timer also takes its contents as an object,
 * and a message has options too: `members: { count: u32 }, options?: SendOptions`.
 */
function methodParameters({ takes, sends }: Member): string[] {
  const hasDefault = (parameter: Argument): boolean => Boolean(parameter.otherwise);
  const parameters = takes!.map((parameter) => typedName(parameter, hasDefault(parameter)));
  if (sends === undefined) return parameters;
  if (sends.members.length > 0) {
    const members = sends.members.map((member) => typedName(member, member.isOptional));
    const isOptional = sends.members.every((member) => member.isOptional);
    parameters.push(`members${isOptional ? "?" : ""}: { ${members.join("; ")} }`);
  }
  const { letter: messageOrTimer } = sends;
  if (!messageOrTimer.isTimer) parameters.push("options?: SendOptions");
  return parameters;
}

function typedName({ name, type }: Argument, isOptional: boolean): string {
  return `${name}${isOptional ? "?" : ""}: ${typeScriptName(type)}`;
}

/**
 * The TypeScript name of a type: `Node?` becomes `Node | null`. Primitive types (PLAIN) and capitalised names are kept.
 * Any other type gets an identifier that starts with `$`: `typeof Kind` becomes `$typeof_Kind`.
 */
function typeScriptName(type: string): string {
  const name = withoutNull(type);
  const isNamed = PLAIN.includes(name) || /^[A-Z]\w*$/.test(name);
  const identifier = isNamed
    ? name
    : `$${name.replaceAll("?", "OrNull").replaceAll("<=", "UpTo").replace(/\W/g, "_")}`;
  const isNullable = name !== type;
  return isNullable ? `${identifier} | null` : identifier;
}

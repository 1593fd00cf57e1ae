/** Generates model.ts, the type declarations that tsc and editors use for steps. The lowering removes its import. */
import { PLAIN, withoutNull, type Member, type Vocabulary } from "./shapes.js";

/** First line of model.ts. A model.ts without this line was written by the user. */
export const WRITTEN =
  "/** Written by hearsay from the model of the declaration; do not edit. */\n";

/** The TypeScript name of a type. Anonymous types are given a name that starts with `$`. */
function typeScriptName(type: string): string {
  const name = withoutNull(type);
  const isNamed = PLAIN.includes(name) || /^[A-Z]\w*$/.test(name);
  const identifier = isNamed
    ? name
    : `$${name.replaceAll("?", "OrNull").replaceAll("<=", "UpTo").replace(/\W/g, "_")}`;
  const isNullable = name !== type;
  return isNullable ? `${identifier} | null` : identifier;
}

/** Parameter names for a callback, by its return type. */
const CALLBACKS: Readonly<Record<string, readonly string[]>> = {
  bool: ["entry", "index"],
  f64: ["a", "b"],
};

/** The signature of a method that takes a callback, such as `find` or `sort`. `loop` describes the callback. */
function callbackSignature(type: string, get: string, loop: NonNullable<Member["loop"]>): string {
  const parameters = loop.takes
    .map((each, i) => `${CALLBACKS[loop.result]![i]}: ${typeScriptName(each)}`)
    .join(", ");
  const result = loop.result === "bool" ? "unknown" : loop.result;
  // `get` is the template for a call without a callback, which `sort` may have.
  const needsCallback = get === "";
  return `(callback${needsCallback ? "" : "?"}: (${parameters}) => ${result}): ${typeScriptName(type)}`;
}

/** The text after a member's name: `: Type` for a property, or `(parameters): Type` for a method. See Member. */
function signature({ type, get, takes, sends, loop, grows, picks }: Member): string {
  // `node.pick` is generic in the type of the list's entries.
  if (picks === true)
    return "<T>(number: u32, list: { readonly length: u32; readonly [index: number]: T }): T | null";
  if (loop !== undefined) return callbackSignature(type, get, loop);
  // Only `push` onto a list of records has `grows`. It also accepts an object literal.
  if (grows !== undefined)
    return `(value: ${typeScriptName(takes![0]!.type)} | Members$<${typeScriptName(takes![0]!.type)}>): u32`;
  const isProperty = takes === undefined;
  if (isProperty) return `: ${typeScriptName(type)}`;
  const list = takes.map(
    (each) => `${each.name}${each.otherwise ? "?" : ""}: ${typeScriptName(each.type)}`,
  );
  if (sends !== undefined && sends.members.length > 0) {
    const members = sends.members.map(
      (m) => `${m.name}${m.isOptional ? "?" : ""}: ${typeScriptName(m.type)}`,
    );
    const isOptional = sends.members.every((member) => member.isOptional);
    list.push(`members${isOptional ? "?" : ""}: { ${members.join("; ")} }`);
  }
  const sendsMessage = sends?.letter.isTimer === false;
  if (sendsMessage) list.push("options?: SendOptions");
  return `(${list.join(", ")}): ${typeScriptName(type)}`;
}

/** @param steps the module that declares u32 and the other numbers */
export function typesText({ shapes, aliases, globals }: Vocabulary, steps: string): string {
  const types = Object.entries(shapes).map(([type, { base, isScope, members, each }]) => {
    const lines = Object.entries(members).map(([name, member]) => {
      const isUnavailable = member.refusal !== undefined;
      if (isUnavailable) return "";
      const isReadOnlyProperty = !member.set && !member.takes;
      return `  ${isReadOnlyProperty ? "readonly " : ""}${name}${signature(member)};\n`;
    });
    // Values are branded numbers, so that tsc keeps their types apart.
    const head = isScope
      ? "{\n"
      : `${base ?? "number"} & {\n  readonly $${typeScriptName(type)}: true;\n`;
    const iterationMethods =
      each === undefined
        ? ""
        : `  [Symbol.iterator](): Iterator<${typeScriptName(each.type)}>;\n` +
          `  forEach(callback: (entry: ${typeScriptName(each.type)}, index: u32) => unknown): void;\n`;
    return `export type ${typeScriptName(type)} = ${head}${lines.join("")}${iterationMethods}};\n`;
  });
  const aliasDeclarations = Object.entries(aliases).map(
    ([name, type]) => `export type ${name} = ${typeScriptName(type)};\n`,
  );
  const globalDeclarations = Object.entries(globals).map(([name, member]) => {
    return `export declare ${member.takes ? "function" : "const"} ${name}${signature(member)};\n`;
  });
  const options =
    "export type SendOptions = { bytes?: u32; after?: u32; isCopy?: bool; overTcp?: bool; inOrder?: bool; isLossless?: bool };\n";
  return [
    WRITTEN,
    `import type {} from "${steps}";\n`,
    options,
    "type Members$<T> = { [K in keyof T as T[K] extends Function ? never : K]?: T[K] };\n",
    ...types,
    ...aliasDeclarations,
    ...globalDeclarations,
  ].join("");
}

/**
 * Suggested alternatives for constructs that steps do not support. advice.test.ts follows each
 * suggestion and compiles the result.
 */
const USE_ENUM = "use an enum from the model instead of a string";
const USE_TOP_LEVEL_FUNCTION =
  "declare the function outside of other functions, and call it by its name";
const USE_MODEL_STATE =
  "declare a list, a set or a record in the model; use `scratch` for temporary values";
const USE_MODEL_TYPES = "declare it under `types` in the model";
const USE_LOOP = "use a loop with for … of";

export const ONLY_CONSTANTS =
  "a variable outside functions must be a const: declare mutable state in the model";

/** Advice for an unsupported construct, by the kind of syntax node. */
export const FOR_FORMS: Readonly<Record<string, string>> = {
  Text: USE_ENUM,
  TemplateLiteral: USE_ENUM,
  Function: USE_TOP_LEVEL_FUNCTION,
  FunctionDeclaration: USE_TOP_LEVEL_FUNCTION,
  ArrayLiteral: USE_MODEL_STATE,
  ObjectLiteral: USE_MODEL_STATE,
  NewExpression: USE_MODEL_STATE,
  ClassDeclaration: USE_MODEL_STATE,
  ObjectExpression: "name each member, as in { term: m.term }",
  Pattern: "declare each variable in its own statement",
  LoopPattern: "use an index loop, as in for (let i = 0; i < list.length; i++)",
  ForInStatement: USE_LOOP,
  SpreadElement: USE_LOOP,
  LabeledStatement: "move the loops into a function, and use return to exit them",
  ThrowStatement: "declare an invariant under `never`, or increment a count when this happens",
  EnumDeclaration: "declare it under `enums` in the model",
  TSTypeAliasDeclaration: USE_MODEL_TYPES,
  TSInterfaceDeclaration: USE_MODEL_TYPES,
  OptionalParameter: "give it a default value",
  RestElement: "name each parameter, or pass a list declared in the model",
  BigInt: "omit the BigInt suffix `n`; an f64 is exact up to 2^53",
};

/** Names to use in error messages for constructs that are not obvious from the quoted source line. */
export const FORM_NAMES: Readonly<Record<string, string>> = {
  Ambient: "declare",
  AsyncFunction: "async functions or generators",
  BigInt: "BigInt",
  Generic: "generics",
  OptionalParameter: "optional parameters",
  RestElement: "rest parameters",
  TSDeclareFunction: "overloads",
  TSModuleDeclaration: "namespaces",
  TSSatisfiesExpression: "satisfies",
  TypeExport: "exports of types",
};

/** Advice for an unsupported JavaScript global, by its name. */
export const FOR_NAMES: Readonly<Record<string, string>> = {
  undefined: "write null",
  console: "use a count or a gauge, or look at the nodes with --microscope",
  Date: "use `now`, the current time in ticks",
  performance: "use `now`, the current time in ticks",
  setTimeout: "declare a timer, and set it with node.later",
};

/** Advice for a member that a list or a set lacks, by its name. */
export const FOR_MEMBERS: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    ["forEach", "map", "filter", "reduce", "slice"].map((name) => [name, USE_LOOP]),
  ),
  splice: 'a list like "u32[<=8]" has removeAt(i) and insert(i, x)',
  size: "a set has count(), and a list has length",
  ...Object.fromEntries(
    ["push", "pop", "shift", "unshift", "insert", "remove", "removeAt"].map((name) => [
      name,
      'only a list like "u32[<=8]" can change its length',
    ]),
  ),
};

/** Suggests a conversion for a type mismatch. */
export function forTypes(
  given: string,
  wanted: string,
  isEnumeration: boolean,
): string | undefined {
  const isNumber = (type: string): boolean => ["u32", "i32", "f64"].includes(type);
  if (given === "bool" && isNumber(wanted)) return "use Number(x) to convert it to 1 or 0";
  if (wanted === "bool") return isNumber(given) ? "compare it with 0" : "compare it with null";
  if (given === "f64") return "use Math.floor to get an integer";
  if (given === "i32" && wanted === "u32") return "write `as u32` if it cannot be negative";
  if (!isNumber(given)) return undefined;
  if (wanted === "Node") return "use nodes[i] to get a node by its id";
  return isEnumeration ? `write \`as ${wanted}\`` : undefined;
}

/** The table's advice as a suffix for an error message, or "" if it has none. */
export function adviceFor(table: Readonly<Record<string, string>>, key: string): string {
  return Object.hasOwn(table, key) ? `; ${table[key]}` : "";
}

/**
 * Patches a compiled module so that Node accepts it, without shifting source positions. Vitest and ts-node are lenient
 * in two ways: a missing import is undefined (as when a type is re-exported without `type`), and ES modules can use
 * `require`, `__filename` and `__dirname`.
 *
 * The functions take the module's text as `source`, and its parsed top-level statements as `body`.
 */

/**
 * The URL prefix of a module that exports `require`, `__filename` and `__dirname` for the file
 * whose URL follows.
 */
export const COMMON_NAMES = "hearsay:common-names#";

/** The part of an ESTree node that is used here. */
export interface SyntaxNode {
  readonly type: string;
  readonly start: number;
  readonly end: number;
  readonly name?: string;
  readonly value?: unknown;
  readonly source?: SyntaxNode | null;
  readonly specifiers?: readonly SyntaxNode[];
  readonly local?: SyntaxNode;
  readonly imported?: SyntaxNode;
  readonly exported?: SyntaxNode | null;
  readonly declaration?: SyntaxNode | null;
  readonly declarations?: readonly SyntaxNode[];
  readonly id?: SyntaxNode | null;
  readonly properties?: readonly SyntaxNode[];
  readonly elements?: readonly (SyntaxNode | null)[];
  readonly argument?: SyntaxNode;
  readonly left?: SyntaxNode;
}

export function nameOf(node: SyntaxNode): string {
  return node.name ?? String(node.value);
}

/** Names that a declaration or a pattern binds. `const { a, b: [c = 1], ...d } = x` binds a, c and d. */
function boundNames(node: SyntaxNode | null | undefined): string[] {
  if (node === null || node === undefined) return [];
  if (node.type === "Identifier") return [node.name!];
  if (node.type === "Property") return boundNames(node.value as SyntaxNode);
  if (node.type === "ImportDeclaration") return node.specifiers!.map(({ local }) => local!.name!);
  if (!/Declarat|Pattern|RestElement/.test(node.type)) return [];
  if (node.declarations) return node.declarations.flatMap(boundNames); // const a = 1, b = 2
  if (node.properties) return node.properties.flatMap(boundNames); // { a, b }
  if (node.elements) return node.elements.flatMap(boundNames); // [a, b]
  if (node.declaration) return boundNames(node.declaration); // export const a = 1
  if (node.id) return boundNames(node.id); // function a() {}, class A {}, or the `a = 1` of a const
  if (node.left) return boundNames(node.left); // a = 1, as a default in a pattern
  return boundNames(node.argument); // ...a
}

/** @returns the names that a module exports itself, and as `stars` the "./m" of each `export * from "./m"` */
export function exportsOf(body: readonly SyntaxNode[]): { names: string[]; stars: string[] } {
  const found = { names: [] as string[], stars: [] as string[] };
  for (const node of body) {
    if (node.type === "ExportDefaultDeclaration") found.names.push("default");
    if (node.type === "ExportNamedDeclaration") {
      found.names.push(
        ...boundNames(node),
        ...node.specifiers!.map((one) => nameOf(one.exported!)),
      );
    }
    if (node.type !== "ExportAllDeclaration") continue;
    if (node.exported) found.names.push(nameOf(node.exported));
    else found.stars.push(nameOf(node.source!));
  }
  return found;
}

export function isCommonJs(source: string, body: readonly SyntaxNode[]): boolean {
  const isModule = body.some(({ type }) => /^(Import|Export)/.test(type));
  return !isModule && /\bmodule\.exports\b|\bexports[.[,]/.test(source);
}

/** Whether a top-level statement uses the `exports` of CommonJS, and not a variable such as a WASM instance's. */
export function setsCommonExports(source: string, body: readonly SyntaxNode[]): boolean {
  return body.some(({ start, end }) => {
    const name = /^(module(?=\.exports\b)|exports\b)/.exec(source.slice(start, end))?.[0];
    return name !== undefined && !body.flatMap(boundNames).includes(name);
  });
}

/**
 * Blanks out each import or re-export of a name that its module lacks, and declares the name as undefined at the end.
 * If "./m" lacks `a`:
 *
 *     import { a, b } from "./m";  ->  import {    b } from "./m"; ... var a;
 *     export { a, b } from "./m";  ->  export {    b } from "./m"; ... var __absent9; export { __absent9 as "a" };
 *
 * @param namesOf gives the exports of an imported module, or null if they are unknown
 */
export function withoutMissingImports(
  source: string,
  body: readonly SyntaxNode[],
  namesOf: (specifier: string) => ReadonlySet<string> | null,
): string {
  let text = source;
  for (const { type, source: from, specifiers = [] } of body) {
    const namesInBraces = specifiers.filter((one) => /^(Import|Export)Specifier$/.test(one.type));
    if (!from || namesInBraces.length === 0) continue;
    const available = namesOf(nameOf(from));
    if (available === null) continue;
    for (const { start, end, local, imported, exported } of namesInBraces) {
      // ESTree calls the name in the other module `imported` in an import, and `local` in a re-export.
      if (available.has(nameOf(imported ?? local!))) continue;
      text = blankedWithComma(text, start, end);
      text +=
        type === "ImportDeclaration"
          ? `\nvar ${local!.name};`
          : `\nvar __absent${start}; export { __absent${start} as ${JSON.stringify(nameOf(exported!))} };`;
    }
  }
  return text;
}

/** Overwrites a range of the text with spaces, and also the comma after it, if there is one. */
function blankedWithComma(text: string, start: number, end: number): string {
  const endWithComma = end + (/^\s*,/.exec(text.slice(end))?.[0].length ?? 0);
  const blanks = text.slice(start, endWithComma).replace(/\S/g, " ");
  return text.slice(0, start) + blanks + text.slice(endWithComma);
}

/** The globals of CommonJS that the module uses. */
export function commonNamesOf(source: string, body: readonly SyntaxNode[]): string[] {
  const declaredNames = new Set(body.flatMap(boundNames));
  // `module` only serves to ask whether a file is the main one.
  const forMain = /\brequire\.main\b/.test(source) ? ["module"] : [];
  return ["require", "__filename", "__dirname", ...forMain].filter(
    (name) => !declaredNames.has(name) && new RegExp(`\\b${name}\\b`).test(source),
  );
}

/** An import of those globals for the file at `url`. It can be appended, because imports are hoisted. */
export function commonNamesImport(names: readonly string[], url: string): string {
  if (names.length === 0) return "";
  return `\nimport { ${names.join(", ")} } from ${JSON.stringify(COMMON_NAMES + url)};`;
}

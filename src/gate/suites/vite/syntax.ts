/**
 * Patches a module written for Vitest so that Node accepts it, without shifting source positions. Vitest is more lenient
 * in two ways: a missing import is undefined (as when a type is re-exported without `type`), and ES modules can use
 * `require`, `__filename` and `__dirname`.
 */
import { COMMON_NAMES } from "./messages.js";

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

function nameOf(node: SyntaxNode): string {
  return node.name ?? String(node.value);
}

/** Names that a declaration or a pattern binds. */
function boundNames(node: SyntaxNode | null | undefined): string[] {
  if (node === null || node === undefined) return [];
  if (node.type === "Identifier") return [node.name!];
  if (node.type === "Property") return boundNames(node.value as SyntaxNode);
  if (node.type === "ImportDeclaration") return node.specifiers!.map(({ local }) => local!.name!);
  if (!/Declarat|Pattern|RestElement/.test(node.type)) return [];
  const { declarations, properties, elements, declaration, id, left, argument } = node;
  const parts = declarations ?? properties ?? elements ?? [declaration ?? id ?? left ?? argument];
  return parts.flatMap(boundNames);
}

/** @returns the names that a module exports itself, and the specifiers of its `export *` */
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

/**
 * Blanks out each import or re-export of a name that its module lacks, and declares the name as undefined at the end.
 * @param namesOf gives the exports of an imported module, or null if they are unknown
 */
export async function withoutMissingImports(
  source: string,
  body: readonly SyntaxNode[],
  namesOf: (specifier: string) => Promise<ReadonlySet<string> | null>,
): Promise<string> {
  let text = source;
  for (const { type, source: from, specifiers = [] } of body) {
    const namedSpecifiers = specifiers.filter((one) => /^(Import|Export)Specifier$/.test(one.type));
    const names = from && namedSpecifiers.length > 0 ? await namesOf(nameOf(from)) : null;
    for (const { start, end, local, imported, exported } of namedSpecifiers) {
      // ESTree calls the name in the source module `imported` in an import, and `local` in a re-export.
      const isMissing = names !== null && !names.has(nameOf(imported ?? local!));
      if (!isMissing) continue;
      // Blank the specifier together with its trailing comma.
      const endWithComma = end + (/^\s*,/.exec(text.slice(end))?.[0].length ?? 0);
      text =
        text.slice(0, start) +
        text.slice(start, endWithComma).replace(/\S/g, " ") +
        text.slice(endWithComma);
      text +=
        type === "ImportDeclaration"
          ? `\nvar ${local!.name};`
          : `\nvar __absent${start}; export { __absent${start} as ${JSON.stringify(nameOf(exported!))} };`;
    }
  }
  return text;
}

/** An import of the CommonJS globals that the module uses. It can be appended, because imports are hoisted. */
export function commonNamesImport(
  source: string,
  body: readonly SyntaxNode[],
  url: string,
): string {
  const declaredNames = new Set(body.flatMap(boundNames));
  const names = ["require", "__filename", "__dirname"].filter(
    (name) => !declaredNames.has(name) && new RegExp(`\\b${name}\\b`).test(source),
  );
  if (names.length === 0) return "";
  return `\nimport { ${names.join(", ")} } from ${JSON.stringify(COMMON_NAMES + url)};`;
}

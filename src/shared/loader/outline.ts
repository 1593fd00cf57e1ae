/** Finds what a module imports and exports, as data that can be stored, so that later processes parse nothing. */
import { parse } from "acorn";
import { commonNamesOf, exportsOf, isCommonJs, nameOf, type SyntaxNode } from "./syntax.js";

export interface Outline {
  /** Whether it has syntax that only an ES module may have. */
  readonly isModule: boolean;
  /** Null if they are known only when it runs. */
  readonly exports: ReturnType<typeof exportsOf> | null;
  /** Its imports and re-exports, with only the names that may be types: one file alone does not tell. */
  readonly doubtful: readonly SyntaxNode[];
  /** The names that it takes from other modules, and whether each must exist. */
  readonly taken: readonly { from: string; name: string; isNeeded: boolean }[];
  /** The globals of CommonJS that it uses. */
  readonly commonNames: readonly string[];
}

const FORMS = ["commonjs", "module"] as const;

/** The top-level statements, or the line of a syntax error. */
function parseAs(code: string, sourceType: (typeof FORMS)[number]): SyntaxNode[] | number {
  try {
    return parse(code, { ecmaVersion: "latest", sourceType }).body as SyntaxNode[];
  } catch (error) {
    return (error as { loc: { line: number } }).loc.line;
  }
}

/** Null if the code is not JavaScript. */
export function parsed(code: string): { body: SyntaxNode[]; isModule: boolean } | null {
  for (const form of FORMS) {
    const body = parseAs(code, form);
    if (Array.isArray(body)) return { body, isModule: form === "module" };
  }
  return null;
}

export function syntaxErrorLine(code: string): number | undefined {
  const results = FORMS.map((form) => parseAs(code, form));
  return results.every((line) => typeof line === "number") ? Math.max(...results) : undefined;
}

export function someNode(tree: unknown, test: (node: SyntaxNode) => boolean): boolean {
  if (typeof tree !== "object" || tree === null) return false;
  return test(tree as SyntaxNode) || Object.values(tree).some((child) => someNode(child, test));
}

/** `local` is "" for an import without names. */
export function importedNames(body: readonly SyntaxNode[]): { local: string; from: string }[] {
  return body
    .filter(({ type }) => type === "ImportDeclaration")
    .flatMap(({ source, specifiers }) => {
      const locals =
        specifiers!.length === 0 ? [""] : specifiers!.map(({ local }) => nameOf(local!));
      return locals.map((local) => ({ local, from: nameOf(source!) }));
    });
}

/** Matches a variable, but no property or part of a path. */
const variable = (name: string): string =>
  `(?<![\\w$/]|[^.]\\.)${name.replaceAll("$", "\\$")}(?![\\w$])`;

/** Whether only its import mentions a name. */
export function isUnused(name: string, code: string): boolean {
  return code.match(new RegExp(variable(name), "g"))?.length === 1;
}

export function outlineOf(code: string): Outline {
  // V8 may know syntax that the parser does not.
  const { body = [], isModule = true } = parsed(code) ?? {};
  const exported = body
    .flatMap(({ type, specifiers }) => (type === "ExportNamedDeclaration" ? specifiers! : []))
    .map(({ local }) => nameOf(local!));
  const mayBeType = ({ local }: SyntaxNode): boolean =>
    exported.includes(nameOf(local!)) || isUnused(nameOf(local!), code);
  const links = body.filter(({ source, specifiers }) => source && specifiers);
  const taken = links.flatMap(({ source, specifiers }) =>
    specifiers!.flatMap((one) => {
      const isNeeded = one.type === "ImportSpecifier" && !mayBeType(one);
      return namesTakenBy(one, code).map((name) => ({ from: nameOf(source!), name, isNeeded }));
    }),
  );
  const isOpaque = isModule ? body.length === 0 : isCommonJs(code, body);
  return {
    isModule,
    exports: isOpaque ? null : exportsOf(body),
    doubtful: links.map((link) => ({ ...link, specifiers: link.specifiers!.filter(mayBeType) })),
    taken,
    commonNames: commonNamesOf(code, body),
  };
}

/** For `import * as m`, those of `m.a` and `const { a } = m`. A name too many does no harm. */
function namesTakenBy({ type, imported, local }: SyntaxNode, code: string): string[] {
  if (type === "ImportDefaultSpecifier") return ["default"];
  if (type !== "ImportNamespaceSpecifier") return [nameOf(imported ?? local!)];
  const name = variable(nameOf(local!));
  const uses = code.matchAll(new RegExp(`${name}\\s*\\.([\\w$]+)|{([^{}]*)}\\s*=\\s*${name}`, "g"));
  return [...uses].flatMap(([, member, pattern]) => member ?? pattern!.match(/[\w$]+/g) ?? []);
}

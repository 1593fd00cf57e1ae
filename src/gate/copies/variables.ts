/** Redirects the paths in environment variables from the user's folders to their copies. */
import { delimiter, dirname, isAbsolute, join, sep } from "node:path";
import { below } from "../count/folder.js";
import { isIn, realPath } from "./disk.js";
import type { CopiedTree, SideGuard } from "./origins.js";

type Copies = Pick<SideGuard, "mirror" | "trees">;

/**
 * @param value a path, a list such as "/app/a:/app/b", a URL such as "sqlite:///app/a.db", or a text with embedded
 *   paths such as "-I/app/include --out=/app/a"
 * @param accept gets each path into a copied folder, and returns whether to redirect it
 */
export function redirectValue(
  value: string,
  copies: Copies,
  accept: (path: CopiedTree) => boolean = () => true,
): string {
  const redirect = (text: string): string => {
    // Splitting at ":" turns "file:///app" into "file" and "///app", and "https://host" into "https" and "//host".
    if (!isAbsolute(text) || /^\/\/[^/]/.test(text)) return text;
    const path = locate(text, copies);
    if (path === null || !accept(path)) return text;
    const slashes = /^\/+(?=\/)/.exec(text)?.[0] ?? "";
    return slashes + path.copy + (text.endsWith(sep) ? sep : "");
  };
  const embeddedPath = embeddedPathPattern(copies.trees);
  const parts = value.split(delimiter);
  return parts.map((part) => redirect(part).replace(embeddedPath, redirect)).join(delimiter);
}

/** Matches each path into an original that follows a separator or a short flag such as `-I`. */
function embeddedPathPattern(trees: readonly CopiedTree[]): RegExp {
  const afterSeparatorOrFlag = `(?<=[\\s="',]|(?:^|\\s)-\\w)`;
  const folders = trees.map(({ original }) =>
    original.replace(/\W/g, (char) => (char === "/" ? "[\\\\/]" : `\\${char}`)),
  );
  return new RegExp(`${afterSeparatorOrFlag}(?:${folders.join("|")})[^\\s"',]*`, "g");
}

/** Null if the path leads into no copied folder. */
function locate(path: string, { mirror, trees }: Copies): CopiedTree | null {
  // The side may itself lie in the project.
  if (isIn(dirname(mirror), path)) return null;
  for (const form of [path, realPath(path)]) {
    for (const { original, copy } of trees) {
      const rest = below(original, form);
      if (rest !== null) return { original: join(original, rest), copy: join(copy, rest) };
    }
  }
  return null;
}

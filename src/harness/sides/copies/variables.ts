/** Redirects the paths in environment variables from the user's folders to their copies. */
import { delimiter, dirname, isAbsolute, join, sep } from "node:path";
import { unescape } from "node:querystring";
import { below } from "../../project/folder.js";
import { isIn, realPath } from "../../project/disk.js";
import type { CopiedTree, SideGuard } from "./origins.js";

/** These name the system's folders, or the shell's. A benchmark gets them unchanged, unless its script sets them. */
export const SYSTEM_VARIABLE = /^(PATH|HOME|TMPDIR|TE?MP|XDG_\w+|(OLD)?PWD)$/i;
/** What follows the path in a URL or a connection string: "?mode=ro", ";Cache=Shared". */
const OPTIONS = /[?;].*/;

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
  const isUrl = /^[\w+]+:\//.test(value);
  const redirect = (text: string): string => {
    const given = text.replace(OPTIONS, "");
    const path = isPath(given) ? locate(isUrl ? unescape(given) : given, copies) : null;
    if (path === null || !accept(path)) return text;
    const slashes = /^\/+(?=\/)/.exec(text)?.[0] ?? "";
    return (
      slashes +
      (isUrl && given.includes("%") ? encodeURI(path.copy) : path.copy) +
      (given.endsWith(sep) ? sep : "") +
      text.slice(given.length)
    );
  };
  const embeddedPath = embeddedPathPattern(copies.trees);
  const parts = value.split(delimiter);
  return parts.map((part) => redirect(part).replace(embeddedPath, redirect)).join(delimiter);
}

/** Splitting at ":" turns "file:///app" into "file" and "///app", and "https://host" into "https" and "//host". */
const isPath = (text: string): boolean => isAbsolute(text) && !/^\/\/[^/]/.test(text);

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

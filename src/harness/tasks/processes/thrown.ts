/** Describes an error of a benchmark without its message, which a record must not have. */
import { getSourceMapsSupport } from "node:module";
import { fileOf, SideFolder } from "../../project/folder.js";

/** `at name (FILE:LINE:COLUMN)` or `at FILE:LINE:COLUMN` */
const FRAME = /^\s+at (?:async )?(?:[^(\n]* \()?(.+):(\d+):\d+\)?$/gm;

/**
 * The error's class, and the innermost place in the project: "TypeError at src/parse.js:7".
 * @param usesVite whether Vite has transformed the files
 * @returns undefined if neither says anything
 */
export function classAndPlace(
  error: unknown,
  root: string | undefined,
  usesVite: boolean,
): string | undefined {
  const { name, stack } = Object(error) as Partial<Error>;
  const kind = /^\w*(Error|Exception)$/.test(String(name)) ? name : "Error";
  const folder = root === undefined ? undefined : new SideFolder(root);
  for (const [, url, line] of String(stack).matchAll(FRAME)) {
    const path = fileOf(url!);
    const file = path && folder?.nameOf(path);
    if (!file || file.includes("node_modules/")) continue;
    // Source maps would slow the loading, so only the process that lists a file has them.
    const hasTrueLine = getSourceMapsSupport().enabled || (!usesVite && /\.[cm]?js$/.test(file));
    return `${kind} at ${file}${hasTrueLine ? `:${line}` : ""}`;
  }
  return kind === "Error" || kind === "InputError" ? undefined : kind;
}

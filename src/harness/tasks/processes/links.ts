/** Node's permission model judges a path by its text, so it allows a write through a link that leaves the copy, as to an installed package. */
import { constants } from "node:fs";
import { tmpdir } from "node:os";
import { isAbsolute, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { realPath, realPathExceptLastPart } from "../../project/disk.js";
import { interceptFs, textOf } from "../../sides/copies/intercept.js";

/** The functions of node:fs that change their first argument, or their second. */
const OF_FIRST = [
  "writeFile",
  "appendFile",
  "truncate",
  "mkdir",
  "mkdtemp",
  "chmod",
  "chown",
  "utimes",
];
const OF_SECOND = ["copyFile", "cp", "link"];
/** These act on a link itself, unless a slash follows its name. */
const OF_ENTRY = ["rm", "rmdir", "unlink", "rename"];
/** Resolving a path takes microseconds, and the writes may be timed. */
const REMEMBERED_MAX = 1000;

/** Reports each write whose real path the model does not allow, before it happens. */
export function watchLinks(report: (path: string) => void): void {
  // The process starts with an empty one, and can make no link.
  const temporary = tmpdir();
  const checker = (resolve: typeof realPath) => {
    const allowed = new Set<string>();
    return (target: unknown): void => {
      const text = textOf(target);
      if (text === "" || text.startsWith(temporary) || allowed.has(text)) return;
      // To normalise the path would change where "link/" and "link/.." lead.
      const given = target instanceof URL ? fileURLToPath(target) : text;
      const path = resolve(isAbsolute(given) ? given : process.cwd() + sep + given);
      if (!process.permission.has("fs.write", path)) report(path);
      else if (allowed.size < REMEMBERED_MAX) allowed.add(text);
    };
  };
  const checkFile = checker(realPath);
  const checkEntry = checker((path) =>
    (/[/\\]$/.test(path) ? realPath : realPathExceptLastPart)(path),
  );
  for (const name of OF_FIRST) interceptFs(name, checkFile);
  for (const name of OF_SECOND) interceptFs(name, (_, target) => checkFile(target));
  for (const name of OF_ENTRY) interceptFs(name, checkEntry);
  interceptFs("rename", (_, target) => checkEntry(target));
  interceptFs("open", (target, flags) => void (isForWriting(flags) && checkFile(target)));
}

function isForWriting(flags: unknown): boolean {
  if (typeof flags === "string") return /[wa+]/.test(flags);
  return typeof flags === "number" && (flags & (constants.O_WRONLY | constants.O_RDWR)) !== 0;
}

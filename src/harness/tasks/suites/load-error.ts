/** Finds the place in the user's project at which loading a benchmark file failed. */
import { fileOf, SideFolder } from "../../project/folder.js";

/** `at name (FILE:LINE:COLUMN)` or `at FILE:LINE:COLUMN` */
const FRAME = /^\s+at (?:async )?(?:[^(\n]* \()?(.+):(\d+):\d+\)?$/gm;

/** Adds the innermost frame in the project to the first line of the message. */
export function withPlace(error: unknown, root: string): unknown {
  if (!(error instanceof Error)) return error;
  const folder = new SideFolder(root);
  for (const [, url, line] of (error.stack ?? "").matchAll(FRAME)) {
    const file = fileOf(url!);
    const name = file && folder.nameOf(file);
    if (name && !name.includes("node_modules/"))
      return new Error(error.message.replace(/$/m, () => ` (${name}:${line})`));
  }
  return error;
}

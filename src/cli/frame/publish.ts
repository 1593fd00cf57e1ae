/** Takes the text of a project's errors and results out of a record, and prints it instead (shared/terminal-only.ts). */
import { printable } from "../../report/escape.js";
import { published, revealed, withMarked } from "../../shared/terminal-only.js";
import type { Context } from "./context.js";

/** @returns `record` for all files and for --json, and `told` for the summary */
export function publish<T>(marked: T, { stderr }: Pick<Context, "stderr">): { record: T; told: T } {
  const lines = new Map<string, string>();
  const record = withMarked(marked, (text, name) => {
    lines.getOrInsert(text, name === "" ? text : `${name}: ${text}`);
    return published(text);
  });
  // A summary shortens its notes, and some commands have none.
  for (const line of lines.values()) stderr.write(`  ${printable(line.replaceAll("\n", " "))}\n`);
  return { record, told: withMarked(marked, revealed) };
}

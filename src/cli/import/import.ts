/** Implements `hearsay import`: converts another tool's results to a record. */
import { checkRecordWritable } from "../terminal/files.js";
import { loadForeign } from "./files.js";
import { type Result, jsonText } from "../frame/result.js";
import { renderTerminal } from "../../report/formats/terminal.js";
import { importContent } from "../../report/documents/foreign/document.js";
import type { Context } from "../frame/context.js";

export interface ImportFlags {
  readonly output?: string;
}

export function runImport(
  files: readonly string[],
  flags: ImportFlags,
  { stdout }: Context,
): Result {
  if (flags.output !== undefined) checkRecordWritable("--output", flags.output);
  const runs = files.map(loadForeign);
  const text = jsonText(runs.length === 1 ? runs[0] : runs);
  if (flags.output === undefined) return { output: text };
  return {
    files: [{ file: flags.output, text }],
    summary: () => renderTerminal(importContent(runs), stdout),
  };
}

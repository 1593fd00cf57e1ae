/** The work of `hearsay import`: results of another tool become a record. */
import { plural } from "../../report/format.js";
import { checkFileWritable } from "../terminal/files.js";
import { loadForeign } from "./files.js";
import { type Result, jsonText } from "../frame/result.js";

export interface ImportFlags {
  readonly output?: string;
}

export function runImport(files: readonly string[], flags: ImportFlags): Result {
  if (flags.output !== undefined) checkFileWritable("--output", flags.output);
  const runs = files.map(loadForeign);
  const text = jsonText(runs.length === 1 ? runs[0] : runs);
  if (flags.output === undefined) return { output: text };
  const count = runs.reduce((sum, { benches }) => sum + benches.length, 0);
  const tools = [...new Set(runs.map(({ tool }) => tool))].join(", ");
  return {
    files: [{ file: flags.output, text }],
    summary: () => `${plural(count, "benchmark")} of ${tools}, low quality: order lost`,
  };
}

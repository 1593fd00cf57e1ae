/**
 * The work of `hearsay export`. It reads a timing record, which compares a base version with a head version, and
 * writes the head's times in the format of a service that tracks benchmarks.
 */
import { plural } from "../../report/format.js";
import { InputError } from "../../shared/errors.js";
import { renderBencher, renderGithubAction } from "../../report/documents/foreign/exchange.js";
import { checkFileWritable } from "../terminal/files.js";
import { loadTiming } from "../gate/files.js";
import type { Context } from "../frame/context.js";
import type { Result } from "../frame/result.js";

const FORMATS = { bencher: renderBencher, githubActionBenchmark: renderGithubAction } as const;

export interface ExportFlags {
  readonly bencher?: true;
  readonly githubActionBenchmark?: true;
  readonly output?: string;
}

export function runExport(file: string, flags: ExportFlags, context: Context): Result {
  const formatKeys = (Object.keys(FORMATS) as (keyof typeof FORMATS)[]).filter(
    (key) => flags[key] === true,
  );
  if (formatKeys.length !== 1) {
    throw new InputError(
      `pass exactly one of --bencher and --github-action-benchmark, got ${formatKeys.length} of them`,
    );
  }
  if (flags.output !== undefined) checkFileWritable("--output", flags.output);
  const { record, partial } = loadTiming(file);
  // `partial` is a message that says what an incomplete record lacks.
  if (partial !== null) throw new InputError(`${partial}: export needs a complete record`);
  const { text, omitted, untimed } = FORMATS[formatKeys[0]!](record);
  if (omitted > 0)
    context.note(`omitted ${plural(omitted, "result")} for which the head commit was not timed`);
  // `hearsay gate` first counts the work that a benchmark does, and skips timing it if base and head do the same.
  if (untimed > 0) {
    context.stderr.write(
      `  ${plural(untimed, "benchmark")} had no timing because the work counts of base and head were equal: use gate --no-count to time everything\n`,
    );
  }
  return flags.output === undefined ? { output: text } : { files: [{ file: flags.output, text }] };
}

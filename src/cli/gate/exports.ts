/**
 * Writes a timing record for CI: --markdown, --junit, --openmetrics, --csv and the GitHub step
 * summary.
 */
import { appendFileSync } from "node:fs";
import { resolve } from "node:path";
import type { Command } from "commander";
import { replaceWhole } from "../../records/whole-file.js";
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import type { Accepted } from "../../records/timing/accept.js";
import type { EndingFlags, TimingOptions } from "../../records/timing/ending.js";
import type { TimingRecord } from "../../records/timing/record.js";
import { rendererOf } from "../records/kinds.js";
import { checkFileWritable } from "../terminal/files.js";

export interface ExportFlags {
  readonly markdown?: string;
  readonly junit?: string;
  readonly openmetrics?: string;
  readonly csv?: string;
}

/** The report format that each flag writes. */
const FORMATS = { markdown: "md", junit: "junit", openmetrics: "openmetrics", csv: "csv" } as const;
const FLAG_NAMES = Object.keys(FORMATS) as (keyof ExportFlags)[];

export const exportFiles = (flags: ExportFlags): string[] =>
  FLAG_NAMES.flatMap((key) => flags[key] ?? []);

export function exportFlags(command: Command): Command {
  return command
    .option("--markdown <file>", "write a pull request comment (under 60,000 characters)")
    .option("--junit <file>", "write JUnit XML, with regressions as failures")
    .option("--openmetrics <file>", "write OpenMetrics text for Prometheus and GitLab")
    .option("--csv <file>", "write CSV, one line per result");
}

/**
 * Removes the export flags from a command line. They do not affect the measurement, and their paths
 * may exist only in a CI job.
 */
export function withoutExports(args: readonly string[]): string[] {
  const flags = FLAG_NAMES.map((key) => `--${key}`);
  return args.filter((arg, index) => {
    const isValue = index > 0 && flags.includes(args[index - 1]!);
    return !isValue && !flags.some((flag) => arg === flag || arg.startsWith(`${flag}=`));
  });
}

/**
 * Checks that all export files can be written, before anything is measured.
 * @throws InputError
 */
export function checkExports(flags: ExportFlags): void {
  const flagByPath = new Map<string, string>();
  for (const key of FLAG_NAMES) {
    const file = flags[key];
    if (file === undefined) continue;
    checkFileWritable(`--${key}`, file);
    const absolutePath = resolve(file);
    const other = flagByPath.get(absolutePath);
    if (other !== undefined) {
      throw new InputError(`--${key} and --${other} cannot both write to ${shown(file)}`);
    }
    flagByPath.set(absolutePath, key);
  }
}

/**
 * Rejects the export flags for an operation that writes no record.
 * @param what the operation's name, for the error message
 * @throws InputError
 */
export function refuseExports(flags: ExportFlags, what: string): void {
  const key = FLAG_NAMES.find((each) => flags[each] !== undefined);
  if (key !== undefined) throw new InputError(`--${key} needs a record, but ${what} writes none`);
}

export interface ExportPlan extends Pick<TimingOptions, "advice"> {
  /** The slowdowns that the accept file allows. */
  readonly accepted: readonly Accepted[];
  readonly flags: ExportFlags & EndingFlags;
  /** Whether to also append the comment to the summary of the GitHub step, if there is one. */
  readonly toSummary: boolean;
}

/** @returns files that were written, in the order of the flags */
export async function writeExports(
  record: TimingRecord,
  { accepted, advice, flags, toSummary }: ExportPlan,
): Promise<string[]> {
  const options = { ...flags, accepted, advice, generatedAt: record.header.createdAt };
  // "measure" is the kind of a timing record.
  const textOf = async (key: keyof ExportFlags): Promise<string> =>
    (await rendererOf("measure", FORMATS[key])!([{ kind: "measure", record }], options)) as string;
  const keys = FLAG_NAMES.filter((key) => flags[key] !== undefined);
  // Render all files before writing any.
  const texts = await Promise.all(keys.map(textOf));
  const files = exportFiles(flags);
  for (const [index, file] of files.entries()) replaceWhole(file, texts[index]!);
  if (toSummary) await appendStepSummary(() => textOf("markdown"));
  return files;
}

/** Appends the comment to GitHub's step summary. That is optional, so a failure only prints a message. */
export async function appendStepSummary(comment: () => Promise<string>): Promise<void> {
  const file = process.env["GITHUB_STEP_SUMMARY"];
  if (file === undefined || file === "") return;
  const text = await comment();
  try {
    appendFileSync(file, `${text}\n`);
  } catch (error) {
    const { code = "an error" } = error as NodeJS.ErrnoException;
    process.stderr.write(`GITHUB_STEP_SUMMARY ${shown(file)} was not written (${code})\n`);
  }
}

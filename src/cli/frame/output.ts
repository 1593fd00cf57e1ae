/** The meaning of -o, in every command that writes a page. */
import { join, sep } from "node:path";
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { checkFileWritable } from "../terminal/files.js";

export const DEFAULT_FOLDER = "reports";

/** What a value names. Undefined for any other value, which is a folder for --out, and a file for --output. */
function kindOf(value: string): "folder" | "page" | "json" | undefined {
  if (value.endsWith("/") || value.endsWith(sep)) return "folder";
  if (/\.html$/i.test(value)) return "page";
  return /\.json$/i.test(value) ? "json" : undefined;
}

/**
 * The file of a command that writes only one.
 * @param name its name within a folder
 * @param unlessTaken gives another path if that one belongs to somebody else
 */
export function outputFile(
  value: string,
  name: string,
  unlessTaken = (file: string) => file,
): string {
  return kindOf(value) === "folder" ? unlessTaken(join(value, name)) : value;
}

/**
 * For a command that writes records too. With a named page, they stay in the default folder, where later commands look
 * for baselines and floors.
 * @throws InputError for a value that cannot be written
 */
export function outputPlaces(value: string, hasPage: boolean): { out: string; page?: string } {
  const kind = kindOf(value);
  if (kind === "json") {
    throw new InputError(
      `--out takes a folder or NAME.html, got ${shown(value)}; to save the record there, use --json > FILE`,
    );
  }
  if (kind !== "page") return { out: value };
  if (!hasPage) throw new InputError("--out names a page, so it cannot be used with --no-report");
  checkFileWritable("--out", value);
  return { out: DEFAULT_FOLDER, page: value };
}

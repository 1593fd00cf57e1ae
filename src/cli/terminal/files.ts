/** Checks before a run that its output files can be written, and names them in messages. */
import { realpathSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, relative, resolve } from "node:path";
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { isRecordFile, readHead } from "../../records/safe-name.js";
import { isStream, unfinishedName } from "../../records/whole-file.js";
import { TERMINAL_COLUMNS, widthOf } from "../../report/formats/text-table.js";
import { isHearsayPage } from "../../report/read-heading.js";
import { foldersUpFrom, isFile, isFolder, isThere } from "../../shared/paths.js";

/**
 * Checks that files can be created in `folder`, or in its nearest existing parent, by creating one.
 * Nothing stays behind: a run that is refused later has created no folder.
 * @param flag how a message names the folder
 */
export function checkFolderWritable(flag: string, folder: string): void {
  // Probably an unset shell variable. It would mean the current folder.
  if (folder === "") throw new InputError(`${flag} must be a folder, got ""`);
  const existing = foldersUpFrom(resolve(folder)).find(isThere) ?? folder;
  const temporaryFile = unfinishedName(existing);
  try {
    writeFileSync(temporaryFile, "", { flag: "wx" });
    rmSync(temporaryFile);
  } catch (error) {
    const { code = "an error" } = error as NodeJS.ErrnoException;
    throw new InputError(`${flag} must be a writable folder, got ${shown(folder)} (${code})`);
  }
}

/**
 * Checks the target of a report or an export: like `checkRecordWritable`, but it also refuses to replace a record (a
 * JSON result file). Otherwise `report -o reports/*.json` would overwrite the first file that the shell lists.
 */
export function checkFileWritable(flag: string, file: string): void {
  checkRecordWritable(flag, file);
  if (isRecordFile(file)) {
    throw new InputError(`${flag} would replace the record ${shownPath(file)}: name another file`);
  }
}

/**
 * Checks that the folder of `file` is writable, and that `file` is neither a folder nor somebody else's page. A device
 * or a pipe always passes.
 */
export function checkRecordWritable(flag: string, file: string): void {
  if (isStream(file)) return;
  checkFolderWritable(`${flag}: its folder`, dirname(file));
  if (isFolder(file)) {
    throw new InputError(`${flag} must be a file, got the folder ${shown(file)}`);
  }
  const isPage = /\.html?$/i.test(file) && isFile(file) && statSync(file).size > 0;
  if (isPage && !isHearsayPage(readHead(realpathSync(file))))
    throw new InputError(`${flag} would replace ${shown(file)}, which is no page of hearsay`);
}

/** A path for messages: relative to the working directory if it lies inside, otherwise unchanged. */
export function shownPath(file: string): string {
  const path = relative(process.cwd(), file);
  return path === "" ? "." : path.startsWith("..") ? file : path;
}

/**
 * The "wrote …" message for output files. A terminal gets one line, so that the results above it stay visible. A pipe
 * gets a line for each file.
 */
export function wroteText(files: readonly string[], isTerminal = process.stdout.isTTY): string {
  const lines = files.map((file) => `wrote ${shownPath(file)}`);
  if (!isTerminal || files.length < 2) return lines.join("\n");
  const together = `wrote ${files.map(shownPath).join(" and ")}`;
  if (files.length === 2 && widthOf(together) <= TERMINAL_COLUMNS) return together;
  // Shorten the line by counting the records: "wrote 3 records and push.html". Other files, such as exports, must be
  // named, so then each file gets its own line after all.
  const areRecordsAndPages = files.every((file) => /\.(jsonl?|html)$/.test(file));
  if (!areRecordsAndPages) return lines.join("\n");
  const pages = files.filter((file) => file.endsWith(".html"));
  const recordCount = files.length - pages.length;
  const records = recordCount === 1 ? "the record" : `${recordCount} records`;
  return `wrote ${[records, ...pages.map(shownPath)].join(" and ")}`;
}

/** The pages in a folder of reports, and its index.html. Several commands may write to one folder at the same time. */
import { lstatSync, readdirSync, renameSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { withFolderLock } from "../../records/folder-lock.js";
import { HEAD_BYTES, ownName, readHead } from "../../records/own-name.js";
import { replaceWhole } from "../../records/whole-file.js";
import type { PageAbout } from "../../report/document.js";
import { INDEX_TITLE, renderIndex, type IndexEntry } from "../../report/formats/index-page.js";
import { readHeading } from "../../report/read-heading.js";

const INDEX = "index.html";

/**
 * Writes a page and lists it. If an earlier page of that name has a different answer, it is kept,
 * with its time added to its name.
 * @returns the path written: `wanted`, or a numbered variant of it if a file that hearsay did not write has that name
 */
export function writePage(wanted: string, html: string): string {
  const folder = dirname(wanted);
  return withFolderLock(folder, () => {
    const file = pageName(wanted);
    const before = headingOf(file);
    if (before !== undefined && !isOutdated(before, readHeading(html.slice(0, HEAD_BYTES)))) {
      const time = before.createdAt.replaceAll(/\.\d+|\W/g, "");
      renameSync(file, ownName(file.replace(/\.html$/, `-${time}.html`)));
    }
    replaceWhole(file, html);
    listPages(folder);
    return file;
  });
}

/** Returns `wanted`, or a variant of it if the page would overwrite index.html or a file that hearsay did not write. */
export function pageName(wanted: string): string {
  const name =
    basename(wanted).toLowerCase() === INDEX ? wanted.replace(/\.html$/, "-page.html") : wanted;
  return ownName(name, (file) => headingOf(file) !== undefined);
}

/**
 * Lists every report of the folder. It does not change an index.html that hearsay did not write.
 */
export function writeIndex(folder: string): void {
  withFolderLock(folder, () => listPages(folder));
}

/** Whether the file is an index page that hearsay wrote. */
export function isIndex(file: string): boolean {
  return readHead(file).includes(`<title>${INDEX_TITLE}</title>`);
}

/** True when the new page has the same answer, or completes a run that was stopped. */
function isOutdated(before: PageAbout, now: PageAbout | undefined): boolean {
  if (before.question !== now?.question) return false;
  if (before.state !== now.state) return before.state === "partial";
  return (
    before.answer === now.answer && JSON.stringify(before.values) === JSON.stringify(now.values)
  );
}

function listPages(folder: string): void {
  const index = join(folder, INDEX);
  if (lstatSync(index, { throwIfNoEntry: false }) !== undefined && !isIndex(index)) return;
  const entries = readdirSync(folder).flatMap((file): IndexEntry[] => {
    const heading =
      file.endsWith(".html") && file !== INDEX ? headingOf(join(folder, file)) : undefined;
    return heading === undefined ? [] : [{ file, ...heading }];
  });
  replaceWhole(index, renderIndex(entries));
}

function headingOf(file: string): PageAbout | undefined {
  const heading = readHeading(readHead(file));
  const texts: unknown[] = [heading?.question, heading?.answer, heading?.createdAt];
  return texts.every((text) => typeof text === "string") ? heading : undefined;
}

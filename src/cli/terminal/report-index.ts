/**
 * The pages in a folder of reports, and its index.html. Several commands may write to one folder at the same time.
 *
 * Each page stores a summary of itself near its start, called its heading: the question that the report asks, its
 * answer, its key figures and its time. The index lists these headings.
 */
import { lstatSync, readdirSync, renameSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { withFolderLock } from "../../records/folder-lock.js";
import { HEAD_BYTES, isRecordFile, safeName, readHead } from "../../records/safe-name.js";
import { replaceWhole } from "../../records/whole-file.js";
import type { PageAbout } from "../../report/document.js";
import { renderIndex, type IndexEntry } from "../../report/formats/index-page.js";
import { INDEX_TITLE, isHearsayPage, readHeading } from "../../report/read-heading.js";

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
    const oldHeading = headingOf(file);
    if (
      oldHeading !== undefined &&
      !mayOverwrite(oldHeading, readHeading(html.slice(0, HEAD_BYTES)))
    ) {
      renameSync(file, datedName(file, oldHeading.createdAt));
    }
    replaceWhole(file, html);
    rewriteIndex(folder);
    return file;
  });
}

/** Writes a page to the file that the user named. It is listed only if its folder has an index already. */
export function writeNamedPage(file: string, html: string | Iterable<string>): string {
  replaceWhole(file, html);
  if (isIndex(join(dirname(file), INDEX))) writeIndex(dirname(file));
  return file;
}

/** A free name for an earlier page: "push.html" of 2025-01-31T12:00:00.123Z becomes "push-20250131T120000Z.html". */
function datedName(file: string, createdAt: string): string {
  const time = createdAt.replaceAll(/\.\d+|\W/g, "");
  return safeName(file.replace(/\.html$/, `-${time}.html`));
}

/** Returns `wanted`, or a variant of it if the page would overwrite index.html or a file that hearsay did not write. */
export function pageName(wanted: string): string {
  const name =
    basename(wanted).toLowerCase() === INDEX ? wanted.replace(/\.html$/, "-page.html") : wanted;
  const mayReplace = (file: string): boolean => headingOf(file) !== undefined;
  // `safeName` picks the first of NAME.html, NAME-2.html … that is free or may be replaced.
  return safeName(name, mayReplace);
}

/**
 * Lists every report of the folder. It does not change an index.html that hearsay did not write.
 */
export function writeIndex(folder: string): void {
  withFolderLock(folder, () => rewriteIndex(folder));
}

/** Whether the file is a page or a record that hearsay has written, under any name. */
export function isHearsayResult(file: string): boolean {
  if (file.endsWith(".html")) return isHearsayPage(readHead(file));
  return /\.jsonl?$/.test(file) && isRecordFile(file);
}

/** Whether the file is an index page that hearsay wrote. */
function isIndex(file: string): boolean {
  return readHead(file).includes(`<title>${INDEX_TITLE}</title>`);
}

/**
 * Whether the earlier page may be overwritten: the new one has the same question and answer, or completes a run that
 * was stopped ("partial").
 */
function mayOverwrite(oldHeading: PageAbout, newHeading: PageAbout | undefined): boolean {
  if (oldHeading.question !== newHeading?.question) return false;
  if (oldHeading.state !== newHeading.state) return oldHeading.state === "partial";
  return (
    oldHeading.answer === newHeading.answer &&
    JSON.stringify(oldHeading.values) === JSON.stringify(newHeading.values)
  );
}

/** Rewrites index.html. The caller must hold the folder's lock. */
function rewriteIndex(folder: string): void {
  const index = join(folder, INDEX);
  if (lstatSync(index, { throwIfNoEntry: false }) !== undefined && !isIndex(index)) return;
  const entries = readdirSync(folder).flatMap((file): IndexEntry[] => {
    const heading =
      file.endsWith(".html") && file !== INDEX ? headingOf(join(folder, file)) : undefined;
    return heading === undefined ? [] : [{ file, ...heading }];
  });
  replaceWhole(index, renderIndex(entries));
}

/** The heading of a report page; undefined if hearsay did not write it. */
function headingOf(file: string): PageAbout | undefined {
  const heading = readHeading(readHead(file));
  const texts: unknown[] = [heading?.question, heading?.answer, heading?.createdAt];
  return texts.every((text) => typeof text === "string") ? heading : undefined;
}

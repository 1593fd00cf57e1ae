/** Atomic writes: a file is complete or absent, even after a killed process, a full disk or a power failure. */
import { randomBytes } from "node:crypto";
import {
  closeSync,
  existsSync,
  fstatSync,
  fsyncSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeSync,
} from "node:fs";
import { dirname, join, resolve } from "node:path";
import { shown } from "../shared/check.js";
import { InputError } from "../shared/errors.js";

/**
 * Writes a temporary file, syncs it and renames it. A reader finds the old file or the complete new one, also after a
 * power failure. A link stays a link, and a file keeps its permissions. A device or a pipe is written to, not replaced.
 * @param text the text, or its pieces if it is longer than a string can be
 * @throws InputError, one line; the old file stays
 */
export function replaceWhole(file: string, text: string | Iterable<string>): void {
  const pieces = typeof text === "string" ? [text] : text;
  writing(file, () => {
    if (isStream(file)) withFile(file, "a", (handle) => writePieces(handle, pieces));
    else replaceFile(linkTarget(resolve(file)), pieces);
  });
}

/** Whether the file is a device or a pipe. /dev/stdout counts even if the shell has redirected it to a file. */
export function isStream(file: string): boolean {
  if (/^\/dev\/(std(out|err)|fd\/\d+)$/.test(file)) return true;
  const found = existsSync(file) ? statSync(file) : undefined;
  return found !== undefined && !found.isFile() && !found.isDirectory();
}

/**
 * The target of a link, also when it does not exist yet.
 * @throws ELOOP for a loop of links
 */
function linkTarget(file: string): string {
  if (statSync(file, { throwIfNoEntry: false }) !== undefined) return realpathSync(file);
  const isLink = lstatSync(file, { throwIfNoEntry: false })?.isSymbolicLink() === true;
  return isLink ? linkTarget(resolve(realpathSync(dirname(file)), readlinkSync(file))) : file;
}

function replaceFile(file: string, pieces: Iterable<string>): void {
  const folder = dirname(file);
  makeFolder(folder);
  const unfinished = unfinishedName(folder);
  const oldFile = statSync(file, { throwIfNoEntry: false });
  try {
    withFile(
      unfinished,
      "wx",
      (handle) => {
        removeAbandoned(folder, fstatSync(handle).mtimeMs);
        writePieces(handle, pieces);
        fsyncSync(handle);
      },
      oldFile?.mode,
    );
    renameSync(unfinished, file);
  } catch (error) {
    rmSync(unfinished, { force: true });
    throw error;
  }
  // The new name is durable only when its folder is synced. Windows cannot open a folder.
  if (process.platform !== "win32") withFile(folder, "r", fsyncSync);
}

/** A new name for a temporary file. It has a random part, because processes in different containers can share a pid. */
export function unfinishedName(folder: string): string {
  return join(folder, `.hearsay-${process.pid}-${randomBytes(4).toString("hex")}.tmp`);
}

function withFile(
  file: string,
  flags: string,
  work: (handle: number) => void,
  mode?: number,
): void {
  const handle = openSync(file, flags, mode);
  try {
    work(handle);
  } finally {
    closeSync(handle);
  }
}

function writePieces(handle: number, pieces: Iterable<string>): void {
  for (const piece of pieces) writeBytes(handle, piece);
}

/** The folders that this process has already cleared of abandoned temporary files. */
const cleanedFolders = new Set<string>();
/** The age at which a temporary file counts as abandoned. Younger ones may belong to a process on another machine. */
const ABANDONED_AFTER_MS = 3_600_000;

/**
 * Removes temporary files of killed processes, once per folder.
 * @param now by the clock of the file system
 */
function removeAbandoned(folder: string, now: number): void {
  if (cleanedFolders.has(folder)) return;
  cleanedFolders.add(folder);
  for (const name of readdirSync(folder)) {
    const pid = /^\.hearsay-(\d+)-[0-9a-f]{8}\.tmp$/.exec(name)?.[1];
    if (pid === undefined || isRunning(Number(pid))) continue;
    const file = join(folder, name);
    const { mtimeMs = Infinity } = statSync(file, { throwIfNoEntry: false }) ?? {};
    if (now - mtimeMs > ABANDONED_AFTER_MS) rmSync(file, { force: true });
  }
}
/** Whether a process exists, even if it belongs to another user. */
export function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EPERM";
  }
}

/** Writes all of the text, and syncs it to the disk. */
export function writeAll(handle: number, text: string): void {
  writeBytes(handle, text);
  fsyncSync(handle);
}

/** Writes in a loop, because a single write may be partial. On a full disk only the following write fails. */
function writeBytes(handle: number, text: string): void {
  const bytes = Buffer.from(text);
  for (let done = 0; done < bytes.length;) done += writeSync(handle, bytes, done);
}

/** Like mkdir -p. Node's own recursive mkdir never returns where the system returns ENOENT (/proc). */
export function makeFolder(folder: string): void {
  if (existsSync(folder)) return;
  makeFolder(dirname(folder));
  try {
    mkdirSync(folder);
  } catch (error) {
    // Another process may have made it meanwhile.
    if (!existsSync(folder)) throw error;
  }
}

/** Runs `work`, and turns a system error into a one-line message. Other errors are bugs, and are rethrown unchanged. */
export function writing<T>(file: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    throw code === undefined ? error : new InputError(`${shown(file)} cannot be written (${code})`);
  }
}

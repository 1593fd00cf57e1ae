/** A lock on a folder, for commands that read its files and then replace one. It is held for milliseconds. */
import { lstatSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { join, resolve } from "node:path";
import { isRunning, makeFolder, writing } from "./whole-file.js";

const LOCK = ".hearsay.lock";
const POLL_MS = 10;
/** A lock that is unchanged for this long was left by a killed process on another machine. */
const STALE_MS = 10_000;

/**
 * Runs `work` while holding the folder's lock, and creates the folder if needed. Calls must not be nested.
 * @throws InputError when the folder cannot be written
 */
export function withFolderLock<T>(folder: string, work: () => T): T {
  const lock = join(folder, LOCK);
  writing(folder, () => {
    makeFolder(resolve(folder));
    acquire(lock);
  });
  using cleanUp = new DisposableStack();
  cleanUp.defer(() => rmSync(lock, { force: true }));
  return work();
}

function acquire(lock: string): void {
  let lastChangedAt: number | undefined;
  let unchangedMs = 0;
  while (!create(lock)) {
    const changedAt = lstatSync(lock, { throwIfNoEntry: false })?.mtimeMs;
    unchangedMs = changedAt === lastChangedAt ? unchangedMs + POLL_MS : 0;
    lastChangedAt = changedAt;
    // isAbandoned runs twice on purpose. During the first call the owner may have released the lock and exited, and the
    // file may now be another process's lock.
    if (unchangedMs > STALE_MS || (isAbandoned(lock) && isAbandoned(lock))) {
      rmSync(lock, { force: true });
    }
    // Sleep synchronously.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, POLL_MS);
  }
}

/** @returns false when another process has the lock */
function create(lock: string): boolean {
  try {
    writeFileSync(lock, `${process.pid} ${hostname()}`, { flag: "wx" });
    return true;
  } catch (error) {
    const { code, syscall } = error as NodeJS.ErrnoException;
    if (code === "EEXIST") return false;
    // A full disk leaves an empty file.
    if (syscall === "write") rmSync(lock, { force: true });
    throw error;
  }
}

function isAbandoned(lock: string): boolean {
  try {
    const [pid, host] = readFileSync(lock, "utf8").split(" ");
    return host === hostname() && !isRunning(Number(pid));
  } catch {
    // The lock was released meanwhile.
    return false;
  }
}

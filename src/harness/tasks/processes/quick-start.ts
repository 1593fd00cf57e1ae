/**
 * Shortens the start of timing processes, of which a run has hundreds. Until a process loads a benchmark:
 * - It shares a cache of bytecode for hearsay and Vitest. Node cannot turn a cache off, and saves it at exit. So each
 *   process reaches it through its own link, which it then removes.
 * - It lacks --expose-gc, because Node compiles its own modules from source while a flag of V8 is changed.
 */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  rmSync,
  symlinkSync,
  unlinkSync,
} from "node:fs";
import { enableCompileCache, flushCompileCache, getCompileCacheDir } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/** The original function. Its import is later wrapped to watch the benchmark's writes. */
const unlink = unlinkSync;

/** The shared folder also has Vite's socket, whose path adds up to 45 bytes. macOS allows 103 in all. */
const TMPDIR_BYTES_MAX = 58;

let sharedFolder: string | undefined;
let link: string | undefined;
let isStarting = false;

/** In the parent: the folder for what its children compile. It ends with the command. */
export function commandFolder(): string | undefined {
  if (sharedFolder !== undefined && existsSync(sharedFolder)) return sharedFolder;
  try {
    const isTooLong = Buffer.byteLength(realpathSync(tmpdir())) > TMPDIR_BYTES_MAX;
    const parent = isTooLong && process.platform !== "win32" ? "/tmp" : tmpdir();
    const folder = mkdtempSync(join(parent, `hearsay-bytecode-${process.pid}-`));
    mkdirSync(join(folder, "cache"));
    if (sharedFolder === undefined) process.once("exit", removeSharedFolder);
    return (sharedFolder = folder);
  } catch {
    // Without a temporary folder, the starts are only slower.
    return undefined;
  }
}

function removeSharedFolder(): void {
  if (sharedFolder) rmSync(sharedFolder, { recursive: true, force: true, maxRetries: 3 });
}

/** The variable that tells a child where the cache is. */
export function quickStartEnv(): NodeJS.ProcessEnv {
  return { HEARSAY_BYTECODE: commandFolder() };
}

export function beginQuickStart(): void {
  isStarting = true;
  const folder = process.env["HEARSAY_BYTECODE"];
  delete process.env["HEARSAY_BYTECODE"];
  // The user may have turned on a cache of their own.
  if (folder === undefined || getCompileCacheDir()) return;
  const path = join(folder, String(process.pid));
  try {
    symlinkSync(join(folder, "cache"), path, "junction");
  } catch {
    // Some file systems have no links.
    return;
  }
  link = path;
  enableCompileCache(path);
}

/** Must be called before any code of a benchmark loads. It does nothing in other kinds of process. */
export function endQuickStart(): void {
  if (!isStarting) return;
  isStarting = false;
  if (link !== undefined) {
    flushCompileCache();
    unlink(link);
  }
  // The flag stays on, for the workers and processes that the benchmark starts.
  setFlagsFromString("--expose-gc");
  process.execArgv.push("--expose-gc");
  globalThis.gc ??= runInNewContext("gc") as NodeJS.GCFunction;
}

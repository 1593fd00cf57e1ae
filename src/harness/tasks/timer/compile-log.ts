/**
 * V8's optimisation and deoptimisation log, used to detect when compilation has settled. Unlike V8's intrinsics, which
 * inspect a single function, it also covers that function's callees. The parent opens the log for a probe, which reads
 * the log's size: while that grows, V8 is still compiling.
 */
import { closeSync, fstatSync, mkdtempSync, openSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** File descriptor of the log in a probe. It follows stdin, stdout, stderr and the channel to the parent (0 to 3). */
const DESCRIPTOR = 4;
/** V8 needs a path for the log. Only Linux has a path for an open file. */
const isSupported = process.platform === "linux";

export const compileLogFlags = isSupported
  ? [
      "--trace-opt",
      "--trace-deopt",
      "--redirect-code-traces",
      `--redirect-code-traces-to=/proc/self/fd/${DESCRIPTOR}`,
    ]
  : [];

/**
 * Opens a log for a new probe. The file is unlinked, so it disappears once closed.
 * @param fork starts the probe. It must append the given descriptors to the first four entries of the probe's `stdio`.
 */
export function withCompileLog<T>(fork: (stdio: readonly number[]) => T): T {
  if (!isSupported) return fork([]);
  const folder = mkdtempSync(join(tmpdir(), "hearsay-log-"));
  const log = openSync(join(folder, "log"), "w");
  rmSync(folder, { recursive: true });
  try {
    return fork([log]);
  } finally {
    closeSync(log);
  }
}

/** Size of the log in bytes, read in the probe. */
export function compileLogBytes(): number {
  return isSupported ? fstatSync(DESCRIPTOR).size : 0;
}

/** The entries of the log of files that a benchmark has used. */
import { posix } from "node:path";
import { sha256 } from "../../../shared/sha256.js";

export interface UsedFiles {
  /** Each file that the process has loaded or read so far. A file may have several digests. */
  readonly files: readonly (readonly [file: string, digest: string])[];
  /** The packages and aliases that scripts of the repository have loaded, each as its `importKey`. */
  readonly imports?: readonly string[];
  /** Why this list of files may be incomplete, or null if it is complete. */
  readonly unseen: string | null;
  /** Describes work that the counts miss, apart from built-in functions. Null if there is none. */
  readonly uncounted: string | null;
}

/** A file that runs as a script when it is imported. */
export const MODULE = /\.[cm]?[jt]sx?$/;
/** Digest prefix for a script that ran exactly as it is on disk. suspects.ts compares such scripts token by token. */
export const AS_ON_DISK = "script ";
/** Digest prefix for a file whose existence or size was checked, but whose content was not read. */
export const PRESENT = "present";

/** Node resolves a package or an alias only once for all scripts of a folder. */
export function importKey(script: string, name: string): string {
  return `${posix.dirname(script)} ${name}`;
}

export function shortDigest(content: string | Uint8Array): string {
  return sha256(content, 24);
}

/** The files that a row uses, on either side. */
export interface FileUse {
  readonly loaded: ReadonlySet<string>;
  /** Those of `loaded` that are equal on both sides. */
  readonly unchanged: readonly string[];
  /** The changed files that a later call may load. */
  readonly later: ReadonlySet<string>;
  /** False if the row may use further files, as another process can. */
  readonly isComplete: boolean;
}

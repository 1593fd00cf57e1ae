/** Recognises the pointer that stands for a large file in a checkout without git-lfs, or with --skip-smudge. */
import { readFileSync } from "node:fs";
import { statsOf } from "./disk.js";

const POINTER = /^version https:\/\/git-lfs\S+\r?\noid sha256:(\w{64})\r?\nsize (\d+)/;
/** The limit is from the specification of Git LFS. */
const POINTER_BYTES_MAX = 1024;

export interface Pointer {
  /** The SHA-256 of the data, in hexadecimal. */
  readonly id: string;
  readonly bytes: number;
}

/** Null if the path has any other content, or is no file that can be read. */
export function pointerIn(path: string): Pointer | null {
  const stats = statsOf(path);
  if (!stats?.isFile() || stats.size >= POINTER_BYTES_MAX) return null;
  const [, id, bytes] = POINTER.exec(readFileSync(path, "latin1")) ?? [];
  return id === undefined ? null : { id, bytes: Number(bytes) };
}

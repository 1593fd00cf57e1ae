/** Content hashes for file names and cache keys. */
import { createHash } from "node:crypto";

/** The first `digits` hexadecimal digits of the SHA-256. */
export function sha256(content: string | Uint8Array, digits = 64): string {
  return createHash("sha256").update(content).digest("hex").slice(0, digits);
}

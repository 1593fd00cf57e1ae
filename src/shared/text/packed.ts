/** Detects compressed files, and limits their expansion to guard against decompression bombs. */
import { InputError } from "../errors.js";

/** Any file may expand to this size, which takes less than a second. */
const ALWAYS_ALLOWED_BYTES = 128 * 2 ** 20;
/** Real tables compress by a factor of 3 to 50. Repeated lines reach 1,000 with gzip, and more with zstd. */
const RATIO_MAX = 250;

/**
 * Detects the format by its magic bytes: RFC 1952, section 2.3.1; RFC 8878, section 3.1.1; PKWARE's APPNOTE, section
 * 4.3.7.
 */
export function packingOf(head: Uint8Array): "gzip" | "zstd" | "zip" | undefined {
  const startsWith = (...mark: number[]): boolean => mark.every((byte, at) => head[at] === byte);
  if (startsWith(0x1f, 0x8b)) return "gzip";
  if (startsWith(0x28, 0xb5, 0x2f, 0xfd)) return "zstd";
  return startsWith(0x50, 0x4b, 3, 4) ? "zip" : undefined;
}

/** Maximum number of bytes that this many packed bytes may expand to. */
export function unpackedBytesMax(packedBytes: number): number {
  return Math.max(ALWAYS_ALLOWED_BYTES, RATIO_MAX * packedBytes);
}

export function expandsTooFar(label: string): InputError {
  return new InputError(
    `${label} expands to more than ${RATIO_MAX} times its size; if that is expected, unpack it first`,
  );
}

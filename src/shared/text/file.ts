/** Reads a user's text file or stdin in full, with a size limit, decompression and decoding. Errors are one line. */
import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import zlib from "node:zlib";
import { InputError } from "../errors.js";
import { binaryKind, textOf, type Decoding } from "./decode.js";
import { expandsTooFar, packingOf, unpackedBytesMax } from "./packed.js";

export interface TextLimits extends Decoding {
  /** Name of the file in messages; its path by default. */
  readonly label?: string;
  /** Maximum number of bytes of the file, and of its content when it is compressed. */
  readonly bytesMax?: number;
}

/** Half of V8's maximum string length. */
const TEXT_BYTES_MAX = 2 ** 28;
const CHUNK_BYTES = 2 ** 16;
/** Only the start is checked for binary data, because a log may end in zeros after a power failure. */
const HEAD_BYTES = 512;
const PATH_CHARS_MAX = 200;

/** @throws InputError when the file is missing, too large, or not text */
export function readTextFile(file: string, limits: TextLimits = {}): string {
  const { label = pathLabel(file), bytesMax = TEXT_BYTES_MAX } = limits;
  try {
    return contentOf(readBytes(file, label, bytesMax), label, limits);
  } catch (error) {
    throw readFailure(error, label);
  }
}

/** Like readTextFile, for a stream. Reads until the writer closes it. */
export async function readTextStream(
  stream: AsyncIterable<Buffer | string>,
  { label = "stdin", bytesMax = TEXT_BYTES_MAX }: TextLimits = {},
): Promise<string> {
  const chunks: Buffer[] = [];
  let bytesRead = 0;
  try {
    for await (const piece of stream) {
      const chunk = typeof piece === "string" ? Buffer.from(piece) : piece;
      chunks.push(chunk);
      bytesRead += chunk.length;
      if (bytesRead > bytesMax) throw tooLarge(label, bytesMax);
    }
    return contentOf(Buffer.concat(chunks), label, { bytesMax });
  } catch (error) {
    throw readFailure(error, label);
  }
}

/** Reads a whole file. A pipe, as in `<(command)`, has no size, so the limit is also checked while bytes arrive. */
function readBytes(file: string, label: string, bytesMax: number): Buffer {
  const handle = openSync(file, "r");
  try {
    const { size } = fstatSync(handle);
    if (size > bytesMax) throw tooLarge(label, bytesMax, size);
    const chunks: Buffer[] = [];
    let bytesRead = 0;
    while (bytesRead <= bytesMax) {
      // A regular file fits in the first chunk, which is then returned without a copy.
      const chunk = Buffer.allocUnsafe(Math.max(size - bytesRead, CHUNK_BYTES));
      const length = readSync(handle, chunk);
      const isAtEnd = length === 0;
      if (isAtEnd) return chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks);
      chunks.push(chunk.subarray(0, length));
      bytesRead += length;
    }
    throw tooLarge(label, bytesMax);
  } finally {
    closeSync(handle);
  }
}

export function contentOf(stored: Buffer, label: string, limits: TextLimits = {}): string {
  const bytes = decompress(stored, label, limits.bytesMax ?? TEXT_BYTES_MAX);
  const whyNotText = binaryKind(bytes.subarray(0, HEAD_BYTES));
  if (whyNotText !== undefined) throw new InputError(`${label} ${whyNotText}`);
  const text = textOf(bytes, label, limits);
  // Strip a code fence copied from Markdown, preserving line numbers.
  return text.startsWith("```") ? text.replace(/^```.*/, "").replace(/\n```\s*$/, "\n") : text;
}

function decompress(bytes: Buffer, label: string, bytesMax: number): Buffer {
  const packing = packingOf(bytes);
  if (packing !== "gzip" && packing !== "zstd") return bytes;
  // Two limits apply: the caller's, and one relative to the compressed size. The error names the lower one.
  const maxOutputLength = Math.min(bytesMax, unpackedBytesMax(bytes.length));
  const unpack = packing === "gzip" ? zlib.gunzipSync : zlib.zstdDecompressSync;
  try {
    return unpack(bytes, { maxOutputLength, chunkSize: 2 ** 20 });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ERR_BUFFER_TOO_LARGE") throw error;
    throw maxOutputLength < bytesMax
      ? expandsTooFar(label)
      : tooLarge(`${label} (unpacked)`, bytesMax);
  }
}

function tooLarge(label: string, bytesMax: number, size?: number): InputError {
  const actual = size === undefined ? "" : `${size} bytes, `;
  return new InputError(`${label} is too large: ${actual}the limit is ${bytesMax} bytes`);
}

/** Formats a path for a one-line message. A long path is truncated at the start, to keep the file name. */
export function pathLabel(path: string): string {
  const printable = path.replace(/\p{C}/gu, "?");
  if (printable.length <= PATH_CHARS_MAX) return printable;
  const keptChars = PATH_CHARS_MAX - "...".length;
  return `...${printable.slice(-keptChars)}`;
}

const CAUSES: Readonly<Record<string, string>> = {
  ENOENT: "no such file",
  ENOTDIR: "no such file",
  EISDIR: "it is a folder",
  EACCES: "permission denied",
  EPERM: "permission denied",
  ELOOP: "too many levels of symbolic links",
  ENAMETOOLONG: "its name is too long",
  Z_BUF_ERROR: "the compressed file is truncated; download or create it again",
  Z_DATA_ERROR: "it is not a valid gzip file",
};

/** Turns an error of the system or of zlib into one line. Other errors are returned unchanged. */
export function readFailure(error: unknown, label: string): unknown {
  const code = error instanceof Error && "code" in error ? String(error.code) : undefined;
  if (code === undefined) return error;
  return new InputError(`${label} cannot be read: ${CAUSES[code] ?? code}`, { cause: error });
}

/** Calls `read`, and converts any system error to a one-line InputError. */
export function reading<T>(label: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw readFailure(error, label);
  }
}

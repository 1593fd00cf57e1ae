/**
 * Streams a user's file as chunks of UTF-8. It decompresses gzip, zip and zstd, decodes UTF-16, and
 * turns a lone "\r" into "\n". A file that changes while it is being read is rejected. This is the
 * counterpart of shared/text/file.ts for files that are too large for one string.
 */
import { open, stat, type FileHandle } from "node:fs/promises";
import { Writable, type Transform } from "node:stream";
import { pipeline } from "node:stream/promises";
import { createGunzip, createZstdDecompress, type Zlib } from "node:zlib";
import { InputError } from "../../../shared/errors.js";
import { binaryKind, decoderOf, encodingOf } from "../../../shared/text/decode.js";
import { readFailure } from "../../../shared/text/file.js";
import { expandsTooFar, packingOf, unpackedBytesMax } from "../../../shared/text/packed.js";

/** Text of a file: the first megabyte (or all of a shorter file) for detecting the format, and a stream of it all. */
export interface FileText {
  readonly head: Buffer;
  /** Whether the head is the whole text. */
  readonly isWhole: boolean;
  /** The whole text, including the head. */
  readonly chunks: AsyncIterable<Buffer>;
}

const READ_BYTES = 1 << 20;
const UTF8_BOM = Buffer.from([0xef, 0xbb, 0xbf]);
const NEWLINE = 10;
const RETURN = 13;

/**
 * Passes the text of `file` to `consume` and returns its result.
 * @param label the file's name in messages
 * @throws InputError in one line: what is wrong with the file, or what `consume` throws
 */
export async function readText<T>(
  file: string,
  label: string,
  consume: (text: FileText) => Promise<T>,
): Promise<T> {
  try {
    await checkIsFile(file, label);
    await using handle = await open(file);
    return await readUnchanged(handle, label, consume);
  } catch (error) {
    throw readFailure(error, label);
  }
}

async function checkIsFile(file: string, label: string): Promise<void> {
  const found = await stat(file);
  if (found.isDirectory()) throw new InputError(`${label} is a folder, expected an edge list`);
  if (!found.isFile()) throw new InputError(`${label} is not a file, expected an edge list`);
  if (found.size === 0) throw new InputError(`${label} is empty, expected an edge list`);
}

/** A half-written file can look complete, so its size and mtime are checked again after reading, even on error. */
async function readUnchanged<T>(
  handle: FileHandle,
  label: string,
  consume: (text: FileText) => Promise<T>,
): Promise<T> {
  const before = await handle.stat();
  const [outcome] = await Promise.allSettled([readPacked(handle, before.size, label, consume)]);
  const after = await handle.stat();
  if (after.size !== before.size || after.mtimeMs !== before.mtimeMs) {
    throw new InputError(
      `${label} changed while it was being read; run again when the file is complete`,
    );
  }
  if (outcome.status === "rejected") throw outcome.reason;
  return outcome.value;
}

/** Detects compression from the first bytes, and decompresses the file if necessary. */
async function readPacked<T>(
  handle: FileHandle,
  size: number,
  label: string,
  consume: (text: FileText) => Promise<T>,
): Promise<T> {
  const { buffer: first } = await handle.read(Buffer.alloc(8), 0, 8, 0);
  const packing = packingOf(first);
  const readUnpacked = (chunks: AsyncIterable<Buffer>): Promise<T> =>
    readPlain(chunks, label, consume);
  if (packing === undefined) return pipeline(bytesOf(handle, size), readUnpacked);
  if (packing === "zip") {
    const { openZipped } = await import("./zip.js");
    return pipeline(await openZipped(handle.fd, label), readUnpacked);
  }
  const unpack = packing === "gzip" ? createGunzip : createZstdDecompress;
  await checkExpansion(bytesOf(handle, size), unpack({ chunkSize: READ_BYTES }), label);
  return pipeline(bytesOf(handle, size), unpack({ chunkSize: READ_BYTES }), readUnpacked);
}

/**
 * Guards against decompression bombs by unpacking the file once without parsing it, which is fast.
 */
async function checkExpansion(
  packed: AsyncIterable<Buffer>,
  unpacker: Transform & Zlib,
  label: string,
): Promise<void> {
  let bytes = 0;
  const counter = new Writable({
    write: (chunk: Buffer, _, done) => {
      bytes += chunk.length;
      const packedBytes = unpacker.bytesWritten;
      done(bytes > unpackedBytesMax(packedBytes) ? expandsTooFar(label) : null);
    },
  });
  await pipeline(packed, unpacker, counter);
}

/**
 * Yields the first `size` bytes of the file in chunks, even if the file grows meanwhile. A read stream would not do,
 * because it closes the file on an error, and `readUnchanged` still needs the file then.
 */
async function* bytesOf(handle: FileHandle, size: number): AsyncGenerator<Buffer> {
  for (let at = 0; at < size;) {
    const length = Math.min(READ_BYTES, size - at);
    const { bytesRead, buffer } = await handle.read(Buffer.allocUnsafe(length), 0, length, at);
    if (bytesRead === 0) return;
    at += bytesRead;
    yield buffer.subarray(0, bytesRead);
  }
}

/** Converts uncompressed bytes to a `FileText`, and passes it to `consume`. */
async function readPlain<T>(
  chunks: AsyncIterable<Buffer>,
  label: string,
  consume: (text: FileText) => Promise<T>,
): Promise<T> {
  const source = chunks[Symbol.asyncIterator]();
  const { start, isWhole } = await readStart(source);
  if (start.length === 0)
    throw new InputError(`${label} is empty after decompression, expected an edge list`);
  const convert = converterOf(start, label);
  const text = convert(start, isWhole);
  const head = UTF8_BOM.equals(text.subarray(0, 3)) ? text.subarray(3) : text;
  async function* headAndRest(): AsyncGenerator<Buffer> {
    yield head;
    if (isWhole) return;
    for (let next = await source.next(); next.done !== true; next = await source.next()) {
      yield convert(next.value, false);
    }
    // Flush the bytes that the converter has held back.
    yield convert(Buffer.alloc(0), true);
  }
  return consume({ head, isWhole, chunks: headAndRest() });
}

/** Takes chunks from `source` until it has READ_BYTES or more. `isWhole` is true if the source ended before that. */
async function readStart(
  source: AsyncIterator<Buffer>,
): Promise<{ start: Buffer; isWhole: boolean }> {
  const parts: Buffer[] = [];
  let bytes = 0;
  while (bytes < READ_BYTES) {
    const next = await source.next();
    if (next.done === true) break;
    bytes += next.value.length;
    parts.push(next.value);
  }
  const start = parts.length === 1 ? parts[0]! : Buffer.concat(parts);
  return { start, isWhole: bytes < READ_BYTES };
}

/** Converts the next chunk of a file to UTF-8 in which each line ends in "\n". */
type Converter = (chunk: Buffer, isLast: boolean) => Buffer;

/** Chooses the converter by the first bytes of the file, and refuses a file that is not text. */
function converterOf(start: Buffer, label: string): Converter {
  const binary = binaryKind(start);
  if (binary !== undefined) {
    throw new InputError(`${label} ${binary}; expected an edge list, GraphML, GML or JSON`);
  }
  const encoding = encodingOf(start);
  // UTF-8 stays as it is, for speed. Its readers decode the lines that are not plain numbers.
  const decode = encoding === "utf-8" ? undefined : decoderOf(encoding, () => label);
  /** Carriage returns at the end of a chunk. The next chunk shows whether a "\n" follows. */
  let pendingReturns: Buffer = Buffer.alloc(0);
  return (chunk, isLast) => {
    const bytes = decode === undefined ? chunk : Buffer.from(decode(chunk, isLast));
    if (pendingReturns.length === 0 && !bytes.includes(RETURN)) return bytes;
    const text = Buffer.concat([pendingReturns, bytes]);
    const end = isLast ? text.length : text.length - undecidedReturns(text);
    pendingReturns = text.subarray(end);
    replaceLoneReturns(text, end);
    return text.subarray(0, end);
  };
}

/** Turns each "\r" before index `end` into "\n", unless it is part of the line ending "\r\n" or "\r\r\n". */
function replaceLoneReturns(text: Buffer, end: number): void {
  for (let at = 0; at < end; at++) {
    if (text[at] !== RETURN) continue;
    const leadsToNewline =
      text[at + 1] === NEWLINE || (text[at + 1] === RETURN && text[at + 2] === NEWLINE);
    if (!leadsToNewline) text[at] = NEWLINE;
  }
}

/** The number of final "\r" that the next chunk could complete to "\r\n" or "\r\r\n". */
function undecidedReturns(text: Buffer): number {
  if (text.at(-1) !== RETURN) return 0;
  return text.at(-2) === RETURN ? 2 : 1;
}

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
import { binaryKind, utf16Of } from "../../../shared/text/decode.js";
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
    const handle = await open(file);
    try {
      return await readUnchanged(handle, label, consume);
    } finally {
      await handle.close();
    }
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
    throw new InputError(`${label} changed while it was read; run again when it is complete`);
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
  const reading = (chunks: AsyncIterable<Buffer>): Promise<T> => readPlain(chunks, label, consume);
  if (packing === undefined) return pipeline(bytesOf(handle, size), reading);
  if (packing === "zip") {
    const { openZipped } = await import("./zip.js");
    return pipeline(await openZipped(handle.fd, label), reading);
  }
  const unpack = packing === "gzip" ? createGunzip : createZstdDecompress;
  await checkExpansion(bytesOf(handle, size), unpack({ chunkSize: READ_BYTES }), label);
  return pipeline(bytesOf(handle, size), unpack({ chunkSize: READ_BYTES }), reading);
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

/** Reads in chunks, because a read stream would close the file on an error. Stops at `size`, even if the file grows. */
async function* bytesOf(handle: FileHandle, size: number): AsyncGenerator<Buffer> {
  for (let at = 0; at < size;) {
    const length = Math.min(READ_BYTES, size - at);
    const { bytesRead, buffer } = await handle.read(Buffer.allocUnsafe(length), 0, length, at);
    if (bytesRead === 0) return;
    at += bytesRead;
    yield buffer.subarray(0, bytesRead);
  }
}

/** Collects the head, detects the encoding, and passes the text on. */
async function readPlain<T>(
  chunks: AsyncIterable<Buffer>,
  label: string,
  consume: (text: FileText) => Promise<T>,
): Promise<T> {
  const source = chunks[Symbol.asyncIterator]();
  const first: Buffer[] = [];
  let bytes = 0;
  let isWhole = false;
  while (bytes < READ_BYTES && !isWhole) {
    const next = await source.next();
    if (next.done === true) {
      isWhole = true;
    } else {
      bytes += next.value.length;
      first.push(next.value);
    }
  }
  if (bytes === 0)
    throw new InputError(`${label} is empty after decompression, expected an edge list`);
  const raw = first.length === 1 ? first[0]! : Buffer.concat(first);
  const convert = converterOf(raw, label);
  const text = convert(raw, isWhole);
  const head = UTF8_BOM.equals(text.subarray(0, 3)) ? text.subarray(3) : text;
  async function* all(): AsyncGenerator<Buffer> {
    yield head;
    while (!isWhole) {
      const next = await source.next();
      if (next.done === true) {
        yield convert(Buffer.alloc(0), true);
        return;
      }
      yield convert(next.value, false);
    }
  }
  return consume({ head, isWhole, chunks: all() });
}

const UTF8_BOM = Buffer.from([0xef, 0xbb, 0xbf]);

type Converter = (chunk: Buffer, isLast: boolean) => Buffer;

/** Converter for the text of a file that begins with `head`: to UTF-8, with "\n" at the end of each line. */
function converterOf(head: Buffer, label: string): Converter {
  const binary = binaryKind(head);
  if (binary !== undefined) {
    throw new InputError(`${label} ${binary}; expected an edge list, GraphML, GML or JSON`);
  }
  const encoding = utf16Of(head);
  const decoder = encoding === undefined ? undefined : new TextDecoder(encoding);
  /** Carriage returns at the end of a chunk. The next chunk shows whether a "\n" follows. */
  let pendingReturns: Buffer = Buffer.alloc(0);
  return (chunk, isLast) => {
    const bytes =
      decoder === undefined ? chunk : Buffer.from(decoder.decode(chunk, { stream: !isLast }));
    if (pendingReturns.length === 0 && !bytes.includes(RETURN)) return bytes;
    const text = Buffer.concat([pendingReturns, bytes]);
    // "\r\n" and "\r\r\n" stay as they are, so up to two final "\r" wait for the next chunk.
    let end = text.length;
    while (!isLast && end > text.length - 2 && text[end - 1] === RETURN) end--;
    pendingReturns = text.subarray(end);
    for (let at = 0; at < end; at++) {
      if (text[at] !== RETURN) continue;
      const leadsToNewline =
        text[at + 1] === NEWLINE || (text[at + 1] === RETURN && text[at + 2] === NEWLINE);
      if (!leadsToNewline) text[at] = NEWLINE;
    }
    return text.subarray(0, end);
  };
}

const NEWLINE = 10;
const RETURN = 13;

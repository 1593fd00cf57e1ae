/** Decodes users' text files: UTF-8, UTF-16 or Windows-1252, with or without a byte-order mark, and any line endings. */
import { isUtf8 } from "node:buffer";

const NEWLINE = 10;
const WINDOWS = new TextDecoder("windows-1252");

/** Detects UTF-16 from a byte-order mark, or from a zero byte in the first character. */
export function utf16Of([first, second]: Uint8Array): "utf-16le" | "utf-16be" | undefined {
  if ((first === 0xff && second === 0xfe) || second === 0) return "utf-16le";
  return (first === 0xfe && second === 0xff) || first === 0 ? "utf-16be" : undefined;
}

/** The text without byte-order marks. Lines end in "\n". */
export function textOf(bytes: Uint8Array): string {
  const encoding = utf16Of(bytes);
  const decoded =
    encoding === undefined
      ? decodeByLine(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length))
      : new TextDecoder(encoding).decode(bytes);
  // Python's csv module writes "\r\r\n" on Windows. Concatenated files may contain several byte-order marks.
  const text = decoded.includes("\r") ? decoded.replace(/\r{0,2}\n|\r/g, "\n") : decoded;
  return text.includes("\ufeff") ? text.replace(/^\ufeff+/gm, "") : text;
}

/** One line: UTF-8, or Windows-1252 where the bytes are not UTF-8. */
export function lineText(bytes: Buffer): string {
  return isUtf8(bytes) ? bytes.toString("utf8") : WINDOWS.decode(bytes);
}

/**
 * Chooses the encoding per line, so that a truncated character or one Windows-1252 line does not garble the whole file.
 * Invalid UTF-8 is halved at line ends until each part is valid, or is a single line.
 */
function decodeByLine(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString("utf8");
  const newlineAt = newlineNearMiddle(bytes);
  const isSingleLine = newlineAt === -1 || newlineAt === bytes.length - 1;
  if (isSingleLine) return WINDOWS.decode(bytes);
  const cut = newlineAt + 1;
  return decodeByLine(bytes.subarray(0, cut)) + decodeByLine(bytes.subarray(cut));
}

/** The index of the last newline in the first half, or else of the first in the second half. -1 if there is none. */
function newlineNearMiddle(bytes: Buffer): number {
  const middle = bytes.length >> 1;
  const inFirstHalf = bytes.lastIndexOf(NEWLINE, middle - 1);
  return inFirstHalf === -1 ? bytes.indexOf(NEWLINE, middle) : inFirstHalf;
}

/** Normalises Unicode so that identical-looking names match. macOS writes "ü" as "u" plus a combining accent. */
export function normalName(name: string): string {
  return name.normalize("NFC");
}

/**
 * Describes a file that is not text, recognising common formats by their magic bytes. Returns undefined for text.
 * @param head its first bytes, after decompression
 * @returns the end of a sentence that begins with the name of the file
 */
export function binaryKind(head: Buffer): string | undefined {
  if (head.toString("latin1", 257, 262) === "ustar") return "is a tar archive: unpack it";
  const start = head.toString("latin1", 0, 10);
  if (/^BZh\d1AY&SY/.test(start)) return "is compressed with bzip2: unpack it with bunzip2";
  if (start.startsWith("\xfd7zXZ")) return "is compressed with xz: unpack it with unxz";
  if (start.startsWith("PK\x03\x04"))
    return "is a zip archive or a workbook: unpack it, or save it as text";
  if (start.startsWith("\xff\xfe\0\0") || start.startsWith("\0\0\xfe\xff")) {
    return "is UTF-32: save it as UTF-8";
  }
  if (start.startsWith("\0asm")) return "is a WebAssembly module, not text";
  return textOf(head).includes("\0") ? "is not text" : undefined;
}

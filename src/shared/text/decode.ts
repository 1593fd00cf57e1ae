/** Decodes users' text files: UTF-8, or UTF-16 with a byte-order mark, and any line endings. */
import { getBOMEncoding } from "@exodus/bytes/encoding-lite.js";
import { InputError } from "../errors.js";

/** The encoding of a file that begins with these bytes. */
export const encodingOf = (start: Uint8Array): string => getBOMEncoding(start) ?? "utf-8";

/**
 * A function that decodes the bytes of a file, whole or piece by piece, and throws InputError for invalid ones.
 * @param label the file's name in messages
 */
export function decoderOf(encoding: string, label: () => string, fatal = true) {
  const decoder = new TextDecoder(encoding, { fatal });
  return (bytes: Uint8Array, isLast = true): string => {
    try {
      return decoder.decode(bytes, { stream: !isLast });
    } catch {
      throw new InputError(`${label()} is not valid ${encoding.toUpperCase()}: save it as UTF-8`);
    }
  };
}

export interface Decoding {
  /** False if the bytes may be cut off within a character, which is then left out. */
  readonly isWhole?: boolean;
  /** False for a text that is only searched for ASCII words. Invalid bytes then become U+FFFD. */
  readonly isExact?: boolean;
}

/**
 * The text without byte-order marks. Lines end in "\n".
 * @throws InputError for any other encoding
 */
export function textOf(
  bytes: Uint8Array,
  label: string,
  { isWhole, isExact }: Decoding = {},
): string {
  const decoded = decoderOf(encodingOf(bytes), () => label, isExact)(bytes, isWhole);
  // Python's csv module writes "\r\r\n" on Windows. Concatenated files may contain several byte-order marks.
  const text = decoded.includes("\r") ? decoded.replace(/\r{0,2}\n|\r/g, "\n") : decoded;
  return text.includes("\ufeff") ? text.replace(/^\ufeff+/gm, "") : text;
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
  const hasZeros = new TextDecoder(encodingOf(head)).decode(head).includes("\0");
  return hasZeros
    ? "is not text, or is UTF-16 without a byte-order mark: save it as UTF-8"
    : undefined;
}

/** Writes text as UTF-8 without allocating. For short keys, TextEncoder takes several times as long as the hash. */

/** A UTF-16 code unit takes at most this many bytes. */
export const UTF8_BYTES_MAX = 3;

/**
 * Writes the bytes that TextEncoder gives (RFC 3629): a surrogate without its partner becomes U+FFFD.
 * @param bytes must have room for UTF8_BYTES_MAX * text.length bytes at `at`
 * @returns the number of bytes written
 */
export function writeUtf8(text: string, bytes: Uint8Array, at: number): number {
  let next = at;
  for (let i = 0; i < text.length; i++) {
    let code = text.charCodeAt(i);
    if (code < 0x80) {
      bytes[next++] = code;
      continue;
    }
    if (code < 0x800) bytes[next++] = 0xc0 | (code >> 6);
    else {
      code = text.codePointAt(i)!;
      if (code > 0xffff) {
        i++;
        bytes[next++] = 0xf0 | (code >> 18);
        bytes[next++] = 0x80 | ((code >> 12) & 0x3f);
      } else {
        if (code >= 0xd800 && code <= 0xdfff) code = 0xfffd;
        bytes[next++] = 0xe0 | (code >> 12);
      }
      bytes[next++] = 0x80 | ((code >> 6) & 0x3f);
    }
    bytes[next++] = 0x80 | (code & 0x3f);
  }
  return next - at;
}

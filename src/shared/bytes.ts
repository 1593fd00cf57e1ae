/** Converts between bytes and text without Node's Buffer. */

export function fromHex(text: string): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(text.length / 2);
  for (let at = 0; at < bytes.length; at++) {
    bytes[at] = 16 * digitOf(text.charCodeAt(2 * at)) + digitOf(text.charCodeAt(2 * at + 1));
  }
  return bytes;
}

/** Decodes an ASCII hex digit. Letters have bit 6 set and low bits 1 to 6, so adding 9 gives their value. */
function digitOf(code: number): number {
  return (code & 15) + 9 * (code >> 6);
}

export function toHex(bytes: Uint8Array): string {
  let text = "";
  for (const byte of bytes) text += byte.toString(16).padStart(2, "0");
  return text;
}

const digitAt = (word: number, shift: number): number =>
  "0123456789abcdef".charCodeAt((word >>> shift) & 15);

/** Two 32-bit words as 16 hex digits. One call of `fromCharCode` is ten times as fast as `toString(16)`. */
export function hexOfWords(high: number, low: number): string {
  // prettier-ignore
  return String.fromCharCode(
    digitAt(high, 28), digitAt(high, 24), digitAt(high, 20), digitAt(high, 16),
    digitAt(high, 12), digitAt(high, 8), digitAt(high, 4), digitAt(high, 0),
    digitAt(low, 28), digitAt(low, 24), digitAt(low, 20), digitAt(low, 16),
    digitAt(low, 12), digitAt(low, 8), digitAt(low, 4), digitAt(low, 0),
  );
}

/** Converts between bytes and text without Node's Buffer. */

export function fromHex(text: string): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(text.length / 2);
  for (let at = 0; at < bytes.length; at++) {
    bytes[at] = 16 * digitOf(text.charCodeAt(2 * at)) + digitOf(text.charCodeAt(2 * at + 1));
  }
  return bytes;
}

/** In ASCII only the letters have bit 6, and their low bits count from 1. */
function digitOf(code: number): number {
  return (code & 15) + 9 * (code >> 6);
}

export function toHex(bytes: Uint8Array): string {
  let text = "";
  for (const byte of bytes) text += byte.toString(16).padStart(2, "0");
  return text;
}

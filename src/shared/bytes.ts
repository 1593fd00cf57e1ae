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

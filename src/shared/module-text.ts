/**
 * A WebAssembly module as ASCII text. Most of its bytes are small, and take one character; the others take two. Repeated
 * bytes stay aligned, unlike in base64, and the text gzips a tenth smaller than hex.
 */
const BASE = 84;
/** The character codes of a low digit 0, and of a high digit 0, which is left out. */
const LOW = 40;
const HIGH = 34;

export function toModuleText(bytes: Uint8Array): string {
  const digitsOf = (byte: number): number[] =>
    byte < BASE ? [LOW + byte] : [HIGH + Math.floor(byte / BASE), LOW + (byte % BASE)];
  return Array.from(bytes, (byte) => String.fromCharCode(...digitsOf(byte))).join("");
}

export function fromModuleText(text: string): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(text.length);
  let count = 0;
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    bytes[count++] = code < LOW ? BASE * (code - HIGH) + text.charCodeAt(++at) - LOW : code - LOW;
  }
  return bytes.slice(0, count);
}

/** Changes the memory import of a WebAssembly module. The build uses this file too, so it imports nothing. */

/** Codes in the WASM binary format: the import section, the memory import kind, and the shared flag of its limits. */
const IMPORTS = 2;
const MEMORY = 2;
const SHARED = 2;

/** Changes the module to import an unshared memory. A page that is opened from a file cannot have a shared one. */
export function unshared(module: Uint8Array): Uint8Array<ArrayBuffer> {
  const bytes = Uint8Array.from(module);
  let at = 8;
  const number = (): number => {
    let value = 0;
    for (let scale = 1; ; scale *= 128) {
      const byte = bytes[at++]!;
      value += (byte & 127) * scale;
      if (byte < 128) return value;
    }
  };
  const skipName = (): void => {
    const length = number();
    at += length;
  };
  while (at < bytes.length) {
    const section = bytes[at++]!;
    const size = number();
    const end = at + size;
    if (section === IMPORTS) {
      for (let left = number(); left > 0; left--) {
        skipName();
        skipName();
        const kind = bytes[at++]!;
        if (kind === MEMORY) {
          bytes[at] = bytes[at]! & ~SHARED;
          return bytes;
        }
        // Skip the function import's type index.
        number();
      }
    }
    at = end;
  }
  return bytes;
}

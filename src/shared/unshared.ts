/** Changes the memory import of a WebAssembly module. The build uses this file too, so it imports nothing. */

/** Codes in the WASM binary format: the import section, the memory import kind, and the shared flag of its limits. */
const IMPORTS = 2;
const MEMORY = 2;
const SHARED = 2;
/** The magic number and the version. */
const HEADER_BYTES = 8;

/** Changes the module to import an unshared memory. A page that is opened from a file cannot have a shared one. */
export function unshared(module: Uint8Array): Uint8Array<ArrayBuffer> {
  const bytes = Uint8Array.from(module);
  let at = HEADER_BYTES;
  const readVarint = (): number => {
    let value = 0;
    for (let scale = 1; ; scale *= 128) {
      const byte = bytes[at++]!;
      value += (byte & 127) * scale;
      if (byte < 128) return value;
    }
  };
  const skipName = (): void => {
    const length = readVarint();
    at += length;
  };
  while (at < bytes.length) {
    const section = bytes[at++]!;
    const size = readVarint();
    const end = at + size;
    if (section === IMPORTS) {
      for (let left = readVarint(); left > 0; left--) {
        // An import has a module name and a field name.
        skipName();
        skipName();
        const kind = bytes[at++]!;
        if (kind === MEMORY) {
          bytes[at] = bytes[at]! & ~SHARED;
          return bytes;
        }
        // Skip the function import's type index.
        readVarint();
      }
    }
    at = end;
  }
  return bytes;
}

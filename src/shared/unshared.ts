/** Changes the memory import of a WebAssembly module. The build uses this file too, so it imports nothing. */

// The parts of the WASM binary format that matter here. Sizes, counts, lengths and indexes are varints.
//
//     module:          header, section, section, ...
//     section:         id byte, size, contents
//     import section:  its contents are a count and that many imports
//     import:          module name, field name, kind byte, description
//     description:     for a function, a type index; for a memory, a byte of flags and then its limits

/** The magic number and the version. */
const HEADER_BYTES = 8;
const IMPORT_SECTION_ID = 2;
const MEMORY_KIND = 2;
const SHARED_FLAG = 0b10;

/** A read position in a module. */
interface Cursor {
  readonly bytes: Uint8Array;
  at: number;
}

/** Copies the module so that it imports an unshared memory. A page opened from a file cannot have a shared one. */
export function unshared(module: Uint8Array): Uint8Array<ArrayBuffer> {
  const bytes = Uint8Array.from(module);
  const flagsAt = findMemoryFlags({ bytes, at: HEADER_BYTES });
  if (flagsAt !== undefined) bytes[flagsAt] = bytes[flagsAt]! & ~SHARED_FLAG;
  return bytes;
}

/** The offset of the imported memory's flags, if there is one. All imports before it must be functions. */
function findMemoryFlags(cursor: Cursor): number | undefined {
  while (cursor.at < cursor.bytes.length) {
    const sectionId = readByte(cursor);
    const size = readVarint(cursor);
    const sectionEnd = cursor.at + size;
    if (sectionId === IMPORT_SECTION_ID) {
      const importCount = readVarint(cursor);
      for (let index = 0; index < importCount; index++) {
        skipName(cursor); // module name
        skipName(cursor); // field name
        if (readByte(cursor) === MEMORY_KIND) return cursor.at;
        readVarint(cursor); // the function's type index
      }
    }
    cursor.at = sectionEnd;
  }
  return undefined;
}

function readByte(cursor: Cursor): number {
  return cursor.bytes[cursor.at++]!;
}

/** Reads an unsigned LEB128 number: seven bits per byte, lowest first. The top bit says that another byte follows. */
function readVarint(cursor: Cursor): number {
  let value = 0;
  for (let scale = 1; ; scale *= 128) {
    const byte = readByte(cursor);
    value += (byte & 127) * scale;
    if (byte < 128) return value;
  }
}

function skipName(cursor: Cursor): void {
  const length = readVarint(cursor);
  cursor.at += length;
}

/** What a page needs to run a user's protocol: its declaration as a script, and its module for unshared memory. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { keptFolder } from "../../simulator/compile/folder.js";
import type { RunRecord } from "../../records/run/record.js";
import type { OwnModule } from "../../report/documents/run/try-section.js";

/** Section that lists imports, kind of an import that is a memory, and the bit for shared memory in its limits. */
const IMPORTS = 2;
const MEMORY = 2;
const SHARED = 2;

/** One entry for each user's protocol whose compiled steps are still on this machine. */
export function ownModules(records: readonly RunRecord[]): OwnModule[] {
  const built = new Map(
    records.flatMap(({ scenario: { protocol, steps } }) => {
      const folder = steps === undefined ? "" : keptFolder(steps);
      return existsSync(join(folder, "hearsay.wasm")) ? [[protocol, folder]] : [];
    }),
  );
  return [...built].map(([id, folder]) => ({
    id,
    declaration: readFileSync(join(folder, "declaration.js"), "utf8"),
    wasm: unshared(readFileSync(join(folder, "hearsay.wasm"))),
  }));
}

/** The module for a memory that is not shared: a page opened from a file has no other. */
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
        // A function: its type.
        number();
      }
    }
    at = end;
  }
  return bytes;
}

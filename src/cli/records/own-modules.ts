/**
 * Collects what a report page needs to run a user's protocol in the browser: its declaration as a script, and its WASM
 * module, converted to use unshared memory.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { cacheFolder } from "../../shared/cache-folder.js";
import { unshared } from "../../shared/unshared.js";
import type { RunRecord } from "../../records/run/record.js";
import type { OwnModule } from "../../report/playground/parts.js";

/** One entry for each user's protocol whose compiled steps are still on this machine. */
export function ownModules(records: readonly RunRecord[]): OwnModule[] {
  const foldersByProtocol = new Map(
    records.flatMap(({ scenario: { protocol, steps } }) => {
      // `steps` names the cache folder with the compiled steps of a user's protocol. A built-in protocol has none.
      if (steps === undefined) return [];
      const folder = cacheFolder("protocols", steps);
      return existsSync(join(folder, "hearsay.wasm")) ? [[protocol, folder]] : [];
    }),
  );
  return [...foldersByProtocol].map(([id, folder]) => ({
    id,
    declaration: readFileSync(join(folder, "declaration.js"), "utf8"),
    wasm: unshared(readFileSync(join(folder, "hearsay.wasm"))),
  }));
}

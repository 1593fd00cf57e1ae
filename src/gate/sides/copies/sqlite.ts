/** Notices when node:sqlite opens a database for writing. Files that only its SQL names are not seen. */
import { registerHooks } from "node:module";
import { interceptCalls, interceptNew } from "./intercept.js";

const MODULE = "node:sqlite";

/** Waits until the benchmark asks for the module. To load it earlier would count as a use. */
export function watchSqlite(onWrite: (path: unknown) => void): void {
  let isUsed = false;
  const onModule = (specifier: unknown): void => {
    if (isUsed || specifier !== MODULE) return;
    isUsed = true;
    watchModule(process.getBuiltinModule(MODULE) ?? {}, onWrite);
  };
  interceptCalls(process, "getBuiltinModule", onModule);
  registerHooks({
    resolve(specifier, context, next) {
      onModule(specifier);
      return next(specifier, context);
    },
  });
}

function watchModule(module: object, onWrite: (path: unknown) => void): void {
  const checkFile = (path: unknown): void => {
    const name = path instanceof Uint8Array ? Buffer.from(path).toString() : String(path);
    // SQLite also takes a URI, whose path may be relative.
    const [, file, query = ""] = /^file:(?:\/\/[^/]*)?([^?#]*)(.*)/.exec(name) ?? [];
    if (/^(:memory:)?$/.test(file ?? name) || /[?&]mode=(ro|memory)\b/.test(query)) return;
    onWrite(file === undefined ? name : path instanceof URL ? path : decodeURIComponent(file));
  };
  // The class has two names, of which a version of Node may lack one.
  interceptNew(module, "Database" in module ? "Database" : "DatabaseSync", (path, options) => {
    if ((options as { readOnly?: unknown } | undefined)?.readOnly !== true) checkFile(path);
  });
  interceptCalls(module, "backup", (_, path) => checkFile(path));
}

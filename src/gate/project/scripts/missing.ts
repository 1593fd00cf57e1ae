/** Tells from an error of Node, Vite or esbuild whether a file is missing, and whether a build may supply it. */
import { join } from "node:path";
import { dependenciesOf, manifestIn, packageFoldersOnDisk } from "../manifests.js";
import { isBuiltScript } from "../built.js";
import { topOf } from "../folder.js";

const MISSING_IMPORT =
  /Cannot find (module|package)|Failed to (load url|resolve)|Could not (resolve|locate)/;
const MISSING_FILE = /ENOENT|read: no such file/;
/** These match the end of a name in a message. */
const CODE = /\.([cm]?[jt]sx?|wasm|node)["' ]/;
const DATA = /[^\s"']+(\.(json\w*|txt|[ct]sv|ya?ml)|\?raw)(?=["' ])/;
const MISSING_PACKAGE =
  /(?:Cannot find (?:module|package)|Could not resolve) ["'](?:[^"']*\/node_modules\/)?((?:@[\w.-]+\/)?\w[\w.-]*)["'/]/;

/** The package that is missing, or whose file is. */
export function missingPackage(message: string): string | undefined {
  return MISSING_PACKAGE.exec(message.replaceAll("\\", "/"))?.[1];
}

export function lacksFile(message: string): boolean {
  return MISSING_IMPORT.test(message) || MISSING_FILE.test(message);
}

/** Whether what is missing is the project's code or WebAssembly, and neither data nor a package from a registry. */
export function lacksOwnCode(message: string, root = process.cwd()): boolean {
  // What comes before the error names the benchmark.
  const at = message.search(MISSING_IMPORT);
  if (at < 0)
    return CODE.test(/ENOENT.*|\S+ cannot be read: no such file/.exec(message)?.[0] ?? "");
  const data = DATA.exec(message.slice(at).replaceAll(" package.json", ""))?.[0];
  if (data !== undefined && !isBuiltScript(data.replace(root, ""))) return false;
  const name = missingPackage(message);
  if (name === undefined) return true;
  const top = topOf(root) ?? root;
  return packageFoldersOnDisk(top)
    .map((folder) => manifestIn(join(top, folder)))
    .some(
      (each) => each.name === name || /^(file:|link:|\.)/.test(dependenciesOf(each)[name] ?? ""),
    );
}

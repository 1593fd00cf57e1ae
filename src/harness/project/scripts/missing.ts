/** Tells from an error of Node, Vite or esbuild whether a file is missing. */

const MISSING_IMPORT =
  /Cannot find (module|package)|Failed to (load url|resolve)|Could not (resolve|locate)/;
const MISSING_FILE = /ENOENT|read: no such file/;
const MISSING_PACKAGE =
  /(?:Cannot find (?:module|package)|Could not resolve) ["'](?:[^"']*\/node_modules\/)?((?:@[\w.-]+\/)?\w[\w.-]*)["'/]/;

/** The package that is missing, or whose file is. */
export function missingPackage(message: string): string | undefined {
  return MISSING_PACKAGE.exec(message.replaceAll("\\", "/"))?.[1];
}

export function lacksFile(message: string): boolean {
  return MISSING_IMPORT.test(message) || MISSING_FILE.test(message);
}

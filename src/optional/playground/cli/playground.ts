/** The work of `hearsay playground`: writes an HTML page that runs simulations in the browser. */
import { statSync } from "node:fs";
import { dirname, extname, isAbsolute, join, relative, resolve, sep } from "node:path";
import { pathToFileURL } from "node:url";
import { renderPlayground } from "./page.js";
import { packageRoot } from "../../../shared/artifacts.js";
import { shown } from "../../../shared/check.js";
import { InputError } from "../../../shared/errors.js";
import type { Result } from "../../../cli/frame/result.js";
import { checkFileWritable } from "../../../cli/terminal/files.js";

/**
 * Writes the page.
 * @param docs the URL or path of the documentation that the page links to
 */
export function writePlayground(file: string, docs = installedDocs(file)): Result {
  checkFileWritable("--output", file);
  if (docs === "" || !/^(https?|file):$/.test(URL.parse(docs, "file:///")?.protocol ?? "")) {
    throw new InputError(`--docs must be a web address or a path, got ${shown(docs)}`);
  }
  const existing = statSync(file, { throwIfNoEntry: false });
  // An output such as /dev/stdout needs no extension.
  const isStream = existing !== undefined && !existing.isFile();
  if (!isStream && !/^\.html?$/i.test(extname(file))) {
    throw new InputError(`--output must end in .html, got ${shown(file)}`);
  }
  return { files: [{ file, text: renderPlayground(docs) }] };
}

/** The README of this installation, as a URL that is relative to the page. */
function installedDocs(page: string): string {
  const readme = join(packageRoot, "README.md");
  const path = relative(dirname(resolve(page)), readme);
  // On Windows no relative path leads to another drive.
  return isAbsolute(path)
    ? pathToFileURL(readme).href
    : path.split(sep).map(encodeURIComponent).join("/");
}

/** The work of `hearsay playground`. */
import { readFileSync, statSync } from "node:fs";
import { extname } from "node:path";
import { renderPlayground } from "../../report/playground/page.js";
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import type { Result } from "../frame/result.js";
import { checkFileWritable } from "../terminal/files.js";

/** Writes the page. It may replace an earlier playground, but no other file. */
export function writePlayground(file: string): Result {
  checkFileWritable("--output", file);
  const found = statSync(file, { throwIfNoEntry: false });
  const isStream = found !== undefined && !found.isFile();
  if (!isStream && !/^\.html?$/i.test(extname(file))) {
    throw new InputError(`--output must end in .html, got ${shown(file)}`);
  }
  if (found?.isFile() === true && found.size > 0) {
    if (!readFileSync(file).includes("<title>hearsay playground</title>")) {
      throw new InputError(
        `--output would replace ${shown(file)}, which is not a playground: name another file`,
      );
    }
  }
  return { files: [{ file, text: renderPlayground() }] };
}

/** Reads the results of other benchmark tools ("foreign" results): a file, or the folder that Criterion.rs writes. */
import { existsSync, readdirSync, statSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import type { ForeignRun } from "../../records/foreign/record.js";
import type { CriterionFiles } from "../../records/foreign/criterion.js";
import { FOREIGN_TOOLS, readForeign, readForeignFolder } from "../../records/foreign/read.js";
import { parseJson } from "../../records/json-text.js";
import { printable } from "../../report/escape.js";
import { readRecordText } from "../gate/files.js";

/** The limit on folders below target/criterion. With more, the user probably gave a wrong folder. */
const FOLDERS_MAX = 10_000;

/** true for a stored result that compare accepts: a file, or a folder with Criterion's files. */
export function isForeign(path: string): boolean {
  const stat = statSync(path, { throwIfNoEntry: false });
  if (stat === undefined) return false;
  if (stat.isFile()) return true;
  // A built hearsay checkout is code to measure, not a stored result.
  if (existsSync(join(path, "dist", "bench", "kernels.js"))) return false;
  return stat.isDirectory() && criterionFolders(path).length > 0;
}

/** @throws InputError, one line */
export function loadForeign(path: string): ForeignRun {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) {
    const report = (line: string): void => void process.stderr.write(`${printable(line)}\n`);
    return { ...readForeign(shown(path), readRecordText(path), report), source: path };
  }
  const folders = criterionFolders(path);
  if (folders.length === 0) {
    throw new InputError(`${shown(path)} contains no NAME/new/benchmark.json from Criterion.rs`);
  }
  const files = folders.map((folder) => filesOf(path, folder));
  return { ...readForeignFolder(shown(path), files), source: path };
}

/** The folders called "new". Their siblings "base" and "change" belong to the previous run. */
function criterionFolders(path: string): string[] {
  const found: string[] = [];
  const pending = [path];
  for (let seen = 0; pending.length > 0; seen++) {
    if (seen > FOLDERS_MAX) {
      throw new InputError(
        `${shown(path)} has more than ${FOLDERS_MAX} subfolders: pass only the folder with the results from ${FOREIGN_TOOLS}`,
      );
    }
    const folder = pending.shift()!;
    if (basename(folder) === "new" && existsSync(join(folder, "benchmark.json")))
      found.push(folder);
    for (const entry of readdirSync(folder, { withFileTypes: true })) {
      if (entry.isDirectory() && entry.name !== "node_modules")
        pending.push(join(folder, entry.name));
    }
  }
  return found.toSorted();
}

function filesOf(root: string, folder: string): CriterionFiles {
  const read = (name: string): unknown => {
    const file = join(folder, name);
    return existsSync(file) ? parseJson(shown(file), readRecordText(file)) : null;
  };
  const raw = join(folder, "raw.csv");
  return {
    place: shown(join(root, relative(root, dirname(folder)))),
    benchmark: read("benchmark.json"),
    estimates: read("estimates.json"),
    sample: read("sample.json"),
    raw: existsSync(raw) ? readRecordText(raw) : null,
  };
}

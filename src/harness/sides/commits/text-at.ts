/** Reads a file of a commit without a checkout. */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { WORKING_TREE } from "../../../records/timing/record.js";
import { textOf } from "../../../shared/text/decode.js";
import { git } from "../../project/git.js";

/** A file's text in a commit, without a byte-order mark and with LF line endings. Null if there is no such file. */
export async function textAt(
  repository: string,
  commit: string,
  file: string,
): Promise<string | null> {
  const reading =
    commit === WORKING_TREE
      ? readFile(join(repository, file), "utf8")
      : git(repository, ["cat-file", "--filters", `${commit}:${file}`]);
  return reading.then(
    (text) => textOf(Buffer.from(text), file),
    () => null,
  );
}

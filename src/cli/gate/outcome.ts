/** Finds which slowdowns of a timing record the user accepts, and the command's "outcome": its exit code. */
import { existsSync } from "node:fs";
import { readTextFile } from "../../shared/text/file.js";
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import {
  ACCEPT_FILE,
  applyAccept,
  parseAccept,
  type Accepted,
  type AcceptEntry,
} from "../../records/timing/accept.js";
import { endingOf, type Ending, type TimingOptions } from "../../records/timing/ending.js";
import { WORKING_TREE, type TimingRecord } from "../../records/timing/record.js";
import { isAncestor } from "../../gate/commits/checkout.js";
import { EXIT } from "../terminal/exit.js";

/**
 * Loads the accepted slowdowns before measuring, so that an expired entry does not waste a run.
 * @param file the value of --accept; without it the default file is read if it exists
 * @throws InputError
 */
export function loadAccept(file: string | undefined): readonly AcceptEntry[] {
  const path = file ?? ACCEPT_FILE;
  if (!existsSync(path)) {
    if (file === undefined) return [];
    throw new InputError(`--accept: there is no file ${shown(file)}`);
  }
  const today = new Date().toISOString().slice(0, 10);
  return parseAccept(shown(path), readTextFile(path), today);
}

/** The slowdowns in the record that entries of the accept file allow. */
export function findAccepted(
  entries: readonly AcceptEntry[],
  { header, rows }: TimingRecord,
): Promise<readonly Accepted[]> {
  const { head } = header.commits;
  // The head's place in git history: its hash, HEAD for the working tree, or none for a folder or a variant.
  const isHash = head !== null && /^[0-9a-f]{40,64}$/.test(head);
  const commit = isHash ? head : head === WORKING_TREE ? "HEAD" : null;
  return applyAccept(entries, rows, commit, (earlier, later) =>
    isAncestor(process.cwd(), earlier, later),
  );
}

const EXIT_CODES: Readonly<Record<Ending, number>> = {
  passed: EXIT.fine,
  regressed: EXIT.failed,
  undecided: EXIT.undecided,
  wrong: EXIT.wrong,
  missing: EXIT.missing,
  interrupted: EXIT.interrupted,
};

/** The command's exit code. */
export function outcomeOf(record: TimingRecord, options: TimingOptions): number {
  return EXIT_CODES[endingOf(record, options)];
}

/** Reads commit subjects from the repository. Records do not store them, so old histories get them too. */
import { gitList } from "../../gate/project/git.js";
import type { HistoryEntry } from "../../records/history/findings.js";
import { printable } from "../../report/escape.js";

/** Keeps a command line below Windows' limit of 32,767 characters. */
const COMMITS_PER_CALL = 400;
const SUBJECT_CHARS_MAX = 100;

/** Whether a stored name is safe to pass to git as a commit. */
export const isCommitHash = (name: string): boolean => /^[0-9a-f]{40,64}$/.test(name);

/** @returns the subjects by commit, without the commits that the current folder's repository lacks */
export async function readSubjects(entries: readonly HistoryEntry[]): Promise<Map<string, string>> {
  const subjects = new Map<string, string>();
  for (const [commit, text] of await knownCommits(entries)) {
    const subject = printable(text.trim());
    const isLong = subject.length > SUBJECT_CHARS_MAX;
    if (subject !== "")
      subjects.set(commit, isLong ? `${subject.slice(0, SUBJECT_CHARS_MAX)}…` : subject);
  }
  return subjects;
}

/** The commits of the records that the current folder's repository has, each with its subject. */
export async function knownCommits(entries: readonly HistoryEntry[]): Promise<Map<string, string>> {
  const commits = [
    ...new Set(entries.flatMap(({ base, head }) => [base ?? "", head ?? ""])),
  ].filter(isCommitHash);
  const known = new Map<string, string>();
  const log = ["log", "--no-walk", "--ignore-missing", "--no-show-signature", "--format=%H %s"];
  for (let at = 0; at < commits.length; at += COMMITS_PER_CALL) {
    const args = [...log, ...commits.slice(at, at + COMMITS_PER_CALL), "--"];
    // A trend can be drawn outside a repository too.
    for (const line of await gitList(process.cwd(), args).catch(() => [])) {
      const commit = line.slice(0, line.indexOf(" "));
      known.set(commit, line.slice(commit.length));
    }
  }
  return known;
}

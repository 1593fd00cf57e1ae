/** Reads the subjects, dates and web address of commits from the repository. Records do not store them, so old histories get them too. */
import { git, gitList } from "../../harness/project/git.js";
import type { HistoryEntry } from "../../records/history/findings.js";
import { printable } from "../../report/escape.js";

/** Keeps a command line below Windows' limit of 32,767 characters. */
const COMMITS_PER_CALL = 400;
const SUBJECT_CHARS_MAX = 100;

/** Whether a stored name is safe to pass to git as a commit. */
export const isCommitHash = (name: string): boolean => /^[0-9a-f]{40,64}$/.test(name);

export interface KnownCommit {
  readonly subject: string | undefined;
  /** In ISO 8601, with the committer's time zone. */
  readonly date: string;
}

/** The commits of the records that the current folder's repository has. */
export async function knownCommits(
  entries: readonly HistoryEntry[],
): Promise<Map<string, KnownCommit>> {
  const commits = [
    ...new Set(entries.flatMap(({ base, head }) => [base ?? "", head ?? ""])),
  ].filter(isCommitHash);
  const known = new Map<string, KnownCommit>();
  const log = ["log", "--no-walk", "--ignore-missing", "--format=%H %cI %s"];
  for (let at = 0; at < commits.length; at += COMMITS_PER_CALL) {
    const args = [...log, ...commits.slice(at, at + COMMITS_PER_CALL), "--"];
    // A trend can be drawn outside a repository too.
    for (const line of await gitList(process.cwd(), args).catch(() => [])) {
      const [commit, date, ...words] = line.split(" ");
      known.set(commit!, { date: date!, subject: briefSubject(words.join(" ")) });
    }
  }
  return known;
}

/** The first line of a commit's message, cut to fit a tooltip. Undefined if it is empty. */
export function briefSubject(message: string): string | undefined {
  const subject = printable(message.split("\n", 1)[0]!.trim());
  if (subject.length > SUBJECT_CHARS_MAX) return `${subject.slice(0, SUBJECT_CHARS_MAX)}…`;
  return subject === "" ? undefined : subject;
}

/** The web address for a remote's URL, without any user or token. Undefined for a folder or an unusual URL. */
export function webAddress(url: string): string | undefined {
  const [, host, path] =
    /^https?:\/\/(?:[^/]*@)?([\w.:-]+)\/([\w./~-]+)$/.exec(url) ??
    /^ssh:\/\/(?:[^/]*@)?([\w.-]+)(?::\d+)?\/([\w./~-]+)$/.exec(url) ??
    /^[\w.-]+@([\w.-]+):\/?([\w./~-]+)$/.exec(url) ??
    [];
  const scheme = url.startsWith("http:") ? "http" : "https";
  return path && `${scheme}://${host!}/${path.replace(/(\.git)?\/?$/, "")}`;
}

export async function readRemote(): Promise<string | undefined> {
  const url = await git(process.cwd(), ["config", "--get", "remote.origin.url"]).catch(() => "");
  return webAddress(url.trim());
}

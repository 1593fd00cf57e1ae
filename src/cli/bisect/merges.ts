/**
 * Extends the binary search to histories with merges. A step compares a commit only with one of its ancestors: commits
 * on different branches differ by unrelated changes, so their comparison could blame the wrong one.
 */
import { bisect, type Bisection, type Measure } from "./search.js";

/** The parents of each commit that the bad commit has and the good one lacks. */
export type Parents = ReadonlyMap<string, readonly string[]>;

/** Commits, oldest first, of which each is a parent of the next. `start` is a parent of the first. */
interface Line {
  readonly start: string;
  readonly commits: readonly string[];
}

/**
 * The line from `good` to `bad`, which follows first parents where it can.
 * @param parents oldest commit first
 * @returns undefined unless `good` is an ancestor of `bad`
 */
export function lineBetween(good: string, bad: string, parents: Parents): Line | undefined {
  const before = new Map<string, string>();
  for (const [commit, ofCommit] of parents) {
    const parent = ofCommit.find((each) => each === good || before.has(each));
    if (parent !== undefined) before.set(commit, parent);
  }
  if (!before.has(bad)) return undefined;
  const commits: string[] = [];
  for (let commit = bad; commit !== good; commit = before.get(commit)!) commits.push(commit);
  return { start: good, commits: commits.reverse() };
}

/**
 * Searches a line. If that finds a merge, it goes on in the merged branch, from its fork. The merge stays the answer
 * unless a commit of the branch is shown to be the cause.
 * @param measureFrom gives the measurement for the line that has this start
 */
export async function bisectWithMerges(
  { start, commits }: Line,
  parents: Parents,
  measureFrom: (start: string) => Measure,
): Promise<Bisection> {
  const found = await bisect(start, commits, measureFrom(start));
  if (found.status !== "found") return found;
  const fresh = withoutAncestors(parents, found.lastGood);
  const branch = mergedBranch(found.suspects[0]!, fresh);
  if (branch === undefined) return found;
  const inBranch = await bisectWithMerges(branch, fresh, measureFrom);
  const steps = [...found.steps, ...inBranch.steps];
  if (inBranch.status === "interrupted") return { ...found, status: "interrupted", steps };
  // A merge within the branch proves nothing: it may bring in an older slowdown of the main line.
  const isShown = inBranch.status === "found" && parents.get(inBranch.suspects[0]!)!.length === 1;
  return { ...(isShown ? inBranch : found), steps };
}

/** Leaves out a commit and its ancestors. */
function withoutAncestors(parents: Parents, commit: string): Parents {
  const rest = new Map(parents);
  const pending = [commit];
  for (const each of pending) {
    pending.push(...(rest.get(each) ?? []));
    rest.delete(each);
  }
  return rest;
}

/**
 * The new commits that a merge brought in, along their first parents.
 * @returns undefined for a plain commit, a merge of several branches, or a branch without a fork
 */
function mergedBranch(merge: string, fresh: Parents): Line | undefined {
  const tips = fresh.get(merge)!.filter((parent) => fresh.has(parent));
  if (tips.length !== 1) return undefined;
  const commits: string[] = [];
  let commit = tips[0];
  for (; commit !== undefined && fresh.has(commit); commit = fresh.get(commit)![0])
    commits.push(commit);
  return commit === undefined ? undefined : { start: commit, commits: commits.reverse() };
}

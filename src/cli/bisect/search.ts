/** The binary search of `hearsay bisect`, over commits of which each descends from the one before. */

/** How a commit compares with the last good one. "unknown" is undecided; "skipped" could not be measured. */
export type Finding = "slow" | "good" | "unknown" | "skipped";

export interface Step {
  readonly commit: string;
  /** The good commit with which it was compared. */
  readonly against: string;
  readonly finding: Finding;
  /** What the user is told about this step: "regressed, +5.10 %", or why there is no verdict. */
  readonly told: string;
  /** ln(time of this commit / time of the last good one); null if it was not measured. */
  readonly delta: number | null;
  /** The file of the step's record. */
  readonly file: string | null;
}

export interface Bisection {
  /** "open" means that skipped or undecided commits prevent an answer. */
  readonly status: "found" | "open" | "not-slower" | "interrupted";
  readonly lastGood: string;
  /**
   * The commits that may be the first slow one, oldest first. Only one is left when it is found.
   */
  readonly suspects: readonly string[];
  readonly steps: readonly Step[];
}

export type Measure = (
  lastGood: string,
  commit: string,
  /** The largest number of remaining steps, including this one. */
  stepsLeft: number,
) => Promise<Step | "interrupted">;

/**
 * The binary search. It measures the last commit first, to confirm that there is a regression.
 * @param good a commit where the row is fast
 * @param commits the later commits up to and including the slow one, oldest first
 */
export async function bisect(
  good: string,
  commits: readonly string[],
  measure: Measure,
): Promise<Bisection> {
  const steps: Step[] = [];
  let lastGood = good;
  let suspects = [...commits];
  const resultOf = (status: Bisection["status"]): Bisection => ({
    status,
    lastGood,
    suspects,
    steps,
  });
  let commit = suspects.at(-1)!;
  for (;;) {
    const stepsLeft = Math.ceil(Math.log2(suspects.length)) + 1;
    const step = await measure(lastGood, commit, stepsLeft);
    if (step === "interrupted") return resultOf("interrupted");
    steps.push(step);
    const at = suspects.indexOf(commit);
    const isFirst = steps.length === 1;
    if (isFirst && step.finding === "good") return resultOf("not-slower");
    if (isFirst && step.finding !== "slow") return resultOf("open");
    if (step.finding === "slow") suspects = suspects.slice(0, at + 1);
    if (step.finding === "good") {
      lastGood = commit;
      suspects = suspects.slice(at + 1);
    }
    if (suspects.length === 1) return resultOf("found");
    // A commit that was tried and is still a suspect gave no verdict, or is the known slow one. Do not try it again.
    const tried = new Set(steps.map((one) => one.commit));
    const next = middleOf(suspects, tried);
    if (next === undefined) return resultOf("open");
    commit = next;
  }
}

/** The untried commit nearest to the middle. The last commit is known to be slow. */
function middleOf(suspects: readonly string[], tried: ReadonlySet<string>): string | undefined {
  const candidates = suspects.slice(0, -1);
  const middle = (candidates.length - 1) / 2;
  return candidates
    .map((commit, index) => ({ commit, distance: Math.abs(index - middle) }))
    .filter(({ commit }) => !tried.has(commit))
    .sort((a, b) => a.distance - b.distance)[0]?.commit;
}

/** Finds the simplest case that still has the same failure. The result does not depend on the number of workers. */
import type { Case, Finding } from "../records/record.js";
import { isSimpler, type ShrinkStage } from "./simpler.js";

/** A case, and what went wrong in it. */
export interface Broken {
  readonly case: Case;
  readonly finding: Finding;
}

export interface Shrinking {
  /** Each stage proposes candidates: variants of a case, such as the case with fewer faults or with fewer nodes. */
  readonly stages: readonly ShrinkStage[];
  readonly isAllowed: (candidate: Case) => boolean;
  /** @returns the finding of a case, if it is the same failure */
  readonly test: (candidate: Case) => Promise<Finding | undefined>;
  /** How many candidates are tested concurrently. */
  readonly width: number;
  /** How many candidates may be tried in all. */
  readonly triesMax: number;
  /** Returns true once no more cases may start. */
  readonly isOver: () => boolean;
}

interface Candidate {
  readonly case: Case;
  /** The case as JSON, which identifies it. */
  readonly json: string;
}

/**
 * Cycles through the stages, adopting each simpler case that still fails, until no stage makes progress. `isSmallest`
 * is false if the attempts or the time ran out first.
 */
export async function shrink(
  first: Broken,
  { stages, isAllowed, test, width, triesMax, isOver }: Shrinking,
): Promise<Broken & { readonly isSmallest: boolean }> {
  let simplest = first;
  const tried = new Set<string>();
  let stage = 0;
  let stagesWithoutProgress = 0;
  while (stagesWithoutProgress < stages.length) {
    const untried = distinctCandidates(stages[stage]!, simplest).filter(
      (each) =>
        !tried.has(each.json) && isSimpler(each.case, simplest.case) && isAllowed(each.case),
    );
    let simpler: Broken | undefined;
    while (untried.length > 0 && simpler === undefined) {
      if (tried.size === triesMax || isOver()) return { ...simplest, isSmallest: false };
      const batch = untried.splice(0, Math.min(width, triesMax - tried.size));
      const findings = await Promise.all(batch.map((each) => test(each.case)));
      // Ignore the cases after the first one that reproduces, because a single worker would not have run them.
      for (const [index, candidate] of batch.entries()) {
        const finding = findings[index];
        tried.add(candidate.json);
        if (finding === undefined) continue;
        simpler = { case: candidate.case, finding };
        break;
      }
    }
    if (simpler === undefined) {
      stage = (stage + 1) % stages.length;
      stagesWithoutProgress++;
    } else {
      // The same stage runs again, on the simpler case.
      simplest = simpler;
      stagesWithoutProgress = 0;
    }
  }
  return { ...simplest, isSmallest: !isOver() };
}

function distinctCandidates(stage: ShrinkStage, broken: Broken): Candidate[] {
  const byJson = new Map<string, Candidate>();
  for (const proposed of stage(broken.case, broken.finding)) {
    const json = JSON.stringify(proposed);
    byJson.set(json, { case: proposed, json });
  }
  return [...byJson.values()];
}

/** The kinds of finding whose `law` is the name of a violated property. For the other kinds, it is an error message. */
const PROPERTY_KINDS: readonly string[] = ["always", "slow", "stuck", "unstable"];

/** Findings with the same key are the same failure. */
export function keyOf({ kind, law, stack }: Finding): string {
  if (PROPERTY_KINDS.includes(kind)) return `${kind} ${law}`;
  // A message may contain ids and times, which differ between cases. So an error is identified by where it was thrown,
  // or else by its message without the words that contain digits.
  const [innermostFrame] = stack ?? [];
  return `${kind} ${innermostFrame ?? law.replace(/\w*\d\w*/g, "")}`;
}

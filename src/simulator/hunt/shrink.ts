/** Finds the simplest case that still has the same failure. The result does not depend on the number of workers. */
import type { Case, Finding } from "../../records/hunt/record.js";
import { isSimpler, type ShrinkStage } from "./simpler.js";

/** A case, and what went wrong in it. */
export interface Broken {
  readonly case: Case;
  readonly finding: Finding;
}

export interface Shrinking {
  readonly stages: readonly ShrinkStage[];
  readonly isAllowed: (candidate: Case) => boolean;
  /** @returns the finding of a case, if it is the same failure */
  readonly test: (candidate: Case) => Promise<Finding | undefined>;
  /** How many candidates are tested concurrently. */
  readonly width: number;
  readonly triesMax: number;
  /** Returns true once no more cases may start. */
  readonly isOver: () => boolean;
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
  for (let stage = 0, stagesWithoutProgress = 0; stagesWithoutProgress < stages.length;) {
    const proposed = [...stages[stage]!(simplest.case, simplest.finding)];
    // (JSON key, case) pairs. The Map removes duplicates.
    const untried = [...new Map(proposed.map((each) => [JSON.stringify(each), each]))].filter(
      ([key, each]) => !tried.has(key) && isSimpler(each, simplest.case) && isAllowed(each),
    );
    const before = simplest;
    while (untried.length > 0 && simplest === before) {
      if (tried.size === triesMax || isOver()) return { ...simplest, isSmallest: false };
      const batch = untried.splice(0, Math.min(width, triesMax - tried.size));
      const findings = await Promise.all(batch.map(([, each]) => test(each)));
      // Ignore the cases after the first one that reproduces, because a single worker would not have run them.
      for (const [index, [key, each]] of batch.entries()) {
        const finding = findings[index];
        tried.add(key);
        if (finding === undefined) continue;
        simplest = { case: each, finding };
        break;
      }
    }
    if (simplest === before) {
      stage = (stage + 1) % stages.length;
      stagesWithoutProgress++;
    } else stagesWithoutProgress = 0;
  }
  return { ...simplest, isSmallest: !isOver() };
}

/**
 * Findings with the same key are the same failure. Errors are keyed by location, because messages may contain ids and
 * times. Without a location, the key is the message without the words that contain digits.
 */
export function keyOf({ kind, law, stack }: Finding): string {
  if (["always", "slow", "stuck", "unstable"].includes(kind)) return `${kind} ${law}`;
  const [place] = stack ?? [];
  return `${kind} ${place ?? law.replace(/\w*\d\w*/g, "")}`;
}

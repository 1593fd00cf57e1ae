/** Finds the simplest case that still has the same failure. The result does not depend on the number of workers. */
import type { Case, Finding } from "../../records/hunt/record.js";
import { isSimpler, type Stage } from "./simpler.js";

/** A case, and what went wrong in it. */
export interface Broken {
  readonly case: Case;
  readonly finding: Finding;
}

export interface Shrinking {
  readonly stages: readonly Stage[];
  readonly isAllowed: (candidate: Case) => boolean;
  /** @returns the finding of a case, if it is the same failure */
  readonly test: (candidate: Case) => Promise<Finding | undefined>;
  /** Cases that are tested at a time. */
  readonly width: number;
  readonly triesMax: number;
  /** true: no more cases may begin. */
  readonly isOver: () => boolean;
}

/** @returns `isSmallest` false when the tries or the time were over first */
export async function shrink(
  first: Broken,
  { stages, isAllowed, test, width, triesMax, isOver }: Shrinking,
): Promise<Broken & { readonly isSmallest: boolean }> {
  let simplest = first;
  const tried = new Set<string>();
  for (let stage = 0, idle = 0; idle < stages.length;) {
    const proposed = [...stages[stage]!(simplest.case, simplest.finding)];
    const open = [...new Map(proposed.map((each) => [JSON.stringify(each), each]))].filter(
      ([key, each]) => !tried.has(key) && isSimpler(each, simplest.case) && isAllowed(each),
    );
    const before = simplest;
    while (open.length > 0 && simplest === before) {
      if (tried.size === triesMax || isOver()) return { ...simplest, isSmallest: false };
      const batch = open.splice(0, Math.min(width, triesMax - tried.size));
      const findings = await Promise.all(batch.map(([, each]) => test(each)));
      // Cases behind the first success do not count, because one worker would not have run them.
      for (const [index, [key, each]] of batch.entries()) {
        const finding = findings[index];
        tried.add(key);
        if (finding === undefined) continue;
        simplest = { case: each, finding };
        break;
      }
    }
    if (simplest === before) [stage, idle] = [(stage + 1) % stages.length, idle + 1];
    else idle = 0;
  }
  return { ...simplest, isSmallest: !isOver() };
}

/** Findings with one key are the same failure. The text of an error may contain ids and times, but its place does not. */
export function keyOf({ kind, law, stack }: Finding): string {
  if (["always", "slow", "stuck", "unstable"].includes(kind)) return `${kind} ${law}`;
  const [place] = stack ?? [];
  return `${kind} ${place ?? law.replace(/\w*\d\w*/g, "")}`;
}

/** The work of `hearsay compare`: two built folders, two variants, or two tasks of a suite. */
import { planOf, planText } from "../../harness/project/scripts/plan.js";
import { printable } from "../../report/escape.js";
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { isFolder } from "../../shared/paths.js";
import { isHearsayRepository } from "../../harness/tasks/suites/find.js";
import { withWorkingCopies } from "../../harness/sides/working-copies.js";
import { checkExports } from "../gate/exports.js";
import { answer, loadAccept } from "../gate/outcome.js";
import { sideOf, suiteSides, type Sides } from "../gate/targets.js";
import type { Context } from "../frame/context.js";
import type { Result } from "../frame/result.js";
import { type TimingFlags, checkTimingFlags } from "../gate/timing-flags.js";
import type { WithSides } from "../gate/stage-data.js";
import { runComparison } from "../gate/comparison.js";
import { hearsayPlan } from "../gate/plan.js";

export async function runCompare(
  a: string,
  b: string,
  flags: TimingFlags,
  context: Context,
): Promise<Result> {
  checkExports(flags);
  checkTimingFlags(flags);
  // Other entries belong to a change, which only the gate knows.
  const accept = loadAccept(flags.accept).filter(({ commits }) => commits !== undefined);
  const isProject =
    (flags.suite ?? flags.run) !== undefined && isFolder(b) && !isHearsayRepository(b);
  const comparesTasks = flags.suite !== undefined && !isFolder(b);
  const ofHearsay = isProject || comparesTasks ? undefined : hearsayPlan(flags);
  const sides = ofHearsay ? { base: sideOf(a), head: sideOf(b) } : suiteSides(a, b);
  // A side without a variant is a folder.
  if ((sides.base.variant === null) !== (sides.head.variant === null)) {
    throw new InputError(
      `compare takes two built folders or two variants, got one of each: ${shown(a)} and ${shown(b)}`,
    );
  }
  const plan = ofHearsay ? undefined : planOf(sides.head.root, { ...flags, build: false });
  if (plan && plan.runs.length > 0) context.note(`  ${printable(planText(plan))}`);
  const withSides = folderSides(sides, context);
  const request = {
    purpose: "compare",
    flags,
    plan: plan ?? ofHearsay!,
    withSides,
    accept,
  } as const;
  return answer(await runComparison(request, context), accept, flags);
}

/** A user's suite is measured in temporary copies of the folders. */
function folderSides({ base, head }: Sides, context: Context): WithSides {
  return (plan, work) => {
    const measure = (roots: readonly string[]) => {
      const sides = { base: { ...base, root: roots[0]! }, head: { ...head, root: roots[1]! } };
      return work({ sides, plan, start: context.clock() });
    };
    const roots = [base.root, head.root];
    return plan.suite ? withWorkingCopies(roots, plan.suite, measure) : measure(roots);
  };
}

/** The work of `hearsay compare`: two built folders, two variants, or two tasks of a suite. */
import { planOf, planText } from "../../gate/project/scripts/plan.js";
import { printable } from "../../report/escape.js";
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { withWorkingCopies } from "../../gate/sides/working-copies.js";
import { checkExports } from "../gate/exports.js";
import { loadAccept } from "../gate/outcome.js";
import { sideOf, suiteSides } from "../gate/sides.js";
import type { Context } from "../frame/context.js";
import type { Result } from "../frame/result.js";
import { reportOutcome, measureSides } from "../gate/timing.js";
import { type TimingFlags, checkTimingFlags } from "../gate/timing-flags.js";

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
  const sides = flags.suite === undefined ? { base: sideOf(a), head: sideOf(b) } : suiteSides(a, b);
  // A side without a variant is a folder.
  if ((sides.base.variant === null) !== (sides.head.variant === null)) {
    throw new InputError(
      `compare takes two built folders or two variants, got one of each: ${shown(a)} and ${shown(b)}`,
    );
  }
  const { base, head } = sides;
  const measure = (roots: readonly string[]) => {
    const sidesAtRoots = { base: { ...base, root: roots[0]! }, head: { ...head, root: roots[1]! } };
    return measureSides("compare", sidesAtRoots, flags, context);
  };
  const roots = [base.root, head.root];
  const plan = flags.suite && planOf(head.root, { ...flags, build: false });
  if (plan && plan.runs.length > 0) context.note(`  ${printable(planText(plan))}`);
  // A user's suite is measured in temporary copies of the folders.
  const measuring =
    flags.suite === undefined ? measure(roots) : withWorkingCopies(roots, flags.suite, measure);
  return reportOutcome(await measuring, accept, flags);
}

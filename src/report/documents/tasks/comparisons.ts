/** Sentences that compare the tasks of a group: "typed is 2.1 times as fast as copy (2.0 to 2.2)". */
import { formatCount } from "../../../shared/units.js";
import type { SizedTask } from "./sizes.js";
import type { TimedTask } from "./times.js";

export interface Comparison {
  readonly title: string;
  readonly sentence: string;
}

/** "1.04", "2.1", "35". */
export function factorText(factor: number): string {
  return factor >= 10 ? formatCount(Math.round(factor)) : factor.toFixed(factor < 2 ? 2 : 1);
}

/** The fastest of each group against the others. Tasks without work are left out, and so are those of other sizes. */
export function comparisonsOf(
  tasks: readonly TimedTask[],
  sized: readonly SizedTask[],
): Comparison[] {
  const sizes = new Map(sized.map(({ task, size }) => [task, size]));
  const groups = Map.groupBy(
    tasks.filter(({ isEmpty }) => !isEmpty),
    (task) => `${sizes.get(task)} ${task.title}`,
  );
  return [...groups.values()].flatMap((group) => {
    const [best, ...others] = group.toSorted((a, b) => a.time.ns - b.time.ns);
    return others.map((other) => ({ title: other.title, sentence: sentenceOf(best!, other) }));
  });
}

function sentenceOf(best: TimedTask, other: TimedTask): string {
  const ratio = other.time.ns / best.time.ns;
  const reach = Math.exp(Math.hypot(best.time.ratioReach, other.time.ratioReach));
  const interval = `${factorText(ratio / reach)} to ${factorText(ratio * reach)}`;
  const doubt = ratio / reach > 1 ? "" : ": no clear difference";
  return `${best.name} is ${factorText(ratio)} times as fast as ${other.name} (${interval}${doubt})`;
}

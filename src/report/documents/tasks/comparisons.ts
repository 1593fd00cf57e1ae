/** Sentences that compare the tasks of a group: "typed is 2.1 times as fast as copy (2.0 to 2.2)". */
import { isSure } from "../../../shared/statistics/interval.js";
import type { Fact } from "../../facts.js";
import { factorText } from "../../format.js";
import { gainText } from "../../ratio-words.js";
import type { SizedTask } from "./sizes.js";
import { isCredible, type TimedTask } from "./times.js";

export interface Comparison {
  readonly title: string;
  readonly sentence: string;
  /** The sentence without its figures in brackets. */
  readonly headline: string;
  readonly fact: Fact;
}

/**
 * Compares each group's fastest task with the others of the same input size. A task's `title` is that of its group, and
 * its `name` is its own. Tasks with implausible times are excluded.
 * @param sized the tasks whose input size is known, each with that size
 */
export function comparisonsOf(
  tasks: readonly TimedTask[],
  sized: readonly SizedTask[],
): Comparison[] {
  const sizes = new Map(sized.map(({ task, size }) => [task, size]));
  const groups = Map.groupBy(
    tasks.filter(isCredible),
    (task) => `${sizes.get(task)} ${task.title}`,
  );
  return [...groups.values()].flatMap((group) => {
    const [best, ...others] = group.toSorted((a, b) => a.time.ns - b.time.ns);
    return others.map((other) => comparisonOf(best!, other));
  });
}

function comparisonOf(best: TimedTask, other: TimedTask): Comparison {
  const ratio = other.time.ns / best.time.ns;
  // `ratioReach` is the half-width of a 95 % interval on a log scale. The two errors add in quadrature.
  const errorFactor = Math.exp(Math.hypot(best.time.ratioReach, other.time.ratioReach));
  const interval = `${factorText(ratio / errorFactor)} to ${factorText(ratio * errorFactor)}`;
  const isClear = isSure({ ci95: [ratio / errorFactor, ratio * errorFactor] });
  const claim = (factor: string): string =>
    `${best.name} is ${factor} times as fast as ${other.name}`;
  return {
    title: other.title,
    sentence: `${claim(factorText(ratio))} (${interval}${isClear ? "" : ": no clear difference"})`,
    headline: isClear
      ? claim(gainText([{ ratio, ci95: [ratio / errorFactor, ratio * errorFactor] }]))
      : `There is no clear difference between ${best.name} and ${other.name}`,
    fact: {
      name: "Time ratio",
      unit: "ratio",
      value: ratio,
      digits: ratio < 2 ? 3 : 2,
      ci95: Number.isFinite(errorFactor) ? [ratio / errorFactor, ratio * errorFactor] : undefined,
      verdict: isClear ? undefined : "undecided",
    },
  };
}

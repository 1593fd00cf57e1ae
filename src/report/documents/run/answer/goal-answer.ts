/** The answer for several runs with goals, in a suite or a sweep: the cheapest that meets them. */
import { sum } from "../../../../shared/statistics/sum.js";
import { isUpper } from "../../../../simulator/metrics/goal-statistics.js";
import { isBeyondTrials, worstState } from "../../../../simulator/metrics/goals.js";
import { FACTS_MAX, type Fact } from "../../../facts.js";
import { plural } from "../../../format.js";
import type { Measured } from "../values.js";
import { allOf, areApart, type Answer } from "./certainty.js";
import { labelIn, scoreOf, leastFaultyPool, superlative } from "./choice.js";
import { factsOf } from "./run-facts.js";
import { exceptionOf } from "./statement.js";

/** A group of comparable runs, and the text that distinguishes it from other groups. */
export interface Contest<T> {
  readonly condition: string;
  /** The runs, each labelled by what sets it apart within the group. */
  readonly group: readonly T[];
}

/** All runs that have goals, and how to rank and name them. */
export interface Judging<T> {
  readonly all: readonly T[];
  /** The names of the measures to report, the main one first. */
  readonly names: readonly string[];
  /** The measure that orders the runs which meet the goals. */
  readonly cost: string;
  readonly noun: "run" | "setting";
  /** Names some of the runs. */
  readonly nameOf: (some: readonly T[]) => string;
}

export const stateOf = ({ goals }: Measured) => worstState(goals);

export function goalWord(runs: readonly Measured[]): string {
  return runs.some(({ goals }) => goals.length > 1) ? "the goals" : "the goal";
}

/** The measures that are not constrained by any of the run's goals. */
export function freeNames({ goals }: Measured, names: readonly string[]): string[] {
  return names.filter((name) => goals.every(({ measure }) => measure !== name));
}

/**
 * Picks the cheapest run that meets the goals, skipping runs that are worse on a fault measure without a goal.
 * Returns that run as `best`, and the headline about it as `claim`. Both are undefined if no run meets the goals.
 */
function cheapestOf<T extends Measured>(
  { condition, group }: Contest<T>,
  { names, cost, noun }: Judging<T>,
) {
  // `|| 0` makes two infinite scores a tie, since their difference is NaN.
  const byScore = (name: string) => (a: T, b: T) => scoreOf(a, name) - scoreOf(b, name) || 0;
  // Step 1: choose the run. Among equal costs the first measure decides, not the order of the records.
  const cheapestFirst = group.toSorted(byScore(names[0]!)).sort(byScore(cost));
  const met = cheapestFirst.filter((run) => stateOf(run) === "met");
  const leastFaulty =
    met.length === 0 ? undefined : leastFaultyPool(met, freeNames(met[0]!, names));
  // The pool is empty if every run is beaten on some fault measure. Cost alone then decides.
  const [best, ...others] = leastFaulty?.pool.length ? leastFaulty.pool : met;
  const cheaper =
    best === undefined ? cheapestFirst : cheapestFirst.slice(0, cheapestFirst.indexOf(best));
  // Undecided runs that would win on cost if they turned out to meet the goals.
  const cheaperUndecided = cheaper.filter((run) => stateOf(run) === "undecided");
  // Step 2: word the claim, "X is the cheapest run that meets the goal". A tie makes it "among the cheapest runs",
  // and an undecided challenger makes it "known to meet". Without a best run, `others` is empty.
  const isTied = others.some((run) => !areApart(run, best!, cost));
  const isOnly = met.length === 1;
  // Any undecided run could refute "the only", but only a cheaper one could refute "the cheapest".
  const challengers = isOnly ? cheapestFirst : cheaper;
  const isSure = challengers.every((run) => stateOf(run) !== "undecided");
  // False only if a cheaper run met the goals but was skipped for its faults. So it is true if no run met them.
  const isCheapest = best === met[0];
  let adjective = "best";
  if (isOnly) adjective = "only";
  else if (isCheapest) adjective = superlative(cheapestFirst[0]!, cost)[0];
  const thatMeets = isTied ? "that meet" : "that meets";
  const meetsText = isSure ? thatMeets : "known to meet";
  const rankText = isTied ? `among the ${adjective} ${noun}s` : `the ${adjective} ${noun}`;
  const claim =
    best &&
    `${labelIn(best, noun)} is ${rankText} ${meetsText} ${goalWord(group)}${exceptionOf([best], [cost, ...names])}`;
  const notes = isCheapest
    ? []
    : [`${met[0]!.label} is ${superlative(met[0]!, cost)[1]}, but has more faults`];
  return { condition, group, best, cheaperUndecided, claim, notes };
}

/** "About 299 trials", or "More trials" if there is no estimate for some goal. */
function trialsToDecide(runs: readonly Measured[]): string {
  const undecidedGoals = runs.flatMap(({ goals }) =>
    goals.filter(({ state }) => state === "undecided"),
  );
  const most = Math.max(...undecidedGoals.map(({ trialsNeeded = Infinity }) => trialsNeeded));
  return Number.isFinite(most) ? `About ${plural(most, "trial")}` : "More trials";
}

/** @param contests the groups to pick a winner from; if empty, the answer just counts the runs that meet the goals */
export function goalAnswer<T extends Measured>(
  contests: readonly Contest<T>[],
  judging: Judging<T>,
): Answer<T> {
  const { all, names, cost, noun, nameOf } = judging;
  const inState = (state: string): T[] => all.filter((run) => stateOf(run) === state);
  const met = inState("met");
  const missed = inState("missed");
  const undecided = inState("undecided");
  const results = contests.map((contest) => cheapestOf(contest, judging));
  const isPartlyMissed = missed.length > 0 && missed.length < all.length;
  // If no group has two runs, there is nothing to choose from, and the answer only counts the runs.
  const hasNoRivals = results.every(({ group }) => group.length === 1);
  const decidableByMoreTrials = (
    hasNoRivals ? undecided : results.flatMap((each) => each.cheaperUndecided)
  ).filter(({ goals }) => !goals.some(isBeyondTrials));
  const notes = [
    ...(isPartlyMissed ? [`A goal is missed with ${nameOf(missed)}`] : []),
    ...(decidableByMoreTrials.length === 0
      ? []
      : [
          `${trialsToDecide(decidableByMoreTrials)} (--trials) would decide ${nameOf(decidableByMoreTrials)}`,
        ]),
  ];
  if (met.length === 0) return { ...noneAnswer(judging), notes };
  // The report shows the goals of one run per group.
  const judged = results.map(({ best, group }) => best ?? closestOf(group, names));
  if (hasNoRivals) {
    const total = `of ${plural(all.length, noun)}`;
    const who = met.length === all.length ? allOf(met.length, noun) : `${met.length} ${total}`;
    const facts = Object.entries({ met, missed, undecided }).map(([state, { length }]): Fact => ({
      name: `Goal ${state}`,
      unit: "count",
      value: length,
      total: all.length,
    }));
    const exception = met.map((run) => exceptionOf([run], [cost, ...names])).find(Boolean) ?? "";
    const sentence = `${who} ${met.length === 1 ? "meets" : "meet"} ${goalWord(all)}${exception}`;
    return { sentence, facts, notes, judged };
  }
  // Lead with a condition under which no run meets the goals, or else with the last, which is usually the hardest.
  const featured = results.find(({ best }) => best === undefined) ?? results.at(-1)!;
  const claim = featured.claim ?? noneAnswer({ ...judging, all: featured.group }).sentence;
  const commonFields = {
    notes: [...notes, ...featured.notes],
    judged,
    chosen: results.flatMap(({ best }) => best ?? []),
  };
  if (results.length === 1)
    return {
      sentence: claim,
      facts: factsOf(featured.best!, names, featured.best!.label),
      ...commonFields,
    };
  // Each condition gets a tile, up to FACTS_MAX. If the featured one is beyond that limit, it takes the last tile.
  const leadingCount = results.indexOf(featured) < FACTS_MAX ? FACTS_MAX : FACTS_MAX - 1;
  const shown = results.filter((each, at) => each === featured || at < leadingCount);
  const facts = shown.map(({ condition, best }): Fact => ({
    name: `Choice with ${condition}`,
    unit: "number",
    value: best?.label ?? null,
    missing: "none",
  }));
  return { sentence: `with ${featured.condition}, ${claim}`, facts, ...commonFields };
}

/** The answer when no run is chosen. Its facts are those of the run that comes closest. */
export function noneAnswer<T extends Measured>(
  { all, names, noun }: Pick<Judging<T>, "all" | "names" | "noun">,
  isSure = all.every((run) => stateOf(run) === "missed"),
): Answer<T> {
  const closest = closestOf(all, names);
  const claim = `no ${noun} ${isSure ? "meets" : "is known to meet"} ${goalWord(all)}`;
  // Do not call an undecided run the closest: with a wide interval, its mean may be far from the goal.
  const facts = factsOf(
    closest,
    names,
    `${closest.label}${stateOf(closest) === "undecided" ? "" : " (closest)"}`,
  );
  // Listing "residue" first suppresses the caveat about unreached nodes, which would only explain the miss.
  return {
    sentence: claim + exceptionOf([closest], ["residue", ...names]),
    facts,
    notes: [],
    judged: [closest],
  };
}

/** An undecided run, or else the one that misses the fewest goals by the smallest margin. */
function closestOf<T extends Measured>(group: readonly T[], names: readonly string[]): T {
  const missed = ({ goals }: T) => goals.filter(({ state }) => state === "missed");
  const distance = ({ goals }: T): number =>
    sum(goals, (goal) => {
      const { value, limit } = goal;
      // How far the value lies on the wrong side of the limit, relative to the limit.
      const wrongDirection = isUpper(goal) ? 1 : -1;
      const excess = value === null ? Infinity : (value - limit) * wrongDirection;
      return Math.max(0, excess) / (Math.abs(limit) || 1);
    });
  return group.reduce((closest, run) => {
    const order =
      missed(run).length - missed(closest).length ||
      distance(run) - distance(closest) ||
      scoreOf(run, names[0]!) - scoreOf(closest, names[0]!) ||
      scoreOf(run, "residue") - scoreOf(closest, "residue");
    return order < 0 ? run : closest;
  });
}

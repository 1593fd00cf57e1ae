/** What a sweep comes to in one sentence: the cheapest combination that meets the goals, else the best one. */
import type { SweepRecord } from "../../../records/sweep/record.js";
import { plural } from "../../format.js";
import { goalsOf, type Goal } from "../../goals.js";
import { clauseOf } from "../run/clause.js";
import { isApart, listed } from "../run/certainty.js";
import { isCost, saying, textOf, valueOf } from "../run/values.js";
import {
  choiceWords,
  conditionsOf,
  costOf,
  isChoice,
  placeOf,
  rangedOf,
  type Combination,
} from "./combinations.js";

interface Told {
  readonly answer: string;
  readonly notes: readonly string[];
  /** What the chosen combinations say of the goals; without a choice what comes closest to it says. */
  readonly goals?: readonly Goal[];
}

export function answerOf(
  record: SweepRecord,
  all: readonly Combination[],
  names: readonly string[],
): Told {
  if (all.length === 0) return { answer: "no combination was finished", notes: [] };
  const hasGoals = all.some(({ run }) => (run.goals ?? []).length > 0);
  if (hasGoals) return cheapestAnswer(record, all, names);
  if (!rangedOf(record).some(isChoice)) return { answer: rangeAnswer(all, names[0]!), notes: [] };
  // Nobody chooses the loss: combinations compete under the first condition, then under the last.
  const groups = [...conditionsOf(record, all)];
  const [first, ...others] = groups.map(([condition, group]) =>
    frontAnswer(
      condition === ""
        ? group
        : group.map((each) => ({ ...each, label: choiceWords(record, each) })),
      names,
      condition === "" ? "" : ` at ${condition}`,
    ),
  );
  const last = others.at(-1);
  return {
    answer: first!.answer,
    notes: [...(last === undefined ? [] : [last.answer]), ...first!.notes],
  };
}

/** Of conditions that nobody chooses none is the best: from the first to the last. */
function rangeAnswer(all: readonly Combination[], main: string): string {
  const [first, last] = [all[0]!, all.at(-1)!];
  const start = `${saying(first, main)} at ${first.label}`;
  return first === last ? start : `${start}; ${saying(last, main)} at ${last.label}`;
}

/** Of each condition (loss, nodes) the cheapest value of the parameters that meets all goals. */
function cheapestAnswer(
  record: SweepRecord,
  all: readonly Combination[],
  names: readonly string[],
): Told {
  const { tune } = record;
  const priceOf = (each: Combination): number =>
    tune === undefined ? costOf(names, each) : placeOf(each, tune.least);
  // A search has one choice, whatever it searches.
  const groups = tune === undefined ? conditionsOf(record, all) : new Map([["", [...all]]]);
  const found = [...groups].map(([condition, group]) => {
    const met = group
      .filter(({ state }) => state === "met")
      .sort((a, b) => priceOf(a) - priceOf(b));
    const best = tune === undefined ? met[0] : met.find(({ run }) => run.key === tune.choice);
    const limit = best === undefined ? Infinity : priceOf(best);
    const open = group.filter((each) => each.state === "undecided" && priceOf(each) < limit);
    const closest = closestOf(group, names[0]!);
    return { condition, best, open, closest, goals: judgedGoals(best ?? closest) };
  });
  const goals = found.flatMap((each) => each.goals);
  const open = found.flatMap(({ open: cheaper }) => cheaper);
  const notes =
    open.length === 0
      ? []
      : [
          `${listed(open.map(({ label }) => label))} may meet them for less, and ${open.length === 1 ? "is" : "are"} undecided after ${plural(open[0]!.run.trials, "trial")}: more trials (--trials) would decide`,
        ];
  const [first] = found;
  if (found.length === 1 && first !== undefined) {
    if (first.best === undefined) {
      const answer =
        open.length > 0
          ? "no combination is known to meet the goals"
          : "no combination meets the goals";
      const { closest } = first;
      const near = `${closest.label} comes closest: ${clauseOf(closest, names)}`;
      return { answer, notes: open.length > 0 ? notes : [near], goals };
    }
    const { best } = first;
    const isCheap = tune === undefined || isCost(tune.least, textOf(best.record, tune.least));
    return {
      answer: `${best.label} is the ${isCheap ? "cheapest" : "best"} that meets ${names.length > 2 ? "the goals" : "the goal"}: ${clauseOf(best, names)}`,
      notes,
      goals,
    };
  }
  const parts = found.map(({ condition, best }) =>
    best === undefined ? `none at ${condition}` : `${choiceWords(record, best)} at ${condition}`,
  );
  return { answer: `the cheapest that meets the goal is ${listedAll(parts)}`, notes, goals };
}

/** Where no combination meets the goals: one that is undecided, else the best by the first measure. */
function closestOf(group: readonly Combination[], main: string): Combination {
  const rank = ({ state }: Combination): number => Number(state === "missed");
  return group.reduce((closest, each) => {
    const order = rank(each) - rank(closest) || placeOf(each, main) - placeOf(closest, main);
    return order < 0 ? each : closest;
  });
}

function judgedGoals({ run, label }: Combination): Goal[] {
  return goalsOf(run).map((goal) => ({ ...goal, at: label }));
}

function listedAll(parts: readonly string[]): string {
  return parts.length < 2
    ? parts.join("")
    : `${parts.slice(0, -1).join(", ")} and ${parts.at(-1)!}`;
}

/**
 * Without a goal: the best by the first measure, and the cheapest.
 * @param where " at 5 % loss": the condition that all share
 */
function frontAnswer(all: readonly Combination[], names: readonly string[], where: string): Told {
  const [main] = names;
  const place = (each: Combination): number => placeOf(each, main!);
  const order = all.toSorted((a, b) =>
    place(a) === place(b) ? costOf(names, a) - costOf(names, b) : place(a) - place(b),
  );
  const best = order[0]!;
  if (place(best) === Infinity) {
    return { answer: `${saying(best, main!, "never")}${where}`, notes: [] };
  }
  const value = valueOf(best, main!)!;
  const rivals = order.slice(1).filter((each) => {
    const other = valueOf(each, main!);
    if (place(each) === Infinity || other === undefined) return false;
    return !isApart({ ...value, mean: value.mean! }, { ...other, mean: other.mean! });
  });
  const cheapest = order
    .filter((each) => place(each) < Infinity)
    .reduce((least, each) => (costOf(names, each) < costOf(names, least) ? each : least));
  return {
    answer: `${best.label}${rivals.length > 0 ? " is among the best" : " is the best"}${where}: ${clauseOf(best, names)}`,
    notes: [
      ...(cheapest === best
        ? []
        : [`${cheapest.label} is the cheapest${where}: ${clauseOf(cheapest, names)}`]),
      ...(rivals.length === 0
        ? []
        : [
            `${plural(rivals.length, "other combination")} may be as good as ${best.label}${where}: the difference may be chance`,
          ]),
    ],
  };
}

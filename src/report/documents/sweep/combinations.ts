/**
 * A sweep runs every combination of the values of its settings, such as fanout 1 to 8 at two loss rates. This file
 * reads the combinations from the record, groups the comparable ones, names them, and picks the measures to show.
 */
import type { RunRecord, ScenarioRecord } from "../../../records/run/record.js";
import type { SweepRecord, SweptRun, SweptSetting } from "../../../records/sweep/record.js";
import { formatCount } from "../../../shared/units.js";
import { listInWords } from "../../../shared/words.js";
import { worstState } from "../../../simulator/metrics/goals.js";
import { summarize } from "../../../simulator/metrics/summary.js";
import { groupedBy, inOrder, valueWords, wordsOf, type Result, type Value } from "../results.js";
import type { Contest as ContestOf } from "../run/answer/goal-answer.js";
import { someOf } from "../run/answer/certainty.js";
import { alternativesOf, comparedNames } from "../run/answer/conditions.js";
import {
  answerNames,
  isCost,
  isFaultMeasure,
  limitOf,
  rateOrTotalOf,
  definitionOf,
  valueOf,
  type Measured,
} from "../run/values.js";

/** One combination of values, in the form that the functions for runs accept. */
export interface Combination extends Result {
  /** Its entry in the sweep's record. Copies of a combination share this object, so it serves as their identity. */
  readonly run: SweptRun;
  /** Whether all goals are met, one is missed, or none is missed but one is undecided. */
  readonly state: "met" | "missed" | "undecided";
}

/** A setting with more than one value. */
export interface Ranged extends SweptSetting {
  /** Whether this is a design choice, rather than a condition such as cluster size, loss or workload. */
  readonly isChoice: boolean;
  readonly isNumeric: boolean;
}

export function rangedOf({ settings, scenario }: SweepRecord): Ranged[] {
  return settings.flatMap((setting) => {
    const { field, values } = setting;
    if (values.length < 2) return [];
    const isChoice = isDesignChoice(field, scenario);
    const isNumeric = values.every((value) => typeof value === "number");
    return [{ ...setting, isChoice, isNumeric }];
  });
}

/** The protocol, the scenario and the protocol's parameters are choices, except parameters that set the workload. */
function isDesignChoice(field: string, { workload }: ScenarioRecord): boolean {
  const [, parameter] = /^parameters\.(.*)$/.exec(field) ?? [];
  if (parameter === undefined) return field === "protocol" || field === "scenario";
  return !Object.hasOwn(workload, parameter);
}

export function combinationsOf(sweep: SweepRecord): Combination[] {
  const ranged = rangedOf(sweep);
  return sweep.runs.map((run) => withEmptySummaries(combinationOf(sweep, ranged, run)));
}

function combinationOf(sweep: SweepRecord, ranged: readonly Ranged[], run: SweptRun): Combination {
  // A run stores only the entries in which its scenario differs from the sweep's.
  const scenario = { ...sweep.scenario, ...run.scenario } as ScenarioRecord;
  const measures = sweep.measures?.[scenario.protocol] ?? {};
  const record: Measured["record"] = { scenario, measures, status: "complete", arms: [] };
  const { goals = [] } = run;
  const settings = new Map(sweep.settings.map(({ field }, at) => [field, run.values[at]!]));
  return {
    label: wordsOf(ranged, { settings }).join(", ") || sweep.title,
    settings,
    record,
    // The functions for runs read each measure's statistics from `variant.summary`.
    variant: { summary: run.summary },
    trials: { length: run.trials },
    limit: hitRoundLimit(run) ? limitOf(scenario, endOf(scenario, run)) : undefined,
    hasLevelledOff: run.levelledOff !== undefined,
    run,
    goals,
    curves: run.curves,
    isLate: hasLateEvent(scenario, run),
    state: worstState(goals),
  };
}

/** `atRoundLimit` counts the trials that --max-rounds stopped. */
const hitRoundLimit = (run: SweptRun): boolean => run.atRoundLimit > 0;

/** Whether an outage or a partition is scheduled to begin after all trials have ended. */
function hasLateEvent(scenario: ScenarioRecord, run: SweptRun): boolean {
  const end = endOf(scenario, run);
  // A trial that ends by itself may be ended by the event, which then begins exactly at `end` but is not late.
  const isAfterEnd = (time: number): boolean => (hitRoundLimit(run) ? time >= end : time > end);
  // An event without a name only repeats an earlier outage.
  return (scenario.events ?? []).some(({ name, from }) => name !== "" && isAfterEnd(from));
}

/**
 * The record omits a measure for which no trial has a value. The headline measures (`answer`) those of the goals
 * and the memory of a user's filter must be reported even then, so they get an empty summary.
 */
function withEmptySummaries(combination: Combination): Combination {
  const { record, goals, run } = combination;
  const { answer, files } = record.scenario;
  const ofOwnFilter = files?.["filter"] ? ["filterBytesPerNode"] : [];
  const requiredNames = [...answer, ...ofOwnFilter, ...goals.map(({ measure }) => measure)];
  const empty = requiredNames
    .filter((name) => valueOf(combination, name) === undefined)
    .map((name) => [name, summarize([])] as const);
  return { ...combination, variant: { summary: { ...run.summary, ...Object.fromEntries(empty) } } };
}

/** The end of the longest trial, in rounds or ms. */
function endOf({ clock }: RunRecord["scenario"], { summary }: SweptRun): number {
  const rounds = summary["rounds"]?.max ?? 0;
  const roundLength = clock.kind === "event" ? clock.tickMs * clock.periodTicks : 1;
  return rounds * roundLength;
}

/** Joins the values of a combination into its label in a contest: "fanout 2 with 5 % loss and 600 nodes". */
function contestLabel([first = "", ...others]: readonly string[]): string {
  return others.length === 0 ? first : `${first} with ${listInWords(others)}`;
}

export type Contest = ContestOf<Combination>;

/**
 * Groups the combinations into contests: sets of comparable combinations, run under the same conditions. A contest's
 * `condition` names the values that its members share ("5 % loss"), and their labels name only what differs.
 */
export function contestsOf(ranged: readonly Ranged[], all: readonly Combination[]): Contest[] {
  const conditions = ranged.filter(({ isChoice }) => !isChoice);
  // Group by equal conditions. `alternativesOf` then splits each group into sets whose results can be compared.
  return groupedBy(conditions, all)
    .flatMap(alternativesOf)
    .map((group) => {
      const varying = ranged.filter((setting) => groupedBy([setting], group).length > 1);
      const shared = ranged.filter((setting) => !varying.includes(setting));
      return {
        condition: listInWords(wordsOf(shared, group[0]!)),
        group:
          varying.length === 0
            ? group
            : group.map((each) => ({ ...each, label: contestLabel(wordsOf(varying, each)) })),
      };
    });
}

/**
 * Names the values that `some` have for a setting, merging consecutive ones: ["fanout 1 to 3", "fanout 7"].
 * @param line combinations that differ only in this setting
 */
export function spansOf(
  setting: Ranged,
  some: readonly Combination[],
  line: readonly Combination[],
): string[] {
  const spans: Value[][] = [];
  const chosen = new Set(some.map(({ run }) => run));
  let isInSpan = false;
  for (const { run, settings } of inOrder(setting, line)) {
    if (chosen.has(run) && !isInSpan) spans.push([]);
    isInSpan = chosen.has(run);
    if (isInSpan) spans.at(-1)!.push(settings.get(setting.field)!);
  }
  // A span is named by its two ends. The Set merges them if they are equal, to avoid "fanout 7 to 7".
  return spans.map((span) => valueWords(setting, ...new Set([span[0]!, span.at(-1)!])));
}

/** Names a subset of the combinations, using ranges where possible: "fanout 6 to 10", "fanout 2 (5 % loss)". */
export function nameOfSome(
  ranged: readonly Ranged[],
  some: readonly Combination[],
  all: readonly Combination[],
): string {
  const main = mainSetting(ranged);
  const others = ranged.filter((setting) => setting !== main);
  const chosen = new Set(some.map(({ run }) => run));
  // A line is a series of combinations that differ only in the main setting.
  const names = groupedBy(others, all).flatMap((line) => {
    const otherValues = wordsOf(others, line[0]!);
    // Without a main setting, each line is a single combination.
    if (main === undefined) return chosen.has(line[0]!.run) ? [withBrackets(otherValues)] : [];
    return spansOf(main, some, line).map((span) => withBrackets([span, ...otherValues]));
  });
  // `someOf` lists the names, or gives this count if the list would be too long.
  const count = `${formatCount(some.length)} of ${formatCount(all.length)} settings`;
  return someOf(names, count);
}

/** Joins values into a name, with all but the first in brackets: "fanout 2 (5 % loss, 600 nodes)". */
function withBrackets([first, ...rest]: readonly string[]): string {
  return rest.length === 0 ? first! : `${first} (${rest.join(", ")})`;
}

/** The numeric setting with the most values. A design choice wins over a condition. */
export function mainSetting(ranged: readonly Ranged[]): Ranged | undefined {
  return ranged
    .filter(({ isNumeric }) => isNumeric)
    .toSorted(
      (a, b) => Number(b.isChoice) - Number(a.isChoice) || b.values.length - a.values.length,
    )[0];
}

/**
 * The measures to show: those that the combinations are judged by, followed by a cost. That cost is the measure that
 * `hearsay tune` optimises (`tune.least`), or else the traffic. Without goals, a headline cost replaces the traffic.
 */
export function namesOf({ tune }: SweepRecord, all: readonly Combination[]): string[] {
  const first = all[0];
  if (first === undefined) return [];
  const hasGoals = first.goals.length > 0;
  const headlineNames = comparedNames(all, [...new Set(all.flatMap(answerNames))]);
  const names = hasGoals ? goalAndMistakeNames(first, headlineNames) : [...headlineNames];
  const headlineReplacesTraffic =
    !hasGoals && names.some((name) => isCost(definitionOf(first.record, name)));
  if (tune !== undefined) names.push(tune.least);
  else if (!headlineReplacesTraffic) names.push(trafficName(first));
  return [...new Set(names)].filter((name) =>
    all.some((each) => valueOf(each, name) !== undefined),
  );
}

/** The measures of the goals, then the headline measures that count a protocol's mistakes, such as false alarms. */
function goalAndMistakeNames(combination: Combination, headlineNames: readonly string[]): string[] {
  const goalNames = combination.goals.map(({ measure }) => measure);
  // The residue is the share of nodes never reached, so a goal on coverage already shows it.
  const isImpliedByGoal = (name: string): boolean =>
    name === "residue" && goalNames.includes("coverage");
  const mistakeNames = headlineNames.filter(
    (name) => isFaultMeasure(combination, name) && !isImpliedByGoal(name),
  );
  return [...goalNames, ...mistakeNames];
}

/** The measure of traffic: a rate if the protocol never finishes and has one, or else a total. */
function trafficName(combination: Combination): string {
  const isEndless = combination.record.scenario.endless === true;
  return isEndless ? rateOrTotalOf([combination], "bytesPerNodeSecond") : "bytesPerNode";
}

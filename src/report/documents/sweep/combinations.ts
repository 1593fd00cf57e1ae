/** The combinations of a sweep: their names, their measures, and the groups of comparable ones. */
import type { RunRecord, ScenarioRecord } from "../../../records/run/record.js";
import type { SweepRecord, SweptRun, SweptSetting } from "../../../records/sweep/record.js";
import { formatCount } from "../../../shared/units.js";
import { listInWords } from "../../../shared/words.js";
import { worstState } from "../../../simulator/metrics/goals.js";
import { withDeclarations } from "../../../simulator/metrics/old-records.js";
import { summarize } from "../../../simulator/metrics/summary.js";
import { groupedBy, inOrder, valueWords, wordsOf, type Result, type Value } from "../results.js";
import type { Contest as ContestOf } from "../run/answer/goal-answer.js";
import { someOf } from "../run/answer/certainty.js";
import { alternativesOf, comparedNames } from "../run/answer/conditions.js";
import {
  answerNames,
  isCost,
  isFault,
  limitOf,
  textOf,
  valueOf,
  type Measured,
} from "../run/values.js";

/** One combination of values, in the form that the functions for runs accept. */
export interface Combination extends Result {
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
    const [, parameter] = /^parameters\.(.*)$/.exec(field) ?? [];
    // Every protocol parameter is a choice, except those that describe the workload.
    const isChoice =
      parameter === undefined
        ? field === "protocol" || field === "scenario"
        : !Object.hasOwn(scenario.workload ?? {}, parameter);
    const isNumeric = values.every((value) => typeof value === "number");
    return [{ ...setting, isChoice, isNumeric }];
  });
}

export function combinationsOf(sweep: SweepRecord): Combination[] {
  const ranged = rangedOf(sweep);
  return sweep.runs.map((run) => {
    const scenario = {
      ...sweep.scenario,
      ...(run.scenario ?? oldScenario(sweep, run)),
    } as ScenarioRecord;
    const measures = sweep.measures?.[scenario.protocol] ?? {};
    const record = withDeclarations<Measured["record"]>({
      scenario,
      measures,
      status: "complete",
      arms: [],
    });
    const { goals = [] } = run;
    // The record omits a measure that no trial has. The headline and goal measures get an empty summary below.
    const wantedNames = [...(record.scenario.answer ?? []), ...goals.map(({ measure }) => measure)];
    const end = endOf(scenario, run);
    const settings = new Map(sweep.settings.map(({ field }, at) => [field, run.values[at]!]));
    const hitRoundLimit = run.atRoundLimit > 0;
    const isAfterEnd = (time: number): boolean => (hitRoundLimit ? time >= end : time > end);
    const each: Combination = {
      label: wordsOf(ranged, { settings }).join(", ") || sweep.title,
      settings,
      record,
      variant: { summary: run.summary },
      trials: { length: run.trials },
      limit: run.atRoundLimit === 0 ? undefined : limitOf(scenario, end),
      run,
      goals,
      curves: run.curves,
      // True if a named fault is scheduled for after the end of the trials.
      isLate: (scenario.events ?? []).some(({ name, from }) => name !== "" && isAfterEnd(from)),
      state: worstState(goals),
    };
    const empty = wantedNames
      .filter((name) => valueOf(each, name) === undefined)
      .map((name) => [name, summarize([])] as const);
    return { ...each, variant: { summary: { ...run.summary, ...Object.fromEntries(empty) } } };
  });
}

/** Reconstructs a run's scenario for old records, which store only the first. The clock is inferred from measure names. */
function oldScenario(
  { settings, scenario }: SweepRecord,
  { values, summary, nodes }: SweptRun,
): Partial<ScenarioRecord> {
  const sweptValuesUnder = (group: string) =>
    Object.fromEntries(
      settings.flatMap(({ field }, at) =>
        field.startsWith(group) ? [[field.slice(group.length), values[at]!]] : [],
      ),
    );
  const names = Object.keys(summary);
  const isEvent =
    names.includes("bytesPerNodeSecond") || names.some((name) => name.startsWith("latencyMsTo"));
  const protocolIndex = settings.findIndex(({ field }) => field === "protocol");
  return {
    nodes,
    protocol: protocolIndex < 0 ? scenario.protocol : String(values[protocolIndex]),
    parameters: { ...scenario.parameters, ...sweptValuesUnder("parameters.") },
    network: { ...scenario.network, ...sweptValuesUnder("network.") },
    clock: { ...scenario.clock, kind: isEvent ? "event" : "round" },
  };
}

/** The end of the longest trial, in rounds or ms. */
function endOf({ clock }: RunRecord["scenario"], { summary }: SweptRun): number {
  const rounds = summary["rounds"]?.max ?? 0;
  const roundLength = clock.kind === "event" ? clock.tickMs * clock.periodTicks : 1;
  return rounds * roundLength;
}

/** "fanout 2 with 5 % loss and 600 nodes". */
function withOthers([first = "", ...others]: readonly string[]): string {
  return others.length === 0 ? first : `${first} with ${listInWords(others)}`;
}

export type Contest = ContestOf<Combination>;

/** Groups the combinations into contests: sets of comparable combinations, run under the same conditions. */
export function contestsOf(ranged: readonly Ranged[], all: readonly Combination[]): Contest[] {
  const conditions = ranged.filter(({ isChoice }) => !isChoice);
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
            : group.map((each) => ({ ...each, label: withOthers(wordsOf(varying, each)) })),
      };
    });
}

/** Names the selected values of a setting, merging consecutive ones into ranges: "fanout 1 to 3", "fanout 7". */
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
  return spans.map((span) => valueWords(setting, ...new Set([span[0]!, span.at(-1)!])));
}

/** Names a subset of the combinations, using ranges where possible: "fanout 6 to 10", "fanout 2 (5 % loss)". */
export function nameOfSome(
  ranged: readonly Ranged[],
  some: readonly Combination[],
  all: readonly Combination[],
): string {
  const along = mainSetting(ranged);
  const others = ranged.filter((setting) => setting !== along);
  const chosen = new Set(some.map(({ run }) => run));
  // A line is a series of combinations that differ only in the main setting. Each name is a list of its parts.
  const names = groupedBy(others, all).flatMap((line) => {
    const rest = wordsOf(others, line[0]!);
    if (along === undefined) return chosen.has(line[0]!.run) ? [rest] : [];
    return spansOf(along, some, line).map((span) => [span, ...rest]);
  });
  const count = `${formatCount(some.length)} of ${formatCount(all.length)} settings`;
  return someOf(
    names.map(([first, ...rest]) => (rest.length === 0 ? first! : `${first} (${rest.join(", ")})`)),
    count,
  );
}

/** The numeric setting with the most values. A design choice wins over a condition. */
export function mainSetting(ranged: readonly Ranged[]): Ranged | undefined {
  return ranged
    .filter(({ isNumeric }) => isNumeric)
    .toSorted(
      (a, b) => Number(b.isChoice) - Number(a.isChoice) || b.values.length - a.values.length,
    )[0];
}

/** The measures to show: the model's headline measures or, with goals, the goal and fault measures. A cost is appended. */
export function namesOf({ tune }: SweepRecord, all: readonly Combination[]): string[] {
  const first = all[0];
  if (first === undefined) return [];
  const goals = first.goals.map(({ measure }) => measure);
  const { endless, clock } = first.record.scenario;
  const traffic =
    endless === true && clock.kind === "event" ? "bytesPerNodeSecond" : "bytesPerNode";
  const answers = comparedNames(all, [...new Set(all.flatMap(answerNames))]);
  const isImpliedByGoal = (name: string): boolean =>
    name === "residue" && goals.includes("coverage");
  const wantedNames =
    goals.length === 0
      ? answers
      : [...goals, ...answers.filter((name) => isFault(first, name) && !isImpliedByGoal(name))];
  const hasCost =
    goals.length === 0 && wantedNames.some((name) => isCost(textOf(first.record, name)));
  const defaultCost = hasCost ? [] : [traffic];
  // `tune.least` is the measure that `hearsay tune` optimises.
  const cost = tune === undefined ? defaultCost : [tune.least];
  return [...new Set([...wantedNames, ...cost])].filter((name) =>
    all.some((each) => valueOf(each, name) !== undefined),
  );
}

/** The combinations of a sweep: what they are called, what they cost, and under which conditions they compete. */
import type { RunRecord } from "../../../records/run/record.js";
import type { SweepRecord, SweptRun, SweptSetting } from "../../../records/sweep/record.js";
import { formatNodes } from "../../../shared/units.js";
import { formatValue } from "../../format.js";
import { isCost, textOf, valueOf, type Measured } from "../run/values.js";

/** One combination of values, as the functions of runs read it. */
export interface Combination extends Measured {
  readonly run: SweptRun;
  /** Whether all goals are met, one is missed, or none is missed but one is open. */
  readonly state: "met" | "missed" | "undecided";
}

export function combinationOf(record: SweepRecord, run: SweptRun): Combination {
  const words = record.settings.flatMap((setting, index) =>
    setting.values.length > 1 ? [valueWords(setting, run.values[index]!)] : [],
  );
  const states = (run.goals ?? []).map(({ state }) => state);
  const worst = (["missed", "undecided"] as const).find((state) => states.includes(state));
  const shared: Pick<RunRecord, "scenario" | "status" | "arms"> = {
    scenario: record.scenario,
    status: "complete",
    arms: [],
  };
  return {
    label: words.join(", ") || record.title,
    record: shared,
    arm: { summary: run.summary },
    trials: { length: run.trials },
    run,
    state: worst ?? "met",
  };
}

type Value = SweptRun["values"][number];

/** "fanout 3", "5 % loss", "1e5 nodes". */
export function valueWords(
  { field, name }: Pick<SweptSetting, "field" | "name">,
  value: Value,
): string {
  if (field === "network.lossRatio") return `${formatValue(Number(value), "percent")} loss`;
  if (field === "nodes") return `${formatNodes(Number(value))} nodes`;
  return `${name} ${String(value)}`;
}

/** What the page has as columns, for the terminal. */
export function sweepMeasures(record: SweepRecord): string[] {
  return namesOf(
    record,
    record.runs.map((run) => combinationOf(record, run)),
  );
}

/** Measures that count: those of the goals, else the scenario's answer; then what it costs. */
export function namesOf(
  { scenario, runs, tune }: SweepRecord,
  all: readonly Combination[],
): string[] {
  const isEvent = scenario.clock.kind === "event";
  const goals = (runs[0]?.goals ?? []).map(({ measure }) => measure);
  const byDefault = ["allKnow", "timeTo99", "coverage"].filter((name) =>
    all.some((each) => typeof valueOf(each, name)?.mean === "number"),
  );
  const asked = goals.length > 0 ? goals : (scenario.answer ?? byDefault.slice(0, 1));
  const costs = [tune?.least, isEvent ? "bytesPerNodeSecond" : "bytesPerNode"];
  const names = [...asked, ...costs].filter((name) => name !== undefined);
  return [...new Set(names)].filter((name) =>
    all.some((each) => valueOf(each, name) !== undefined),
  );
}

export function costOf(names: readonly string[], each: Combination): number {
  const cost = names.findLast((name) => isCost(name, textOf(each.record, name))) ?? names.at(-1)!;
  return valueOf(each, cost)?.mean ?? Infinity;
}

export function rangedOf({ settings }: SweepRecord): SweptSetting[] {
  return settings.filter(({ values }) => values.length > 1);
}

/** What a user of a protocol chooses; all else is given to him. */
export function isChoice({ field }: SweptSetting): boolean {
  return field.startsWith("parameters.") || field === "protocol" || field === "scenario";
}

export function choiceWords({ settings }: SweepRecord, { run }: Combination): string {
  return settings
    .flatMap((setting, index) =>
      isChoice(setting) ? [valueWords(setting, run.values[index]!)] : [],
    )
    .join(" and ");
}

/** Combinations by their conditions; one group where all settings or none are choices. */
export function conditionsOf(
  record: SweepRecord,
  all: readonly Combination[],
): Map<string, Combination[]> {
  const { settings } = record;
  const ranged = rangedOf(record);
  const isMixed = ranged.some(isChoice) && !ranged.every(isChoice);
  const groups = new Map<string, Combination[]>();
  for (const each of all) {
    const words = settings.flatMap((setting, index) =>
      isMixed && setting.values.length > 1 && !isChoice(setting)
        ? [valueWords(setting, each.run.values[index]!)]
        : [],
    );
    const key = words.join(", ");
    groups.set(key, [...(groups.get(key) ?? []), each]);
  }
  return groups;
}

/** The lower the better; Infinity where a trial does not have the measure. */
export function placeOf(each: Combination, name: string): number {
  const value = valueOf(each, name);
  if (value === undefined || value.mean === null || value.count < each.run.trials) return Infinity;
  return textOf(each.record, name).better === "higher" ? -value.mean : value.mean;
}

/** Flattens runs and sweep combinations into one list of results, each with its settings, measures and trials. */
import type { RunRecord, ScenarioRecord } from "../../../records/run/record.js";
import type { SweepRecord } from "../../../records/sweep/record.js";
import { checkChoice } from "../../../shared/check.js";
import { InputError } from "../../../shared/errors.js";
import { measureValues, storedTime } from "../../../simulator/metrics/measures.js";
import { withDeclarations } from "../../../simulator/metrics/old-records.js";
import {
  bareValue,
  groupedBy,
  wordsOf,
  type Result as WithSettings,
  type Setting,
  type Value,
} from "../results.js";
import { comparedNames } from "../run/answer/conditions.js";
import { prepareRuns, settingsOf } from "../run/runs.js";
import { answerNames, shownNames, textOf, valueOf } from "../run/values.js";
import { combinationsOf } from "../sweep/combinations.js";

export interface Result extends WithSettings {
  /** A value for each trial; undefined where the record has only summaries. */
  readonly valuesOf: ((measure: string) => readonly (number | null)[]) | undefined;
}

export interface Results {
  /** The settings, with those that a sweep varies first. Names are unique. */
  readonly settings: readonly Setting[];
  readonly all: readonly Result[];
}

/**
 * @param titleOf looks up a setting's name and unit, which run records do not store
 * @throws InputError if no trial finished, or a record's backends disagree
 */
export function resultsOf(
  runs: readonly RunRecord[],
  sweeps: readonly SweepRecord[],
  titleOf: (field: string, protocol: string) => Omit<Setting, "field">,
): Results {
  const wrong = runs.find(({ agreement }) => agreement.digestsEqual === false);
  if (wrong !== undefined)
    throw new InputError(`record ${wrong.id} must not be used: its two backends disagree`);
  const all = [...sweeps.flatMap(sweepResults), ...runResults(runs)];
  if (all.length === 0) throw new InputError("RECORD has no finished trial");
  const swept = sweeps.flatMap(({ settings }) => settings);
  const byField = new Map<string, Setting>();
  const add = ({ field, name, unit }: Setting): void => {
    // A setting whose short name is taken goes by its full field. `--latency` sets two fields, a distribution
    // (network.latency) and a number, and the short name is reserved for the number.
    const isTaken =
      field === "network.latency" || [...byField.values()].some((other) => other.name === name);
    byField.set(field, { field, name: isTaken ? field : name, unit });
  };
  for (const setting of swept) if (!byField.has(setting.field)) add(setting);
  for (const { settings, record } of all) {
    for (const field of settings.keys())
      if (!byField.has(field)) add({ field, ...titleOf(field, record.scenario.protocol) });
  }
  return { settings: [...byField.values()], all };
}

function runResults(records: readonly RunRecord[]): Result[] {
  return prepareRuns(records.map(withDeclarations))
    .filter(({ trials }) => trials.length > 0)
    .map((run) => ({
      ...run,
      settings: new Map(scenarioSettings(run.record.scenario, run.record.id)),
      valuesOf: (name) => measureValues(run.record, textOf(run.record, name)),
    }));
}

function sweepResults(sweep: SweepRecord): Result[] {
  return combinationsOf(sweep).map((each) => {
    const { scenario } = each.record;
    const stored = each.run.trialValues;
    const missingValues = Array<null>(each.trials.length).fill(null);
    return {
      ...each,
      settings: new Map([...scenarioSettings(scenario, sweep.id), ...each.settings]),
      valuesOf:
        stored &&
        // A time such as timeTo99 may be stored under a name with its unit, such as roundsTo99.
        ((name) =>
          stored[name] ?? stored[storedTime(name, scenario.clock.kind) ?? ""] ?? missingValues),
    };
  });
}

/** A scenario's settings, plus its name and the record's ID, which distinguish results that are otherwise equal. */
function scenarioSettings(scenario: ScenarioRecord, id: string): (readonly [string, Value])[] {
  return [...settingsOf(scenario), ["scenario", scenario.name], ["record", id]];
}

/** @throws InputError for an unknown setting, listing the valid names */
export function findSetting({ settings }: Results, flag: string, name: string): Setting {
  const found =
    settings.find((each) => each.name === name || each.field === name) ??
    settings.find(({ field }) => field.endsWith(`.${name}`));
  const names = settings.map((each) => each.name);
  return found ?? settings[names.indexOf(checkChoice(flag, name, names))]!;
}

/** The given settings, and as few others as are needed to distinguish all results, so that no two are merged. */
export function distinguishingSettings(
  { settings, all }: Results,
  given: readonly Setting[],
): Setting[] {
  const groupCount = (chosen: readonly Setting[]): number => groupedBy(chosen, all).length;
  const nameCount = new Set(all.map(({ record }) => record.scenario.name)).size;
  const hasNumericAxis = given.some(({ field }) => typeof all[0]!.settings.get(field) === "number");
  // The scenario name is the best label, so it has priority 1 and is tried first. All other settings have 0.
  // So does the name if there is a numeric axis and every result has its own name: each point would become a line.
  const priority = ({ field }: Setting): number =>
    Number(field === "scenario" && !(hasNumericAxis && nameCount === all.length));
  const chosen = [...given];
  for (const setting of settings.toSorted((a, b) => priority(b) - priority(a))) {
    if (groupCount([...chosen, setting]) > groupCount(chosen)) chosen.push(setting);
  }
  return chosen;
}

/** "5 %", "750 ms"; a dash where the result has no such setting. */
export function settingText(setting: Setting, result: Result): string {
  const value = result.settings.get(setting.field);
  if (value === undefined) return "–";
  return bareValue(setting, value);
}

/** "push, 5 % loss". */
export const labelOf = (settings: readonly Setting[], result: Result): string =>
  wordsOf(settings, result).join(", ");

/** Every measure that applies to at least one result, headline measures first. */
export function measureNames({ all }: Results): string[] {
  return [...new Set([...all.flatMap(answerNames), ...all.flatMap(shownNames)])];
}

/**
 * The requested measures, or by default the runs' headline measures.
 * @throws InputError for an unknown measure
 */
export function chosenMeasures(results: Results, asked: readonly string[] = []): string[] {
  const { all } = results;
  if (asked.length === 0) return comparedNames(all, [...new Set(all.flatMap(answerNames))]);
  const isStored = (name: string): boolean => all.some((each) => valueOf(each, name) !== undefined);
  return asked.map((name) =>
    isStored(name) ? name : checkChoice("--measure", name, measureNames(results)),
  );
}

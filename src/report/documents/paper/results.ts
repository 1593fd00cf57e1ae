/**
 * Flattens runs and sweep combinations into one list of results, each with its settings, measures and trials.
 * A `Setting` has a `field`, its path in the scenario ("parameters.fanout"), and a short `name` for readers ("fanout").
 * A result's `settings` map each field to its value.
 */
import type { RunRecord, ScenarioRecord } from "../../../records/run/record.js";
import type { SweepRecord } from "../../../records/sweep/record.js";
import { checkChoice } from "../../../shared/check.js";
import { InputError } from "../../../shared/errors.js";
import { judgedName } from "../../../simulator/metrics/judged.js";
import { measureValues } from "../../../simulator/metrics/measures.js";
import {
  bareValue,
  choiceAt,
  groupedBy,
  wordsOf,
  type Result as BaseResult,
  type Setting,
  type Value,
} from "../results.js";
import { comparedNames } from "../run/answer/conditions.js";
import { prepareRuns, settingsOf } from "../run/runs.js";
import { answerNames, shownNames, definitionOf, valueOf } from "../run/values.js";
import { combinationsOf } from "../sweep/combinations.js";

export interface Result extends BaseResult {
  /** Gives a measure's value in each trial. There is no such function if the record has only summaries. */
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
    throw new InputError(
      `record ${wrong.id} cannot be used: its two backends gave different results`,
    );
  const all = [...sweeps.flatMap(sweepResults), ...runResults(runs)];
  if (all.length === 0) throw new InputError("RECORD has no finished trial");
  const swept = sweeps.flatMap(({ settings }) => settings);
  const others = unsweptSettings(all, swept, titleOf);
  return { settings: withUniqueNames([...swept, ...others]), all };
}

/** The settings that the results have, but that no sweep varies. */
function unsweptSettings(
  all: readonly Result[],
  swept: readonly Setting[],
  titleOf: (field: string, protocol: string) => Omit<Setting, "field">,
): Setting[] {
  const knownFields = new Set(swept.map(({ field }) => field));
  const unswept: Setting[] = [];
  for (const { settings, record } of all) {
    for (const field of settings.keys()) {
      if (knownFields.has(field)) continue;
      knownFields.add(field);
      unswept.push({ field, ...titleOf(field, record.scenario.protocol) });
    }
  }
  return unswept;
}

/** Keeps the first setting for each field. A setting whose short name is taken goes by its full field. */
function withUniqueNames(settings: readonly Setting[]): Setting[] {
  const unique: Setting[] = [];
  for (const { field, name, unit } of settings) {
    if (unique.some((other) => other.field === field)) continue;
    // --latency sets both a distribution (network.latency) and a number. The short name is reserved for the number.
    const isTaken = field === "network.latency" || unique.some((other) => other.name === name);
    unique.push({ field, name: isTaken ? field : name, unit });
  }
  return unique;
}

function runResults(records: readonly RunRecord[]): Result[] {
  return prepareRuns(records)
    .filter(({ trials }) => trials.length > 0)
    .map((run) => ({
      ...run,
      settings: new Map(scenarioSettings(run.record.scenario, run.record.id)),
      valuesOf: (name) => measureValues(run.record, definitionOf(run.record, name)),
    }));
}

function sweepResults(sweep: SweepRecord): Result[] {
  return combinationsOf(sweep).map((each) => {
    const { scenario } = each.record;
    // For each measure, its value in each trial. It is absent if the record has only summaries.
    const valuesByMeasure = each.run.trialValues;
    const settings = new Map([...scenarioSettings(scenario, sweep.id), ...each.settings]);
    if (valuesByMeasure === undefined) return { ...each, settings, valuesOf: undefined };
    const missingValues = Array<null>(each.trials.length).fill(null);
    const valuesOf = (name: string): readonly (number | null)[] =>
      valuesByMeasure[judgedName(scenario, name)] ?? missingValues;
    return { ...each, settings, valuesOf };
  });
}

/** A scenario's settings, plus its name and the record's ID, which distinguish results that are otherwise equal. */
function scenarioSettings(scenario: ScenarioRecord, id: string): (readonly [string, Value])[] {
  return [...settingsOf(scenario), ["scenario", scenario.name], ["record", id]];
}

/**
 * Finds the setting that the user gave to `flag`: by its name or field, or else by the last part of its field.
 * @throws InputError for an unknown setting, listing the valid names
 */
export function findSetting({ settings }: Results, flag: string, name: string): Setting {
  const found =
    settings.find((each) => each.name === name || each.field === name) ??
    settings.find(({ field }) => field.endsWith(`.${name}`));
  if (found !== undefined) return found;
  // No setting has this name, so checkChoice throws its usual error.
  const names = settings.map((each) => each.name);
  return settings[names.indexOf(checkChoice(flag, name, names))]!;
}

/**
 * The given settings, and as few others as are needed to distinguish all results, so that no two are merged.
 * @param given the settings that the figure or table already shows, such as the one on its x axis
 */
export function distinguishingSettings(
  { settings, all }: Results,
  given: readonly Setting[],
): Setting[] {
  const groupCount = (chosen: readonly Setting[]): number => groupedBy(chosen, all).length;
  const nameCount = new Set(all.map(({ record }) => record.scenario.name)).size;
  const hasNumericAxis = given.some(({ field }) => typeof all[0]!.settings.get(field) === "number");
  // The scenario's name is the best label, so it is tried first. The exception is a numeric axis on which every result
  // has its own name: there the name would make a separate line of each point.
  const triesNameFirst = !(hasNumericAxis && nameCount === all.length);
  const isName = ({ field }: Setting): boolean => field === "scenario";
  const candidates = triesNameFirst
    ? [...settings.filter(isName), ...settings.filter((each) => !isName(each))]
    : settings;
  const chosen = [...given];
  for (const setting of candidates) {
    if (groupCount([...chosen, setting]) > groupCount(chosen)) chosen.push(setting);
  }
  return chosen;
}

/** "5 %", "750 ms"; a dash where the result has no such setting. */
export function settingText(setting: Setting, result: Result): string {
  const value = result.settings.get(setting.field);
  if (value === undefined) return "–";
  return choiceAt(setting.field, result.record.scenario) ?? bareValue(setting, value);
}

/** "push, 5 % loss". */
export function labelOf(settings: readonly Setting[], result: Result): string {
  const named = [...result.settings].map(
    ([field, value]) => [field, choiceAt(field, result.record.scenario) ?? value] as const,
  );
  return wordsOf(settings, { settings: new Map(named) }).join(", ");
}

/** Every measure that applies to at least one result. The main measures (`answerNames`) come first. */
export function measureNames({ all }: Results): string[] {
  return [...new Set([...all.flatMap(answerNames), ...all.flatMap(shownNames)])];
}

/**
 * The requested measures. By default they are the runs' main measures, as far as the runs can be compared by them.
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

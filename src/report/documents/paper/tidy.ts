/** Exports results as tidy CSV: one row per trial, one column per setting and measure, and units in the header. */
import { TRIALS_KEPT_MAX } from "../../../records/sweep/record.js";
import { InputError } from "../../../shared/errors.js";
import { formatCount } from "../../../shared/units.js";
import { unitIn } from "../../../simulator/metrics/stored.js";
import type { Csv } from "../../formats/csv.js";
import { shownNames } from "../run/values.js";
import { chosenMeasures, measureNames, type Result, type Results } from "./results.js";

interface Heading {
  readonly name: string;
  readonly unit: string;
}

interface MeasureColumn extends Heading {
  /** The results that fill this column. The cells of all others are empty. */
  readonly results: ReadonlySet<Result>;
}

/**
 * @param asked the names given to --measure; by default, all measures are exported
 * @throws InputError for a sweep that stores only summaries
 */
export function tidyCsv(results: Results, asked: readonly string[] = []): Csv {
  checkHasTrials(results);
  const measures = measureColumns(results, asked);
  // Each trial has its own seed, so a separate column replaces that setting.
  const settings = results.settings.filter(({ field }) => field !== "seed");
  const rows = results.all.flatMap((result) => trialRows(result, settings, measures));
  const measureHeads = measures.map(headOf);
  // If a setting has the same name as a measure, its column uses the full field name.
  const settingHeads = settings.map((each) =>
    measureHeads.includes(headOf(each)) ? headOf({ ...each, name: each.field }) : headOf(each),
  );
  return { columns: [...settingHeads, "trial", "seed", ...measureHeads], rows };
}

/** A result that stores only summaries lacks `valuesOf`, the function that gives a measure's value in each trial. */
function checkHasTrials({ all }: Results): void {
  const withoutTrials = all.find(({ valuesOf }) => valuesOf === undefined);
  if (withoutTrials !== undefined) {
    throw new InputError(
      `--tidy needs trials, and sweep ${String(withoutTrials.settings.get("record"))} has only summaries: ` +
        `run it again, with at most ${formatCount(TRIALS_KEPT_MAX)} trials in total, or omit --tidy`,
    );
  }
}

/** A column for each measure and unit. A measure that is in rounds in one run, and in ms in another, gets two. */
function measureColumns(results: Results, asked: readonly string[]): MeasureColumn[] {
  const { all } = results;
  const isAsked = asked.length > 0;
  const names = isAsked ? chosenMeasures(results, asked) : measureNames(results);
  // Without --measure, each result exports only the measures that its own report shows.
  const exportedNames = new Map(all.map((each) => [each, isAsked ? names : shownNames(each)]));
  const columns: MeasureColumn[] = [];
  for (const name of names) {
    for (const [unit, withUnit] of Map.groupBy(all, ({ record }) => unitIn(record, name))) {
      const exporting = withUnit.filter((each) => exportedNames.get(each)!.includes(name));
      if (exporting.length > 0) columns.push({ name, unit, results: new Set(exporting) });
    }
  }
  return columns;
}

function trialRows(
  result: Result,
  settings: Results["settings"],
  measures: readonly MeasureColumn[],
) {
  const settingValues = settings.map(({ field }) => result.settings.get(field) ?? null);
  const valuesByColumn = measures.map(({ name, results }) =>
    results.has(result) ? result.valuesOf!(name) : [],
  );
  return Array.from({ length: result.trials.length }, (_, trial) => [
    ...settingValues,
    trial,
    // Trial k uses seed + k, as an unsigned 32-bit integer.
    (result.record.scenario.seed + trial) >>> 0,
    ...valuesByColumn.map((values) => values[trial] ?? null),
  ]);
}

/** "timeTo99 (ms)". A unit that adds nothing is left out: "nodes" rather than "nodes (nodes)". */
function headOf({ name, unit }: Heading): string {
  const isUnitless = unit === "" || unit === "number";
  return isUnitless || unit === name ? name : `${name} (${unit})`;
}

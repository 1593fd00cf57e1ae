/** Exports results as tidy CSV: one row per trial, one column per setting and measure, and units in the header. */
import { TRIALS_KEPT_MAX } from "../../../records/sweep/record.js";
import { InputError } from "../../../shared/errors.js";
import { formatCount } from "../../../shared/units.js";
import { unitIn } from "../../../simulator/metrics/stored.js";
import type { Csv } from "../../formats/csv.js";
import { shownNames } from "../run/values.js";
import { chosenMeasures, measureNames, type Result, type Results } from "./results.js";

interface MeasureColumn {
  readonly name: string;
  readonly unit: string;
}

/**
 * A measure reported in two units, such as rounds and milliseconds, is split into two columns.
 * @throws InputError for a sweep that stores only summaries
 */
export function tidyCsv(results: Results, asked: readonly string[] = []): Csv {
  const { all } = results;
  const withoutTrials = all.find(({ valuesOf }) => valuesOf === undefined);
  if (withoutTrials !== undefined) {
    throw new InputError(
      `--tidy needs trials, and sweep ${String(withoutTrials.settings.get("record"))} has only summaries: ` +
        `run it again, with at most ${formatCount(TRIALS_KEPT_MAX)} trials in total, or omit --tidy`,
    );
  }
  const names = asked.length > 0 ? chosenMeasures(results, asked) : measureNames(results);
  const namesByResult = new Map(
    all.map((each) => [each, asked.length > 0 ? names : shownNames(each)]),
  );
  const has = (result: Result, { name, unit }: MeasureColumn): boolean =>
    namesByResult.get(result)!.includes(name) && unitIn(result.record, name) === unit;
  const measures = names.flatMap((name) =>
    [...new Set(all.map(({ record }) => unitIn(record, name)))]
      .map((unit) => ({ name, unit }))
      .filter((column) => all.some((each) => has(each, column))),
  );
  const settings = results.settings.filter(({ field }) => field !== "seed");
  const rows = all.flatMap((result) => {
    const settingValues = settings.map(({ field }) => result.settings.get(field) ?? null);
    const values = measures.map((each) => (has(result, each) ? result.valuesOf!(each.name) : []));
    return Array.from({ length: result.trials.length }, (_, trial) => [
      ...settingValues,
      trial,
      // Trial k uses seed + k, as an unsigned 32-bit integer.
      (result.record.scenario.seed + trial) >>> 0,
      ...values.map((each) => each[trial] ?? null),
    ]);
  });
  const heads = measures.map(headOf);
  // If a setting has the same name as a measure, its column uses the full field name.
  const settingHeads = settings.map((each) =>
    heads.includes(headOf(each)) ? headOf({ ...each, name: each.field }) : headOf(each),
  );
  return { columns: [...settingHeads, "trial", "seed", ...heads], rows };
}

function headOf({ name, unit }: MeasureColumn): string {
  return ["", "number", name].includes(unit) ? name : `${name} (${unit})`;
}

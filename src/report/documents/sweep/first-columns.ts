/** Keeps the measure columns that a sweep's CSV had in version 0.1.0, because scripts look them up by title. */
import type { SweepRecord } from "../../../records/sweep/record.js";
import { definitionOf, valueOf } from "../run/values.js";
import type { Combination } from "./combinations.js";
import { titlesOf } from "./titles.js";

/**
 * The columns that version 0.1.0 would have written for this sweep: each measure's name and its title at the time.
 * @param shown the measures that the report shows today. They get their old titles too.
 */
export function firstVersionColumns(
  sweep: SweepRecord,
  all: readonly Combination[],
  shown: readonly string[],
): { readonly name: string; readonly title: string }[] {
  // `tune.least` is the measure that `hearsay tune` optimises.
  const optimised = sweep.tune === undefined ? [] : [sweep.tune.least];
  const cost = sweep.scenario.clock.kind === "event" ? "bytesPerNodeSecond" : "bytesPerNode";
  const names = new Set([...oldMainNames(sweep, all), ...optimised, cost, ...shown]);
  return [...names].flatMap((name) => {
    const record = all.find((each) => valueOf(each, name) !== undefined)?.record;
    if (record === undefined) return [];
    return [{ name, title: titlesOf(record, definitionOf(record, name)).longTitle }];
  });
}

/** The measures that version 0.1.0 put first: those of the goals, or the scenario's own list, or a default. */
function oldMainNames(
  { scenario, runs }: SweepRecord,
  all: readonly Combination[],
): readonly string[] {
  const goalNames = (runs[0]?.goals ?? []).map(({ measure }) => measure);
  if (goalNames.length > 0) return goalNames;
  if (scenario.answer !== undefined) return scenario.answer;
  const firstWithValue = ["allKnow", "timeTo99", "coverage"].find((name) =>
    all.some((each) => typeof valueOf(each, name)?.mean === "number"),
  );
  return firstWithValue === undefined ? [] : [firstWithValue];
}

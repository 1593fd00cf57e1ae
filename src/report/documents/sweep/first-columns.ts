/**
 * Keeps the measure columns that a sweep's CSV had in version 0.1.0, because scripts look them up by title.
 * first-titles.json holds that version's wording, keyed by "measure" or "protocol measure", and must never change.
 */
import type { SweepRecord } from "../../../records/sweep/record.js";
import { capitalised } from "../../../shared/capital.js";
import { measurePhrase } from "../../../simulator/metrics/measures.js";
import { definitionOf, valueOf } from "../run/values.js";
import type { Combination } from "./combinations.js";
import titles from "./first-titles.json" with { type: "json" };

const PHRASES = new Map(Object.entries(titles));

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
    const withMeasure = all.find((each) => valueOf(each, name) !== undefined);
    return withMeasure === undefined ? [] : [{ name, title: oldTitle(withMeasure, name) }];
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

/** A measure's title in version 0.1.0, or else one made from its current description. */
function oldTitle({ record }: Combination, name: string): string {
  const { protocol, steps } = record.scenario;
  // Only a user's protocol has `steps`. It may give the name of a built-in measure another meaning.
  const isUserDefined = steps !== undefined && Object.hasOwn(record.measures ?? {}, name);
  const oldPhrase = isUserDefined
    ? undefined
    : (PHRASES.get(`${protocol} ${name}`) ?? PHRASES.get(name));
  return capitalised(oldPhrase ?? measurePhrase(definitionOf(record, name)));
}

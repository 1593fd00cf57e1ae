/**
 * Keeps the measure columns that a sweep's CSV had in version 0.1.0, because scripts look them up by title.
 * first-titles.json holds that version's wording, keyed by "measure" or "protocol measure", and must never change.
 */
import type { SweepRecord } from "../../../records/sweep/record.js";
import { capitalised } from "../../../shared/capital.js";
import { measurePhrase } from "../../../simulator/metrics/measures.js";
import { textOf, valueOf } from "../run/values.js";
import type { Combination } from "./combinations.js";
import titles from "./first-titles.json" with { type: "json" };

const PHRASES = new Map(Object.entries(titles));

/** @param shown the measures currently reported, which an old scenario's `answer` may also have listed */
export function firstColumns(
  { scenario, runs, tune }: SweepRecord,
  all: readonly Combination[],
  shown: readonly string[],
): { readonly name: string; readonly title: string }[] {
  const goals = (runs[0]?.goals ?? []).map(({ measure }) => measure);
  // Version 0.1.0 showed the goals' measures, else the scenario's `answer`, else the first of these that has a value.
  const fallback = ["allKnow", "timeTo99", "coverage"].find((name) =>
    all.some((each) => typeof valueOf(each, name)?.mean === "number"),
  );
  const asked = goals.length > 0 ? goals : (scenario.answer ?? [fallback]);
  const cost = scenario.clock.kind === "event" ? "bytesPerNodeSecond" : "bytesPerNode";
  return [...new Set([...asked, tune?.least, cost, ...shown])].flatMap((name) => {
    const record = all.find((each) => name !== undefined && valueOf(each, name))?.record;
    if (name === undefined || record === undefined) return [];
    const { protocol, steps } = record.scenario;
    // A user's protocol may give the name of a built-in measure another meaning.
    const isUserDefined = steps !== undefined && Object.hasOwn(record.measures ?? {}, name);
    const phrase = isUserDefined
      ? undefined
      : (PHRASES.get(`${protocol} ${name}`) ?? PHRASES.get(name));
    return [{ name, title: capitalised(phrase ?? measurePhrase(textOf(record, name))) }];
  });
}

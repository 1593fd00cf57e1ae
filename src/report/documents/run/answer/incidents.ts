/** Names the faults of a run, and turns the warnings of several runs into notes. */
import { lateEvents } from "../../../../records/run/trial-end.js";
import type { Warning } from "../../../../records/run/warnings.js";
import type { Run } from "../runs.js";
import { timeText } from "../values.js";

/** Names a single fault, or counts several ("3 faults"). Empty if there are none. */
export function faultsText(run: Run): string {
  const [first = "", ...more] = faultNames(run);
  return more.length === 0 ? first : `${more.length + 1} faults`;
}

/**
 * One note for each kind of warning. If its figures differ, it quotes those of one run.
 * @param nameOf names some of the runs
 * @param chosen the runs that the answer recommends, which are quoted first
 */
export function warningNotes<T>(
  runs: readonly T[],
  warningsOf: (run: T) => readonly Warning[],
  nameOf: (some: readonly T[]) => string,
  chosen: readonly T[] = [],
): string[] {
  const all = runs.flatMap((run) => warningsOf(run).map((warning) => ({ ...warning, run })));
  return [...Map.groupBy(all, ({ kind }) => kind).values()].map((group) => {
    const { text } = group.find(({ run }) => chosen.includes(run)) ?? group[0]!;
    const same = group.filter((each) => each.text === text).map(({ run }) => run);
    const others = group.filter((each) => each.text !== text).map(({ run }) => run);
    if (same.length === runs.length) return text;
    const likewise = others.length === 0 ? "" : ` (similarly with ${nameOf(others)})`;
    return `with ${nameOf(same)}${likewise}, ${text}`;
  });
}

/** The faults that happened in a run: "node 5 down", "30 % cut off for 20 s". */
export function faultNames({ record }: Run): string[] {
  const { scenario } = record;
  // Late events were scheduled for after the end of the trials, so they never happened.
  const late = lateEvents(record);
  const events = (scenario.events ?? [])
    .filter((event) => event.name !== "" && !late.includes(event))
    .map(({ name, from, until }) => {
      const isPermanentOrInstant = until === null || until === from;
      return isPermanentOrInstant ? name : `${name} for ${timeText(scenario, until - from)}`;
    });
  return [...new Set(events), ...("churn" in scenario.network ? ["churn"] : [])];
}

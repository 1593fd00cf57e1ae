/** Notes on trials that ended early: stopped by the round limit, or before a scheduled event. */
import { lateEvents } from "../../../../records/run/trial-end.js";
import { headOf } from "../../../measure-words.js";
import type { Run } from "../runs.js";
import { lacks, textOf, timeText, type Measured } from "../values.js";
import { isCut } from "./statement.js";

/** "the trials end after 60 s, before the event “node 5 down” at 100 s"; "" without such an event. */
export function lateText({ record, trials }: Run): string {
  const { scenario } = record;
  const [late, ...more] = lateEvents(record);
  if (late === undefined) return "";
  const end = Math.max(...trials.map(({ series }) => series.time.at(-1) ?? 0));
  const events =
    more.length > 0
      ? `${more.length + 1} events`
      : `the event “${late.name}” at ${timeText(scenario, late.from)}`;
  return `the ${trials.length === 1 ? "trial ends" : "trials end"} after ${timeText(scenario, end)}, before ${events}`;
}

/**
 * Notes on runs that were cut short by the round limit, or have no value for their main measure.
 * @param inHeadline the runs that the headline already covers
 */
export function limitNotes<T extends Measured>(
  runs: readonly T[],
  measuresOf: (run: T) => readonly string[],
  nameOf: (some: readonly T[]) => string,
  inHeadline: readonly T[] = [],
): string[] {
  const cutShortRuns = runs.filter((run) => isCut(run, measuresOf(run)));
  const isReported = (run: T): boolean =>
    cutShortRuns.includes(run) || inHeadline.some(({ variant }) => variant === run.variant);
  const lacking = runs.filter((run) => !isReported(run) && lacks(run, measuresOf(run)[0] ?? ""));
  const notes: string[] = [];
  if (cutShortRuns.length > 0) {
    const [end, ...others] = new Set(cutShortRuns.map(({ limit }) => limit!.end));
    const suggestedRounds = cutShortRuns.reduce(
      (most, { limit }) => Math.max(most, limit!.tryMaxRounds ?? 0),
      0,
    );
    const when = others.length === 0 ? ` after ${end}` : "";
    const which = cutShortRuns.length === runs.length ? "" : ` with ${nameOf(cutShortRuns)}`;
    notes.push(
      `The round limit ended trials${when}${which}${suggestedRounds === 0 ? "" : `: try --max-rounds ${suggestedRounds}`}`,
    );
  }
  if (lacking.length > 0 && lacking.length < runs.length) {
    const head = headOf(textOf(lacking[0]!.record, measuresOf(lacking[0]!)[0]!));
    notes.push(`${head}: not reached in trials with ${nameOf(lacking)}`);
  }
  return notes;
}

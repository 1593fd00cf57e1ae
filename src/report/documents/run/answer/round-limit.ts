/** Notes on trials that ended early: stopped by the round limit, or before a scheduled event. */
import { lateEvents } from "../../../../records/run/trial-end.js";
import { headOf } from "../../../measure-words.js";
import type { Run } from "../runs.js";
import { lacks, definitionOf, timeText, type Limit, type Measured } from "../values.js";
import { isCut } from "./statement.js";

/** "the trials end after 60 s, before the event “node 5 down” at 100 s"; "" without such an event. */
export function lateText({ record, trials }: Run): string {
  const { scenario } = record;
  const [late, ...more] = lateEvents(record);
  if (late === undefined) return "";
  const endTime = Math.max(...trials.map(({ series }) => series.time.at(-1) ?? 0));
  const events =
    more.length > 0
      ? `${more.length + 1} events`
      : `the event “${late.name}” at ${timeText(scenario, late.from)}`;
  return `the ${trials.length === 1 ? "trial ends" : "trials end"} after ${timeText(scenario, endTime)}, before ${events}`;
}

/**
 * A note each on the runs that the round limit cut short, on those that levelled off, and on others in which a trial
 * never reached a value for the main measure.
 * @param measuresOf the names of a run's measures, the main one first
 * @param nameOf words that identify some of the runs, to follow "with"
 * @param inHeadline runs whose missing value the headline already reports
 */
export function limitNotes<T extends Measured>(
  runs: readonly T[],
  measuresOf: (run: T) => readonly string[],
  nameOf: (some: readonly T[]) => string,
  inHeadline: readonly T[] = [],
): string[] {
  const cutShortRuns = runs.filter((run) => isCut(run, measuresOf(run)));
  // Runs are matched by `variant`, the object that holds their results.
  const isReported = (run: T): boolean =>
    cutShortRuns.includes(run) || inHeadline.some(({ variant }) => variant === run.variant);
  const lacking = runs.filter((run) => !isReported(run) && lacks(run, measuresOf(run)[0] ?? ""));
  const notes: string[] = [];
  if (cutShortRuns.length > 0) {
    const limits = cutShortRuns.map(({ limit }) => limit!);
    const which = cutShortRuns.length === runs.length ? "" : ` with ${nameOf(cutShortRuns)}`;
    notes.push(`The round limit ended trials${commonEndText(limits)}${which}${adviceText(limits)}`);
  }
  const levelled = runs.filter(({ hasLevelledOff }) => hasLevelledOff);
  if (levelled.length > 0) {
    const which = levelled.length === runs.length ? "" : ` with ${nameOf(levelled)}`;
    notes.push(`Trials${which} ended once the coverage had levelled off; totals include the wait`);
  }
  if (lacking.length > 0 && lacking.length < runs.length) {
    const example = lacking[0]!;
    const mainMeasure = definitionOf(example.record, measuresOf(example)[0]!);
    notes.push(`${headOf(mainMeasure)}: not reached in trials with ${nameOf(lacking)}`);
  }
  return notes;
}

/** " after 260 s" if all the limits ended their trials at the same time, otherwise "". */
function commonEndText(limits: readonly Limit[]): string {
  const [endText, ...otherEndTexts] = new Set(limits.map(({ end }) => end));
  return otherEndTexts.length === 0 ? ` after ${endText}` : "";
}

/** Advises the highest round limit that is suggested for any of the runs; "" if none is suggested. */
function adviceText(limits: readonly Limit[]): string {
  const rounds = limits.reduce((most, { tryMaxRounds }) => Math.max(most, tryMaxRounds ?? 0), 0);
  return rounds === 0 ? "" : `: try --max-rounds ${rounds}`;
}

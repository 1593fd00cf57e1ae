/** What the round limit cut: trials that should have ended by themselves. */
import { formatCount } from "../../../shared/units.js";
import type { Run } from "./runs.js";
import { spreadsNothing } from "./runs.js";

/** More are counted. */
const NOTES_MAX = 2;

/** A sentence for a run with such trials, or one for all of several; empty where none has them. */
export function roundLimitNotes(runs: readonly Run[]): string[] {
  const notes = runs.flatMap((run) => {
    const { trials } = run;
    if (run.record.scenario.endless === true || spreadsNothing(run)) return [];
    const cut = trials.filter(({ stopped }) => stopped === "round-limit");
    if (cut.length === 0) return [];
    const rounds = formatCount(Math.round(Math.max(...cut.map((trial) => trial.rounds))));
    const count = cut.length === trials.length ? "all" : formatCount(cut.length);
    return [
      trials.length === 1
        ? `${run.label}: the trial did not end by itself; the round limit ended it after ${rounds} rounds`
        : `${run.label}: ${count} of ${formatCount(trials.length)} trials did not end by themselves; ` +
          `the round limit ended them after ${rounds} rounds`,
    ];
  });
  return notes.length <= NOTES_MAX
    ? notes
    : [`In ${notes.length} runs trials did not end by themselves: the round limit ended them`];
}

/** Judges what a trial costs besides its timed rounds. The values come from the processes that time it. */
import type { TimingRow } from "../../../records/timing/record.js";
import { TRIAL_USAGE_NAMES, type TrialUsageName } from "../../../records/timing/usage.js";
import { usageRow } from "./row.js";
import { findingByVotes, leansToMore, type Readings } from "./verdict.js";

/** A figure that seems to have risen gets up to this many rounds. */
const ROUNDS_MAX = 10;

function roundsOf({ rounds }: TimingRow, name: TrialUsageName): Readings[] {
  const side = (value: number) => ({ values: { [name]: value }, calls: 1 });
  return rounds
    .flatMap(({ usage }) => usage?.[name] ?? [])
    .map(({ base, head }) => ({ base: side(base), head: side(head) }));
}

/** One row for each figure. There are none unless this is a trial that has been timed. */
export function trialUsageRows(timed: TimingRow): TimingRow[] {
  return TRIAL_USAGE_NAMES.flatMap((name) => {
    const rounds = roundsOf(timed, name);
    if (rounds.length === 0) return [];
    const finding = findingByVotes(name, rounds);
    if (finding.state !== "open") return usageRow(timed, name, finding, true, null);
    return usageRow(timed, name, finding, leansToMore(name, rounds), "too few of its rounds agree");
  });
}

/** Whether more rounds of the trial may prove that one of its figures has risen. */
export function mayProveMoreUsage(timed: TimingRow): boolean {
  return (
    timed.rounds.length < ROUNDS_MAX &&
    TRIAL_USAGE_NAMES.some((name) => leansToMore(name, roundsOf(timed, name)))
  );
}

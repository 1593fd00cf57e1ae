/** The warning about a busy machine, for every report of times. */
import type { RunRecord } from "../records/run/record.js";
import type { TimingRow } from "../records/timing/record.js";
import { isBusy } from "../shared/busy.js";
import { MAIN_ROUND } from "../shared/main-round.js";
import { mean } from "../shared/statistics/sum.js";
import { plural } from "./format.js";

/**
 * @param timed the things that were timed, each with the share of its time in which it waited for a core
 * @param noun what those things are
 */
export function busyNotes(
  timed: readonly {
    readonly waitedShare?: number | undefined;
    readonly clock?: "running" | undefined;
  }[],
  noun: string,
  areRatiosSound = false,
): string[] {
  const busy = timed.filter(({ waitedShare }) => isBusy(waitedShare));
  if (busy.length === 0) return [];
  const during =
    timed.length === 1 ? "" : ` during ${busy.length} of ${plural(timed.length, noun)}`;
  const percent = Math.round(100 * Math.max(...busy.map(({ waitedShare }) => waitedShare!)));
  if (busy.every(({ clock }) => clock === "running"))
    return [
      `The machine was busy, so these are running times, without the wait for a core (up to ${percent}\u00a0%).`,
    ];
  if (areRatiosSound)
    return [
      `The machine was busy (up to ${percent}\u00a0% waiting), so absolute times are unreliable.`,
    ];
  return [
    `The machine was busy${during}: timed code waited for a core up to ${percent}\u00a0% of the time, so wall times and their ratios are unreliable.`,
  ];
}

/** Beside runs that are about their time, the others need no warning, such as the one that draws the demo's map. */
export function busyRunNotes(records: readonly RunRecord[]): string[] {
  const aboutTime = records.filter(
    ({ comparison, arms }) => comparison.timed || arms[0]?.trials[0]?.kernelMs !== undefined,
  );
  const notes = busyNotes(
    (aboutTime.length > 0 ? aboutTime : records).map(({ comparison }) => comparison),
    "run",
  );
  const lacksParts = ({ scenario, arms }: RunRecord): boolean =>
    scenario.protocol === MAIN_ROUND.protocol &&
    arms.some(({ trials }) =>
      trials.some(({ kernelMs, loaded }) => !kernelMs && loaded !== undefined),
    );
  return aboutTime.some(lacksParts)
    ? [
        ...notes,
        "The times of the parts are withheld, because long waits for a core would distort them.",
      ]
    : notes;
}

/** The mean over a row's rounds. Rows of other tools have none. */
export function waitedShareOfRow({ rounds }: TimingRow): number | undefined {
  const shares = rounds.flatMap(({ evidence, waited }) => evidence?.waited ?? waited ?? []);
  return shares.length === 0 ? undefined : mean(shares);
}

/** The same for the rows of `gate`, `compare` and `bench FILE`. */
export function busyRowNotes(rows: readonly TimingRow[]): string[] {
  const timed = rows
    .filter(
      (row) =>
        row.scope !== "canary" && (row.metric === "wall" || /^ns\/(round|trial)$/.test(row.unit)),
    )
    .map((row) => ({ row, waitedShare: waitedShareOfRow(row), clock: row.rounds[0]?.clock }))
    .filter(({ waitedShare }) => waitedShare !== undefined);
  // Two sides that take turns on one core are disturbed alike.
  const areRatiosSound = timed
    .filter(({ waitedShare }) => isBusy(waitedShare))
    .every(({ row }) => row.rounds.every(({ evidence }) => evidence?.isPinned));
  return busyNotes(timed, "benchmark", areRatiosSound);
}

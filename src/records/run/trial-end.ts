/** How the trials of a record stopped: whether they were cut short, and which events came too late. */
import type { RunRecord, ScenarioRecord, TrialRecord } from "./record.js";

type FinishedRun = Pick<RunRecord, "scenario" | "arms">;
type Stop = NonNullable<ScenarioRecord["stop"]>;

/** The largest value of --max-rounds. */
const ROUNDS_MAX = 1e6;

/** An outage that repeats gives several events. Only the first has a name, and the others have this one. */
const REPETITION_NAME = "";

/**
 * The --max-rounds to suggest when trials stopped too early. `neededRounds` is the round by which all planned events
 * and the model's timers are over. If the limit `maxRounds` already allows for that, the limit is doubled.
 */
export function roundsToTry({ maxRounds, neededRounds }: Stop): number {
  const rounds = neededRounds > maxRounds ? neededRounds : 2 * maxRounds;
  // Round up to two significant digits, which is easier to type.
  const roundingStep = 10 ** Math.max(0, Math.floor(Math.log10(rounds)) - 1);
  return Math.min(ROUNDS_MAX, Math.ceil(rounds / roundingStep) * roundingStep);
}

/**
 * The time at which the round limit stopped trials, and a higher limit to try. It explains a missing measure.
 * @returns `end` in rounds, or in ms on an event clock; undefined when no trial stopped at the limit
 */
export function cutShort(record: FinishedRun): { end: number; tryMaxRounds: number } | undefined {
  // Trials of the default length may end at different times. The earliest end is reported for all.
  const [earliest] = trialsOf(record)
    .filter(({ stopped }) => stopped === "round-limit")
    .sort((a, b) => a.rounds - b.rounds);
  if (earliest === undefined) return undefined;
  // Old records lack `stop`, so the length of the trial stands in for the limit.
  const stop = record.scenario.stop ?? { maxRounds: earliest.rounds, neededRounds: 0 };
  return { end: endOf(earliest), tryMaxRounds: roundsToTry(stop) };
}

/** The outages and partitions that would have begun after the end of all trials. Repetitions do not count. */
export function lateEvents(record: FinishedRun): NonNullable<ScenarioRecord["events"]> {
  const trials = trialsOf(record);
  if (trials.length === 0) return [];
  const end = trials.reduce((latest, trial) => Math.max(latest, endOf(trial)), 0);
  // An outage of all nodes ends the trial at once. It begins exactly at `end`, but is not late.
  const areAllNodesDown = trials.some(({ series }) => series.measures?.["live"]?.at(-1) === 0);
  return (record.scenario.events ?? [])
    .filter(({ name }) => name !== REPETITION_NAME)
    .filter(({ from }) => (areAllNodesDown ? from > end : from >= end));
}

/** The trials of all backends. A record has one entry in `arms` for each backend. */
function trialsOf({ arms }: FinishedRun): TrialRecord[] {
  return arms.flatMap(({ trials }) => trials);
}

function endOf({ series }: TrialRecord): number {
  return series.time.at(-1) ?? 0;
}

/**
 * The key figures ("facts") and goals of an advice report. A record holds simulated results for the user's settings
 * (`answers`) and, if it advises a change, for the changed settings (`change.answers`). A fact then compares the two.
 * A "pause" is a simulated freeze of a healthy node, and an "alarm" is the system's reaction to a supposed failure.
 */
import type { AdviceRecord, Answers } from "../records/record.js";
import { capitalised } from "../../../shared/capital.js";
import { FACTS_MAX, type Fact, type Reading } from "../../../report/facts.js";
import { plural } from "../../../report/format.js";
import type { Goal } from "../../../report/goals.js";
import { NOT_MODELLED } from "../../../report/measure-words.js";
import { longestPauseTrials, riskText, twoDigits } from "./risk.js";
import { lostText, meanOf } from "./words.js";

/** How to build one fact. */
interface FactDefinition {
  /** The fields that are the same before and after the change. */
  readonly head: Pick<Fact, "name" | "unit" | "measure" | "note">;
  readonly better: "lower" | "higher";
  /** Reads the value from the results of one set of settings. Undefined if they lack it. */
  readonly read: (answers: Answers) => Reading | undefined;
}

/** The facts, in order of priority. Only the first FACTS_MAX are kept. */
export function factsOf(record: AdviceRecord): Fact[] {
  const definitions = [
    needlessAlarms(record),
    crashResponse(record),
    harmlessPause(record),
    zoneOrHostLoss(record),
    TRAFFIC,
  ];
  return definitions
    .filter((definition) => definition !== undefined)
    .map((definition) => factOf(definition, record))
    .filter((fact) => fact !== undefined)
    .slice(0, FACTS_MAX);
}

/** Undefined if the advised settings have no value for the fact. */
function factOf({ head, better, read }: FactDefinition, record: AdviceRecord): Fact | undefined {
  const before = read(record.answers);
  const now = read(advisedAnswers(record));
  if (now === undefined) return undefined;
  if (record.change === null || before === undefined) return { ...head, ...now };
  return { ...head, ...now, before, ...verdictOf(before, now, better) };
}

/** The results with the change, or for the user's settings if no change is advised. */
function advisedAnswers({ answers, change }: AdviceRecord): Answers {
  return change?.answers ?? answers;
}

/** The alarms per week that the pauses measured in the user's cluster would raise. Known only with --stalls. */
function needlessAlarms({ words }: AdviceRecord): FactDefinition {
  // `words.needless` is the system's term, such as "false alarms" or "needless elections".
  const name = `${capitalised(words.needless ?? "")} per week`;
  return {
    head: { name, unit: "number", measure: "needlessPerWeek" },
    better: "lower",
    read: ({ needless }) =>
      needless && {
        value: twoDigits(needless.perWeek),
        ci95: [twoDigits(needless.low), twoDigits(needless.high)],
      },
  };
}

/** The time from a crash to the main event, such as "a new leader works". That event comes first in `times`. */
function crashResponse(record: AdviceRecord): FactDefinition {
  const { label, measure } = record.answers.times[0]!;
  return {
    head: { name: `Crash: ${label}`, unit: "ms", measure },
    better: "lower",
    read: (answers) => {
      const time = answers.times[0]!;
      return { value: meanOf(answers, time), ci95: time.ms.ci95 };
    },
  };
}

/**
 * The longest pause that raises no alarm. The system's timeouts prove this for pauses up to `safeMs`, while
 * `longestPauseMs` only passed the trials. The proved length is shown if it is more than half of the other.
 */
function harmlessPause(record: AdviceRecord): FactDefinition {
  const { answers } = record;
  if ((answers.pause?.safeMs ?? 0) > (answers.longestPauseMs ?? 0) / 2) {
    return {
      head: { name: "Safe pause", unit: "ms", note: "proved by the timers" },
      better: "higher",
      read: ({ pause }) => ({ value: pause!.safeMs }),
    };
  }
  const trialsOfLongestPause = longestPauseTrials(advisedAnswers(record));
  const note = trialsOfLongestPause ? `risk ${riskText(trialsOfLongestPause)}` : "in the trials";
  return {
    head: { name: "Longest pause without an alarm", unit: "ms", measure: "longestPause", note },
    better: "higher",
    // Null means that no pause raises an alarm. A fact shows `missing` in place of a null value.
    read: ({ longestPauseMs }) => ({ value: longestPauseMs, missing: "any" }),
  };
}

/** The recovery time after a whole zone or host fails. Undefined if that was not simulated. */
function zoneOrHostLoss(record: AdviceRecord): FactDefinition | undefined {
  const loss = advisedAnswers(record).losses?.[0];
  if (loss === undefined) return undefined;
  const hasRecovered = loss.ms.count > 0;
  return {
    head: {
      name: `Loss of ${lostText(loss)}`,
      unit: "ms",
      ...(hasRecovered && { note: loss.label }),
    },
    better: "lower",
    read: firstLossRecovery,
  };
}

const TRAFFIC: FactDefinition = {
  head: { name: "Sent per node", unit: "bytes/s", measure: "bytesPerNodeSecond" },
  better: "lower",
  read: ({ bytesPerNodeSecond }) => ({ value: bytesPerNodeSecond }),
};

/** The mean recovery time in the first of the simulated losses of a zone or host. */
function firstLossRecovery({ losses }: Answers): Reading {
  // `ms.count` is the number of trials that recovered, and `causes` are the known obstacles to a failover.
  const { ms, trials, causes } = losses![0]!;
  if (ms.withheld) return { value: null, missing: NOT_MODELLED };
  if (ms.count === 0)
    return {
      value: null,
      missing: causes.length > 0 ? "no failover" : "not in the trial",
    };
  return {
    value: ms.mean,
    ci95: ms.ci95,
    ...(ms.count < trials && { trials: [ms.count, trials] }),
  };
}

/** A difference counts when it is above 1 %, and the intervals do not overlap. */
function verdictOf(
  before: Reading,
  now: Reading,
  better: "lower" | "higher",
): Pick<Fact, "verdict"> {
  if (typeof before.value !== "number" || typeof now.value !== "number") return {};
  if (Math.abs(before.value - now.value) <= 0.01 * before.value) return { verdict: "same" };
  const [less, more] = now.value < before.value ? [now, before] : [before, now];
  const areSeparate = intervalOf(less).high < intervalOf(more).low;
  if (!areSeparate) return { verdict: "undecided" };
  const direction = less === now ? "lower" : "higher";
  return { verdict: direction === better ? "better" : "worse" };
}

/** A value without an interval is exact. An unknown end becomes NaN, so that every comparison with it is false. */
function intervalOf({ value, ci95 }: Reading): { low: number; high: number } {
  if (ci95 === undefined) return { low: Number(value), high: Number(value) };
  return { low: ci95[0] ?? NaN, high: ci95[1] ?? NaN };
}

/**
 * Prepares goals for display. A goal's `at` is a remark that is printed after it. The goal that a pause of some length
 * raises no alarm also gets its evidence: the proved safe length, or else the share of trials with an alarm.
 * @param settings names the judged settings in the remark, such as "with the change"
 */
export function goalsOf({ goals, pause }: Answers, settings?: string): Goal[] {
  const remark = (evidence: string): string =>
    settings === undefined ? evidence : `${settings}; ${evidence}`;
  return goals.map((goal) => {
    if (goal.measure !== "longestPause" || pause === undefined)
      return { ...goal, ...(settings && { at: settings }) };
    // `asked` holds the trials with the goal's pause length. It is null if the timers prove that length safe.
    const { asked, safeMs } = pause;
    if (asked === null) return { ...goal, value: safeMs, at: remark("proved by the timers") };
    const { alarms, trials } = asked;
    const bound = alarms === 0 ? `, a risk ${riskText(asked)}` : "";
    const at = remark(`${plural(alarms, "alarm")} in ${trials} pauses${bound}`);
    // The remark already counts the alarms, so `trialsMissed: 0` turns off the usual "2 of 9 trials miss it".
    return { ...goal, unit: "share", value: alarms / trials, trialsMissed: 0, at };
  });
}

/**
 * The tiles (key figures, of type Fact) and goals of an advice report. A record has two sets of simulated results, or
 * "sides": `answers` for the user's settings and, if a change is advised, `change.answers`. Tiles then show both.
 * A "pause" is a simulated freeze of a healthy node, and an "alarm" is the system's reaction to a supposed failure.
 */
import type { AdviceRecord, Answers } from "../../../records/advice/record.js";
import { capitalised } from "../../../shared/capital.js";
import { FACTS_MAX, type Fact, type Reading } from "../../facts.js";
import { plural } from "../../format.js";
import type { Goal } from "../../goals.js";
import { clearPoint, riskText, twoDigits } from "./risk.js";
import { lostText, meanOf } from "./words.js";

/** The fields of a tile (a Fact) that are the same before and after the change. */
type FactHead = Pick<Fact, "name" | "unit" | "measure" | "note">;

/** Up to five tiles, in order of priority. Only the first FACTS_MAX are kept. */
export function factsOf(record: AdviceRecord): Fact[] {
  const { answers, change, words } = record;
  const advised = change?.answers ?? answers;
  const fact = factMaker(record);
  const { label, measure } = answers.times[0]!;
  // `clearPoint` finds the trials of the longest pause without an alarm; undefined if that length was not simulated.
  const alarmFreeTrials = clearPoint(advised);
  const loss = advised.losses?.[0];
  // The timers prove that pauses up to `safeMs` raise no alarm, while `longestPauseMs` only passed the trials. Prefer
  // the proved length as long as it is more than half of the other.
  const showsSafePause = (answers.pause?.safeMs ?? 0) > (answers.longestPauseMs ?? 0) / 2;
  return [
    // 1. The alarms per week that the user's measured pauses (--stalls) would cause; no tile without that flag.
    // `words.needless` is the system's term for them, such as "false alarms" or "needless elections".
    ...fact(
      {
        name: `${capitalised(words.needless ?? "")} per week`,
        unit: "number",
        measure: "needlessPerWeek",
      },
      "lower",
      ({ needless }) =>
        needless && {
          value: twoDigits(needless.perWeek),
          ci95: [twoDigits(needless.low), twoDigits(needless.high)],
        },
    ),
    // 2. The time that the cluster takes to respond to a crash.
    ...fact({ name: `Crash: ${label}`, unit: "ms", measure }, "lower", (side) => {
      const time = side.times[0]!;
      return { value: meanOf(side, time), ci95: time.ms.ci95 };
    }),
    // 3. The longest pause that raises no alarm: proved, or else observed.
    ...(showsSafePause
      ? fact(
          { name: "Safe pause", unit: "ms", note: "proved by the timers" },
          "higher",
          ({ pause }) => ({ value: pause!.safeMs }),
        )
      : fact(
          {
            name: "Longest pause without an alarm",
            unit: "ms",
            measure: "longestPause",
            note: alarmFreeTrials ? `risk ${riskText(alarmFreeTrials)}` : "in the trials",
          },
          "higher",
          ({ longestPauseMs }) => ({ value: longestPauseMs, missing: "any" }),
        )),
    // 4. The recovery time after a whole zone or host fails, if that was simulated.
    ...(loss === undefined
      ? []
      : fact(
          {
            name: `Loss of ${lostText(loss)}`,
            unit: "ms",
            ...(loss.ms.count > 0 && { note: loss.label }),
          },
          "lower",
          firstLoss,
        )),
    // 5. The network traffic.
    ...fact(
      { name: "Sent per node", unit: "bytes/s", measure: "bytesPerNodeSecond" },
      "lower",
      (side) => ({ value: side.bytesPerNodeSecond }),
    ),
  ].slice(0, FACTS_MAX);
}

/** The mean recovery time in the first of the simulated losses of a zone or host. */
function firstLoss({ losses }: Answers): Reading {
  const { ms, trials, causes } = losses![0]!;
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

/**
 * Returns a function that builds a tile from the values before and after the change. A missing value yields no tile.
 */
function factMaker({ answers, change }: AdviceRecord) {
  const advised = change?.answers ?? answers;
  return (
    head: FactHead,
    better: "lower" | "higher",
    read: (side: Answers) => Reading | undefined,
  ): Fact[] => {
    const before = read(answers);
    const now = read(advised);
    if (now === undefined) return [];
    return [
      change === null || before === undefined
        ? { ...head, ...now }
        : { ...head, ...now, before, ...verdictOf(before, now, better) },
    ];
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
  // A value without an interval is exact. An unknown end is NaN, so the intervals never count as separate.
  const endOf = ({ value, ci95 }: Reading, end: 0 | 1): number =>
    ci95 === undefined ? Number(value) : (ci95[end] ?? NaN);
  const areSeparate = endOf(less, 1) < endOf(more, 0);
  if (!areSeparate) return { verdict: "undecided" };
  const direction = less === now ? "lower" : "higher";
  return { verdict: direction === better ? "better" : "worse" };
}

/**
 * Prepares goals for display. A pause goal shows the risk of an alarm rather than a duration. A goal's `at` is a remark
 * that names the judged settings, and for a pause the evidence.
 * @param side names the settings, such as "with the change"
 */
export function goalsOf({ goals, pause }: Answers, side?: string): Goal[] {
  return goals.map((goal) => {
    if (goal.measure !== "longestPause" || pause === undefined)
      return { ...goal, ...(side && { at: side }) };
    // `asked` holds the trials with the goal's pause length. It is null if the timers prove that length safe.
    const { asked, safeMs } = pause;
    const withSide = (proof: string): string => (side === undefined ? proof : `${side}; ${proof}`);
    if (asked === null) return { ...goal, value: safeMs, at: withSide("proved by the timers") };
    const { alarms, trials } = asked;
    const bound = alarms === 0 ? `, a risk ${riskText(asked)}` : "";
    const proof = `${plural(alarms, "alarm")} in ${trials} pauses${bound}`;
    return { ...goal, unit: "share", value: alarms / trials, trialsMissed: 0, at: withSide(proof) };
  });
}

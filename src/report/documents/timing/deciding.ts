/**
 * Suggests how to decide inconclusive benchmarks (rows): a larger budget, more rounds, or a quieter machine. A row's
 * "floor" is the smallest change that counts. A "look" is a round count at which the gate checks the verdicts.
 */
import { voidingFlaw } from "../../../records/timing/flaws.js";
import type { TimingRecord, TimingRow } from "../../../records/timing/record.js";
import { isDeferring } from "../../../records/timing/work.js";
import { trimmedEstimate } from "../../../shared/statistics/margin.js";
import { roundLogRatio } from "../../../shared/statistics/quads.js";
import { argumentsOf, flagsOf } from "../../command-text.js";
import { plural } from "../../format.js";
import type { Measured } from "./rows.js";

/** A change needs this many rounds, and a slowdown as many again for its confirmation. */
const ROUNDS_MIN = 8;
/** Most benchmarks whose code was not edited pass within this many rounds. */
const SHORT_ROUNDS = 2;
/** Beyond this many rounds, a quieter machine is the better advice. */
const ROUNDS_ADVISED_MAX = 60;
/** Four rounds for each of the four canaries (noise checks). */
const CANARY_ROUNDS = 16;
/** A margin for the session's reserve, and for a machine that is busier next time. */
const MARGIN = 1.3;
/** The assumed duration of a round, if the record has none. */
const USUAL_ROUND_MS = 1500;
/** The advice for a row with fewer than ROUNDS_MIN rounds whose rough estimate asks for more than ROUNDS_MIN. */
const ROUNDS_IF_UNCERTAIN = 20;

/** Up to two sentences: the flags that would decide some rows, and advice for those that are too noisy to decide. */
export function decidingWords(rows: readonly Measured[]): string[] {
  const undecided = rows.filter(({ row }) => needsMoreRounds(row));
  if (undecided.length === 0) return [];
  // If there were too few rounds for a first verdict (`look` is 0), blame the budget, even on a noisy machine.
  const isTooNoisy = ({ row, record }: Measured): boolean =>
    (isUnstable(row, record) && row.verdict.look > 0) || roundsFor(row) > ROUNDS_ADVISED_MAX;
  const noisy = undecided.filter(isTooNoisy);
  const decidable = undecided.filter((one) => !isTooNoisy(one));
  // Suggest --count only if the step counts differ.
  const countFlag = noisy.some(({ row: { work } }) => work?.isRepeatable === true && !work.isEqual)
    ? ", --count"
    : "";
  // `remedy` is a function because flagsFor needs at least one row.
  const sentence = ({ length }: readonly Measured[], remedy: () => string): string[] =>
    length === 0 ? [] : [`To decide ${plural(length, "benchmark")}, use ${remedy()}.`];
  return [
    ...sentence(decidable, () =>
      flagsFor(
        decidable[0]!.record,
        decidable.map(({ row }) => row),
      ),
    ),
    ...sentence(
      noisy,
      () => `a quieter machine (hearsay doctor)${countFlag}, or longer benchmarks`,
    ),
  ];
}

/** Older records lack `obstacle`, so the canaries are checked too. */
function isUnstable({ verdict }: TimingRow, { header }: TimingRecord): boolean {
  return verdict.obstacle === "unstable" || header.canaries.some(({ stable }) => !stable);
}

/** Whether more rounds could decide the row. They cannot reveal deferred work or fix a flawed benchmark. */
function needsMoreRounds(row: TimingRow): boolean {
  const isUndecidable = isDeferring(row.work) || voidingFlaw(row) !== undefined;
  // The note of a skipped row has its own advice.
  return (
    row.status === "measured" &&
    row.note === null &&
    row.verdict.state === "inconclusive" &&
    !isUndecidable
  );
}

/** The log ratio of head to base in each round, excluding confirmation rounds. */
function ratiosOf({ rounds }: TimingRow): number[] {
  return rounds.filter(({ confirms }) => !confirms).map(roundLogRatio);
}

/** Estimates the rounds needed to put the change 2.5 standard errors from the floor. The error shrinks as 1 / sqrt(rounds). */
function roundsFor(row: TimingRow): number {
  const { delta, standardError, floor, rounds, obstacle } = row.verdict;
  const ratios = ratiosOf(row);
  if (row.work?.isUnedited === true && ratios.length < SHORT_ROUNDS) return SHORT_ROUNDS;
  // A row without a verdict's estimate uses one from its rounds so far.
  const earlyEstimate = ratios.length < 2 ? null : trimmedEstimate(ratios);
  const mean = delta ?? earlyEstimate?.mean;
  const error = standardError ?? earlyEstimate?.standardError;
  if (mean === undefined || error === undefined) return ROUNDS_MIN;
  // The distance is in log units, and is kept above 0 for the division.
  const distanceFromFloor = Math.max(1e-4, Math.abs(Math.abs(mean) - Math.log1p(floor)));
  const needed = rounds * ((2.5 * error) / distanceFromFloor) ** 2;
  // A few rounds are not enough to call a row hopeless.
  if (rounds < ROUNDS_MIN) return needed > ROUNDS_MIN ? ROUNDS_IF_UNCERTAIN : ROUNDS_MIN;
  // An unconfirmed slowdown lacks only its confirmation.
  if (obstacle === "unconfirmed") return rounds;
  const neededEven = 2 * Math.ceil(needed / 2);
  return Math.max(rounds + 2, neededEven);
}

/** Estimates --rounds and --budget for a rerun, including the time to rebuild and to repeat the other benchmarks. */
function flagsFor({ header, rows }: TimingRecord, undecided: readonly TimingRow[]): string {
  // Step 1: decide whether to advise --rounds. It is advised if the run's round limit (its last look) is too low for
  // the most demanding row, or if the command had no --budget to raise.
  const roundsNeeded = Math.max(ROUNDS_MIN, ...undecided.map(roundsFor));
  const hadBudget = flagsOf(argumentsOf(header.command), ["--budget"]).length > 0;
  const setsRoundsFlag = roundsNeeded > header.looks.at(-1)! || !hadBudget;
  // Step 2: find the rows that the rerun will time, and the usual duration of a round.
  const timed = rows.filter(
    (row) =>
      row.metric === "wall" &&
      row.scope !== "canary" &&
      (row.rounds.length > 0 || needsMoreRounds(row)),
  );
  const meanRoundMs = (measuredRows: readonly TimingRow[]): number | undefined => {
    const rounds = measuredRows.flatMap((row) => row.rounds);
    const ms = rounds.reduce((sum, { costMs }) => sum + costMs, 0);
    return rounds.length === 0 ? undefined : ms / rounds.length;
  };
  const usualMs = meanRoundMs(rows) ?? USUAL_ROUND_MS;
  // Step 3: estimate the rerun's time for one row. A decided row wants as many rounds as it took this time.
  const rowMs = (row: TimingRow): number => {
    const wanted = undecided.includes(row) ? roundsFor(row) : ratiosOf(row).length;
    const roundMs = meanRoundMs([row]) ?? usualMs;
    // With --rounds, assume that every row runs that many. Without it, a row runs until the next look, unless it passes
    // within SHORT_ROUNDS, as unedited code usually does.
    if (!setsRoundsFlag && wanted <= SHORT_ROUNDS) return wanted * roundMs;
    const roundsAtNextLook = header.looks.find((look) => look >= wanted) ?? wanted;
    const rounds = setsRoundsFlag ? roundsNeeded : roundsAtNextLook;
    // The sum is positive if the mean log ratio exceeds the floor.
    const isSlower = ratiosOf(row).reduce((sum, ratio) => sum + ratio - row.verdict.floor, 0) > 0;
    // Allow for one extra round, and for the rounds that confirm a slowdown.
    return (1 + rounds + (isSlower ? ROUNDS_MIN : 0)) * roundMs;
  };
  // Step 4: add up the rows, the canaries and the setup, and round up to minutes.
  const ms = timed.reduce((sum, row) => sum + rowMs(row), CANARY_ROUNDS * usualMs);
  const minutes = Math.max(1, Math.ceil((MARGIN * ((header.setupMs ?? 0) + ms)) / 60_000));
  return `${setsRoundsFlag ? `--rounds ${roundsNeeded} ` : ""}--budget ${minutes}m`;
}

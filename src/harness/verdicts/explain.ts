/**
 * Explains how the verdict of one row was computed from the record.
 *
 * Changes are log ratios. The text calls the change of a quad d, that of a round D, and the estimate from all K rounds
 * Delta.
 */
import {
  isOfScenario,
  rowName,
  type MeasuredRound,
  type TimingRow,
} from "../../records/timing/record.js";
import type { VariantTiers } from "../../records/timing/round-evidence.js";
import { CLOCK_TOLERANCE } from "../../records/timing/work.js";
import {
  intervalOf,
  pAbove,
  pBelow,
  pWithin,
  trimmedEstimate,
} from "../../shared/statistics/margin.js";
import { callsOfRow } from "./block-size.js";
import { growthLines, valuesOf } from "../../records/timing/figure-values.js";
import { CLEAR_FACTORS, CLEAR_RATE, TRIAL_TEST } from "./clear.js";
import {
  CONFIRM_ROUNDS,
  confirmLow,
  detectable,
  fullLookRoundCounts,
  rateOfLooks,
  type JudgeRule,
  type Judgement,
} from "./judge.js";
import { SETTLED_P, TOLERANCE_TEST } from "./next-step.js";
import { roundLogRatio } from "../../shared/statistics/quads.js";
import { sum } from "../../shared/statistics/sum.js";
import { variantTime, varianceSplit } from "./variance.js";
import { familyOf, judgeRows, percent, ratiosOf, trialLevelOf } from "./verdicts.js";

/** The arithmetic of the verdict of `row`, line by line. It depends on all `rows`, because they are tested together. */
export function explainLines(
  rows: readonly TimingRow[],
  row: TimingRow,
  rule: JudgeRule,
): string[] {
  const judged = judgeRows(rows, rule).filter((other) => familyOf(other.row) === familyOf(row));
  const judgedRow = judged.find((other) => other.row === row);
  if (row.isPart)
    return [`${rowName(row)}: advisory, as a part of a round`, ...otherMetricLines(row)];
  if (judgedRow === undefined) {
    return [
      untestedRowLine(row),
      ...codeLines(row),
      ...stepCountLines(row),
      ...shortTimingLines(row),
    ];
  }
  const { floor } = row.verdict;
  return [
    `${rowName(row)}: ${row.verdict.state}${row.verdict.note === null ? "" : ` (${row.verdict.note})`}`,
    ...(row.metric === "wall" ? wallTimeLines(row, rule.seed) : otherMetricLines(row)),
    `floor ${percent(Math.log1p(floor))}: ln(1 + floor) = ${fourDigits(Math.log1p(floor))}`,
    ...decisionLines(row, judgedRow.judgement, rule, judged.length),
  ];
}

/** The measurements of a row that compares times. */
function wallTimeLines(row: TimingRow, seed: number): string[] {
  return [
    `blocks of ${blockText(row)} calls; a quad's d = (ln B + ln B - ln A - ln A) / 2; a round's D = median d`,
    ...row.rounds.map(
      (round, index) =>
        roundLine(round, index, `${round.quads.length} quads`) +
        `; warm-up ${round.warmUp.base.state}, ${round.warmUp.head.state}`,
    ),
    ...codeLines(row),
    ...(row.hasOtherResults
      ? [
          `results ${row.digests.base} and ${row.digests.head}; on each side, WASM and TypeScript agree`,
        ]
      : []),
    ...stepCountLines(row),
    ...evidenceLines(row),
    ...noiseLines(row, seed),
  ];
}

/** The measurements of a row that compares another figure, such as how fast the time grows with the input size. */
function otherMetricLines(row: TimingRow): string[] {
  return [
    `${row.unit}, one value per side and round; D = ln B - ln A`,
    ...row.rounds.map((round, index) =>
      roundLine(round, index, valuesOf(round).map(fourDigits).join(" and ")),
    ),
    ...(row.metric === "growth" ? growthLines(row) : []),
  ];
}

/** For example "round 2: 20 quads, D = 0.04879 = +5.00 %". A round that `confirms` rechecks a regression. */
function roundLine(round: MeasuredRound, index: number, measured: string): string {
  return (
    `round ${index + 1}${round.confirms ? " (confirms)" : ""}: ${measured}, ` +
    `D = ${fourDigits(roundLogRatio(round))} = ${percent(roundLogRatio(round))}`
  );
}

/**
 * The test that decided the row.
 * @param testedRowCount the number of rows that are tested together
 */
function decisionLines(
  row: TimingRow,
  judgement: Judgement,
  rule: JudgeRule,
  testedRowCount: number,
): string[] {
  // A benchmark that ran no edited code may pass on a "short timing": a few rounds, judged with a wider tolerance.
  if (judgement.passedShortTiming) {
    const tolerance = percent(Math.log1p(row.verdict.floor) + CLOCK_TOLERANCE);
    return [`a short timing run can miss a change of up to about ${tolerance}`];
  }
  if (judgement.within !== undefined) return toleranceLines(judgement);
  if (judgement.isOfTrial) return trialLines(judgement, trialLevelOf(row, rule));
  if (judgement.isOfFreshRounds) return freshLines(judgement);
  if (judgement.isClear) return clearLines(judgement, rule);
  return lookLines(row, judgement, rule, testedRowCount);
}

function toleranceLines({ estimate, within }: Judgement): string[] {
  const { mean, standardError, count } = estimate!;
  const bound = Math.log1p(within!);
  return [
    `within ${100 * within!} %: the estimate is within the floor, but only a change of ${100 * within!} % is ruled out; --strict proves the floor`,
    `Delta = ${fourDigits(mean)}, the mean of the middle ${count} rounds; SE = ${fourDigits(standardError)}, df = ${count - 1}`,
    `95 % interval ${intervalOf(estimate!).map(percent).join(" to ")}`,
    `p = P(T >= (${fourDigits(bound)} - |Delta|) / SE) = ${fourDigits(pWithin(estimate!, bound))}, needs at most ${TOLERANCE_TEST.level}`,
  ];
}

function freshLines({ estimate, pRegressed }: Judgement): string[] {
  const { mean, standardError, count } = estimate!;
  return [
    `slower in each of its rounds, which were too few for a proof, so ${CONFIRM_ROUNDS} fresh rounds decided`,
    `Delta = ${fourDigits(mean)}, the mean of their middle ${count}; SE = ${fourDigits(standardError)}, df = ${count - 1}`,
    `95 % interval ${intervalOf(estimate!).map(percent).join(" to ")}`,
    `p regressed = ${fourDigits(pRegressed!)}, needs at most ${CLEAR_RATE}`,
  ];
}

/** The test of a trial of a million nodes. */
function trialLines({ estimate, state }: Judgement, level: number = TRIAL_TEST.level): string[] {
  const { mean, standardError, count } = estimate!;
  const p = state === "regressed" ? pAbove(estimate!, 0) : pBelow(estimate!, 0);
  return [
    `a trial has ${state} when, after ${TRIAL_TEST.roundsMin} or more rounds, its mean is beyond the floor and certainly not 0`,
    `Delta = ${fourDigits(mean)}, the mean of ${count} rounds; SE = ${fourDigits(standardError)}, df = ${count - 1}`,
    `95 % interval ${intervalOf(estimate!).map(percent).join(" to ")}`,
    `p = P(T >= |Delta| / SE) = ${fourDigits(p)}, needs at most ${Number(level.toPrecision(4))}`,
  ];
}

/** What the comparison of the code has found. Only hearsay's own benchmarks and scenarios have one. */
function codeLines(row: TimingRow): string[] {
  const { code } = row;
  if (code === undefined) return [];
  if (isOfScenario(row)) return ["no changed file can affect the scenario"];
  if (code.base !== code.head) return [`its code or data differ: ${code.base} and ${code.head}`];
  return [
    `both sides have the hash ${code.head}. It covers the scripts that the benchmark loads, the kernels that it can call, its packages and its data files, without comments and the names of variables`,
  ];
}

/** The test of a change so large ("clear") that its first rounds decided it. */
function clearLines(
  { estimate, state, pRegressed, pImproved }: Judgement,
  rule: JudgeRule,
): string[] {
  const { mean, standardError, count } = estimate!;
  const word = state === "regressed" ? "slow" : "fast";
  const p = state === "regressed" ? pRegressed : pImproved;
  return [
    `clear after ${count} rounds: in each, the head is at least ${CLEAR_FACTORS.get(count)} times as ${word}`,
    `Delta = ${fourDigits(mean)}, their mean; SE = ${fourDigits(standardError)}, df = ${count - 1}`,
    `95 % interval ${intervalOf(estimate!).map(percent).join(" to ")}`,
    `p ${state} = ${fourDigits(p!)}, needs at most ${fourDigits(rule.clearLevel!)}`,
  ];
}

/**
 * The tests at the row's latest look. A look is an interim analysis after a planned number of rounds. The lines give:
 * - the estimate from the middle rounds, and its interval;
 * - three t-tests: slower by more than the floor, faster by more than it, and "equivalent" (within it);
 * - the false discovery rate, which Benjamini-Hochberg keeps over all rows, and which the full looks share equally;
 * - two checks that resist outliers, and that a change must pass too: the Hodges-Lehmann estimate must be beyond the
 *   floor, and the test of signed ranks (`signFlip` is its p-value) must be significant.
 */
function lookLines(
  row: TimingRow,
  judgement: Judgement,
  rule: JudgeRule,
  testedRowCount: number,
): string[] {
  const { rounds, confirmRounds } = ratiosOf(row);
  const { floor } = row.verdict;
  // The round counts of the looks that may declare a change. Earlier looks may only declare equivalence.
  const fullLooks = fullLookRoundCounts(rule);
  if (judgement.estimate === null) return [`${rounds.length} rounds, ${fullLooks[0]} needed`];
  // Looks are numbered from 1, and `rule.looks` holds the number of rounds at each.
  const judgedRounds = rounds.slice(0, rule.looks[judgement.look - 1]);
  const estimate = trimmedEstimate(judgedRounds);
  const { mean, standardError, count: keptRounds } = estimate;
  const isFullLook = fullLooks.includes(judgedRounds.length);
  // An early look tests at the stricter significance level SETTLED_P, and its interval is widened to match.
  const [low, high] = isFullLook ? intervalOf(estimate) : intervalOf(estimate, SETTLED_P / 2);
  const detectablePercent = 100 * (detectable(judgement.estimate, floor) ?? NaN);
  const lines = [
    `look ${judgement.look} of ${rule.looks.length}: K = ${judgedRounds.length}, Delta = ${fourDigits(mean)}, the mean of ` +
      `the middle ${keptRounds}; SE = ${fourDigits(standardError)}, df = ${keptRounds - 1}`,
    `95 % interval ${percent(low)} to ${percent(high)}; ` +
      `detects a change of ${detectablePercent.toFixed(2)} % with 80 % power`,
    `p regressed = P(T >= (Delta - ln(1 + floor)) / SE) = ${fourDigits(judgement.pRegressed!)}; ` +
      `p improved = ${fourDigits(judgement.pImproved!)}; p equivalent = ${fourDigits(judgement.pEquivalent!)}`,
    isFullLook
      ? `Benjamini-Hochberg over ${testedRowCount} rows at ${Number(rateOfLooks(rule).toFixed(4))} / ${fullLooks.length} looks`
      : `an early look can only declare a benchmark equivalent, at p <= ${SETTLED_P}`,
    `Hodges-Lehmann ${percent(judgement.hodgesLehmann ?? 0)}, ` +
      `signed ranks p = ${judgement.signFlip === null ? "not computed" : fourDigits(judgement.signFlip)}`,
  ];
  // A regression must recur in fresh rounds, with at least half the size of the floor.
  if (confirmRounds.length > 1) {
    const confirmation = trimmedEstimate(confirmRounds);
    lines.push(
      `confirmation: Delta = ${fourDigits(confirmation.mean)}, needs ${fourDigits(Math.log1p(floor) / 2)}; ` +
        `95 % lower bound ${fourDigits(confirmLow(confirmation))}, must exceed 0`,
    );
  }
  return lines;
}

/** The verdict of a row whose rounds, if it has any, do not go through the tests above. */
function untestedRowLine(row: TimingRow): string {
  // `exact` holds one value per side, such as a file size or a step count. It is null for a row that compares times.
  const { status, note, exact, unit, verdict } = row;
  // A verdict has a `reason` if it rests on counts of executed steps, and not on a full timing. The reason "clock"
  // means that a short timing contradicts those counts.
  const timeContradictsCounts = verdict.reason === "clock";
  if (timeContradictsCounts) return `${rowName(row)}: ${verdict.state} (${verdict.note})`;
  if (exact === null) {
    const isDecidedByCounts = verdict.reason !== undefined;
    if (isDecidedByCounts) return `${rowName(row)}: ${verdict.state} (${verdict.note}), not timed`;
    return `${rowName(row)}: ${status}: ${note ?? verdict.note ?? "not judged by time"}`;
  }
  const why = verdict.note === null ? "" : ` (${verdict.note})`;
  const change = verdict.delta === null ? "" : `, ${percent(verdict.delta)}`;
  return `${rowName(row)}: ${verdict.state}${why}: ${exact.base} and ${exact.head} ${unit}${change}`;
}

/** The few timed rounds that cross-check a row that is judged by its step counts (`--count`). */
function shortTimingLines({ kind, rounds }: TimingRow): string[] {
  if (kind !== "count" || rounds.length === 0) return [];
  return [`time in each round: ${rounds.map(roundLogRatio).map(percent).join(", ")}`];
}

/** Only warmed-up calls are counted, so a reader must be told of changed code that runs before or after them. */
const OUTSIDE_WORDS = { first: "only in the first calls", after: "after the calls" } as const;

/** The steps (units of executed code) that base and head take, in total and per function. */
function stepCountLines({ work }: TimingRow): string[] {
  if (work === undefined) return [];
  const { calls, size, base, head, changedFileCount, changedFiles, functions } = work;
  return [
    `counted ${calls} calls at size ${size}: ${base} and ${head} steps per call`,
    `changed files: ${changedFileCount}${changedFiles.map((file) => `, ${file}`).join("")}`,
    ...functions.map(
      (one) =>
        `  ${one.name || "(anonymous)"} ${one.file}:${one.line ?? "?"}: ${one.base} and ${one.head}`,
    ),
    ...(work.outside ?? []).map(
      ({ name, file, line, when }) =>
        `  ${name || "(anonymous)"} ${file}:${line ?? "?"}: ran ${OUTSIDE_WORDS[when]}`,
    ),
  ];
}

function fourDigits(value: number): string {
  return value.toPrecision(4);
}

/** Evidence that the rounds were measured correctly. */
function evidenceLines(row: TimingRow): string[] {
  const evidence = row.rounds.flatMap((round) => round.evidence ?? []);
  const lines: string[] = [];
  if (evidence.length > 0) {
    const majorCollectionBlocks = (side: "base" | "head"): number =>
      sum(evidence, ({ collections }) => collections[side].majorBlocks.length);
    const ms = sum(evidence, ({ collections: { base, head } }) => base.ms + head.ms);
    lines.push(
      `order: ${sum(evidence, ({ order }) => order.blocks)} blocks, ` +
        `${sum(evidence, ({ order }) => order.overlaps)} overlapped the previous block`,
      `garbage collection in blocks: ${ms.toFixed(1)} ms; blocks with a major collection: ` +
        `${majorCollectionBlocks("base")} of the base, ${majorCollectionBlocks("head")} of the head`,
    );
  }
  const { allocated, tiers } = row.evidence ?? {};
  if (allocated !== undefined && allocated !== null) {
    const bytes = [allocated.base, allocated.head].map((value) => Math.round(value)).join(" and ");
    lines.push(`allocated per call: ${bytes} bytes (base, head)`);
  }
  for (const side of ["base", "head"] as const) {
    const found = tiers?.[side];
    if (found !== undefined && found !== null) lines.push(`tiers, ${side}: ${tierText(found)}`);
  }
  // Two checks that a block times the calls themselves: `halving` should be near 0.5, and `overhead` near 0.
  if (row.halving !== null && row.overhead !== null) {
    lines.push(
      `half a block takes ${fourDigits(row.halving)} times as long as a full one; ` +
        `an empty loop takes ${(100 * row.overhead).toFixed(3)} % as long`,
    );
  }
  return lines;
}

/** Whether V8's top compiler tier was reached by the timed function (`run`), its calling loop and its WASM exports. */
function tierText({ run, loop, exports, deopts, blocks }: VariantTiers): string {
  const tierName = (isTop: boolean | "unknown"): string => {
    if (isTop === "unknown") return "unknown";
    return isTop ? "top" : "below";
  };
  return [
    `function ${tierName(run)}, loop ${tierName(loop)}`,
    ...(exports === null || exports.all === 0
      ? []
      : [`${exports.top} of ${exports.all} WASM exports at the top tier`]),
    `${deopts} deopts, nothing compiled after ${blocks} blocks`,
  ].join(", ");
}

/** Times of both sides, the sources of the noise, and how to reduce it. */
function noiseLines(row: TimingRow, seed: number): string[] {
  const rounds = row.rounds.filter(({ confirms }) => !confirms);
  if (rounds.length < 2) return [];
  const time = (side: "A" | "B"): string => {
    const { ns, ci95 } = variantTime(row, side, seed);
    return `${fourDigits(ns)} ns${ci95 === null ? "" : ` (${fourDigits(ci95[0])} to ${fourDigits(ci95[1])})`}`;
  };
  const { within, between, bestQuads } = varianceSplit(rounds, callsOfRow(row));
  const sd = (variance: number): string => `${(100 * Math.sqrt(variance)).toFixed(2)} %`;
  const advice =
    bestQuads === null
      ? "all noise comes from within the rounds"
      : `${bestQuads} quads per round would be best`;
  return [
    `time per call: base ${time("A")}, head ${time("B")}; median of rounds, BCa bootstrap`,
    `noise per round: ${sd(within)} from its quads, ${sd(between)} from other causes: ${advice}`,
  ];
}

/** The calls per block. The head has its own number if it is much faster or slower. */
function blockText(row: TimingRow): string {
  const { base, head } = callsOfRow(row);
  return base === head ? String(base) : `${base} and ${head}`;
}

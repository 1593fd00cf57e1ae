/**
 * Explains the computation of one verdict: times, evidence, noise and tests. All values come from the record. A is the
 * base, B the head, and a quad is four timed blocks of calls in ABBA or BAAB order.
 */
import { rowName, type TimingRow } from "../../records/timing/record.js";
import type { VariantTiers } from "../../records/timing/round-evidence.js";
import { CLOCK_TOLERANCE } from "../../records/timing/work.js";
import { intervalOf, trimmedEstimate } from "../../shared/statistics/margin.js";
import { callsOfRow } from "../timing/block-size.js";
import { growthLines, valuesOf } from "../../records/timing/figure-values.js";
import { CLEAR_FACTORS } from "./clear.js";
import {
  confirmLow,
  detectable,
  judgingLooks,
  rateOfLooks,
  SETTLED_P,
  type JudgeRule,
  type Judgement,
} from "./judge.js";
import { roundLogRatio } from "../../shared/statistics/quads.js";
import { sum } from "../../shared/statistics/sum.js";
import { variantTime, varianceSplit } from "./variance.js";
import { judgeRows, percent, ratiosOf } from "./verdicts.js";

/** The arithmetic of one verdict, line by line. */
export function explainLines(
  rows: readonly TimingRow[],
  row: TimingRow,
  rule: JudgeRule,
): string[] {
  const judged = judgeRows(rows, rule);
  const judgedRow = judged.find((other) => other.row === row);
  if (judgedRow === undefined) return [plainLine(row), ...workLines(row), ...clockLines(row)];
  const { judgement } = judgedRow;
  const floor = row.verdict.floor;
  const isTime = row.metric === "wall";
  const lines = [
    `${rowName(row)}: ${row.verdict.state}${row.verdict.note === null ? "" : ` (${row.verdict.note})`}`,
    isTime
      ? `blocks of ${blockText(row)} calls; a quad's d = (ln B + ln B - ln A - ln A) / 2; a round's D = median d`
      : `${row.unit}, one value per side and round; D = ln B - ln A`,
    ...row.rounds.map(
      (round, index) =>
        `round ${index + 1}${round.confirms ? " (confirms)" : ""}: ` +
        (isTime
          ? `${round.quads.length} quads, `
          : `${valuesOf(round).map(fourDigits).join(" and ")}, `) +
        `D = ${fourDigits(roundLogRatio(round))} = ${percent(roundLogRatio(round))}` +
        (isTime ? `; warm-up ${round.warmUp.base.state}, ${round.warmUp.head.state}` : ""),
    ),
    ...(isTime ? [...workLines(row), ...evidenceLines(row), ...noiseLines(row, rule.seed)] : []),
    ...(row.metric === "growth" ? growthLines(row) : []),
    `floor ${percent(Math.log1p(floor))}: ln(1 + floor) = ${fourDigits(Math.log1p(floor))}`,
  ];
  if (judgement.isShort) {
    const tolerance = percent(Math.log1p(floor) + CLOCK_TOLERANCE);
    return [...lines, `a short timing can miss a change of up to about ${tolerance}`];
  }
  return [
    ...lines,
    ...(judgement.isClear
      ? clearLines(judgement, rule)
      : lookLines(row, judgement, rule, judged.length)),
  ];
}

/** The test of a change so large ("clear") that its first rounds decided it. */
function clearLines(
  { estimate, state, pRegressed, pImproved }: Judgement,
  rule: JudgeRule,
): string[] {
  const { mean, standardError, count } = estimate!;
  const [word, p] = state === "regressed" ? ["slow", pRegressed] : ["fast", pImproved];
  return [
    `clear after ${count} rounds: in each, the head is at least ${CLEAR_FACTORS.get(count)} times as ${word}`,
    `Delta = ${fourDigits(mean)}, their mean; SE = ${fourDigits(standardError)}, df = ${count - 1}`,
    `95 % interval ${intervalOf(estimate!).map(percent).join(" to ")}`,
    `p ${state} = ${fourDigits(p!)}, needs at most ${fourDigits(rule.clearLevel!)}`,
  ];
}

/**
 * The tests at the row's latest look, which is an interim analysis after a fixed number of rounds.
 * @param family the number of rows that are judged together
 */
function lookLines(
  row: TimingRow,
  judgement: Judgement,
  rule: JudgeRule,
  family: number,
): string[] {
  const { rounds, confirmRounds } = ratiosOf(row);
  const { floor } = row.verdict;
  const decidingLooks = judgingLooks(rule);
  if (judgement.estimate === null) return [`${rounds.length} rounds, ${decidingLooks[0]} needed`];
  // Looks are numbered from 1, and `rule.looks` holds the number of rounds at each.
  const judgedRounds = rounds.slice(0, rule.looks[judgement.look - 1]);
  const estimate = trimmedEstimate(judgedRounds);
  const { mean, standardError: error, count } = estimate;
  const isDecidingLook = decidingLooks.includes(judgedRounds.length);
  const [low, high] = isDecidingLook ? intervalOf(estimate) : intervalOf(estimate, SETTLED_P / 2);
  const lines = [
    `look ${judgement.look} of ${rule.looks.length}: K = ${judgedRounds.length}, Delta = ${fourDigits(mean)}, the mean of ` +
      `the middle ${count}; SE = ${fourDigits(error)}, df = ${count - 1}`,
    `95 % interval ${percent(low)} to ${percent(high)}; ` +
      `detects a change of ${(100 * (detectable(judgement.estimate, floor) ?? NaN)).toFixed(2)} % with 80 % power`,
    `p regressed = P(T >= (Delta - ln(1 + floor)) / SE) = ${fourDigits(judgement.pRegressed!)}; ` +
      `p improved = ${fourDigits(judgement.pImproved!)}; p equivalent = ${fourDigits(judgement.pEquivalent!)}`,
    isDecidingLook
      ? `Benjamini-Hochberg over ${family} rows at ${Number(rateOfLooks(rule).toFixed(4))} / ${decidingLooks.length} looks`
      : `an early look can only declare a benchmark equivalent, at p <= ${SETTLED_P}`,
    `Hodges-Lehmann ${percent(judgement.hodgesLehmann ?? 0)}, ` +
      `signed ranks p = ${judgement.signFlip === null ? "not computed" : fourDigits(judgement.signFlip)}`,
  ];
  if (confirmRounds.length > 1) {
    const confirmation = trimmedEstimate(confirmRounds);
    lines.push(
      `confirmation: Delta = ${fourDigits(confirmation.mean)}, needs ${fourDigits(Math.log1p(floor) / 2)}; ` +
        `95 % lower bound ${fourDigits(confirmLow(confirmation))}, must exceed 0`,
    );
  }
  return lines;
}

/** Text for a row that is not judged by rounds. */
function plainLine(row: TimingRow): string {
  const { status, note, exact, unit, verdict } = row;
  if (verdict.reason === "clock") return `${rowName(row)}: ${verdict.state} (${verdict.note})`;
  if (exact === null && verdict.reason !== undefined) {
    return `${rowName(row)}: ${verdict.state} (${verdict.note}), not timed`;
  }
  if (exact === null)
    return `${rowName(row)}: ${status}: ${note ?? verdict.note ?? "not judged by time"}`;
  const why = verdict.note === null ? "" : ` (${verdict.note})`;
  const change = verdict.delta === null ? "" : `, ${percent(verdict.delta)}`;
  return `${rowName(row)}: ${verdict.state}${why}: ${exact.base} and ${exact.head} ${unit}${change}`;
}

/** The short timing of a counted row. */
function clockLines({ kind, rounds }: TimingRow): string[] {
  if (kind !== "count" || rounds.length === 0) return [];
  return [`time in each round: ${rounds.map(roundLogRatio).map(percent).join(", ")}`];
}

const OUTSIDE_WORDS = { first: "only in the first calls", after: "after the calls" } as const;

/** The step counts of both sides, in total and per function. */
function workLines({ work }: TimingRow): string[] {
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
  if (row.halving !== null && row.overhead !== null) {
    lines.push(
      `half a block takes ${fourDigits(row.halving)} times as long as a full one; ` +
        `an empty loop takes ${(100 * row.overhead).toFixed(3)} % as long`,
    );
  }
  return lines;
}

function tierText({ run, loop, exports, deopts, blocks }: VariantTiers): string {
  const tierName = (value: boolean | "unknown"): string =>
    value === "unknown" ? "unknown" : value ? "top" : "below";
  return [
    `function ${tierName(run)}, loop ${tierName(loop)}`,
    ...(exports === null || exports.all === 0
      ? []
      : [`WASM exports ${exports.top} of ${exports.all} at the top tier`]),
    `${deopts} deopts, nothing compiled after ${blocks} blocks`,
  ].join(", ");
}

/** Times of both variants, the sources of the noise, and how to reduce it. */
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

function blockText(row: TimingRow): string {
  const { base, head } = callsOfRow(row);
  return base === head ? String(base) : `${base} and ${head}`;
}

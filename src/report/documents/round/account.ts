/**
 * The time by part, or "account": the five parts of a gossip round, each with its time, its share and its speed-up.
 * The demo, any other run of replica-sync, and `hearsay bench overview` all show it.
 */
import type { Part, PartTimes, RoundParts, Span } from "../../../records/round-parts.js";
import type { RunRecord, TrialRecord } from "../../../records/run/record.js";
import { capitalised } from "../../../shared/capital.js";
import { isSure } from "../../../shared/statistics/interval.js";
import { timeRatio } from "../../../shared/statistics/times.js";
import { geometricMean, mean, sum } from "../../../shared/statistics/sum.js";
import { formatCount, NS_PER_MS, trimmed } from "../../../shared/units.js";
import { formatValue, plural } from "../../format.js";
import type { Ratio } from "../../ratio-words.js";
import {
  BACKEND_LOOKS,
  BACKENDS,
  raceChart,
  speedupCell,
  speedupRangeText,
} from "../../speedups.js";
import { tableOf, type ColumnDefinition, type Table } from "../../table.js";
import { nounOf, PART_NAMES, PARTS, wholeTimes } from "./parts.js";

/** A run whose rounds were timed by part. */
export interface TimedRound {
  readonly parts: RoundParts;
  readonly nodes: number;
  readonly workers: number;
  /** The speed-up of the whole round. Absent if one backend ran, or if the backends disagree. */
  readonly speedup?: Ratio | undefined;
  /** The parts in which both backends call the same file of the user's. They have no speed-up. */
  readonly fileParts?: readonly Part[];
}

export interface AccountRow {
  readonly part: Part | "whole";
  readonly name: string;
  /** The time in the span of the parts, in the order of `RoundParts.backends`. */
  readonly ms: readonly number[];
  /** The share of the round on the first backend. The parts' whole percentages add up to 100. */
  readonly percent: number;
  readonly speedup: Ratio | undefined;
}

/** The five parts, then the whole round. */
export function accountOf({
  parts,
  speedup,
  fileParts,
}: Omit<TimedRound, "nodes" | "workers">): AccountRow[] {
  const times = parts.backends.map(({ byTrial }) => partMeans(byTrial));
  const percents = wholePercents(times[0]!);
  const rows = PARTS.map((part, index) => ({
    part,
    name: PART_NAMES[part],
    ms: times.map((ms) => ms[index]!),
    percent: percents[index]!,
    speedup:
      speedup && !fileParts?.includes(part)
        ? speedupIn(parts, (byTrial) => byTrial[part])
        : undefined,
  }));
  const ms = times.map((each) => sum(each));
  return [
    ...rows,
    { part: "whole", name: `the whole ${nounOf(parts)}`, ms, percent: 100, speedup },
  ];
}

/** TypeScript's time divided by WASM's, paired by seed. Undefined if either has no time. */
export function speedupIn(
  { backends }: RoundParts,
  timesOf: (byTrial: PartTimes) => readonly number[],
): Ratio | undefined {
  const [wasm, ts] = BACKENDS.map((name) => backends.find(({ backend }) => backend === name));
  return (
    wasm && ts && timeRatio({ ms: timesOf(ts.byTrial) }, { ms: timesOf(wasm.byTrial) }, "paired")
  );
}

/**
 * Speed-ups are geometric means, so times are too: dividing two of them then gives the speed-up beside them. The
 * geometric means of parts add up to slightly less than that of their sum, so they are scaled up to it.
 */
function partMeans(byTrial: PartTimes): number[] {
  const means = PARTS.map((part) => meanTime(byTrial[part]));
  const scale = meanTime(wholeTimes(byTrial)) / sum(means) || 0;
  return means.map((ms) => ms * scale);
}

/** The geometric mean, unless a coarse clock read 0 for a short part: a single 0 would make it 0. */
export function meanTime(ms: readonly number[]): number {
  return ms.includes(0) ? mean(ms) : geometricMean(ms);
}

/** Rounds shares by the largest remainder method, so that they add up to 100. */
function wholePercents(values: readonly number[]): number[] {
  const exact = values.map((value) => (100 * value) / sum(values) || 0);
  const byRemainder = [...exact.keys()].sort((a, b) => (exact[b]! % 1) - (exact[a]! % 1));
  const roundedUp = byRemainder.slice(0, Math.round(sum(exact, (percent) => percent % 1)));
  return exact.map((percent, index) => Math.floor(percent) + Number(roundedUp.includes(index)));
}

export function speedupSentence({ speedup, nodes, parts }: TimedRound): string {
  const work = parts.span === "trial" ? "a trial" : "a gossip round";
  return speedup !== undefined && isSure(speedup)
    ? `WASM runs ${work} of ${formatCount(nodes)} nodes ${speedupRangeText([speedup])} as fast as TypeScript.`
    : `The trials cannot tell whether WASM or TypeScript runs ${work} faster.`;
}

export const ONE_PROCESS_NOTE = "The round's intervals omit the variation between runs.";

/** "1,000,000 nodes on 2 worker threads". */
export function sizeText({ nodes, workers }: TimedRound): string {
  return `${formatCount(nodes)} nodes on ${plural(workers, "worker thread")}`;
}

/** @param alone the speed-ups of the kernels in their own benchmarks */
export function accountTable(round: TimedRound, alone?: ReadonlyMap<string, Ratio>): Table {
  const { backends } = round.parts;
  const timeColumns = backends.map(({ backend }, index): ColumnDefinition<AccountRow> => {
    const { label } = BACKEND_LOOKS[backend];
    return [label, ({ ms }) => formatValue(NS_PER_MS * ms[index]!, "nanoseconds"), "figure", label];
  });
  const trials = plural(backends[0]!.byTrial.model.length, "trial");
  const intervals = round.speedup === undefined ? "" : ", with 95 % intervals in brackets";
  const noun = nounOf(round.parts);
  const caption = `Time of a ${noun} by part, for ${sizeText(round)}: geometric means over ${trials}${intervals}`;
  return tableOf(caption, accountOf(round), [
    ["Part", ({ name }) => capitalised(name), "text", `Time of a ${noun}`],
    timeColumns[0]!,
    ["Share", ({ percent }) => `${percent}\u00a0%`, "figure", "Share"],
    ...timeColumns.slice(1),
    round.speedup !== undefined && [
      `Speed-up in the ${noun}`,
      ({ part, speedup }) =>
        round.fileParts?.some((each) => each === part) ? "same file" : speedupCell(speedup),
      "deciding",
      alone === undefined ? "Speed-up" : "In the round",
    ],
    alone !== undefined && [
      "Speed-up alone",
      ({ part }) => speedupCell(alone.get(part)),
      "figure",
      "Alone",
    ],
  ]);
}

/** The time of a row on each backend, in nanoseconds. Both must have run. */
function backendTimes({ parts }: TimedRound, { ms }: AccountRow) {
  const [wasm, ts] = BACKENDS.map(
    (name) => NS_PER_MS * ms[parts.backends.findIndex(({ backend }) => backend === name)]!,
  ) as [number, number];
  return { wasm, ts };
}

/** The time of a round on both backends, and the nodes per second. */
export function timesSentence(round: TimedRound): string {
  const { wasm, ts } = backendTimes(round, accountOf(round).at(-1)!);
  const millions = trimmed((1000 * round.nodes) / wasm);
  const rate = round.parts.span === "trial" ? "" : ` (${millions} million nodes per second)`;
  return `A ${nounOf(round.parts)} takes ${formatValue(wasm, "nanoseconds")} on WASM${rate} and ${formatValue(ts, "nanoseconds")} on TypeScript.`;
}

/** The times of the five parts on both backends. */
export function accountChart(round: TimedRound, isInLockstep: boolean) {
  const parts = accountOf(round).filter(({ part }) => part !== "whole");
  const work = parts.map((row) => ({
    name: `${row.name}, ${row.percent}\u00a0%`,
    ns: backendTimes(round, row),
    speedup: row.speedup,
  }));
  const { backends } = round.parts;
  const pairs = plural(backends[0]!.byTrial.model.length, "pair");
  const turns = isInLockstep ? ", interleaved round by round" : "";
  const summary = `${sizeText(round)}; ${pairs} of trials${turns}. Shares are of ${BACKEND_LOOKS[backends[0]!.backend].label}'s time. A range beside a speed-up is its 95\u00a0% interval.`;
  const texts = {
    id: "kernel-speedups",
    title: `Time of each part of a ${nounOf(round.parts)}`,
    summary,
  };
  return raceChart(work, texts, "Part");
}

/** Says which rounds were timed: "Rounds 21 to 31 of 55 are timed, under a steady load." Empty for periodic traffic. */
export function spanSentence(
  { scenario }: RunRecord,
  trials: readonly TrialRecord[],
  span: Span = "mean round",
): string {
  const rounds = plural(Math.round(mean(trials, (trial) => trial.rounds)), "round");
  const { updates } = scenario.parameters;
  if (span === "trial") return `The load is a burst, so the whole trial of ${rounds} is timed.`;
  if (span === "mean round")
    return typeof updates === "number"
      ? `That is the mean of ${rounds} that spread ${plural(updates, "update")}.`
      : "";
  const spans = trials.flatMap(({ loaded }) => loaded ?? []);
  const first = Math.round(mean(spans, ({ from }) => Math.ceil(from))) + 1;
  return `Only the loaded rounds are timed: ${formatCount(first)} to ${formatCount(Math.floor(spans[0]!.until))} of ${rounds}.`;
}

/** Names the five parts of a gossip round, and reads their times from the record of a run. */
import type { Part, PartTimes, RoundParts, Span } from "../../../records/round-parts.js";
import type { RunRecord, TrialRecord } from "../../../records/run/record.js";
import { inRounds } from "../../../shared/loaded.js";
import type { Times } from "../../../shared/statistics/times.js";
import { mean, sum } from "../../../shared/statistics/sum.js";
import { KERNEL_NAMES } from "../../speedups.js";

/** For use in a sentence, in the order of every table and chart. */
export const PART_NAMES: Readonly<Record<Part, string>> = {
  ...KERNEL_NAMES,
  merkleUpdate: "Merkle updating",
  model: "model and messages",
};
export const PARTS = Object.keys(PART_NAMES) as Part[];

/** The part that a user's file takes over, by the parameter that names the file. */
const PART_OF_FILE: Readonly<Record<string, Part>> = { filter: "dedup", sampling: "sampling" };

export function filePartsOf({ scenario }: RunRecord): Part[] {
  return Object.keys(scenario.files ?? {}).flatMap((name) => PART_OF_FILE[name] ?? []);
}

/** The time of the whole round, at each index. */
export function wholeTimes(times: PartTimes): number[] {
  return times.model.map((_, index) => sum(PARTS, (part) => times[part][index] ?? 0));
}

/**
 * What the times of these runs cover. A stream is timed over its loaded rounds, and periodic traffic over all. A burst has
 * no typical round, so its whole trial is timed. So are runs that would otherwise be timed in different ways.
 */
export function spanOf(records: readonly Pick<RunRecord, "arms">[]): Span {
  const spans = records.map(({ arms }): Span => {
    const trials = arms.flatMap((arm) => arm.trials);
    if (trials.every(({ loaded }) => loaded === undefined)) return "mean round";
    // By chance, the first update of a few trials may be late. These are left out.
    const timed = trials.filter(({ loaded }) => loaded?.roundMs !== undefined);
    return 2 * timed.length > trials.length ? "loaded round" : "trial";
  });
  return spans.every((span) => span === spans[0]) ? spans[0]! : "trial";
}

/** For a sentence: "a round", "a trial". */
export const nounOf = ({ span }: Pick<RoundParts, "span">): string =>
  span === "trial" ? "trial" : "round";

/** Undefined unless a backend has trials, all with the times of their kernels. */
export function roundPartsOf(
  { arms, scenario }: RunRecord,
  span = spanOf([{ arms }]),
): RoundParts | undefined {
  const variants = arms.filter(({ trials }) => trials.length > 0);
  const isTimed = variants.every(({ trials }) => trials.every(({ kernelMs }) => kernelMs));
  // An interrupted run may have a seed on only one backend.
  const isPaired = ({ seed }: TrialRecord): boolean =>
    variants.every(({ trials }) => trials.some((other) => other.seed === seed));
  const paired = variants.map(({ trials }) =>
    trials.filter((trial) => isPaired(trial) && timeOf(trial, "whole", span) !== null),
  );
  const [firstTrials = []] = paired;
  if (!isTimed || firstTrials.length === 0) return undefined;
  const backends = paired.map((trials, index) => ({
    backend: variants[index]!.backend,
    byTrial: eachPart((part) => trials.map((trial) => timeOf(trial, part, span)!)),
    byRound: eachPart((part) => meansOf(trials.map((trial) => trial.partMsByRound?.[part] ?? []))),
  }));
  const { kind, tickMs, periodTicks } = scenario.clock;
  const roundLength = kind === "round" ? 1 : tickMs * periodTicks;
  const progress = (valuesOf: (series: TrialRecord["series"]) => readonly number[]): number[] =>
    meansOf(firstTrials.map((trial) => afterEachRound(trial, valuesOf(trial.series), roundLength)));
  return {
    span,
    backends,
    progress: {
      coverage: progress(({ coverage }) => coverage),
      delivered: progress(({ measures }) =>
        (measures?.["missingShare"] ?? []).map((missing) => 1 - (missing ?? 1)),
      ),
    },
  };
}

function eachPart(timesOf: (part: Part) => number[]): PartTimes {
  return Object.fromEntries(PARTS.map((part) => [part, timesOf(part)])) as PartTimes;
}

/** A part of a round, or all of it. */
export type Piece = Part | "whole";

/** The time of a piece in a trial, in ms. Null if the trial lacks it. */
function timeOf(trial: TrialRecord, piece: Piece, span: Span): number | null {
  const { elapsedMs, kernelMs, partMsByRound, loaded, rounds } = trial;
  if (span === "loaded round") {
    if (loaded?.roundMs === undefined) return null;
    if (piece === "whole") return loaded.roundMs;
    return partMsByRound ? mean(inRounds(partMsByRound[piece], loaded)) : null;
  }
  const totals = {
    whole: elapsedMs,
    ...(kernelMs && { ...kernelMs, model: Math.max(0, elapsedMs - sum(Object.values(kernelMs))) }),
  };
  // `rounds` leaves out idle rounds at the end of a trial, but they were timed.
  const length = span === "trial" ? 1 : Math.max(1, rounds, partMsByRound?.model.length ?? 0);
  return totals[piece] === undefined ? null : totals[piece] / length;
}

/** @param backend an index of the record's `arms` */
export function timesOf(
  { arms, comparison }: RunRecord,
  piece: Piece,
  span: Span,
  backend = 0,
): Times {
  return { ...comparison, ms: arms[backend]!.trials.map((trial) => timeOf(trial, piece, span)) };
}

/** The values of a series at the end of each timed round. `roundLength` is in the unit of the series' times. */
function afterEachRound(trial: TrialRecord, values: readonly number[], roundLength: number) {
  if (values.length === 0) return [];
  const { time } = trial.series;
  let point = 0;
  return (trial.partMsByRound?.model ?? []).map((_, index) => {
    while (point + 1 < values.length && time[point + 1]! <= (index + 1) * roundLength) point++;
    return values[point]!;
  });
}

/** The mean at each index, over the lists that reach it. */
function meansOf(lists: readonly (readonly number[])[]): number[] {
  const length = lists.reduce((longest, list) => Math.max(longest, list.length), 0);
  return Array.from({ length }, (_, index) => mean(lists.flatMap((list) => list[index] ?? [])));
}

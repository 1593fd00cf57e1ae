/** The headline of timed benchmarks: the latest slowdown that remains, the change since the first level, and unconfirmed steps. */
import { capitalised } from "../../../shared/capital.js";
import { POINTS_MIN } from "../../../shared/statistics/change-points.js";
import { median } from "../../../shared/statistics/quantile.js";
import { sum } from "../../../shared/statistics/sum.js";
import type { PageContent } from "../../content.js";
import { FACTS_MAX, type Fact } from "../../facts.js";
import { formatValue, plural } from "../../format.js";
import { changeText } from "../timing/rows.js";
import {
  causesText,
  newestFirst,
  remainingIncreases,
  sinceFirst,
  sinceText,
  worstFirst,
  type Step,
} from "./causes.js";
import { isRecent } from "./commit-order.js";
import { briefCommit } from "./gap.js";
import { gapOfBreak, type TrendBreak, type TrendStep } from "./levels.js";
import type { NamedSeries, TrendSeries } from "./trend.js";

/** The headline (`answer`), the key figures below it (`facts`), and the notes. */
export type Summary = Pick<PageContent, "answer" | "facts" | "notes">;

/** A step change with its benchmark. It lies between the commits `change.lastGood` and `change.firstBad`. */
export interface Change<Kind extends TrendStep = TrendBreak> extends NamedSeries {
  readonly change: Kind;
}

/** The step changes, newest first. */
export function changesOf(timedBenchmarks: readonly NamedSeries[]): readonly Change[] {
  return newestFirst(
    timedBenchmarks.flatMap((each) => each.series.breaks.map((change) => ({ ...each, change }))),
    ({ series, change }) => [change.size, series.points[change.index]!],
  );
}

/** A benchmark whose noise hides changes of this size gets a note. */
const NOISY_FLOOR = Math.log(1.1);

/** The time itself at a value of the series, or "" if it is unknown. */
export function timeAt({ scale }: TrendSeries, value: number): string {
  return scale === undefined ? "" : formatValue(scale.atZero * Math.exp(value), scale.format);
}

/** Points without an interval have no reference either. Their zero is the first run, with all its noise. */
function hasReference({ points }: TrendSeries): boolean {
  return points[0]!.low < points[0]!.high;
}

/** Whether a benchmark is shown against the reference, as one without a change is. The others are shown against their first level. */
export function isAgainstReference(series: TrendSeries): boolean {
  return series.change === 0 && hasReference(series);
}

/** The value that the benchmark's row and chart show as 0 %. */
export function zeroOf(series: TrendSeries): number {
  return isAgainstReference(series) ? 0 : (series.levels[0]?.from ?? 0);
}

/** A benchmark's one figure. */
export function presentChangeText(series: TrendSeries): string {
  return changeText(series.change || series.current - zeroOf(series));
}

/** What a series measures. Another tool's history may have plain values, of which less is better. */
export function quantityOf({ scale }: TrendSeries): "time" | "memory" | "value" {
  if (scale?.format === "number") return "value";
  return scale?.format === "bytes" ? "memory" : "time";
}

/** @param size ln(new time / old time) */
function claimOf({ name, series }: NamedSeries, size: number): string {
  const amount = formatValue(Math.abs(Math.expm1(size)), "percent");
  const what = quantityOf(series);
  if (what === "value") return `${name} is ${amount} ${size > 0 ? "worse" : "better"}`;
  return `${name} takes ${amount} ${size > 0 ? "more" : "less"} ${what}`;
}

/** What the step changes leave unexplained is creep. */
function causesOf({ breaks: all, change, floor }: TrendSeries): string {
  const breaks = all.filter(({ only }) => only === undefined);
  const steps = breaks.map((step): Step => ({
    size: step.size,
    text: changeText(step.size),
    cause: step.lastGood === step.firstBad ? "without any code change" : gapOfBreak(step),
  }));
  const creep = change - sum(breaks, ({ size }) => size);
  if (Math.abs(creep) >= floor)
    steps.push({ size: creep, text: changeText(creep), cause: "by slow creep" });
  return causesText(steps, change);
}

/** The benchmarks that differ from their first level. */
function changedSeries(all: readonly NamedSeries[]): NamedSeries[] {
  const changed = all.filter(({ series }) => series.change !== 0);
  return worstFirst(changed, ({ series }) => series.change);
}

function unconfirmedSeries(all: readonly NamedSeries[]): NamedSeries[] {
  const found = all.filter(({ series }) => series.unconfirmedStep);
  return worstFirst(found, ({ series }) => series.unconfirmed);
}

const stillMeasured = (all: readonly NamedSeries[]): NamedSeries[] =>
  all.filter(({ series }) => !series.hasEnded);

/** "on AMD EPYC 7763, but not on Intel Xeon", after a space. Empty for a step of all machines. */
export function machineText({ only }: TrendStep): string {
  return only === undefined ? "" : ` on ${only.on}, but not on ${only.notOn}`;
}

/** Whether only one machine showed a step, and it no longer measures the benchmark. */
export function isOfRetiredMachine({ series, change: { only } }: Change): boolean {
  return !!only && !series.points.some((point) => point.machine === only.on && isRecent(point));
}

/** Fewer benchmarks may well move together by chance. */
const TOGETHER_MIN = 3;

/** The groups of steps that most of `count` benchmarks took at one commit, each within a factor of two of the median. */
function sharedSteps<T extends Change<TrendStep>>(steps: readonly T[], count: number): T[][] {
  return [...Map.groupBy(steps, ({ change }) => change.firstBad).values()]
    .map((group) => {
      const typical = median(group.map(({ change }) => change.size));
      return group.filter(({ change: { size } }) => size / typical > 1 / 2 && size / typical < 2);
    })
    .filter(({ length }) => length >= TOGETHER_MIN && length > count / 2);
}

/** The shared steps of unpaired times, newest first. Another machine may have caused them. */
function machineMoves(present: readonly NamedSeries[]): Change[][] {
  const unpaired = present.filter(({ series }) => !hasReference(series));
  return sharedSteps(changesOf(unpaired), present.length);
}

/** The slowdowns that remain, newest first. Neither an unconfirmed gain nor a faster machine takes one back. */
export function slowdownsOf(all: readonly NamedSeries[]): Change[] {
  const present = stillMeasured(all);
  const ofMachine = new Set(
    machineMoves(present).flatMap((group) => group.map(({ change }) => change)),
  );
  const remaining = new Set(
    present
      .flatMap(({ series }) => [...Map.groupBy(series.breaks, ({ only }) => only?.on).values()])
      .flatMap((steps) => [steps, steps.filter((step) => !ofMachine.has(step))])
      .flatMap(remainingIncreases),
  );
  return changesOf(all).filter((step) => remaining.has(step.change) && !isOfRetiredMachine(step));
}

function whereText({ series, change }: Change<TrendStep>): string {
  const machines = change.only === undefined ? "" : `,${machineText(change)}`;
  return sinceText(gapOfBreak(change), series.points[change.index]!) + machines;
}

export function slowdownSentence(step: Change): string {
  return `${claimOf(step, step.change.size)} ${whereText(step)}.`;
}

function slowdownFact(step: Change): Fact {
  const { name, series, change } = step;
  const level = series.levels.find(({ first }) => first === change.index);
  const times =
    level && series.scale && !change.only
      ? `${timeAt(series, level.from - change.size)} → ${timeAt(series, level.from)}; `
      : "";
  const value = Math.expm1(change.size);
  return { name, unit: "change", value, verdict: "worse", note: times + whereText(step) };
}

function sinceFirstSentence(named: NamedSeries): string {
  const { change, firstCommit } = named.series;
  return change === 0
    ? `${named.name} is about where it was at ${briefCommit(firstCommit)}.`
    : sinceFirst(claimOf(named, change), firstCommit, causesOf(named.series));
}

/** In the order of the headline. The others follow by their largest step. */
export function inHeadlineOrder(all: readonly NamedSeries[]): NamedSeries[] {
  const largestStep = ({ series }: NamedSeries): number =>
    Math.max(0, ...series.breaks.map(({ size }) => Math.abs(size)));
  const present = stillMeasured(all);
  const byStep = (some: readonly NamedSeries[]): NamedSeries[] => worstFirst(some, largestStep);
  const lists = [changedSeries(present), unconfirmedSeries(present), byStep(present), byStep(all)];
  const slower = slowdownsOf(all).map(({ series }) => all.find((each) => each.series === series)!);
  return [...new Set([...slower, ...lists.flat()])];
}

/**
 * The headline names the latest slowdown that remains, or else the worst change since the first level, and then an
 * unconfirmed step that is a slowdown or may take that change back. Without a confirmed change, it names any unconfirmed one.
 */
export function timeSummary(all: readonly NamedSeries[]): Summary {
  if (all.length === 0)
    return { answer: "Nothing has been measured against a reference yet.", notes: [] };
  const present = stillMeasured(all);
  const changed = changedSeries(present);
  const unconfirmed = unconfirmedOf(present).slice(0, FACTS_MAX);
  // A benchmark is "judged" if it has enough points to rule out a change, or has shown one.
  const judged = present.filter(
    ({ series }) => series.points.length >= POINTS_MIN || series.breaks.length > 0,
  );
  const hints = caveatsOf(present, judged);
  if (unconfirmed.length > 0)
    hints.push(
      "Measure more commits to confirm a change, or compare two commits with hearsay gate.",
    );
  const slowdowns = slowdownsOf(all);
  const [latest] = slowdowns;
  const [worst] = changed;
  const lead = latest ?? worst;
  const urgent = unconfirmed.find(
    ({ size, series }) => !lead || size > 0 || series === lead.series,
  );
  const notes = [...unconfirmed.filter((one) => one !== urgent).map(({ text }) => text), ...hints];
  const withUrgent = (answer: string): string => (urgent ? `${answer} ${urgent.text}` : answer);
  if (latest !== undefined) {
    const others = changed.filter(({ series }) => slowdowns.every((one) => one.series !== series));
    // A benchmark whose only change is this step has nothing more to report.
    const { breaks, change, floor } = latest.series;
    const isAll = breaks.length === 1 && Math.abs(change - latest.change.size) < floor;
    const overall = [
      ...(isAll ? [] : [latest]),
      ...(worst && worst.series !== latest.series ? [worst] : []),
    ];
    return {
      answer: withUrgent(slowdownSentence(latest)),
      facts: [...slowdowns.map(slowdownFact), ...others.map(changeFact)].slice(0, FACTS_MAX),
      notes:
        overall.length === 0
          ? notes
          : [`Overall, ${overall.map(sinceFirstSentence).join(" ")}`, ...notes],
    };
  }
  if (worst !== undefined) {
    return {
      answer: withUrgent(sinceFirstSentence(worst)),
      facts: changed.map(changeFact).slice(0, FACTS_MAX),
      notes,
    };
  }
  const judgedFact: Fact = {
    name: "Benchmarks with enough points",
    unit: "count",
    value: judged.length,
    total: present.length,
  };
  return {
    answer: urgent?.text ?? noChangeSentence(judged, present.length),
    facts: [judgedFact],
    notes,
  };
}

function caveatsOf(present: readonly NamedSeries[], judged: readonly NamedSeries[]): string[] {
  const hints = machineMoves(present)
    .slice(0, 1)
    .map(
      (group) =>
        `${capitalised(togetherText(group, present.length))}, so the machine may have changed.`,
    );
  if (judged.length < present.length)
    hints.push(`A benchmark needs at least ${POINTS_MIN} points to rule out a change.`);
  const [noisiest] = worstFirst(judged, ({ series }) => series.floor);
  if (noisiest !== undefined && noisiest.series.floor > NOISY_FLOOR) {
    const floor = formatValue(Math.expm1(noisiest.series.floor), "percent");
    hints.push(`In ${noisiest.name}, changes below ${floor} cannot be found.`);
  }
  return hints;
}

function changeFact({ name, series }: NamedSeries): Fact {
  const { change, current, scale } = series;
  const times = `${timeAt(series, current - change)} → ${timeAt(series, current)}; `;
  return {
    name,
    unit: "change",
    value: Math.expm1(change),
    verdict: change > 0 ? "worse" : "better",
    note: (scale === undefined ? "" : times) + causesOf(series),
  };
}

/** A sentence on each unconfirmed step, the worst first. Steps that most benchmarks share get one, without a `series`. */
function unconfirmedOf(
  present: readonly NamedSeries[],
): { text: string; size: number; series?: TrendSeries }[] {
  const steps = unconfirmedSeries(present).map((each) => ({
    ...each,
    change: each.series.unconfirmedStep!,
  }));
  const [shared = []] = sharedSteps(steps, present.length);
  return steps.flatMap((step) => {
    const { size } = step.change;
    if (step === shared[0])
      return { size, text: `Unconfirmed: ${togetherText(shared, present.length)}.` };
    return shared.includes(step)
      ? []
      : { size, series: step.series, text: unconfirmedSentence(step) };
  });
}

function unconfirmedSentence(step: Change<TrendStep>): string {
  const { change, unconfirmed, firstCommit } = step.series;
  const overall = `, which is ${changeText(change + unconfirmed)} against ${briefCommit(firstCommit)}`;
  return `Unconfirmed: ${claimOf(step, unconfirmed)} ${whereText(step)}${change === 0 ? "" : overall}.`;
}

/** "all 6 benchmarks moved together, by −51 % to −49 %, since 5ca42ed (2026-03-14)". */
function togetherText(steps: readonly Change<TrendStep>[], count: number): string {
  const sizes = steps.map(({ change }) => change.size);
  const range = [...new Set([Math.min(...sizes), Math.max(...sizes)].map(changeText))].join(" to ");
  const some = steps.length === count ? "all" : `${steps.length} of`;
  return `${some} ${count} benchmarks moved together, by ${range}, ${whereText(steps[0]!)}`;
}

function noChangeSentence(judged: readonly NamedSeries[], count: number): string {
  if (judged.length === 0) return "There are too few points to detect a change.";
  let scope = `${judged.length} benchmarks`;
  if (judged.length < count) scope = `${judged.length} of ${count} benchmarks`;
  else if (count === 1) scope = judged[0]!.name;
  const stepCount = sum(judged, ({ series }) => series.breaks.length);
  return stepCount === 0
    ? `No change in time was found in ${scope}.`
    : `No change in time remains in ${scope}, after ${plural(stepCount, "step change")}.`;
}

/**
 * Joins a benchmark's points against several references into series. A reference is "linked" to an earlier one if it
 * was measured against it. If R2 takes 1.1 times as long as R1, a commit that takes 1.2 times as long as R2 appears in
 * the series as 1.32. A reference without a link starts a new series.
 *
 * All later points inherit the error of a link. So a link is the fitted level at its commit, and is 0 unless it differs
 * from 0 by more than chance, alone or together with the other small links.
 */
import { criticalT, fitLevels, type Estimate } from "../../../shared/statistics/change-points.js";
import { sum } from "../../../shared/statistics/sum.js";
import { inOrder, type OrderOf } from "./commit-order.js";
import {
  estimateAt,
  levelsOf,
  type SeriesLevels,
  type TrendBreak,
  type TrendPoint,
} from "./levels.js";
import { machineShift, machineSteps } from "./machines.js";

/** The points that were measured against one reference, with values relative to it. */
export interface Stretch {
  readonly reference: string;
  /** Whether the reference is on the branch and comes before the points, so that it is their first level. */
  readonly isFirstLevel: boolean;
  /** In commit order. */
  readonly points: readonly TrendPoint[];
}

/** The chance that noise in the links of a series is taken for a change. */
const FALSE_LINK_CHANCE = 0.01;

/**
 * @param stretches in the order of their references
 * @returns the stretches of each series
 */
export function linkedGroups(stretches: readonly Stretch[]): Stretch[][] {
  const groups: Stretch[][] = [];
  for (const stretch of stretches) {
    const group = groups.findLast((each) => parentIn(each, stretch) >= 0);
    if (group === undefined) groups.push([stretch]);
    else group.push(stretch);
  }
  return groups;
}

/** The position of the first stretch that has measured this one's reference, or -1. */
function parentIn(group: readonly Stretch[], { reference }: Stretch): number {
  return group.findIndex(({ points }) => points.some(({ commit }) => commit === reference));
}

/**
 * The points of linked stretches relative to the first reference, and their levels.
 * @param isKept drops the points of other branches. They go last, because they may link the others.
 */
export function joined(
  group: readonly Stretch[],
  threshold: number,
  orderOf: OrderOf,
  isKept: (point: TrendPoint) => boolean,
): (SeriesLevels & { readonly points: readonly TrendPoint[] }) | undefined {
  const firstLevelOf = (one: Stretch) => (one.isFirstLevel ? one.reference : undefined);
  // The steps of single machines are taken out first. A new reference has them on both sides, which looks like a revert.
  const ownSteps: { step: TrendBreak; key: string }[] = [];
  const common = group.map((stretch) => {
    const kept = stretch.points.filter(isKept);
    const steps = machineSteps(kept, threshold, firstLevelOf(stretch));
    ownSteps.push(...steps.map((step) => ({ step, key: kept[step.index]!.key })));
    const shifts = new Map(kept.map((point, at) => [point, machineShift(steps, point, at)]));
    const points = stretch.points.map((point) => shifted(point, -(shifts.get(point) ?? 0)));
    return { ...stretch, points };
  });
  const offsets = offsetsOf(common);
  const all = common.flatMap(({ points }, at) => points.map((one) => shifted(one, offsets[at]!)));
  const points = inOrder(
    all.filter(isKept).sort((a, b) => a.createdAt.localeCompare(b.createdAt)),
    orderOf,
  );
  if (points.length === 0) return undefined;
  const levels = levelsOf(points, threshold, firstLevelOf(group[0]!));
  const steps = ownSteps.map(({ step, key }) => ({
    ...step,
    index: points.findIndex((point) => point.key === key),
  }));
  return {
    ...levels,
    points: points.map((point, at) => shifted(point, machineShift(steps, point, at))),
    breaks: [...levels.breaks, ...steps].sort((a, b) => a.index - b.index),
  };
}

function shifted(point: TrendPoint, by: number): TrendPoint {
  if (by === 0) return point;
  return { ...point, value: point.value + by, low: point.low + by, high: point.high + by };
}

/** For each stretch, ln(time of its reference / time of the first reference). */
function offsetsOf(group: readonly Stretch[]): number[] {
  if (group.length === 1) return [0];
  // One stretch may be too short to show the noise.
  const { noise, freedom } = fitLevels(group.flatMap(({ points }) => points.map(estimateAt)));
  const parents = group.slice(1).map((stretch) => parentIn(group, stretch));
  const links = parents.map((parent, at) => linkOf(group[parent]!, group[at + 1]!, noise));
  const isBeyondChance = ({ value, error }: Estimate, tests: number): boolean =>
    Math.abs(value) > error * criticalT(FALSE_LINK_CHANCE / tests, freedom);
  const small = links.filter((link) => !isBeyondChance(link, links.length));
  const together = {
    value: sum(small, ({ value }) => value),
    error: Math.hypot(...small.map(({ error }) => error)),
  };
  const isCreep = isBeyondChance(together, 1);
  const offsets = [0];
  for (const [at, link] of links.entries()) {
    // A flat level lags behind creep, and the reference's own point does not.
    const ifSmall = isCreep ? link.own : 0;
    offsets.push(offsets[parents[at]!]! + (small.includes(link) ? ifSmall : link.value));
  }
  return offsets;
}

interface Link extends Estimate {
  /** The point of the reference itself. */
  readonly own: number;
}

/** The level of a stretch at the next reference, or the last point of that commit if it is in no level. */
function linkOf({ points }: Stretch, { reference }: Stretch, noise: number): Link {
  const at = points.findLastIndex(({ commit }) => commit === reference);
  const estimates = points.map(estimateAt);
  const { value: own, error } = estimates[at]!;
  const level = fitLevels(estimates).levels.find(({ first, last }) => first <= at && at <= last);
  if (level === undefined) return { own, value: own, error: Math.max(noise, error) };
  const { first, last, from, to } = level;
  return {
    own,
    value: from.value + ((to.value - from.value) * (at - first)) / (last - first),
    error: Math.max(to.error, noise / Math.sqrt(last - first + 1)),
  };
}

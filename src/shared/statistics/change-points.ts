/**
 * Cuts a series of measurements into levels, each flat or with a steady slope, by weighted least squares with a penalty
 * for each cut and each slope (partition.ts).
 *
 * A point's variance is that of its own interval plus a variance between runs, which no single interval shows.
 */
import { studentTCdf, studentTQuantile } from "./distributions.js";
import { bestPartition, LineSums } from "./partition.js";
import { median } from "./quantile.js";
import { sum } from "./sum.js";

/** A value and its standard error. */
export interface Estimate {
  readonly value: number;
  readonly error: number;
}

interface Level {
  /** The indices of its first and last point. Outliers between two levels belong to neither. */
  readonly first: number;
  readonly last: number;
  /** The fitted values at these points. They are equal unless the level slopes. */
  readonly from: Estimate;
  readonly to: Estimate;
}

export interface LevelFit {
  /** In order. Empty if no three points agree. */
  readonly levels: readonly Level[];
  /** The standard deviation of a typical point. */
  readonly noise: number;
  /** The degrees of freedom of the errors. */
  readonly freedom: number;
}

/** A level needs this many points. Fewer are outliers, or a change that is not confirmed yet. */
const LEVEL_POINTS_MIN = 3;
/** Fewer points cannot rule out a change. */
export const POINTS_MIN = 2 * LEVEL_POINTS_MIN;
/** The chance of a false cut in a series, shared among its points. */
const FALSE_CUT_CHANCE = 0.025;
/** The same for the first fit. It only serves to measure the noise, which a missed step would inflate. */
const FIRST_CUT_CHANCE = 0.4;
/** The degrees of freedom that a point's own interval adds: it comes from at least four rounds. */
const OWN_FREEDOM = 3;
/** The median of a squared standard normal variable. */
const MEDIAN_SQUARE = 0.455;
/** Keeps the weights finite if the intervals have no width. */
const ERROR_MIN = 1e-6;
/** The noise and the levels depend on each other. They seldom change after this many fits. */
const REFITS_MAX = 3;

interface Point extends Estimate {
  readonly index: number;
}

/** The points of one level. */
interface Segment {
  readonly points: readonly Point[];
  readonly slopes: boolean;
}

/** @param isFirstKnown whether the first point is a level by itself, as is the reference of relative values */
export function fitLevels(series: readonly Estimate[], isFirstKnown = false): LevelFit {
  const points = series.map(({ value, error }, index) => ({ value, error, index }));
  const typicalError = Math.max(median(points.map(({ error }) => error)), ERROR_MIN);
  // In reports/sample-trend, runs differ by about one more typical error. A short series may hide that.
  const leastBetween = (isEnough: (between: number) => boolean): number =>
    leastMultiple(typicalError, isEnough);
  // The first fit takes the noise from neighbouring points, which steps and outliers hardly affect.
  let between = leastBetween((each) => explainsNeighbours(points, each));
  let freedom = Infinity;
  let segments: readonly Segment[] = [];
  for (let refit = 0; refit <= REFITS_MAX; refit++) {
    const chance = refit === 0 ? FIRST_CUT_CHANCE : FALSE_CUT_CHANCE;
    const penalty = criticalT(chance / points.length, freedom) ** 2;
    const before = shapeOf(segments);
    segments = segmentsWithoutOutliers(points, between, penalty, isFirstKnown);
    if (shapeOf(segments) === before) break;
    const left = sum(segments, (each) => each.points.length - (each.slopes ? 2 : 1));
    const fitted = segments;
    between = leastBetween((each) => !(sum(fitted, (one) => lineOf(one, each).cost) > left));
    // The intervals add evidence only for the share of the variance that they explain.
    const explained = (2 * typicalError ** 2) / (typicalError ** 2 + between ** 2);
    freedom = Math.max(1, left) + OWN_FREEDOM * points.length * explained ** 2;
  }
  const levels = segments.map((segment) => lineOf(segment, between).level);
  const critical = criticalT(FALSE_CUT_CHANCE / points.length, freedom);
  const spikes = spikesOf(points, segments);
  const moving = movingLevel(points, levels.at(-1), between, critical).filter(
    ({ first, to }) =>
      points.length - first >=
      pointsNeeded(to.value - levels.at(-1)!.to.value, spikes, points.length),
  );
  return { levels: [...levels, ...moving], noise: Math.hypot(typicalError, between), freedom };
}

/**
 * The first of `start`, 1.05 times that, and so on, that is enough. All later ones must be enough too. Points without an
 * interval need about 200 such steps, so it takes them in strides.
 */
function leastMultiple(start: number, isEnough: (value: number) => boolean): number {
  if (isEnough(start)) return start;
  let tooSmall = start;
  for (let stride = 64; stride >= 1;) {
    let value = tooSmall;
    for (let step = 0; step < stride; step++) value *= 1.05;
    if (isEnough(value)) stride >>= 1;
    else tooSmall = value;
  }
  return tooSmall * 1.05;
}

/** A point that has gone less of the way to the latest one is not where that change began. */
const MOVED_SHARE_MIN = 0.1;

/**
 * The latest points may all have left the last level on one side, and still not agree, as when each commit adds 10 %.
 * They then form a level at the median of the last three.
 * @returns that level, or nothing
 */
function movingLevel(
  points: readonly Point[],
  level: Level | undefined,
  between: number,
  critical: number,
): Level[] {
  if (level === undefined) return [];
  const errorOf = (point: Point): number => Math.hypot(point.error, between);
  const distance = points.at(-1)!.value - level.to.value;
  const hasLeft = (point: Point): boolean => {
    const chance = critical * Math.hypot(errorOf(point), level.to.error);
    const own = Math.sign(distance) * (point.value - level.to.value);
    return point.index > level.last && own > Math.max(chance, MOVED_SHARE_MIN * Math.abs(distance));
  };
  const first = points.findLastIndex((point) => !hasLeft(point)) + 1;
  if (points.length - first < LEVEL_POINTS_MIN) return [];
  const middle = points.slice(-3).sort((a, b) => a.value - b.value)[1]!;
  const value = { value: middle.value, error: errorOf(middle) };
  // Unless it is the median, the latest point stays outside, as a further change that is not confirmed.
  return [{ first, last: Math.max(middle.index, points.length - 2), from: value, to: value }];
}

/** The difference of two estimates, and its two-sided p-value. */
export function differenceOf(
  before: Estimate,
  after: Estimate,
  freedom: number,
): { readonly size: number; readonly p: number } {
  const size = after.value - before.value;
  const t = Math.abs(size) / Math.hypot(before.error, after.error);
  return { size, p: 2 * studentTCdf(-t, freedom) };
}

/** A t distribution with this many degrees of freedom is as good as normal. */
const FREEDOM_MAX = 1000;

/** The t that is exceeded, on either side, with this chance. */
export function criticalT(chance: number, freedom: number): number {
  return studentTQuantile(1 - chance / 2, Math.min(freedom, FREEDOM_MAX));
}

const weightOf = ({ error }: Estimate, between: number): number => 1 / (error ** 2 + between ** 2);

const shapeOf = (segments: readonly Segment[]): string =>
  segments.map(({ points, slopes }) => [points[0]!.index, points.length, slopes]).join();

/** Whether `between` explains how neighbours differ: half of them differ no more than the median of normal noise. */
function explainsNeighbours(points: readonly Point[], between: number): boolean {
  const pairs = points.length - 1;
  let larger = 0;
  for (let at = 0; at < pairs; at++) {
    const variance = 1 / weightOf(points[at + 1]!, between) + 1 / weightOf(points[at]!, between);
    if ((points[at + 1]!.value - points[at]!.value) ** 2 / variance > MEDIAN_SQUARE) larger++;
  }
  return pairs < 2 || larger <= pairs / 2;
}

/** Fits again without the segments that are too short, until none is left. */
function segmentsWithoutOutliers(
  all: readonly Point[],
  between: number,
  penalty: number,
  isFirstKnown: boolean,
): readonly Segment[] {
  for (let kept = all; ;) {
    const segments = bestSegments(kept, between, penalty);
    const values = segments.map(({ points }) => points[0]!.value);
    const short = segments.flatMap(({ points }, at) =>
      points.length >= LEVEL_POINTS_MIN || (isFirstKnown && at === 0) ? [] : [at],
    );
    if (short.length === 0) {
      const runs = runsOfSpikes(all, segments, isFirstKnown);
      if (runs.length === 0) return segments;
      kept = segments.flatMap((each) => (runs.includes(each) ? [] : each.points));
      continue;
    }
    // Spikes go first, because the short segments on their two sides may then join.
    const spikes = short.filter(
      (at) => (values[at]! - values[at - 1]!) * (values[at]! - values[at + 1]!) > 0,
    );
    const dropped = new Set(spikes.length > 0 ? spikes : short);
    kept = segments.flatMap(({ points }, at) => (dropped.has(at) ? [] : points));
  }
}

const middleOf = ({ points }: Segment): number => median(points.map(({ value }) => value));

/**
 * The points that belong to no segment, each with its distance from the segment around or before it. Those after the
 * last segment do not count, because they may begin a level.
 */
function spikesOf(all: readonly Point[], segments: readonly Segment[]): Point[] {
  const kept = new Set(segments.flatMap(({ points }) => points));
  const middles = segments.map(middleOf);
  const end = segments.at(-1)?.points.at(-1)!.index ?? 0;
  return all
    .filter((point) => !kept.has(point) && point.index < end)
    .map((point) => {
      const at = segments.findLastIndex(({ points }) => points[0]!.index < point.index);
      return { ...point, value: point.value - middles[Math.max(0, at)]! };
    });
}

/**
 * If a share s of a series is spikes of one height, k of them come in a row with a chance of s^k. So a level at that
 * height needs more points. The share is doubled, because the spikes that already form levels were not counted.
 */
function pointsNeeded(height: number, spikes: readonly Point[], count: number): number {
  const alike = spikes.filter(({ value }) => Math.abs(Math.log(Math.abs(value / height))) < 1);
  const share = Math.min(0.5, (2 * alike.length) / count);
  return Math.floor(Math.log(FALSE_CUT_CHANCE / count) / Math.log(share));
}

/** The shortest of the segments that may be spikes in a row. Without them, their neighbours may join. */
function runsOfSpikes(
  all: readonly Point[],
  segments: readonly Segment[],
  isFirstKnown: boolean,
): Segment[] {
  const spikes = spikesOf(all, segments);
  const middles = segments.map(middleOf);
  const runs = segments.filter(({ points }, at) => {
    const neighbour = middles[at - 1] ?? middles[at + 1];
    if (neighbour === undefined || (isFirstKnown && at === 0)) return false;
    const height = middles[at]! - neighbour;
    // Each point in between that is back at the neighbour's level cancels one of the segment's own.
    const against = spikes.filter(
      ({ index, value }) =>
        index > points[0]!.index && index < points.at(-1)!.index && value / height < -1 / 2,
    );
    return points.length - against.length < pointsNeeded(height, spikes, all.length);
  });
  const least = Math.min(...runs.map(({ points }) => points.length));
  return runs.filter(({ points }) => points.length === least);
}

function bestSegments(points: readonly Point[], between: number, penalty: number): Segment[] {
  const weights = points.map((point) => weightOf(point, between));
  return bestPartition(points, weights, penalty).map(({ start, end, slopes }) => ({
    points: points.slice(start, end),
    slopes,
  }));
}

/** A segment's line, and the weighted squares that it leaves. */
function lineOf({ points, slopes }: Segment, between: number): { level: Level; cost: number } {
  const sums = new LineSums();
  for (const point of points) sums.add(point, weightOf(point, between));
  const { weight, x, y, xx, xy, yy } = sums;
  const at = (index: number): Estimate => ({
    value: y + (slopes ? (xy / xx) * (index - x) : 0),
    error: Math.sqrt(1 / weight + (slopes ? (index - x) ** 2 / xx : 0)),
  });
  const first = points[0]!.index;
  const last = points.at(-1)!.index;
  const level = { first, last, from: at(first), to: at(last) };
  return { level, cost: yy - (slopes ? sums.slopeGain : 0) };
}

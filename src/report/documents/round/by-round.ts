/** Shows in which rounds of a trial the time goes: stacked by part on each backend, beside the replicas' progress. */
import type { RoundParts } from "../../../records/round-parts.js";
import { capitalised } from "../../../shared/capital.js";
import { isSure } from "../../../shared/statistics/interval.js";
import { median } from "../../../shared/statistics/quantile.js";
import { mean, sum } from "../../../shared/statistics/sum.js";
import { formatCount, formatDuration } from "../../../shared/units.js";
import { shareAxis, zeroAxis } from "../../chart-axes.js";
import { withTable } from "../../chart-table.js";
import { AXIS_MARGIN, type Axis, type ChartWithTable, type LineSeries } from "../../chart.js";
import { charts, type Block } from "../../content.js";
import { BACKEND_LOOKS, BACKENDS, FIRST_FREE_STYLE, speedupText } from "../../speedups.js";
import type { TimedRound } from "./account.js";
import { PART_NAMES, PARTS, wholeTimes } from "./parts.js";

/** Fewer rounds have no course to speak of. */
const ROUNDS_MIN = 3;
/** With more rounds, each point is the mean of several. */
const POINTS_MAX = 200;
/** The busiest rounds are the shortest stretch that takes at least this share of the time. */
const BUSIEST_SHARE = 0.75;

/** Indices of rounds, from `from` up to but not including `to`. */
interface Stretch {
  readonly from: number;
  readonly to: number;
}

/** The two charts side by side. Empty if the rounds were not timed. */
export function byRoundBlocks(round: TimedRound): Block[] {
  if (roundTimes(round.parts).length < ROUNDS_MIN) return [];
  return charts("two-to-one", [timeChart(round), progressChart(round.parts)]);
}

/** "Rounds 14 to 21 of 27 take 77 % of the time." */
function busiestSentence(times: readonly number[]): string {
  const { from, to } = busiest(times);
  const percent = Math.round((100 * sum(times.slice(from, to))) / sum(times));
  const [first, last, all] = [from + 1, to, times.length].map(formatCount);
  const which =
    first === last ? `Round ${last} of ${all} takes` : `Rounds ${first} to ${last} of ${all} take`;
  return `${which} ${percent}\u00a0% of the time.`;
}

/** The time of each round on the first backend. */
function roundTimes({ backends }: RoundParts): number[] {
  return wholeTimes(backends[0]!.byRound);
}

function busiest(times: readonly number[]): Stretch {
  const needed = BUSIEST_SHARE * sum(times);
  let best = { from: 0, to: times.length, ms: sum(times) };
  for (let from = 0, to = 1, ms = 0; to <= times.length; to++) {
    ms += times[to - 1]!;
    while (from + 1 < to && ms - times[from]! >= needed) ms -= times[from++]!;
    const saved = best.to - best.from - (to - from);
    if (ms >= needed && (saved > 0 || (saved === 0 && ms > best.ms))) best = { from, to, ms };
  }
  return best;
}

function timeChart(round: TimedRound): ChartWithTable {
  const { backends } = round.parts;
  const series = backends.flatMap(({ backend, byRound }) =>
    PARTS.map((part, index) => ({
      label: capitalised(PART_NAMES[part]),
      style: FIRST_FREE_STYLE + index,
      points: pointsOf(byRound[part]),
      panel: BACKEND_LOOKS[backend].label,
    })),
  );
  const totals = backends.flatMap(({ byRound }) => pointsOf(wholeTimes(byRound)));
  const model = {
    id: "time-by-round",
    title: "Time by round",
    summary: timeSummary(round),
    kind: "lines",
    areas: "stacked",
    x: roundAxis(round.parts),
    y: {
      ...zeroAxis("time of the round", "duration"),
      max: AXIS_MARGIN * Math.max(...totals.map(([, ms]) => ms)),
    },
    series,
  } as const;
  return withTable(model);
}

function timeSummary({ parts, speedup }: TimedRound): string {
  const times = roundTimes(parts);
  const slowest = times.reduce((most, ms) => Math.max(most, ms));
  const range = `On ${BACKEND_LOOKS[parts.backends[0]!.backend].label}, the median round takes ${formatDuration(median(times))} and the slowest ${formatDuration(slowest)}.${slowest > 0 ? ` ${busiestSentence(times)}` : ""}`;
  const { from, to } = busiest(times);
  if (speedup === undefined || !isSure(speedup) || to - from === times.length) return range;
  const [wasm = [], ts = []] = BACKENDS.map((name) =>
    wholeTimes(parts.backends.find(({ backend }) => backend === name)!.byRound),
  );
  const within = (ms: readonly number[]): number => sum(ms.slice(from, to));
  const inside = speedupText({ ratio: within(ts) / within(wasm) });
  const outside = speedupText({ ratio: (sum(ts) - within(ts)) / (sum(wasm) - within(wasm)) });
  return `${range} WASM is ${inside} as fast as TypeScript from round ${formatCount(from + 1)} to ${formatCount(to)}, and ${outside} in the others.`;
}

function progressChart(parts: RoundParts): ChartWithTable {
  const { coverage, delivered } = parts.progress;
  const { from, to } = busiest(roundTimes(parts));
  const series: LineSeries[] = [
    { label: "Updates delivered", style: FIRST_FREE_STYLE, points: pointsOf(delivered) },
    { label: "Nodes with all updates", style: FIRST_FREE_STYLE + 1, points: pointsOf(coverage) },
  ].filter(({ points }) => points.length > 0);
  const percent = Math.round(100 * ((delivered[to - 1] ?? 0) - (delivered[from - 1] ?? 0)));
  const stretch = `From round ${formatCount(from + 1)} to ${formatCount(to)}`;
  const gain = percent > 0 ? `${stretch}, ${percent} % of the updates reach their nodes. ` : "";
  return withTable({
    id: "progress-by-round",
    title: "Progress of the replicas",
    summary: `${gain}Both charts show means over the trials.`,
    kind: "lines",
    x: roundAxis(parts),
    y: shareAxis("share"),
    series,
  });
}

function roundAxis(parts: RoundParts): Axis {
  return {
    label: "round",
    format: "count",
    scale: "linear",
    min: 1,
    max: roundTimes(parts).length,
  };
}

/** A point for each round, or for each group of rounds at the last of them. */
function pointsOf(byRound: readonly number[]): [round: number, value: number][] {
  const stride = Math.ceil(byRound.length / POINTS_MAX) || 1;
  return Array.from({ length: Math.ceil(byRound.length / stride) }, (_, index) => {
    const group = byRound.slice(index * stride, (index + 1) * stride);
    return [index * stride + group.length, mean(group)];
  });
}

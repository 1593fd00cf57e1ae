/** Charts one benchmark's blocks (timed batches of calls) in order, with warm-ups shaded and V8 events marked. */
import type { MeasuredRound, TimingRow, WarmUp } from "../../../records/timing/record.js";
import { quantile } from "../../../shared/statistics/quantile.js";
import type { ChartWithTable, ScatterPoint, Shade } from "../../chart.js";
import { formatValue, plural } from "../../format.js";
import { formatOf, sideTime } from "./rows.js";
import { tableOf, type Table } from "../../table.js";
import { roundEnds } from "../../chart-axes.js";

/** The most warm-up blocks that are plotted. A longer warm-up is sampled evenly. */
const WARM_UP_BLOCKS = 24;
/** Space between rounds, in blocks. */
const GAP = 6;

const SIDES = ["base", "head"] as const;

interface PlacedBlock extends ScatterPoint {
  readonly side: (typeof SIDES)[number];
  /** What V8 did in this block, or had done before it. */
  readonly event?: keyof typeof EVENTS;
}

const EVENTS = {
  collected: {
    label: "full garbage collection",
    style: 4,
    words: "a full garbage collection ran during this block",
  },
  settled: {
    label: "compilation finished (observed in a probe process)",
    style: 2,
    words: "a probe process saw no compilation after this point",
  },
} as const;

export function timeLineChart(row: TimingRow): ChartWithTable {
  const blocks: PlacedBlock[] = [];
  const shades: Shade[] = [];
  let nextX = 0;
  row.rounds.forEach((round, index) => {
    const name = `round ${index + 1}${round.confirms ? " (confirmation)" : ""}`;
    const warmUp = SIDES.flatMap((side) => warmUpBlocks(row, round, side));
    const roundBlocks = [...warmUp, ...timedBlocks(round)].map(
      ({ ns, words, ...block }, place) => ({
        ...block,
        x: nextX + place,
        y: ns,
        words: [
          `${name}, ${words}`,
          `${block.side}: ${formatValue(ns, formatOf(row))}`,
          ...(block.event === undefined ? [] : [EVENTS[block.event].words]),
        ],
      }),
    );
    blocks.push(...roundBlocks);
    if (warmUp.length > 0) shades.push({ from: nextX - 0.5, to: nextX + warmUp.length - 0.5 });
    nextX += roundBlocks.length + GAP;
  });
  const [min, max] = scaleOf(row);
  const outOfRangeCount = blocks.filter(({ y }) => y > max || y < min).length;
  const outOfRangeClause =
    outOfRangeCount === 0
      ? ""
      : `; ${plural(outOfRangeCount, "block")} out of range, drawn at the edge`;
  const pointsOf = (isShown: (block: PlacedBlock) => boolean): ScatterPoint[] =>
    blocks
      .filter(isShown)
      .map(({ x, y, words }) => ({ x, y: Math.min(max, Math.max(min, y)), words }));
  const label = row.unit.replace("/call", " per call");
  return {
    model: {
      id: "row-blocks",
      title: "Every block in time order",
      summary: `${plural(row.rounds.length, "round")} of two fresh processes; warm-up is shaded${outOfRangeClause}`,
      kind: "scatter",
      isFine: true,
      x: { label: "block", format: "count", scale: "linear", min: 0, max: nextX },
      y: { label, format: "number", scale: "linear", min, max },
      series: [
        ...SIDES.map((side, style) => ({
          label: side,
          style,
          points: pointsOf((block) => block.side === side),
        })),
        ...Object.entries(EVENTS).flatMap(([event, { label: name, style }]) => {
          const points = pointsOf((block) => block.event === event);
          return points.length === 0 ? [] : [{ label: name, style, points, isLarge: true }];
        }),
      ],
      lines: [],
      shades,
    },
    table: mediansTable(row),
  };
}

/** A block before it has a position in the chart. */
interface MeasuredBlock extends Pick<PlacedBlock, "side" | "event"> {
  readonly ns: number;
  readonly words: string;
}

function warmUpBlocks(
  { evidence }: TimingRow,
  { warmUp }: MeasuredRound,
  side: PlacedBlock["side"],
): MeasuredBlock[] {
  const shown = sampleEvenly(warmUp[side]);
  // The number of blocks after which a probe process saw no more JIT compilation.
  const settledAt = evidence?.tiers[side]?.blocks ?? Infinity;
  const firstSettled = shown.find(({ block }) => block >= settledAt);
  return shown.map((each) => ({
    side,
    ns: each.ns,
    words: `warm-up block ${each.block + 1}`,
    ...(each === firstSettled ? { event: "settled" as const } : {}),
  }));
}

function timedBlocks({ quads, evidence }: MeasuredRound): MeasuredBlock[] {
  // `majorBlocks` lists the blocks with a full garbage collection, by their index among one side's blocks.
  const nextBlockIndex = { base: 0, head: 0 };
  return quads.flatMap(({ order, ns }, quad) =>
    ns.map((time, place) => {
      const side = order[place] === "A" ? "base" : "head";
      const blockIndex = nextBlockIndex[side]++;
      const isCollected = evidence?.collections[side].majorBlocks.includes(blockIndex) === true;
      return {
        side,
        ns: time,
        words: `quad ${quad + 1}`,
        ...(isCollected ? { event: "collected" as const } : {}),
      };
    }),
  );
}

function sampleEvenly({ ns }: WarmUp): { readonly ns: number; readonly block: number }[] {
  const stride = Math.max(1, ns.length / WARM_UP_BLOCKS);
  return Array.from({ length: Math.min(ns.length, WARM_UP_BLOCKS) }, (_, index) => {
    const block = Math.floor(index * stride);
    return { ns: ns[block]!, block };
  });
}

/** Axis bounds that cover the middle 96 % of the timed blocks, with a margin. Outliers are clamped to the edge. */
function scaleOf({ rounds }: TimingRow): readonly [min: number, max: number] {
  const times = rounds.flatMap(({ quads }) => quads.flatMap(({ ns }) => ns)).sort((a, b) => a - b);
  const low = quantile(times, 0.02);
  const high = quantile(times, 0.98);
  const spread = Math.max(quantile(times, 0.5) * 0.02, high - low);
  const [min, max] = roundEnds(low - spread / 2, high + spread);
  return [Math.max(0, min), max];
}

function mediansTable(row: TimingRow): Table {
  const medianOf = (round: MeasuredRound, side: PlacedBlock["side"]): string =>
    formatValue(sideTime({ ...row, rounds: [round] }, side), formatOf(row));
  return tableOf("Median block time by round", row.rounds, [
    ["Round", (_, index) => String(index + 1)],
    ["Warm-up blocks, base", ({ warmUp }) => String(warmUp.base.ns.length)],
    ["Warm-up blocks, head", ({ warmUp }) => String(warmUp.head.ns.length)],
    ["Base", (round) => medianOf(round, "base")],
    ["Head", (round) => medianOf(round, "head")],
  ]);
}

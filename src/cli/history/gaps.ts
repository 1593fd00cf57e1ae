/** Reads what lies in the gap of each step of a trend. Records do not store that, so old histories get it too. */
import { parentsBetween } from "../../gate/sides/commits/checkout.js";
import { gapBetween } from "../../report/documents/history/figures.js";
import type { GapContents } from "../../report/documents/history/gap.js";
import { searchesOf } from "../../report/documents/history/searches.js";
import type { Trend } from "../../report/documents/history/trend.js";
import type { TimingOf } from "../../report/documents/history/work.js";
import { isCommitHash } from "./subjects.js";

/** Adds its gap's contents to each step of a time, and to each point at which a figure changed. */
export async function withGaps(trend: Trend, timingOf: TimingOf): Promise<Trend> {
  const { series, figures } = trend;
  const gaps = [
    ...searchesOf(trend, timingOf).map(({ gap }) => gap),
    ...figures.flatMap(({ points, changes }) =>
      changes.map((index) => gapBetween(points[index - 1]!, points[index]!)),
    ),
  ];
  const contents = new Map<string, GapContents>();
  for (const { from, to } of gaps) {
    if (contents.has(`${from} ${to}`) || !isCommitHash(from) || !isCommitHash(to)) continue;
    // A trend can be drawn outside a repository too.
    contents.set(`${from} ${to}`, await readGap(from, to).catch(() => ({})));
  }
  return {
    ...trend,
    series: series.map((each) => ({
      ...each,
      breaks: each.breaks.map((step) => ({
        ...step,
        ...contents.get(`${step.lastGood} ${step.firstBad}`),
      })),
    })),
    figures: figures.map((each) => ({
      ...each,
      points: each.points.map((point, at) => ({
        ...point,
        ...contents.get(`${each.points[at - 1]?.commit} ${point.commit}`),
      })),
    })),
  };
}

/** @returns nothing if `from` is not known as an ancestor of `to`, or if a shallow clone lacks part of the gap */
async function readGap(from: string, to: string): Promise<GapContents> {
  const parents = await parentsBetween(process.cwd(), from, to);
  const parentLists = [...parents.values()];
  const isCutOff = parentLists.some(({ length }) => length === 0);
  if (isCutOff || !parentLists.flat().includes(from)) return from === to ? { commits: 0 } : {};
  const commits = parents.size;
  const isMerge = commits > 1 && !parents.has(parents.get(to)![0]!);
  return isMerge ? { commits, isMerge } : { commits };
}

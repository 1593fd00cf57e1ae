/** Reads what lies in the gap of each step of a trend. Records do not store that, so old histories get it too. */
import { gitList } from "../../harness/project/git.js";
import { gapBetween } from "../../report/documents/history/figures.js";
import type { GapContents } from "../../report/documents/history/gap.js";
import { gapOfBreak, type TrendStep } from "../../report/documents/history/levels.js";
import { searchesOf } from "../../report/documents/history/searches.js";
import type { Trend } from "../../report/documents/history/trend.js";
import type { TimingOf } from "../../report/documents/history/work.js";

/**
 * Adds its gap's contents to each step of a time, and to each point at which a figure changed.
 * @param tip the commit whose ancestors the trend shows
 */
export async function withGaps(trend: Trend, timingOf: TimingOf, tip: string): Promise<Trend> {
  const { series, figures } = trend;
  const gaps = [
    ...searchesOf(trend, timingOf).map(({ gap }) => gap),
    ...series.flatMap(({ unconfirmedStep: step }) => (step ? [gapOfBreak(step)] : [])),
    ...figures.flatMap(({ points, changes }) =>
      changes.map((index) => gapBetween(points[index - 1]!, points[index]!)),
    ),
  ];
  if (gaps.length === 0) return trend;
  const ancestry = await readAncestry(tip);
  const contents = new Map(
    gaps.map(({ from, to }) => [`${from} ${to}`, gapOf(ancestry, from, to)]),
  );
  const withContents = <Step extends TrendStep>(step: Step): Step => ({
    ...step,
    ...contents.get(`${step.lastGood} ${step.firstBad}`),
  });
  return {
    ...trend,
    series: series.map((each) => ({
      ...each,
      breaks: each.breaks.map(withContents),
      ...(each.unconfirmedStep && { unconfirmedStep: withContents(each.unconfirmedStep) }),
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

interface Ancestry {
  /** Each commit, followed by its parents. Children come before their parents. */
  readonly lines: readonly (readonly string[])[];
  readonly positions: ReadonlyMap<string, number>;
}

/** One call of git serves all gaps, because starting a process is slow once a long history fills the heap. */
async function readAncestry(tip: string): Promise<Ancestry> {
  const args = ["rev-list", "--topo-order", "--parents", tip, "--"];
  // A trend can be drawn outside a repository too.
  const lines = (await gitList(process.cwd(), args).catch(() => [])).map((line) => line.split(" "));
  return { lines, positions: new Map(lines.map(([commit], at) => [commit!, at])) };
}

/** @returns nothing if `from` is not known as an ancestor of `to`, or if a shallow clone lacks part of the gap */
function gapOf({ lines, positions }: Ancestry, from: string, to: string): GapContents {
  if (!positions.has(from) || !positions.has(to)) return {};
  // The parents of each commit that `to` has and `from` lacks.
  const parents = new Map<string, string[]>();
  const pending = new Set([to]);
  const earlier = new Set([from]);
  for (let at = Math.min(positions.get(from)!, positions.get(to)!); pending.size > 0; at++) {
    const [commit = "", ...own] = lines[at]!;
    const isPending = pending.delete(commit);
    if (earlier.has(commit)) for (const parent of own) earlier.add(parent);
    else if (isPending) {
      parents.set(commit, own);
      for (const parent of own) pending.add(parent);
    }
  }
  const parentLists = [...parents.values()];
  const isCutOff = parentLists.some(({ length }) => length === 0);
  if (isCutOff || !parentLists.flat().includes(from)) return from === to ? { commits: 0 } : {};
  const commits = parents.size;
  const isMerge = commits > 1 && !parents.has(parents.get(to)![0]!);
  return isMerge ? { commits, isMerge } : { commits };
}

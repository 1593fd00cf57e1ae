/** Reads what lies in the gap of each step of a trend. Records do not store that, so old histories get it too. */
import { gitList } from "../../gate/project/git.js";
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
  const folder = process.cwd();
  // A line is "<" if only `from` has the commit, or else ">", followed by the commit and its parents.
  const args = ["rev-list", "--left-right", "--parents", `${from}...${to}`, "--"];
  const lines = await gitList(folder, args);
  const isCutOff = (line: string): boolean => !line.includes(" ");
  if (lines.some((line) => line.startsWith("<") || isCutOff(line))) return {};
  const parentsOf = new Map(
    lines.map((line) => line.slice(1).split(" ")).map(([commit, ...parents]) => [commit, parents]),
  );
  const commits = parentsOf.size;
  const [mainLine, branch, ...moreBranches] = parentsOf.get(to) ?? [];
  if (parentsOf.has(mainLine) || !parentsOf.has(branch)) return { commits };
  const [fork] = await gitList(folder, ["merge-base", from, branch!]);
  // A merge of several branches has no single one to search.
  const merged = moreBranches.length === 0 ? { from: fork!, to: branch! } : { from, to };
  return { commits, merged };
}

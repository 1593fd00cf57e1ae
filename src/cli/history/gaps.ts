/** Counts the commits in the gap of each step of a trend. Records do not store them, so old histories get them too. */
import { git } from "../../gate/project/git.js";
import type { Trend } from "../../report/documents/history/trend.js";
import { isWork, workChanges, type TimingOf } from "../../report/documents/history/work.js";
import { isCommitHash } from "./subjects.js";

/** Sets `commits` on each step of a time, and on each point at which a figure changed, if the repository can tell. */
export async function withGaps(trend: Trend, timingOf: TimingOf): Promise<Trend> {
  const { series, figures } = trend;
  const steps = [
    ...series.flatMap(({ breaks }) => breaks.map((each) => [each.lastGood, each.firstBad])),
    ...figures.flatMap(({ points, changes }) =>
      changes.map((index) => [points[index - 1]!.commit, points[index]!.commit]),
    ),
    ...workChanges(figures.filter(isWork), timingOf).map(({ before, after }) => [
      before.commit,
      after.commit,
    ]),
  ];
  const ranges = steps.filter((ends) => ends.every(isCommitHash)).map((ends) => ends.join("..."));
  const counts = new Map<string, number | undefined>();
  for (const range of new Set(ranges)) counts.set(range, await countCommits(range));
  const counted = <T>(item: T, from: string | undefined, to: string): T => {
    const commits = counts.get(`${from}...${to}`);
    return commits === undefined ? item : { ...item, commits };
  };
  return {
    ...trend,
    series: series.map((each) => ({
      ...each,
      breaks: each.breaks.map((step) => counted(step, step.lastGood, step.firstBad)),
    })),
    figures: figures.map((each) => ({
      ...each,
      points: each.points.map((point, at) =>
        counted(point, each.points[at - 1]?.commit, point.commit),
      ),
    })),
  };
}

/**
 * @param range "A...B"
 * @returns undefined if git lacks either commit, or if A is not known as an ancestor of B, as in a shallow clone
 */
async function countCommits(range: string): Promise<number | undefined> {
  const args = ["rev-list", "--left-right", "--count", range, "--"];
  // A trend can be drawn outside a repository too.
  const [onlyInA, onlyInB] = (await git(process.cwd(), args).catch(() => "")).split("\t");
  return onlyInA === "0" ? Number(onlyInB) : undefined;
}

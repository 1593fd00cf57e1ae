/** Groups runs of similar duration, so that a run of seconds does not share a time axis with one that takes an hour. */
import type { ChartWithTable } from "../../../chart.js";
import { formatValue } from "../../../format.js";
import { finishedRuns, type Clock } from "../charts/over-time.js";
import type { Run } from "../runs.js";

/** The maximum ratio between the longest and the shortest run in a chart. */
const LENGTH_RATIO_MAX = 10;

/** Groups the runs that use this clock, shortest group first. Runs keep their order within a group. */
export function byLength(runs: readonly Run[], clock: Clock): (readonly Run[])[] {
  const finished = finishedRuns(runs, clock);
  const ends = new Map(finished.map((run) => [run, endOf(run)]));
  const groups: Run[][] = [];
  let shortest = 0;
  for (const run of finished.toSorted((a, b) => ends.get(a)! - ends.get(b)!)) {
    const end = ends.get(run)!;
    if (groups.length === 0 || end > LENGTH_RATIO_MAX * shortest) {
      groups.push([]);
      shortest = end;
    }
    groups.at(-1)!.push(run);
  }
  return groups.map((group) => finished.filter((run) => group.includes(run)));
}

function endOf({ trials }: Run): number {
  return Math.max(...trials.map(({ series }) => series.time.at(-1) ?? 0));
}

/** Gives a group's chart a unique ID, and adds the group's longest duration to its title. */
export function withGroupTitle(
  chart: ChartWithTable | undefined,
  runs: readonly Run[],
  index: number,
): ChartWithTable | undefined {
  if (chart === undefined) return undefined;
  const end = Math.max(...runs.map(endOf));
  const isRound = runs[0]!.record.scenario.clock.kind === "round";
  const length = isRound ? `${formatValue(end, "number")} rounds` : formatValue(end, "duration");
  const { id, title } = chart.model;
  const model = { ...chart.model, id: `${id}-${index + 1}`, title: `${title}: up to ${length}` };
  return { ...chart, model };
}

/** Groups runs of similar length, so that a run of seconds does not share a time axis with one that takes an hour. */
import type { ChartWithTable } from "../../../chart.js";
import { formatValue } from "../../../format.js";
import { finishedRuns, type Clock } from "../charts/over-time.js";
import type { Run } from "../runs.js";

/** The maximum ratio between the longest and the shortest run in a chart. */
const LENGTH_RATIO_MAX = 10;

/** Groups the runs that use this clock, shortest group first. Runs keep their order within a group. */
export function byLength(runs: readonly Run[], clock: Clock): (readonly Run[])[] {
  const finished = finishedRuns(runs, clock);
  const shortestFirst = finished
    .map((run) => ({ run, length: lengthOf(run) }))
    .sort((a, b) => a.length - b.length);
  const groups: { shortestLength: number; members: Run[] }[] = [];
  for (const { run, length } of shortestFirst) {
    const current = groups.at(-1);
    if (current === undefined || length > LENGTH_RATIO_MAX * current.shortestLength)
      groups.push({ shortestLength: length, members: [run] });
    else current.members.push(run);
  }
  return groups.map(({ members }) => finished.filter((run) => members.includes(run)));
}

/** The length of the run's longest trial, in rounds or simulated ms. */
function lengthOf({ trials }: Run): number {
  return Math.max(...trials.map(({ series }) => series.time.at(-1) ?? 0));
}

/**
 * Gives a group's chart a unique ID, and adds the length of the group's longest run to its title.
 * @param runs the members of the group
 * @param index the group's position among the groups
 */
export function withGroupTitle(
  chart: ChartWithTable | undefined,
  runs: readonly Run[],
  index: number,
): ChartWithTable | undefined {
  if (chart === undefined) return undefined;
  const longest = Math.max(...runs.map(lengthOf));
  const isRound = runs[0]!.record.scenario.clock.kind === "round";
  const lengthText = isRound
    ? `${formatValue(longest, "number")} rounds`
    : formatValue(longest, "duration");
  const { id, title } = chart.model;
  const model = {
    ...chart.model,
    id: `${id}-${index + 1}`,
    title: `${title}: up to ${lengthText}`,
  };
  return { ...chart, model };
}

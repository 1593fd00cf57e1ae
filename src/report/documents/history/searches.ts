/** Lists the steps of a trend for which the report offers a command that finds the commit. */
import { lastChangeSearch } from "./figures.js";
import type { Search } from "./find.js";
import { gapOfBreak, type TrendBreak } from "./levels.js";
import type { Trend, TrendSeries } from "./trend.js";
import { isWork, workChanges, workSearch, type TimingOf } from "./work.js";

export function timeSearch({ row, points }: TrendSeries, step: TrendBreak): Search {
  const { key } = points[step.index]!;
  return { gap: gapOfBreak(step), benchmark: row, key, isWorse: step.size > 0 };
}

/** The steps of times and then of counted work, largest slowdown first; then each exact figure's last change. */
export function searchesOf({ series, figures }: Trend, timingOf?: TimingOf): Search[] {
  const ofTimes = series
    .flatMap((each) => each.breaks.map((step) => ({ each, step })))
    .sort((a, b) => b.step.size - a.step.size)
    .map(({ each, step }) => timeSearch(each, step));
  return [
    ...ofTimes,
    ...workChanges(figures.filter(isWork), timingOf).map(workSearch),
    ...figures.filter((each) => !isWork(each)).flatMap((each) => lastChangeSearch(each) ?? []),
  ];
}

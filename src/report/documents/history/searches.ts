/** Lists the steps of a trend for which the report offers a command that finds the commit. */
import { lastChangeSearch } from "./figures.js";
import type { Search } from "./find.js";
import { gapOfBreak, type TrendBreak } from "./levels.js";
import { namedSeries, type NamedSeries, type Trend } from "./trend.js";
import { isWork, workChanges, workSearch, type TimingOf } from "./work.js";

/** A step change with its benchmark. It lies between the commits `change.lastGood` and `change.firstBad`. */
export interface Change extends NamedSeries {
  readonly change: TrendBreak;
}

/** The step changes, from the largest slowdown to the largest speed-up. */
export function changesOf(timedBenchmarks: readonly NamedSeries[]): readonly Change[] {
  return timedBenchmarks
    .flatMap((each) => each.series.breaks.map((change) => ({ ...each, change })))
    .sort((a, b) => b.change.size - a.change.size);
}

export function timeSearch({ series, change }: Change): Search {
  const { key } = series.points[change.index]!;
  return { gap: gapOfBreak(change), benchmark: series.row, key, isWorse: change.size > 0 };
}

/** The steps of times and then of counted work, largest slowdown first; then each exact figure's last change. */
export function searchesOf({ series, figures }: Trend, timingOf?: TimingOf): Search[] {
  return [
    ...changesOf(namedSeries(series)).map(timeSearch),
    ...workChanges(figures.filter(isWork), timingOf).map(workSearch),
    ...figures.filter((each) => !isWork(each)).flatMap((each) => lastChangeSearch(each) ?? []),
  ];
}

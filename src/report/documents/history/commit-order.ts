/** Sorts the points of a trend into commit order, and tells which series reach the present. */

/** A commit's position in the repository's history, or undefined if the commit is unknown. */
export type OrderOf = (commit: string) => number | undefined;

/**
 * Sorts by commit if the repository knows all commits, else by time. Points of one commit are
 * sorted by time.
 * @param points oldest first
 */
export function inOrder<Point extends { readonly commit: string; readonly createdAt: string }>(
  points: readonly Point[],
  orderOf: OrderOf,
): readonly Point[] {
  const places = points.map(({ commit }) => orderOf(commit));
  if (places.includes(undefined)) return points;
  return points
    .map((point, index) => ({ point, place: places[index]! }))
    .sort((a, b) => a.place - b.place || a.point.createdAt.localeCompare(b.point.createdAt))
    .map(({ point }) => point);
}

/** A series that has no point among this many of the latest commits says nothing about the present. */
const RECENT_COMMITS = 10;

/** Marks the series that are no longer measured, because their benchmark or their class of machine is gone. */
export function withEnds<
  Series extends { readonly points: readonly { commit: string; createdAt: string }[] },
>(all: readonly Series[], orderOf: OrderOf): (Series & { readonly hasEnded: boolean })[] {
  const byTime = all
    .flatMap(({ points }) => points)
    .sort((a, b) => Number(a.createdAt > b.createdAt) - Number(a.createdAt < b.createdAt));
  const newestFirst = new Set(
    inOrder(byTime, orderOf)
      .map(({ commit }) => commit)
      .reverse(),
  );
  const recent = new Set([...newestFirst].slice(0, RECENT_COMMITS));
  return all.map((series) => ({
    ...series,
    hasEnded: !series.points.some(({ commit }) => recent.has(commit)),
  }));
}

/** Sorts the points of a trend into commit order. */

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

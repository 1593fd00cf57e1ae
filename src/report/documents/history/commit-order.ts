/** Points of a trend in the order of their commits. */

/** Place of a commit in the history of its repository; undefined: not known, time decides. */
export type OrderOf = (commit: string) => number | undefined;

/**
 * By commit where the repository knows them all, else by time; points of one commit by time.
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

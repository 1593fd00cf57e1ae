/** Lets a renamed benchmark keep its series. Its first record under the new name has the old one. */
import type { HistoryStore } from "../../records/history/store.js";
import { seriesName } from "../../records/timing/record.js";

export type Records = Pick<HistoryStore, "readUnlessNewer">;

/** A history's results and records, with each benchmark under its latest name. */
export async function withCurrentNames(history: HistoryStore) {
  const points = await history.points();
  const figures = await history.figures();
  const results = [...points, ...figures.map((each) => ({ ...each, row: seriesName(each) }))];
  const resultsByRecord = Map.groupBy(results, ({ key }) => key);
  const seen = new Set<string>();
  // By record: the renames that it is the first to show.
  const renames: { position: number; from: string; to: string }[] = [];
  const positions = new Map<string, number>();
  for (const [position, { key }] of (await history.entries()).entries()) {
    positions.set(key, position);
    const fresh = resultsByRecord.get(key)?.filter(({ row }) => !seen.has(row)) ?? [];
    if (fresh.length === 0) continue;
    for (const { row } of fresh) seen.add(row);
    for (const row of (await history.readUnlessNewer(key))?.rows ?? []) {
      const from = row.bench?.renamedFrom;
      if (from !== undefined && fresh.some((each) => each.row === seriesName(row)))
        renames.push({ position, from, to: row.id });
    }
  }
  // Only earlier records are renamed, because a later benchmark may take the old name.
  const nameIn = (key: string, name: string): string =>
    renames.reduce(
      (now, { position, from, to }) => (now === from && positions.get(key)! < position ? to : now),
      name,
    );
  const records: Records = {
    async readUnlessNewer(key) {
      const record = await history.readUnlessNewer(key);
      const rows = record?.rows.map((row) => ({ ...row, id: nameIn(key, row.id) }));
      return record && { ...record, rows: rows! };
    },
  };
  return {
    points:
      renames.length === 0
        ? points
        : points.map((point) => ({ ...point, row: nameIn(point.key, point.row) })),
    figures: figures.map((figure) => ({ ...figure, id: nameIn(figure.key, figure.id) })),
    records,
  };
}

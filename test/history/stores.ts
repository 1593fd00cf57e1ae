/** The tests that every store of records must pass. They run for the folder and for PostgreSQL. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import type { HistoryStore } from "../../src/records/history/store.js";
import { renderTimingRecord } from "../../src/records/timing/record.js";
import { randomRecord, withMessages } from "../cli/measured.js";

const stored = (name: string): string =>
  readFileSync(join(import.meta.dirname, "..", "promises", "stored", name), "utf8");

/** A record, and the statements with which earlier versions indexed it in SQLite. */
export const OLD = {
  key: "f947963127dffd6a",
  text: stored("measure-1.jsonl"),
  index: (version: number): string => stored(`history-${version}.sql`),
};

const record = (id: string, day: number) =>
  randomRecord(
    [
      { id: "a/ts", percent: 5 },
      { id: "b/ts", percent: 0 },
    ],
    { id, createdAt: `2026-01-${String(day).padStart(2, "0")}T00:00:00.000Z` },
    day,
  );

/** @param open opens the same store each time within a test; it is empty when the test starts */
export function storeLaws(open: () => Promise<HistoryStore>): void {
  it("keeps records whole, oldest first, and each once", async () => {
    let store = await open();
    const young = record("young", 9);
    const old = record("old", 3);
    const { entry, isNew } = await store.add(young);
    expect(isNew).toBe(true);
    expect((await store.add(old)).isNew).toBe(true);
    expect(await store.add(young)).toEqual({ entry, isNew: false });
    await store.close();
    store = await open();
    const entries = await store.entries();
    expect(entries.map(({ id }) => id)).toEqual(["old", "young"]);
    expect(entries[1]).toEqual(entry);
    expect(entry).toMatchObject({ purpose: "compare", base: "a", head: "b", rows: 2 });
    expect(renderTimingRecord(await store.read(entry.key))).toBe(renderTimingRecord(young));
    await store.close();
  });

  it("indexes what each row found, the same after a rebuild", async () => {
    const store = await open();
    const young = record("young", 9);
    const { entry } = await store.add(withMessages(young, "protocol/swim", [100, 130]));
    const points = await store.points();
    const figures = await store.figures();
    expect(figures).toEqual([
      {
        key: entry.key,
        id: "protocol/swim",
        metric: "messages",
        unit: "messages",
        base: 100,
        head: 130,
      },
    ]);
    const rows = young.rows.filter(({ verdict }) => verdict.delta !== null);
    expect(rows.length).toBeGreaterThan(1);
    expect(points).toEqual(
      rows.map(({ id, verdict: { delta, ci95, floor } }) => ({
        key: entry.key,
        row: id,
        delta,
        low: ci95![0],
        high: ci95![1],
        floor,
      })),
    );
    expect(await store.rebuild()).toBe(1);
    expect(await store.points()).toEqual(points);
    expect(await store.figures()).toEqual(figures);
    await store.close();
  });

  it("keeps names with NUL or half a surrogate pair, and goes on", async () => {
    const names = ["a\0b/ts", "c\ud800/ts"];
    let store = await open();
    for (const id of names) await store.add(randomRecord([{ id, percent: 5 }]));
    await store.add(record("later", 9));
    expect(await store.rebuild()).toBe(3);
    await store.close();
    store = await open();
    expect((await store.points()).map(({ row }) => row)).toEqual(expect.arrayContaining(names));
    await store.close();
  });

  it("finds a record by a unique prefix of its key or id", async () => {
    const store = await open();
    const { entry } = await store.add(record("same-1", 1));
    await store.add(record("same-2", 2));
    expect(await store.find("same-1")).toEqual(entry);
    expect(await store.find(entry.key.slice(0, 10))).toEqual(entry);
    await expect(store.find("same")).rejects.toThrow(/"same" matches 2 records in/);
    await expect(store.find("gone")).rejects.toThrow(/"gone" matches no record in/);
    await store.close();
  });

  it("refuses partial records and shards", async () => {
    const store = await open();
    const whole = record("x", 1);
    const part = { ...whole, header: { ...whole.header, status: "partial" as const } };
    await expect(store.add(part)).rejects.toThrow(/"x" is partial/);
    const shard = { ...whole, header: { ...whole.header, shard: { index: 1, count: 2 } } };
    await expect(store.add(shard)).rejects.toThrow(/"x" is shard 1 of 2: merge the shards first/);
    expect(await store.entries()).toEqual([]);
    await store.close();
  });
}

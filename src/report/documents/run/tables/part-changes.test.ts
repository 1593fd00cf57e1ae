/** Runs of different dates get one table of the parts of their round. */
import { expect, it } from "vitest";
import { timedRecord, variants } from "../../../../../test/report/kernel-fixture.js";
import type { RunRecord } from "../../../../records/run/record.js";
import { wholeText } from "../../../table.js";
import { runContent } from "../document.js";

/** A run on WASM whose round takes 20 ms, of which 3 update the trees, and `savedMs` less in that part. */
function madeOn(day: number, savedMs = 0, trialCount = 3): RunRecord {
  const trials = variants[0]!.trials.slice(0, trialCount).map((trial) => {
    const saved = (savedMs * trial.kernelMs!.merkleUpdate) / 3;
    const kernelMs = { ...trial.kernelMs!, merkleUpdate: trial.kernelMs!.merkleUpdate - saved };
    return { ...trial, kernelMs, elapsedMs: trial.elapsedMs - saved };
  });
  const record = timedRecord("sync", [{ ...variants[0]!, trials }], ["timeTo99"]);
  return { ...record, createdAt: `2026-03-0${day}T09:20:00.000Z` };
}

const cellsOf = (records: RunRecord[]) =>
  runContent(records).table?.rows.map((row) =>
    row.slice(2).map(wholeText).join(" | ").replaceAll("\u00a0", " "),
  );

it("gives each part's change, and marks one that may be chance", () => {
  const records = [madeOn(1), madeOn(2, 1)];
  expect(cellsOf(records)).toEqual([
    "1 ms | 1 ms | ? 0 %",
    "2 ms | 2 ms | ? 0 %",
    "4 ms | 4 ms | ? 0 %",
    "3 ms | 2 ms | −33.3 %",
    "10 ms | 10 ms | ? 0 %",
    "20 ms | 19 ms | ? −5 %",
  ]);
  const { table, tables, sections } = runContent(records);
  expect(table!.columns.slice(2, 4).map(({ title }) => title)).toEqual([
    "2026-03-01 09:20",
    "2026-03-02 09:20",
  ]);
  expect(tables.filter(([, { caption }]) => caption.includes("by part"))).toHaveLength(1);
  expect(JSON.stringify(sections)).not.toContain("by part");
});

it("leaves a part unchanged when one trial of another part was slow", () => {
  const record = madeOn(2);
  const trials = record.arms[0]!.trials.map((trial, at) =>
    at === 0 ? { ...trial, elapsedMs: 10 * trial.elapsedMs } : trial,
  );
  const cells = cellsOf([madeOn(1), { ...record, arms: [{ ...record.arms[0]!, trials }] }]);
  expect(cells!.slice(0, 4)).toEqual([1, 2, 4, 3].map((ms) => `${ms} ms | ${ms} ms | ? 0 %`));
});

it("tells runs of the same minute apart", () => {
  const { table } = runContent([
    madeOn(1),
    { ...madeOn(1), createdAt: "2026-03-01T09:20:41.000Z" },
  ]);
  expect(table!.columns.slice(2, 4).map(({ title }) => title)).toEqual([
    "2026-03-01 09:20:00",
    "2026-03-01 09:20:41",
  ]);
});

it("sorts more runs by date, and compares only the seeds that all have", () => {
  const cells = cellsOf([madeOn(3, 1.5, 1), madeOn(1), madeOn(2, 1)]);
  expect(cells![3]).toMatch(/^2\.97 ms \| 1\.98 ms \| 1\.4[89] ms \| \? −50 %$/);
});

it("leaves out the scenarios of one command, and a run whose backends disagree", () => {
  const other = madeOn(1);
  const scenario = { ...other.scenario, parameters: { ...other.scenario.parameters, fanout: 9 } };
  expect(cellsOf([madeOn(1), { ...other, scenario }])).toBeUndefined();
  expect(cellsOf([madeOn(1), { ...other, scenario, command: "hearsay run 9" }])).toHaveLength(6);
  expect(cellsOf([madeOn(1), { ...other, agreement: { digestsEqual: false } }])).toBeUndefined();
});

it("does not mark a part that has surely changed, but by less than its floor", () => {
  expect(cellsOf([madeOn(1), madeOn(2, 0.12)])![3]).toMatch(/\? −4 %$/);
});

it("names the run that had a busy machine", () => {
  const comparison = { speedup: null, waitedShare: 0.5, timed: false };
  const { table, notes } = runContent([madeOn(1), { ...madeOn(2), comparison }]);
  expect(table!.caption).toMatch(/03-01 09:20 \([^;]*up\); 2026-03-02 09:20 \(.*busy/);
  expect(notes.join()).toMatch(/busy during 1 of 2 runs/);
});

/** The table of a suite: what tells its runs apart, within 80 columns. */
import { expect, it } from "vitest";
import { makeRecord, summarizeValues } from "../../../test/report/fixture.js";
import { prepareRuns, type Run } from "../../report/documents/run/runs.js";
import { measureTables } from "./measures.js";
import { TERMINAL_COLUMNS } from "../terminal/table.js";

/** Four runs on an event clock whose series has a step each 100 ms. */
function suite(measures: (run: number) => Readonly<Record<string, number | null>>): Run[] {
  const records = ["a", "b", "c", "d"].map((name, index) => {
    const settings = { name, mode: "push", nodes: 100, trials: 1, clock: "event" } as const;
    const record = makeRecord({ ...settings, observe: false });
    const summary = Object.fromEntries(
      Object.entries(measures(index)).map(([metric, value]) => [metric, summarizeValues([value])]),
    );
    const arms = record.arms.map((arm) => ({
      ...arm,
      summary,
      trials: arm.trials.map((trial) => ({
        ...trial,
        series: { ...trial.series, time: [0, 100, 200] },
      })),
    }));
    // A run may have lost the trials of its first backend.
    return { ...record, arms: [{ ...arms[0]!, trials: [], summary: {} }, arms[1]!] };
  });
  return prepareRuns(records);
}

it("tells steps as time, and leaves out what is the same in all runs", () => {
  const [table] = measureTables(
    suite((run) => ({ healSteps: run === 3 ? null : 10 * run, viewCount: 7 })),
  );
  expect(table!.split("\n").map((line) => line.split(/\s{2,}/))).toEqual([
    ["scenario", "heal"],
    ["a", "0 s"],
    ["b", "1 s"],
    ["c", "2 s"],
    ["d", "-"],
  ]);
});

it("fits the terminal also where names are shorter than their title", () => {
  for (let length = 1; length <= 12; length++) {
    const names = Array.from({ length: 40 }, (_, index) => `m${index}`.padEnd(length + 2, "x"));
    const [table] = measureTables(
      suite((run) => Object.fromEntries(names.map((name) => [name, run]))),
    );
    const widths = table!.split("\n").map((line) => line.length);
    expect(Math.max(...widths)).toBeLessThanOrEqual(TERMINAL_COLUMNS);
  }
});

/** The rule for a busy machine in reports of the gate, and headlines whose interval is wide. */
import { expect, it } from "vitest";
import type { TimingRecord, TimingRow } from "../../src/records/timing/record.js";
import { wordsOf } from "../../src/report/documents/timing/answer.js";
import { renderTimingComment } from "../../src/report/documents/timing/comment.js";
import { measuredRows } from "../../src/report/documents/timing/rows.js";
import { kernelsAnswer } from "../../src/report/documents/wasm/kernels-answer.js";
import { gainText } from "../../src/report/ratio-words.js";
import { speedupRangeText } from "../../src/report/speedups.js";
import { randomRecord } from "../cli/measured.js";

/** A record of two benchmarks, of which the first is slower and was changed by `change`. */
function recordWith(change: (row: TimingRow) => TimingRow): TimingRecord {
  const { header, rows } = randomRecord([
    { id: "a/ts", percent: 50 },
    { id: "b/ts", percent: 0 },
  ]);
  return { header, rows: rows.map((row) => (row.id === "a/ts" ? change(row) : row)) };
}

const wordsFor = (record: TimingRecord) => wordsOf([record], measuredRows([record], []));

const NO_COLLECTIONS = { ms: 0, majorBlocks: [] };
const EVIDENCE = {
  order: { blocks: 4, overlaps: 0 },
  collections: { base: NO_COLLECTIONS, head: NO_COLLECTIONS },
  steal: 0,
  throttled: null,
};

it.each([
  ["blocks", (waited: number) => ({ evidence: { ...EVIDENCE, waited } })],
  ["trials", (waited: number) => ({ waited })],
])("warns when %s waited for a core for over a tenth of their time", (_, fieldsOf) => {
  const waiting = (share: number) =>
    recordWith((row) => ({
      ...row,
      rounds: row.rounds.map((round) => ({ ...round, ...fieldsOf(share) })),
    }));
  expect(wordsFor(waiting(0.09)).notes.join()).not.toContain("busy");
  expect(wordsFor(waiting(0.6)).notes[0]).toMatch(/was busy.*\s60\s%/);
  expect(renderTimingComment([waiting(0.6)])).toContain("was busy");
});

it.each([true, false])(
  "doubts a ratio only if its sides had different cores: pinned %s",
  (isPinned) => {
    const evidence = { ...EVIDENCE, waited: 0.6, isPinned };
    const record = recordWith((row) => ({
      ...row,
      rounds: row.rounds.map((round) => ({ ...round, evidence })),
    }));
    expect(wordsFor(record).notes[0]!.includes("ratios")).toBe(!isPinned);
  },
);

it("quotes a ratio whose interval is within 25 %, and otherwise the interval", () => {
  const narrow = { name: "a", ratio: 4, ci95: [3.3, 4.9] as const };
  const wide = { name: "a", ratio: 88, ci95: [4.2, 1854] as const };
  expect([gainText([narrow]), gainText([wide])]).toEqual(["4.0", "4.2 to 1,854"]);
  expect(gainText([{ ratio: 0.25, ci95: [0.125, 0.5] }])).toBe("2.0 to 8.0");
  expect(speedupRangeText([narrow])).toBe("4.0×");
  expect(speedupRangeText([{ ratio: 3, ci95: [2, 4.5] }])).toBe("2.0× to 4.5×");
  expect(kernelsAnswer([wide], "").answer).not.toContain("88");
});

it("gives the range of a regression whose interval is wide", () => {
  const answerWith = (high: number) =>
    wordsFor(
      recordWith((row) => ({
        ...row,
        verdict: { ...row.verdict, delta: Math.log(2), ci95: [Math.log(4 / high), Math.log(high)] },
      })),
    ).answer;
  expect(answerWith(2.2)).toMatch(/\+100\s% time/);
  expect(answerWith(3.2)).toMatch(/\+25\s% to \+220\s% time/);
});

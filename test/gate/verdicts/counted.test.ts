/** Verdicts and texts of rows that were counted. test/gate/measures/counting.slow.test.ts counts real code. */
import { expect, it } from "vitest";
import { countRow } from "../../../src/cli/gate/work-counts.js";
import { judgedAgain } from "../../../src/harness/verdicts/merged.js";
import { withVerdicts } from "../../../src/harness/verdicts/verdicts.js";
import { excuseAllocations } from "../../../src/harness/measures/usage/verdict.js";
import { endingOf } from "../../../src/records/timing/ending.js";
import type { TimingRow } from "../../../src/records/timing/record.js";
import type { RowWork } from "../../../src/records/timing/work.js";
import { renderTimingComment } from "../../../src/report/documents/timing/comment.js";
import { pairedContent } from "../../../src/report/documents/timing/document.js";
import { terminalText } from "../../terminal.js";
import { randomRecord } from "../../cli/measured.js";
import { randomRound, rowOf, workOf } from "../random-rows.js";

const source = { root: "", bench: "b", variant: "ts", smallest: true };
const mix = { name: "mix", file: "src/hash.ts", line: 12, isEdited: true, hasIdleCode: false };
const edited = { changedFileCount: 1, changedFiles: ["src/hash.ts"] };
const changed = (head: number): Partial<RowWork> => ({
  ...edited,
  head,
  isEqual: false,
  functions: [{ ...mix, base: 400, head: head - 600 }],
});

function recordOf(works: Readonly<Record<string, Partial<RowWork>>>) {
  const rows = Object.entries(works).map(([id, work]) =>
    countRow({
      id,
      scope: "call",
      floor: 0.02,
      base: source,
      head: source,
      known: { work: workOf(work) },
    }),
  );
  return { header: { ...randomRecord([]).header, rows: rows.length, canaries: [] }, rows };
}

it.each<[string, Partial<RowWork>, string, string]>([
  ["the same work", {}, "equivalent", "passed"],
  ["an edited comment", edited, "equivalent", "passed"],
  ["work within the floor", changed(1019), "equivalent", "passed"],
  ["more work", changed(1021), "regressed", "regressed"],
  ["less work", changed(970), "improved", "passed"],
  [
    "counts that do not repeat",
    { ...changed(1500), isRepeatable: false },
    "inconclusive",
    "undecided",
  ],
  [
    "work in another process",
    { unseen: "starts", uncounted: "starts" },
    "inconclusive",
    "undecided",
  ],
])("--count --strict judges %s, also from the record", (_, work, state, ending) => {
  const record = recordOf({ a: work });
  expect([record.rows[0]!.verdict.state, endingOf(record, { strict: true })]).toEqual([
    state,
    ending,
  ]);
  expect(judgedAgain(record)).toEqual(record);
});

it("names the function in every format, and claims no time", () => {
  const record = recordOf({ "a/more": changed(1050), "a/text": edited, "a/same": {} });
  const content = pairedContent([record]);
  const texts = [
    terminalText(content),
    renderTimingComment([record]),
    JSON.stringify(content.sections),
  ];
  for (const text of [...texts, content.cases()[0]!.message]) {
    expect(text).toContain("mix (src/hash.ts:12)");
    expect(text).not.toMatch(/is slower|%\stime/);
  }
  for (const text of texts) expect(text.replaceAll("\n", " ")).toContain("but src/hash.ts changed");
});

it.each([
  [0.2, "regressed"],
  [0.05, "inconclusive"],
])("with a little throttling, a change of %d is %s", (change, state) => {
  const row = rowOf("a", 8, { change, confirms: 8 });
  const none = { ms: 0, majorBlocks: [] };
  const evidence = { order: { blocks: 1, overlaps: 0 }, collections: { base: none, head: none } };
  const rounds = row.rounds.map((round) => ({
    ...round,
    evidence: { ...evidence, waited: 0, steal: 0, throttled: 0.015 },
  }));
  const rule = { looks: [8], seed: 1 };
  expect(withVerdicts([{ ...row, rounds }], rule)[0]!.verdict.state).toBe(state);
  const unobserved = rounds.map(({ evidence: _, ...round }) => ({ ...round, costMs: 1e5 }));
  const trial = { ...row, id: "trial", rounds: unobserved };
  expect(withVerdicts([{ ...row, rounds }, trial], rule)[0]!.verdict.state).toBe(state);
});

it("shows the estimate so far of a row with too few rounds, and the budget that would decide", () => {
  const rows = withVerdicts([rowOf("a", 3, { change: 0.1 })], { looks: [8], seed: 1 });
  const { header } = recordOf({});
  const timed = { ...header, command: "hearsay gate --budget 1m", looks: [8], setupMs: 100_000 };
  const text = terminalText(pairedContent([{ header: timed, rows }]));
  expect(text).toMatch(/^a +\d+ ns +\d+ ns +\+(10|9\.9)[\d.]* % +\+\d.* to \+\d.*inconclusive$/m);
  expect(text).toContain("To decide 1 benchmark, use --budget 3m.");
  const note = "unstable: a quota throttled it 1.3 % of the time";
  const disturbed = rows.map((row) => ({ ...row, verdict: { ...row.verdict, note } }));
  expect(terminalText(pairedContent([{ header: timed, rows: disturbed }]))).toContain(
    "To decide 1 benchmark, use --budget 3m.",
  );
});

it("does not call a row undecided that is too fast to time", () => {
  const rows = withVerdicts([rowOf("a", 8), { ...rowOf("b", 1), status: "dead-code" }], RULE);
  const text = terminalText(pairedContent([{ header: recordOf({}).header, rows }]));
  expect(text).toContain(
    "No benchmark became slower (1 compared); 1 benchmark is too fast to time.",
  );
});

const RULE = { looks: [4, 8, 14, 20], seed: 1 };
const UNEDITED: Partial<RowWork> = { ...edited, isUnedited: true };

/** A row with one round for each change of time. */
function timedRow(changes: readonly number[], work: Partial<RowWork>): TimingRow {
  const rounds = changes.map((change, seed) => randomRound(seed, false, { change, quads: 8 }));
  return { ...rowOf("a", 0), rounds, work: workOf(work) };
}

it.each<[number[], Partial<RowWork>, string]>([
  [[], UNEDITED, "inconclusive"],
  [[0.01], UNEDITED, "equivalent"],
  [[0.01], edited, "inconclusive"],
  [[0.03], UNEDITED, "inconclusive"],
  [[0.03, 0], UNEDITED, "equivalent"],
  [[0.1, 0], UNEDITED, "inconclusive"],
  [[0.3, -0.2, 0.2, -0.1, 0.3, -0.2, 0.2, -0.1], UNEDITED, "inconclusive"],
])("judges a short timing of %j, even in an unstable run (%#)", (changes, work, state) => {
  const canary = rowOf("canary/a", 4, { change: 0.05 });
  expect(withVerdicts([timedRow(changes, work), canary], RULE)[0]!.verdict.state).toBe(state);
});

it.each<[number[], Partial<RowWork>, boolean]>([
  [[0.4], UNEDITED, false],
  [[0.2, -0.03, 0.1], UNEDITED, false],
  [[0.1, 0.11, 0.12], UNEDITED, true],
  [[0.4, 0.9], UNEDITED, true],
  [[1.5], UNEDITED, true],
  [[0.1], changed(1100), true],
])('says "may be slower" of %j only with evidence', (changes, work, isSuspect) => {
  const rows = withVerdicts([timedRow(changes, work)], RULE);
  const { answer } = pairedContent([{ header: recordOf({}).header, rows }]);
  expect(answer.includes("may be slower")).toBe(isSuspect);
});

it.each([
  [500, "allocated", "advisory"],
  [500, "retained", "regressed"],
  [1000, "allocated", "regressed"],
])("with %d of 1000 steps, a rise of %s is %s", (steps, metric, state) => {
  const task = recordOf({ a: changed(steps) }).rows[0]!;
  const rise: TimingRow = {
    ...task,
    kind: "usage",
    metric,
    verdict: { ...task.verdict, state: "regressed" },
  };
  expect(excuseAllocations([task, rise])[1]!.verdict.state).toBe(state);
});

it("an undecided figure fails --strict, unless it is only a warning", () => {
  const { header, rows } = recordOf({ a: changed(500) });
  const verdict = { ...rows[0]!.verdict, state: "inconclusive" } as const;
  const leak: TimingRow = { ...rows[0]!, kind: "usage", metric: "retained", verdict };
  const endingWith = (row: TimingRow) =>
    endingOf({ header: { ...header, rows: 2 }, rows: [...rows, row] }, { strict: true });
  expect(endingWith(leak)).toBe("undecided");
  expect(endingWith({ ...leak, isOnlyWarning: true })).toBe("passed");
});

it("names a changed module without a file in words", () => {
  const files = { changedFileCount: 2, changedFiles: ["a.js", "(WebAssembly)"] };
  const text = terminalText(pairedContent([recordOf({ hash: files })]));
  expect(text.replaceAll(/\s+/g, " ")).toContain("a.js and a WASM module changed");
});

it.each([
  ["missing-head", "Benchmark gone is missing from the head."],
  ["missing-base", "Benchmark gone is new in the head."],
] as const)("does not call a benchmark undecided if it is %s", (status, sentence) => {
  const { header, rows } = recordOf({ kept: {}, gone: {} });
  const gone = { ...rowOf("gone", 0), status };
  const text = terminalText(pairedContent([{ header, rows: [rows[0]!, gone] }]));
  expect(text).toContain(sentence);
  expect(text).not.toContain("undecided");
});

it.each<[string, number, number, boolean, boolean]>([
  ["has tripled", 855, 100_577, true, true],
  ["has grown a little", 400, 100_122, true, false],
  ["has taken over the work of a helper", 855, 100_000, true, false],
  ["is only called more often", 855, 100_577, false, false],
])("an equivalent benchmark's function that %s", (_, steps, head, isEdited, isNamed) => {
  const functions = [{ ...mix, base: 278, head: steps, isEdited }];
  const record = recordOf({ a: { ...edited, base: 100_000, head, isEqual: false, functions } });
  const comment = renderTimingComment([record]);
  expect(record.rows[0]!.verdict.state).toBe("equivalent");
  expect(/mix .* 278 → \d+ steps, now 0.85\d? % of a/.test(comment)).toBe(isNamed);
});

/** `--count` with its short timing: verdicts, rounds and texts. The rounds are simulated. */
import { expect, it } from "vitest";
import { countRow } from "../../../src/cli/gate/work-counts.js";
import { childSeed } from "../../../src/harness/verdicts/random.js";
import type { Target } from "../../../src/harness/measures/timing/row.js";
import type { SessionWorld } from "../../../src/harness/measures/timing/session-plan.js";
import { timeCounted } from "../../../src/harness/measures/timing/short.js";
import { clearLevelOf } from "../../../src/harness/verdicts/clear.js";
import { explainLines } from "../../../src/harness/verdicts/explain.js";
import { judgedAgain } from "../../../src/harness/verdicts/merged.js";
import { withVerdicts } from "../../../src/harness/verdicts/verdicts.js";
import { endingOf } from "../../../src/records/timing/ending.js";
import type { TimingRecord } from "../../../src/records/timing/record.js";
import type { RowWork } from "../../../src/records/timing/work.js";
import { workAnswer } from "../../../src/report/documents/history/work.js";
import { renderTimingComment } from "../../../src/report/documents/timing/comment.js";
import { pairedContent } from "../../../src/report/documents/timing/document.js";
import { randomRecord } from "../../cli/measured.js";
import { terminalText } from "../../terminal.js";
import { randomRound, rowOf, workOf } from "../random-rows.js";

interface Case {
  /** Head divided by base. */
  readonly steps: number;
  readonly time: number | "fails" | "collides";
  /** The width of a round's noise, as a share of its time. */
  readonly noise?: number;
  readonly floor?: number;
  readonly work?: Partial<RowWork>;
  readonly seed?: number;
  readonly isOver?: true;
}

const { header } = randomRecord([]);

async function gate({
  steps,
  time,
  noise = 0.04,
  floor = 0.02,
  ...rest
}: Case): Promise<TimingRecord> {
  const source = { root: "", bench: "a", variant: "ts", smallest: false };
  const edited = { changedFileCount: 1, changedFiles: ["a.js"], isEqual: steps === 1 };
  const work = workOf({ ...edited, head: 1000 * steps, ...rest.work });
  const target: Target = {
    id: "a",
    scope: "call",
    floor,
    base: source,
    head: source,
    known: { work },
  };
  const world: SessionWorld = {
    now: () => 0,
    backendsAgree: () => Promise.resolve(true),
    timeout: () => AbortSignal.abort(),
    probePair: () => expect.unreachable(),
    measureRound: (_, { seed }) => {
      if (time === "fails") return Promise.reject(new Error("it ended\nat line 1"));
      if (time === "collides") return Promise.reject(new Error("listen EADDRINUSE"));
      const times = { change: time - 1, drift: noise * time, quads: 8 };
      const found = { status: "measured", note: null, size: 1, blockCalls: 8 } as const;
      const unknown = { halving: null, overhead: null, allocated: null };
      const round = randomRound(childSeed(seed, "noise"), false, times);
      return Promise.resolve({ ...found, ...unknown, digests: { base: "d", head: "d" }, round });
    },
  };
  const clearLevel = clearLevelOf(1);
  const { signal } = new AbortController();
  const plan = { seed: rest.seed ?? 1, budgetMs: rest.isOver ? 0 : null, signal, clearLevel };
  const given = { ...plan, targets: [target], rows: [countRow(target)] };
  const rows = await timeCounted(given, { onRound: () => undefined }, world);
  return { header: { ...header, rows: 1, canaries: [], clearLevel }, rows };
}

const after = { outside: [{ name: "log", file: "a.js", line: 3, when: "after" as const }] };

it.each<[string, Case, string, number]>([
  [
    "the same work",
    { steps: 1, time: "fails", work: { changedFileCount: 0 } },
    "equivalent same-work",
    0,
  ],
  ["an edit without effect", { steps: 1, time: 1 }, "equivalent counts", 1],
  ["more work", { steps: 1.3, time: 1.3 }, "regressed counts", 2],
  ["less work", { steps: 0.5, time: 0.6 }, "improved counts", 2],
  ["a slower built-in function", { steps: 1, time: 1.4 }, "inconclusive clock", 3],
  ["a faster built-in function", { steps: 1, time: 0.1 }, "inconclusive clock", 3],
  ["twice the time in a built-in function", { steps: 1, time: 2 }, "regressed clock", 5],
  [
    "work that moved into a slow built-in function",
    { steps: 0.004, time: 9 },
    "regressed clock",
    3,
  ],
  [
    "work that moved out of a built-in function",
    { steps: 880, time: 0.27 },
    "inconclusive clock",
    3,
  ],
  ["more steps in the same time", { steps: 3, time: 1 }, "inconclusive clock", 3],
  ["few more steps in much more time", { steps: 1.05, time: 48 }, "regressed clock", 3],
  [
    "a doubling without repeatable counts",
    { steps: 1, time: 2, work: { isRepeatable: false } },
    "regressed clock",
    5,
  ],
  ["deferred work", { steps: 0.5, time: 0.5, work: after }, "inconclusive counts", 2],
  ["a row that cannot be timed", { steps: 0.5, time: "collides" }, "inconclusive counts", 0],
  ["a row after the budget", { steps: 1, time: 1, isOver: true }, "inconclusive counts", 0],
])("judges %s, also from the record", async (_, given, verdict, rounds) => {
  const record = await gate(given);
  const [row] = record.rows;
  expect([`${row!.verdict.state} ${row!.verdict.reason}`, row!.rounds.length]).toEqual([
    verdict,
    rounds,
  ]);
  expect(endingOf(record)).toBe(verdict.startsWith("regressed") ? "regressed" : "passed");
  expect(row!.work!.head).toBe(1000 * given.steps);
  expect(judgedAgain(record)).toEqual(record);
});

it("fails a row that throws only when it is timed", async () => {
  const record = await gate({ steps: 0.5, time: "fails" });
  expect([record.rows[0]!.note, endingOf(record)]).toEqual(["it ended", "wrong"]);
});

it("finds 1 % more work although rounds vary by ±8 %, and hides no slowdown of a third", async () => {
  const states = async (given: Case): Promise<string[]> => {
    const runs = Array.from({ length: 100 }, (_, seed) => gate({ ...given, noise: 0.16, seed }));
    return (await Promise.all(runs)).map(({ rows }) => rows[0]!.verdict.state);
  };
  const found = await states({ steps: 1.01, time: 1.01, floor: 0.005 });
  expect(found.filter((state) => state === "regressed").length).toBeGreaterThanOrEqual(98);
  expect(new Set(await states({ steps: 1, time: 1.33 }))).toEqual(new Set(["inconclusive"]));
});

it("judges the counts of an older record without a clock", async () => {
  const { header: newer, rows } = await gate({ steps: 0.5, time: 1, isOver: true });
  const { clearLevel: _, ...older } = newer;
  expect(judgedAgain({ header: older, rows }).rows[0]!.verdict.state).toBe("improved");
});

it("gives the reason in every format, and no format calls the row improved", async () => {
  const record = await gate({ steps: 0.5, time: 1.4, noise: 0 });
  const content = pairedContent([record]);
  const texts = [
    terminalText(content),
    renderTimingComment([record]).replace(" 0 improved", ""),
    JSON.stringify(content.sections),
    content.cases()[0]!.message,
    JSON.stringify(content.csv().rows),
    explainLines(record.rows, record.rows[0]!, record.header).join("\n"),
  ].map((text) => text.replaceAll("\\", "").replaceAll(/\s/g, " "));
  for (const text of texts) {
    expect(text).toMatch(/[-−]50 % steps, but \+40(\.1)? % time/);
    expect(text).not.toContain("improved");
  }
});

it("starts the output and the comment with an undecided row that looks slower", () => {
  const rule = { looks: [8], seed: 1 };
  const rows = withVerdicts([rowOf("same", 8), rowOf("slow", 3, { change: 0.4 })], rule);
  const record = { header: { ...header, ...rule, rows: 2 }, rows };
  const terminal = terminalText(pairedContent([record]));
  const comment = renderTimingComment([record]);
  expect(terminal).toMatch(/^\? Benchmark slow may be slower \(\+[34]\d/);
  expect(comment.split("\n\n")[1]).toMatch(/^### \? slow may be slower/);
  expect(terminal + comment).not.toMatch(/No benchmark|No regression/);
});

it("names the commits and colours the verdict, and offers quads only when there are some", async () => {
  const titles = { base: "Add a cache", head: "Trim <b>slashes</b>" };
  const pageOf = async (given: Case) => {
    const record = await gate(given);
    return pairedContent([{ ...record, header: { ...record.header, titles } }]);
  };
  const slower = await pageOf({ steps: 1.3, time: 1.3 });
  expect(slower.question).toMatch(/"Trim <b>slashes<\/b>" against .*"Add a cache"$/);
  expect(slower.facts).toMatchObject([{ name: "Steps of a", verdict: "worse" }]);
  expect(JSON.stringify(slower.sections)).toContain("download-quads");
  const same = await pageOf({ steps: 1, time: 1, work: { changedFileCount: 0 } });
  expect(same).toMatchObject({ state: "fine", facts: [] });
  expect(JSON.stringify(same.sections)).not.toContain("download-quads");
});

it.each([
  [4, 9, /^a takes 9 times as much time as at c0, starting at c1.*does not explain/],
  [1000, 48, /^a takes 48 times as much time as at c0, starting at c1.*does not explain/],
  [1400, 1.4, /^a does 40.% more work/],
])(
  "a history of 1000 and %d steps, in %d times the time, follows the clock",
  (steps, time, answer) => {
    const points = [1000, steps].map((value, at) => ({
      commit: `c${at}`,
      createdAt: "",
      value,
      key: "",
      commits: 1,
    }));
    const series = {
      row: "a work",
      unit: "steps/call",
      points,
      changes: steps === 1000 ? [] : [1],
    };
    const timingOf = (_: string, commit: string) =>
      commit === "c0"
        ? { change: 0, disagrees: false }
        : { change: Math.log(time), disagrees: time > 2 };
    expect(workAnswer([series], timingOf).answer).toMatch(answer);
  },
);

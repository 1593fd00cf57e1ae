/** All that reports show for measured rows in every state, and of records at the limits of their lists. */
import { PassThrough } from "node:stream";
import { stripVTControlCharacters } from "node:util";
import { inflateRawSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { randomRecord } from "../../../../test/cli/measured.js";
import { briefLines, contentLines, partLines } from "../../../../test/content-lines.js";
import { randomRound, rowOf } from "../../../../test/gate/random-rows.js";
import { lineOf } from "../../../../test/outcomes.js";
import { PARTS } from "../round/parts.js";
import { renderTimingSummary } from "../../../cli/gate/summary.js";
import { pairedContent } from "./document.js";
import type {
  TimingHeader,
  TimingRecord,
  TimingRow,
  Verdict,
} from "../../../records/timing/record.js";
import type { Accepted } from "../../../records/timing/accept.js";
import { canaryWords } from "./answer.js";
import { decidingWords } from "./deciding.js";
import { COMMENT_CHARS_MAX, renderTimingComment } from "./comment.js";
import { forestCharts } from "./forest.js";
import { packRaw } from "./pack.js";
import { decodeTimes, encodeTimes, wholeRow, type SlimRow, type WarmUpTimes } from "./raw.js";
import { densityChart, differencesChart, distributionChart } from "./row-charts.js";
import { intervalText, measuredRows } from "./rows.js";
import { timeLineChart } from "./time-line.js";

const PIPE = new PassThrough() as unknown as NodeJS.WriteStream;

function timed(
  id: string,
  state: Verdict["state"],
  delta: number | null,
  verdict: Partial<Verdict> = {},
  more: Partial<TimingRow> = {},
): TimingRow {
  const row = rowOf(id, 2, { quads: 1, change: Math.expm1(delta ?? 0) });
  const numbers = {
    standardError: 0.004,
    pRegressed: 1e-4,
    pImproved: 0.000099,
    pEquivalent: 0.123456,
    detectable: 0.03,
    rounds: 8,
    look: 1,
  };
  const found =
    delta === null
      ? {}
      : { ...numbers, delta, ci95: [delta - 0.01, delta + 0.02] as [number, number] };
  return { ...row, verdict: { ...row.verdict, state, ...found, ...verdict }, ...more };
}

function exact(
  id: string,
  metric: string,
  state: Verdict["state"],
  [base, head]: [number, number],
  verdict: Partial<Verdict> = {},
): TimingRow {
  const kind = id.startsWith("size/") ? "size" : "exact";
  const delta = kind === "size" ? Math.log(head / base) : null;
  return timed(
    id,
    state,
    null,
    { delta, ...verdict },
    { kind, metric, unit: "bytes", exact: { base, head }, rounds: [] },
  );
}

function recordOf(rows: readonly TimingRow[], header: Partial<TimingHeader> = {}): TimingRecord {
  const canaries = [{ id: "canary/x", delta: 0.05, stable: true }];
  const all = [timed("canary/x", "inconclusive", null), ...rows];
  return {
    header: { ...randomRecord([]).header, rows: all.length, canaries, ...header },
    rows: all,
  };
}

const TIMES = [
  timed("a/fast", "improved", -0.1),
  timed("a/faster", "improved", -0.3, { floor: 0.05 }),
  timed("a/slow", "regressed", 0.06),
  timed("a/slower", "regressed", 0.1, { floor: 0 }),
  timed("/same", "equivalent", 0.001, {}, { overhead: 0.02 }),
  timed("/same", "equivalent", 0.002, {}, { metric: "heap", unit: "bytes/call" }),
  timed("open", "inconclusive", 0.016, { note: "budget", detectable: 10 }),
  timed("noisy", "advisory", 0.9, { floor: 0.11, detectable: 9.9, note: "budget" }),
  timed(
    "gone",
    "inconclusive",
    null,
    {},
    { status: "missing-head", note: "not declared", rounds: [] },
  ),
];
const lacking = (row: TimingRow, status: TimingRow["status"]): TimingRow => ({
  ...row,
  status,
  exact: null,
  note: "too old",
});
const EXACT = [
  exact("protocol/a", "rounds", "same", [7, 7]),
  exact("protocol/a", "digest", "behaviour-changed", [1, 2]),
  exact("protocol/b", "bytes", "behaviour-changed", [4000, 5000], { delta: 0.2, ci95: [0.1, 0.3] }),
  exact("protocol/b", "digest", "behaviour-changed", [1, 2]),
  exact("protocol/b", "allKnow", "behaviour-changed", [1, 2], { delta: 0.2 }),
  lacking(exact("protocol/c", "rounds", "inconclusive", [1, 1]), "missing-base"),
  exact("size/d/same.js", "raw", "same", [5, 5]),
  exact("size/d/b.js", "raw", "advisory", [100, 102]),
  exact("size/d/a.wasm", "raw", "regressed", [100, 130], { note: "over the limit" }),
  ...["gzip", "brotli", "section code", ...[..."fghi"].map((name) => `function ${name}`)].map(
    (metric, at) => exact("size/d/a.wasm", metric, "advisory", [50, 52 + at]),
  ),
  exact("size/d/c.js", "raw", "improved", [100, 90]),
  lacking(exact("size/d/old.js", "raw", "inconclusive", [1, 1]), "missing-head"),
  lacking(exact("size/d/new.js", "raw", "inconclusive", [1, 1]), "missing-base"),
];
const accepting = (row: TimingRow, outcome: Accepted["outcome"]): Accepted => {
  const entry = {
    benchmark: row.id,
    commits: { from: "a" },
    limit: 8,
    reason: "checks",
    owner: "ana",
    expires: "2999-01-01",
  };
  return { entry, outcome, row };
};

describe("a report", () => {
  it("of rows in every state", () => {
    const record = recordOf([...TIMES, ...EXACT], {
      commits: { base: "ab".repeat(20), head: null },
    });
    const options = {
      accepted: [accepting(TIMES[2]!, "accepted"), accepting(TIMES[3]!, "over its limit")],
      requireAll: true,
    } as const;
    expect(contentLines(pairedContent([record], options))).toMatchSnapshot();
    expect(renderTimingSummary(record, "a.jsonl", options.accepted, PIPE)).toMatchSnapshot();
    expect(renderTimingComment([record], options)).toMatchSnapshot();
  });

  it("has one answer and one state for each kind of record", () => {
    const moved = [
      { id: "canary/x", delta: 0.051, stable: true },
      { id: "canary/y", delta: -0.2, stable: false },
    ];
    const failed = timed("f", "inconclusive", 0.5, {}, { status: "failed", note: "it ended" });
    const cases: TimingRecord[][] = [
      [],
      [recordOf([])],
      [recordOf([failed, { ...failed, id: "g", status: "incorrect" }, TIMES[2]!])],
      [recordOf(TIMES.slice(4, 5), { canaries: moved })],
      [recordOf(TIMES.slice(4, 5), { status: "partial" })],
      [recordOf(TIMES.slice(6, 8))],
      [recordOf([TIMES[0]!, EXACT[1]!, EXACT[7]!])],
      [recordOf(EXACT.slice(0, 1))],
      [
        recordOf(TIMES.slice(2, 3)),
        recordOf(TIMES.slice(0, 3), { id: "b", seed: 2, createdAt: "2026-01-02" }),
      ],
    ];
    const comments = cases.map((records) =>
      renderTimingComment(
        records,
        records[0]?.header.canaries.length === 2 ? { strict: true } : {},
      ),
    );
    expect(comments.map((comment) => comment.split("\n")[2]).join("\n")).toMatchSnapshot();
    expect(
      briefLines(
        cases.map((records) => pairedContent(records)),
        comments,
      ),
    ).toMatchSnapshot();
    expect(canaryWords(moved.slice(0, 1))).toMatch(/too much variance/);
  });

  it("names an undecided slower row first when the other slowdown is accepted", () => {
    const record = recordOf([timed("a", "regressed", 0.5), timed("b", "inconclusive", 0.3)]);
    const rest = {
      commits: { from: "a" },
      limit: 99,
      reason: "r",
      owner: "o",
      expires: "2099-01-01",
    };
    const accepted: Accepted[] = [
      {
        entry: { benchmark: "a", ...rest },
        outcome: "accepted",
        row: record.rows.find(({ id }) => id === "a")!,
      },
    ];
    const { answer, notes } = pairedContent([record], { accepted });
    expect([answer, notes[0]].join(" ")).toMatch(
      /^Benchmark b may be slower.*\. Benchmark a is slower/,
    );
    expect(renderTimingSummary(record, undefined, accepted, PIPE)).toMatch(
      /^\? Benchmark b may be/,
    );
  });

  it("reports how many rounds would decide the open rows", () => {
    const way = (...verdicts: Partial<Verdict>[]): string | undefined =>
      decidingWords(
        measuredRows([
          recordOf(
            verdicts.map((each) => timed("a", "inconclusive", -0.01, { floor: 0, ...each })),
          ),
        ]),
      )[0];
    // 8 rounds with an error of 0.4 % need 8 (2.5 x 0.4 / 1)^2 = 8 rounds at a distance of 1 %.
    expect(way({ standardError: 0.0039 }, { standardError: 0.0042 })).toBe(
      "To decide 2 benchmarks, use --rounds 10 --budget 1m.",
    );
    expect(way({ standardError: 0.0109 })).toContain("--rounds 60 ");
    expect(way({ delta: Math.log1p(0.02), floor: 0.02, standardError: 0.0000799 })).toContain(
      "--rounds 32 ",
    );
    for (const text of [way({ standardError: 0.011 }), way({ obstacle: "unstable" })])
      expect(text).toContain("a quieter machine");
    const early = { look: 0, rounds: 1, delta: null, standardError: null };
    expect(way(early)).toContain("--rounds 8 ");
    const ten = Math.log(10);
    expect(
      [intervalText([-ten, ten]), intervalText([-2.31, 0]), intervalText([0, 2.31])].map(
        (text) => text === "wider than 10×",
      ),
    ).toEqual([false, true, true]);
  });
});

describe("long lists", () => {
  const many = (count: number, name = "r"): TimingRow[] =>
    Array.from({ length: count }, (_, at) =>
      timed(`${name}${at}`, "equivalent", at === 3 ? null : ((at % 2) - 0.5) * 1e-4 * at ** 2),
    );

  it("of rows are cut into charts, whose axis contains most intervals", () => {
    const lists = [
      many(16),
      many(57),
      [timed("a", "regressed", 3), timed("b", "regressed", Math.log(10))],
      [timed("a", "same", 0.009, { ci95: null, floor: 0 })],
    ];
    expect(
      lists.flatMap((rows) => partLines(forestCharts(measuredRows([recordOf(rows)])))).join("\n"),
    ).toMatchSnapshot();
    expect(briefLines([pairedContent([recordOf(many(10))])])).toMatchSnapshot();
  });

  it("of rows, changes, machines and commands are cut in a comment and in the terminal", () => {
    const changes = (count: number) =>
      Array.from({ length: count }, (_, at) =>
        exact(
          `protocol/${"p".repeat(at === 0 ? 220 : 1)}${at}`,
          "bytes",
          "behaviour-changed",
          [1, 2],
        ),
      );
    const { environment } = recordOf([]).header;
    const apart = (count: number) =>
      Array.from({ length: count }, (_, at) =>
        recordOf([], {
          command: "c".repeat(1500 + at),
          environment: { ...environment, cores: 1 + at },
        }),
      );
    const cases = [
      [recordOf([...many(20, "n".repeat(79)), ...changes(10)])],
      [recordOf([...many(21), ...changes(11)])],
      apart(3),
      apart(4),
      [recordOf(many(420, "n".repeat(79)))],
    ];
    const lines = cases.map((records) => {
      const texts = [renderTimingComment(records), renderTimingSummary(records[0]!, "a", [], PIPE)];
      expect(texts[0]!.length).toBeLessThan(COMMENT_CHARS_MAX);
      return texts
        .map(
          (text) =>
            `${text.length} characters, ${text.match(/and \d+ more.*|\d+ benchmarks omitted|All \d+ benchmarks/g)?.join("; ")}`,
        )
        .join("\n");
    });
    expect(lines.join("\n\n")).toMatchSnapshot();
  });
});

it("charts of one row have every quad and block in its place", () => {
  const noisy = rowOf("a", 3, { change: 0.015, noise: 0.03, drift: 0.02, quads: 17, confirms: 1 });
  const [first, ...others] = noisy.rounds;
  const wild = { order: "ABBA", ns: [100, 2000, 2000, 100] } as const;
  const tiers = { run: true, loop: true, exports: null, deopts: 0, blocks: 5 };
  const warmUp = {
    ...first!.warmUp,
    head: { state: "flat" as const, ns: Array.from({ length: 61 }, (_, at) => 800 - at) },
  };
  const rows: TimingRow[] = [
    {
      ...noisy,
      rounds: [{ ...first!, warmUp, quads: [{ ...wild, ns: [...wild.ns] }] }, ...others],
      evidence: { allocated: null, tiers: { base: null, head: tiers } },
    },
    rowOf("b", 1, { change: -0.5, noise: 0.9 }),
    rowOf("c", 2, { noise: 0.08, quads: 9 }),
    {
      ...rowOf("d", 0),
      rounds: [
        {
          ...randomRound(1, false, { noise: 0, drift: 0 }),
          warmUp: { base: { state: "flat", ns: [] }, head: { state: "flat", ns: [] } },
        },
      ],
    },
  ];
  expect(
    partLines(
      rows.map((row) => [distributionChart(row), differencesChart(row), timeLineChart(row)]),
    ).join("\n"),
  ).toMatchSnapshot();
});

describe("raw times in a page", () => {
  const unpacked = (text: string): unknown =>
    JSON.parse(inflateRawSync(Buffer.from(text, "base64")).toString());
  const record = recordOf(
    Array.from({ length: 14 }, (_, at) => timed(`r${at}`, "equivalent", at / 1000)),
  );

  it("are stored as whole nanoseconds of a block above the minimum", () => {
    expect([encodeTimes([2.26, 1.04], 10), encodeTimes([], 10)]).toEqual([
      { least: 10, times: [13, 0] },
      { least: 0, times: [] },
    ]);
    expect(decodeTimes({ least: 0, times: [13, 0] }, 10)).toEqual([1.3, 0.1]);
    expect(encodeTimes([2.26], 0)).toEqual({ least: 0, times: [2.26] });
  });

  it("are exact while they fit, then rounded, and then those of the first twelve rows come first", () => {
    const size = (limit: number, count?: number): number =>
      packRaw([record], limit)
        .packed.rows.slice(0, count)
        .reduce((sum, { quads, warmUps }) => sum + quads!.length + warmUps!.length, 0);
    const counts = (limit: number): string => {
      const { packed, quads, warmUps } = packRaw([record], limit);
      return lineOf([packed.isExact, quads, warmUps]);
    };
    const whole = size(1e6);
    const twelve = size(whole - 1, 12);
    const next = packRaw([record], whole - 1).packed.rows.slice(12);
    const allQuads = twelve + next.reduce((sum, { quads }) => sum + quads!.length, 0);
    const limits = [whole, whole - 1, allQuads, twelve + 300, twelve, 300];
    expect(limits.map(counts).join()).toBe(
      "[true, 15, 15],[false, 15, 15],[false, 15, 12],[false, 12, 12],[false, 12, 12],[false, 0, 0]",
    );
    for (const { quads, warmUps, place } of packRaw([record]).packed.rows) {
      expect(wholeRow(unpacked(quads!) as SlimRow, unpacked(warmUps!) as WarmUpTimes, 0)).toEqual(
        record.rows[place],
      );
    }
  });
});

it("draws the densities of base and head with their peaks at their times", () => {
  const { model } = densityChart(rowOf("a", 8, { change: 0.1 }));
  const peaks =
    model.kind === "lines"
      ? model.series.map(({ points }) => points.find(([, y]) => y === 1)![0])
      : [];
  expect(peaks.map((ns) => Math.round(ns / 10))).toEqual([70, 77]);
});

describe("a gate in a terminal", () => {
  const terminal = Object.assign(new PassThrough(), { isTTY: true, columns: 80 });
  const gateOf = (rows: readonly TimingRow[]) => recordOf(rows, { purpose: "gate" });
  const linesOf = (rows: readonly TimingRow[]): string[] =>
    stripVTControlCharacters(renderTimingSummary(gateOf(rows), "a.jsonl", [], terminal)).split(
      "\n",
    );
  const equal = Array.from({ length: 40 }, (_, at) => timed(`equal/${at}`, "equivalent", 0.001));

  it("states one slow row once, with its task, however many others ran", () => {
    const lines = linesOf([...equal, timed(`${"folder/".repeat(9)}the task`, "regressed", 0.2)]);
    expect(lines.length).toBeLessThanOrEqual(5);
    expect(lines.join(" ").match(/the task|22\.1|limit is 2.%/g)).toHaveLength(3);
    expect(lines.at(-1)).toMatch(/1 regressed, 40 equivalent/);
  });

  it("answers a slower round with its limit and its cause, in a log too", () => {
    const ofRun = { isTrial: true, label: "time per round", unit: "ns/round" } as const;
    const part = (metric: string, delta: number) =>
      timed("scenario/a.yaml", "advisory", delta, {}, { ...ofRun, metric, isPart: true });
    const rows = [
      timed("scenario/a.yaml", "regressed", 0.2, {}, { ...ofRun, metric: "round" }),
      ...PARTS.map((metric, at) => part(metric, at === 1 ? 0.7 : 0)),
    ];
    const header = { purpose: "gate", leftOut: [{ file: "b.js", cause: "c", remedy: "r" }] };
    const text = renderTimingSummary(recordOf(rows, header as never), "a.jsonl", [], PIPE);
    // The suggested accept entry takes three more lines, and the written files two.
    expect(text.split("\n").length).toBeLessThanOrEqual(11);
    expect(text).toMatch(
      /\nA round is slower: \+22\.1.*The limit is 2.%\.\nBloom dedup takes 2\.01 times as long.*\nNot measured: b\.js/,
    );
  });

  it("fits when it passes, and hides no regression when it fails", () => {
    expect(linesOf(equal).length).toBeLessThan(15);
    const slower = equal.map(({ id }) => timed(id, "regressed", 0.2));
    expect(linesOf(slower).filter((line) => line.includes("▲"))).toHaveLength(40);
  });

  it("leads with the worst outcome and counts it, as the page and the comment do", () => {
    const id = "scenario/a.yaml";
    const outcome = {
      kind: "cluster",

      metric: "commitRate",
      label: "commits per second",
      unit: "number",
      exact: { base: 100, head: 90 },
    } as const;
    const rows = [
      timed(id, "improved", -0.5, {}, { metric: "round", label: "time per round", isTrial: true }),
      timed(id, "regressed", Math.log(0.9), {}, { ...outcome, rounds: [] }),
    ];
    const { status, tables, chart } = pairedContent([gateOf(rows)]);
    const page = JSON.stringify([tables, status]);
    for (const text of [linesOf(rows).join(), renderTimingComment([gateOf(rows)]), page]) {
      expect(text).toMatch(/commits per second\W+100\W+90\W.*time per round/s);
      expect(text).toMatch(/1 regressed\W+1 improved/);
    }
    expect(chart?.model).toMatchObject({ rows: [{ name: outcome.label }, {}] });
  });

  it("tells a broken base from a new benchmark, and marks neither as a failure", () => {
    const added = timed("a", "inconclusive", 0, {}, { status: "missing-base", rounds: [] });
    const text = linesOf([added, { ...added, id: "b", failsInBase: true }]).join("\n");
    expect(text).toMatch(/^a .* missing in base\nb .* broken in base$/m);
    expect(text).not.toMatch(/✗|missing-base/);
  });

  it("counts a file that has grown too much", () => {
    const rows = [equal[0]!, exact("size/a.wasm", "raw", "regressed", [100, 200])];
    expect(renderTimingComment([gateOf(rows)])).toContain("1 regressed");
  });
});

/**
 * Tests limits of run pages that generated records do not reach: the last accepted value, and the
 * first refused one.
 */
import { describe, expect, it } from "vitest";
import { runContent } from "./document.js";
import { moreTrials } from "./answer/certainty.js";
import { wholeText } from "../../table.js";
import { seriesCurve } from "./lines/curves.js";
import { knownRounds } from "./lines/known-rounds.js";
import { answerOf } from "./answer/answer.js";
import { factText } from "../../facts.js";
import { readPictures, recordsWithin } from "./picture/picture-data.js";
import { partsText, prepareRuns } from "./runs.js";
import { areSeriesLeftOut, withinPage } from "./series.js";
import type {
  Losses,
  Picture,
  RunRecord,
  Summary,
  TrialRecord,
} from "../../../records/run/record.js";
import {
  deflated,
  makeRecord,
  summarizeValues,
  withMeasures,
} from "../../../../test/report/fixture.js";
import { times } from "../../../../test/random.js";
import { zeroAxis } from "../../chart-axes.js";
import { withTable } from "../../chart-table.js";
import type { Format } from "../../format.js";

const RECORD = makeRecord({ name: "push", mode: "push", nodes: 4, trials: 3 });
const TRIAL = RECORD.arms[0]!.trials[0]!;
const packed = (...bytes: number[]): string => deflated(Uint8Array.from(bytes));

function pictured(changes: Partial<Picture>, lost?: Partial<Losses>): RunRecord {
  const picture = { ...RECORD.observed!.picture!, steps: 3, data: packed(1, 2, 3, 0), ...changes };
  const losses = lost && { losses: { cuts: [], lost: packed(0, 0, 0, 0), lostMax: 0, ...lost } };
  return { ...RECORD, observed: { ...RECORD.observed!, picture, ...losses } };
}

describe("a picture", () => {
  const read = (record: RunRecord) => readPictures(prepareRuns([record])).shown[0]!;
  const cut = (changes: object) => ({
    cuts: [{ first: 4, end: 4, from: 1, until: 4, ...changes }],
  });
  const place = (nodes: number): number[] => [nodes, 0, 0, 0];

  it("may reach each limit", () => {
    const places = packed(
      ...place(1),
      ...place(1),
      ...place(0),
      ...place(2),
      ...times(16, () => 9),
    );
    const changes = packed(...times(4, () => [1, 1, 1, 2, 2, 2, 3, 3, 0]).flat());
    const { stepCounts, lossCounts } = read(
      pictured({ width: 4096, height: 4096, places }, { ...cut({}), changes }),
    );
    expect(stepCounts).toEqual([1, 1, 1, 1]);
    expect(lossCounts).toMatchObject({ down: [0, 4, 0, 0], cut: [0, 0, 0, 0], everDown: 4 });
  });

  it.each<[Partial<Picture>, Partial<Losses> | undefined, string]>([
    [
      { width: 3, height: 1 },
      undefined,
      "width times height must be from 4 (the number of nodes) to 16777216, got 3",
    ],
    [{ width: 16_777_217, height: 1 }, undefined, "to 16777216, got 16777217"],
    [{ data: packed(1, 2, 3) }, undefined, "data must contain 4 bytes, got 3"],
    [{ data: packed(1, 2, 3, 0, 0) }, undefined, "data must contain 4 bytes, got 5"],
    [
      { data: packed(1, 2, 3, 0, 0, 0) },
      undefined,
      "data must be 4 bytes, compressed with raw deflate and base64-encoded",
    ],
    [{ data: packed(1, 2, 4, 0) }, undefined, "values from 0 to 3 (the number of steps), got 4"],
    [{ places: packed(...place(3), ...place(0)) }, undefined, "node counts add up to 4, got 3"],
    [{ places: packed(...place(4), ...place(7), 0) }, undefined, "node counts add up to 4, got 4"],
    [{ places: packed(...times(34, () => 0)) }, undefined, "32 bytes, compressed with raw deflate"],
    [{}, { lost: packed(0) }, "lost must contain 4 bytes, got 1"],
    [{}, cut({ end: 3 }), "cuts must lie within 4 nodes and 3 steps"],
    [{}, cut({ end: 5 }), "cuts must lie within 4 nodes and 3 steps"],
    [{}, cut({ until: 5 }), "cuts must lie within 4 nodes and 3 steps"],
    [{}, { changes: packed(4, 0, 0, 0, 0) }, "changes must contain steps from 0 to 3, got 4"],
    [{}, { changes: packed(0, 0, 0) }, "transitions of 4 nodes, got 3"],
    [{}, { changes: packed(0, 0, 0, 0, 1) }, "transitions of 4 nodes, got 4"],
    [{}, { changes: packed(...times(38, () => 0)) }, "36 bytes, compressed with raw deflate"],
  ])("is refused, case %#", (picture, losses, message) => {
    expect(() => read(pictured(picture, losses))).toThrow(message);
  });

  it("is left out when the pictures of a page exceed 3,400,000 characters", () => {
    // Base64 skips blanks.
    const sized = (length: number) => pictured({ data: packed(1, 2, 3, 0).padStart(length) });
    const runs = prepareRuns([
      sized(3_399_980),
      sized(21),
      sized(20),
      { ...RECORD, observed: null },
    ]);
    const pictures = readPictures(runs);
    expect(pictures.leftOut).toEqual([runs[1]]);
    const kept = recordsWithin(runs, pictures).map(
      ({ observed }) => observed && "picture" in observed,
    );
    expect(kept).toEqual([true, false, true, null]);
    const { sections } = runContent(runs.map(({ record }) => record));
    expect(JSON.stringify(sections)).toContain("this page omits the pictures of push (2).");
  });
});

it("leaves out series of more than 500,000 numbers", () => {
  const recordOf = (length: number, names: string[]): RunRecord => {
    const measures = Object.fromEntries(names.map((name) => [name, []]));
    const series = { time: { length } as number[], coverage: [], messages: [], measures };
    return { ...RECORD, arms: [{ ...RECORD.arms[0]!, trials: [{ ...TRIAL, series }] }] };
  };
  const most = [recordOf(125_000, ["a"])];
  const more = [recordOf(166_667, [])];
  expect([areSeriesLeftOut(most), areSeriesLeftOut(more)]).toEqual([false, true]);
  expect(withinPage(most)).toBe(most);
  expect(withinPage(more)[0]!.arms[0]!.trials[0]!.series).toEqual({
    time: [],
    coverage: [],
    messages: [],
  });
});

describe("curves", () => {
  const trialOf = (
    time: number[],
    stopped: TrialRecord["stopped"] = "round-limit",
  ): TrialRecord => {
    return {
      ...TRIAL,
      stopped,
      series: { time, coverage: time.map((at) => at * at), messages: [] },
    };
  };

  it("have 240 points at most", () => {
    const own = times(240, (at) => at * at);
    expect(seriesCurve([trialOf(own)]).points.map(([x]) => x)).toEqual(own);
    const { points } = seriesCurve([trialOf(times(479, (at) => 10 + at))]);
    expect(points).toEqual(times(240, (at) => [10 + 2 * at, (10 + 2 * at) ** 2]));
  });

  it("keep a trial's last value until its next one, and end with the first trial that was stopped", () => {
    const trials = [trialOf([0, 5], "coverage"), trialOf([0, 2, 6]), trialOf([0, 3, 6, 9])];
    expect(seriesCurve(trials).points).toEqual([[0, 0], [2, 0], [3, 4], [5, 9], [6, 36]]); // prettier-ignore
  });

  it("have a table with all rows up to 60, and with 24 rows beyond that", () => {
    let format: Format = "number";
    const rowsOf = (...lines: (readonly number[])[]): string => {
      const series = lines.map((xs) => ({
        label: "",
        style: 0,
        points: xs.map((x) => [x, x * x] as const),
      }));
      const x = zeroAxis("", format);
      const y = zeroAxis("", "number");
      return withTable({ id: "", title: "", summary: "", kind: "lines", x, y, series })
        .table.rows.map((row) => row.map((cell) => wholeText(cell).replace(/,|\sms/g, "")))
        .join(" ");
    };
    expect(rowsOf([7])).toBe("7,49");
    expect(rowsOf([2, 10], [1, 4])).toBe("1,–,1 2,4,– 4,–,16 10,100,–");
    format = "duration";
    expect(rowsOf([2, 10], [1, 4])).toBe("1,–,1 2,4,6 4,28,16 10,100,–");
    format = "number";
    expect(rowsOf(times(60, (x) => x)).split(" ")).toHaveLength(60);
    expect(rowsOf(times(61, (x) => x)).replace(/,\d+/g, "")).toBe(
      "0 3 5 8 10 13 16 18 21 23 26 29 31 34 37 39 42 44 47 50 52 55 57 60",
    );
  });
});

const summaryOf = (mean: number, half: number, count = 3): Summary & { mean: number } => {
  return { ...summarizeValues([mean]), count, mean, ci95: [mean - half, mean + half] };
};

it("reports how many trials would distinguish two means", () => {
  // The intervals reach 5 together.
  const textOf = (gap: number, count: number): string =>
    moreTrials(summaryOf(10, 3, count), summaryOf(10 + gap, 4));
  expect([textOf(2, 3), textOf(10, 3), textOf(0.5, 10), textOf(0.4999, 10), textOf(0, 3)]).toEqual([
    "about 19 trials of each would settle the question",
    "about 4 trials of each would settle the question",
    "about 1,000 trials of each would settle the question",
    "more trials would narrow the intervals",
    "more trials would narrow the intervals",
  ]);
});

it("describes the effect of a change by its size", () => {
  const effect = (before: number[], after: number[]): string => {
    const records = [before, after].map((size) =>
      withMeasures(RECORD, { size }, { answer: ["size"] }),
    );
    const { sentence, facts } = answerOf(prepareRuns(records));
    return `${sentence} | ${factText(facts[0]!)}`;
  };
  const around = (mean: number, by: number): number[] => [mean - by, mean, mean + by];
  const sure = [150, 149, 10, 11, 0].map((mean) => effect(around(100, 0), around(mean, 0)));
  const open = [
    [100.1, 0.1],
    [101, 4],
    [101, 7],
    [105, 20],
    [106, 20],
    [94, 20],
    [300, 290],
  ].map(([mean, by]) => effect(around(100, by! / 3), around(mean!, by!)));
  expect([...sure, ...open].join("\n")).toMatchSnapshot();
});

it("shortens labels beyond 72 characters", () => {
  const labelOf = (title: string): string =>
    prepareRuns([withMeasures(RECORD, {}, { title })])[0]!.label;
  expect(labelOf("a".repeat(72))).toBe("a".repeat(72));
  expect(labelOf("a".repeat(73))).toBe(`${"a".repeat(71)}…`);
});

it("never rounds the largest part of a network up to all nodes", () => {
  const textOf = (parts: number, largestComponent: number) =>
    partsText({ nodes: 100_000, network: { parts, largestComponent } });
  expect([textOf(1, 100_000), textOf(2, 99_999), textOf(2, 99_129), textOf(1200, 98_765)]).toEqual([
    undefined,
    "in 2 parts, the largest with 99.99 % of the nodes",
    "in 2 parts, the largest with 99.12 % of the nodes",
    "in 1,200 parts, the largest with 98.8 % of the nodes",
  ]);
});

it("knows published rounds only for their settings", () => {
  const { scenario } = RECORD;
  const known = ["push", "pull", "push-pull"].map((protocol) =>
    knownRounds({ ...scenario, protocol })!,
  );
  expect(known.map(({ slope }) => slope.toFixed(3))).toEqual(["1.693", "1.000", "0.631"]);
  expect(known.map((rule) => rule.rounds(1024).toFixed(2))).toEqual(["18.11", "13.79", "9.10"]);
  const others: Partial<typeof scenario>[] = [
    { protocol: "toString" },
    { parameters: { fanout: 2 } },
    { parameters: { fanout: 1, activeRounds: 1 } },
    { parameters: { fanout: 1, fanoutMean: 1 } },
    { network: { topology: "ring" } },
    { network: { topology: "complete", lossRatio: 0.1 } },
    { clock: { ...scenario.clock, kind: "event" } },
  ];
  expect(others.flatMap((changes) => knownRounds({ ...scenario, ...changes }) ?? [])).toEqual([]);
  expect(knownRounds({ ...scenario, network: { topology: "complete" } })).toBe(known[0]);
});

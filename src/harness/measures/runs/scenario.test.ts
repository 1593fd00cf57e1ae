/** The verdicts of a scenario, on generated trials. */
import { expect, it } from "vitest";
import { applyAccept, isExcused } from "../../../records/timing/accept.js";
import { endingOf } from "../../../records/timing/ending.js";
import {
  seriesName,
  withoutLoad,
  type TimingRecord,
  type TimingRow,
} from "../../../records/timing/record.js";
import { sum } from "../../../shared/statistics/sum.js";
import { uniform } from "../../verdicts/random.js";
import { clearLevelOf } from "../../verdicts/clear.js";
import { compareRuns, withWarnings } from "./compare.js";
import type { Opened, Outcome, Trial } from "./messages.js";
import { scenarioComparison, TIMED_ROWS_MAX } from "./scenario.js";

const OUTCOMES: Outcome[] = [
  { name: "falsePositiveRate", unit: "share", better: "lower" },
  { name: "memory", unit: "bytes", better: "lower" },
  { name: "time", unit: "rounds", better: "lower" },
  { name: "commits", unit: "number", better: "higher" },
  { name: "busiestLoad", unit: "number", better: "lower", isLoad: true },
];
const METRICS = { falsePositiveRate: 0.01, memory: 64, time: 10, commits: 100 };
type Edit = () => Partial<Trial>;

function rowsFor(base: Edit, head: Edit, affordableRounds = Infinity, confirmsOne = true) {
  const plan = {
    id: "scenario/a.yaml",
    roots: { base: "", head: "" },
    sources: { base: { root: "", args: [] }, head: { root: "", args: [] } },
    seed: 1,
    floor: 0,
    floorOf: () => 0.02,
    signal: new AbortController().signal,
    rule: { seed: 1, looks: [4, 8, 14, 20], clearLevel: clearLevelOf(TIMED_ROWS_MAX) },
    scenarioCount: 1,
    confirmsOne,
  };
  const opened = {
    scenario: { nodes: 1000, files: { filter: {} } },
    outcomes: OUTCOMES,
  } as unknown as Opened;
  const usual = { digest: "0", rounds: 10, elapsedMs: 100, kernelMs: { dedup: 10 } };
  const trialsOf = (edit: Edit): Trial[] =>
    [edit(), edit()].map((one) => ({ ...usual, ...one, metrics: { ...METRICS, ...one.metrics } }));
  const run = () =>
    Promise.resolve({
      opened: { base: opened, head: opened },
      trials: { base: trialsOf(base), head: trialsOf(head) },
    });
  const { rowsOf, next } = withWarnings(scenarioComparison(plan, 1e5));
  return compareRuns({
    run,
    rowsOf,
    next: (rows, count) => (count < affordableRounds ? next(rows, count) : "stop"),
  });
}

it("keeps one warning of each kind, and says which only the base has", async () => {
  const rows = await rowsFor(
    () => ({ queueDrops: 3, vacantRoles: ["leader"] }),
    () => ({ queueDrops: 7 }),
  );
  expect(rows.flatMap(({ warnings = [] }) => warnings.map(({ text }) => text))).toEqual([
    expect.stringContaining("dropped 7"),
    expect.stringMatching(/in the base.*leader/),
  ]);
});

const endingOfRows = (rows: readonly TimingRow[]) => {
  const header = { rows: rows.length, canaries: [], shard: { index: 1, count: 1 } };
  const record = { header, rows } as unknown as TimingRecord;
  return endingOf(record, { strict: true, failOnSuspect: true });
};

/** Sampling takes 3 of the base's 100 ms. */
const samplingRows = (sampling: number, elapsedMs: number, confirmsOne = true) =>
  rowsFor(
    () => ({ kernelMs: { dedup: 10, sampling: 3 } }),
    () => ({ kernelMs: { dedup: 10, sampling }, elapsedMs }),
    Infinity,
    confirmsOne,
  );

it.each([
  ["2.5 times as long", 7.5, 104.5, "regressed", "regressed"],
  ["a third longer", 4, 101, "regressed", "regressed"],
  ["a third longer, which the model gains", 4, 100, "advisory", "passed"],
  ["twice as long, which the model gains", 6.1, 100, "regressed", "regressed"],
  ["3 % longer", 3.09, 100.09, "regressed", "regressed"],
  ["1 % longer", 3.03, 100.03, "equivalent", "passed"],
  ["as long", 3, 100, "equivalent", "passed"],
])("judges a small kernel that takes %s", async (_, sampling, elapsedMs, state, ending) => {
  const rows = await samplingRows(sampling, elapsedMs);
  const { verdict, rounds } = rows.find(({ metric }) => metric === "sampling")!;
  expect([verdict.state, Math.exp(verdict.delta!)]).toEqual([state, expect.closeTo(sampling / 3)]);
  expect(rounds).toHaveLength(4);
  expect(rows.find(({ metric }) => metric === "round")!.verdict.state).toBe("equivalent");
  expect(endingOfRows(rows)).toBe(ending);
});

it.each([
  // Sampling takes 5 times as long, and adds 12 % to the round.
  ["scenario/a.yaml sampling", 450, 112, []],
  ["scenario/a.yaml sampling", 300, 112, ["round", "sampling"]],
  ["scenario/a.yaml sampling", 450, 140, ["round"]],
  ["scenario/a.yaml round", 15, 112, []],
  ["scenario/a.yaml", 15, 112, []],
  ["scenario/a.yaml", 10, 112, ["round", "sampling"]],
])(
  "an entry for %s with the limit %i and a trial of %i ms leaves %j",
  async (benchmark, limit, ms, left) => {
    const rows = await samplingRows(15, ms, false);
    const entries = [{ benchmark, limit, reason: "r" }];
    const accepted = await applyAccept(entries, rows, "a", () => Promise.resolve(true));
    const failing = rows.filter(
      (row) => row.verdict.state === "regressed" && !isExcused(accepted, row),
    );
    expect(failing.map(({ metric }) => metric)).toEqual(left);
  },
);

it("times both sides over the base's loaded rounds, and judges the whole trial too", async () => {
  const trialOf = (from: number, model: number[]): Partial<Trial> => {
    const none = model.map(() => 0);
    return {
      elapsedMs: sum(model),
      kernelMs: { dedup: 0 },
      loaded: { from, until: 4, bytesPerNode: 1 },
      partMsByRound: { sampling: none, dedup: none, merkleDiff: none, merkleUpdate: none, model },
    };
  };
  const rows = await rowsFor(
    () => trialOf(2, [1, 5, 10, 10, 4]),
    () => trialOf(1, [1, 5, 10, 10, 34]),
  );
  const times = rows.filter((row) => row.kind === "wall" && row.rounds.length > 0 && !row.isPart);
  expect(times.map((row) => [seriesName(row), Math.exp(row.verdict.delta!)])).toEqual([
    ["scenario/a.yaml round (loaded rounds)", 1],
    ["scenario/a.yaml trial (loaded rounds)", expect.closeTo(2)],
  ]);
  expect(withoutLoad(seriesName(times[0]!))).toBe("scenario/a.yaml round");
});

const bound = (falsePositiveRate: number) => ({
  metrics: { falsePositiveRate, withoutFalsePositive: 1 },
});

const load = (busiestLoad: number, choicesPerNode: number) => ({
  metrics: { busiestLoad, choicesPerNode },
});

it.each<[metric: string, state: string, base: Partial<Trial>, head: Partial<Trial>]>([
  ["dedup", "regressed", {}, { kernelMs: { dedup: 12 } }],
  ["round", "equivalent", {}, { rounds: 8 }],
  ["round", "improved", {}, { elapsedMs: 90 }],
  ["falsePositiveRate", "regressed", {}, { metrics: { falsePositiveRate: 0.02 } }],
  ["falsePositiveRate", "regressed", bound(1e-5), {}],
  ["falsePositiveRate", "same", bound(1e-5), bound(1e-4)],
  ["time", "regressed", {}, { metrics: { time: null } }],
  ["time", "regressed", {}, { lowerBounds: ["time"] }],
  ["time", "improved", { metrics: { time: null } }, {}],
  ["memory", "regressed", {}, { metrics: { memory: null } }],
  ["memory", "advisory", { metrics: { memory: null } }, {}],
  // The largest of 1,000 Poisson counts is about 62 for a mean of 40, and 22 for a mean of 10.
  ["busiestLoad", "equivalent", load(1.55, 40), load(2.2, 10)],
  ["busiestLoad", "regressed", load(1.55, 40), load(2.2, 40)],
  ["commits", "regressed", {}, { metrics: { commits: 50 } }],
  ["commits", "improved", {}, { metrics: { commits: 200 } }],
])("%s is %s from %j to %j", async (metric, state, base, head) => {
  const rows = await rowsFor(
    () => base,
    () => head,
  );
  expect(rows.find((row) => row.metric === metric)!.verdict.state).toBe(state);
});

it.each([
  [10, "undecided"],
  [1000, "passed"],
])(
  "with --fail-on-suspect, four seeds of %i commits for 100 end as %s",
  async (commits, ending) => {
    const rows = await rowsFor(
      () => ({}),
      () => ({ metrics: { commits } }),
      2,
    );
    const header = { rows: rows.length, canaries: [], shard: { index: 0, count: 1 } };
    const record = { header, rows } as unknown as TimingRecord;
    expect(endingOf(record, { failOnSuspect: true })).toBe(ending);
  },
);

it("fails at most 1 % of the runs whose sides differ only by chance", async () => {
  const random = uniform(1);
  const around = (value: number): number => value * (0.8 + 0.4 * random());
  const edit: Edit = () => ({
    elapsedMs: around(100),
    kernelMs: { dedup: around(10) },
    metrics: {
      falsePositiveRate: around(0.01),
      memory: random() < 0.5 ? null : 64,
      time: random() < 0.5 ? 5 : 6,
      commits: around(100),
    },
  });
  let failures = 0;
  for (let run = 0; run < 100; run++)
    if ((await rowsFor(edit, edit)).some(({ verdict }) => verdict.state === "regressed"))
      failures++;
  expect(failures).toBeLessThanOrEqual(1);
});

it.each([
  ["commits", { limit: 40 }, "over its limit"],
  ["commits", { limit: 60 }, "accepted"],
  ["memory", { limit: 1e9 }, "over its limit"],
  ["memory", { results: "changed" }, "accepted"],
] as const)("an accept entry for %s with %j is %s", async (metric, allowed, outcome) => {
  const rows = await rowsFor(
    () => ({}),
    () => ({ metrics: { commits: 50, memory: null } }),
  );
  const entry = {
    benchmark: `scenario/a.yaml ${metric}`,
    commits: { from: "a" },
    reason: "r",
    owner: "o",
    expires: "",
    ...allowed,
  };
  expect(await applyAccept([entry], rows, "a", () => Promise.resolve(true))).toMatchObject([
    { outcome },
  ]);
});

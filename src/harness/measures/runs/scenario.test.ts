/** The verdicts of a scenario, on generated trials. */
import { expect, it } from "vitest";
import { applyAccept } from "../../../records/timing/accept.js";
import { endingOf } from "../../../records/timing/ending.js";
import type { TimingRecord } from "../../../records/timing/record.js";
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

function rowsFor(base: Edit, head: Edit, affordableRounds = Infinity) {
  const plan = {
    id: "scenario/a.yaml",
    roots: { base: "", head: "" },
    sources: { base: { root: "", args: [] }, head: { root: "", args: [] } },
    seed: 1,
    floor: 0,
    floorOf: () => 0,
    signal: new AbortController().signal,
    rule: { seed: 1, looks: [4, 8, 14, 20], clearLevel: clearLevelOf(TIMED_ROWS_MAX) },
    scenarioCount: 1,
    confirmsOne: true,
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

it("estimates each part of the round, but fails no head that only moves work", async () => {
  const rows = await rowsFor(
    () => ({ kernelMs: { dedup: 10, sampling: 30 } }),
    () => ({ kernelMs: { dedup: 10, sampling: 60 } }),
  );
  const times = rows.filter(({ kind }) => kind === "wall");
  expect(
    times.map(({ metric, verdict }) => [metric, verdict.state, ...verdict.ci95!.map(Math.exp)]),
  ).toEqual([
    ["dedup", "equivalent", 1, 1],
    ["round", "equivalent", 1, 1],
    ["sampling", "advisory", expect.closeTo(2), expect.closeTo(2)],
    ["model", "advisory", expect.closeTo(0.5), expect.closeTo(0.5)],
  ]);
  const header = { rows: rows.length, canaries: [], shard: { index: 1, count: 1 } };
  const record = { header, rows } as unknown as TimingRecord;
  expect(endingOf(record, { strict: true, failOnSuspect: true })).toBe("passed");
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

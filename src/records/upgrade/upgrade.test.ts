/** An upgrade gives old records today's form, adds no figure that they did not measure, and leaves today's alone. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import * as z from "zod";
import { benchRecordSchema } from "../bench/record.js";
import { recordSchema, type StoredRun, type TrialRecord } from "../run/record.js";
import { sweepRecordSchema } from "../sweep/record.js";
import { upgradeTrial } from "../upgrade-results.js";
import { upgradeBench } from "./bench.js";
import { upgradeRun, upgradingRunSchema } from "./run.js";
import { upgradeSweep } from "./sweep.js";

const stored = (name: string): unknown =>
  JSON.parse(
    readFileSync(join(import.meta.dirname, "../../../test/promises/stored", name), "utf8"),
  );

const run = recordSchema.parse(stored("run-1.json"));
const sweep = sweepRecordSchema.parse(stored("sweep-1.json"));
const bench = benchRecordSchema.parse(stored("bench-1.json"));

const withScenario = (fields: Partial<StoredRun["scenario"]>): StoredRun => ({
  ...run,
  scenario: { ...run.scenario, ...fields },
});

function expectStable<Stored, Today extends Stored>(
  record: Stored,
  schema: z.ZodType<Stored>,
  upgrade: (record: Stored) => Today,
): void {
  const before = structuredClone(record);
  const once = upgrade(record);
  expect(record).toEqual(before);
  expect(once).not.toEqual(before);
  expect(upgrade(schema.parse(JSON.parse(JSON.stringify(once))))).toEqual(once);
}

it("leaves the original alone, and gives a valid record that needs no second upgrade", () => {
  expectStable(run, recordSchema, upgradeRun);
  expectStable(sweep, sweepRecordSchema, upgradeSweep);
  expectStable(bench, benchRecordSchema, upgradeBench);
});

it("renames the times to coverage, but not a model's own measure of such a name", () => {
  const [arm] = upgradeRun(run).arms;
  expect(arm!.summary["timeTo99"]).toEqual(run.arms[0]!.summary["roundsTo99"]);
  expect(arm!.trials[0]!.metrics["timeTo99"]).toBe(run.arms[0]!.trials[0]!.metrics["roundsTo99"]);
  const { runs } = upgradeSweep(sweep);
  expect(runs[0]!.summary["timeTo99"]).toEqual(sweep.runs[0]!.summary["roundsTo99"]);
  expect(JSON.stringify([arm, runs])).not.toContain("roundsTo");

  const measures = { roundsTo99: { unit: "number", meaning: "of my own" } } as const;
  expect(upgradeRun({ ...run, measures }).arms[0]!.summary).toHaveProperty("roundsTo99");
});

describe("a run", () => {
  it("gets its main measures from its model, but nothing that only a run could tell", () => {
    const { scenario, arms, digestKind } = upgradeRun(run);
    expect(scenario.answer).toContain("timeTo99");
    expect([scenario.stop, scenario.recovery, digestKind]).toEqual([
      undefined,
      undefined,
      undefined,
    ]);
    expect(arms[0]!.trials[0]!.digest).toBe(run.arms[0]!.trials[0]!.digest);
  });

  it("with profiles of trials and no call tree gets each function as a root, with its mean share", () => {
    const [arm] = run.arms;
    const trials = [0.25, 0.75].map((share) => ({
      ...arm!.trials[0]!,
      profile: [{ name: "f", place: "a.ts:1", share }],
    }));
    const profiled = { ...run, arms: [{ ...arm!, trials }] };
    expect(upgradeRun(profiled).arms[0]!.profile).toMatchObject({
      of: "trial",
      sampleCount: 0,
      calls: [{ name: "f", parent: -1, totals: [0.5] }],
    });
    expect(upgradeRun(run).arms[0]).not.toHaveProperty("profile");
    expectStable(profiled, recordSchema, upgradeRun);
  });

  it("of a user's protocol is not described by the built-in model of that name", () => {
    const measures = { joined: { unit: "number", meaning: "nodes that joined" } } as const;
    const upgraded = upgradeRun({ ...withScenario({ steps: "0".repeat(32) }), measures });
    expect(upgraded.scenario).toMatchObject({ answer: ["joined", "bytesPerNode"], omitted: [] });
    expect(upgraded.measures).toEqual(measures);
  });

  it.each([
    [true, null],
    [false, false],
  ])("on one backend turns the agreement %s into %s", (digestsEqual, expected) => {
    const alone = { ...run, arms: run.arms.slice(0, 1), agreement: { digestsEqual } };
    expect(upgradeRun(alone).agreement.digestsEqual).toBe(expected);
  });

  it("learns from its events when the last fault ends, without their repetitions", () => {
    const events = [
      { name: "outage", from: 2, until: 5 },
      { name: "", from: 12, until: 15 },
      { name: "cut", from: 4, until: null },
    ];
    const { recovery } = upgradeRun(withScenario({ events })).scenario;
    expect(recovery).toEqual({ lasting: {}, faultEnd: 5, spreadStart: 0 });
  });

  it("lists a full table of connections as an overflow, unless it is known to be harmless", () => {
    const trial: TrialRecord = { ...run.arms[0]!.trials[0]!, busyClosed: 3 };
    expect(upgradeTrial(trial).overflows).toMatchObject([{ cap: "keptConnections", count: 3 }]);
    expect(upgradeTrial({ ...trial, fullTableMessages: 0 }).overflows).toBeUndefined();
  });

  it("is upgraded by the package's schema, which still gives a JSON Schema", () => {
    expect(upgradingRunSchema.parse(stored("run-1.json"))).toEqual(upgradeRun(run));
    expect(upgradingRunSchema.safeParse({ ...run, arms: 1 }).success).toBe(false);
    expect(z.toJSONSchema(upgradingRunSchema).required).toContain("scenario");
  });
});

it("gives each run of a sweep its own settings, and its warning", () => {
  const runs = sweep.runs.map((each) => ({ ...each, scenario: undefined, unsure: "it is 3 ms" }));
  const upgraded = upgradeSweep({ ...sweep, runs });
  const at = sweep.settings.findIndex(({ field }) => field === "parameters.fanout");
  expect(upgraded.runs.map(({ scenario }) => scenario!.parameters!["fanout"])).toEqual(
    runs.map(({ values }) => values[at]),
  );
  expect(upgraded.runs[0]!.warnings).toEqual([{ kind: "it is #", text: "it is 3 ms" }]);
});

it("keeps a kernel's ratio from one process, and drops its interval", () => {
  const ratiosOf = ({ rows }: typeof bench) => rows[0]!.arms.flatMap((arm) => arm.overWasm ?? []);
  expect(ratiosOf(bench)[0]!.ci95[0]).not.toBeNull();
  expect(ratiosOf(upgradeBench(bench))).toEqual(
    ratiosOf(bench).map(({ ratio }) => ({ ratio, ci95: [null, null] })),
  );
});

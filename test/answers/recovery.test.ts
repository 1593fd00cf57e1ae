/** Times under a fault include the recovery, in headlines, goals, sweeps and `tune`. The expected rounds come from a plain loop. */
import { expect, it } from "vitest";
import type { RunRecord } from "../../src/records/run/record.js";
import { upgradeRun } from "../../src/records/upgrade/run.js";
import { runContent } from "../../src/report/documents/run/document.js";
import { raceTrial } from "../../src/runs/sweeps/tune.js";
import { hearsayHere } from "../cli/in-process.js";
import { recordOf, runOf, scenarioOf, sweptOf, type Settings } from "./inline.js";

const crash = (protocol: string, share: number, from: number, until: number): Settings => ({
  protocol,
  nodes: 300,
  trials: 5,
  environment: { outages: [{ share, from, until, state: "lost" }] },
});
const LATE_CRASH = crash("push-pull", 0.5, 30, 35);
const stored = ({ arms }: RunRecord, name: string): number => arms[0]!.summary[name]!.mean!;

it.each([
  ["timeToEqual", 103, 110, crash("replica-sync", 0.1, 3, 100)],
  ["timeToEqual", 50, 62, crash("replica-sync", 0.9, 30, 35)],
  ["timeTo100", 36, 41, LATE_CRASH],
])("%s is between %i and %i rounds", async (name, least, most, settings) => {
  const record = await recordOf({ ...settings, goals: [`${name} <= 29`] });
  const lasting = stored(record, `${name}Lasting`);
  expect(lasting).toBeGreaterThan(least);
  expect(lasting).toBeLessThan(most);
  expect(stored(record, name)).toBeLessThan(29);
  const faultEnd = record.scenario.events![0]!.until!;
  expect(stored(record, `${name}AfterFault`)).toBeCloseTo(lasting - faultEnd);
  expect(record.goals).toMatchObject([{ measure: name, state: "missed", value: lasting }]);
  expect(runContent([{ ...record, goals: [] }]).facts![0]!.value).toBe(lasting);
});

it("a sweep compares the times after a rolling restart", async () => {
  const { facts } = await sweptOf({
    protocol: "replica-sync",
    nodes: 20,
    parameters: { compareEvery: [2, 32] },
    environment: {
      outages: [{ first: 0, count: 20, batchSize: 1, from: 30, until: 32, state: "lost" }],
    },
  } as unknown as Settings);
  const { before, value } = facts![0]!;
  expect(before!.value).toBeGreaterThan(70);
  expect(before!.value).toBeLessThan(76);
  expect(value).toBeGreaterThan(76);
});

it("tune's cost includes the recovery", async () => {
  const [trial] = (await recordOf(LATE_CRASH)).arms[0]!.trials;
  expect(raceTrial(await scenarioOf(LATE_CRASH), "timeTo100", trial!).cost).toBeGreaterThan(35);
});

it("a state that is lost for good misses its goal", async () => {
  const { goals } = await recordOf({
    ...crash("push", 0.5, 40, 45),
    parameters: { activeRounds: 12 },
    goals: ["timeTo100 <= 25"],
  });
  expect(goals).toMatchObject([{ state: "missed", value: null }]);
});

it("a round limit within the fault leaves goals undecided", async () => {
  const { goals } = await recordOf({
    ...crash("push-pull", 0.1, 3, 100),
    stop: { maxRounds: 50 },
    goals: ["timeTo50 <= 20", "timeTo100 <= 200", "timeTo100AfterFault <= 10"],
  });
  expect(goals).toMatchObject(Array(3).fill({ state: "undecided", cutShort: true }));
});

it("a headline admits that all work came before the fault", async () => {
  const { answer } = await runOf({ ...crash("anti-entropy", 0.005, 200, 205), trials: 1 });
  expect(answer).toContain("measured before the fault ends");
});

it.each([
  ["k8s-endpoint-churn", 200],
  ["bt-pex", 5],
])("so does that of %s, whose work starts at random times", async (protocol, from) => {
  const { answer } = await runOf({
    protocol,
    ...(protocol === "k8s-endpoint-churn" && { parameters: { changes: 32 } }),
    nodes: 20,
    trials: 1,
    clock: { tickMs: 100 },
    network: { latency: "constant", latencyMs: 100 },
    environment: { partitions: [{ from, until: from + 2, share: 0.3 }] },
  });
  expect(answer).toContain("measured before the fault ends");
});

it("an old record keeps its time, and admits that it precedes the fault", async () => {
  const record = await recordOf(LATE_CRASH);
  const { recovery: _, ...scenario } = record.scenario;
  const { answer, facts } = runContent([upgradeRun({ ...record, scenario })]);
  expect(facts![0]!.value).toBe(stored(record, "timeTo100"));
  expect(answer).toContain("measured before the fault ends");
});

it("`list measures` has the times under a fault", async () => {
  const { stdout } = await hearsayHere(["list", "measures"]);
  for (const name of ["timeTo99Lasting", "timeTo100AfterFault", "timeToEqualAfterFault"])
    expect(stdout).toContain(name);
});

/** Laws that every simulated answer keeps, each over all models to which it applies. */
import { describe, expect, it } from "vitest";
import { connectedKinds } from "../../src/protocols/protocol.js";
import { protocols } from "../../src/protocols/registry.js";
import { warningsOf } from "../../src/records/run/warnings.js";
import { sweepContent } from "../../src/report/documents/sweep/document.js";
import { runInline } from "../../src/simulator/engine/inline.js";
import { rawTrialRecord } from "../../src/runs/trial-record.js";
import { limitationOf } from "../../src/simulator/scenario/domain.js";
import { resolveParameters } from "../../src/simulator/scenario/parameters.js";
import { sample } from "../sample.js";
import { stageOf } from "../trials.js";
import { plain, recordOf, scenarioOf, sweepRecordOf, type Settings } from "./inline.js";

const network = { latency: "constant", latencyMs: 5 } as const;
const trialOf = async (settings: Settings) =>
  (await recordOf({ trials: 1, ...settings })).arms[0]!.trials[0]!;

describe("without a crash or a cut, a message on a connection arrives", () => {
  const connected = protocols.filter(
    (each) => connectedKinds(each, resolveParameters(each, {}, String)) === true,
  );
  const cases = connected.flatMap(({ id }) =>
    ["uplinkKbps", "downlinkKbps"].map((link) => [id, link] as const),
  );

  it.each(sample(cases, 6))("%s with a low %s", async (protocol, link) => {
    const environment = { [link]: 16, datagramQueueMs: 1 };
    const trial = await trialOf({
      protocol,
      nodes: 20,
      network,
      environment,
      // A view change would withhold the count of lost messages.
      ...(protocol.startsWith("pbft") && { parameters: { viewTimeout: 60_000 } }),
      clock: { tickMs: 1 },
      stop: { maxRounds: 30 },
    });
    expect([trial.queueDrops, trial.metrics["lost"]]).toEqual([undefined, 0]);
    expect(trial.backlogMsMax).toBeGreaterThan(1);
  });

  it("lasting overload ends without a retry in more memory", async () => {
    const stop = { minRounds: 20_000, maxRounds: 20_000 };
    const trial = trialOf({
      protocol: "cassandra-gossip",
      nodes: 100,
      network,
      environment: { uplinkKbps: 1 },
      stop,
    });
    await expect(trial).rejects.toMatchObject({
      name: "LimitReached",
      message: expect.stringContaining("overloaded"),
    });
  });

  it("PBFT decides a large block once its 15 copies have left", async () => {
    const parameters = { entryBytes: 1e6, entries: 1, viewTimeout: 10_000 };
    const record = await recordOf({
      protocol: "pbft-broadcast",
      preset: "blockchain",
      nodes: 16,
      trials: 1,
      parameters,
    });
    const latencyMs = record.arms[0]!.trials[0]!.metrics[record.scenario.answer[0]!];
    expect(latencyMs).toBeGreaterThan((15 * 8e6) / 47_500);
    expect(latencyMs).toBeLessThan(3200);
  });
});

describe("a warning of a run appears once in a sweep and in a search", () => {
  const narrow = { network, clock: { tickMs: 1 }, stop: { maxRounds: 20 } };
  const cases: [string, Settings][] = [
    ["a vacant role", { preset: "etcd", crash: ["learners@2s"] }],
    [
      "dropped datagrams",
      { ...narrow, protocol: "push", parameters: { fanout: 5 }, environment: { uplinkKbps: 8 } },
    ],
    [
      "overloaded links",
      { ...narrow, protocol: "cassandra-gossip", environment: { uplinkKbps: 1 } },
    ],
    ["an idle setting", { ...narrow, protocol: "push", environment: { connections: "new" } }],
    [
      "a model's limitation",
      { preset: "redis-cluster", crash: ["0@1s..2s"], stop: { maxRounds: 5 } },
    ],
  ];

  it.each(cases)("%s", async (_, settings) => {
    const single = { ...settings, nodes: 6, trials: 1 };
    const warnings = warningsOf([await trialOf(single)]);
    expect(warnings).not.toEqual([]);
    const sweep = await sweepRecordOf({ ...single, nodes: [6, 7] });
    const tune = { least: "bytesPerNode", choice: sweep.runs[0]!.key, undecided: [] };
    for (const record of [sweep, { ...sweep, tune } as unknown as typeof sweep]) {
      const notes = sweepContent([record]).notes.map(plain);
      for (const { text } of warnings) {
        expect(notes.join()).toContain(plain(text).slice(1));
        expect(notes.filter((note) => note.includes(text.slice(1, 18)))).toHaveLength(1);
      }
    }
  });
});

describe("each outage has its own times", () => {
  const detectors = protocols.filter(({ measures }) => measures?.hasVerdicts).map(({ id }) => id);
  const timesOf = async (protocol: string, ...crash: string[]) =>
    (await trialOf({ protocol, nodes: 8, network, clock: { tickMs: 5 }, crash })).metrics;

  it.each(sample(detectors, 2))("%s: later restarts leave a detection as it was", async (id) => {
    const alone = await timesOf(id, "7@20s");
    const later = await timesOf(id, "7@20s", "1@150s..154s", "3@170s..174s");
    expect(alone["allKnow"]).toBeLessThan(130_000);
    for (const name of ["firstKnows", "noticedMean", "allKnow"])
      expect(later[name], name).toBe(alone[name]);
  });

  it("MetalLB warns of a restart while another speaker is down", async () => {
    const scenario = await scenarioOf({
      preset: "metallb",
      nodes: 8,
      crash: ["5@10s", "3@40s..50s"],
    });
    expect(limitationOf(scenario)?.measures).toContain("unownedMax");
  });

  it("MetalLB does not join the outages of different addresses", async () => {
    const speakers = { protocol: "metallb-memberlist", nodes: 5, parameters: { addresses: 32 } };
    // The record withholds this figure, because a speaker returns while another is down.
    const scenario = await scenarioOf({ ...speakers, crash: ["1@10s..13s", "3@12s..15s"] });
    const { metrics } = rawTrialRecord(scenario, runInline(stageOf(scenario), 1));
    expect(metrics["unownedMax"]! / 3000).toBeCloseTo(1, 1);
    for (const second of ["3@13s", "3@40s"])
      expect((await trialOf({ ...speakers, crash: ["1@10s", second] })).unsure).toBeUndefined();
  });

  it.each(sample(detectors, 2))("%s: a mean lies between the outages' own times", async (id) => {
    const first = await timesOf(id, "3@20s..120s");
    // A lasting crash is timed alone.
    const second = await timesOf(id, "3@20s..120s", "5@200s");
    const both = await timesOf(id, "3@20s..120s", "5@200s..300s");
    expect(first["allKnow"]).toBeGreaterThan(0);
    expect(both["allKnow"]).toBeCloseTo((first["allKnow"]! + second["allKnow"]!) / 2, 3);
    expect(second["rejoin"]).toBe(first["rejoin"]);
    // The number of nodes that are down does not change at this return.
    expect((await timesOf(id, "3@20s..120s", "5@120s"))["rejoin"]).toBeGreaterThan(0);
  });
});

describe("with half of the nodes away for the whole trial", () => {
  const environment = { churn: { session: 1e6, downtime: 1e6 } };

  it.each([
    ["anti-entropy", { initialUpdates: 8 }],
    ["config-spread", {}],
    ["rumor-stream", { fanout: 30, rumors: 8, filter: "exact" }],
  ])("%s starts its work at nodes that are there", async (protocol, parameters) => {
    const { arms } = await recordOf({ protocol, nodes: 40, parameters, environment, trials: 6 });
    for (const { metrics } of arms[0]!.trials) expect(metrics["residue"]).toBe(0);
  });

  const detectors = protocols.filter(({ measures }) => measures?.hasVerdicts).map(({ id }) => id);
  it.each(sample(detectors, 3))("%s raises no false alarm about them", async (protocol) => {
    const goals = ["allKnow <= 1 h"];
    const stop = { maxRounds: 100 };
    const record = await recordOf({ protocol, nodes: 8, network, environment, goals, stop });
    for (const { metrics } of record.arms[0]!.trials)
      expect(metrics).toMatchObject({ falseAlarmsPerNodeHour: 0, falseBeliefsMax: 0 });
    expect(record.goals).toMatchObject([{ state: "undecided", unsure: true }]);
  });
});

it.each(["push-pull-average", "push-sum", "quantile", "sketch"])(
  "%s: a node that lost its state starts as a new one does",
  async (protocol) => {
    const settings = { protocol, nodes: 50, stop: { minRounds: 70, maxRounds: 70 } };
    const estimateOf = async (more: Settings) =>
      (await trialOf({ ...settings, ...more })).series.measures!["estimateMax"]!.at(-1)!;
    expect(await estimateOf({ crash: ["100%@5..8"] })).toBeCloseTo(await estimateOf({}), 4);
  },
);

it("Dynamo without hints acknowledges only writes that W homes have stored", async () => {
  const parameters = { writeQuorum: 3, readQuorum: 1, hints: 0 };
  const { metrics } = await trialOf({ preset: "dynamo", nodes: 10, parameters, crash: ["3@1s"] });
  // A key has three of the ten nodes as its homes.
  expect(metrics["failedWriteShare"]).toBeCloseTo(3 / 10, 1);
});

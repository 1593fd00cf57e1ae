/** A limitation withholds the measures that it makes wrong, everywhere, and no others. */
import { describe, expect, it } from "vitest";
import { findProtocol } from "../../src/protocols/registry.js";
import { runContent } from "../../src/report/documents/run/document.js";
import { sweepContent } from "../../src/report/documents/sweep/document.js";
import { answerOfRun } from "../../src/simulator/metrics/answer.js";
import { limitationOf } from "../../src/simulator/scenario/domain.js";
import { builtinNames, loadBuiltin } from "../../src/simulator/scenario/find.js";
import { resolveScenario } from "../../src/simulator/scenario/resolve.js";
import { trialsOf } from "../trials.js";
import { plain, recordOf, scenarioOf, sweepRecordOf, type Settings } from "./inline.js";

const network = { topology: "k-out", degree: 4, latency: "constant", latencyMs: 20 } as const;
const relay = { nodes: 40, trials: 2, network, parameters: { items: 10, interval: 10_000 } };
const CUT = { ...relay, protocol: "eth-block-legacy", partition: ["30%@15s..80s"] };

const trialOf = async (settings: Settings) => (await trialsOf(settings))[0]!;

describe("a withheld measure", () => {
  it("is null in the record, and has no series", async () => {
    const { trials, summary } = (await recordOf(CUT)).arms[0]!;
    const { metrics, series, unsure } = trials[0]!;
    for (const name of ["residue", "coverage", "deliveredMsTo99", "timeTo99Lasting"]) {
      expect(metrics[name], name).toBeNull();
      expect(unsure!.measures).toContain(name);
      expect(summary[name]).toMatchObject({ count: 0, withheld: true });
    }
    expect(series.coverage).toEqual([]);
    expect(Object.keys(series.measures!).join()).not.toContain("delivered");
  });

  it("decides no goal", async () => {
    const { goals } = await recordOf({ ...CUT, goals: ["residue <= 1%", "residue >= 1%"] });
    const undecided = { state: "undecided", unsure: true, value: null, trialsMissed: 0 };
    expect(goals).toMatchObject([undecided, undecided]);
  });

  it("is not modelled in a report, with the reason", async () => {
    const content = runContent([await recordOf(CUT)]);
    expect(content.answer).toContain("not modelled");
    expect(plain(content.notes.join())).toContain("blocks that they missed");
    expect(content.facts!.map(({ missing }) => missing)).toContain("not modelled");
    expect(JSON.stringify(content)).not.toMatch(
      /"(not reached|never)"(?!:)|\d % of the nodes are not reached/,
    );
  });

  it("is not modelled in a sweep, and loses no ranking", async () => {
    const sweep = await sweepRecordOf({
      protocol: "anti-entropy",
      nodes: 20,
      trials: 2,
      answer: ["bytesPerNode"],
      parameters: { method: ["full", "merkle"] },
      network: { lossRatio: 0.1 },
    });
    expect(sweep.runs.map(({ summary }) => summary["bytesPerNode"]!.withheld)).toEqual([
      undefined,
      true,
    ]);
    expect(sweepContent([sweep]).answer).toContain("not modelled");
  });
});

describe("nodes that return to a relay", () => {
  it.each([
    ["eth-block-legacy", "blocks that they missed"],
    ["eth-tx-sqrt", "a peer that reconnects"],
  ])("withhold the reach of %s if items are missing", async (protocol, why) => {
    const { metrics, unsure } = await trialOf({ ...CUT, protocol });
    expect([metrics["residue"], metrics["deliveredMsTo50"]]).toEqual([null, null]);
    expect(unsure!.why).toContain(why);
  });

  it("withhold nothing if they missed nothing", async () => {
    const { metrics, unsure } = await trialOf({ ...CUT, partition: ["30%@15s..16s"] });
    expect([metrics["residue"], unsure]).toEqual([0, undefined]);
  });

  it("are not confused with nodes that stay cut off", async () => {
    const { metrics } = await trialOf({ ...CUT, partition: ["30%@15s"] });
    expect(metrics["residue"]).toBeGreaterThan(0.1);
  });
});

it("blobs withhold the traffic, and not the times", async () => {
  const parameters = { blobs: "on", payloadBytes: 131_072 };
  const { metrics } = await trialOf({ ...relay, protocol: "eth-tx-sqrt", parameters });
  expect(metrics).toMatchObject({ bytesPerNode: null, bytesWhole: null, residue: 0 });
  expect(metrics["deliveredMsTo99"]).toBeGreaterThan(0);
});

it("Bitcoin's network withholds the slowest deliveries, and not the median", async () => {
  const { metrics } = await trialOf({
    protocol: "bitcoin-tx-trickle",
    preset: "bitcoin",
    nodes: 200,
  });
  expect(metrics).toMatchObject({ deliveredMsTo90: null, timeTo99: null, residue: 0 });
  expect(metrics["deliveredMsTo50"]).toBeGreaterThan(0);
});

it("Bitcoin's network withholds the stale share where miners' own links would change it", async () => {
  const metricsAt = async (validationMs: number) => {
    const parameters = { blocks: 2, interval: 20_000, validationMs };
    const settings = { protocol: "bitcoin-block-compact", preset: "bitcoin", nodes: 200 };
    return (await trialOf({ ...settings, parameters })).metrics;
  };
  const usual = await metricsAt(200);
  expect(usual).toMatchObject({ staleExpected: null, deliveredMsTo90: null, staleShare: 0 });
  expect(usual["deliveredMsTo50"]).toBeGreaterThan(0);
  expect((await metricsAt(2000))["staleExpected"]).toBeGreaterThan(0);
});

describe("large messages under loss", () => {
  it.each([
    ["gossipsub", "messageBytes", "deliveredMsTo99"],
    ["eth-tx-sqrt", "payloadBytes", "deliveredMsTo99"],
    ["eth-block-legacy", "payloadBytes", "deliveredMsTo99"],
    ["bitcoin-erlay", "txBytes", "deliveredMsTo90"],
    ["hyparview-plumtree", "payloadBytes", "redundancy"],
    ["dynamo-kv", "valueBytes", "slowShare"],
    ["raft-gossip", "entryBytes", "decisionMs"],
  ])("withhold the times of %s, unless the loss is rare", async (protocol, size, name) => {
    const withholds = async (bytes: number, lossRatio: number) => {
      const settings = {
        protocol,
        nodes: 30,
        parameters: { [size]: bytes },
        network: { lossRatio },
      };
      return limitationOf(await scenarioOf(settings))?.measures.includes(name) ?? false;
    };
    expect(await withholds(100_000, 0.01)).toBe(true);
    expect(await withholds(100_000, 0.00001)).toBe(false);
    expect(await withholds(8000, 0.01)).toBe(false);
  });

  it.each([
    [0.001, ["deliveredMsTo99"]],
    [0.005, ["deliveredMsTo90", "deliveredMsTo99"]],
    [0.02, ["deliveredMsTo50", "deliveredMsTo90", "deliveredMsTo99"]],
  ])("withhold only the percentiles that a loss of %d moves", async (lossRatio, names) => {
    const settings = { preset: "ethereum-consensus", nodes: 100, network: { lossRatio } };
    const { measures, why } = limitationOf(await scenarioOf(settings))!;
    const withheld = new Set(measures.filter((name) => /^deliveredMsTo\d+$/.test(name)));
    expect(withheld).toEqual(new Set(names));
    expect(why).toContain("use less loss");
  });

  it("leave the median as the answer, unless that is withheld too", async () => {
    const factsAt = async (lossRatio: number) => {
      const settings = { preset: "ethereum-consensus", nodes: 30, trials: 1 };
      const record = await recordOf({ ...settings, network: { degree: 8, lossRatio } });
      const { answer, facts } = runContent([record]);
      return { answer, facts: facts!, median: record.arms[0]!.summary["deliveredMsTo50"]!.mean };
    };
    const { answer, facts, median } = await factsAt(0.001);
    expect(answer).not.toContain("not modelled");
    expect(facts[0]!.value).toBe(median);
    expect(facts[1]!.missing).toBe("not modelled");
    expect((await factsAt(0.02)).answer).toContain("not modelled");
  });

  it("leave the median to a sweep over the loss", async () => {
    const sweep = await sweepRecordOf({
      preset: "ethereum-consensus",
      nodes: 30,
      network: { degree: 8, lossRatio: [0, 0.001] },
    });
    expect(sweepContent([sweep]).answer).not.toContain("not modelled");
  });

  it("are mentioned once", async () => {
    const { unsure } = await trialOf({
      ...relay,
      protocol: "eth-block-legacy",
      network: { ...network, lossRatio: 0.01 },
    });
    expect(unsure!.why.match(/real TCP/g)).toHaveLength(1);
  });

  it("get only a note if no measure waits for them", async () => {
    const { unsure } = await trialOf({
      preset: "consul-lan",
      nodes: 200,
      network: { lossRatio: 0.01 },
      stop: { maxRounds: 5 },
    });
    expect(unsure).toEqual({ measures: [], why: expect.stringContaining("real TCP") });
  });
});

it("keeps the times that wait for a hostile node", async () => {
  const parameters = { items: 20, interval: 100, hostile: 0.2 };
  const settings = { protocol: "bitcoin-tx-trickle", preset: "bitcoin", nodes: 200, parameters };
  expect((await trialOf(settings)).metrics["deliveredMsTo99"]).toBeGreaterThan(60_000);
});

const gossipsub = (items: number): Settings => ({
  protocol: "gossipsub",
  parameters: { items, interval: 100, messageBytes: 100_000 },
  environment: { uplinkKbps: 10_000 },
});

it.each<[string, Settings, Settings]>([
  ["deliveredMsTo99", gossipsub(100), gossipsub(30)],
  [
    "listenerAsked",
    { preset: "ethereum-consensus", parameters: { listenerEvery: 10 }, network: { degree: 8 } },
    { preset: "gossipsub-go", parameters: { listenerEvery: 10 } },
  ],
  [
    "delivery",
    { protocol: "hyparview-plumtree", partition: ["30%@5s..39s"] },
    { protocol: "hyparview-plumtree", crash: ["30%@5s"] },
  ],
  [
    "lookupMs",
    { preset: "ipfs", partition: ["30%@5s..60s"] },
    { preset: "bep5", partition: ["30%@5s..60s"] },
  ],
  [
    "learnRounds99",
    { protocol: "anti-entropy", parameters: { method: "merkle" }, network: { lossRatio: 0.1 } },
    { protocol: "anti-entropy", parameters: { method: "merkle" }, network: { lossRatio: 0.01 } },
  ],
  [
    "connectedShare",
    { protocol: "bt-pex", parameters: { trackerLostMs: 1000 }, crash: ["1@5s..9s"] },
    { protocol: "bt-pex", crash: ["1@5s..9s"] },
  ],
])("%s is withheld only where it is wrong", async (name, wrong, right) => {
  const withheld = async (settings: Settings) =>
    limitationOf(await scenarioOf({ ...settings, nodes: 30 }))?.measures ?? [];
  expect(await withheld(wrong)).toContain(name);
  expect(await withheld(right)).not.toContain(name);
});

it.each(builtinNames())("the built-in scenario %s keeps its answer", async (name) => {
  for (const layer of (await loadBuiltin(name)).scenarios) {
    // Building the networks of the other models would take long.
    const protocol = findProtocol(String(layer.settings.protocol));
    if (protocol !== undefined && protocol.limitations === undefined) continue;
    const scenario = await resolveScenario([layer]).build();
    const asked = [
      ...answerOfRun(scenario),
      ...(scenario.goals ?? []).map(({ measure }) => measure),
    ];
    const withheld = limitationOf(scenario)?.measures ?? [];
    expect(
      asked.filter((measure) => withheld.includes(measure)),
      scenario.name,
    ).toEqual([]);
  }
});

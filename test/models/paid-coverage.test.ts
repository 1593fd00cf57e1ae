/** Success is not measured against what is left: data exists while a node that will return has it. */
import { describe, expect, it } from "vitest";
import { protocols } from "../../src/protocols/registry.js";
import { smallScenario } from "../engine/small-trial.js";
import { sample } from "../sample.js";
import { scenarioOf, trialsOf, type Settings } from "../trials.js";
import { unpaidCoverage } from "./paid-coverage.js";

const sleep = { law: "exponential", session: 2, downtime: 18, state: "kept" } as const;
const ABSENCES = {
  sleep: { churn: sleep },
  outage: { outages: [{ from: 1, until: 500, share: 0.8, state: "kept" }] },
} satisfies Record<string, Settings["environment"]>;

const spreading = protocols.filter(
  ({ endless, parameters, workload = ["payloadBytes"] }) =>
    endless !== true && workload.some((name) => parameters[name]?.unit === "bytes"),
);

it.each(sample(spreading, 6))(
  "$id pays for its coverage while most nodes are away",
  async (model) => {
    for (const environment of Object.values(ABSENCES)) {
      const scenario = await smallScenario(model, { nodes: 100, environment });
      for (const trial of await trialsOf(scenario.settings as Settings, 2))
        expect(unpaidCoverage(scenario, trial)).toBeUndefined();
    }
  },
);

describe("replica-sync", () => {
  const base = { protocol: "replica-sync", nodes: 1000, environment: ABSENCES.sleep };
  const short = { ...base, stop: { maxRounds: 60 } };

  it("lacks the updates whose holders sleep", async () => {
    const settings = { ...short, parameters: { compareEvery: 0 } };
    const [trial] = await trialsOf(settings);
    expect(unpaidCoverage(await scenarioOf(settings), trial!)).toBeUndefined();
    expect(trial!.metrics["missingShare"]).toBeGreaterThan(0.99);
  });

  it("waits for sleeping nodes, although no replica is complete at the usual limit", async () => {
    const [trial] = await trialsOf({ ...base, network: { lossRatio: 0.1 } });
    // A plain loop of the same rules needs about 4,800 rounds. Here a repair arrives in the next round, when only
    // 62 % of the askers are still awake, which gives 7,800.
    expect(trial!.stopped).toBe("coverage");
    expect(trial!.metrics["timeToEqual"]).toBeGreaterThan(6000);
    expect(trial!.metrics["timeToEqual"]).toBeLessThan(9500);
  });

  it.each([
    ["are kept through an outage", ABSENCES.outage, true],
    [
      "are erased by an outage",
      { outages: [{ from: 1, until: 500, share: 0.8, state: "lost" }] },
      false,
    ],
    ["stay down", { outages: [{ from: 1, share: 0.8, state: "kept" }] }, false],
    ["are erased by churn", { churn: { ...sleep, state: "lost" } }, false],
  ] satisfies [string, Settings["environment"], boolean][])(
    "tells whether updates exist that %s",
    async (_, environment, exist) => {
      const parameters = { updates: 40, updatesPerRound: 40, fanout: 1, compareEvery: 1 };
      const [trial] = await trialsOf({
        ...base,
        nodes: 200,
        parameters,
        environment,
        stop: { maxRounds: 200 },
      });
      expect(trial!.metrics["missingShare"]! > 0).toBe(exist);
    },
  );
});

it("chitchat does not count a node as complete without a writer that will return", async () => {
  const settings = { protocol: "chitchat-scuttlebutt", nodes: 40, stop: { maxRounds: 80 } };
  const coverageWith = async (crash: string) =>
    (await trialsOf({ ...settings, crash: [crash] }))[0]!.metrics["coverage"];
  expect([await coverageWith("0@2..500"), await coverageWith("0@2")]).toEqual([0, 1]);
});

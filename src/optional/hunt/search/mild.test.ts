/** The cases that `hearsay check` generates for a seed, and the laws that it reads from the counts of a trial. */
import { describe, expect, it } from "vitest";
import { hashOf } from "../../../../test/outcomes.js";
import { smallScenario } from "../../../runs/own-protocol.js";
import type { Protocol } from "../../../protocols/protocol.js";
import { findProtocol } from "../../../protocols/registry.js";
import type { TrialResult } from "../../../simulator/engine/trial-run.js";
import { seededStream } from "../../../shared/seeded.js";
import type { Scenario } from "../../../simulator/scenario/scenario.js";
import type { Case } from "../records/record.js";
import type { PlainSettings } from "../../../simulator/scenario/schema.js";
import { brokenCounts } from "./counts.js";
import { fewerSettings, randomSettings } from "./mild-cases.js";
import { checkProtocol, FailedCase } from "./mild.js";
import { shrink } from "./shrink.js";

const push = findProtocol("push")!;
const casesOf = (protocol: Protocol, count: number) =>
  Array.from({ length: count }, (_, seed) => randomSettings(protocol, seededStream(seed, 0)));

describe("the random cases", () => {
  it("are the same for a seed, so that a user can repeat a failure", () => {
    const kinds: Readonly<Record<string, Partial<Protocol>>> = {
      "both clocks": {},
      "only rounds": { clocks: ["round"] },
      "only events": { clocks: ["event"] },
      "own laws": { never: { twice: "" } },
      "a program": { program: {} as NonNullable<Protocol["program"]> },
    };
    const lines = Object.entries(kinds).map(([name, more]) => {
      const cases = casesOf({ ...push, ...more }, 300);
      const nodes = cases.map((each) => Number(each.nodes));
      const timed = cases.filter(({ network }) => network?.latency !== undefined).length;
      return `${name}: ${Math.min(...nodes)} to ${Math.max(...nodes)} nodes, ${timed} timed, ${hashOf(cases)}`;
    });
    expect(lines).toMatchInlineSnapshot(`
      [
        "both clocks: 12 to 4964 nodes, 112 timed, d984db4464",
        "only rounds: 12 to 4964 nodes, 0 timed, 2b5fd7fd5f",
        "only events: 12 to 4964 nodes, 300 timed, 65a8f3cd4b",
        "own laws: 5 to 3434 nodes, 114 timed, edf2b9e53a",
        "a program: 5 to 13 nodes, 107 timed, 02325cc110",
      ]
    `);
  });

  it("are run from the given seed on, and those with faults are counted", async () => {
    const seed = 3;
    const cases = 5;
    const faulty = casesOf(push, seed + cases)
      .slice(seed)
      .filter(({ environment, network }) => environment ?? network?.lossRatio).length;
    expect(await checkProtocol(push, { seed, cases })).toEqual({ cases, faulty });
  });

  it("are reported without their empty parts", () => {
    const settings = { nodes: 5, seed: 9, parameters: {}, network: { lossRatio: 0.5 } };
    expect(new FailedCase("a law", 7, settings)).toMatchObject({
      message: 'a law with {"nodes":5,"network":{"lossRatio":0.5}}',
      law: "a law",
      seed: 7,
      settings,
    });
  });
});

describe("the counts of a trial", () => {
  const rounds = smallScenario(push);
  const events = smallScenario({ ...push, clocks: ["event"] });
  const environment = { duplicateRatio: 0, partitions: [], outages: [] };
  const rough = { ...rounds, network: { ...rounds.network, environment } };
  const open = "some sent messages were neither delivered nor counted as lost in round";

  it.each<[string, Scenario, number[], number[], string]>([
    ["are right", rounds, [0, 0], [1, 1], ""],
    ["leave a message open after a round", rounds, [1, 0], [1, 2], `${open} 1`],
    ["may leave messages open between events", events, [3, 0], [1, 2], ""],
    ["receive more than was sent", events, [3, -1], [1, 2], `${open} 2`],
    ["lose the origin", rounds, [0, 0], [0, 2], "the number of informed nodes fell in round 1"],
    [
      "lose an informed node",
      rounds,
      [0, 0, 0],
      [2, 5, 4],
      "the number of informed nodes fell in round 3",
    ],
    ["may lose a node in an environment", rough, [0, 0], [5, 4], ""],
    ["may lose a node of a model", smallScenario(findProtocol("push-sum")!), [0, 0], [5, 4], ""],
  ])("%s", (_, scenario, inFlight, informed, expected) => {
    const result = { series: { inFlight, informed } } as TrialResult;
    expect(brokenCounts(scenario, result) ?? "").toBe(expected);
  });
});

describe("the search for the simplest case", () => {
  const finding = { kind: "always", law: "a law", message: "" } as const;

  async function shrunk(nodes: number, settings: PlainSettings, breaks: (one: Case) => boolean) {
    const tried: number[] = [];
    const simplest = await shrink(
      { case: { nodes, seed: 1, unit: "rounds", faults: [], settings: { ...settings } }, finding },
      {
        stages: [fewerSettings],
        isAllowed: () => true,
        test(one) {
          tried.push(one.nodes);
          return Promise.resolve(breaks(one) ? finding : undefined);
        },
        width: 1,
        triesMax: 60,
        isOver: () => false,
      },
    );
    return { ...simplest, tried };
  }

  it("tries a quarter, a half and one node less, down to 3 nodes", async () => {
    expect((await shrunk(21, {}, () => false)).tried).toEqual([6, 11, 20]);
    expect((await shrunk(50, {}, () => true)).tried).toEqual([13, 4, 3]);
  });

  it("stops when its tries are used up, and says so", async () => {
    const { tried, isSmallest } = await shrunk(1000, {}, ({ nodes }) => nodes > 600);
    expect([tried.length, isSmallest]).toEqual([60, false]);
  });

  it("leaves out what a broken law does not need", async () => {
    const partitions = [{ from: 1, until: 2, share: 0.3 }];
    const first = {
      parameters: { voters: 9, fanout: 2 },
      network: { latency: "uniform", latencyMsMin: 1, latencyMsMax: 80, lossRatio: 0.1 },
      environment: { duplicateRatio: 0.2, partitions },
    } as const;
    const { case: simplest } = await shrunk(100, first, ({ nodes, settings }) => {
      const { network, parameters, environment } = settings as PlainSettings;
      const needed = [network?.lossRatio, parameters?.["voters"], environment?.partitions];
      return nodes >= 10 && !needed.includes(undefined);
    });
    expect([simplest.nodes, simplest.settings]).toEqual([
      10,
      { parameters: { voters: 9 }, network: { lossRatio: 0.1 }, environment: { partitions } },
    ]);
  });
});

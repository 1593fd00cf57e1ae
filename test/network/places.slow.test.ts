/** An id decides a role or a place, never both: laws about where voters, hubs and seeds are, over all models. */
import { describe, expect, it } from "vitest";
import { scenarioNotes } from "../../src/cli/run/scenario-notes.js";
import { protocols } from "../../src/protocols/registry.js";
import { eachHit } from "../../src/simulator/engine/environment/outage-hits.js";
import { eachId, isFixed } from "../../src/simulator/network/id-sets.js";
import type { Outage } from "../../src/simulator/network/network.js";
import { positionTables, zoneSizes } from "../../src/simulator/network/zones.js";
import { committeesOf, hasCommittees } from "../../src/simulator/scenario/committees.js";
import type { Scenario } from "../../src/simulator/scenario/scenario.js";
import { meanOf, scenarioOf, trialsOf, valuesOf, type Settings } from "../trials.js";

/** The parameter that counts the members of each model's committee. */
const COUNTS: Readonly<Record<string, string>> = {
  "raft-gossip": "voters",
  "paxos-semantic-gossip": "acceptors",
  "pbft-broadcast": "validators",
  "pbft-gossip": "validators",
  "cometbft-reactor": "validators",
  "multi-raft-meta-gossip": "stores",
  "dpos-blocks": "producers",
  "k8s-endpoint-churn": "hubs",
  "cassandra-gossip": "seeds",
  "chitchat-scuttlebutt": "seeds",
  "config-spread": "writers",
};
const DECIDERS = Object.keys(COUNTS).slice(0, 5);
const ACROSS_MS = 40;
const ZONES = {
  latency: "zones",
  latencyMs: 1,
  latencyMsAcross: ACROSS_MS,
  latencySigma: 0.01,
  dcs: 3,
} as const;

const withMembers = (
  protocol: string,
  members: number,
  nodes: number,
  more: Settings = {},
): Settings => ({
  protocol,
  nodes,
  network: ZONES,
  ...more,
  parameters: { [COUNTS[protocol]!]: members, ...more.parameters },
});

function membersOf({ protocol, parameters, nodes, network }: Scenario): readonly number[] {
  return network.zones?.members ?? committeesOf(protocol, parameters, nodes)[0]!.ids;
}

function idsOf(nodes: Outage["nodes"]): number[] {
  const ids: number[] = [];
  if (isFixed(nodes)) eachId(nodes, (id) => ids.push(id));
  return ids;
}

/** The nodes of each crash, and how many of them are members. */
async function losses(settings: Settings, targets: readonly string[]) {
  const scenario = await scenarioOf({ ...settings, crash: targets.map((each) => `${each}@1s`) });
  const hit = scenario.network.environment!.outages.map(({ nodes }) => idsOf(nodes));
  const members = membersOf(scenario);
  return { hit, lost: hit.map((ids) => ids.filter((id) => members.includes(id)).length) };
}

it("every model with a role that goes by id declares it", () => {
  const byId = /lowest ids|first nodes|evenly spaced by id|seed nodes/;
  const described = protocols.filter(({ parameters }) =>
    Object.values(parameters).some(({ description }) => byId.test(description)),
  );
  const declaring = protocols.filter(hasCommittees).map(({ id }) => id);
  expect(declaring).toEqual(expect.arrayContaining(described.map(({ id }) => id)));
  expect(new Set(declaring)).toEqual(new Set(Object.keys(COUNTS)));
});

describe.each(Object.keys(COUNTS))("%s", (protocol) => {
  it.each([
    [3, 8],
    [6, 9],
    [6, 100],
  ])("loses as many of %i members among %i nodes with each data centre", async (members, nodes) => {
    const { hit, lost } = await losses(withMembers(protocol, members, nodes), [
      "dc:0",
      "dc:1",
      "dc:2",
    ]);
    expect(lost).toEqual([members / 3, members / 3, members / 3]);
    expect(hit.flat().sort((a, b) => a - b)).toEqual(Array.from({ length: nodes }, (_, id) => id));
  });

  it("has one member on each host", async () => {
    const settings = withMembers(protocol, 6, 17, { network: { ...ZONES, hosts: 6 } });
    const { lost } = await losses(
      settings,
      [0, 1, 2, 3, 4, 5].map((host) => `host:${host}`),
    );
    expect(lost).toEqual([1, 1, 1, 1, 1, 1]);
  });

  it("has all members in the first data centre on request", async () => {
    const settings = withMembers(protocol, 4, 12, { network: { ...ZONES, committee: "together" } });
    expect((await losses(settings, ["dc:0", "dc:1", "dc:2"])).lost).toEqual([4, 0, 0]);
    expect((await scenarioOf(settings)).network.description["places"]).toMatch(/: 4, 0, 0$/);
  });
});

describe("a decision", () => {
  it.each(DECIDERS)("of %s takes at least the round trip to a quorum", async (protocol) => {
    // With one member in each data centre, no node has a quorum after one delay, even if votes go to all nodes.
    const settings = withMembers(protocol, 5, 15, { network: { ...ZONES, dcs: 5 } });
    const [ms] = await valuesOf(
      protocol === "cometbft-reactor" ? "committedMs" : "decisionMs",
      settings,
    );
    expect(ms).toBeGreaterThan(0.95 * 2 * ACROSS_MS);
  });

  // In the other models, all nodes relay.
  describe.each(["raft-gossip", "pbft-broadcast"])("of %s", (protocol) => {
    it.each([ZONES, { latency: "cities" } as const])(
      "takes as long among any number of learners, with the latency $latency",
      async (network) => {
        const among = async (nodes: number): Promise<number> =>
          meanOf(await valuesOf("decisionMs", withMembers(protocol, 5, nodes, { network }), 3));
        const alone = await among(5);
        for (const nodes of [9, 60]) expect((await among(nodes)) / alone).toBeCloseTo(1, 1);
      },
    );
  });

  it("of three voters in drawn cities takes 135 ms, as in a plain loop over the cities", async () => {
    const parameters = { entries: 2, entryInterval: 1000 };
    const settings = {
      preset: "etcd",
      nodes: 3,
      parameters,
      network: { latency: "cities" },
    } as const;
    // The standard error of 150 trials is 6 ms. The three largest cities would give 250 ms.
    expect(Math.abs(meanOf(await valuesOf("decisionMs", settings, 150)) - 135)).toBeLessThan(20);
  });
});

describe("a data centre into which voters were moved", () => {
  const raft = (more: Settings): Settings =>
    withMembers("raft-gossip", 3, 9, { preset: "etcd", ...more });

  it("is cut off as a whole, so only the leader's causes an election", async () => {
    const termAfter = async (faults: Settings): Promise<number | undefined> =>
      (await valuesOf("terms", raft(faults)))[0];
    expect(await termAfter({ partition: ["dc:0@1s..9s"] })).toBeGreaterThan(1);
    expect(await termAfter({ partition: ["dc:1@1s..9s"] })).toBe(1);
    expect(await termAfter({ partial: ["dc:0/dc:1@1s..9s", "dc:0/dc:2@1s..9s"] })).toBeGreaterThan(
      1,
    );
  });

  it("restarts one node after the other", async () => {
    const { network } = await scenarioOf(raft({ restart: ["dc:1@1s..2s"] }));
    expect(network.environment!.outages.map(({ nodes }) => idsOf(nodes))).toEqual([[1], [5], [6]]);
  });

  it("is one of those that a share of the data centres hits", async () => {
    const { nodes, network } = await scenarioOf(raft({}));
    const cluster = { nodes, zones: zoneSizes(nodes, network.zones) };
    const hits = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10].map((seed) => {
      const ids: number[] = [];
      eachHit(cluster, { kind: "share", share: 0.3, of: "dcs" }, 0, seed, (id) => ids.push(id));
      return ids.join();
    });
    expect(new Set(hits)).toEqual(new Set(["0,3,4", "1,5,6", "2,7,8"]));
  });

  it("has the same nodes for delays and traffic as for faults", async () => {
    const { nodes, network } = await scenarioOf(raft({}));
    const nodeAt = positionTables(nodes, network.zones!.moved!).subarray(nodes);
    expect([...nodeAt]).toEqual([0, 3, 4, 1, 5, 6, 2, 7, 8]);
  });

  it("keeps gossip inside if peers are selected by zone", async () => {
    const crossing = async (outsideDc: number): Promise<number> => {
      const network = { ...ZONES, selection: "zones", outsideDc } as const;
      const settings = withMembers("k8s-endpoint-churn", 6, 18, {
        network,
        parameters: { mode: "gossip" },
      });
      return (await valuesOf("crossDcShare", settings))[0]!;
    };
    expect(await crossing(0)).toBe(0);
    expect(await crossing(1)).toBe(1);
  });
});

it.each([0, 1, 2])(
  "all groups of multi-raft keep a majority without data centre %i",
  async (dc) => {
    const settings = withMembers("multi-raft-meta-gossip", 16, 30, { parameters: { writes: 64 } });
    const [trial] = await trialsOf({ ...settings, crash: [`dc:${dc}@0s`] });
    expect([trial!.metrics["written"], trial!.metrics["unfinishedShare"]]).toEqual([64, 0]);
  },
);

it.each([
  { partition: ["dc:2@5s..35s"] },
  { partition: ["dc:2@5s..40s"] },
  { crash: ["2@5s..40s"] },
])("a Consul server catches up after %j", async (fault) => {
  const parameters = { changes: 64, changeInterval: 400 };
  const settings = {
    preset: "consul-catalog",
    network: { dcs: 3 },
    stop: { maxRounds: 200 },
    parameters,
  };
  const [residue] = await valuesOf(
    "residue",
    withMembers("k8s-endpoint-churn", 3, 30, { ...settings, ...fault }),
  );
  expect(residue).toBe(0);
});

describe("cities", () => {
  const flood = (network: Settings["network"]): Settings => ({
    protocol: "push",
    nodes: 3,
    network,
  });

  it("differ between trials, and a trial's are those of its seed", async () => {
    const { network } = await scenarioOf(flood({ latency: "cities" }));
    const later = await scenarioOf({ ...flood({ latency: "cities" }), seed: 2 });
    expect(network.graphs!.of(2).cityPlaces).not.toEqual(network.cityPlaces);
    expect(network.graphs!.of(2).cityPlaces).toEqual(later.network.cityPlaces);
  });

  it("are named if they are fixed", async () => {
    const { network } = await scenarioOf(flood({ latency: "cities", citiesSeed: 3 }));
    expect(network.graphs).toBeUndefined();
    expect(network.description["places"]).toMatch(/the nodes are in [^,]+, [^,]+, [^,]+, so /);
  });
});

it.each([
  [{ protocol: "push", network: { dcs: 2, committee: "together" } }, /no voters/],
  [{ protocol: "raft-gossip", network: { committee: "together" } }, /without data centres/],
] as const)("refuses a committee's place that has no effect: %j", (settings, message) => {
  expect(() => scenarioOf(settings)).toThrow(message);
});

it("puts a single seed into the first data centre on request", async () => {
  const settings = withMembers("cassandra-gossip", 1, 12, {
    network: { dcs: 3, committee: "together" },
  });
  expect((await losses(settings, ["dc:0", "dc:1", "dc:2"])).lost).toEqual([1, 0, 0]);
});

describe("a partition of a zone in a dynamic overlay", () => {
  const network = { topology: "cyclon", dcs: 3 } as const;

  it.each([{ partition: ["dc:1@1s..2s"] }, { partial: ["59/dc:1@1s..2s"] }])(
    "keeps the voters together, with a note: %j",
    async (fault) => {
      const settings = withMembers("raft-gossip", 5, 60, { network, ...fault });
      const notes = scenarioNotes(await scenarioOf(settings)).join();
      expect(notes).toMatch(/not spread over the zones.*each data centre: 5, 0, 0/);
      expect(await valuesOf("unfinishedShare", settings)).toEqual([0]);
    },
  );

  it("spreads them if the views are frozen", async () => {
    const frozen = { network: { ...network, frozen: true }, partition: ["dc:1@1s..2s"] };
    const scenario = await scenarioOf(withMembers("raft-gossip", 5, 60, frozen));
    expect(scenario.network.description["places"]).toMatch(/: 2, 2, 1$/);
  });
});

it.each<[RegExp, Settings, Settings]>([
  [
    /unevenly: 2 with 2, 1 with none/,
    withMembers("cometbft-reactor", 4, 4),
    withMembers("cometbft-reactor", 4, 5),
  ],
  [
    /lowest ids, and so 5 of the 5 acceptors/,
    withMembers("paxos-semantic-gossip", 5, 30, { partition: ["30%@1s"] }),
    withMembers("paxos-semantic-gossip", 30, 30, { partition: ["30%@1s"] }),
  ],
  [
    /keeps gossiping to them/,
    { protocol: "alertmanager-ha", nodes: 6, environment: { outages: [{ from: 0, share: 0.3 }] } },
    { protocol: "alertmanager-ha", nodes: 3, environment: { outages: [{ from: 0, share: 0.3 }] } },
  ],
  [
    /100 % of the latencies within a data centre/,
    {
      protocol: "push",
      nodes: 6,
      network: { dcs: 3, latency: "zones", latencyMs: 0.5, latencyMsAcross: 40 },
      clock: { tickMs: 5 },
    },
    {
      protocol: "push",
      nodes: 6,
      network: { latency: "constant", latencyMs: 1 },
      clock: { tickMs: 5 },
    },
  ],
])("warns of places that an operator would not choose: %s", async (note, affected, other) => {
  expect(scenarioNotes(await scenarioOf(affected)).join()).toMatch(note);
  const start = new RegExp(note.source.split(/[:,]/)[0]!);
  expect(scenarioNotes(await scenarioOf(other)).join()).not.toMatch(start);
});

/** Laws of outages, each over all models. A model that rightly breaks one is listed with its reason. */
import { describe, expect, it } from "vitest";
import type { Protocol } from "../../src/protocols/protocol.js";
import { protocols } from "../../src/protocols/registry.js";
import { STANDSTILL } from "../../src/shared/standstill.js";
import { runContent } from "../../src/report/documents/run/document.js";
import { COMMON_MEASURES, modelMeasures } from "../../src/simulator/metrics/measures.js";
import { plain, recordOf, scenarioOf, type Settings } from "../answers/inline.js";
import { settingsOf } from "../answers/small-runs.js";
import { sample } from "../sample.js";

const NODES = 20;
const TRIALS = 3;

/** Settings with which a fault has a clear effect on so few nodes. They leave the amount of work to hearsay. */
const PARAMETERS: Readonly<Record<string, Readonly<Record<string, number | string>>>> = {
  "cometbft-reactor": {},
  "dht-gossip-lookup": { after: 0, contacts: 1 },
  "dpos-blocks": { repetitions: 2 },
  "kad-dht": { interval: 200, timeoutMs: 5000 },
  "paxos-semantic-gossip": { entryInterval: 250 },
  "pbft-broadcast": { entryInterval: 250 },
  "pbft-gossip": { entryInterval: 250, voterFanout: 8 },
  "raft-gossip": { voters: NODES, relay: 0 },
};

function settingsWith(protocol: Protocol, situation: Settings): Settings {
  // `settingsOf` shortens the trials of a situation without an environment.
  const small = settingsOf(protocol, NODES, { environment: {}, ...situation });
  const own = PARAMETERS[protocol.id];
  const parameters = own ? { ...own, ...situation.parameters } : small.parameters;
  return { ...small, parameters, trials: situation.trials ?? TRIALS };
}

async function answerOf(protocol: Protocol, situation: Settings) {
  const record = await recordOf(settingsWith(protocol, situation));
  const headline = plain(runContent([record]).answer);
  /** The median, because a fault may hit the origin of a trial by chance. A missing value counts as infinite. */
  const valueOf = (name: string): number => {
    const values = record.arms[0]!.trials.map(({ metrics }) => metrics[name] ?? Infinity);
    return values.sort((a, b) => a - b)[values.length >> 1]!;
  };
  const names = record.scenario.answer;
  const missesFault = /before the (event|fault)/.test(headline);
  const mean = record.arms[0]!.summary[names[0]!]!.mean ?? Infinity;
  const measures = [...modelMeasures(protocol), ...COMMON_MEASURES];
  const isTime = (name: string): boolean =>
    ["ms", "time", "rounds"].includes(measures.find((each) => each.name === name)!.unit);
  const times = names.filter(isTime).map(valueOf).filter(Number.isFinite);
  const withheld = record.arms[0]!.trials.flatMap(({ unsure }) => unsure?.measures ?? []);
  return { headline, names, withheld, mean, main: valueOf(names[0]!), times, valueOf, missesFault };
}

/** Expects that the values differ by at most a factor. */
function expectAlike(values: readonly number[], factor: number, message: string): void {
  expect(Math.max(...values), message).toBeLessThanOrEqual(factor * Math.min(...values));
}

/** A seeded sample of the models for one law, without those that are listed. */
function modelsExcept(listed: Readonly<Record<string, string>>, count: number) {
  const bound = protocols.filter(({ id }) => !Object.hasOwn(listed, id));
  if (bound.length + Object.keys(listed).length !== protocols.length)
    throw new Error("an exception names no model");
  return sample(bound, count).map((protocol) => [protocol.id, protocol] as const);
}

const forAll = (reason: string, ...ids: string[]): Record<string, string> =>
  Object.fromEntries(ids.map((id) => [id, reason]));

const DYING_RUMORS = forAll(
  "its rumor dies out, so chance decides whether it has a time to 99 % at all",
  "gossip-p",
  "rumor-mongering",
);

/** A time of a fault, in seconds or, on a round clock, in rounds. */
const at = ({ clocks }: Protocol, time: number): string =>
  clocks[0] === "event" ? `${time}s` : String(Math.ceil(time));

describe("the time of a crash does not hide it", () => {
  const EXCEPTIONS = {
    ...DYING_RUMORS,
    ...forAll(
      "a crash before the inputs have mixed takes some of them away",
      "push-pull-average",
      "push-sum",
      "quantile",
    ),
    "bitcoin-tx-trickle": "a crash while a request is under way costs its timeout of a minute",
    "bt-pex": "only the newcomers that join after the crash dial dead peers",
    "dht-gossip-lookup": "the tables start empty, so a node that crashes at once never enters them",
  };

  it.each(modelsExcept(EXCEPTIONS, 3))("%s", async (_, protocol) => {
    // One change of leader is a short stall, which calm time dilutes most easily.
    const nodes = protocol.firstLeader ? "0" : "0..4";
    const answers = [];
    for (const time of [0, 0.01, 5, 300])
      answers.push(await answerOf(protocol, { crash: [`${nodes}@${at(protocol, time)}`] }));
    // An answer may also say that its work came before the crash.
    const covering = answers.filter(({ missesFault }) => !missesFault);
    expect(covering.length).toBeGreaterThan(0);
    const headlines = answers.map(({ headline }) => headline).join("\n");
    expectAlike(
      covering.map(({ main }) => main),
      1.6,
      headlines,
    );
  });
});

describe("no mean hides a stall", () => {
  /** In seconds or rounds. */
  const STALL = 100;
  /** Many pieces of work, most of which the stall does not touch. */
  const STEADY_WORK: Readonly<Record<string, Readonly<Record<string, number>>>> = {
    "bitcoin-block-compact": { blocks: 10, interval: 5000 },
    "k8s-endpoint-churn": { changes: 32 },
    "serf-event": { events: 20 },
    gossipsub: { items: 20, interval: 20_000, hostile: 0.1 },
  };
  const EXCEPTIONS = {
    ...DYING_RUMORS,
    ...forAll(
      "it leads with false alarms, and has no work that could wait",
      "cassandra-gossip",
      "chitchat-scuttlebutt",
      "phi-accrual",
      "redis-cluster",
      "ring-kv",
      "swim-basic",
      "swim-lifeguard",
    ),
    ...forAll(
      "its work fails instead of waiting, and the headline has that share",
      "dynamo-kv",
      "flood",
      "hyparview-plumtree",
      "rumor-stream",
    ),
    "alertmanager-ha": "an alert that fires during the stall waits only for the rest of it",
    "weave-mesh-topology": "it withholds its times, because real links break after a minute",
    "bt-pex": "it leads with a percentile, which shows a stall once a tenth of the newcomers wait",
  };

  it.each(modelsExcept(EXCEPTIONS, 4))("%s", async (id, protocol) => {
    const isTimed = protocol.clocks[0] === "event";
    const items = "items" in protocol.parameters ? { items: 20 } : {};
    const parameters = STEADY_WORK[id] ?? items;
    const calm = await recordOf(settingsWith(protocol, { parameters }));
    const unit = isTimed ? 1000 : 1;
    // All nodes stand still, early in the work.
    const from = Math.ceil((0.2 * calm.arms[0]!.trials[0]!.series.time.at(-1)!) / unit);
    const stall = isTimed
      ? { from: `${from} s`, until: `${from + STALL} s`, effect: "pause" }
      : { from, until: from + STALL, state: "kept" };
    const environment = { outages: [{ ...stall, first: 0, count: NODES }] };
    const { headline, times } = await answerOf(protocol, { parameters, environment } as Settings);
    expect(times[0], headline).toBeGreaterThan(0.8 * STALL * unit);
  });
});

describe("ids do not decide what the real system leaves to chance", () => {
  const inZones = (protocol: Protocol, nodes: string): Settings => ({
    network: { dcs: 4 },
    // Trials on a round clock are cheap, and vary widely: those of replica-sync from 11 to 41 rounds.
    trials: protocol.clocks[0] === "event" ? TRIALS : 21,
    crash: [`${nodes}@${at(protocol, 0)}`],
  });

  it.each(modelsExcept(DYING_RUMORS, 3))("%s", async (id, protocol) => {
    const { network } = await scenarioOf(settingsWith(protocol, inZones(protocol, "dc:0")));
    const namesLeader = String(network.notes).includes("node 0 is the first leader");
    expect(namesLeader).toBe(protocol.firstLeader !== undefined);
    const hasRole = namesLeader || id === "k8s-endpoint-churn";
    if (hasRole) {
      // Node 0 has a role, which a note names. The rest of its zone has none.
      const ofZone = await answerOf(protocol, inZones(protocol, "dc:0"));
      const ofNode = await answerOf(protocol, inZones(protocol, "0"));
      expectAlike([ofZone.main, ofNode.main], 1.6, `${ofZone.headline}\n${ofNode.headline}`);
    }
    const answers = [];
    // In Ethereum's relay a trial's time jumps by the wait for an announced item, so a median would jump too.
    const jumps = id.startsWith("eth-");
    // Multi-Raft places the stores of a group in different zones, so only a random share can take its majority.
    const share = id === "multi-raft-meta-gossip" ? "dc:1" : "25%";
    for (const nodes of hasRole ? ["dc:1", "dc:3"] : ["dc:0", "dc:3", share])
      answers.push(await answerOf(protocol, inZones(protocol, nodes)));
    const headlines = answers.map(({ headline }) => headline).join("\n");
    expectAlike(
      answers.map(({ mean, main }) => (jumps ? mean : main)),
      1.6,
      headlines,
    );
  });
});

describe("what has stopped has no duration", () => {
  it.each(modelsExcept({}, 4))("%s without any node", async (_, protocol) => {
    const { headline } = await answerOf(protocol, {
      crash: [`100%@${at(protocol, 2)}`],
    });
    expect(headline).toMatch(/: no node is up when the trials end|^The trials end after .* before/);
  });

  const led = protocols.filter(({ roles = {} }) => "leader" in roles || "leaders" in roles);

  it.each(sample(led, 2).map((each) => [each.id, each] as const))(
    "%s without a quorum",
    async (_, protocol) => {
      const { named = {} } = protocol.measures!;
      const stop = protocol.endless === true ? {} : { stop: { maxRounds: 120 } };
      const { headline, names, valueOf } = await answerOf(protocol, {
        crash: ["3..19@40s"],
        ...stop,
      });
      expect(headline).toContain(named[STANDSTILL]!.says);
      const times = names.filter((name) => named[name]?.unit === "ms" && name !== "knownMs");
      expect(times.map(valueOf)).toEqual(times.map(() => Infinity));
    },
  );

  it.each(sample(led, 2).map((each) => [each.id, each] as const))(
    "%s goes on when its quorum returns",
    async (_, protocol) => {
      const { valueOf } = await answerOf(protocol, { pause: ["3..19@3s..40s"] });
      expect(valueOf(STANDSTILL)).toBe(0);
    },
  );

  it.each(
    sample<Settings>(
      [
        { slow: ["0:3s@1s..9s"] },
        { cut: ["0:out@1s..9s"] },
        { cut: ["1:in@1s..9s"] },
        { partition: ["19@1s..9s"] },
        { pause: ["0@1s..9s"] },
        { pause: ["19@1s..9s"] },
        { network: { lossRatio: 0.4 } },
      ],
      3,
    ),
  )("Raft denies no election that it counts, with %j", async (fault) => {
    const raft = protocols.find(({ id }) => id === "raft-gossip")!;
    const { arms } = await recordOf(settingsWith(raft, fault));
    for (const { metrics } of arms[0]!.trials)
      expect(metrics["leaderlessMs"] !== null).toBe(metrics["elections"]! > 0);
  });
});

describe("a restart keeps what the real system has on disk", () => {
  const IN_MEMORY = {
    ...forAll(
      "its source has no storage, and `state: kept` stands for one",
      "config-spread",
      "dht-gossip-lookup",
      "flood",
      "gossip-p",
      "hyparview-plumtree",
      "median-counter",
      "pull",
      "push",
      "push-pull",
      "push-pull-3msg",
      "push-pull-average",
      "push-sum",
      "quantile",
      "rumor-mongering",
      "rumor-stream",
      "sketch",
    ),
    ...forAll(
      "it studies replicas that lose their state, and a note says how they refill",
      "anti-entropy",
      "replica-sync",
    ),
    ...forAll(
      "a node learns its peers' state anew",
      "bt-pex",
      "chitchat-scuttlebutt",
      "metallb-memberlist",
      "phi-accrual",
      "ring-kv",
      "serf-event",
      "swim-basic",
      "swim-lifeguard",
      "weave-mesh-topology",
    ),
    ...forAll("pending messages and transactions are in memory", "eth-tx-sqrt", "gossipsub"),
    ...forAll(
      "the mempool is saved only at a clean shutdown",
      "bitcoin-erlay",
      "bitcoin-tx-trickle",
    ),
    "alertmanager-ha": "the log is saved only every 15 minutes, and at a clean shutdown",
    "cassandra-gossip": "its saved endpoints start as down, and it learns their state anew",
    "kad-dht": "libp2p builds its routing table anew; the saved table of BitTorrent is left out",
    "redis-cluster": "nodes.conf is left out, and a run with a restart warns of that",
  };
  const restart = (state: string, parameters = {}): Settings =>
    ({
      parameters,
      environment: { outages: [{ from: "5 s", until: "8 s", first: 0, count: 15, state }] },
      stop: { minRounds: 100 },
    }) as Settings;

  it.each(modelsExcept(IN_MEMORY, 2))("%s", async (_, protocol) => {
    const restarted = await answerOf(protocol, restart("lost"));
    const resumed = await answerOf(protocol, restart("kept"));
    // Only after a restart does a block producer wait for a current block, and a Raft leader step down.
    const ofProducers = ["missedSlots", "finalityStallMsMax"];
    const leftOut = [...ofProducers, ...restarted.withheld, ...resumed.withheld];
    for (const name of restarted.names.filter((each) => !leftOut.includes(each)))
      expectAlike([restarted.valueOf(name), resumed.valueOf(name)], 2, name);
  });

  const withDisk = protocols.filter(({ parameters }) => "disk" in parameters);

  it.each(sample(withDisk, 2).map((each) => [each.id, each] as const))(
    "%s does worse with disk=lost",
    async (_, protocol) => {
      const kept = await answerOf(protocol, restart("lost", { disk: "kept" }));
      const lost = await answerOf(protocol, restart("lost", { disk: "lost" }));
      expect(kept.names.filter((name) => lost.valueOf(name) > kept.valueOf(name))).not.toEqual([]);
    },
  );
});

/** Scuttlebutt must deliver every version to every node in order, whatever the size of a packet. */
import { describe, expect, it } from "vitest";
import {
  completeGraph,
  inlineExecutor,
  runRounds,
  type RoundsSetting,
} from "../../../bench/inline-trial.js";
import { buildEnvironment, type EnvironmentSpec } from "../../simulator/network/environment.js";
import { completeProtocol } from "../define.js";
import chitchatScuttlebutt from "./protocol.js";

const runTrial = (setting: Partial<RoundsSetting>, seed = 1) =>
  runRounds({ protocol: "chitchat-scuttlebutt", nodes: 300, maxRounds: 400, ...setting }, seed);
const last = (values: readonly number[] | undefined): number => values!.at(-1)!;
const TIGHT = { packetBytes: 1400, fanout: 1 };

describe("every version", () => {
  it.each([
    ["in large packets", {}],
    ["in packets of 14 entries, the furthest behind first", { ...TIGHT, order: 0 }],
    ["in packets of 14 entries, all a little", { ...TIGHT, order: 1 }],
  ])("reaches all nodes %s", async (_, parameters) => {
    const { informed, measures } = await runTrial({ parameters });
    expect(last(informed)).toBe(300);
    expect(last(measures.versionsBehindMean)).toBe(0);
    // 16 writers, 4 keys a round for 30 rounds, and the first: 121 entries each that 299 others lack.
    const lacking = (16 * 121 * 299) / 300;
    const { entriesPerNode, wastedPerNode } = measures;
    expect(last(entriesPerNode) - last(wastedPerNode)).toBeCloseTo(lacking, 6);
  });

  it("arrives despite loss and a partition", async () => {
    const environment = { partitions: [{ from: 0, until: 60, share: 0.5 }] };
    const { measures } = await runTrial({ lossRatio: 0.3, environment });
    expect(measures.pairsBehindShare![55]).toBeGreaterThan(0.4);
    expect(last(measures.pairsBehindShare)).toBe(0);
  });
});

describe("phi", () => {
  const crash = { outages: [{ from: 60, first: 0 }] };
  const settings = { parameters: { writeRounds: 1000 }, environment: crash, maxRounds: 100 };

  it("exceeds the threshold after the expected number of mean intervals, with no false alarm before", async () => {
    for (const threshold of [6, 8, 12]) {
      const { measures } = await runTrial({
        ...settings,
        parameters: { ...settings.parameters, threshold },
      });
      const first = measures.subjectsNoticed!.indexOf(1) - measures.subjectsDown!.indexOf(1);
      const all = measures.subjectsKnownByAll!.indexOf(1) - measures.subjectsDown!.indexOf(1);
      // Heartbeats grow with every message, so more than one arrives in a round.
      const mean = measures.meanInterval![55]!;
      expect(mean).toBeGreaterThan(0.7);
      expect(mean).toBeLessThan(0.9);
      expect(first).toBeGreaterThan(threshold - 3);
      expect(all).toBeLessThan(1.8 * threshold + 8);
      expect(last(measures.falseAlarms)).toBe(0);
    }
  });

  it("marks the nodes beyond a partition as dead, and later as alive again", async () => {
    const environment = { partitions: [{ from: 40, until: 70, share: 0.5 }] };
    const { measures } = await runTrial({ ...settings, environment });
    expect(measures.falseBeliefs![69]).toBe(16 * 150);
    expect(last(measures.falseBeliefs)).toBe(0);
    // Half of the calls fail, so a node may also wait too long for a writer on its own side.
    expect(last(measures.retractions)).toBeCloseTo(last(measures.falseAlarms), 6);
    expect(last(measures.retractions) / (16 * 150)).toBeCloseTo(1, 2);
  });

  it("forgets the intervals of a writer that restarts without state", async () => {
    const environment = { outages: [{ from: 40, until: 60, first: 0, state: "lost" }] } as const;
    const { measures } = await runTrial({ ...settings, environment });
    expect(measures.awareShare![59]).toBe(1);
    expect(last(measures.falseBeliefs)).toBe(0);
  });
});

describe("heartbeats on a clock", () => {
  const watch = async (spec: EnvironmentSpec, maxRounds: number) => {
    const { environment } = buildEnvironment(spec, {
      nodes: 100,
      zones: undefined,
      clock: "event",
    });
    const { runTrial: trial } = await inlineExecutor("wasm", {
      protocol: "chitchat-scuttlebutt",
      nodes: 100,
      maxRounds,
      parameters: { writeRounds: 1000, writesPerRound: 0.01 },
      network: { ...completeGraph(100), latency: { kind: "constant", ms: 1 }, environment },
      clock: { kind: "event", tickMs: 1, periodTicks: 1000, timer: "periodic" },
    });
    return trial(1).series.measures;
  };

  it("grow with every message received, so they arrive more often than once a round", async () => {
    const measures = await watch({ outages: [{ from: "300 s", first: 0 }] }, 320);
    const seconds = (name: string) => (measures[name]!.indexOf(1) - 3000) / 10;
    // 0.68 s by a simulation of the exchange alone; 1.05 s with one heartbeat a round, and then 8 to 11 s to convict.
    expect(measures.meanInterval![2990]).toBeGreaterThan(0.6);
    expect(measures.meanInterval![2990]).toBeLessThan(0.8);
    expect(seconds("subjectsNoticed")).toBeGreaterThan(5);
    expect(seconds("subjectsNoticed")).toBeLessThan(6.5);
    expect(seconds("subjectsKnownByAll")).toBeLessThan(9.8);
  });

  it("convict nodes that stop for 6 s", async () => {
    const stop = { from: "300 s", until: "306 s", first: 0, effect: "pause" } as const;
    const { falseAlarms, falseBeliefs } = await watch({ outages: [stop] }, 320);
    // The node represents only itself, so its weight is 16 writers in 100 nodes.
    expect(last(falseAlarms) / (16 / 100)).toBeGreaterThan(10);
    expect(last(falseBeliefs)).toBe(0);
  });
});

describe("a full packet", () => {
  it("occurs only when the missing entries do not fit", async () => {
    expect(last((await runTrial({})).measures.fullPacketsPerNode)).toBe(0);
    expect(
      last((await runTrial({ parameters: TIGHT })).measures.fullPacketsPerNode),
    ).toBeGreaterThan(1);
  });

  it("lets nodes fall behind while more is written than it holds", async () => {
    const roomy = await runTrial({ parameters: { fanout: 1 } });
    const tight = await runTrial({ parameters: TIGHT });
    const most = (series: readonly number[]): number => Math.max(...series);
    expect(most(tight.measures.versionsBehindMean!)).toBeGreaterThan(
      2 * most(roomy.measures.versionsBehindMean!),
    );
  });
});

describe("a digest", () => {
  const { parameters: specs, refuses } = completeProtocol(chitchatScuttlebutt, "chitchat");
  const defaults = Object.fromEntries(
    Object.entries(specs).map(([name, spec]) => [name, spec.default]),
  );

  it.each([
    [503, 0, false],
    [504, 0, true],
    [100, 403, false],
    [100, 404, true],
  ])("of %i nodes and %i dead ones overflows: %s", (nodes, deadNodes, overflows) => {
    const note = refuses!({ nodes, parameters: { ...defaults, deadNodes }, rounds: 1 });
    expect(note?.includes("504 nodes") ?? false).toBe(overflows);
  });

  it("of dead nodes leaves fewer bytes for entries", async () => {
    const full = async (deadNodes: number) =>
      last((await runTrial({ nodes: 50, parameters: { deadNodes } })).measures.fullPacketsPerNode);
    expect(await full(0)).toBe(0);
    expect(await full(440)).toBeGreaterThan(1);
  });
});

describe("a deleted key", () => {
  // A writer writes 4 versions a round, of which every fourth deletes the key written 19 versions before it.
  const parameters = {
    writers: 8,
    writesPerRound: 4,
    writeRounds: 60,
    deleteEvery: 4,
    keyVersions: 20,
    graceRounds: 10,
    // All entries that a partition held back fit into one packet.
    entryBytes: 8,
  };
  const cutFor = (rounds: number) => ({
    partitions: [{ from: 20, until: 20 + rounds, share: 0.5 }],
  });
  const zombies = async (rounds: number, resets: number) => {
    const environment = cutFor(rounds);
    const { measures, informed } = await runTrial({
      nodes: 100,
      environment,
      parameters: { ...parameters, resets },
    });
    expect(last(informed), "all have the last version").toBe(100);
    return [last(measures.zombieKeysPerNode), last(measures.resetsPerNode)];
  };

  it("is gone everywhere when its tombstone outlives the partition", async () => {
    expect(await zombies(5, 0)).toEqual([0, 0]);
  });

  it("stays when a partition lasted longer than the tombstone", async () => {
    // Half of the writers are on the other side; each deleted a key in every round, and after some rounds
    // only keys that were written since: 19 versions are 4.75 rounds, with one tombstone in each.
    const [keys, resets] = await zombies(30, 0);
    expect(keys).toBeGreaterThanOrEqual(4 * 4);
    expect(keys).toBeLessThanOrEqual(4 * 5);
    expect(resets).toBe(0);
  });

  it("is removed in that case too when such nodes are reset, as in chitchat", async () => {
    const [keys, resets] = await zombies(30, 1);
    expect(keys).toBe(0);
    expect(resets).toBeGreaterThanOrEqual(4);
  });

  it("does not occur when every version would be a deletion", async () => {
    const [all, none] = await Promise.all(
      [1, 0].map((deleteEvery) =>
        runTrial({
          nodes: 100,
          environment: cutFor(30),
          parameters: { ...parameters, deleteEvery },
        }),
      ),
    );
    expect(all).toEqual(none);
  });
});

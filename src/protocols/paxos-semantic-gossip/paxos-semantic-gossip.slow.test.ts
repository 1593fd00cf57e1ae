/** Paxos over gossip: the messages with and without filtering and merging, and one value for each entry under faults. */
import { describe, expect, it } from "vitest";
import { inlineExecutor } from "../../../bench/inline-trial.js";
import { withBrokenRule, type BrokenRule } from "../../../test/models/broken-rules.js";
import { faultyCluster, withTimeToDecide } from "../../../test/models/faulty-clusters.js";
import type { TrialResult } from "../../simulator/engine/trial-run.js";
import { buildNetwork } from "../../simulator/network/build.js";
import { sum } from "../../shared/statistics/sum.js";
import { sample } from "../../../test/sample.js";

const NODES = 60;
const PROTOCOL = "paxos-semantic-gossip";
const last = ({ series }: TrialResult, name: string): number => series.measures[name]!.at(-1)!;

async function runTrial(
  protocol: string,
  parameters: Readonly<Record<string, number>>,
): Promise<TrialResult> {
  const spec = {
    topology: "k-out",
    degree: 4,
    latency: "constant",
    latencyMs: 1,
    lossRatio: 0,
  } as const;
  const network = await buildNetwork(spec, NODES, 1);
  const executor = await inlineExecutor("wasm", {
    protocol,
    nodes: NODES,
    network,
    parameters,
    maxRounds: 20,
    clock: { kind: "event", tickMs: 1, periodTicks: 1000, timer: "periodic" },
  });
  return executor.runTrial(1);
}

describe("votes", () => {
  it("are flooded one by one when nodes neither filter nor merge", async () => {
    const flooded = sum((await runTrial("flood", {})).series.sent);
    const trial = await runTrial(PROTOCOL, { filter: 0, mergeWait: 0 });
    expect(last(trial, "votesSent")).toBe(20 * 31 * flooded);
    expect(last(trial, "filteredVotes")).toBe(0);
  });

  it("are fewer with filtering and with merging, and filtering alone delays no decision", async () => {
    const settings = [
      { filter: 0, mergeWait: 0 },
      { filter: 1, mergeWait: 0 },
      { filter: 1, mergeWait: 5 },
    ];
    const trials = await Promise.all(settings.map((setting) => runTrial(PROTOCOL, setting)));
    const [all, filtered, merged] = trials.map((trial) => last(trial, "votesSent"));
    // A majority is 16 of 31.
    expect(filtered! / all!).toBeCloseTo(16 / 31, 1);
    expect(merged!).toBeLessThan(filtered! / 4);
    expect(last(trials[1]!, "decisionTicks")).toBe(last(trials[0]!, "decisionTicks"));
  });
});

describe("one value for each entry under crashes, restarts, partitions, pauses and losses", () => {
  const rules = (): Readonly<Record<string, readonly number[]>> => ({
    acceptors: [1001],
    ballotTimeout: [150, 300],
    filter: [0, 1],
    mergeWait: [0, 5],
    window: [4, 16],
  });

  it("holds, and all entries are decided in the end", async () => {
    for (const index of sample([...Array(40).keys()], 15)) {
      const { options, seed } = faultyCluster(PROTOCOL, index, rules);
      const trial = (await inlineExecutor("wasm", withTimeToDecide(options))).runTrial(seed);
      expect(trial.stopped, `cluster ${index}`).toBe("coverage");
    }
  });

  it.each(
    sample<[string, BrokenRule]>(
      [
        [
          "half of the acceptors taken for a majority",
          {
            file: `${PROTOCOL}/steps/rows.ts`,
            rule: "acceptors.length / 2) + 1",
            instead: "acceptors.length / 2)",
          },
        ],
        [
          "acceptors that break their promises",
          {
            file: `${PROTOCOL}/steps/proposals.ts`,
            rule: "if (ballot < acceptor.promised) return;",
            instead: "",
          },
        ],
        [
          "a leader that ignores what was accepted",
          {
            file: `${PROTOCOL}/steps/proposals.ts`,
            rule: "earlierValue == NO_VALUE ? ballot : earlierValue",
            instead: "ballot",
          },
        ],
      ],
      1,
    ),
  )("is broken with %s", async (_, rule) => {
    const runBroken = await withBrokenRule(rule);
    const isBroken = (index: number): boolean => {
      const { options, seed } = faultyCluster(PROTOCOL, index, rules);
      return runBroken(options, seed);
    };
    // Broken promises show in one cluster of 35.
    expect(Array.from({ length: 250 }, (__, index) => index).some(isBroken)).toBe(true);
  });
});

/** Both models of PBFT: the cost of their votes, and their law under faults and lies. Broken rules must break the law. */
import { describe, expect, it } from "vitest";
import { completeGraph, inlineExecutor } from "../../../bench/inline-trial.js";
import { withBrokenRule, type BrokenRule } from "../../../test/models/broken-rules.js";
import {
  faultyCluster,
  withTimeToDecide,
  type Choices,
} from "../../../test/models/faulty-clusters.js";
import type { TrialResult } from "../../simulator/engine/trial-run.js";
import { buildEnvironment } from "../../simulator/network/environment.js";
import { sample } from "../../../test/sample.js";
import { span } from "../../../test/random.js";

const last = ({ series }: TrialResult, name: string): number => series.measures[name]!.at(-1)!;

async function runTrial(
  protocol: string,
  nodes: number,
  parameters: Readonly<Record<string, number>>,
): Promise<TrialResult> {
  const executor = await inlineExecutor("wasm", {
    protocol,
    nodes,
    parameters,
    maxRounds: 30,
    network: { ...completeGraph(nodes), latency: { kind: "constant", ms: 1 } },
    clock: { kind: "event", tickMs: 1, periodTicks: 1000, timer: "periodic" },
  });
  return executor.runTrial(1);
}

describe("votes", () => {
  it("cost less than a broadcast only when they are merged", async () => {
    const setting = { validators: 64 };
    const direct = await runTrial("pbft-broadcast", 64, setting);
    const relayed = await runTrial("pbft-gossip", 64, setting);
    const merged = await runTrial("pbft-gossip", 64, { ...setting, mergeWait: 5 });
    const votes = [direct, relayed, merged].map(
      (trial) => last(trial, "prepares") + last(trial, "commits"),
    );
    expect(votes[0]).toBe(20 * (63 * 63 + 64 * 63));
    expect(votes[1]).toBeGreaterThan(2 * votes[0]!);
    expect(votes[2]).toBeLessThan(votes[0]! / 3);
    for (const trial of [direct, relayed, merged]) expect(trial.stopped).toBe("coverage");
  });
});

describe("the timer of a view change", () => {
  const run = async (ms: number, viewTimeout: number, spec = {}): Promise<TrialResult> => {
    const { environment } = buildEnvironment(spec, { nodes: 4, zones: undefined, clock: "event" });
    const executor = await inlineExecutor("wasm", {
      protocol: "pbft-broadcast",
      nodes: 4,
      parameters: { viewTimeout, entries: 20, entryInterval: 500 },
      maxRounds: 30,
      network: { ...completeGraph(4), latency: { kind: "constant", ms }, environment },
      clock: { kind: "event", tickMs: 1, periodTicks: 1000, timer: "periodic" },
    });
    return executor.runTrial(1);
  };

  it("waits for a quorum, so that a validator that was cut off is only one view ahead", async () => {
    // Node 0 is cut off, and asks for view 2. Its connections break, so it gets nothing that it missed.
    // Then node 1, the primary of view 1, crashes.
    const partitions = [{ from: "100 ms", until: "8 s", share: 0.25 }];
    const outages = [{ from: "8500 ms", first: 1 }];
    const trial = await run(1, 200, { partitions, outages, breakAfter: "1 ms" });
    expect(trial.stopped).toBe("coverage");
    expect(last(trial, "decisionTicksP99")).toBeLessThan(250);
  });

  it("doubles until a decision fits into it", async () => {
    // A decision takes three messages of 100 ms.
    const trial = await run(100, 110);
    expect(trial.stopped).toBe("coverage");
    expect(last(trial, "decisionTicks")).toBeLessThan(2 * 300);
  });
});

/** The number of liars that this many validators tolerate. */
const liars = (nodes: number): number => Math.floor((nodes - 1) / 3);
const shared = (nodes: number): Readonly<Record<string, readonly number[]>> => ({
  validators: [1023],
  liars: [0, liars(nodes)],
  viewTimeout: [300, 1000],
  window: [4, 16],
});
const models: Readonly<Record<string, Choices>> = {
  "pbft-broadcast": (nodes) => ({ ...shared(nodes), voterFanout: [0], mergeWait: [0] }),
  "pbft-gossip": (nodes) => ({ ...shared(nodes), voterFanout: [2, 3], mergeWait: [0, 5] }),
};

describe.each(Object.entries(models))("the law of %s under faults and lies", (name, choices) => {
  it("holds, and all entries are decided in the end", async () => {
    for (const index of sample(span(0, 39), 12)) {
      const { options, seed } = faultyCluster(name, index, choices);
      const trial = (await inlineExecutor("wasm", withTimeToDecide(options))).runTrial(seed);
      expect(trial.stopped, `cluster ${index}`).toBe("coverage");
    }
  });
});

describe("the invariant is violated by", () => {
  const rows = "shared/steps/pbft-rows.ts";
  it.each<[string, BrokenRule]>([
    [
      "a majority instead of a quorum",
      {
        file: rows,
        rule: "(validators.length + faultsTolerated()) / 2",
        instead: "validators.length / 2",
      },
    ],
    [
      "a new primary that forgets what was prepared",
      {
        file: "shared/steps/carried.ts",
        rule: "return carried.choices[entry - carried.first].content;",
        instead: "return 0;",
      },
    ],
    [
      "one liar more than a third",
      {
        file: rows,
        rule: "turnOf(replica) < Math.min(settings.liars, faultsTolerated())",
        instead: "replica <= faultsTolerated()",
      },
    ],
  ])("%s", async (_, rule) => {
    const runBroken = await withBrokenRule(rule);
    const isBroken = (index: number): boolean => {
      const choices = models["pbft-broadcast"]!;
      const { options, seed } = faultyCluster("pbft-broadcast", index, choices);
      return runBroken(options, seed);
    };
    expect(Array.from({ length: 60 }, (__, index) => index).some(isBroken)).toBe(true);
  });
});

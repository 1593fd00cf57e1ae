/**
 * Groups decide writes while gossip spreads their leaders. Tests the delay of gossip, the time that it saves clients, and
 * one leader in a term.
 */
import { describe, expect, it } from "vitest";
import { inlineExecutor, type InlineOptions } from "../../../bench/inline-trial.js";
import { withBrokenRule } from "../../../test/models/broken-rules.js";
import type { TrialResult } from "../../simulator/engine/trial-run.js";
import { buildNetwork } from "../../simulator/network/build.js";
import { buildEnvironment, type EnvironmentSpec } from "../../simulator/network/environment.js";
import { sample } from "../../../test/sample.js";

const last = ({ series }: TrialResult, name: string): number => series.measures[name]!.at(-1)!;

async function options(
  nodes: number,
  parameters: Readonly<Record<string, number>>,
  spec: EnvironmentSpec = {},
): Promise<InlineOptions> {
  const place = { topology: "k-out", degree: 4, latency: "constant", latencyMs: 10 } as const;
  const network = await buildNetwork({ ...place, lossRatio: 0 }, nodes, 1);
  const { environment } = buildEnvironment(spec, { nodes, zones: undefined, clock: "event" });
  return {
    protocol: "multi-raft-meta-gossip",
    nodes,
    parameters,
    maxRounds: 60,
    network: { ...network, environment },
    clock: { kind: "event", tickMs: 1, periodTicks: 1000, timer: "periodic" },
  };
}
const runTrial = async (setting: InlineOptions, seed = 1): Promise<TrialResult> =>
  (await inlineExecutor("wasm", setting)).runTrial(seed);

it("reaches all nodes within a few hops, and decides a write in two round trips", async () => {
  const trial = await runTrial(await options(500, {}));
  // With 500 nodes of 8 links each, no node is more than 5 hops away.
  expect(last(trial, "knownTicksP99")).toBeLessThanOrEqual(5 * 10 + 5);
  expect(last(trial, "written")).toBe(400);
  expect(last(trial, "writtenTicks")).toBeCloseTo(4 * 10, -1);
  expect([last(trial, "refusals"), last(trial, "retries"), last(trial, "elections")]).toEqual([
    0, 0, 0,
  ]);
});

it("saves clients the search for a new leader", async () => {
  const crash = { outages: [{ from: "10 s", first: 0, count: 12 }] };
  const [silent, gossiping] = await Promise.all(
    [0, 1].map(async (gossip) => runTrial(await options(500, { gossip }, crash))),
  );
  expect(last(gossiping!, "elections")).toBeGreaterThan(3);
  expect(last(silent!, "refusals") + last(silent!, "retries")).toBeGreaterThan(
    1.5 * (last(gossiping!, "refusals") + last(gossiping!, "retries")),
  );
});

describe("one leader in a term, and no lost write", () => {
  const faulty = (): Promise<InlineOptions> => {
    const spans = [5, 15, 25, 35].map((from) => ({
      from: `${from} s`,
      until: `${from + 6} s`,
      share: 0.4,
    }));
    const crashes = spans.map((span) => ({ ...span, share: 0.2, state: "lost" as const }));
    return options(
      40,
      { stores: 40, replicas: 5, ranges: 16 },
      { partitions: spans, outages: crashes },
    );
  };

  it("hold under crashes, restarts and partitions", async () => {
    const setting = await faulty();
    for (let seed = 1; seed <= 2; seed++) {
      expect(last(await runTrial(setting, seed), "elections")).toBeGreaterThan(5);
    }
  });

  it.each(
    sample(
      [
        ["vote twice", "if (replica.vote != null && replica.vote != m.sender) return;"],
        ["vote for any log", "if (isCandidateBehind) return;"],
      ],
      1,
    ),
  )("are broken by stores that %s", async (_, rule) => {
    const setting = await faulty();
    const file = "multi-raft-meta-gossip/steps/elections.ts";
    const runBroken = await withBrokenRule({ file, rule, instead: "" });
    expect([1, 2, 3, 4, 5].some((seed) => runBroken(setting, seed))).toBe(true);
  });
});

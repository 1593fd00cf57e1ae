import { describe, expect, it } from "vitest";
import { completeGraph, settingsOf } from "../../../../bench/inline-trial.js";
import { MEMORY_LIMIT_BYTES } from "../../../shared/memory/layout.js";
import { buildEnvironment } from "../../network/environment.js";
import type { Network } from "../../network/network.js";
import { findProtocol } from "../../../protocols/registry.js";
import { peakBytesOf, planTrial } from "./plan.js";
import { findRemedies } from "./remedies.js";
import type { TrialSettings } from "../../scenario/scenario.js";

const EVENTS = { kind: "event", tickMs: 1, periodTicks: 1000, timer: "periodic" } as const;

function refusal(settings: TrialSettings): string {
  expect(() => planTrial(settings)).toThrow(/4 GiB is the limit/);
  try {
    planTrial(settings);
  } catch (error) {
    return (error as Error).message;
  }
  return "";
}

describe("a trial that does not fit", () => {
  it.each([
    // Tables of all pairs at first; their columns are few above 4096 nodes.
    ["redis-cluster", 2e7],
    ["swim-lifeguard", 1e8],
    ["dynamo-kv", 1e8],
    ["phi-accrual", 1e9],
    ["push", 1e11],
  ])("names the number of nodes that fit: %s", (protocol, nodes) => {
    const clock = findProtocol(protocol)!.clocks.includes("round") ? {} : { clock: EVENTS };
    const settings = settingsOf({ protocol, nodes, ...clock });
    const fewer = Number(/--nodes (\S+)/.exec(refusal(settings))![1]);
    const sized = (count: number) => ({ ...settings, nodes: count, network: completeGraph(count) });
    expect(() => planTrial(sized(fewer))).not.toThrow();
    const digit = Math.floor(fewer / 10 ** Math.floor(Math.log10(fewer)));
    expect(() => planTrial(sized((fewer / digit) * (digit + 1)))).toThrow(/4 GiB is the limit/);
  });

  it("names the value of a parameter that would fit", () => {
    const settings = settingsOf({ protocol: "swim-basic", nodes: 1e7, clock: EVENTS });
    const [, value] = /--set subjects=(\d+)/.exec(refusal(settings)) ?? [];
    const withSubjects = (subjects: number): TrialSettings => {
      return { ...settings, parameters: { ...settings.parameters, subjects } };
    };
    expect(() => planTrial(withSubjects(Number(value)))).not.toThrow();
    expect(() => planTrial(withSubjects(2 * Number(value)))).toThrow();
  });

  it("gets a smaller pool if only the messages of pauses or delays take the memory", () => {
    const nodes = 4e6;
    const pause = { from: "1 s", until: "8 s", share: 1, effect: "pause" } as const;
    const place = { nodes, zones: undefined, clock: "event" } as const;
    const { environment } = buildEnvironment({ outages: [pause] }, place);
    const options = { protocol: "push-pull", parameters: { fanout: 3 }, nodes, clock: EVENTS };
    const latency = { kind: "constant", ms: 10 } as const;
    const network = { ...completeGraph(nodes), latency };
    const far = { ...network, latency: { kind: "constant", ms: 8000 } as const };
    for (const slow of [{ ...network, environment }, far]) {
      const plan = planTrial(settingsOf({ ...options, network: slow }));
      expect(plan.memoryBytes).toBeLessThanOrEqual(MEMORY_LIMIT_BYTES);
      expect(peakBytesOf(plan)).toBe(MEMORY_LIMIT_BYTES);
    }
  });

  it("counts the table that delays of each edge take", () => {
    const settings = settingsOf({ protocol: "push", nodes: 4 });
    const csr = {
      offsets: Uint32Array.of(0, 2, 4, 6, 8),
      targets: Uint32Array.of(1, 3, 0, 2, 1, 3, 0, 2),
      latencyMs: new Float32Array(8).fill(5),
    };
    const topology = { kind: "graph", nodes: 4, csr } as const;
    const network: Network = { ...settings.network, topology, latency: { kind: "edge" } };
    const remedies = (freeBytes: number): string[] =>
      findRemedies({ ...settings, network }, () => MEMORY_LIMIT_BYTES - freeBytes);
    expect(remedies(16)).toContain("--nodes 3");
    expect(remedies(15)).toEqual([]);
  });
});

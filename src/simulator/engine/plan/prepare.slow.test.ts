/** The capacity for messages: it grows where a trial needs more, changes no result, and has a limit. */
import { describe, expect, it } from "vitest";
import { inlineExecutor } from "../../../../bench/inline-trial.js";
import { smallScenario } from "../../../../test/engine/small-trial.js";
import { findProtocol } from "../../../protocols/registry.js";
import { MailboxesFull } from "../../../shared/errors.js";
import { compileWasm, wasmBackend } from "../../../kernels/backend/wasm.js";
import { createMemory } from "../../../shared/memory/memory.js";
import type { Scenario } from "../../scenario/scenario.js";
import { runInline } from "../inline.js";
import { reserveBytes } from "./reserve.js";
import { writeNetwork } from "../memory/network-memory.js";
import { planTrial } from "./plan.js";
import { prepareTrial, withCapacity } from "./prepare.js";
import { onlyInFull } from "../../../../test/sample.js";

describe("the capacity for messages", () => {
  // Each node sends to all its neighbours in one round, and the declaration expects next to nothing.
  const understated = async (nodes: number, degree: number) => {
    const traffic = () => ({ perTick: 1, inFlight: 0 });
    const settings = { nodes, network: { topology: "k-out", degree }, observe: false } as const;
    const scenario = await smallScenario(findProtocol("flood")!, { ...settings, trials: 1 });
    return {
      stated: scenario,
      settings: { ...scenario, protocol: { ...scenario.protocol, traffic } },
    };
  };
  const digestOf = (settings: Scenario, memory: WebAssembly.Memory): string => {
    const plan = planTrial(settings);
    writeNetwork(plan, settings.network, memory);
    return runInline({ settings, plan, memory, backend: wasmBackend(compileWasm(), memory) }, 1)
      .digest;
  };

  it("grows into the reserve where a trial has more messages than its protocol states", async () => {
    const { stated, settings } = await understated(5000, 8);
    const { plan, memory } = prepareTrial(settings);
    expect(digestOf(settings, memory)).toBe(digestOf(stated, prepareTrial(stated).memory));
    expect(() => digestOf(settings, createMemory(plan.memoryBytes))).toThrow(MailboxesFull);
  });

  it("has a reserve that doubles with the capacity", async () => {
    const { settings } = await understated(100, 4);
    const [usual, doubled] = [1, 2].map((capacity) =>
      reserveBytes(planTrial({ ...settings, capacity }), capacity),
    );
    expect(doubled).toBe(2 * usual!);
  });

  it("changes no result", async () => {
    const digests = [1, 4].map(async (capacity) => {
      const executor = await inlineExecutor("wasm", {
        protocol: "rumor-mongering",
        nodes: 500,
        capacity,
      });
      return executor.runTrial(1).digest;
    });
    const [usual, more] = await Promise.all(digests);
    expect(more).toBe(usual);
  });

  it("has a limit, for messages that multiply without end", async () => {
    const capacities: number[] = [];
    const runTrial = (capacity: number): Promise<never> => {
      capacities.push(capacity);
      return Promise.reject(new MailboxesFull("mailboxes full"));
    };
    await expect(withCapacity(runTrial)).rejects.toThrow("mailboxes full");
    expect(capacities).toEqual([1, 16]);
  });

  it("is a part of what the protocol states, where all of it would not fit into memory", async (context) => {
    onlyInFull(context);
    const blocks = { nodes: 1_000_000, network: { degree: 20 }, observe: false } as const;
    const { protocol, ...settings } = await smallScenario(findProtocol("gossipsub")!, blocks);
    const plan = planTrial({ ...settings, protocol });
    expect(plan.memoryBytes).toBeLessThanOrEqual(4 * 2 ** 30);
    // The reserve takes the rest, so a retry could not get more.
    expect(plan.memoryBytes + reserveBytes(plan)).toBe(4 * 2 ** 30);
  });
});

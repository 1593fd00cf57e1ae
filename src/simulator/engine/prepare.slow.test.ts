/** Room for messages: it grows where a trial needs more, changes no result, and has a limit. */
import { describe, expect, it } from "vitest";
import { inlineExecutor } from "../../../bench/inline-trial.js";
import { smallScenario } from "../../../test/small-trial.js";
import { findProtocol } from "../../protocols/registry.js";
import { MailboxesFull } from "../../shared/errors.js";
import { runScenario } from "../run/run-scenario.js";
import { planTrial } from "./plan.js";
import { withRoom } from "./prepare.js";

describe("room for messages", () => {
  it("grows where a trial has more messages than its protocol states", async () => {
    // Pings that have no answer in time are sent to all others, in each run of the cron.
    const scenario = await smallScenario(findProtocol("redis-cluster")!, {
      nodes: 100,
      network: { latency: "constant", latencyMs: 1000 },
      clock: { kind: "event", periodMs: 20 },
      stop: { maxRounds: 30 },
      trials: 1,
      observe: false,
    });
    const executor = await inlineExecutor("wasm", {
      ...scenario,
      ...scenario.stop,
      protocol: scenario.protocol.id,
    });
    expect(() => executor.runTrial(scenario.seed)).toThrow(MailboxesFull);
    const { status, arms } = await runScenario(scenario);
    expect(status).toBe("complete");
    expect(arms[0]!.memoryBytes).toBeGreaterThan(executor.plan.memoryBytes);
    expect(arms[0]!.trials[0]!.digest).toBe(arms[1]!.trials[0]!.digest);
  });

  it("changes no result", async () => {
    const digests = [1, 4].map(async (room) => {
      const executor = await inlineExecutor("wasm", {
        protocol: "rumor-mongering",
        nodes: 500,
        room,
      });
      return executor.runTrial(1).digest;
    });
    const [usual, more] = await Promise.all(digests);
    expect(more).toBe(usual);
  });

  it("has a limit, for messages that multiply without end", async () => {
    const rooms: number[] = [];
    const runTrial = (room: number): Promise<never> => {
      rooms.push(room);
      return Promise.reject(new MailboxesFull("mailboxes full"));
    };
    await expect(withRoom(runTrial)).rejects.toThrow("mailboxes full");
    expect(rooms).toEqual([1, 2, 4, 8, 16]);
  });

  it("is a part of what the protocol states, where all of it would not fit into memory", async () => {
    const blocks = { nodes: 1_000_000, network: { degree: 20 }, observe: false } as const;
    const { protocol, ...settings } = await smallScenario(findProtocol("gossipsub")!, blocks);
    const plan = planTrial({ ...settings, protocol });
    expect(plan.memoryBytes).toBeLessThanOrEqual(4 * 2 ** 30);
    expect(() => planTrial({ ...settings, protocol, room: 2 })).toThrow(
      /needs \d+(\.\d)? GiB at 1e6 nodes/,
    );
  });
});

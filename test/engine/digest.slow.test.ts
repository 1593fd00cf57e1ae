/** The digest of a trial covers all its steps: a change on the way changes it, even when the final state is the same. */
import { describe, expect, it } from "vitest";
import * as CONTEXT from "../../assembly/runtime/layout/context.js";
import { settingsOf } from "../../bench/inline-trial.js";
import { runInline } from "../../src/simulator/engine/inline.js";
import { writeNetwork } from "../../src/simulator/engine/memory/network-memory.js";
import { planTrial } from "../../src/simulator/engine/plan/plan.js";
import type { TrialResult } from "../../src/simulator/engine/trial-run.js";
import type { Backend } from "../../src/kernels/backend/backend.js";
import { compileWasm, wasmBackend } from "../../src/kernels/backend/wasm.js";
import { createMemory } from "../../src/shared/memory/memory.js";
import { findProtocol, protocols } from "../../src/protocols/registry.js";
import { smallExecutor } from "./small-trial.js";
import { sample } from "../sample.js";

const NODES = 60;
/** When about half of the nodes know the rumor. */
const TICK = 5;
/** The header of a chunk of messages; see assembly/runtime/messages/mailbox.ts. */
const HEADER_WORDS = 4;

/** Push among 60 nodes; `meddle` sees the words of memory after the nodes have acted in TICK. */
function runPush(
  meddle: (words: Uint32Array, context: number, informed: number) => void,
): TrialResult {
  const settings = settingsOf({ protocol: "push", nodes: NODES, observe: true });
  const plan = planTrial(settings);
  const memory = createMemory(plan.memoryBytes);
  writeNetwork(plan, settings.network, memory);
  const whole = wasmBackend(compileWasm(), memory);
  const words = new Uint32Array(memory.buffer);
  const steps = (symbol: string): ReturnType<Backend["steps"]> => {
    const own = whole.steps(symbol);
    const act = (context: number): void => {
      own.act(context);
      whole.kernels.sendPosted(context);
      const c = context / 4;
      if (words[c + CONTEXT.TICK] === TICK) meddle(words, c, plan.fields.informed!.at / 4);
    };
    return { ...own, act };
  };
  return runInline({ settings, plan, memory, backend: { ...whole, steps } }, 1);
}

describe("the digest", () => {
  it.each(sample(protocols, 12))(
    "$id: changes with the seed, and is equal for the same seed",
    async (protocol) => {
      const executor = await smallExecutor(protocol, { network: { lossRatio: 0.1 } });
      // One origin: the digest does not cover which node starts.
      const digests = [1, 2, 3, 1].map((seed) => executor.runTrial(seed, 0).digest);
      expect(new Set(digests).size, digests.join(" ")).toBe(3);
      expect(digests[3]).toBe(digests[0]);
    },
  );

  it("does not depend on the seed itself: a flood without loss uses no random number", async () => {
    const executor = await smallExecutor(findProtocol("flood")!, { network: { graphSeed: 1 } });
    expect(executor.runTrial(2, 0).digest).toBe(executor.runTrial(1, 0).digest);
    expect(executor.runTrial(1, 1).series).not.toEqual(executor.runTrial(1, 0).series);
    expect(executor.runTrial(1, 1).digest).not.toBe(executor.runTrial(1, 0).digest);
  });

  it("changes when one node calls a different peer during the trial", () => {
    const plain = runPush(() => undefined);
    let changes = 0;
    const changed = runPush((words, c, informedAt) => {
      const knows = (node: number): boolean =>
        ((words[informedAt + (node >>> 5)]! >>> (node & 31)) & 1) === 1;
      // Lists of messages by the tick at which they are due, here the next one, and by shard.
      const due = (words[c + CONTEXT.TICK]! + 1) & words[c + CONTEXT.NEAR_MASK]!;
      const list = words[c + CONTEXT.LISTS_AT]! / 4 + due * words[c + CONTEXT.SHARDS]! * 4;
      const firstChunk = words[list]! / 4;
      const receiver = firstChunk + HEADER_WORDS;
      expect(words[receiver]).toBeLessThan(NODES);
      const strangers = Array.from({ length: NODES }, (_, node) => node).filter((n) => !knows(n));
      words[receiver] = strangers.find((node) => node !== words[receiver])!;
      changes++;
    });
    expect(changes).toBe(1);
    expect([plain.stopped, changed.stopped]).toEqual(["coverage", "coverage"]);
    expect(changed.digest).not.toBe(plain.digest);
  });
});

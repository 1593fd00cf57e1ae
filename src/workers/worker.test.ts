import { expect, it, onTestFinished } from "vitest";
import { settingsOf } from "../../bench/inline-trial.js";
import { prepareTrial } from "../simulator/engine/plan/prepare.js";
import { WorkerPool } from "./pool.js";

// Both backends give the same results, so only a module without code shows which one ran.
it("runs WebAssembly for that backend, and only for that one", async () => {
  const module = new WebAssembly.Module(Buffer.from("\0asm\x01\0\0\0"));
  const { plan, memory } = prepareTrial(settingsOf({ protocol: "replica-sync", nodes: 20 }));
  const job = { plan, memory, module, seed: 1, origin: 0, reachable: 20, digestEachRound: false };
  const pool = new WorkerPool(1);
  onTestFinished(() => pool.close());
  expect((await pool.runTrial({ ...job, backend: "ts" })).rounds).toBeGreaterThan(0);
  await expect(pool.runTrial({ ...job, backend: "wasm" })).rejects.toThrow(
    /no steps|not a function/,
  );
});

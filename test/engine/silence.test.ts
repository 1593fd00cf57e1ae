/** A silence ends a trial only when no node will act again. */
import { expect, it } from "vitest";
import { findProtocol } from "../../src/protocols/registry.js";
import { compileWasm, wasmBackend } from "../../src/kernels/backend/wasm.js";
import { runInline } from "../../src/simulator/engine/inline.js";
import { prepareTrial } from "../../src/simulator/engine/plan/prepare.js";
import { smallScenario } from "./small-trial.js";

const module = compileWasm();
const NODES = 200;

async function informed(id: string, given: object): Promise<number> {
  const common = { nodes: NODES, observe: false, stop: { maxRounds: 300 } };
  const settings = await smallScenario(findProtocol(id)!, { ...common, ...given });
  const { plan, memory } = prepareTrial(settings);
  const { series } = runInline({ settings, plan, memory, backend: wasmBackend(module, memory) }, 1);
  return series.informed.at(-1)!;
}

const events = (latencyMs: number) => ({
  clock: { kind: "event", periodMs: 100 },
  network: { latency: "constant", latencyMs },
});
const allNodes = (effect: string) => ({
  environment: { outages: [{ from: 1, until: 20, first: 0, count: NODES, effect }] },
});

it.each(["push", "gossip-p", "rumor-mongering"])("%s reaches most nodes", async (id) => {
  expect(await informed(id, events(1000)), "with a latency of ten periods").toBeGreaterThan(
    NODES / 2,
  );
  expect(
    await informed(id, { ...events(50), ...allNodes("pause") }),
    "after a pause",
  ).toBeGreaterThan(NODES / 2);
});

it.each([false, true])("push continues after all nodes were down; traced: %s", async (observe) => {
  expect(await informed("push", { clock: { kind: "round" }, ...allNodes("crash"), observe })).toBe(
    NODES,
  );
});

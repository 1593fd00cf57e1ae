/** An overlay's trial: which rounds are measured, and that neither measuring nor the backend changes the result. */
import { describe, expect, it } from "vitest";
import { OVERLAY_NAMES, OVERLAYS } from "./presets.js";
import { PeerSamplingService } from "./service.js";
import { roundsToMeasure, runOverlay, warmUpOverlay } from "./trial.js";

describe("the measured rounds", () => {
  it.each([0, 1, 10, 50, 1000])(
    "of %i rounds are few, and include the first and the last",
    (rounds) => {
      const looked = roundsToMeasure(rounds);
      expect(looked[0]).toBe(0);
      expect(looked.at(-1)).toBe(rounds);
      expect(looked.length).toBeLessThanOrEqual(32);
      expect(looked).toEqual([...new Set(looked)].sort((a, b) => a - b));
    },
  );
});

it("warms up each backend by repeated trials, and a small overlay's measurements", async () => {
  const steps: string[] = [];
  let ms = 0;
  await warmUpOverlay({
    settings: OVERLAYS.cyclon,
    nodes: 100,
    seed: 1,
    rounds: 1,
    crash: 0,
    healRounds: 0,
    backends: ["wasm", "ts"],
    now: () => (ms += 20),
    onStep: (backend, step) => steps.push(`${backend} ${step.split(" ")[0]}`),
  });
  expect([...new Set(steps)]).toEqual([
    "wasm start",
    "wasm measures",
    "wasm round",
    "ts start",
    "ts round",
  ]);
  expect(steps.filter((step) => step === "ts start").length).toBeGreaterThanOrEqual(16);
});

describe.each(OVERLAY_NAMES)("%s", (name) => {
  const plan = {
    settings: OVERLAYS[name],
    nodes: 300,
    seed: 5,
    rounds: 12,
    crash: 0.5,
    healRounds: 8,
    backends: ["wasm", "ts"] as const,
    now: () => 0,
  };

  it("ends in the same views on both backends, with and without measuring", () => {
    const { arms: variants, looks, healing, survivors } = runOverlay(plan);
    expect(variants[0]!.digests).toEqual(variants[1]!.digests);
    const service = new PeerSamplingService({ ...plan.settings, nodes: 300, seed: 5 });
    service.run(12);
    expect(service.digest()).toBe(variants[0]!.digests[0]);
    expect(looks.at(-1)![1]).toEqual(service.measures());
    expect(service.healing(0.5, 8)).toEqual(healing);
    expect(service.digest()).toBe(variants[0]!.digests[1]);
    service.dispose();
    expect(survivors).toBe(150);
    // Right after the crash, about half of all entries name dead nodes.
    expect(healing[0]!.deadLinksPerNode).toBeGreaterThan(1);
    expect(healing.at(-1)!.deadLinksPerNode).toBeLessThanOrEqual(healing[0]!.deadLinksPerNode);
  });

  it("crashes no node unless a crash is requested", () => {
    const { healing, survivors } = runOverlay({ ...plan, crash: 0, backends: ["wasm"] });
    expect([healing, survivors]).toEqual([[], 300]);
  });
});

/** Every system runs in every network preset with its own timers, and keeps the laws of laws.slow.test.ts. */
import { expect, it } from "vitest";
import { connectedKinds } from "../../src/protocols/protocol.js";
import { runContent } from "../../src/report/documents/run/document.js";
import { sweptRun } from "../../src/runs/sweeps/sweep.js";
import { roundMsOf } from "../../src/simulator/scenario/length.js";
import { PLACES } from "../../src/simulator/scenario/preset-places.js";
import { PRESETS, SYSTEM_PRESETS } from "../../src/simulator/scenario/presets.js";
import { resolveScenario } from "../../src/simulator/scenario/resolve.js";
import { unpaidCoverage } from "../models/paid-coverage.js";
import { sample } from "../sample.js";
import { layerOf } from "../trials.js";
import { plain, recordOfScenario } from "./inline.js";

const pairs = SYSTEM_PRESETS.flatMap((system) =>
  Object.keys(PLACES).map((place) => [system, place] as const),
);

it.each(sample(pairs, 12))("%s in %s", async (system, place) => {
  const nodes = Math.min(20, PRESETS[system]!.usualNodes ?? 20);
  const own = layerOf({
    preset: system,
    nodes,
    trials: 1,
    observe: false,
    stop: { maxRounds: 100 },
  });
  const scenario = await resolveScenario([own, layerOf({ preset: place })]).build();
  const atHome = await resolveScenario([own]).build();
  expect(scenario.protocol).toBe(atHome.protocol);
  expect(roundMsOf(scenario)).toBeCloseTo(roundMsOf(atHome));
  expect(scenario.network.lossRatio).toBe(PLACES[place]!.network!.lossRatio ?? 0);

  const record = await recordOfScenario(scenario);
  const trial = record.arms[0]!.trials[0]!;
  const usesOnlyConnections = connectedKinds(scenario.protocol, scenario.parameters) === true;
  expect(usesOnlyConnections && trial.queueDrops).toBeFalsy();

  const { warnings = [] } = sweptRun({ key: "", values: [], settings: {}, scenario }, [trial], 1);
  const notes = plain(runContent([record]).notes.join());
  for (const { text } of warnings) expect(notes).toContain(plain(text).slice(1));

  expect(unpaidCoverage(scenario, trial)).toBeUndefined();

  const { firstKnows, allKnow } = trial.metrics;
  expect(firstKnows ?? 0).toBeLessThanOrEqual(allKnow ?? Infinity);
});

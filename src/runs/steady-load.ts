/**
 * The load of replica-sync in a text of --run that sets no `updates`: writes go on until the first has spread, and then
 * for enough loaded rounds (loaded-rounds.ts). Its length follows from the settings alone, so every run has the same.
 */
import { bitsFor, filterOf, type FilterKind } from "../protocols/shared/filters.js";
import { MAIN_ROUND } from "../shared/main-round.js";
import { roundLength } from "../simulator/network/duration.js";
import type { Latency } from "../simulator/network/network.js";
import { stopRuleOf } from "../simulator/scenario/length.js";
import type { Scenario } from "../simulator/scenario/scenario.js";

/** Twice the least, because the estimate of the spread ignores chance and the shape of a graph. */
const LOADED = { rounds: 10, updates: 4 };
/** Stands for a latency that depends on places or edges. */
const USUAL_LATENCY_MS = 100;

/** @param name the first word of the text */
export function wantsSteadyLoad(name: string, { settings }: Scenario): boolean {
  return name === MAIN_ROUND.protocol && settings?.parameters?.["updates"] === undefined;
}

/** The rounds until the last write. */
export function steadyRounds(scenario: Scenario): number {
  const { parameters, network, stop } = scenario;
  const { outages = [], partitions = [] } = network.environment ?? {};
  // A fault may hold the first update back, and should act on loaded rounds.
  const lastFault = outages.length + partitions.length > 0 ? stop.neededRounds! : 0;
  return (
    lastFault +
    spreadRounds(scenario) +
    Math.max(LOADED.rounds, LOADED.updates / parameters["updatesPerRound"]!)
  );
}

/** @param rounds those of the longest load, if several are compared */
export function withSteadyLoad(scenario: Scenario, rounds = steadyRounds(scenario)): Scenario {
  const { protocol, parameters: given, settings, goals } = scenario;
  const rate = given["updatesPerRound"]!;
  const updates = Math.min(protocol.parameters["updates"]!.max, Math.ceil(rate * rounds) + 1);
  const enough =
    settings?.parameters?.["filterBits"] === undefined
      ? bitsFor(
          filterOf(protocol.parameters["filter"]!.choices as FilterKind[], given),
          updates,
          rate,
        )
      : 0;
  const planned = {
    ...scenario,
    parameters: { ...given, updates, filterBits: Math.max(given["filterBits"]!, enough) },
  };
  return { ...planned, stop: stopRuleOf(planned, settings?.stop, goals !== undefined) };
}

/** The rounds until 99 % have an update, or until it stops spreading, if each round went as expected. */
function spreadRounds({ nodes, parameters, network, clock }: Scenario): number {
  const { fanout, compareEvery } = parameters;
  // On an event clock, an update travels, and then waits half a period for the node's turn.
  const roundsPerHop =
    clock.kind === "round" ? 1 : Math.max(1, 0.5 + medianMs(network.latency) / roundLength(clock));
  let known = 1 / nodes;
  let hot = known;
  let hops = 0;
  for (let gain = known; known < 0.99 && gain > 1e-4 * known; hops++) {
    hot = (1 - known) * -Math.expm1(-fanout! * (1 - network.lossRatio) * hot);
    gain = hot + (compareEvery === 0 ? 0 : ((1 - known - hot) * known) / compareEvery!);
    known += gain;
  }
  return Math.ceil(hops * roundsPerHop);
}

function medianMs(latency: Latency): number {
  if (latency.kind === "constant") return latency.ms;
  if (latency.kind !== "quantiles" && latency.kind !== "zones") return USUAL_LATENCY_MS;
  const quantiles = latency.kind === "zones" ? latency.acrossMs : latency.quantilesMs;
  return quantiles[quantiles.length >> 1]!;
}

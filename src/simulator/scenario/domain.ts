/** Asks a model for its limitations in a scenario, and finds the measures that these make wrong. */
import type { Limitation, LimitedRun } from "../../protocols/limitations.js";
import { sum } from "../../shared/statistics/sum.js";
import { withheldNames } from "../metrics/withheld.js";
import { farthestHops } from "../network/csr.js";
import type { Rates } from "../network/network.js";
import { roundMsOf } from "./length.js";
import { plannedFaults } from "./planned-faults.js";
import type { Scenario } from "./scenario.js";

type TrialFacts = Pick<LimitedRun, "measured" | "series"> &
  Partial<Pick<LimitedRun, "lossRatio" | "highestLoss">>;

/**
 * All limitations that apply, as one, with its groups of measures spelled out.
 * @param trial its measures, series and losses. Without it, the result has what is known before the first trial
 */
export function limitationOf(
  scenario: Scenario,
  trial: TrialFacts = {
    measured: {},
    series: {},
  },
): Limitation | undefined {
  const { protocol, nodes, parameters, network, settings } = scenario;
  const { topology } = network;
  const candidates = protocol.limitations?.({
    nodes,
    parameters,
    preset: settings?.preset,
    ...faultsOf(scenario),
    ...slowestRates(scenario),
    dcs: network.zones?.dcs ?? 1,
    lossRatio: network.lossRatio,
    highestLoss: network.lossRatio,
    farthestHops: () => (topology.kind === "graph" ? farthestHops(topology.csr) : 1),
    ...trial,
  });
  const found = (candidates ?? []).flatMap((each) => each || []);
  if (found.length === 0) return undefined;
  const stored = Object.keys({ ...trial.measured, ...trial.series });
  const names = found.flatMap(({ measures, wrongShare }) =>
    withheldNames(scenario, measures, stored, wrongShare),
  );
  return {
    measures: [...new Set(names)],
    why: `model limitation: ${found.map(({ why }) => why).join("; also, ")}`,
  };
}

function slowestRates({ network }: Scenario): Rates {
  const { bandwidth } = network.environment ?? {};
  const all = bandwidth === undefined ? [] : (bandwidth.nodeRates ?? [bandwidth]);
  const slowest = (link: keyof Rates): number =>
    all.reduce((least, rates) => Math.min(least, rates[link] || Infinity), Infinity);
  return { uplinkKbps: slowest("uplinkKbps"), downlinkKbps: slowest("downlinkKbps") };
}

function faultsOf(scenario: Scenario) {
  const { outages = [], churn } = scenario.network.environment ?? {};
  const roundMs = roundMsOf(scenario);
  const faults = plannedFaults(scenario, roundMs);
  const partitions = faults.filter(({ kind }) => kind === "partition");
  const pauses = faults.filter(({ kind }) => kind === "pause");
  const crashes = faults.filter(({ kind }) => kind === "crash");
  const restarts = crashes.filter(({ endMs }) => endMs < Infinity);
  const longestMs = (some: typeof faults): number =>
    Math.max(0, ...some.map(({ startMs, endMs }) => endMs - startMs));

  // A node may restart while another crash or a partition is in effect. A repeating crash may overlap any other fault.
  const absences = [...crashes, ...partitions];
  const repeatMayHitOtherFault = crashes.some(({ repeats }) => repeats) && absences.length > 1;
  const isDuringFault = (ms: number): boolean =>
    absences.some(({ startMs, endMs }) => startMs < ms && ms < endMs);

  return {
    faults,
    roundMs,
    cutMs: longestMs(partitions),
    crashMs: longestMs(crashes),
    restartMs: longestMs(restarts),
    restartsInFault: restarts.some(({ endMs }) => repeatMayHitOtherFault || isDuringFault(endMs)),
    pauseMs: longestMs(pauses),
    nodesHit: sum([...crashes, ...pauses], ({ nodes }) => nodes),
    lowestCrashed: Math.min(...crashes.map(({ lowest }) => lowest)),
    hasChurn: churn !== undefined,
    losesDisk: outages.some(({ effect, diskLost }) => effect === "crash" && diskLost === true),
  };
}

/** Detects scenarios that depend on behaviour which their model does not cover. */
import { sum } from "../../shared/statistics/sum.js";
import type { Duration, Outage, Rates } from "../network/network.js";
import { roundMsOf } from "./length.js";
import type { Scenario } from "./scenario.js";
import { isFixed, rangesOf, sizeOf } from "../network/id-sets.js";

/** What the real system would do differently in this scenario, if the model knows of a difference. */
export function outsideDomain(scenario: Scenario): string | undefined {
  const dcs = scenario.network.zones?.dcs ?? 1;
  return scenario.protocol.outsideDomain?.({
    ...scenario,
    ...faultsOf(scenario),
    ...slowestRates(scenario),
    dcs,
    lossRatio: scenario.network.lossRatio,
  });
}

function slowestRates({ network }: Scenario): Rates {
  const { bandwidth } = network.environment ?? {};
  const all = bandwidth === undefined ? [] : (bandwidth.nodeRates ?? [bandwidth]);
  const slowest = (link: keyof Rates): number =>
    all.reduce((least, rates) => Math.min(least, rates[link] || Infinity), Infinity);
  return { uplinkKbps: slowest("uplinkKbps"), downlinkKbps: slowest("downlinkKbps") };
}

/** The time that a fault lasts. `endMs` is Infinity if it never ends. */
interface SpanMs {
  readonly startMs: number;
  readonly endMs: number;
}

/**
 * Summarises the scenario's faults. Each duration is that of the longest fault of its kind, or 0 if there is none.
 * A "restart" is a crash that ends, so `restartMs` is the time for which its nodes are down.
 */
function faultsOf(scenario: Scenario) {
  const { partitions = [], outages = [], churn } = scenario.network.environment ?? {};
  const crashes = outages.filter(({ effect }) => effect === "crash");
  const restarts = crashes.filter(({ until }) => until !== null);
  const pauses = outages.filter(({ effect }) => effect === "pause");

  const roundMs = roundMsOf(scenario);
  const partitionSpans = spansInMs(partitions, roundMs);
  const crashSpans = spansInMs(crashes, roundMs);
  const restartSpans = spansInMs(restarts, roundMs);

  // A node may restart while another crash or a partition is in effect. A repeating crash may overlap any other fault.
  const faultSpans = [...crashSpans, ...partitionSpans];
  const hasRepeatingCrash = crashes.some(({ every: repeatInterval }) => repeatInterval !== null);
  const repeatMayHitOtherFault = hasRepeatingCrash && faultSpans.length > 1;
  const isDuringFault = (ms: number): boolean =>
    faultSpans.some(({ startMs, endMs }) => startMs < ms && ms < endMs);

  return {
    cutMs: longestMs(partitionSpans),
    crashMs: longestMs(crashSpans),
    restartMs: longestMs(restartSpans),
    restartsInFault: restartSpans.some(
      ({ endMs }) => repeatMayHitOtherFault || isDuringFault(endMs),
    ),
    pauseMs: longestMs(spansInMs(pauses, roundMs)),
    nodesHit: sum([...crashes, ...pauses], (outage) => nodesHitBy(outage, scenario.nodes)),
    lowestCrashed: Math.min(
      ...crashes.map(({ nodes }) => (isFixed(nodes) ? rangesOf(nodes)[0]!.first : 0)),
    ),
    crashesAtStart: crashSpans.some(({ startMs }) => startMs < roundMs),
    hasChurn: churn !== undefined,
    losesDisk: crashes.some(({ diskLost }) => diskLost === true),
  };
}

function spansInMs(faults: readonly Pick<Outage, "from" | "until">[], roundMs: number): SpanMs[] {
  const inMs = (time: Duration): number => ("ms" in time ? time.ms : time.rounds * roundMs);
  return faults.map(({ from, until }) => ({
    startMs: inMs(from),
    endMs: until === null ? Infinity : inMs(until),
  }));
}

function longestMs(spans: readonly SpanMs[]): number {
  return Math.max(0, ...spans.map(({ startMs, endMs }) => endMs - startMs));
}

/** An outage targets a range of node ids, a number of nodes with some role, or a share of the cluster. */
function nodesHitBy({ nodes: target }: Outage, clusterSize: number): number {
  if (isFixed(target)) return sizeOf(target);
  if (target.kind === "role" && target.count !== undefined) return target.count;
  return Math.ceil((target.share ?? 1) * clusterSize);
}

/** Detects scenarios that depend on behaviour which their model does not cover. */
import { sum } from "../../shared/statistics/sum.js";
import type { Duration, Outage } from "../network/network.js";
import { CLOCK } from "../settings/table.js";
import type { Scenario } from "./scenario.js";

/** What the real system would do differently in this scenario, if the model knows of a difference. */
export function outsideDomain(scenario: Scenario): string | undefined {
  return scenario.protocol.outsideDomain?.({ ...scenario, ...faultsOf(scenario) });
}

/** Summarises the scenario's faults. Each duration is that of the longest fault of its kind, or 0 if there is none. */
function faultsOf({ network, clock, nodes, protocol, parameters }: Scenario) {
  const { partitions = [], outages = [], churn } = network.environment ?? {};
  // A round has no length in ms, so use the period that the model would have on an event clock.
  const roundMs =
    clock.kind === "round"
      ? (protocol.periodMs?.(parameters) ?? CLOCK.periodMs.default)
      : clock.tickMs * clock.periodTicks;
  const ms = (time: Duration): number => ("ms" in time ? time.ms : time.rounds * roundMs);
  const longestMs = (spans: readonly Pick<Outage, "from" | "until">[]): number =>
    Math.max(
      0,
      ...spans.map(({ from, until }) => (until === null ? Infinity : ms(until) - ms(from))),
    );
  const crashes = outages.filter(({ effect }) => effect === "crash");
  const pauses = outages.filter(({ effect }) => effect === "pause");
  // The number of nodes that an outage hits: a range of nodes, a count of nodes in a role, or else a share of all.
  const sizeOf = ({ nodes: hit }: Outage): number => {
    if (hit.kind === "range") return hit.end - hit.first;
    return (hit.kind === "role" ? hit.count : undefined) ?? Math.ceil((hit.share ?? 1) * nodes);
  };
  const crashesAndPartitions = [...crashes, ...partitions];
  // A repeating crash may overlap any other fault.
  const mayOverlap = crashesAndPartitions.length > 1 && crashes.some(({ every }) => every !== null);
  const isWithin = (time: number, { from, until }: Pick<Outage, "from" | "until">): boolean =>
    ms(from) < time && (until === null || time < ms(until));
  return {
    cutMs: longestMs(partitions),
    crashMs: longestMs(crashes),
    restartMs: longestMs(crashes.filter(({ until }) => until !== null)),
    // Whether a crashed node may restart while another crash or a partition is in effect.
    restartsInFault: crashes.some(
      ({ until }) =>
        until !== null &&
        crashesAndPartitions.some((other) => mayOverlap || isWithin(ms(until), other)),
    ),
    pauseMs: longestMs(pauses),
    nodesHit: sum([...crashes, ...pauses], sizeOf),
    hasChurn: churn !== undefined,
    losesDisk: crashes.some(({ diskLost }) => diskLost === true),
  };
}

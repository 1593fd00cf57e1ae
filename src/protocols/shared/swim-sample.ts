/**
 * Where a sample of tracked nodes cannot stand for all members of a SWIM cluster. A node sends an update about a tracked
 * node in one go, even if the updates that it stands for would fill several packets (steps/swim-packets.ts). That is
 * right only while there is little such news. News about the nodes of an outage waits for room, so it needs no limit.
 */
import { sum } from "../../shared/statistics/sum.js";
import { type Limitation, type LimitedRun, TRAFFIC } from "../limitations.js";
import { FALSE_ALARMS } from "./detector.js";
import { lastOf } from "./measure.js";
import { retransmitLimit } from "./swim-model.js";

type Run = LimitedRun<"subjects" | "probeInterval" | "retransmitMult">;

/** How a model sends news, in bytes. */
interface NewsSizes {
  /** An update that says suspect or dead. */
  readonly alarm: number;
  readonly alive: number;
  /** The room for updates in one packet. */
  readonly packet: number;
  /** The packets that a node may send in a period only for their news. */
  readonly gossipPackets: number;
}

/**
 * Updates are sent more often than needed, so they still reach everyone in time at this multiple of the packets' room.
 * With all of 1000 nodes tracked, false alarms set in between 1.6 and 2.1 (docs/model-validation.md).
 */
const BEARABLE_LOAD = 1.75;
const WRONG_IF_OVERLOADED = [
  ...FALSE_ALARMS,
  "falseBeliefsAtEnd",
  "healthyAccused",
  "newsCrowdedOut",
  "allKnow",
  "awareShare",
  "rejoin",
];

/** The failed probes that are not due to an outage. Under churn, those of absent nodes make news too. */
function accusations({ faults, hasChurn, measured, parameters, series }: Run): number {
  const { falseSuspicions, rounds } = measured;
  const ofOutages = sum(faults, ({ kind, nodes, startMs, endMs, repeats }) => {
    if (kind === "partition" || (kind === "crash" && endMs === Infinity)) return 0;
    // A node is probed once in a period. After a crash, only the last probe ends when it is up again.
    const periods = kind === "crash" ? 1 : (endMs - startMs) / parameters.probeInterval + 1;
    return nodes * (repeats ? rounds! : Math.min(periods, rounds!));
  });
  return (hasChurn ? lastOf(series["failedProbes"]) : falseSuspicions!) - ofOutages;
}

export function newsBeyondSample(run: Run, sizes: NewsSizes): Limitation | undefined {
  const { nodes, parameters, measured, cutMs } = run;
  const { rounds, requests, bytesPerNode } = measured;
  const weight = nodes / parameters.subjects;
  if (!rounds || weight <= 2) return undefined;

  // All in bytes that one node sends. Each accusation is passed on, and so is its refutation.
  const news = Math.max(0, accusations(run)) * (sizes.alarm + sizes.alive) * retransmitLimit(run);
  const periods = Math.min(rounds, cutMs / parameters.probeInterval || Infinity);
  const room = periods * sizes.packet * (requests! / nodes / rounds + sizes.gossipPackets);
  // Updates that do not fit come in bursts, between which the packets are empty.
  const shareThatFits = sizes.packet / (weight * sizes.alive);
  const counted = room * (1 - Math.exp((-shareThatFits * news) / room));
  const uncounted = shareThatFits < 1 ? Math.min(news, room) - counted : 0;

  const isOverloaded = news > BEARABLE_LOAD * room;
  const missesTraffic = uncounted > bytesPerNode! / 4;
  if (!isOverloaded && !missesTraffic) return undefined;
  return {
    measures: [...(isOverloaded ? WRONG_IF_OVERLOADED : []), ...(missesTraffic ? [TRAFFIC] : [])],
    why: `suspicions of live nodes make more news than a sample of ${parameters.subjects} tracked nodes can represent`,
  };
}

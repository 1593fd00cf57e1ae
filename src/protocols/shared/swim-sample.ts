/**
 * Where a sample of tracked nodes cannot stand for all members of a SWIM cluster. A node sends an update about a tracked
 * node in one go, even if the updates that it stands for would fill several packets (steps/swim-packets.ts). That is
 * right only while there is little such news. News of outages and partitions waits for room, so its traffic is right.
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
 * With all of 1000 nodes tracked, false alarms set in between 1.6 and 2.1 (docs/simulate/validation.md).
 */
const BEARABLE_LOAD = 1.75;
/** The last wrong verdict of a cluster is seldom about a node of a small sample. */
const HEALING = ["rejoin", "falseBeliefsAtEnd"];
const VERDICTS = [
  ...FALSE_ALARMS,
  ...HEALING,
  "healthyAccused",
  "newsCrowdedOut",
  "allKnow",
  "awareShare",
];

/** The failed probes that are not due to an outage. Under churn, those of absent nodes make news too. */
function accusations({ faults, hasChurn, measured, parameters, series }: Run): number {
  const { falseSuspicions, rounds } = measured;
  const ofOutages = sum(faults, ({ kind, nodes, startMs, endMs, repeats }) => {
    if (kind === "crash" && endMs === Infinity) return 0;
    // A node is probed once in a period. After a crash, only the last probe ends when it is up again.
    const periods = kind === "crash" ? 1 : (endMs - startMs) / parameters.probeInterval + 1;
    return nodes * (repeats ? rounds! : Math.min(periods, rounds!));
  });
  return (hasChurn ? lastOf(series["failedProbes"]) : falseSuspicions!) - ofOutages;
}

/** @param weight the nodes for which a tracked one stands */
function wrongUnderLoad(run: Run, sizes: NewsSizes, weight: number): string[] {
  const { rounds, requests, bytesPerNode } = run.measured;
  // All in bytes that one node sends. Each accusation is passed on, and so is its refutation.
  const news = Math.max(0, accusations(run)) * (sizes.alarm + sizes.alive) * retransmitLimit(run);
  const room = sizes.packet * (requests! / run.nodes + rounds! * sizes.gossipPackets);
  // Updates that do not fit come in bursts, between which the packets are empty.
  const shareThatFits = sizes.packet / (weight * sizes.alive);
  const counted = room * (1 - Math.exp((-shareThatFits * news) / room));
  const uncounted = shareThatFits < 1 ? Math.min(news, room) - counted : 0;
  return [
    ...(news > BEARABLE_LOAD * room ? VERDICTS : []),
    ...(uncounted > bytesPerNode! / 4 ? [TRAFFIC] : []),
  ];
}

function wrongMeasures(run: Run, sizes: NewsSizes): string[] {
  const { nodes, parameters, measured, cutMs } = run;
  const weight = nodes / parameters.subjects;
  if (!measured["rounds"] || weight <= 2) return [];
  if (cutMs === 0) return wrongUnderLoad(run, sizes, weight);
  if (measured["falseSuspicions"] === 0) return [];
  return weight > 4 ? VERDICTS : HEALING;
}

/** @param trackedMax the maximum of the model's `subjects` */
export function newsBeyondSample(
  run: Run,
  trackedMax: number,
  sizes: NewsSizes,
): Limitation | false {
  const measures = wrongMeasures(run, sizes);
  const subjects = Math.min(run.nodes, trackedMax);
  const isEnough = run.nodes <= 2 * subjects;
  const remedy = `${isEnough ? "add" : `use at most ${2 * subjects} nodes, with`} --set subjects=${subjects}`;
  return (
    measures.length > 0 && {
      measures,
      why: `suspicions of live nodes make more news than a sample of ${run.parameters.subjects} tracked nodes can represent; ${remedy}`,
    }
  );
}

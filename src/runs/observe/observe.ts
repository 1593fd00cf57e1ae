/** Extracts the extra data of a traced trial: hop counts, per-node load, and a picture of when each node was informed. */
import { deflateRawSync } from "node:zlib";
import type { TrialResult } from "../../simulator/engine/trial-run.js";
import type { Observed } from "../../records/run/record.js";
import { loadDistribution, loadOfNodes } from "../../simulator/metrics/load.js";
import { packLosses, type KeptLosses } from "./losses.js";
import { packPlaces } from "./places.js";
import { rasterize } from "./raster.js";
import type { TrialExecutor } from "../trials.js";
import type { Scenario } from "../../simulator/scenario/scenario.js";

/** Pictures of more nodes would not fit into a page. */
export const PICTURE_NODES_MAX = 4_194_304;

/**
 * A "stamp" is a time in the trial's memory: the round (on an event clock, the tick) plus 1, so that 0 means "never".
 * This is the stamp of the trial's start.
 */
const FIRST_STAMP = 1;

type Observable = Pick<Scenario, "nodes" | "clock" | "network">;
type Traced = Pick<TrialExecutor, "plan" | "field">;

export function observe(scenario: Observable, executor: Traced, result: TrialResult): Observed {
  // For each node, the stamp at which it was informed, or 0 if it never was.
  const informedAt = executor.field("since") as Uint32Array;
  const hops = executor.field("hops") as Uint16Array;
  const observed: Observed = {
    seed: result.seed,
    digest: result.digest,
    hopHistogram: hopHistogram(informedAt, hops),
    load: loadOf(scenario, executor, result),
    ...linksOf(scenario, informedAt),
  };
  if (scenario.nodes > PICTURE_NODES_MAX) return observed;
  const losses = keptLosses(executor);

  // A picture normally ends when the last node was informed. With losses it covers the whole trial, because nodes may
  // still go down and come back.
  const earliestEnd = losses === undefined ? FIRST_STAMP : lastStamp(scenario, result);
  const { shape, pixels, time: timeScale } = rasterize(scenario, informedAt, earliestEnd);
  const data = deflateRawSync(pixels, { level: 9 }).toString("base64");
  const picture = { ...shape, data, ...packPlaces(scenario.network.cityPlaces) };
  if (losses === undefined) return { ...observed, picture };
  const { environment, roundTicks } = executor.plan;
  const ticksPerStamp = hasEventClock(scenario) ? 1 : roundTicks;
  return {
    ...observed,
    picture,
    losses: packLosses(losses, environment, timeScale, ticksPerStamp),
  };
}

/** The distribution of the number of messages that each node sent and received. */
function loadOf(scenario: Observable, executor: Traced, result: TrialResult): Observed["load"] {
  const counters = executor.field("load") as Uint32Array;
  // On a round clock, messages sent in an unfinished round are left out. On an event clock, every message counts.
  const countedRounds = hasEventClock(scenario) ? Infinity : result.rounds;
  return loadDistribution(loadOfNodes(counters, countedRounds));
}

/**
 * The stamp of the trial's last round or tick. Rounds count from 1, and ticks from 0. So a trial of 10 rounds ends with
 * round 10 (stamp 11), but one of 10 ticks ends with tick 9 (stamp 10).
 */
function lastStamp(scenario: Observable, { series }: TrialResult): number {
  const endTime = series.time.at(-1) ?? 0;
  return hasEventClock(scenario) ? endTime : endTime + 1;
}

/** A drawing of a larger graph would be unreadable. */
const SHOWN_NODES_MAX = 150;
const SHOWN_LINKS_MAX = 3000;
/** The degree histogram is omitted if any node has this many neighbours. */
const DEGREES_MAX = 1000;

/** The degree distribution and, for a small network, the list of links. */
function linksOf(
  scenario: Observable,
  informedAt: Uint32Array,
): Pick<Observed, "degreeHistogram" | "graph"> {
  const { topology } = scenario.network;
  if (topology.kind === "complete") return {};
  const histogram = inDegreeHistogram(topology.nodes, topology.csr);
  const degreeMax = histogram.length - 1;
  const histogramField = degreeMax < DEGREES_MAX ? { degreeHistogram: histogram } : {};
  const linkCount = topology.csr.targets.length;
  if (topology.nodes > SHOWN_NODES_MAX || linkCount > SHOWN_LINKS_MAX) return histogramField;
  const links = linkPairs(topology.nodes, topology.csr);
  const informedInStep = [...rasterize(scenario, informedAt).pixels];
  return { ...histogramField, graph: { links, informed: informedInStep } };
}

/** A graph in compressed sparse rows: a node links to the `targets` from `offsets[node]` up to `offsets[node + 1]`. */
type Adjacency = Readonly<Record<"offsets" | "targets", Uint32Array>>;

/** Entry i is the number of nodes with i incoming links. */
function inDegreeHistogram(nodes: number, { targets }: Adjacency): number[] {
  const degrees = new Uint32Array(nodes);
  for (let link = 0; link < targets.length; link++) degrees[targets[link]!]!++;
  const degreeMax = degrees.reduce((max, degree) => Math.max(max, degree), 0);
  const histogram = new Array<number>(degreeMax + 1).fill(0);
  for (const degree of degrees) histogram[degree]!++;
  return histogram;
}

/** The links as a flat list: node, peer, node, peer, … A two-way link is listed only once. */
function linkPairs(nodes: number, { offsets, targets }: Adjacency): number[] {
  const links: number[] = [];
  for (let node = 0; node < nodes; node++) {
    for (const peer of targets.subarray(offsets[node], offsets[node + 1])) {
      const isTwoWay = targets.subarray(offsets[peer], offsets[peer + 1]).includes(node);
      if (!isTwoWay || node < peer) links.push(node, peer);
    }
  }
  return links;
}

function hasEventClock({ clock }: Observable): boolean {
  return clock.kind === "event";
}

/** Each node's lost messages (`lostAt`), downtimes and outages. Undefined if the trial did not record them. */
function keptLosses(executor: Traced): KeptLosses | undefined {
  const { fields } = executor.plan;
  if (fields["lostAt"] === undefined) return undefined;
  const words = (name: string): Uint32Array => executor.field(name) as Uint32Array;
  return {
    lostAt: words("lostAt"),
    ...(fields["changes"] && { changes: words("changes") }),
    ...(fields["outageHits"] && { hits: words("outageHits") }),
  };
}

function hopHistogram(informedAt: Uint32Array, hops: Uint16Array): number[] {
  const histogram: number[] = [];
  for (let node = 0; node < informedAt.length; node++) {
    if (informedAt[node] === 0) continue;
    const hopCount = hops[node]!;
    while (histogram.length <= hopCount) histogram.push(0);
    histogram[hopCount]!++;
  }
  return histogram;
}

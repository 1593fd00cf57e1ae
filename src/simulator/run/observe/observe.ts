/** Extracts the extra data of a traced trial: hop counts, per-node load, and a picture of when each node was informed. */
import { deflateRawSync } from "node:zlib";
import type { TrialResult } from "../../engine/trial-run.js";
import type { Observed } from "../../../records/run/record.js";
import { loadDistribution, loadOfNodes } from "../../metrics/load.js";
import { packLosses, type KeptLosses } from "./losses.js";
import { packPlaces } from "./places.js";
import { rasterize } from "./raster.js";
import type { TrialExecutor } from "../trials.js";
import type { Scenario } from "../../scenario/scenario.js";

/** Pictures of more nodes would not fit into a page. */
export const PICTURE_NODES_MAX = 4_194_304;

type Observable = Pick<Scenario, "nodes" | "clock" | "network">;
type Traced = Pick<TrialExecutor, "plan" | "field">;

export function observe(scenario: Observable, executor: Traced, result: TrialResult): Observed {
  // For each node, the time at which it was informed, or 0 if it never was.
  const informedAt = executor.field("since") as Uint32Array;
  const hops = executor.field("hops") as Uint16Array;
  const observed: Observed = {
    seed: result.seed,
    digest: result.digest,
    hopHistogram: hopHistogram(informedAt, hops),
    load: loadDistribution(
      loadOfNodes(
        executor.field("load") as Uint32Array,
        hasEventClock(scenario) ? Infinity : result.rounds,
      ),
    ),
    ...linksOf(scenario, informedAt),
  };
  if (scenario.nodes > PICTURE_NODES_MAX) return observed;
  const losses = keptLosses(executor);

  // The picture continues after the last node was informed, because nodes may still go down and come back.
  const endStamp = losses === undefined ? FIRST_STAMP : lastStamp(scenario, result);
  const { shape, pixels, time } = rasterize(scenario, informedAt, endStamp);
  const data = deflateRawSync(pixels, { level: 9 }).toString("base64");
  const picture = { ...shape, data, ...packPlaces(scenario.network.cityPlaces) };
  if (losses === undefined) return { ...observed, picture };
  const { environment, roundTicks } = executor.plan;
  const ticks = hasEventClock(scenario) ? 1 : roundTicks;
  return { ...observed, picture, losses: packLosses(losses, environment, time, ticks) };
}

/** A stamp is a time, counted from 1 so that 0 can mean "never". The first stamp does not extend a picture. */
const FIRST_STAMP = 1;

/** The stamp of the trial's end. On a round clock, stamps are one ahead of the times in the series. */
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
  // A node's neighbours are `targets` from `offsets[node]` up to `offsets[node + 1]`. Degrees count incoming links.
  const { offsets, targets } = topology.csr;
  const degrees = new Uint32Array(topology.nodes);
  for (let link = 0; link < targets.length; link++) degrees[targets[link]!]!++;
  const degreeMax = degrees.reduce((max, degree) => Math.max(max, degree), 0);
  const histogram = new Array<number>(degreeMax + 1).fill(0);
  for (const degree of degrees) histogram[degree]!++;
  const degreeHistogram = degreeMax < DEGREES_MAX ? { degreeHistogram: histogram } : {};
  if (topology.nodes > SHOWN_NODES_MAX || targets.length > SHOWN_LINKS_MAX) return degreeHistogram;
  const links: number[] = [];
  for (let node = 0; node < topology.nodes; node++) {
    for (const peer of targets.subarray(offsets[node], offsets[node + 1])) {
      const isTwoWay = targets.subarray(offsets[peer], offsets[peer + 1]).includes(node);
      // List a two-way link only once.
      if (!isTwoWay || node < peer) links.push(node, peer);
    }
  }
  return {
    ...degreeHistogram,
    graph: { links, informed: [...rasterize(scenario, informedAt).pixels] },
  };
}

function hasEventClock({ clock }: Observable): boolean {
  return clock.kind === "event";
}

/** Returns undefined if the trial did not record per-node losses. */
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

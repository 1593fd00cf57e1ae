/** Shrinks a large scenario, so that a run can compare packed and whole messages in a fraction of a trial's time. */
import { InputError } from "../shared/errors.js";
import { isFixed, rangesOf } from "../simulator/network/id-sets.js";
import type { Environment, Ids, Outage } from "../simulator/network/network.js";
import { scenarioOf } from "../simulator/scenario/resolve.js";
import type { Scenario } from "../simulator/scenario/scenario.js";

/** Nine shards, and more ids than the 16 bits of a packed message can tell apart. */
const CHECK_NODES_MAX = 70_000;
/** Three shards. A run that would get fewer nodes is short enough to repeat. */
const CHECK_NODES_MIN = 2500;
/** The check takes two trials, so it gets at most this share of the nodes. */
const CHECK_SHARE = 1 / 8;

/** @returns undefined if the scenario is small, or if its network exists at one size only, as that of a file does */
export async function smallerForCheck(scenario: Scenario): Promise<Scenario | undefined> {
  const { protocol, seed, settings, network } = scenario;
  const nodes = Math.min(CHECK_NODES_MAX, Math.floor(CHECK_SHARE * scenario.nodes));
  if (nodes < CHECK_NODES_MIN || settings === undefined || settings.network?.file !== undefined)
    return undefined;
  try {
    const bare = await scenarioOf({
      protocol: protocol.id,
      nodes,
      seed,
      network: settings.network ?? {},
    });
    const environment = network.environment && scaled(network.environment, nodes, scenario.nodes);
    return {
      ...scenario,
      nodes,
      network: { ...bare.network, ...(environment && { environment }) },
      splitsShards: true,
    };
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}

/** The faults of `formerNodes` nodes for the same parts of a smaller cluster. Each still hits a node. */
function scaled(environment: Environment, nodes: number, formerNodes: number): Environment {
  const ids = ({ first, end }: Ids): Ids => ({
    first: Math.floor((first * nodes) / formerNodes),
    end: Math.ceil((end * nodes) / formerNodes),
  });
  const set = <Nodes extends Outage["nodes"]>(given: Nodes) =>
    isFixed(given) ? ({ kind: "ranges", ranges: rangesOf(given).map(ids) } as const) : given;
  return {
    ...environment,
    outages: environment.outages.map((outage) => ({ ...outage, nodes: set(outage.nodes) })),
    partitions: environment.partitions.map((cut) => ({
      ...cut,
      ...ids(cut),
      ...(cut.others && { others: ids(cut.others) }),
      ...(cut.holders && { holders: set(cut.holders) }),
    })),
  };
}

/** Warns when all trials of a run share one random graph, since the intervals then exclude variation between graphs. */
import { isOneRandomGraph, OWN_GRAPH_NODES_MAX } from "../../../../shared/random-graphs.js";
import { formatCount } from "../../../../shared/units.js";
import type { Measured } from "../values.js";

/** @param nameOf names some of the runs */
export function oneGraphNotes<T extends Measured>(
  runs: readonly T[],
  nameOf: (some: readonly T[]) => string,
): string[] {
  const some = runs.filter(
    ({ record, trials }) => trials.length > 1 && isOneRandomGraph(record.scenario),
  );
  if (some.length === 0) return [];
  const where = some.length === runs.length ? "" : `with ${nameOf(some)}, `;
  const isLarge = some.every(({ record }) => record.scenario.nodes > OWN_GRAPH_NODES_MAX);
  const large = isLarge ? `above ${formatCount(OWN_GRAPH_NODES_MAX)} nodes ` : "";
  return [
    `${where || large}all trials share one random graph, so the intervals are for this graph only`,
  ];
}

/** Checks the settings of a rolling restart, and finds its number of batches. */
import { checkNumber, shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { OUTAGE } from "../settings/environment.js";
import type { Field } from "../settings/read.js";
import type { Outage } from "./network.js";

type Rolling = Pick<Outage, "batches" | "batchSize">;
type RollingSpec = { readonly [Name in keyof Rolling]?: number | undefined };

interface ClusterSizes {
  readonly nodes: number;
  readonly roleSizes?: Readonly<Record<string, number>> | undefined;
}

/** @returns an empty object if all nodes of the outage fail together */
export function batchesOf(
  given: RollingSpec,
  outage: Pick<Outage, "until" | "every" | "nodes">,
  field: Field,
  cluster: ClusterSizes,
): Rolling {
  const { until, every, nodes } = outage;
  // The user sets either the number of batches or their size. `name` is the setting that is used.
  const name = given.batches === undefined ? "batchSize" : "batches";
  if (given[name] === undefined) return {};
  if (name === "batches" && given.batchSize !== undefined) {
    throw new InputError(
      `${field("batchSize")} cannot be used together with "batches": leave it out`,
    );
  }
  const canFormBatches = nodes.kind === "range" || (nodes.kind === "role" && name === "batchSize");
  if (!canFormBatches || until === null || every !== null) {
    const who = `consecutive ids ("first", "count" or "dc")${name === "batches" ? "" : " or a role"}`;
    throw new InputError(
      `${field(name)} requires "until" and ${who}, and cannot be used with "every", got ${shown(given[name])}`,
    );
  }
  const affectedMax =
    nodes.kind === "range" ? nodes.end - nodes.first : mostHolders(nodes, cluster);
  const range =
    name === "batches" ? { min: 2, max: affectedMax, integer: true } : OUTAGE.batchSize.range;
  const value = checkNumber(field(name), given[name], range);
  const batches = name === "batches" ? value : Math.ceil(affectedMax / value);
  if (batches <= 1) return {};
  return nodes.kind === "role" ? { batches, batchSize: value } : { batches };
}

/** The most nodes that an outage by role can affect. Which nodes have the role is known only during the trial. */
function mostHolders(
  { role, share = 1, count = Infinity }: Outage["nodes"] & { kind: "role" },
  { nodes, roleSizes }: ClusterSizes,
): number {
  return Math.min(count, Math.round(share * Math.min(nodes, roleSizes?.[role] ?? nodes)));
}

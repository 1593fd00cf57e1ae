/**
 * Checks the settings of a rolling restart: an outage whose nodes fail in batches, one batch after another. The user
 * sets either the number of batches or their size.
 */
import { checkNumber, shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { OUTAGE } from "../settings/environment.js";
import type { FieldNamer } from "../settings/read.js";
import { isFixed, sizeOf } from "./id-sets.js";
import type { Outage } from "./network.js";

type Rolling = Pick<Outage, "batches" | "batchSize">;
type RollingSpec = { readonly [Name in keyof Rolling]?: number | undefined };

const CONSECUTIVE_IDS = 'consecutive ids ("first", "count" or "dc")';

interface ClusterSizes {
  readonly nodes: number;
  /** The most nodes that can have each of the protocol's roles, such as leader. By default, all nodes can. */
  readonly roleSizes?: Readonly<Record<string, number>> | undefined;
}

/**
 * The fields that make an outage a rolling restart.
 * @param field gives a setting's name as error messages show it
 * @returns an empty object if all nodes of the outage fail together
 */
export function batchesOf(
  given: RollingSpec,
  outage: Pick<Outage, "until" | "every" | "nodes">,
  field: FieldNamer,
  cluster: ClusterSizes,
): Rolling {
  if (given.batches !== undefined && given.batchSize !== undefined) {
    throw new InputError(
      `${field("batchSize")} cannot be used together with "batches": leave it out`,
    );
  }
  const affected = outage.nodes;
  const endsAndNeverRepeats = outage.until !== null && outage.every === null;

  if (given.batches !== undefined) {
    if (!isFixed(affected) || !endsAndNeverRepeats) {
      throw cannotFormBatches(field("batches"), given.batches, CONSECUTIVE_IDS);
    }
    const range = { min: 2, max: sizeOf(affected), integer: true };
    return { batches: checkNumber(field("batches"), given.batches, range) };
  }

  if (given.batchSize === undefined) return {};
  if (affected.kind === "share" || !endsAndNeverRepeats) {
    throw cannotFormBatches(field("batchSize"), given.batchSize, `${CONSECUTIVE_IDS} or a role`);
  }
  const affectedMax = isFixed(affected) ? sizeOf(affected) : mostAffectedByRole(affected, cluster);
  const batchSize = checkNumber(field("batchSize"), given.batchSize, OUTAGE.batchSize.range);
  const batches = Math.ceil(affectedMax / batchSize);
  if (batches <= 1) return { batchSize };
  // A range of ids is divided by the number of batches. A role needs the size too: its nodes are not known yet.
  return affected.kind === "role" ? { batches, batchSize } : { batches };
}

function cannotFormBatches(setting: string, value: number, allowedNodes: string): InputError {
  return new InputError(
    `${setting} requires "until" and ${allowedNodes}, and cannot be used with "every", got ${shown(value)}`,
  );
}

/**
 * The most nodes that an outage by role can affect: `share` of the nodes with the role, but at most `count`. The real
 * number is known only during the trial.
 */
function mostAffectedByRole(
  { role, share = 1, count = Infinity }: Outage["nodes"] & { kind: "role" },
  { nodes, roleSizes }: ClusterSizes,
): number {
  return Math.min(count, Math.round(share * Math.min(nodes, roleSizes?.[role] ?? nodes)));
}

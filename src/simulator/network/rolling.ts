/** Checks the settings of a rolling restart, and finds its number of batches. */
import { checkNumber, shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { OUTAGE } from "../settings/environment.js";
import { inTicks, type Ticks } from "./duration.js";
import type { Outage } from "./network.js";

type Rolling = Pick<Outage, "batches" | "batchSize">;
type Given = { readonly [Name in keyof Rolling]?: number | undefined };

interface Place {
  readonly nodes: number;
  readonly roleSizes?: Readonly<Record<string, number>> | undefined;
  readonly ticks?: Ticks;
}

/** @returns nothing when all nodes of the outage fail together */
export function batchesOf(
  given: Given,
  outage: Pick<Outage, "from" | "until" | "every" | "nodes">,
  field: string,
  place: Place,
): Rolling {
  const { from, until, every, nodes } = outage;
  const name = given.batches === undefined ? "batchSize" : "batches";
  if (given[name] === undefined) return {};
  if (name === "batches" && given.batchSize !== undefined) {
    throw new InputError(`${field}.batchSize has no effect beside batches: leave it out`);
  }
  const isKnown = nodes.kind === "range" || (nodes.kind === "role" && name === "batchSize");
  if (!isKnown || until === null || every !== null) {
    const who = `consecutive ids (first, count or dc)${name === "batches" ? "" : " or a role"}`;
    throw new InputError(
      `${field}.${name} needs ${who}, until, and no every, got ${shown(given[name])}`,
    );
  }
  const most = nodes.kind === "range" ? nodes.end - nodes.first : mostHolders(nodes, place);
  const range = name === "batches" ? { min: 2, max: most, integer: true } : OUTAGE.batchSize.range;
  const value = checkNumber(`${field}.${name}`, given[name], range);
  const batches = name === "batches" ? value : Math.ceil(most / value);
  if (batches <= 1) return {};
  const { ticks } = place;
  if (ticks !== undefined) {
    checkLength(inTicks(until, ticks) - inTicks(from, ticks), batches, field, ticks);
  }
  return nodes.kind === "role" ? { batches, batchSize: value } : { batches };
}

function mostHolders(
  { role, share = 1, count = Infinity }: Outage["nodes"] & { kind: "role" },
  { nodes, roleSizes }: Place,
): number {
  return Math.min(count, Math.round(share * Math.min(nodes, roleSizes?.[role] ?? nodes)));
}

/** Batches may begin at multiples of the rounded length. The error must not add up to a whole batch. */
function checkLength(length: number, batches: number, field: string, { tickMs }: Ticks): void {
  if (length >= 1 && batches * Math.abs(length - Math.round(length)) < length) return;
  throw new InputError(
    `${field}.until must be a whole number of ticks of ${tickMs} ms after from, for ${batches} batches; ` +
      `got ${Number(length.toFixed(3))} ticks`,
  );
}

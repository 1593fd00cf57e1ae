/**
 * A fairer sampler brings more updates to each filter, so the filter's measures rise although it is as good as before.
 * They are advisory if only the sampler has changed.
 */
import { resolve } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { TimingRow } from "../../../records/timing/record.js";
import { Changes } from "../../sides/changes/suspects.js";
import type { Sides } from "../../project/names.js";
import type { Opened } from "./messages.js";

const OF_FILTER = ["falsePositiveRate", "filterBytesPerNode", "acceptedAgain"];

export async function changesOnlySampler(
  { base, head }: Sides<Opened>,
  roots: Sides<string>,
): Promise<boolean> {
  const samplerOf = ({ scenario }: Opened) =>
    scenario.files?.["sampling"]?.sha256 ?? scenario.choices?.["sampling"];
  const restOf = ({ scenario: { parameters, choices, nodes, network, clock, steps } }: Opened) => [
    { ...parameters, ...choices, sampling: null },
    [nodes, network, clock, steps],
  ];
  if (samplerOf(base) === samplerOf(head) || !isDeepStrictEqual(restOf(base), restOf(head)))
    return false;
  const filter = head.scenario.files?.["filter"];
  if (filter === undefined) return true;
  if (filter.sha256 !== base.scenario.files?.["filter"]?.sha256) return false;
  // The hash leaves out the filter's packages, and the files that it reads.
  const changes = await Changes.between(roots.base, roots.head);
  return changes.reachedFrom([resolve(roots.head, filter.file)]).suspects.length === 0;
}

export function excuseFilter(row: TimingRow): TimingRow {
  const { looksWorse: _, verdict, ...rest } = row;
  const mayBeWorse = verdict.state === "regressed" || verdict.state === "inconclusive";
  if (!mayBeWorse || !OF_FILTER.includes(row.metric)) return row;
  return { ...rest, verdict: { ...verdict, state: "advisory", note: "only the sampler changed" } };
}

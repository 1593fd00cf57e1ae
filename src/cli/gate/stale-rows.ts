/** Applies the rules for stale and missing output to a user's clusters and programs. */
import { CLUSTER_PREFIX } from "../../gate/measures/runs/cluster.js";
import { BEHAVIOUR_PREFIX, ownProtocols } from "../../gate/measures/exact/behaviour.js";
import { lacksOwnCode } from "../../gate/project/scripts/missing.js";
import { LoadFailure } from "../../gate/tasks/suites/list.js";
import { ifSound } from "../../gate/verdicts/verdicts.js";
import type { TimingRow } from "../../records/timing/record.js";
import { accountForSimulated } from "./accounting.js";
import { clusterFiles } from "./exact.js";
import type { Run } from "./run.js";

/** @param compare gives their rows. It is not called if a build must come first. */
export async function withAccounts(
  compare: () => Promise<readonly TimingRow[]>,
  { sides, options, scripts, context }: Run,
): Promise<readonly TimingRow[]> {
  const roots = { base: sides.base.root, head: sides.head.root };
  const files = new Map([
    ...clusterFiles(roots, options).map((file) => [CLUSTER_PREFIX + file, file] as const),
    ...ownProtocols(roots.head).map((file) => [BEHAVIOUR_PREFIX + file, file] as const),
  ]);
  const knownById = new Map<string, object>();
  for (const [id, file] of files) {
    if (id.includes(options.only))
      knownById.set(id, (await accountForSimulated({ roots, file }, scripts, context)).known);
  }
  const rows = await compare();
  const unbuilt = rows.find(({ status, note }) => status === "failed" && lacksOwnCode(note ?? ""));
  if (unbuilt && scripts.mayBuild) throw new LoadFailure(unbuilt.note!);
  return rows.map((row) => ifSound({ ...row, ...knownById.get(row.id) }, {}));
}

/** Applies the rules for stale and missing output to a user's clusters and programs. */
import { CLUSTER_PREFIX } from "../../gate/measures/runs/cluster.js";
import { BEHAVIOUR_PREFIX, ownProtocols } from "../../gate/measures/exact/behaviour.js";
import type { ScriptOptions } from "../../gate/project/scripts/applied.js";
import { lacksOwnCode } from "../../gate/project/scripts/missing.js";
import { LoadFailure } from "../../gate/tasks/suites/list.js";
import { ifSound } from "../../gate/verdicts/verdicts.js";
import type { TimingHeader, TimingRow } from "../../records/timing/record.js";
import type { Context } from "../frame/context.js";
import { accountForSimulated } from "./accounting.js";
import { clusterFiles, wantsExactRows, type ExactFlags } from "./exact.js";
import type { Sides } from "./sides.js";

/** @param compare gives their rows. It is not called if a build must come first. */
export async function withAccounts(
  compare: () => Promise<readonly TimingRow[]>,
  { purpose, sides }: { readonly purpose: TimingHeader["purpose"]; readonly sides: Sides },
  flags: ExactFlags & ScriptOptions,
  context: Context,
): Promise<readonly TimingRow[]> {
  if (!wantsExactRows(purpose, flags.only)) return [];
  const roots = { base: sides.base.root, head: sides.head.root };
  const files = new Map([
    ...clusterFiles(roots, flags).map((file) => [CLUSTER_PREFIX + file, file] as const),
    ...ownProtocols(roots.head).map((file) => [BEHAVIOUR_PREFIX + file, file] as const),
  ]);
  const knownById = new Map<string, object>();
  for (const [id, file] of files) {
    if (id.includes(flags.only))
      knownById.set(id, (await accountForSimulated({ roots, file }, flags, context)).known);
  }
  const rows = await compare();
  const unbuilt = rows.find(({ status, note }) => status === "failed" && lacksOwnCode(note ?? ""));
  if (unbuilt && flags.mayBuild) throw new LoadFailure(unbuilt.note!);
  return rows.map((row) => ifSound({ ...row, ...knownById.get(row.id) }, {}));
}

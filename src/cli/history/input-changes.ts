/** Finds the steps of a trend at which a benchmark's own helpers or inputs changed. The history's index lacks them. */
import { gitList } from "../../harness/project/git.js";
import type { HistoryEntry } from "../../records/history/findings.js";
import { seriesName } from "../../records/timing/record.js";
import { stepsOfTrend } from "../../report/documents/history/inputs.js";
import type { InputChange, Trend } from "../../report/documents/history/trend.js";
import type { TimingOf } from "../../report/documents/history/work.js";
import type { Records } from "./renames.js";

export async function readInputChanges(
  history: Records,
  trend: Trend,
  entries: readonly HistoryEntry[],
  timingOf: TimingOf,
): Promise<InputChange[]> {
  const references = new Set<string | null>(trend.references.map(({ commit }) => commit));
  const entriesByHead = Map.groupBy(
    entries.filter(({ base }) => references.has(base)),
    ({ head }) => head,
  );
  /** For each row, its files that differ between this commit and the reference. */
  const differingAt = async (commit: string): Promise<Map<string, string[]>> => {
    const files = new Map<string, string[]>();
    for (const { key } of entriesByHead.get(commit) ?? []) {
      for (const row of (await history.readUnlessNewer(key))?.rows ?? []) {
        // Another input may change the ratio to the reference, even if both read it.
        const { differs = [], sharedInputs = [], shared, renamedFrom } = row.bench ?? {};
        // A rename is a guess, so a step at it may be the distance between two benchmarks.
        const own = [...differs, ...sharedInputs, ...(renamedFrom && shared ? [shared] : [])];
        if (own.length > 0) files.set(seriesName(row), own);
      }
    }
    return files;
  };
  const changes: InputChange[] = [];
  for (const steps of Map.groupBy(
    stepsOfTrend(trend, timingOf),
    ({ from, to }) => `${from} ${to}`,
  ).values()) {
    const { from, to } = steps[0]!;
    const before = await differingAt(from);
    const after = await differingAt(to);
    if (before.size + after.size === 0) continue;
    // A file that differs from the reference at both commits may have changed again. Only the repository can tell.
    const diff = ["diff", "-z", "--name-only", "--no-relative", "--end-of-options", from, to, "--"];
    const edited = await gitList(process.cwd(), diff).catch(() => null);
    for (const step of steps) {
      const earlier = new Set(before.get(step.row));
      const later = new Set(after.get(step.row));
      const hasChanged = (file: string): boolean =>
        edited?.some((path) => `/${path}`.endsWith(`/${file}`)) ??
        earlier.has(file) !== later.has(file);
      const files = [...earlier.union(later)].filter(hasChanged);
      if (files.length > 0) changes.push({ ...step, files });
    }
  }
  return changes;
}

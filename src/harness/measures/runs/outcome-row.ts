/** Judges one outcome of a scenario. A value that is unknown, or only a bound, never counts as a measured one. */
import type { TimingRow } from "../../../records/timing/record.js";
import { CLEAR_SHARE, loadByChance } from "../../../shared/chance-load.js";
import { upperBoundFlag } from "../../../shared/filter-file.js";
import { mean } from "../../../shared/statistics/sum.js";
import { isWithheldBy } from "../../../shared/withheld.js";
import type { Sides } from "../../project/names.js";
import { withSeeds } from "./compare.js";
import type { Outcome, Trial } from "./messages.js";
import { compareSeeds, type Pair } from "./seed-verdict.js";

/**
 * A head that loses a value regresses. A measure that is withheld, or has nothing to be compared with, is advisory.
 * @param level the one-sided significance level of a change
 */
export function outcomeRow(
  empty: TimingRow,
  outcome: Outcome,
  trials: readonly Sides<Trial>[],
  level: number,
): TimingRow {
  const { name, label, unit, better } = outcome;
  const isTime = unit === "ms" || unit === "rounds";
  // A filter can hide its own memory, so that must not pass as withheld.
  const sides = trials.flatMap(({ base, head }) => [base, head]);
  const isWithheld = name !== "filterBytesPerNode" && isWithheldBy(sides, name);
  const pairs = trials.map((pair): Pair => (isWithheld ? [null, null] : valuesOf(pair, outcome)));
  const allowance = outcome.isLoad ? loadAllowance(name, empty.size, trials) : 0;
  const why = trials.find(({ head }) => head.unsure?.measures.includes(name))?.head.unsure?.why;
  const unknown = why === undefined ? "unknown" : `unknown (${why})`;
  const missWords = isWithheld ? "not modelled" : unknown;
  const test = { better, allowance, ...((isWithheld || !isTime) && { missWords }) };
  const row = withSeeds({ ...empty, metric: name, label, unit }, pairs, { ...test, level });
  const isWorseAlone = compareSeeds(pairs, row.verdict.floor, test).verdict.state === "regressed";
  if (row.verdict.state === "inconclusive" && isWorseAlone) return { ...row, looksWorse: true };
  const isNowReached = isTime && row.verdict.state === "improved";
  const lacksBase = pairs.every(([base]) => base === null);
  if (!lacksBase || isNowReached) return row;
  return { ...row, verdict: { ...row.verdict, state: "advisory" } };
}

/** How much a load may rise only because the head's trials are shorter, or by a few nodes. */
function loadAllowance(name: string, nodes: number, trials: readonly Sides<Trial>[]): number {
  const byChance = ({ metrics }: Trial): number =>
    loadByChance(name, nodes, metrics["choicesPerNode"] || Infinity);
  const rise = mean(trials, ({ base, head }) => byChance(head) - byChance(base));
  return CLEAR_SHARE + Math.max(0, rise);
}

function valuesOf(trials: Sides<Trial>, outcome: Outcome): Pair {
  const base = valueOf(trials.base, outcome);
  const head = valueOf(trials.head, outcome);
  const flag = upperBoundFlag(outcome.name);
  if (base === null || head === null || flag === undefined) return [base, head];
  // An upper bound above the other side's value shows no difference.
  const higher = base > head ? trials.base : trials.head;
  const lower = Math.min(base, head);
  return higher.metrics[flag] === 1 ? [lower, lower] : [base, head];
}

function valueOf(
  { metrics, unsure, lowerBounds = [], overflows = [] }: Trial,
  { name, neededIf }: Outcome,
): number | null {
  if (overflows.length > 0 || lowerBounds.includes(name) || unsure?.measures.includes(name))
    return null;
  const wasUnnecessary =
    metrics[name] === null && neededIf !== undefined && (metrics[neededIf] ?? 0) < 1;
  return wasUnnecessary ? 0 : (metrics[name] ?? null);
}

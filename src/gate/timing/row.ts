/** Builds a benchmark's row of paired timings, one round at a time. */
import type { TimingRow } from "../../records/timing/record.js";
import type { VariantTiers } from "../../records/timing/round-evidence.js";
import { slowingFlaws } from "../checks/slowing.js";
import type { VariantSource } from "../processes/messages.js";
import { plainVerdict } from "../verdicts/verdicts.js";
import { callsOfRow } from "./block-size.js";
import { childSeed } from "./random.js";
import type { Pair } from "../processes/pair.js";
import type { RoundPlan, RoundResult } from "./round.js";

/** A benchmark to compare: where base and head find it, and how its row of results starts out. */
export interface Target extends Pair {
  readonly id: string;
  readonly scope: TimingRow["scope"];
  /** The smallest change that counts: 0.02 is 2 %. */
  readonly floor: number;
  /**
   * The fields of its row that are known before timing. A row with a status other than "measured"
   * is not timed.
   */
  readonly known?: Partial<
    Pick<TimingRow, "status" | "note" | "digests" | "size" | "work" | "bench" | "flaws">
  >;
}

/** Two variants of one benchmark, at its headline size. For a user's file, `headRoot` is the head's own working copy. */
export function pairOf(
  {
    headRoot,
    ...source
  }: Omit<VariantSource, "variant" | "smallest"> & { readonly headRoot?: string | undefined },
  base: string,
  head: string,
): Pair {
  const side = (variant: string): VariantSource => ({ ...source, variant, smallest: false });
  return { base: side(base), head: { ...side(head), root: headRoot ?? source.root } };
}

/** The part of a round's plan that the caller gives. `addRound` derives the rest from the row. */
export interface NextRound extends Omit<RoundPlan, "confirms" | "calls" | "probedBlocks"> {
  /** The seed of the whole run. */
  readonly seed: number;
  readonly confirms?: boolean;
}

export function emptyRow({
  id,
  scope,
  floor,
  known,
}: Partial<Target> & Pick<Target, "id" | "scope" | "floor">): TimingRow {
  const row: Omit<TimingRow, "verdict"> = {
    id,
    metric: "wall",
    unit: "ns/call",
    scope,
    kind: "wall",
    size: 0,
    status: "measured",
    note: null,
    digests: { base: null, head: null },
    blockCalls: 0,
    overhead: null,
    halving: null,
    rounds: [],
    exact: null,
    ...known,
  };
  // A stub that only passes the floor to `plainVerdict`, which builds the real verdict.
  const verdict = { floor } as TimingRow["verdict"];
  return { ...row, verdict: plainVerdict({ ...row, verdict }) };
}

/**
 * Measures one more round. The first round calibrates the block sizes, and later rounds reuse them.
 * @returns the updated row and the round's full result. Rejects when `measure` does.
 */
export async function addRound(
  row: TimingRow,
  { confirms = false, ...next }: NextRound,
  measure: (plan: RoundPlan) => Promise<RoundResult>,
): Promise<{ readonly row: TimingRow; readonly found: RoundResult }> {
  const found = await measure({
    ...next,
    seed: childSeed(next.seed, `${row.id} ${confirms ? "confirm" : "round"} ${row.rounds.length}`),
    confirms,
    calls: row.rounds.length === 0 ? null : callsOfRow(row),
    probedBlocks: Math.max(0, ...tiersOf(row).map(({ blocks }) => blocks)),
  });
  return { row: withSlowing(withRound(row, found)), found };
}

/** Re-evaluates after each round whether the calls of a user's task keep getting slower. */
function withSlowing({ flaws: earlier = [], ...row }: TimingRow): TimingRow {
  const others = earlier.filter(({ kind }) => kind !== "slowing");
  const isUsersTask = row.tasks !== undefined;
  const flaws = [...others, ...(isUsersTask ? slowingFlaws(row.rounds) : [])];
  return flaws.length === 0 ? row : { ...row, flaws };
}

/** The results of the probes of V8's compiler tiers, for the sides that have been probed. */
function tiersOf({ evidence }: TimingRow): readonly VariantTiers[] {
  return Object.values(evidence?.tiers ?? {}).filter((side) => side !== null);
}

/** Appends a round. Calibration and inspection results come from the first round, but any round can set an error. */
export function withRound(
  row: TimingRow,
  { round, allocated, figures: _, ...found }: RoundResult,
): TimingRow {
  if (round === null) return { ...row, ...found };
  const rounds = [...row.rounds, round];
  const isLaterRound = row.rounds.length > 0;
  if (isLaterRound) {
    return found.status === "measured"
      ? { ...row, rounds }
      : { ...row, rounds, status: found.status, note: found.note };
  }
  const evidence = { allocated, tiers: { base: null, head: null } };
  return { ...row, ...found, rounds, evidence };
}

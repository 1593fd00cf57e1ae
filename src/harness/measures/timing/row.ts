/** Builds a benchmark's row, which grows one round at a time. */
import { MODEL_PREFIX, type TimingRow } from "../../../records/timing/record.js";
import type { VariantTiers } from "../../../records/timing/round-evidence.js";
import { slowingFlaws } from "../../verdicts/slowing.js";
import type { VariantSource } from "../../tasks/processes/messages.js";
import { plainVerdict } from "../../verdicts/verdicts.js";
import { callsOfRow } from "../../verdicts/block-size.js";
import { childSeed } from "../../verdicts/random.js";
import type { Pair } from "../../tasks/processes/pair.js";
import type { FileUse } from "../../sides/changes/log.js";
import type { RoundPlan, RoundResult } from "./round.js";

/** A benchmark to compare: where base and head find it, and how its row of results starts out. */
export interface Target extends Pair {
  readonly id: string;
  readonly scope: TimingRow["scope"];
  /** The smallest change that counts: 0.02 is 2 %. */
  readonly floor: number;
  /** The log ratio of its step counts, if they were not repeated or are those of a small trial. It only orders the timing. */
  readonly firstGrowth?: number | undefined;
  /** The files that it has loaded while its steps were counted. */
  readonly use?: FileUse | undefined;
  /** Set if the change concerns only other rows (count/bystanders.ts), so that its memory is not measured. */
  readonly isBystander?: true;
  /** Set for a built-in benchmark that runs an edited script and is no trial. Its live memory is judged. */
  readonly mayLeak?: true;
  /** Whether it gets only the time that the other targets leave. */
  readonly isOptional?: boolean;
  /** Set for a model that the base does not list, so that it need not be able to run it. */
  readonly isNewModel?: true;
  /**
   * The fields of its row that are known before timing. A row with a status other than "measured"
   * is not timed.
   */
  readonly known?: Partial<
    Pick<
      TimingRow,
      | "status"
      | "note"
      | "digests"
      | "size"
      | "work"
      | "bench"
      | "flaws"
      | "code"
      | "failsInBase"
      | "hasOtherResults"
      | "rival"
      | "skipped"
      | "unmeasured"
    >
  >;
}

/** The built-in model that this benchmark stands for, if any. */
export function modelOfBench({
  bench,
  scenario,
}: Pick<VariantSource, "bench" | "scenario">): string | undefined {
  return bench.startsWith(MODEL_PREFIX) ? scenario?.protocol : undefined;
}

/**
 * Describes where to find two variants (implementations) of one benchmark, at its normal problem size rather than its
 * smallest. Both come from the folder `root`, unless the head has its own working copy in `headRoot`.
 * @param base the name of the base's variant
 * @param head the name of the head's variant
 */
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
  /** Whether this is an extra round to confirm an apparent slowdown. */
  readonly confirms?: boolean;
}

/** The row before its first round. "wall" stands for wall-clock time. */
export function emptyRow({
  id,
  scope,
  floor,
  known,
  head,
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
    ...(head?.isTrial === true && { isTrial: true }),
    ...known,
  };
  // `plainVerdict` builds the initial verdict, "inconclusive". It takes the floor from the row's previous verdict. A
  // new row has none, so a stub carries the floor.
  const stubVerdict = { floor } as TimingRow["verdict"];
  return { ...row, verdict: plainVerdict({ ...row, verdict: stubVerdict }) };
}

/**
 * Measures one more round. The first round calibrates the block sizes, and later rounds reuse them.
 * @returns the updated row and, as `found`, the round's full result. Rejects when `measure` does.
 */
export async function addRound(
  row: TimingRow,
  { confirms = false, ...next }: NextRound,
  measure: (plan: RoundPlan) => Promise<RoundResult>,
): Promise<{ readonly row: TimingRow; readonly found: RoundResult }> {
  const hasRareCalls = Boolean(row.tasks?.base.rare ?? row.tasks?.head.rare);
  // More counted work is evidence enough that they are real.
  const hasGrown =
    row.work !== undefined && row.work.head > row.work.base * (1 + row.verdict.floor);
  const found = await measure({
    ...next,
    seed: childSeed(next.seed, `${row.id} ${confirms ? "confirm" : "round"} ${row.rounds.length}`),
    confirms,
    calls: row.rounds.length === 0 ? null : callsOfRow(row),
    probedBlocks: blocksUntilCompiled(row),
    ...(hasRareCalls && !hasGrown && row.rounds.length === 1 && { rechecksRareCalls: true }),
    ...(row.hasOtherResults && { allowsOtherResults: true }),
  });
  return { row: withNote(withSlowingFlaw(withRound(row, found)), found.seedNote), found };
}

function withNote(row: TimingRow, note: string | undefined): TimingRow {
  if (note === undefined || row.tasks === undefined) return row;
  const { base, head } = row.tasks;
  return { ...row, tasks: { base, head: { ...head, notes: [...new Set([...head.notes, note])] } } };
}

/** Updates the row's "slowing" flaw: the warning that the calls of a user's task keep getting slower. */
function withSlowingFlaw({ flaws: earlier = [], ...row }: TimingRow): TimingRow {
  const others = earlier.filter(({ kind }) => kind !== "slowing");
  const isUsersTask = row.tasks !== undefined;
  const flaws = [...others, ...(isUsersTask ? slowingFlaws(row.rounds) : [])];
  return flaws.length === 0 ? row : { ...row, flaws };
}

/**
 * The number of blocks after which V8 had compiled both sides, or 0 if that is unknown. A separate "probe" process
 * measures it for each side, and its result is kept in `evidence.tiers`.
 */
function blocksUntilCompiled({ evidence }: TimingRow): number {
  const probes: VariantTiers[] = Object.values(evidence?.tiers ?? {}).filter((one) => one !== null);
  return Math.max(0, ...probes.map(({ blocks }) => blocks));
}

/**
 * Adds a round's result to the row. Fields such as the block sizes and the checks for dead code come from the first
 * round. A later round adds only its times, and its status if it found a problem. The `figures` (measurements other
 * than time) are not stored in this row.
 */
export function withRound(
  row: TimingRow,
  { round, allocated, figures: _, seedNote: _note, dropsRareCalls, ...rowFields }: RoundResult,
): TimingRow {
  // Nothing was timed, because a side is missing or the results differ.
  if (round === null) return { ...row, ...rowFields };
  const rounds = [...row.rounds, round];
  const isFirstRound = row.rounds.length === 0;
  if (isFirstRound) {
    const evidence = { allocated, tiers: { base: null, head: null } };
    return { ...row, ...rowFields, rounds, evidence };
  }
  const { status, note, blockCalls, blockCallsHead } = rowFields;
  if (dropsRareCalls) {
    const { base, head } = row.tasks!;
    const tasks = { base: { ...base, rare: null }, head: { ...head, rare: null } };
    return { ...row, rounds, blockCalls, blockCallsHead, tasks };
  }
  return status === "measured" ? { ...row, rounds } : { ...row, rounds, status, note };
}

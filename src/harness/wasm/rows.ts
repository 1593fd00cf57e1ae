/**
 * Times WASM against TypeScript at one or more sizes, in the way that the gate times two commits.
 *
 * A pair is two tasks to compare. A row holds all rounds of one pair.
 */
import { blocksOfSide } from "../../records/timing/estimate.js";
import type { TimingRow } from "../../records/timing/record.js";
import type { Boundary, Ratio, Sampled, ScopeRow, WasmScope } from "../../records/wasm/record.js";
import { packageRoot } from "../../shared/artifacts.js";
import { firstLineOf, TrialFailure } from "../../shared/errors.js";
import { roundLogRatio } from "../../shared/statistics/quads.js";
import { median } from "../../shared/statistics/quantile.js";
import { childSeed, shuffled, uniform } from "../verdicts/random.js";
import type { Machine, Pair } from "../tasks/processes/pair.js";
import { runsOneAtATime } from "../tasks/processes/one-at-a-time.js";
import {
  withProcesses,
  type Effort,
  type Processes,
  type RoundPlan,
} from "../measures/timing/round.js";
import { addRound, emptyRow, pairOf } from "../measures/timing/row.js";
import type { SuiteFile } from "../tasks/suites/file.js";
import { benchId } from "../project/names.js";
import { fitBoundary } from "./boundary-fit.js";
import { untilStopped } from "./child-process.js";
import {
  BOUNDARY_CASE,
  bytesOfKernel,
  HEADLINE_BYTES,
  inputsOfKernel,
  KERNEL_CASES,
} from "../tasks/wasm/messages.js";
import { meanRatio, sampled } from "./sampled.js";

export interface RowsPlan {
  readonly rounds: number;
  /** The quads per round. A quad is four timed blocks, two of each side. */
  readonly quads: number;
  readonly seed: number;
  readonly machine: Machine;
  /** Warm-up and block length for a round in new processes. By default they are the gate's. */
  readonly cold?: Effort;
  /**
   * The same for a round in processes whose code is already warm. If it is set, all sizes share one pair of processes.
   * Otherwise each size gets its own.
   */
  readonly warm?: Effort;
  readonly signal: AbortSignal;
  /** Called before new processes start. */
  onStep(name: string): void;
}

/** The pair of two tasks of a wasm-inputs file, such as "wasm" and "ts", at one size. */
export function pairOfSize(file: SuiteFile, size: number, base: string, head: string): Pair {
  return pairOf({ ...file, bench: benchId(file.suite, [String(size)]) }, base, head);
}

/**
 * @returns the time of the head divided by that of the base, or null if the signal aborted
 * @throws TrialFailure when a side fails, or the results differ
 */
export async function measureRatio(
  name: string,
  pair: Pair,
  plan: RowsPlan,
): Promise<Ratio | null> {
  const [row] = await timePairs(name, [pair], plan);
  return row === undefined || plan.signal.aborted ? null : ratioOfRow(row);
}

/** The number of `onStep` calls that `measureScope` makes in all scopes, for the progress bar. */
export function scopesSteps({ rounds }: Pick<RowsPlan, "rounds">): number {
  return KERNEL_CASES.flatMap(({ scopes }) => scopes).length * rounds;
}

/** The same for `measureBoundary`, which times one more kernel. */
export function boundarySteps({ rounds }: Pick<RowsPlan, "rounds">): number {
  return (KERNEL_CASES.length + 1) * rounds;
}

/**
 * Times the built-in kernels at one size, in one scope. A scope says what the time includes: the kernel alone, the
 * kernel with copying, or everything as a user calls it.
 * @throws TrialFailure when the sides differ in their results
 */
export async function measureScope(
  scope: WasmScope,
  // Each kernel has its own code and needs its own warm-up.
  { warm: _, ...plan }: RowsPlan,
): Promise<ScopeRow[]> {
  const kernels = KERNEL_CASES.filter(({ scopes }) => scopes.includes(scope)).map(({ id }) => id);
  const pairs = kernels.map((id) =>
    pairOf({ root: packageRoot, bench: `scopes/${id}/${scope}` }, "wasm", "ts"),
  );
  const rows = await timePairs(scope, pairs, plan);
  return rows.map((row, index) => ({
    kernel: kernels[index]!,
    scope,
    ...pointOf(row, HEADLINE_BYTES, plan),
  }));
}

/**
 * Times each built-in kernel at all sizes, to show what crossing the boundary between JavaScript and WASM costs.
 * BOUNDARY_CASE is a kernel that only copies.
 * @throws TrialFailure when the sides differ in their results
 */
export async function measureBoundary(plan: RowsPlan): Promise<Boundary[]> {
  const found: Boundary[] = [];
  for (const kernel of [BOUNDARY_CASE, ...KERNEL_CASES]) {
    const file = { root: packageRoot, suite: inputsOfKernel(kernel.id) };
    const { boundary } = await measureSizes(file, kernel, bytesOfKernel(kernel), plan);
    if (boundary !== null) found.push(boundary);
  }
  return found;
}

/**
 * Times both sides at each size.
 * @returns a row per size, and the `boundary`: the times with a line fitted to each side. The boundary is null if the
 * signal aborted before each size had a round.
 */
export async function measureSizes(
  file: SuiteFile,
  { id, title }: { readonly id: string; readonly title: string },
  sizes: readonly number[],
  plan: RowsPlan,
): Promise<{ readonly boundary: Boundary | null; readonly rows: readonly TimingRow[] }> {
  const rows = await timePairs(
    id,
    sizes.map((size) => pairOfSize(file, size, "wasm", "ts")),
    plan,
  );
  if (rows.length === 0) return { boundary: null, rows };
  const points = rows.map((row, index) => pointOf(row, sizes[index]!, plan));
  return { boundary: { kernel: id, title, points, ...fitBoundary(points) }, rows };
}

/**
 * Times all pairs once per round, in random order. Each group of pairs gets new processes. With `plan.warm`, all pairs
 * form one group; otherwise each pair is a group of its own.
 * @returns a row for each pair, or none when the signal aborted before each had a round
 */
async function timePairs(
  name: string,
  pairs: readonly Pair[],
  plan: RowsPlan,
): Promise<TimingRow[]> {
  const { machine, cold: coldEffort, signal } = plan;
  const pair = pairs[0]!;
  // With --no-isolate, each pair gets new processes.
  const warmEffort = runsOneAtATime(pair.head) ? undefined : plan.warm;
  // These rows are never judged, so their `floor`, the smallest change that counts, is 0.
  const rows = pairs.map((each) =>
    emptyRow({ id: each.base.bench, scope: "end-to-end", floor: 0, ...each }),
  );
  const random = uniform(childSeed(plan.seed, `rows ${name} ${pairs.length}`));
  const sharesProcesses = warmEffort !== undefined;
  for (let round = 0; round < plan.rounds; round++) {
    const order = shuffled([...pairs.keys()], random);
    const groups = sharesProcesses ? [order] : order.map((index) => [index]);
    for (const group of groups) {
      if (signal.aborted) break;
      plan.onStep(`${name}, round ${round + 1} of ${plan.rounds}`);
      const seed = Math.floor(random() * 2 ** 32);
      const timeGroup = async (processes: Processes): Promise<void> => {
        // Warm up the shared processes with the last pair, which has the largest size. The returned row is discarded.
        if (sharesProcesses)
          await withNextRound(rows.at(-1)!, pairs.at(-1)!, processes, coldEffort, plan);
        for (const index of group) {
          if (signal.aborted) break;
          rows[index] = await withNextRound(
            rows[index]!,
            pairs[index]!,
            processes,
            warmEffort ?? coldEffort,
            plan,
          );
        }
      };
      await untilStopped(signal, () => withProcesses({ seed, machine, pair }, timeGroup));
    }
  }
  return rows.every(({ rounds }) => rounds.length > 0) ? rows : [];
}

/**
 * Measures one round of a pair, and returns a copy of its row with that round added.
 * @throws TrialFailure when the round cannot be timed
 */
async function withNextRound(
  row: TimingRow,
  pair: Pair,
  processes: Processes,
  effort: Effort | undefined,
  { seed, quads }: RowsPlan,
): Promise<TimingRow> {
  const settings = { seed, quads, ...(effort && { effort }) };
  const measure = (roundPlan: RoundPlan) => processes.round(pair, roundPlan);
  const { row: extended, found: result } = await addRound(row, settings, measure).catch(
    (error: Error) => {
      throw new TrialFailure(`${row.id}: ${firstLineOf(error)}`);
    },
  );
  const wasTimed = result.round !== null;
  if (!wasTimed) throw new TrialFailure(`${row.id}: ${result.note}`);
  return extended;
}

function ratioOfRow(row: TimingRow): Ratio {
  return meanRatio(row.rounds.map(roundLogRatio));
}

/** The record's entry for one size. Each side (`arms`) has its median time per round, and a hash of its results. */
function pointOf(row: TimingRow, bytes: number, { seed }: RowsPlan): Boundary["points"][number] {
  // Side A is the row's base (WASM), and side B its head (TypeScript).
  const timesOf = (side: "A" | "B"): Sampled =>
    sampled(blocksOfSide(row, side).map(median), seed, `${row.id} ${side}`);
  return {
    bytes,
    arms: [
      { name: "wasm", digest: row.digests.base!, ...timesOf("A") },
      { name: "ts", digest: row.digests.head!, ...timesOf("B") },
    ],
    tsOverWasm: ratioOfRow(row),
  };
}

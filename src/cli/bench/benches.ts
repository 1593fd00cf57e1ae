/**
 * Implements `hearsay bench` for the built-in kernels: selects, measures and records the
 * benchmarks.
 */
import { availableParallelism } from "node:os";
import { freeBytes } from "../../shared/free-memory.js";
import { formatCount } from "../../shared/units.js";
import { plural } from "../../report/format.js";
import { meantName, shown } from "../../shared/check.js";
import { InputError, TrialFailure } from "../../shared/errors.js";
import type { BenchRecord, BenchRow } from "../../records/bench/record.js";
import { moduleHash } from "../../records/environment.js";
import { recordHead, recordTargets, recordResult } from "../frame/record.js";
import { requireCurrentBuild, type RecordFlags } from "../frame/command.js";
import type { Context, Watched } from "../frame/context.js";
import type { Result } from "../frame/result.js";
import { effortOf } from "../frame/flags.js";
import { benchContent } from "../../report/documents/bench/document.js";
import { ROUND_BENCHES } from "../../report/documents/bench/kernels-chart.js";
import { moduleFor, nameIn, OVERVIEW, selects } from "./filter.js";
import { withPrevious } from "./previous.js";

/** The parsed flags. */
export interface BenchFlags extends RecordFlags {
  /** The texts of --run. */
  readonly run?: readonly string[];
  readonly baseline?: string;
  readonly saveBaseline?: string;
  readonly quick?: true;
  readonly full?: true;
  readonly profile?: true;
  /** False with --no-pin. By default a user's tasks are pinned to one core. It does not affect kernels. */
  readonly pin?: boolean;
  readonly only?: readonly string[];
  readonly nodeFlag?: readonly string[];
  /** False with --no-script. */
  readonly script?: string | false;
  readonly rounds?: number;
  readonly seed: number;
}

/**
 * How thoroughly to measure with --quick, by default, and with --full.
 * - `rounds`: the fresh processes of each benchmark. A round of a protocol is always called a "gossip round" here.
 * - `blockMs`: how long each variant is timed in a round.
 * - `sizes`: which of a benchmark's input sizes are timed. "headline" is its main size.
 */
const EFFORTS = {
  quick: { rounds: 1, blockMs: 12, sizes: "smallest" },
  normal: { rounds: 6, blockMs: 40, sizes: "headline" },
  full: { rounds: 6, blockMs: 120, sizes: "all" },
} as const;

/** The overview runs long enough to estimate each kernel's p99. */
const OVERVIEW_EFFORT = { rounds: 6, blockMs: 120, sizes: "headline" } as const;

export async function runKernelBenches(
  filter: string,
  flags: BenchFlags,
  context: Context,
): Promise<Result> {
  const isOverview = filter === OVERVIEW;
  const level = effortOf(flags);
  const effort = isOverview && level === "normal" ? OVERVIEW_EFFORT : EFFORTS[level];
  const suite = await context.kernelSuite();
  const selectsKernel = isOverview || suite.kernelBenches.some(({ id }) => selects(filter, id));
  if (!selectsKernel && (await import("../../simulator/scenario/find.js")).isShipped(filter))
    throw (await import("./run-hint.js")).runHint(context.args.slice(1));
  const module = moduleFor(filter, suite.kernelBenches);
  requireCurrentBuild(context, module);
  const ids = chosenIds(
    filter,
    suite.kernelBenches.map(({ id }) => id),
  );
  const { sizes, blockMs } = effort;
  const { seed } = flags;
  const rounds = flags.rounds ?? effort.rounds;
  const targets = recordTargets("bench", filter, flags);
  if (filter === "kernels") {
    context.note(
      `Timing all ${ids.length} benchmarks, ${plural(rounds, "round")} each. For a summary, run: hearsay bench ${OVERVIEW}`,
    );
  }
  const rows: BenchRow[] = [];
  const isComplete = await context.watch(async ({ progress, signal }) => {
    const kernels = await suite.runBenches(
      { ids, sizes, rounds, blockMs, seed, signal, onlyBackends: isOverview },
      (name, index, count) => progress.step(name, index, count),
    );
    rows.push(...kernels);
    if (isOverview) rows.push(...(await measureGossipRounds(flags, { progress, signal })));
    return !signal.aborted;
  });
  // The set reconciliation benchmarks get an extra table: each method's cost of finding the difference of two sets.
  const hasReconciliation = isComplete && ids.some((id) => id.startsWith("reconcile/"));
  const head = await recordHead("bench", isComplete, context);
  // The record names the module that was measured. The simulator's may be older than the library's.
  const environment =
    module === "library"
      ? { ...head.environment, wasmHash: moduleHash("library-wasm.js") }
      : head.environment;
  const measured: BenchRecord = {
    ...head,
    environment,
    rounds,
    blockMs,
    seed,
    rows,
    reconciliation: hasReconciliation ? [...suite.reconciliation(seed)] : [],
  };
  // Add the times of the last comparable run in the output folder.
  const record = withPrevious(measured, flags.out);
  const result = recordResult(record, targets, () => benchContent([record]), context.stdout);
  const failure = wrongResults(record);
  return failure === undefined ? result : { ...result, exit: failure };
}

/** Times whole gossip rounds. Each "cell" is one combination of node count and worker count. */
async function measureGossipRounds(
  flags: BenchFlags,
  { progress, signal }: Watched,
): Promise<BenchRow[]> {
  const { measureRoundCell, planRounds } = await import("./whole-round.js");
  const machine = { cores: availableParallelism(), freeBytes: freeBytes() };
  const { cells, isShrunk } = planRounds(machine, flags.quick === true);
  if (isShrunk)
    progress.note(`The free memory limits the round to ${formatCount(cells.at(-1)!.nodes)} nodes.`);
  const rows: BenchRow[] = [];
  for (const [index, cell] of cells.entries()) {
    if (signal.aborted) break;
    // Here --rounds counts pairs of trials, one on each backend.
    const pairs = flags.rounds ?? cell.trials;
    const name = `whole round, ${formatCount(cell.nodes)} nodes, ${plural(cell.workers, "worker")}`;
    const row = await measureRoundCell({ ...cell, trials: pairs }, signal, (trial) => {
      const phase = trial === "warm-up" ? trial : `pair ${trial + 1} of ${pairs}`;
      progress.step(`${name}: ${phase}`, index, cells.length);
    });
    if (row !== undefined) rows.push(row);
  }
  // The report breaks down only the largest round, so the others need not keep their parts.
  return rows.map(({ parts, ...row }, index) =>
    index < rows.length - 1 ? row : { ...row, parts },
  );
}

/** The benchmark ids that a filter selects. It is "kernels" (all), "overview", a kernel's name, or part of an id. */
export function chosenIds(filter: string, ids: readonly string[]): readonly string[] {
  if (filter === OVERVIEW) return ROUND_BENCHES.map(({ id }) => id);
  const found = ids.filter((id) => selects(filter, id));
  if (found.length > 0) return found;
  const families = [...new Set(ids.map((id) => id.split("/")[0]!))];
  const hint = meantName(nameIn(filter), [...families, OVERVIEW]);
  throw new InputError(
    `FILTER must be kernels, one of ${families.join(", ")}, or part of a benchmark name, ` +
      `got ${shown(filter)}${hint}`,
  );
}

/** An error that lists the variants (implementations of a benchmark) whose result was wrong, if there are any. */
function wrongResults(record: BenchRecord): TrialFailure | undefined {
  const wrong = record.rows.flatMap(({ id, size, arms: variants }) =>
    variants
      .filter(({ status }) => status === "wrong")
      .map(({ name, note }) => `${id} at ${size}: ${name}: ${note ?? ""}`),
  );
  return wrong.length === 0 ? undefined : new TrialFailure(`wrong results: ${wrong.join("; ")}`);
}

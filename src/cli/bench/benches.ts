/** The work of `hearsay bench`: choose, measure, write the record and its page. */
import { meantName, shown } from "../../shared/check.js";
import { InputError, TrialFailure } from "../../shared/errors.js";
import type { BenchRecord, BenchRow } from "../../records/bench/record.js";
import { recordHead, recordTargets, recordResult } from "../frame/record.js";
import type { RecordFlags } from "../frame/command.js";
import type { Context } from "../frame/context.js";
import type { Result } from "../frame/result.js";
import { effortOf } from "../frame/flags.js";
import { benchContent } from "../../report/documents/bench/document.js";

/** The parsed flags. */
export interface BenchFlags extends RecordFlags {
  readonly quick?: true;
  readonly full?: true;
  readonly profile?: true;
  /** false: --no-pin. Kernels are never pinned. */
  readonly pin?: boolean;
  readonly only?: string;
  readonly nodeFlag?: readonly string[];
  readonly rounds?: number;
  readonly seed: number;
}

const EFFORTS = {
  quick: { rounds: 3, blockMs: 4, sizes: "smallest" },
  normal: { rounds: 5, blockMs: 15, sizes: "headline" },
  full: { rounds: 9, blockMs: 40, sizes: "all" },
} as const;

export async function runKernelBenches(
  filter: string,
  flags: BenchFlags,
  context: Context,
): Promise<Result> {
  const effort = EFFORTS[effortOf(flags)];
  const suite = await context.kernelSuite();
  const ids = chosenIds(
    filter,
    suite.kernelBenches.map(({ id }) => id),
  );
  const { sizes, blockMs } = effort;
  const { seed } = flags;
  const rounds = flags.rounds ?? effort.rounds;
  const targets = recordTargets("bench", filter, flags);
  const rows: BenchRow[] = [];
  const isWhole = await context.watch(async ({ progress, signal }) => {
    await suite.runBenches(
      { ids, sizes, rounds, blockMs, seed, signal },
      {
        onStart: (id, size, index, count) => progress.step(`${id} ${size}`, index, count),
        onRow: (row) => rows.push(row),
      },
    );
    return !signal.aborted;
  }, "stopping after this round");
  const withCurve = isWhole && ids.some((id) => id.startsWith("reconcile/"));
  const record: BenchRecord = {
    ...(await recordHead("bench", isWhole, context)),
    rounds,
    blockMs,
    seed,
    rows,
    reconciliation: withCurve ? [...suite.reconciliation(seed)] : [],
  };
  const result = recordResult(record, targets, () => benchContent([record]), context.stdout);
  const failure = wrongResults(record);
  return failure === undefined ? result : { ...result, exit: failure };
}

/** Ids that match the filter: all, a family, or those that contain it. */
export function chosenIds(filter: string, ids: readonly string[]): readonly string[] {
  const wanted = filter.replace(/^kernels\/?/, "");
  if (wanted === "") return ids;
  const found = ids.filter((id) => id.includes(wanted));
  if (found.length > 0) return found;
  const families = [...new Set(ids.map((id) => id.split("/")[0]!))];
  const hint = meantName(wanted, families);
  throw new InputError(
    `FILTER must be kernels, one of ${families.join(", ")}, or part of a bench's name, ` +
      `got ${shown(filter)}${hint}`,
  );
}

/** An error when a built-in or C variant gave a different result. */
function wrongResults(record: BenchRecord): TrialFailure | undefined {
  const wrong = record.rows.flatMap(({ id, size, arms: variants }) =>
    variants
      .filter(({ status }) => status === "wrong")
      .map(({ name, note }) => `${id} at ${size}: ${name}: ${note ?? ""}`),
  );
  return wrong.length === 0 ? undefined : new TrialFailure(`wrong results: ${wrong.join("; ")}`);
}

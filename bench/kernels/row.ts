/**
 * Joins what several processes measured of one benchmark into a row. Each process gives one time per variant, so an
 * interval covers what differs between processes: the code that V8 compiles, and where the data lies.
 */
import type { BenchRow, BenchVariant } from "../../src/records/bench/record.js";
import { timedVariants, type VariantTimes } from "../../src/records/bench/variant.js";
import { geometricMean, mean } from "../../src/shared/statistics/sum.js";

/** What one process measured. */
export interface ProcessResult {
  readonly row: Omit<BenchRow, "arms" | "busyShare" | "processes">;
  readonly busyShare: number;
  /** `ns` has a time for each repetition within the process. */
  readonly times: readonly VariantTimes[];
  /** The variants that are wrong or missing. */
  readonly rejected: readonly BenchVariant[];
}

/** A variant that any process has rejected is not timed. */
export function rowOf(results: readonly ProcessResult[]): BenchRow {
  const rejections = Map.groupBy(
    results.flatMap(({ rejected }) => rejected),
    ({ name }) => name,
  );
  const timesByName = Map.groupBy(
    results.flatMap(({ times }) => times).filter(({ name }) => !rejections.has(name)),
    ({ name }) => name,
  );
  const rejected = [...rejections.values()].map(
    (all) => all.find(({ status }) => status === "wrong") ?? all[0]!,
  );
  return {
    ...results[0]!.row,
    processes: results.length,
    busyShare: mean(results.map(({ busyShare }) => busyShare)),
    arms: [...timedVariants([...timesByName.values()].map(joined)), ...rejected],
  };
}

/** @param processes one variant's times in each process */
function joined(processes: readonly VariantTimes[]): VariantTimes {
  const { name, digest, samples } = processes[0]!;
  const unsettledRounds = processes.flatMap(({ isSettled }, round) => (isSettled ? [] : round));
  return {
    name,
    digest,
    // Dividing two geometric means keeps the repetitions paired, which dividing two medians would not.
    ns: processes.flatMap(({ ns }) => (ns.length === 0 ? [] : geometricMean(ns))),
    isSettled: 2 * unsettledRounds.length <= processes.length,
    unsettledRounds,
    ...(samples && {
      samples: { ...samples, ns: processes.flatMap((each) => each.samples!.ns) },
    }),
  };
}

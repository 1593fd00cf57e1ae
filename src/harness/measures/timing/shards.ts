/**
 * Assigns benchmarks to CI shards: longest first, each to the least loaded shard. Without past timings all benchmarks
 * weigh the same. The assignment is deterministic, so each shard computes it independently.
 */
import { InputError } from "../../../shared/errors.js";
import { isOfScenario, type TimingRecord } from "../../../records/timing/record.js";
import { sha256 } from "../../../shared/sha256.js";
import { mean, sum } from "../../../shared/statistics/sum.js";

export interface ShardChoice {
  /** The shard's number, from 1. */
  readonly index: number;
  readonly count: number;
}

/**
 * @param names the benchmarks; the variants of one stay together
 * @param pastMs each benchmark's total time in past runs, if known
 * @returns names of this shard
 * @throws InputError when there are more shards than benchmarks, because an empty shard would
 * measure nothing
 */
export function shardOf(
  names: readonly string[],
  pastMs: ReadonlyMap<string, number>,
  { index, count }: ShardChoice,
): Set<string> {
  const distinct = [...new Set(names)];
  if (count > distinct.length) {
    throw new InputError(
      `--shard can have one part for each file or group of benchmarks, so at most ${distinct.length}, got ${index}/${count}`,
    );
  }
  const known = distinct.flatMap((name) => pastMs.get(name) ?? []);
  const meanMs = known.length === 0 ? 1 : mean(known);
  const longestFirst = distinct
    .map((name) => ({ name, ms: pastMs.get(name) ?? meanMs, hash: sha256(name) }))
    .toSorted((a, b) => b.ms - a.ms || (a.hash < b.hash ? -1 : 1));
  const shards = Array.from({ length: count }, () => ({ ms: 0, names: new Set<string>() }));
  for (const [place, { name, ms }] of longestFirst.entries()) {
    // The first benchmarks go to one shard each, so that no shard is empty when all times are zero.
    const lightest = place < count ? shards[place]! : shards.toSorted((a, b) => a.ms - b.ms)[0]!;
    lightest.ms += ms;
    lightest.names.add(name);
  }
  return shards[index - 1]!.names;
}

/** Time of a benchmark in past runs: all rounds of all its variants. */
export function pastTimes(records: readonly TimingRecord[]): Map<string, number> {
  const times = new Map<string, number>();
  for (const row of records.flatMap(({ rows }) => rows)) {
    const { id, scope, rounds } = row;
    if (scope === "canary") continue;
    // "a/b/wasm" is a variant of the benchmark "a/b".
    const name = id.slice(0, Math.max(0, id.lastIndexOf("/")));
    const ms = sum(rounds, ({ costMs }) => costMs);
    // The rows of a scenario share their rounds.
    if (isOfScenario(row)) times.set(id, Math.max(times.get(id) ?? 0, ms));
    else times.set(name, (times.get(name) ?? 0) + ms);
  }
  return times;
}

/**
 * Wraps the timings of a user's benchmark tasks in a record that `hearsay report` and `explain` can read. Each row
 * compares one task with the first task of its benchmark.
 */
import { randomUUID } from "node:crypto";
import { withoutPages } from "../../records/classes.js";
import { readEnvironment } from "../../records/environment.js";
import { TIMING_SCHEMA, type TimingRecord, type TimingRow } from "../../records/timing/record.js";
import { FIRST_TASK } from "../../records/timing/estimate.js";
import { sha256 } from "../../shared/sha256.js";
import { QUADS } from "../project/names.js";
import { withVerdicts } from "../verdicts/verdicts.js";

export interface RecordOptions {
  readonly id?: string;
  /** Default: complete. */
  readonly status?: TimingRecord["header"]["status"];
  readonly command: string;
  /** The name of the suite that the tasks belong to. */
  readonly name: string;
  readonly seed: number;
  /** A row with fewer rounds stays undecided. */
  readonly roundsForVerdict: number;
}

/** The record has no canaries (control benchmarks), so it cannot show machine drift during the measurement. */
export function recordOfRows(rows: readonly TimingRow[], options: RecordOptions): TimingRecord {
  const { id = randomUUID().slice(0, 8), status = "complete" } = options;
  const { command, name, seed, roundsForVerdict } = options;
  const looks = [roundsForVerdict];
  const config = JSON.stringify({ rows: rows.map((row) => row.id), looks, quads: QUADS });
  return {
    header: {
      schema: TIMING_SCHEMA,
      kind: "measure",
      id,
      createdAt: new Date().toISOString(),
      purpose: "compare",
      status,
      command,
      configHash: sha256(config, 16),
      // Tasks are compared here, not commits, so the two sides get labels in place of commit hashes.
      commits: { base: FIRST_TASK, head: name },
      seed,
      environment: withoutPages(readEnvironment()),
      shard: { index: 1, count: 1 },
      looks,
      quads: QUADS,
      rows: rows.length,
      canaries: [],
    },
    rows: withVerdicts(rows, { looks, seed }),
  };
}

/** Makes the record of a sweep from the combinations that were played. */
import { createHash } from "node:crypto";
import type { Environment } from "../../records/head.js";
import { SWEEP_SCHEMA, type SweepRecord, type SweptRun } from "../../records/sweep/record.js";
import { rangeTitle, type Range } from "../scenario/ranges.js";
import { sizedTitle } from "../scenario/resolve.js";
import { scenarioRecord } from "./run-scenario.js";
import type { SweepTask } from "./sweep.js";

export interface PlayedSweep {
  /** Of the suite. */
  readonly title: string;
  readonly command: string;
  readonly environment: Environment;
  readonly ranges: readonly Range[];
  readonly tasks: readonly SweepTask[];
  /** Results by key. A missing combination was not played. */
  readonly runs: ReadonlyMap<string, SweptRun>;
}

/** The same sweep has the same id, so an interrupted sweep can be found and continued. */
export function sweepId(tasks: readonly SweepTask[]): string {
  const hash = createHash("sha256").update(tasks.map(({ key }) => key).join());
  return hash.digest("hex").slice(0, 8);
}

export function sweepRecord(played: PlayedSweep): SweepRecord {
  const { title, command, environment, ranges, tasks } = played;
  const { scenario } = tasks[0]!;
  const runs = tasks.flatMap(({ key, values }) => {
    const run = played.runs.get(key);
    return run === undefined ? [] : [{ ...run, values }];
  });
  return {
    schema: SWEEP_SCHEMA,
    kind: "sweep",
    id: sweepId(tasks),
    createdAt: new Date().toISOString(),
    status: runs.length === tasks.length ? "complete" : "partial",
    command,
    title: sizedTitle(
      title,
      tasks.map((task) => task.scenario.nodes),
    ),
    settings: ranges.map(({ field, values }) => ({
      field,
      ...rangeTitle(field, scenario.protocol.parameters),
      values: [...values],
    })),
    scenario: scenarioRecord(scenario),
    backend: scenario.backends.length > 1 ? "both" : scenario.backends[0]!,
    environment,
    runs,
  };
}

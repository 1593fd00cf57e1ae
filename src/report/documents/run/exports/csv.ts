/** Runs as CSV: one row per trial and metric. */
import type { Csv } from "../../../formats/csv.js";
import { ownValuesOf } from "../../../../simulator/metrics/kernel-times.js";
import { unitIn } from "../../../../simulator/metrics/stored.js";
import type { RunRecord, TrialRecord } from "../../../../records/run/record.js";

const COLUMNS = [
  "record",
  "created_at",
  "status",
  "scenario",
  "protocol",
  "nodes",
  "backend",
  "workers",
  "trial",
  "seed",
  "digest",
  "stopped",
  "metric",
  "value",
  "unit",
] as const;

export function runCsv(records: readonly RunRecord[]): Csv {
  const rows = records.flatMap((record) => {
    const { id, createdAt, status, scenario, arms: variants } = record;
    const { name, protocol, nodes } = scenario;
    const runCells = [id, createdAt, status, name, protocol, nodes];
    return variants.flatMap(({ backend, workers, trials }) =>
      trials.flatMap((trial, index) => {
        const trialCells = [backend, workers, index, trial.seed, trial.digest, trial.stopped];
        return metricsOf(trial).map(([metric, value]) => [
          ...runCells,
          ...trialCells,
          metric,
          value,
          unitIn(record, metric),
        ]);
      }),
    );
  });
  return { columns: COLUMNS, rows };
}

/** A trial's length and timings, followed by its other metrics. */
function metricsOf(trial: TrialRecord): [name: string, value: number | null][] {
  return Object.entries({ ...ownValuesOf(trial), ...trial.metrics });
}

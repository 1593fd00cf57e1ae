/** Exports runs as OpenMetrics metric families. */
import type { Family } from "../../../formats/openmetrics.js";
import type { RunRecord } from "../../../../records/run/record.js";
import { ownValuesOf } from "../../../../simulator/metrics/kernel-times.js";
import { mean } from "../../../../shared/statistics/sum.js";

export function runFamilies(records: readonly RunRecord[]): Family[] {
  const variants = records.flatMap(({ id, scenario, arms: all }) =>
    all.map(({ backend, trials, summary }) => ({
      labels: {
        record: id,
        scenario: scenario.name,
        protocol: scenario.protocol,
        nodes: String(scenario.nodes),
        backend,
      },
      trials,
      summary,
    })),
  );
  return [
    {
      name: "hearsay_run_complete",
      help: "1 if the run finished all its trials, 0 if it was interrupted.",
      samples: records.map(({ id, scenario, status }) => ({
        labels: { record: id, scenario: scenario.name },
        value: status === "complete" ? 1 : 0,
      })),
    },
    {
      name: "hearsay_run_digests_equal",
      help: "1 if both backends ended every trial in the same state, otherwise 0.",
      samples: records.map(({ id, scenario, agreement }) => ({
        labels: { record: id, scenario: scenario.name },
        value: agreement.digestsEqual === null ? null : Number(agreement.digestsEqual),
      })),
    },
    {
      name: "hearsay_run_trials",
      help: "The number of finished trials.",
      samples: variants.map(({ labels, trials }) => ({ labels, value: trials.length })),
    },
    {
      name: "hearsay_run_trial_seconds",
      help: "Wall time of each trial.",
      samples: variants.flatMap(({ labels, trials }) =>
        trials.map(({ seed, elapsedMs }) => ({
          labels: { ...labels, seed: String(seed) },
          value: elapsedMs / 1000,
        })),
      ),
    },
    {
      name: "hearsay_run_node_round_seconds",
      help: "Wall time per node per round, mean over trials.",
      samples: variants.map(({ labels, trials }) => {
        const ns = trials.flatMap((trial) => ownValuesOf(trial)["nsPerNodeRound"] ?? []);
        return { labels, value: ns.length === 0 ? null : mean(ns) / 1e9 };
      }),
    },
    {
      name: "hearsay_run_metric",
      help: "Every measure of a run, mean over trials; its unit is part of the metric's name.",
      samples: variants.flatMap(({ labels, summary }) =>
        Object.entries(summary).map(([metric, { mean: value }]) => ({
          labels: { ...labels, metric },
          value,
        })),
      ),
    },
  ];
}

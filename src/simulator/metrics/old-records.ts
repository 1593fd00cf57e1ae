/**
 * Fills in what stored records lack, from the built-in model's declaration: the headline measures of old records, the
 * measure descriptions of old sweeps, and the causes of missing failovers, which no record stores.
 */
import { findProtocol } from "../../protocols/registry.js";
import type { RunRecord } from "../../records/run/record.js";
import { answerOfRun, hiddenMeasures, workloadOf, type AnsweredRun } from "./answer.js";
import { causesOf, type CountedCause } from "./causes.js";
import { recordedMeasures } from "./measures.js";

type Declared = Pick<RunRecord, "scenario" | "measures">;

/** Fills in an old record from the model's current declaration. New records and custom protocols are unchanged. */
export function withDeclarations<T extends Declared>(record: T): T {
  const { scenario } = record;
  // Only a custom protocol has `steps`, and only a new record has `omitted`.
  const protocol = scenario.steps === undefined ? findProtocol(scenario.protocol) : undefined;
  if (scenario.omitted !== undefined || protocol === undefined) return record;
  const parameters = Object.fromEntries(
    Object.entries(protocol.parameters).map(([name, spec]) => {
      const value = scenario.parameters[name];
      return [name, typeof value === "number" ? value : spec.default];
    }),
  );
  const run = {
    protocol,
    parameters,
    clock: scenario.clock,
    network: networkOf(record),
    answer: scenario.answer,
  };
  const texts = recordedMeasures(run).map(({ name, ...text }) => [name, text] as const);
  return {
    ...record,
    scenario: {
      ...scenario,
      answer: answerOfRun(run),
      omitted: hiddenMeasures(run),
      workload: workloadOf(run),
    },
    measures: { ...record.measures, ...Object.fromEntries(texts) },
  };
}

/** Reads the faults from their description: "nodes 5 to 5 down from 2 s until 9 s, state lost; …". */
function networkOf({ scenario: { network } }: Declared): AnsweredRun["network"] {
  const parts = (name: string): string[] =>
    name in network ? String(network[name]).split("; ") : [];
  const outages = parts("outages").map((text) => ({
    effect: text.includes(" paused") ? ("pause" as const) : ("crash" as const),
    until: text.includes(" until ") ? text : null,
  }));
  return {
    zones: network["dcs"],
    // Assuming views and energy is harmless: measures without a value are not shown.
    topology: { views: true },
    environment: {
      outages,
      partitions: parts("partitions").map(() => ({})),
      churn: network["churn"],
      energy: true,
    },
  };
}

/**
 * The causes of missing or late failovers in a stored run. Choice parameters, which are stored by name, become NaN;
 * causes read only numeric ones.
 */
export function storedCauses(
  { protocol, nodes, parameters, steps }: RunRecord["scenario"],
  trials: Parameters<typeof causesOf>[1],
): CountedCause[] {
  const numbers = Object.entries(parameters).map(([name, value]) => [name, Number(value)] as const);
  return causesOf(
    {
      protocol: steps === undefined ? findProtocol(protocol) : undefined,
      nodes,
      parameters: Object.fromEntries(numbers),
    },
    trials,
  );
}

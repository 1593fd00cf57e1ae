/**
 * Fills in what stored records lack, from the built-in model's declaration: the headline measures and named choices of
 * old records, the measure descriptions of old sweeps, and the causes of missing failovers, which no record stores.
 */
import type { Protocol } from "../../protocols/protocol.js";
import { findProtocol } from "../../protocols/registry.js";
import type { RunRecord } from "../../records/run/record.js";
import { answerOfRun, hiddenMeasures, workloadOf, type AnsweredRun } from "./answer.js";
import { causesOf, type CountedCause } from "./causes.js";
import { choicesField } from "./choices.js";
import { recordedMeasures } from "./measures.js";

type Declared = Pick<RunRecord, "scenario" | "measures">;

/** Fills in an old record from the model's current declaration. New records and custom protocols are unchanged. */
export function withDeclarations<T extends Declared>(record: T): T {
  const protocol = builtInModelOf(record.scenario);
  if (protocol === undefined) return record;
  const scenario = { ...choicesField(protocol, record.scenario.parameters), ...record.scenario };
  // `omitted` lists the measures that tables hide. A record that has it describes its measures too.
  if (scenario.omitted !== undefined) return { ...record, scenario };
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

/** Undefined for a user's protocol, which a record marks with the field `steps`. */
function builtInModelOf({ protocol, steps }: RunRecord["scenario"]): Protocol | undefined {
  return steps === undefined ? findProtocol(protocol) : undefined;
}

/**
 * Rebuilds just enough of the network to choose the measures. A record describes its faults only as text, such as
 * "nodes 5 to 5 down from 2 s until 9 s, state lost; …". The choice depends only on which kinds of fault exist and on
 * whether they end, so the other values are placeholders.
 */
function networkOf({ scenario: { network } }: Declared): AnsweredRun["network"] {
  const parts = (name: string): string[] =>
    name in network ? String(network[name]).split("; ") : [];
  const outages = parts("outages").map((text) => ({
    effect: text.includes(" paused") ? ("pause" as const) : ("crash" as const),
    // Null means that the outage never ends. Any other value means that it does.
    until: text.includes(" until ") ? text : null,
  }));
  return {
    // The data centres.
    zones: network["dcs"],
    // Assume that the run measured peer sampling (`views`) and `energy`. Measures without a value are not shown.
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
 * The causes of missing or late failovers in a stored run. A parameter that is stored as a word becomes NaN, which is
 * harmless, because the models find causes only from numeric parameters.
 */
export function storedCauses(
  scenario: RunRecord["scenario"],
  trials: Parameters<typeof causesOf>[1],
): CountedCause[] {
  const { nodes, parameters } = scenario;
  const numbers = Object.entries(parameters).map(([name, value]) => [name, Number(value)] as const);
  return causesOf(
    {
      protocol: builtInModelOf(scenario),
      nodes,
      parameters: Object.fromEntries(numbers),
    },
    trials,
  );
}

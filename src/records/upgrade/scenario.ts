/** Completes the scenario of an old run or sweep. A built-in model's declaration supplies what describes its measures. */
import type { Protocol } from "../../protocols/protocol.js";
import { findProtocol } from "../../protocols/registry.js";
import {
  answerOfRun,
  hiddenMeasures,
  undeclaredAnswers,
  workloadOf,
  type AnsweredRun,
} from "../../simulator/metrics/answer.js";
import { choicesField } from "../../simulator/metrics/choices.js";
import { recordedMeasures } from "../../simulator/metrics/measures.js";
import { measureIn } from "../../simulator/metrics/stored.js";
import type { RunRecord, StoredRun, StoredScenario } from "../run/record.js";

type Stored = Pick<StoredRun, "scenario" | "measures">;
type Upgraded = Pick<RunRecord, "scenario" | "measures">;

/** @param summary the statistics of its trials. Only their names are read */
export function upgradeScenario({ scenario: given, measures }: Stored, summary: object): Upgraded {
  // A user's protocol has `steps`, and may have the name of a built-in one.
  const model = given.steps === undefined ? findProtocol(given.protocol) : undefined;
  const scenario = {
    ...(model && choicesField(model, given.parameters)),
    ...given,
    ...recoveryOf(given),
  };
  // A record that has `omitted` also describes its measures.
  if (model !== undefined && scenario.omitted === undefined)
    return declaredBy(model, { scenario, measures });
  const { answer = undeclaredAnswer({ scenario, measures }, summary) } = scenario;
  const { omitted = [], workload = {} } = scenario;
  return { scenario: { ...scenario, answer, omitted, workload }, ...(measures && { measures }) };
}

/** Before 1.6, no time included the recovery from a fault, and only `events` told when the faults end. */
function recoveryOf({ recovery, events = [] }: StoredScenario): Pick<StoredScenario, "recovery"> {
  const faults = events.filter(({ name }) => name !== "");
  const faultEnd = faults.reduce((end, { from, until }) => Math.max(end, until ?? from), 0);
  if (recovery !== undefined || faultEnd === 0) return {};
  return { recovery: { lasting: {}, faultEnd, spreadStart: 0 } };
}

function declaredBy(protocol: Protocol, { scenario, measures }: Stored): Upgraded {
  const parameters = Object.fromEntries(
    Object.entries(protocol.parameters).map(([name, spec]) => {
      const value = scenario.parameters[name];
      return [name, typeof value === "number" ? value : spec.default];
    }),
  );
  const { clock, answer } = scenario;
  const run = { protocol, parameters, clock, network: networkOf(scenario), answer };
  const texts = recordedMeasures(run).map(({ name, ...text }) => [name, text] as const);
  return {
    scenario: {
      ...scenario,
      answer: answerOfRun(run),
      omitted: hiddenMeasures(run),
      workload: workloadOf(run),
    },
    measures: { ...measures, ...Object.fromEntries(texts) },
  };
}

/** The main measures of a protocol that is not built in. */
function undeclaredAnswer(record: Stored, summary: object): string[] {
  const { endless = false, network } = record.scenario;
  const isDetector = "falseAlarmsPerNodeHour" in summary || "falseAlarms" in summary;
  const names = isDetector
    ? ["allKnow", "falseAlarmsPerNodeHour"]
    : Object.keys(record.measures ?? {});
  const definitions = names.flatMap((name) => measureIn(record, name) ?? []);
  const { calm, crash = calm } = undeclaredAnswers(definitions, endless);
  const hasCrash = "outages" in network || (isDetector && "churn" in network);
  return [...(hasCrash ? crash : calm)];
}

/**
 * Rebuilds just enough of the network to choose the measures. A record describes its faults only as text, such as
 * "nodes 5 to 5 down from 2 s until 9 s, state lost; …". The choice depends only on which kinds of fault exist and on
 * whether they end, so the other values are placeholders.
 */
function networkOf({ network }: StoredScenario): AnsweredRun["network"] {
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

/**
 * Derives the measures, headline results and trial length from a TypeScript node's definition. They depend on what the
 * nodes do: serve a workload of client requests, spread a rumor (`spreads`), detect failures (`reportsMembers`), or
 * none of these. The definition may add invariants (`always`), liveness properties (`eventually`), and numbers to plot
 * (`gauges`).
 */
import type { Measures, Parameters, Protocol } from "../../../../protocols/protocol.js";
import type { Answers } from "../../../../protocols/measure-text.js";
import type { DeclaredNode, Program } from "../../../../protocols/program.js";
import { DETECTOR_ANSWERS, RUMOR_ANSWERS } from "../../../../protocols/shared/answers.js";
import { withConditions } from "../../../../protocols/shared/conditions.js";
import { conditionNames } from "../../../../shared/condition-names.js";
import { ofWholeCluster, withGauges } from "./gauges.js";
import { detectorMeasures } from "../../../../protocols/shared/detector.js";
import { sums } from "../../../../protocols/shared/measure.js";
import { COVERAGE_MEASURES } from "../../../../protocols/shared/offered.js";
import {
  refusesLoad,
  workloadAnswer,
  workloadMeasures,
  workloadSeconds,
} from "../clients/protocol.js";

/** The counter for live nodes that have not received the rumor. */
export const UNINFORMED = "uninformed";

/** Linux gives a connection up after 15 retransmissions (tcp_retries2 in ip-sysctl.rst). */
const BREAK_MS = 924_600;

/** Counts the informed and the uninformed nodes, and ends the trial once the rumor has reached all live ones. */
const RUMOR_MEASURES: Measures = {
  ...COVERAGE_MEASURES,
  cells: [...COVERAGE_MEASURES.cells, ...sums([UNINFORMED])],
  // The engine samples the two `cells`, "covered" and UNINFORMED. `derive` says what to store of each sample.
  derive: ([_covered, uninformed = 0]) => ({ [UNINFORMED]: uninformed }),
  // The trial ends once `open` returns 0, that is, once no live node is uninformed.
  open: (values) => values[UNINFORMED] ?? 0,
  endsWhenAnswered: true,
};

/**
 * The protocol fields that follow from the node's definition. A rumor, if any, starts `rumorAtMs` into the trial.
 * @param periodMs the unit of a trial's length
 */
export function declaredProtocol(
  { spreads, rumorAtMs = 0 }: Program,
  declared: DeclaredNode,
  periodMs: number,
): Partial<Protocol> {
  const {
    always,
    eventually,
    gauges,
    withinMs: livenessDeadlineMs,
    nodes: defaultNodeCount,
    workload: clientWorkload,
  } = declared;
  // Without properties or gauges, the engine's own counts measure a rumor.
  const isPlainRumor = spreads && always.length + eventually.length + gauges.length === 0;
  const trialMs = (parameters: Parameters): number => {
    if (clientWorkload === undefined) return rumorAtMs + livenessDeadlineMs;
    return Math.max(livenessDeadlineMs, 1000 * workloadSeconds(parameters));
  };
  return {
    ...(!isPlainRumor && { measures: measuresOf(spreads, declared) }),
    // A rumor is measured from its start, `leadMs`. Without one, coverage is no reason to stop: the trial is `endless`.
    ...(spreads ? { leadMs: () => rumorAtMs } : { endless: true }),
    answer: headlineMeasures(spreads, declared),
    // The default length of a trial, in periods.
    length: (parameters) => Math.ceil(trialMs(parameters) / periodMs),
    usualNodes: defaultNodeCount,
    breakAfterMs: BREAK_MS,
    ...(clientWorkload && {
      // A protocol's `workload` names the parameters that set the amount of work. Runs that differ in them are not
      // ranked against each other.
      workload: ["rate", "timeLimit"],
      // Rejects parameter values with which the workload cannot run.
      refuses: refusesLoad(clientWorkload),
    }),
  };
}

/** The measures for what the nodes do, plus those of the gauges and of the liveness properties ("conditions"). */
function measuresOf(spreads: boolean, declared: DeclaredNode): Measures {
  const { eventually, gauges } = declared;
  const conditions = Object.fromEntries(eventually.map(({ name, meaning }) => [name, { meaning }]));
  const measures = withGauges(baseMeasures(spreads, declared), gauges);
  // Each condition is one test of the whole cluster, not a test of each node.
  return ofWholeCluster(withConditions(measures, conditions));
}

function baseMeasures(spreads: boolean, { reportsMembers, workload }: DeclaredNode): Measures {
  if (workload !== undefined) return workloadMeasures(workload);
  if (spreads) return RUMOR_MEASURES;
  // A node that reports no members must not look like a detector without false alarms.
  return reportsMembers ? detectorMeasures() : { ...COVERAGE_MEASURES, spreadsNothing: true };
}

/**
 * The names of the measures that a report's headline shows ("answers"). There is one list for each kind of fault, and
 * `calm` is the list for a run without faults.
 * Beside the lists, the result has the flag `spreads`, which tells reports to plot a rumor's coverage.
 */
function headlineMeasures(
  spreads: boolean,
  { eventually, reportsMembers, workload }: DeclaredNode,
): Answers {
  const propertyMeasures = livenessMeasures(eventually);
  if (workload !== undefined)
    return { calm: [...workloadAnswer(workload), ...propertyMeasures], spreads: false };
  if (!spreads && !reportsMembers)
    return { calm: [...propertyMeasures, "bytesPerNodeSecond"], spreads: false };
  // Every entry of these two objects is a list of measures.
  const standardAnswers: Answers = spreads ? RUMOR_ANSWERS : DETECTOR_ANSWERS;
  // Insert the properties after the first measure, because that one decides which models a run can be compared with.
  const entries = Object.entries(standardAnswers).map(([fault, list]) => {
    const [first, ...others] = list as readonly string[];
    return [fault, [first!, ...propertyMeasures, ...others]] as const;
  });
  return { ...standardAnswers, ...Object.fromEntries(entries), spreads };
}

/**
 * The names of two measures for each liveness property:
 * - `afterFault` is the longest time from the start or end of a fault until the property holds.
 * - `lasting` is the time from which it stays true.
 */
function livenessMeasures(properties: DeclaredNode["eventually"]): string[] {
  const names = properties.map(({ name }) => conditionNames(name));
  return [...names.map(({ afterFault }) => afterFault), ...names.map(({ lasting }) => lasting)];
}

/** Derives the measures, headline results and trial length from a TypeScript node's definition. */
import type { Measures, Protocol } from "../../../protocols/protocol.js";
import type { Answers } from "../../../protocols/measure-text.js";
import type { DeclaredNode, Program } from "../../../protocols/program.js";
import { DETECTOR_ANSWERS, RUMOR_ANSWERS } from "../../../protocols/shared/answers.js";
import { withConditions } from "../../../protocols/shared/conditions.js";
import { conditionNames } from "../../../shared/condition-names.js";
import { ofWholeCluster, withGauges } from "./gauges.js";
import { detectorMeasures } from "../../../protocols/shared/detector.js";
import { sums } from "../../../protocols/shared/measure.js";
import { COVERAGE_MEASURES } from "../../../protocols/shared/offered.js";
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

const RUMOR_MEASURES: Measures = {
  ...COVERAGE_MEASURES,
  cells: [...COVERAGE_MEASURES.cells, ...sums([UNINFORMED])],
  // The cells are "covered", then UNINFORMED.
  derive: ([, uninformed = 0]) => ({ [UNINFORMED]: uninformed }),
  // The trial has its answer, and ends, once no live node is uninformed.
  open: (values) => values[UNINFORMED] ?? 0,
  endsWhenAnswered: true,
};

/**
 * The protocol fields that follow from the node's definition. If the program `spreads` a rumor, that rumor starts
 * `rumorAtMs` into the trial.
 * @param periodMs the unit of a trial's length
 */
export function declaredProtocol(
  { spreads, rumorAtMs = 0 }: Program,
  declared: DeclaredNode,
  periodMs: number,
): Partial<Protocol> {
  const { always, eventually, gauges, withinMs, nodes } = declared;
  const conditions = Object.fromEntries(eventually.map(({ name, meaning }) => [name, { meaning }]));
  // Without properties, the engine's own counts measure a rumor.
  const isPlainRumor = spreads && always.length + eventually.length + gauges.length === 0;
  const measures = withGauges(baseMeasures(spreads, declared), gauges);
  return {
    ...(!isPlainRumor && { measures: ofWholeCluster(withConditions(measures, conditions)) }),
    // Measure a rumor from its start. Without a rumor, coverage is no reason to stop, so run to the round limit.
    ...(spreads ? { leadMs: () => rumorAtMs } : { endless: true }),
    answer: answersOf(spreads, declared),
    length: () => Math.ceil((rumorAtMs + withinMs) / periodMs),
    usualNodes: nodes,
    breakAfterMs: BREAK_MS,
    ...(declared.workload && {
      length: (load) => Math.ceil(Math.max(withinMs, 1000 * workloadSeconds(load)) / periodMs),
      workload: ["rate", "timeLimit"],
      refuses: refusesLoad(declared.workload),
    }),
  };
}

function baseMeasures(spreads: boolean, { reportsMembers, workload }: DeclaredNode): Measures {
  if (workload !== undefined) return workloadMeasures(workload);
  if (spreads) return RUMOR_MEASURES;
  // A node that reports no members must not look like a detector without false alarms.
  return reportsMembers ? detectorMeasures() : { ...COVERAGE_MEASURES, spreadsNothing: true };
}

/**
 * The headline measures, per kind of fault (`calm` means no faults). For a property, they use the time from which it
 * stays true, not the time when it first held.
 */
function answersOf(
  spreads: boolean,
  { eventually, reportsMembers, workload }: DeclaredNode,
): Answers {
  const names = eventually.map(({ name }) => conditionNames(name));
  const propertyAnswers = [
    ...names.map(({ afterFault }) => afterFault),
    ...names.map(({ lasting }) => lasting),
  ];
  if (workload !== undefined)
    return { calm: [...workloadAnswer(workload), ...propertyAnswers], spreads: false };
  if (!spreads && !reportsMembers)
    return { calm: [...propertyAnswers, "bytesPerNodeSecond"], spreads: false };
  // Both of these have only lists of measures, one per kind of fault.
  const standardAnswers: Answers = spreads ? RUMOR_ANSWERS : DETECTOR_ANSWERS;
  // Insert the properties after the first measure, because that one decides which models a run can be compared with.
  const entries = Object.entries(standardAnswers).map(([fault, list]) => {
    const [first, ...others] = list as readonly string[];
    return [fault, [first!, ...propertyAnswers, ...others]] as const;
  });
  return { ...standardAnswers, ...Object.fromEntries(entries), spreads };
}

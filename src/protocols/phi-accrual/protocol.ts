/** The phi accrual detector alone; its steps are in steps.ts. */
import { sum } from "../../shared/statistics/sum.js";
import { defineProtocol } from "../define.js";
import type { Model, SizeSettings } from "../model.js";
import type { Measures, ProtocolSettings, TrafficBounds } from "../protocol.js";
import {
  arrivalMeasures,
  arrivalModel,
  arrivalTallies,
  PERIOD_UNITS,
  SPREAD_PERIODS,
  threshold,
  windowSize,
} from "../shared/arrivals.js";
import { CALM_NODE_ROUNDS, detectorFields, detectorLength, subjects } from "../shared/detector.js";
import { contactTraffic, fanout } from "../shared/rumor.js";
import { choice, real, whole } from "../shared/parameters.js";
import { believesDown } from "../shared/knows.js";
import { Counters } from "../shared/counters.js";
import { lastOf, measure } from "../shared/measure.js";
import { DETECTOR_ANSWERS } from "../shared/answers.js";
import { systems } from "./systems.js";
import { ALARM_IS_RAISED, PHI_IS_TRUE } from "../shared/laws.js";

/** UDP over IPv4, kind and sender. */
const MESSAGE_BYTES = 28 + 8;
/** Samples of the measures per period. */
const STEPS_PER_PERIOD = 10;
/** Indexes of the choices `spreading=direct`, `law=exponential` and `law=akka`. */
const DIRECT = 1;
const EXPONENTIAL = 0;
const AKKA = 2;
/** monitored-by-nr-of-members of Akka's reference.conf. */
const AKKA_MONITORS = 9;

function checkTicks({
  parameters,
  ticksPerMs,
  periodTicks,
}: SizeSettings<"checkInterval">): number {
  const { checkInterval } = parameters;
  return checkInterval === 0 ? periodTicks : Math.max(1, Math.round(checkInterval * ticksPerMs));
}

const model: Model<"subjects" | "longest" | "acceptedPause" | "checkInterval"> = {
  extends: arrivalModel,
  sizes: {
    // These three times are in 1 / PERIOD_UNITS of a period.
    firstInterval: ({ parameters }) => Math.floor(Math.min(2, parameters.longest) * PERIOD_UNITS),
    longestInterval: ({ parameters }) => Math.floor(parameters.longest * PERIOD_UNITS),
    acceptedPause: ({ parameters, ticksPerMs, periodTicks }) =>
      Math.round((parameters.acceptedPause * ticksPerMs * PERIOD_UNITS) / periodTicks),
    checkTicks,
    // The length of `squares`: one entry per tracked node, or none for the exponential law, which needs no variance.
    squared: ({ parameters }) => (parameters.law === EXPONENTIAL ? 0 : parameters.subjects),
    // The length of a digest: one entry per tracked node, or none with direct heartbeats.
    digested: ({ parameters }) => (parameters.spreading === DIRECT ? 0 : parameters.subjects),
  },
  // Sums of the squared intervals in the windows.
  node: { squares: "f64[squared]" },
  tallies: arrivalTallies(["arrivals"]),
  messages: {
    digest: { versions: "u32[digested] @4" },
    heartbeat: { subject: "u32", version: "u32" },
  },
  timers: { check: { due: "u32" } },
  copies: ["digest", "heartbeat"],
};
/** A margin for tracked nodes that have the same phase by chance, added to four times the mean number. */
const SAME_PHASE_MARGIN = 8;

/** With direct heartbeats a tracked node sends to all nodes in one tick. With digests, nodes take turns. */
function traffic(settings: ProtocolSettings<"subjects">): TrafficBounds {
  const { nodes, parameters, periodTicks, delayTicksMax } = settings;
  if (parameters.spreading !== DIRECT) return contactTraffic(settings);
  const { subjects: count } = parameters;
  const simultaneous = Math.min(count, SAME_PHASE_MARGIN + Math.ceil((4 * count) / periodTicks));
  const periods = Math.ceil((delayTicksMax + 1) / periodTicks) + 1;
  return { perTick: 2 * simultaneous * nodes, inFlight: 2 * count * periods * nodes };
}

const named: Measures["named"] = {
  arrivalsPerPairPeriod: measure("number", "new heartbeats received per node pair per period"),
  falseDownsPerArrival: measure("number", "false alarms per received heartbeat", "lower", {
    population: "heartbeats",
  }),
};

const counters = new Counters({ names: ["arrivals"] });

export default defineProtocol({
  title: "Phi accrual failure detector",
  summary:
    "nodes send heartbeats; phi measures how unlikely a silence is, and above a threshold a node counts as down",
  answer: DETECTOR_ANSWERS,
  source: "Hayashibara, Défago, Yared, Katayama 2004, The phi Accrual Failure Detector",
  follows: "Hayashibara et al. 2004, and Pekko, a fork of Akka 2.6",
  parameters: {
    subjects,
    spreading: choice(
      "how heartbeats travel: in digests pushed to `fanout` peers, or to all nodes at once",
      ["gossip", "direct"],
    ),
    fanout,
    threshold,
    law: choice(
      "assumed distribution of the intervals: exponential (Cassandra), normal (the paper), or normal with the rules of Akka",
      ["exponential", "normal", "akka"],
    ),
    windowSize,
    longest: real("longest heartbeat interval that is sampled", [2, 0.5, 8], "periods"),
    deviationMin: real(
      "minimum standard deviation of the normal distribution, in units of checkInterval if that is set",
      [0.1, 0.01, 8],
      "periods",
    ),
    heartbeatBytes: whole("size of a heartbeat: node id and version", [8, 1, 256], "bytes"),
    acceptedPause: {
      ...whole("heartbeat pause that phi ignores", [0, 0, 600_000], "ms"),
      tunable: [0, 1000, 3000, 5000, 10_000],
    },
    checkInterval: whole(
      "time between phi checks, 1 s in Akka regardless of the period; 0 = once per period",
      [0, 0, 60_000],
      "ms",
    ),
  },
  clocks: ["event"],
  rests: () => true,
  endless: true,
  length: detectorLength,
  timing: {
    // In periods: the spread of the last heartbeat, the accepted pause, a margin for checks that are rarer than the
    // period, and the silence at which phi reaches the threshold (threshold * ln 10 intervals).
    settles: ({ parameters: given, periodMs }) =>
      SPREAD_PERIODS +
      (given.acceptedPause + Math.max(0, given.checkInterval - periodMs) * given.threshold) /
        periodMs +
      given.threshold * Math.LN10 * Math.max(given.longest, given.deviationMin),
    calmNodeRounds: CALM_NODE_ROUNDS / 2,
  },
  systems,
  outsideDomain: ({ nodes, parameters }) =>
    parameters.law === AKKA && nodes > AKKA_MONITORS + 1
      ? `in Akka ${AKKA_MONITORS} nodes watch each node, and the others learn of a verdict later, by gossip; here all ${nodes - 1} watch it`
      : undefined,
  model,
  fields: detectorFields,
  traffic,
  // Checks once per period happen in a node's turn, without a timer. Otherwise timers reach at most to the next turn.
  timerTicks: (settings) =>
    checkTicks(settings) === settings.periodTicks ? 0 : settings.periodTicks,
  measures: arrivalMeasures({
    named,
    cells: counters.cells,
    derive: (cells) => ({ arrivals: counters.read(cells)("arrivals") }),
    summary: ({ arrivals = [], pairsUp = [], falseAlarms = [] }) => {
      // `pairsUp` counts, in each sample, the pairs of a live observer and a live tracked node.
      const pairPeriods = sum(pairsUp.slice(1)) / STEPS_PER_PERIOD;
      const count = lastOf(arrivals);
      return {
        arrivalsPerPairPeriod: pairPeriods === 0 ? null : count / pairPeriods,
        falseDownsPerArrival: count === 0 ? null : lastOf(falseAlarms) / count,
      };
    },
  }),
  wireBytes: () => ({ rumor: MESSAGE_BYTES, control: MESSAGE_BYTES }),
  eventually: PHI_IS_TRUE,
  sometimes: ALARM_IS_RAISED,
  knows: believesDown,
});

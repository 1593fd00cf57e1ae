/**
 * The phi accrual failure detector; its steps are in steps.ts. A sample of `subjects` nodes is "tracked": these send
 * heartbeats, and all nodes watch them. For each tracked node, a node keeps a "window" of recent heartbeat intervals.
 * Phi is -log10 of the probability of the current silence, given those intervals.
 */
import { sum } from "../../shared/statistics/sum.js";
import { defineProtocol } from "../define.js";
import type { Model, SizeSettings } from "../model.js";
import type { Measures, ProtocolSettings, TimedRun, TrafficBounds } from "../protocol.js";
import {
  arrivalMeasures,
  arrivalModel,
  startsWarm,
  arrivalTallies,
  crashOnLongPaths,
  PERIOD_UNITS,
  SPREAD_PERIODS,
  threshold,
  windowSize,
  KNOWN_BY_ALL,
} from "../shared/arrivals.js";
import {
  CALM_NODE_ROUNDS,
  FALSE_ALARMS,
  detectorFields,
  detectorLength,
  subjects,
} from "../shared/detector.js";
import { contactTraffic, fanout } from "../shared/rumor.js";
import { choice, real, whole } from "../shared/parameters.js";
import { believesDown } from "../shared/knows.js";
import { Counters } from "../shared/counters.js";
import { lastOf, measure } from "../shared/measure.js";
import { DETECTOR_ANSWERS } from "../shared/answers.js";
import { systems } from "./systems.js";
import { ALARM_IS_RAISED, PHI_IS_TRUE } from "../shared/laws.js";
import { TRAFFIC } from "../limitations.js";

/** The fixed size of a message: the UDP and IPv4 headers, plus its kind and sender. */
const MESSAGE_BYTES = 28 + 8;
/** Samples of the measures per period. */
const STEPS_PER_PERIOD = 10;
/** Indexes of the choices `spreading=direct`, `law=exponential` and `law=akka`. */
const DIRECT = 1;
const EXPONENTIAL = 0;
const AKKA = 2;
/** How many nodes watch each node in Akka (monitored-by-nr-of-members in its reference.conf). */
const AKKA_MONITORS = 9;
/** The longest interval that a window can sample, in periods. */
const LONGEST_MAX = 8;

/** The time between two checks of phi, in ticks. */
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
    // These three times are in 1 / PERIOD_UNITS of a period. `firstInterval` is the sample with which an empty window
    // starts: two periods, as in Cassandra, unless `longest` is less.
    firstInterval: ({ parameters }) => Math.floor(Math.min(2, parameters.longest) * PERIOD_UNITS),
    longestInterval: ({ parameters }) => Math.floor(parameters.longest * PERIOD_UNITS),
    acceptedPause: ({ parameters, ticksPerMs, periodTicks }) =>
      Math.round((parameters.acceptedPause * ticksPerMs * PERIOD_UNITS) / periodTicks),
    checkTicks,
    // The next two are the lengths of lists, as in "u32[digested]" below.
    // A node's `squares` has one entry per tracked node, or none for the exponential law, which needs no variance.
    squared: ({ parameters }) => (parameters.law === EXPONENTIAL ? 0 : parameters.subjects),
    // A digest's `versions` has one entry per tracked node, or none with direct heartbeats.
    digested: ({ parameters }) => (parameters.spreading === DIRECT ? 0 : parameters.subjects),
  },
  tallies: arrivalTallies(["arrivals"]),
  messages: {
    // A version numbers a tracked node's heartbeats. A digest has the newest version that its sender knows of each.
    // "@4" places the list at word 4 of the message.
    digest: { versions: "u32[digested] @4" },
    heartbeat: { subject: "u32", version: "u32" },
  },
  timers: { check: { due: "u32" }, request: "check" },
  copies: ["digest", "heartbeat"],
};

/** By chance, more tracked nodes than the mean send in the same tick. The bound is mean * factor + margin. */
const SAME_TICK_FACTOR = 4;
const SAME_TICK_MARGIN = 8;

/** Upper bounds on the number of messages, for which the engine reserves memory. */
function traffic(settings: ProtocolSettings<"subjects">): TrafficBounds {
  const { nodes, parameters, periodTicks, delayTicksMax } = settings;
  if (parameters.spreading !== DIRECT) return contactTraffic(settings);
  // Once a period, each tracked node sends a heartbeat to all nodes, in a single tick.
  const { subjects: senders } = parameters;
  const sameTickBound = SAME_TICK_MARGIN + Math.ceil((SAME_TICK_FACTOR * senders) / periodTicks);
  const sendersPerTick = Math.min(senders, sameTickBound);
  const periodsInFlight = Math.ceil((delayTicksMax + 1) / periodTicks) + 1;
  // The factor 2 is a safety margin.
  return { perTick: 2 * sendersPerTick * nodes, inFlight: 2 * senders * periodsInFlight * nodes };
}

/** A generous estimate of the periods from a crash until all nodes have noticed it. */
function periodsToDetect({
  parameters: given,
  periodMs,
}: TimedRun<"acceptedPause" | "checkInterval" | "threshold" | "longest" | "deviationMin">): number {
  // `deviationMin` is in units of `checkInterval`, so phi rises more slowly if checks are more than a period apart.
  // Allow for the excess over a period, once for each unit of the threshold.
  const rareChecksMarginMs = Math.max(0, given.checkInterval - periodMs) * given.threshold;
  const extraPeriods = (given.acceptedPause + rareChecksMarginMs) / periodMs;
  // Under the exponential law, phi reaches the threshold after a silence of threshold * ln 10 mean intervals.
  const silentPeriods = given.threshold * Math.LN10 * Math.max(given.longest, given.deviationMin);
  // SPREAD_PERIODS is the time in which the crashed node's last heartbeat reaches all nodes.
  return SPREAD_PERIODS + extraPeriods + silentPeriods;
}

const named: Measures["named"] = {
  arrivalsPerPairPeriod: measure("number", "new heartbeats received per node pair per period"),
  falseDownsPerArrival: measure("number", "false alarms per received heartbeat", "lower", {
    population: "heartbeats",
  }),
};

/** The model does not have Akka's traffic. */
const AKKA_ANSWERS = {
  calm: ["falseAlarmsPerNodeHour"],
  crash: ["allKnow", "falseAlarmsPerNodeHour"],
  restart: ["rejoin", "falseAlarmsPerNodeHour"],
};

const counters = new Counters({ names: ["arrivals"] });

export default defineProtocol({
  title: "Phi accrual failure detector",
  summary:
    "nodes send heartbeats; phi measures how unlikely a silence is, and a node counts as down once its phi exceeds a threshold",
  answer: ({ law, spreading }) =>
    law === AKKA && spreading === DIRECT ? AKKA_ANSWERS : DETECTOR_ANSWERS,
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
    longest: real(
      "longest heartbeat interval that is sampled; by default the maximum unless law is exponential",
      [2, 0.5, LONGEST_MAX],
      "periods",
    ),
    deviationMin: real(
      "minimum standard deviation of the normal distribution, in units of checkInterval if that is set",
      [0.1, 0.01, 8],
      "periods",
    ),
    heartbeatBytes: whole("size of a heartbeat: node id and version", [8, 1, 256], "bytes"),
    acceptedPause: {
      ...whole(
        "length of a pause in heartbeats that the detector tolerates",
        [0, 0, 600_000],
        "ms",
      ),
      tunable: [0, 1000, 3000, 5000, 10_000],
    },
    checkInterval: whole(
      "time between phi checks (Akka uses 1 s regardless of the period); 0 = once per period",
      [0, 0, 60_000],
      "ms",
    ),
  },
  // Only Cassandra drops long intervals. A normal law without them would underestimate the variance.
  defaultsAt: (_, { law }) => (law === EXPONENTIAL ? {} : { longest: LONGEST_MAX }),
  clocks: ["event"],
  rests: () => true,
  endless: true,
  length: detectorLength,
  ...startsWarm(),
  timing: {
    settles: periodsToDetect,
    // The length of a trial without faults, as nodes times rounds.
    calmNodeRounds: CALM_NODE_ROUNDS / 2,
  },
  systems,
  limitations: ({ nodes, parameters, highestLoss, pauseMs, cutMs, ...run }) => {
    if (parameters.spreading !== DIRECT) return [crashOnLongPaths({ nodes, parameters, ...run })];
    if (parameters.law !== AKKA) return [];
    return [
      {
        measures: [TRAFFIC, ...(highestLoss > 0 ? FALSE_ALARMS : [])],
        why: `Akka's heartbeats are requests and replies over TCP, and the model's are single datagrams${highestLoss > 0 ? "; for false alarms, use pauses instead of loss" : ""}`,
      },
      nodes > AKKA_MONITORS + 1 && {
        measures: [...KNOWN_BY_ALL, "rejoin", ...(pauseMs + cutMs > 0 ? FALSE_ALARMS : [])],
        why: `only ${AKKA_MONITORS} nodes watch each node, and the rest learn of a verdict by gossip, which the model lacks; use at most ${AKKA_MONITORS + 1} nodes`,
      },
    ];
  },
  model,
  fields: detectorFields,
  traffic,
  // The longest delay of a timer. It is 0 with one check per period, which a node makes in its turn, without a timer.
  // Otherwise each turn sets timers for the checks before the next turn, so at most a period ahead. Akka's
  // requests are a period ahead too.
  timerTicks: (settings) =>
    checkTicks(settings) === settings.periodTicks && settings.parameters.law !== AKKA
      ? 0
      : settings.periodTicks,
  measures: arrivalMeasures({
    named,
    cells: counters.cells,
    derive: (cells) => ({ arrivals: counters.read(cells)("arrivals") }),
    summary: ({ arrivals = [], pairsUp = [], falseAlarms = [] }) => {
      // `pairsUp` counts, in each sample, the pairs of a live observer and a live tracked node.
      const pairPeriods = sum(pairsUp.slice(1)) / STEPS_PER_PERIOD;
      const totalArrivals = lastOf(arrivals);
      return {
        arrivalsPerPairPeriod: pairPeriods === 0 ? null : totalArrivals / pairPeriods,
        falseDownsPerArrival: totalArrivals === 0 ? null : lastOf(falseAlarms) / totalArrivals,
      };
    },
  }),
  wireBytes: () => ({ rumor: MESSAGE_BYTES, control: MESSAGE_BYTES }),
  eventually: PHI_IS_TRUE,
  sometimes: ALARM_IS_RAISED,
  knows: believesDown,
});

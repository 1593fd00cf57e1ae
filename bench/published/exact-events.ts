/** The figures of serf-event from its rules, run without any reduction: src/protocols/serf-event/exact-run.ts. */
import { InputError } from "../../src/shared/errors.js";
import { runExactly, type ExactSettings } from "../../src/protocols/serf-event/exact-run.js";
import type { Scenario } from "../../src/simulator/scenario/scenario.js";
import { sum } from "../../src/shared/statistics/sum.js";

/** The model takes spread times ten times in a period, in the last tick of a step. */
const STEPS_PER_PERIOD = 10;

/**
 * The figures by the names in the model's summary. Infinity for an event that some node never got.
 */
export function eventsExactly(
  scenario: Scenario,
  firstSeed: number,
  trials: number,
): Readonly<Record<string, readonly number[]>> {
  const settings = exactSettings(scenario);
  const stepMs = settings.gossipMs / STEPS_PER_PERIOD;
  const outcomes = Array.from({ length: trials }, (_, trial) =>
    runExactly(settings, firstSeed + trial),
  );
  return {
    spreadMsTo100: outcomes.map(({ spreadMs }) => {
      const mean = sum(spreadMs) / spreadMs.length;
      return (Math.floor(mean / stepMs) + 1) * stepMs - scenario.clock.tickMs;
    }),
    deliveredShare: outcomes.map(({ deliveredShare }) => deliveredShare),
    tooOld: outcomes.map(({ tooOld }) => tooOld),
    queueDepthMax: outcomes.map(({ queueDepthMax }) => queueDepthMax),
  };
}

function exactSettings({ nodes, parameters, network, clock, stop }: Scenario): ExactSettings {
  const { latency, lossRatio } = network;
  if (latency.kind !== "constant" || parameters.pushPullInterval !== 0) {
    throw new InputError("the exact run has one latency, and is compared without exchanges");
  }
  const { events = 1, eventInterval = 1, eventBytes = 1, eventBuffer = 1 } = parameters;
  const { gossipNodes = 1, retransmitMult = 1 } = parameters;
  const gossipMs = clock.periodTicks * clock.tickMs;
  return {
    nodes,
    events,
    eventIntervalMs: eventInterval,
    eventBytes,
    bufferTimes: eventBuffer,
    transmitLimit: retransmitMult * Math.ceil(Math.log10(nodes + 1)),
    gossipMs,
    gossipNodes,
    latencyMs: latency.ms,
    lossRatio,
    untilMs: stop.maxRounds * gossipMs,
    pushPullMs: 0,
  };
}

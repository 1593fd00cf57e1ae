/**
 * Plans how long a scenario's trials last: until every event (outage or partition) has happened, the model's work (such
 * as writes or blocks) is done, and its timers have expired. engine/ending.ts decides when each trial actually ends.
 *
 * A model that spreads a rumor ends when it has covered the nodes. An `endless` model, such as a failure detector, runs
 * to its round limit, and declares in `length` how many rounds it usually needs.
 *
 * A model's `timing` has two functions that return rounds: `settles`, how long its timers need to react to an event,
 * and `work.lasts`, when its last work item starts. They also give the deadlines of liveness properties (`lawRounds`).
 */
import { checkTime } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { sum } from "../../shared/statistics/sum.js";
import type { Protocol, RoundsOf, Stream, TimedRun } from "../../protocols/protocol.js";
import { lastSpan } from "../network/batches.js";
import { roundLength } from "../network/duration.js";
import type { Duration, Network, Outage } from "../network/network.js";
import { CLOCK, STOP } from "../settings/table.js";
import { ranParameters } from "./clock.js";
import { TICKS_MAX, type Scenario, type StopRule } from "./scenario.js";
import type { PlainSettings } from "./schema.js";
import { isFixed, sizeOf } from "../network/id-sets.js";

/** The parts of a scenario that are resolved before its length. */
type Planned = Pick<Scenario, "protocol" | "parameters" | "nodes" | "network" | "clock">;

/** A trial without events is extended up to this time, so that a failure detector's rare false alarms show. */
const FALSE_ALARM_SEARCH_MS_MAX = 3_600_000;
/** A trial whose result is still changing may run up to this many times its usual length. */
const OVERRUN_FACTOR_MAX = 10;
/** The shortest default deadline for a liveness property. */
const DEADLINE_ROUNDS_MIN = 60;
/** The length of one measurement step on an event clock. An event's effect is counted only at the end of its step. */
const STEP_ROUNDS = 0.1;
/** A random graph of a lower mean degree is close to a tree. */
const EXPANDER_DEGREE_MIN = 3;
const STRUCTURED_TOPOLOGIES = ["ring", "small-world", "grid", "file"];

/** Times in rounds. For an outage that repeats, the first occurrence counts. */
interface Events {
  readonly lastStart: number;
  /** The last start or end. */
  readonly last: number;
  /** Whether any outage or partition ends. */
  readonly hasReturns: boolean;
  /** Whether outages that never end may hit more than one node. */
  readonly hasManyDown: boolean;
}

function inRounds(time: Duration, { tickMs, periodTicks }: Planned["clock"]): number {
  return "rounds" in time ? time.rounds : time.ms / (tickMs * periodTicks);
}

function eventsOf({ network, clock }: Planned): Events | undefined {
  const { outages = [], partitions = [] } = network.environment ?? {};
  // A rolling restart takes its nodes down in batches. `lastSpan` gives the start and end of the last batch.
  const events = [...outages, ...partitions].map(lastSpan);
  if (events.length === 0) return undefined;
  const permanentOutages = outages.filter(({ until }) => until === null);
  return {
    lastStart: Math.max(...events.map(({ from }) => inRounds(from, clock))),
    last: Math.max(...events.map(({ from, until }) => inRounds(until ?? from, clock))),
    hasReturns: events.some(({ until }) => until !== null),
    hasManyDown: sum(permanentOutages, ({ nodes }) => mostHit(nodes)) > 1,
  };
}

/** The most nodes that an outage can hit. */
function mostHit(target: Outage["nodes"]): number {
  if (isFixed(target)) return sizeOf(target);
  if (target.kind === "role" && target.count !== undefined) return target.count;
  return Infinity;
}

/**
 * The facts about a run that a model's `timing` functions receive. They convert the model's times to rounds with
 * `periodMs`, which is 1 on a round clock. If the user changes the period of an event clock, there are two cases:
 * - By default all of the model's times scale with it, so the model's own parameters and period give the right rounds.
 * - A model with `timesInMs` keeps its times. It gets the clock's period, also in the parameter that sets its period.
 */
function timedRun(planned: Planned, events: Events | undefined): TimedRun {
  const { protocol, nodes, clock } = planned;
  const isInMs = protocol.timesInMs === true;
  const parameters = isInMs ? ranParameters(planned) : planned.parameters;
  const modelPeriodMs = isInMs ? undefined : protocol.periodMs?.(parameters);
  const periodMs = clock.kind === "round" ? 1 : (modelPeriodMs ?? clock.tickMs * clock.periodTicks);
  const { hasReturns = false, hasManyDown = false } = events ?? {};
  return { nodes, parameters, periodMs, hasReturns, hasManyDown };
}

/**
 * Raises the parameter that counts the model's work items, such as writes or blocks, if an event would otherwise come
 * too late to show its effect.
 * @param chosen parameters that the user chose; they are not changed
 */
export function withEnoughWork(planned: Planned, chosen: object): Planned["parameters"] {
  const { protocol, parameters } = planned;
  const { work, settles: settlingRoundsOf } = protocol.timing ?? {};
  const events = eventsOf(planned);
  if (events === undefined || work === undefined || settlingRoundsOf === undefined)
    return parameters;
  const { count: countName, lasts: lastWorkRoundOf, afterFault } = work;
  const run = timedRun(planned, events);
  const neededWorkRound = afterFault ? events.last + afterFault(run) : events.lastStart;
  if (countName in chosen || neededWorkRound <= lastWorkRoundOf(run)) return parameters;
  // Raising the count by one shows how many rounds each item adds.
  const itemCount = parameters[countName]!;
  const oneMore = { ...run.parameters, [countName]: itemCount + 1 };
  const roundsPerItem = lastWorkRoundOf({ ...run, parameters: oneMore }) - lastWorkRoundOf(run);
  // The work must go on until the model's timers have reacted to the last event.
  const workEnd = afterFault ? neededWorkRound : events.last + settlingRoundsOf(run);
  const roundsWithoutWork = workEnd - lastWorkRoundOf(run);
  const extraItems = Math.ceil(roundsWithoutWork / roundsPerItem);
  const countMax = protocol.parameters[countName]!.max;
  return { ...parameters, [countName]: Math.min(countMax, itemCount + extraItems) };
}

/** The times, in rounds, that decide how long a trial must be. */
interface Timeline {
  readonly events: Events | undefined;
  /** When the model starts its last piece of work, such as a write or a block. */
  readonly lastWork: number;
  /** How long the model's timers need to react to an event; 0 without events. */
  readonly settling: number;
  /** How long the trial must continue after the last event. */
  readonly afterEvent: number;
}

function timelineOf(planned: Planned): Timeline {
  const { protocol, parameters } = planned;
  const { work } = protocol.timing ?? {};
  const events = eventsOf(planned);
  const run = timedRun(planned, events);
  const settling = events === undefined ? 0 : settlingRounds(planned);
  return {
    events,
    lastWork: work?.lasts(run) ?? 0,
    settling,
    afterEvent: Math.max(protocol.length?.(parameters) ?? 0, settling),
  };
}

/** The rounds by which the model has reacted to all events and work. */
export const neededRoundsOf = (planned: Planned, timeline = timelineOf(planned)): number =>
  clampRounds(planned, timelineEnd(timeline));

/**
 * Decides when trials may and must end. The rule has four lengths:
 * - `minRounds`: no trial ends earlier, so that none misses an event.
 * - `neededRounds`: by then the model has reacted to all events and work.
 * - `maxRounds`: the round limit. The user's is final. The default covers `neededRounds`, and may be longer in a trial
 *   without events, to look for a failure detector's false alarms.
 * - `goesOn`: how far a trial may overrun a default limit while its result is still changing.
 * @throws InputError if the limits contradict each other, or the model refuses the run
 */
export function stopRuleOf(
  planned: Planned,
  given: PlainSettings["stop"] = {},
  hasGoals = false,
): StopRule {
  // `coverage` is the share of informed nodes at which a trial ends.
  const { coverage = STOP.coverage.default, minRounds: userMinRounds = 0 } = given;
  const hasDefaultLimit = given.maxRounds === undefined;
  const timeline = timelineOf(planned);

  const neededRounds = neededRoundsOf(planned, timeline);
  const falseAlarmRounds = timeline.events === undefined ? falseAlarmSearchRounds(planned) : 0;
  const defaultLimit = Math.max(
    userMinRounds,
    defaultRoundLimit(planned.protocol, neededRounds, falseAlarmRounds),
  );
  const maxRounds = given.maxRounds ?? clampRounds(planned, defaultLimit);
  checkLimits(planned, userMinRounds, maxRounds);

  const overrun = hasDefaultLimit ? allowedOverrun(planned, maxRounds, timeline) : undefined;
  const mayLevelOff = !hasGoals && coverage === 1 && userMinRounds === 0;
  const isExtendedForFalseAlarms = hasDefaultLimit && falseAlarmRounds > neededRounds;
  const minRounds = Math.max(
    userMinRounds,
    earliestEnd(planned, timeline, { coverage, maxRounds }),
  );
  return {
    coverage,
    maxRounds,
    ...(overrun && { goesOn: { ...overrun, ...(mayLevelOff && steadyChurn(planned)) } }),
    neededRounds,
    ...(isExtendedForFalseAlarms && { isExtended: true }),
    ...(minRounds > 0 && { minRounds }),
  };
}

/** The round by which the model has reacted to both the last event and its last work. */
function timelineEnd({ events, lastWork, settling, afterEvent }: Timeline): number {
  const lastEvent = events?.last ?? 0;
  return Math.max(lastEvent + afterEvent, lastWork + settling);
}

/** Rounds up, and clamps to the lengths that a trial can have on this clock. */
function clampRounds({ clock }: Planned, rounds: number): number {
  const clockLimit = Math.floor((TICKS_MAX - 1) / clock.periodTicks);
  return Math.min(STOP.maxRounds.range.max, clockLimit, Math.max(1, Math.ceil(rounds)));
}

function checkLimits(planned: Planned, minRounds: number, maxRounds: number): void {
  const { protocol, nodes, parameters } = planned;
  if (minRounds > maxRounds) {
    throw new InputError(
      `stop.minRounds must be at most the round limit (${maxRounds}), got ${minRounds}`,
    );
  }
  const refusal = protocol.refuses?.({ nodes, parameters, rounds: maxRounds });
  if (refusal !== undefined) throw new InputError(`${protocol.id}: ${refusal}`);
}

/** The first round in which a trial may end without missing an event that affects its result. */
function earliestEnd(
  planned: Planned,
  { events, lastWork, settling }: Timeline,
  { coverage, maxRounds }: Pick<StopRule, "coverage" | "maxRounds">,
): number {
  if (events === undefined) return 0;
  const { timing, measures } = planned.protocol;
  const justAfterEvents = events.last + STEP_ROUNDS;
  // A model sets `waits` if its nodes still watch each other once all work is done.
  const monitorsAfterWork = timing?.waits;
  if (monitorsAfterWork) {
    // If work starts after the last event began, the trial waits for that work anyway, and needs no settling time.
    const hasPendingWork = events.lastStart < lastWork;
    return hasPendingWork ? justAfterEvents : clampRounds(planned, events.last + settling);
  }
  // A model with `endsWhenAnswered` keeps the trial running by itself until its result is complete.
  if (measures?.endsWhenAnswered === true) return justAfterEvents;
  const needsFullCoverage = coverage >= 1;
  return needsFullCoverage ? afterLastErasure(planned, maxRounds) : 0;
}

/**
 * The round just after the last state-erasing outage begins, within the limit. Its nodes must learn
 * the rumor again, so full coverage before then must not end the trial. Once they are down, the
 * engine waits for them like for any node that will return.
 */
function afterLastErasure({ protocol, network, clock }: Planned, maxRounds: number): number {
  if (protocol.endless === true) return 0;
  const starts = (network.environment?.outages ?? [])
    .filter(({ stateLost, until }) => stateLost && until !== null)
    .map((outage) => inRounds(lastSpan(outage).from, clock) + STEP_ROUNDS);
  return Math.max(0, ...starts.filter((rounds) => rounds <= maxRounds));
}

/**
 * The times for liveness properties ("laws"), in rounds. `within` is their deadline after the last fault, and `from`
 * is when the model's last work starts.
 */
export function lawRounds(planned: Planned): { within: number; from: number } {
  // The deadline must stay the same when `hearsay hunt` removes faults from a failing case. So it ignores the actual
  // faults, and assumes the worst.
  const run = { ...timedRun(planned, undefined), hasReturns: true, hasManyDown: true };
  return {
    within: deadlineRounds(planned, run),
    from: planned.protocol.timing?.work?.lasts(run) ?? 0,
  };
}

/** The model's stream of writes, if it has one. Its rounds count from the end of the model's start-up time. */
export function streamOf(planned: Planned, roundsOf: RoundsOf): Stream | undefined {
  return planned.protocol.timing?.stream?.(timedRun(planned, undefined), roundsOf);
}

/** How long the model's timers need to react to an event. */
export function settlingRounds(planned: Planned): number {
  return planned.protocol.timing?.settles?.(timedRun(planned, eventsOf(planned))) ?? 0;
}

/** The deadline that the protocol declares, or else the longest time that it is known to need. */
function deadlineRounds(planned: Planned, run: TimedRun): number {
  const { protocol, parameters } = planned;
  const { within: declared, timing, length, model } = protocol;
  const hasEndCondition = model?.until !== undefined;
  const modelLength = length?.(parameters) ?? (hasEndCondition ? STOP.maxRounds.default : 0);
  const defaultDeadline = Math.max(DEADLINE_ROUNDS_MIN, modelLength, timing?.settles?.(run) ?? 0);
  const deadline = typeof declared === "function" ? declared(run) : (declared ?? defaultDeadline);
  if (typeof deadline === "number") return deadline;
  // The deadline is text, such as "30 s".
  const deadlineMs = checkTime(`within of ${protocol.id}`, deadline);
  return deadlineMs / roundMsOf(planned);
}

/** On a round clock a round has no length in ms, so it counts as the period that the model has on an event clock. */
export function roundMsOf({ clock, protocol, parameters }: Planned): number {
  if (clock.kind === "event") return roundLength(clock);
  return protocol.periodMs?.(parameters) ?? CLOCK.periodMs.default;
}

/**
 * How far a trial may run past the default limit while its result is still changing. It then ends after
 * `patienceRounds` without progress, and at `mostRounds` in any case.
 * @returns undefined if the trial must end at the limit
 */
function allowedOverrun(
  planned: Planned,
  maxRounds: number,
  { afterEvent }: Timeline,
): StopRule["goesOn"] {
  const { protocol, nodes, parameters, network } = planned;
  const { churn, outages = [] } = network.environment ?? {};
  const isEndless = protocol.endless === true;
  // With recurring faults the result never settles, so running longer does not help.
  const hasRecurringFaults = churn !== undefined || outages.some(({ every }) => every !== null);
  const reportsUnfinishedResult = protocol.measures?.open !== undefined;
  if (isEndless && (hasRecurringFaults || !reportsUnfinishedResult)) return undefined;
  // Both limits scale with the usual length of a trial: for an endless model, its time after an event, if it has one.
  // Without progress, an endless model gets one more such length, and a model that spreads a rumor half of one.
  const usualRounds = isEndless && afterEvent > 0 ? afterEvent : STOP.maxRounds.default;
  const mostRounds = clampRounds(planned, maxRounds + (OVERRUN_FACTOR_MAX - 1) * usualRounds);
  if (protocol.refuses?.({ nodes, parameters, rounds: mostRounds }) !== undefined) return undefined;
  return { patienceRounds: isEndless ? usualRounds : usualRounds / 2, mostRounds };
}

/** The rate of returns, if churn keeps some nodes lagging for the whole trial; see engine/steady-state.ts. */
function steadyChurn({
  network,
  clock,
  nodes,
}: Planned): { returnsPerRound: number; mayStall: boolean } | undefined {
  const { churn, outages = [] } = network.environment ?? {};
  // A trace, or a fault that repeats, may change the coverage at any time.
  if (churn?.kind !== "sessions" || churn.down === null) return undefined;
  if (outages.some(({ every }) => every !== null)) return undefined;
  const downRounds = inRounds(churn.down, clock);
  // Nodes that keep their state through short sleeps all learn in the end, however slowly.
  if (!churn.stateLost && downRounds < STOP.maxRounds.default) return undefined;
  const returnsPerRound = nodes / (inRounds(churn.up, clock) + downRounds);
  return { returnsPerRound, mayStall: mayHaveBottleneck(network) };
}

/** false if peers are chosen uniformly, among all nodes or in a fixed random graph that has no narrow cut. */
function mayHaveBottleneck({ topology, selection, description }: Network): boolean {
  if (selection !== undefined) return true;
  if (topology.kind === "complete") return false;
  // Churn can wear an overlay down for hundreds of rounds.
  if (topology.views !== undefined) return true;
  const isSparse = topology.csr.targets.length < EXPANDER_DEGREE_MIN * topology.nodes;
  return isSparse || STRUCTURED_TOPOLOGIES.includes(String(description["topology"]));
}

/** The same rule with a fixed round limit, which trials may not overrun. */
export function withLength({ goesOn: _, ...stop }: StopRule, maxRounds: number): StopRule {
  return { ...stop, maxRounds };
}

/** A trial that hits its round limit before this round counts as cut short. */
export function fullRounds({ protocol, stop }: Pick<Scenario, "protocol" | "stop">): number {
  return Math.max(stop.neededRounds ?? 0, protocol.endless === true ? 0 : STOP.maxRounds.default);
}

/** The default round limit. A model with a `length` runs until the limit. Others end earlier, so it can be generous. */
function defaultRoundLimit({ length }: Protocol, needed: number, falseAlarmRounds: number): number {
  return length === undefined
    ? Math.max(STOP.maxRounds.default, 2 * needed)
    : Math.max(needed, falseAlarmRounds);
}

/** How long a trial without faults runs to look for false alarms. */
function falseAlarmSearchRounds({ protocol, nodes, network, clock }: Planned): number {
  if (network.environment?.churn !== undefined) return 0;
  const roundsMax = FALSE_ALARM_SEARCH_MS_MAX / (clock.tickMs * clock.periodTicks);
  // The model asks for a total of fault-free rounds over all nodes, so a larger cluster needs fewer rounds.
  const wantedNodeRounds = protocol.timing?.calmNodeRounds ?? 0;
  return Math.min(roundsMax, wantedNodeRounds / nodes);
}

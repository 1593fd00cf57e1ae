/** The measures of service discovery under churn. steps/measure.ts fills their cells. */
import { sum } from "../../shared/statistics/sum.js";
import type { Measures, Series } from "../protocol.js";
import { Counters } from "../shared/counters.js";
import { DOWN, KNOWN, NOTICED, meanOverOutages, type CrashMeasures } from "../shared/detector.js";
import { countFlags, packFlags } from "../shared/flags.js";
import {
  lastOf,
  meanOf,
  measure,
  mostOf,
  numbered,
  parameterIn,
  ratio,
} from "../shared/measure.js";
import { parameters, TRACKED_NODES_MAX } from "./parameters.js";

/** The number of endpoint changes whose spread is timed individually. A series of flags holds a word of 32. */
export const TIMED = 64;
export const TIMED_WORDS = [0, 1];

/** Counters ("cells") that the steps fill for each sample, summed over the nodes that are up. */
const STATE_COUNTERS = [
  "current", // nodes that have applied all changes
  "live", // nodes that are up
  "stale", // changes that the nodes have not applied
  "deadRequests", // endpoints that they still use, but that are gone
  "listsWaiting", // nodes that wait for their hub
] as const;
const TALLIES = ["hubBytes", "hubMessages", "listsServed"] as const;
/**
 * A HAPPENED cell is positive once its event has happened. An UNKNOWN cell counts the nodes that have not applied it.
 * Each list has TIMED cells for endpoint changes, and then one for the crash of each tracked node.
 */
const HAPPENED = numbered("happened", TIMED + TRACKED_NODES_MAX);
const UNKNOWN = numbered("unknown", TIMED + TRACKED_NODES_MAX);
/** For each timed change: the steps, with their fraction, after which the latest proxy applied it. */
const DELAYS = numbered("delay", TIMED);
const FIRST_CRASH_CELL = TIMED;
const UNDIGESTED = [
  "subjectsDown", // tracked nodes that are gone, including servers
  "hubsAway", // servers that are down or paused
  "hubsCut", // servers that are cut off from server 0
] as const;
const counters = new Counters({
  names: [...STATE_COUNTERS, ...TALLIES, ...HAPPENED, ...UNKNOWN, ...DELAYS, ...UNDIGESTED],
  maxima: DELAYS,
});
/** Series that flag the timed changes, with one series for each word. */
const FLAGS = ["happenedFlags", "knownTo99Flags", "knownByAllFlags"];

const named: Measures["named"] = {
  knownByAll: measure("time", "from a change until all nodes have applied it", "lower", {
    label: "time until all apply a change",
    says: "all nodes apply a change after #",
    never: "not all nodes apply every change",
    population: "changes",
    from: "knownByAllSteps",
  }),
  knownTo99: measure("time", "from a change until 99 % of the nodes have applied it", "lower", {
    never: "fewer than 99 % of the nodes apply every change",
    population: "changes",
    from: "knownTo99Steps",
  }),
  crashKnownByAll: {
    label: "time until all drop a crashed node",
    says: "all nodes drop the endpoints of a crashed node after #",
    never: "not all nodes drop the endpoints of a crashed node",
    unit: "time",
    better: "lower",
    meaning: "from a crash until no node uses the endpoints of that node",
    from: "crashKnownByAllSteps",
    needs: "crash",
  },
  deadRequestShare: measure("share", "requests to endpoints that are gone, mean", "lower", {
    label: "share of requests to dead endpoints",
    says: "# of the requests go to endpoints that are gone",
  }),
  deadRequestShareMax: measure(
    "share",
    "requests to endpoints that are gone, maximum per step",
    "lower",
  ),
  staleChangesMax: measure("number", "unapplied changes per node, maximum", "lower"),
  hubBytes: measure("bytes", "sent by the servers", "lower", { total: true }),
  hubBytesStepMax: measure("bytes", "sent by the servers per step, maximum", "lower"),
  hubMessages: measure("number", "messages that the servers send", "lower", { total: true }),
  listsServed: measure("number", "full lists that the servers send"),
  listsWaitingMax: measure("number", "peak number of nodes waiting for a full list", "lower"),
  knownByAllMax: measure("time", "until all nodes have applied the slowest change", "lower", {
    label: "longest time until all apply a change",
    says: "all nodes apply the slowest change after #",
    never: "not all nodes apply every change",
    population: "changes",
    from: "knownByAllStepsMax",
  }),
};

/** Limits on the share of the nodes that may be unaware of an event. */
const NONE_UNAWARE = 0;
const ONE_PERCENT_UNAWARE = 0.01;
const ANY_SHARE_UNAWARE = 1;

/**
 * Combines the steps from each change until the series `name` first flags it, or is null if it never flags one of them.
 * A change stays complete, even if a node later restarts and lists all endpoints again.
 */
function stepsUntil(name: string, series: Series, combine = meanOf): number | null {
  const delays: number[] = [];
  for (const [change, delay] of DELAYS.entries()) {
    const firstStepIn = (flags: string): number =>
      series[`${flags}${change >>> 5}`]?.findIndex((each) => (each >>> (change & 31)) & 1) ?? -1;
    const start = firstStepIn("happenedFlags");
    const end = firstStepIn(name);
    if (start < 0) continue;
    if (end < 0) return null;
    // An update is often faster than a step. Its exact time holds unless a crash of the last unaware node ended the wait.
    const exact = series[delay]?.[end] ?? NaN;
    delays.push(Math.abs(exact - (end - start)) < 1 ? exact : end - start);
  }
  return delays.length === 0 ? null : combine(delays);
}

function byWord(name: string, words: readonly number[]): Record<string, number> {
  return Object.fromEntries(TIMED_WORDS.map((word) => [`${name}${word}`, words[word] ?? 0]));
}

/** `derive` computes one sample from the cells, and `summary` the trial's measures from the series of all samples. */
export const measures: CrashMeasures = {
  named,
  cells: counters.cells,
  undigested: UNDIGESTED.length,
  kept: DELAYS,
  unrecorded: [...FLAGS.flatMap((name) => numbered(name, TIMED_WORDS.length)), ...DELAYS],
  sinceFault: {
    subject: "requests to dead endpoints are",
    summary: ({ deadRequestShare = [] }, step) => ({
      deadRequestShare: meanOf(deadRequestShare.slice(step + 1)),
    }),
  },
  derive(cells, _, settings) {
    const at = counters.read(cells);
    const live = at("live");
    const happened = counters.slice(cells, HAPPENED);
    const unknown = counters.slice(cells, UNKNOWN);
    /** Flags the changes or crashes that have happened, and that at most `unawareShare` of the nodes do not know. */
    const flagEvents = (firstCell: number, unawareShare: number): number =>
      packFlags(
        32,
        (slot) =>
          happened[firstCell + slot]! > 0 && unknown[firstCell + slot]! <= unawareShare * live,
      );
    const flagChanges = (unawareShare: number): number[] =>
      TIMED_WORDS.map((word) => flagEvents(32 * word, unawareShare));
    const happenedFlags = flagChanges(ANY_SHARE_UNAWARE);
    const knownTo99 = flagChanges(ONE_PERCENT_UNAWARE);
    const knownByAll = flagChanges(NONE_UNAWARE);
    const endpoints = settings.nodes * parameterIn(settings, parameters, "endpointsPerNode");
    return {
      hubBytes: at("hubBytes"),
      hubMessages: at("hubMessages"),
      listsServed: at("listsServed"),
      listsWaiting: at("listsWaiting"),
      changesHappened: sum(happenedFlags, countFlags),
      changesKnownTo99: sum(knownTo99, countFlags),
      changesKnownByAll: sum(knownByAll, countFlags),
      ...byWord("happenedFlags", happenedFlags),
      // While all nodes are down, none is unaware of a change, but that does not complete it.
      ...byWord("knownTo99Flags", live > 0 ? knownTo99 : []),
      ...byWord("knownByAllFlags", live > 0 ? knownByAll : []),
      crashes: countFlags(flagEvents(FIRST_CRASH_CELL, ANY_SHARE_UNAWARE)),
      crashesKnownByAll: countFlags(flagEvents(FIRST_CRASH_CELL, NONE_UNAWARE)),
      subjectsDown: at("subjectsDown"),
      hubsAway: at("hubsAway"),
      hubsCut: at("hubsCut"),
      staleChanges: ratio(at("stale"), live),
      deadRequestShare: ratio(at("deadRequests"), live) / endpoints,
    };
  },
  // A crash is timed until the last node knows of it, so no node counts as aware before that.
  outageOf(cells, tracked) {
    const at = counters.read(cells);
    const slot = FIRST_CRASH_CELL + tracked;
    if (tracked >= TRACKED_NODES_MAX || at(HAPPENED[slot]!) === 0)
      return { state: 0, awareShare: 0 };
    return { state: at(UNKNOWN[slot]!) === 0 ? DOWN | NOTICED | KNOWN : DOWN, awareShare: 0 };
  },
  // The number of events that not all nodes know yet. A trial goes on while it falls.
  open: ({ changesHappened = 0, changesKnownByAll = 0, crashes = 0, crashesKnownByAll = 0 }) =>
    changesHappened - changesKnownByAll + crashes - crashesKnownByAll,
  summary(series) {
    const increasesPerStep = (name: string): readonly number[] =>
      (series[name] ?? []).map((value, index, all) => value - (all[index - 1] ?? 0));
    const { deadRequestShare = [] } = series;
    const last = (name: string): number => lastOf(series[name]);

    return {
      knownTo99Steps: stepsUntil("knownTo99Flags", series),
      knownByAllSteps: stepsUntil("knownByAllFlags", series),
      crashKnownByAllSteps: meanOverOutages(series.knownDelays),
      staleChangesMax: mostOf(series.staleChanges),
      deadRequestShare: meanOf(deadRequestShare),
      deadRequestShareMax: mostOf(deadRequestShare),
      hubBytes: last("hubBytes"),
      hubBytesStepMax: mostOf(increasesPerStep("hubBytes")),
      hubMessages: last("hubMessages"),
      listsServed: last("listsServed"),
      listsWaitingMax: mostOf(series.listsWaiting),
      knownByAllStepsMax: stepsUntil("knownByAllFlags", series, mostOf),
    };
  },
};

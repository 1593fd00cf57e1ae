/**
 * Declares the parameters, measures and limits of the Redis Cluster bus; the behaviour is in steps.ts. Nodes ping each
 * other from a periodic task, the "cron". A node flags a silent peer as PFAIL (suspected), and a majority of masters
 * turns that into FAIL. A replica of a failed master is then elected in its place. "Shard" has Redis's meaning here: a
 * master with its replicas.
 *
 * Each node has a table of the cluster, whose entry about one node is a "column". A full table has a column for every
 * node. A large cluster uses a reduced table, with columns for only a sample of the nodes.
 */
import { cause, retryMs } from "./cause.js";
import { roles } from "./roles.js";
import { defineProtocol } from "../define.js";
import { sizeOf } from "../model-layout.js";
import { TRAFFIC, type Limitation, type LimitedRun, type Limitations } from "../limitations.js";
import type { Measures, Parameters, ProtocolSettings, Series, TrafficBounds } from "../protocol.js";
import {
  CALM_NODE_ROUNDS,
  detectorLength,
  detectorMeasures,
  observerCount,
  subjects,
} from "../shared/detector.js";
import { choice, onOff, real, whole } from "../shared/parameters.js";
import { areaOf, stepsBetween } from "../shared/leads.js";
import { Counters, type Read } from "../shared/counters.js";
import { lastOf, measure, mostOf, parametersByName } from "../shared/measure.js";
import { DETECTOR_ANSWERS } from "../shared/answers.js";
import { BURST_TOTAL, columnsOf, fields, model, TALLIES, type ParameterName } from "./state.js";
import { systems } from "./systems.js";
import { ALARM_IS_RAISED, LIVE_ARE_UP } from "../shared/laws.js";
import { slowTurns } from "../shared/slow-turns.js";

/** 4096 tables of 4096 columns take 250 MB. */
const COLUMNS_MAX = 4096;
/** Redis is designed for clusters of about this many nodes. */
const DESIGN_NODES = 1000;
/** How often a master pings its replicas: Redis's repl-ping-replica-period. */
const REPLICA_PING_MS = 10_000;
/** Even a small data set takes about this long to copy, because the master first waits repl-diskless-sync-delay (5 s). */
const COPY_MS = 10_000;
/** With 8 nodes for each column there are a tenth too many pings, and with 32 about 40 %. */
const PEERS_PER_COLUMN_MAX = 8;
/** The length of one period of the simulation's clock. */
const PERIOD_MS = 1000;
const CRON_RUNS_PER_SECOND = 10;
/** A trial is long enough for this many election retries. */
const RETRIES = 2;
/** cluster_legacy.h: the header of every message. */
const HEADER_BYTES = 2256;
/** A margin that is added to each estimate of the traffic. */
const SPARE_MESSAGES = 4096;

/**
 * Estimates the peak number of messages, which sets the initial size of the engine's message pool. Pings come in waves,
 * far above the engine's own estimate.
 */
function traffic(settings: ProtocolSettings<ParameterName>): TrafficBounds {
  const { nodes, parameters, periodTicks, delayTicksMax } = settings;
  // In one cron run, a node sends at most `burst` pings, and each gets a pong.
  const burst = Math.min(nodes, sizeOf(model, "burst", settings));
  const ticksPerCronRun = Math.max(1, periodTicks / CRON_RUNS_PER_SECOND);
  const messagesPerTick = (2 * nodes * burst) / ticksPerCronRun;
  // Leave room for many nodes that send in the same tick. BURST_TOTAL is the whole cluster's budget per cron run.
  const spike = Math.min(nodes ** 2, BURST_TOTAL / 2);

  // With a full table, a node has at most one unanswered ping per peer. But a peer without a column is pinged every
  // half timeout, answered or not, so several pings to it can be in flight during the longest delay.
  const longestDelayMs = (PERIOD_MS * delayTicksMax) / periodTicks;
  const halfTimeoutsPerDelay = (2 * longestDelayMs) / parameters.nodeTimeout;
  const pingsPerPair = columnsOf(settings) === nodes ? 1 : 1 + halfTimeoutsPerDelay;
  const inFlightByPairs = nodes ** 2 * pingsPerPair;
  const inFlightByRate = messagesPerTick * (delayTicksMax + 1);
  return {
    perTick: Math.ceil(messagesPerTick + spike) + SPARE_MESSAGES,
    inFlight: Math.ceil(Math.min(inFlightByRate, inFlightByPairs)) + SPARE_MESSAGES,
  };
}

/**
 * Counters that need no extrapolation. Failure detection is measured on a sample of "tracked" nodes (`subjects`).
 * `suspected` counts the current suspicions of tracked nodes that are down, and `wrongly` of those that are up. TALLIES
 * has running totals: `falsePfails`, `elections`, `promotions`, `adoptions` (a node learned of a new master) and
 * `mentions` (gossip entries received).
 */
const PLAIN_COUNTERS = ["suspected", "wrongly", ...TALLIES] as const;
/** Counters of shards, which the steps call groups. A shard is "followed" if its initial master has a column. */
const GROUP_COUNTERS = [
  "followedGroups",
  "servedGroups", // Followed shards that have a live master.
  "followedFirstsDown", // Followed shards whose initial master is down.
  "firstsDown", // All shards whose initial master is down. It stays 0 with a full table.
  "lostGroups", // Followed shards whose nodes are all down.
] as const;
const counters = new Counters({ names: [...PLAIN_COUNTERS, ...GROUP_COUNTERS, "staleReplicas"] });
/** The digest, a trial's hash, leaves out the last two counters: `lostGroups` and `staleReplicas`. */
const UNDIGESTED_COUNTERS = 2;

/**
 * Extrapolates a count from the followed shards to the whole cluster. The factor is the ratio of all initial masters
 * that are down to the followed ones that are down. With a full table the count is already exact.
 */
function extrapolate(shards: number, counterValue: Read<(typeof GROUP_COUNTERS)[number]>): number {
  const scale = counterValue("firstsDown") / Math.max(1, counterValue("followedFirstsDown"));
  return Math.max(0, shards) * Math.max(1, scale);
}

/** Shards that have no master, but still a live node that could become one. */
function waitingShards(withoutAMaster = 0, lost = 0): number {
  return Math.max(0, withoutAMaster - lost);
}

/** Options shared by the failover times. They say how a report explains a time that has no value. */
const FAILOVER = {
  needs: "crash",
  // The text for a harmless absence, as when only replicas crash.
  otherwise: "no new master is needed",
  // The absence is a failure if this measure reaches 1.
  unless: "shardsWithoutMaster",
} as const;

/** The measures that users see. `from` names a value of `summary` below. In a report's text, # stands for the value. */
const named: Measures["named"] = {
  shardsWithoutMaster: measure("number", "shards that have no master at the end", "lower", {
    label: "shards without a master",
    says: "# shards are left without a master",
    one: "# shard is left without a master",
    none: "with a master for every shard",
  }),
  shardsWithoutMasterMax: measure("number", "peak number of shards without a master", "lower"),
  shardsLost: measure("number", "shards whose nodes are all down at the end", "lower"),
  staleReplicas: measure(
    "number",
    "replicas whose data is too old for an election at the end",
    "lower",
  ),
  promotedFirst: measure("time", "from a crash until a replica is the new master", "lower", {
    label: "time to elect a new master",
    says: "a new master is elected after #",
    never: "no replica becomes a master",
    from: "promotedFirstSteps",
    ...FAILOVER,
  }),
  promotedAll: measure(
    "time",
    "from the first crash until the last new master is elected",
    "lower",
    {
      from: "promotedAllSteps",
      unfinished: ["shardsLost"],
      ...FAILOVER,
    },
  ),
  adoptedAll: measure(
    "time",
    "from the first crash until all nodes know the new masters",
    "lower",
    {
      from: "adoptedAllSteps",
      unfinished: ["shardsLost"],
      ...FAILOVER,
    },
  ),
  pfailFirst: measure("time", "from a crash until a node suspects it (PFAIL)", "lower", {
    from: "pfailFirstSteps",
    needs: "crash",
  }),
  pfailMean: {
    unit: "time",
    better: "lower",
    meaning: "from a crash until a node suspects it, mean over the nodes",
    from: "pfailMeanSteps",
    needs: "crash",
  },
  falsePfails: measure("number", "suspicions of live nodes", "lower", { total: true }),
  elections: measure("number", "elections started by replicas"),
  promotions: {
    ...measure("number", "replicas that became masters"),
    label: "replicas that became masters",
    says: "# replicas become masters",
    one: "# replica becomes a master",
  },
  mentionsPerPairPeriod: measure("number", "gossip entries received per node pair per second"),
};

/** The measures of every failure detector, extended by the counters above. `cells` holds the counters' values. */
const detector = detectorMeasures({
  named,
  cells: counters.cells,
  derive(cells) {
    const counterValue = counters.read(cells);
    return {
      ...Object.fromEntries(PLAIN_COUNTERS.map((name) => [name, counterValue(name)])),
      shardsWithoutMaster: extrapolate(
        counterValue("followedGroups") - counterValue("servedGroups"),
        counterValue,
      ),
      shardsLost: extrapolate(counterValue("lostGroups"), counterValue),
      staleReplicas: counterValue("staleReplicas"),
    };
  },
});

/** Suspicions and promotions are counted over all tracked nodes together, so their outages cannot be told apart. */
function mixedOutages({ measured, series }: LimitedRun): Limitation | undefined {
  const { subjectsDown: down = [], shardsWithoutMaster: unserved = [] } = series;
  const { suspectedShare = [], promotions = [], adoptions = [] } = series;
  const firstPromotion = promotions.findIndex((count) => count > 0);
  const firstSuspicion = suspectedShare.findIndex((share) => share > 0);
  const masterLoss = onsetBefore(unserved, firstPromotion);
  const risesIn = (counts: readonly number[], from: number, to: number): boolean =>
    from >= 0 && counts.some((count, at) => at > from && at <= to && count > counts[at - 1]!);
  const losesAnotherMaster = (until: number): boolean =>
    risesIn(unserved, masterLoss, until) && risesIn(down, masterLoss, until);
  const sinceCalm = down.slice(down.lastIndexOf(0) + 1);
  const isMixed = {
    pfailFirst: risesIn(down, crashBefore(down, firstSuspicion), firstSuspicion),
    pfailMean: sinceCalm.some((count, step) => count < (sinceCalm[step - 1] ?? 0)),
    promotedFirst: losesAnotherMaster(firstPromotion),
    promotedAll: losesAnotherMaster(promotions.indexOf(lastOf(promotions))),
    adoptedAll: losesAnotherMaster(adoptions.indexOf(lastOf(adoptions))),
  };
  const names = Object.entries(isMixed).flatMap(([name, mixed]) =>
    mixed && typeof measured[name] === "number" ? name : [],
  );
  if (names.length === 0) return undefined;
  const why = "the model cannot tell these outages apart; simulate each crash alone";
  return { measures: names, why };
}

const measures: Measures = {
  ...detector,
  undigested: UNDIGESTED_COUNTERS,
  cause,
  // How much is still unresolved. A trial of the default length goes on while this number falls.
  open: (values, faults) =>
    detector.open!(values, faults) + waitingShards(values.shardsWithoutMaster, values.shardsLost),
  // Computes one sample, in which the counts `suspected` and `mentions` are replaced by averages per pair of nodes.
  derive(cells, initialCells, settings) {
    const liveNodes = observerCount(cells);
    const {
      suspected = 0,
      mentions = 0,
      ...values
    } = detector.derive(cells, initialCells, settings);
    const trackedDown = values.subjectsDown ?? 0;
    const parameters = parametersByName(
      settings,
      redisCluster.parameters,
    ) as Parameters<ParameterName>;
    const columns = columnsOf({ nodes: settings.nodes, parameters });
    return {
      ...values,
      suspectedShare: trackedDown === 0 ? 0 : suspected / (trackedDown * liveNodes),
      mentionsPerPair: mentions / (settings.nodes * columns),
    };
  },
  summary: (series) => ({ ...detector.summary(series), ...summary(series) }),
};

/** The last step up to `step` in which a count rose from 0, or -1. */
function onsetBefore(counts: readonly number[], step: number): number {
  return counts.findLastIndex((count, at) => at <= step && count > 0 && !counts[at - 1]);
}

/** The last step up to `step` in which a tracked node went down while all were up; without one, the first outage. */
function crashBefore(down: readonly number[], step: number): number {
  const latest = onsetBefore(down, step);
  return latest >= 0 ? latest : down.findIndex((count) => count > 0);
}

/**
 * Reduces the samples of a trial to its results. A "step" is the time between two samples. Times are in steps from the
 * outage that led to the first such event. The time of an event that did not happen is null.
 */
function summary(series: Series): Record<string, number | null> {
  const { subjectsDown = [], suspectedShare = [], promotions = [], adoptions = [] } = series;
  const last = (name: string): number => lastOf(series[name]);
  const firstSuspicion = suspectedShare.findIndex((share) => share > 0);
  const firstPromotion = promotions.findIndex((count) => count > 0);
  const suspectedCrash = crashBefore(subjectsDown, firstSuspicion);
  const anyCrash = crashBefore(subjectsDown, firstPromotion);
  // A replica may have been down long before the master crashed.
  const masterLoss = onsetBefore(series.shardsWithoutMaster ?? [], firstPromotion);
  const masterCrash = anyCrash < 0 ? anyCrash : Math.max(anyCrash, masterLoss);
  const stepsUntil = (
    values: readonly number[],
    target: number,
    crashStep = masterCrash,
  ): number | null => {
    const reachedStep = values.findIndex((value) => value >= target);
    if (crashStep < 0 || target === 0 || reachedStep < 0) return null;
    return stepsBetween(crashStep, reachedStep, series);
  };
  const down = last("subjectsDown");
  // The mean time until a down node is suspected is the area under the share of live nodes that do not suspect it yet.
  // This is the sum of those areas over all down nodes.
  const lastCalmStep = subjectsDown.lastIndexOf(0);
  const unsuspectedSteps = areaOf(
    subjectsDown.map((n, step) => (step > lastCalmStep ? n * (1 - suspectedShare[step]!) : 0)),
    series,
  );
  // A step is a tenth of the period of one second, so there is one step for each cron run.
  const periods = (subjectsDown.length - 1) / CRON_RUNS_PER_SECOND;
  // While a shard still waits for a master, the time of the last promotion is unknown.
  const isWaiting = waitingShards(last("shardsWithoutMaster"), last("shardsLost")) > 0;
  return {
    // MIN_VALUE: the first step with any share above 0.
    pfailFirstSteps: stepsUntil(suspectedShare, Number.MIN_VALUE, suspectedCrash),
    pfailMeanSteps: down > 0 && last("suspectedShare") === 1 ? unsuspectedSteps / down : null,
    promotedFirstSteps: stepsUntil(promotions, 1),
    promotedAllSteps: isWaiting ? null : stepsUntil(promotions, last("promotions")),
    adoptedAllSteps: isWaiting ? null : stepsUntil(adoptions, last("adoptions")),
    shardsWithoutMaster: last("shardsWithoutMaster"),
    shardsLost: last("shardsLost"),
    staleReplicas: last("staleReplicas"),
    shardsWithoutMasterMax: mostOf(series.shardsWithoutMaster),
    falsePfails: last("falsePfails"),
    elections: last("elections"),
    promotions: last("promotions"),
    mentionsPerPairPeriod: periods === 0 ? null : last("mentionsPerPair") / periods,
  };
}

/** The main measures of a report on a crash: those of any detector, and after "allKnow" those of the failover. */
function mainCrashMeasures(replicas: number): string[] {
  const failover =
    replicas > 0 ? ["promotedFirst", "shardsWithoutMaster"] : ["shardsWithoutMaster"];
  return DETECTOR_ANSWERS.crash.flatMap((name) =>
    name === "allKnow" ? [name, ...failover] : [name],
  );
}

const PROMOTION_TIMES = ["promotedFirst", "promotedAll", "adoptedAll"];
/** The measures that depend on which replicas can take over. */
const FAILOVERS = [
  ...PROMOTION_TIMES,
  "elections",
  "promotions",
  "shardsWithoutMaster",
  "shardsWithoutMasterMax",
  "staleReplicas",
];

/** Where a real cluster would behave differently. */
const limitations: Limitations<ParameterName | "validityFactor" | "fastElection"> = (run) => {
  const { nodes, parameters, faults, measured, nodesHit } = run;
  const { replicas, validityFactor, nodeTimeout } = parameters;
  const crashes = faults.filter(({ kind }) => kind === "crash");
  const failsDuringCopy = crashes.some(({ endMs }) =>
    faults.some(({ startMs }) => startMs >= endMs && startMs < endMs + COPY_MS),
  );
  const isStale =
    validityFactor > 0 && run.pauseMs > REPLICA_PING_MS + (validityFactor + 1) * nodeTimeout;
  const crashesInTurn = crashes.some(({ startMs }) => startMs !== crashes[0]!.startMs);
  const retried = PROMOTION_TIMES.filter((name) => (measured[name] ?? 0) > retryMs(parameters));
  const columns = columnsOf(run);
  return [
    mixedOutages(run),
    nodes > DESIGN_NODES && {
      measures: [],
      why: `this cluster has ${nodes} nodes, but Redis Cluster is designed for up to about ${DESIGN_NODES}`,
    },
    nodes > PEERS_PER_COLUMN_MAX * columns && {
      measures: [TRAFFIC, "mentionsPerPairPeriod"],
      why: `a node keeps only ${columns} of its peers apart, and so sends too many pings; raise columns and reportMegabytes`,
    },
    nodes > columns &&
      nodesHit > 1 && {
        measures: ["elections", "promotions"],
        why: "only the shards that have a column fail over; raise columns and reportMegabytes",
      },
    run.losesDisk && {
      measures: ["rejoin", ...FAILOVERS],
      why: "a real node that has lost its nodes.conf stays outside the cluster until CLUSTER MEET; here it rejoins in its initial role; use a restart that keeps the disk",
    },
    replicas > 0 &&
      run.hasChurn && {
        measures: FAILOVERS,
        why: "a replica that returns under churn keeps usable data, so the model elects some replicas that a real cluster would not; simulate crashes instead",
      },
    replicas > 0 &&
      run.restartMs > 0 && {
        measures: failsDuringCopy && measured["promotions"]! > 0 ? FAILOVERS : [],
        why: "a real replica must copy its master's data after a restart before it can take over; here the copy takes no time; leave more time between a restart and the next fault",
      },
    // A single paused master is replaced long before its replica's data goes stale.
    replicas > 0 &&
      isStale &&
      (nodesHit > 1 || run.cutMs > 0) && {
        measures: FAILOVERS,
        why: "when a master is paused this long, a real replica's data gets too old for an election; here the replica stays eligible; use a shorter pause",
      },
    replicas > 1 &&
      crashesInTurn &&
      (measured["shardsLost"] ?? 0) > 0 && {
        measures: ["shardsLost", ...FAILOVERS],
        why: "a real master that has lost all its replicas gets one from another shard; here the master is left without a replica; simulate each crash alone",
      },
    parameters.fastElection === 1 &&
      measured["elections"]! > measured["promotions"]! &&
      retried.length > 0 && {
        measures: retried,
        why: "a replica lost its election. In Valkey it can try again sooner than in the model; crash one master at a time",
      },
  ];
};

const redisCluster = defineProtocol({
  title: "Redis Cluster bus",
  summary: "pings carry gossip; a majority of masters turns PFAIL into FAIL, and elects a replica",
  answer: ({ replicas }) => ({
    ...DETECTOR_ANSWERS,
    crash: mainCrashMeasures(replicas),
    // A master that is paused or cut off is replaced too.
    pause: [...DETECTOR_ANSWERS.pause, ...(replicas > 0 ? ["promotions"] : [])],
  }),
  source: "redis/redis, src/cluster_legacy.c and cluster_legacy.h",
  follows: "Redis of October 2024, before 8.0",
  parameters: {
    subjects,
    columns: whole(
      "maximum number of peers that a node tracks; in a larger cluster, the tracked peers stand in for the rest",
      [1024, 1, COLUMNS_MAX],
      "nodes",
    ),
    replicas: whole("replicas per master", [1, 0, 15], "nodes"),
    nodeTimeout: {
      ...whole("silence after which a node is suspected", [15_000, 200, 1_800_000], "ms"),
      tunable: [2000, 5000, 10_000, 15_000, 30_000],
    },
    gossipDivisor: whole(
      "the gossip section of a message has nodes / gossipDivisor entries",
      [10, 1, 1000],
      "",
    ),
    trustPongs: onOff("whether a pong reported by another node counts as a received pong", 1),
    reportValidity: real(
      "how long a failure report stays valid, in node timeouts",
      [2, 1, 100],
      "timeouts",
    ),
    reportMegabytes: real(
      "memory for failure reports; if a cluster needs more, the model lowers `columns` or stores only the number of reports",
      [256, 0, 2048],
      "MiB",
    ),
    placement: choice(
      "with data centres or hosts: whether replicas are placed away from their master or next to it (consecutive ids)",
      ["apart", "together"],
    ),
    randomPhase: onOff(
      "whether the clock is shifted by a random fraction of a second, so that faults occur at a random point in the ping cycle",
      0,
    ),
    failInCron: onOff(
      "whether a master counts the reports as soon as it suspects a node, as in Valkey after 8.0; Redis waits for the next report",
      0,
    ),
    fastElection: onOff(
      "whether the best replica asks for votes at once, and the delays of the others shrink with the timeout, as in Valkey 9.1",
      0,
    ),
    validityFactor: whole(
      "a replica cannot take over if it has been disconnected from its master for this long, or has not reached the master since restarting (cluster-replica-validity-factor); 0 = no limit",
      [10, 0, 1000],
      "timeouts",
    ),
  },
  clocks: ["event"],
  ...slowTurns(8),
  overTcp: true,
  // clusterCron frees a link whose ping has waited for half of the node timeout.
  breakAfterMs: ({ nodeTimeout }) => nodeTimeout / 2,
  endless: true,
  length: detectorLength,
  timing: {
    // The periods that a trial must run after a fault. FAIL takes up to two timeouts. Two more cover the election, or
    // the clearing of FAIL if the master returns. Simultaneous elections can split the votes, and need retries.
    settles: ({ parameters, periodMs, hasManyDown = false }) => {
      const retries = hasManyDown && parameters.replicas > 0 ? RETRIES : 0;
      return (4 * parameters.nodeTimeout + retries * retryMs(parameters)) / periodMs;
    },
    // The length of a trial without faults, in nodes × periods.
    calmNodeRounds: CALM_NODE_ROUNDS / 5,
  },
  systems,
  limitations,
  // A trial goes on after a period without messages.
  rests: () => true,
  // The protocol itself decides which nodes a node pings.
  choosesPeers: false,
  periodMs: () => PERIOD_MS,
  model,
  fields,
  traffic,
  measures,
  wireBytes: () => ({ rumor: HEADER_BYTES, control: HEADER_BYTES }),
  messages: { 1: "ping", 2: "pong", 3: "fail", 4: "update", 5: "request for votes", 6: "vote" },
  roles,
  roleSizes: ({ replicas }, nodes) => {
    const masters = Math.ceil(nodes / (replicas + 1));
    return { masters, replicas: nodes - masters };
  },
  eventually: {
    ...LIVE_ARE_UP,
    // FAIL needs a majority of the masters, but each node marks PFAIL by itself.
    "all live nodes suspect each dead node": ({ nodes, up, view }) =>
      up.length === nodes ||
      up.every((node) =>
        Object.entries(view(node)).every(
          ([other, belief]) => belief !== "alive" || up.includes(Number(other)),
        ),
      ),
  },
  sometimes: ALARM_IS_RAISED,
  // A node's belief about each other node in its table, by id; this is the `view` above. `member` reads its state.
  knows: (state) => {
    const { node, nodes, member } = state;
    const columns = columnsOf(state);
    const beliefAbout = (column: number): string => {
      if (member("fails", column) === 1) return "dead";
      return member("pfails", column) === 1 ? "suspected" : "alive";
    };
    const beliefs = Array.from({ length: columns }, (_, column) => {
      const belief = beliefAbout(column);
      return [columns === nodes ? column : member("columnNodes", column), belief] as const;
    });
    return Object.fromEntries(beliefs.filter(([other]) => other !== node));
  },
});
export default redisCluster;

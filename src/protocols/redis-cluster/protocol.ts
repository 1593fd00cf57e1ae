/** The bus of a Redis Cluster; its steps are in steps.ts. */
import { cause, retryMs } from "./cause.js";
import { roles } from "./roles.js";
import { defineProtocol } from "../define.js";
import { sizeOf } from "../model-layout.js";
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
import { lastOf, measure, mostOf } from "../shared/measure.js";
import { DETECTOR_ANSWERS } from "../shared/answers.js";
import { BURST_TOTAL, columnsOf, fields, model, TALLIES, type ParameterName } from "./state.js";
import { systems } from "./systems.js";
import { ALARM_IS_RAISED, LIVE_ARE_UP } from "../shared/laws.js";

/** The most peers ("columns", see state.ts) in a node's table. 4096 tables of 4096 columns take 250 MB. */
const COLUMNS_MAX = 4096;
/** Redis is designed for clusters of about this many nodes. */
const DESIGN_NODES = 1000;
/** How often a master pings its replicas: Redis's repl-ping-replica-period. */
const PING_MS = 10_000;
const CRON_RUNS_PER_SECOND = 10;
/** A trial is long enough for this many election retries. */
const RETRIES = 2;
/** cluster_legacy.h: the header of every message. */
const HEADER_BYTES = 2256;

/**
 * Initial message pool size. Pings come in waves far above the engine's estimate: a burst per node per cron run, plus
 * pongs.
 */
function traffic(settings: ProtocolSettings<ParameterName>): TrafficBounds {
  const { nodes, parameters, periodTicks, delayTicksMax } = settings;
  const burst = Math.min(nodes, sizeOf(model, "burst", settings));
  const ticksPerCronRun = Math.max(1, periodTicks / CRON_RUNS_PER_SECOND);
  const messagesPerTick = (2 * nodes * burst) / ticksPerCronRun;
  // The longest delay, in half timeouts: 2 * its milliseconds / nodeTimeout, where a period is 1000 ms.
  const halfTimeoutsInFlight = (2000 * delayTicksMax) / periodTicks / parameters.nodeTimeout;
  // A pair of nodes has one open ping. But a node without a column is pinged every half timeout, answered or not.
  const pairsBound = nodes ** 2 * (columnsOf(settings) === nodes ? 1 : 1 + halfTimeoutsInFlight);
  return {
    perTick: Math.ceil(messagesPerTick + Math.min(nodes ** 2, BURST_TOTAL / 2)) + 4096,
    inFlight: Math.ceil(Math.min(messagesPerTick * (delayTicksMax + 1), pairsBound)) + 4096,
  };
}

const PLAIN_COUNTERS = ["suspected", "wrongly", ...TALLIES] as const;
/**
 * Counters that steps/measure.ts fills. A group is a master with its replicas; the measures use Redis's word for it,
 * "shard". Its "first" is its initial master.
 * A group is "followed" if it has a column, "served" if it has a live master, and "lost" if all its nodes are down.
 */
const GROUP_COUNTERS = [
  "followedGroups",
  "servedGroups",
  "followedFirstsDown",
  "firstsDown",
  "lostGroups",
] as const;
const counters = new Counters({ names: [...PLAIN_COUNTERS, ...GROUP_COUNTERS, "staleReplicas"] });

/**
 * Extrapolates a count from the followed groups to the whole cluster. The factor is the ratio of all initial masters
 * that are down to the followed ones that are down. With a full table the count is already exact.
 */
function extrapolate(groups: number, counterValue: Read<(typeof GROUP_COUNTERS)[number]>): number {
  const scale = counterValue("firstsDown") / Math.max(1, counterValue("followedFirstsDown"));
  return Math.max(0, groups) * Math.max(1, scale);
}

/** Shards that have a replica, and no master yet. */
function waitingShards(withoutAMaster = 0, lost = 0): number {
  return Math.max(0, withoutAMaster - lost);
}

/**
 * Options shared by the failover times. If only replicas crash, these times have no value, and the report prints the
 * text `otherwise`. It does so `unless` a shard is left without a master: then the missing value is a failure.
 */
const FAILOVER = {
  needs: "crash",
  otherwise: "no new master is needed",
  unless: "shardsWithoutMaster",
} as const;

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
  promotedAll: measure("time", "from a crash until the last new master is elected", "lower", {
    from: "promotedAllSteps",
    unfinished: ["shardsLost"],
    ...FAILOVER,
  }),
  adoptedAll: measure("time", "from a crash until all nodes know the new masters", "lower", {
    from: "adoptedAllSteps",
    unfinished: ["shardsLost"],
    ...FAILOVER,
  }),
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
  promotions: measure("number", "replicas that became masters"),
  mentionsPerPairPeriod: measure("number", "gossip entries received per node pair per second"),
};

const measures: Measures = (() => {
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
  return {
    ...detector,
    // The digest leaves out the last two counters: `lostGroups` and `staleReplicas`.
    undigested: 2,
    cause,
    open: (values, faults) =>
      detector.open!(values, faults) + waitingShards(values.shardsWithoutMaster, values.shardsLost),
    derive(cells, first, settings) {
      const observers = observerCount(cells);
      const { suspected = 0, mentions = 0, ...values } = detector.derive(cells, first, settings);
      const down = values.subjectsDown ?? 0;
      const names = Object.keys(redisCluster.parameters);
      const parameters = Object.fromEntries(
        names.map((name, i) => [name, settings.parameters[i]!]),
      ) as Parameters<ParameterName>;
      const columns = columnsOf({ nodes: settings.nodes, parameters });
      return {
        ...values,
        suspectedShare: down === 0 ? 0 : suspected / (down * observers),
        mentionsPerPair: mentions / (settings.nodes * columns),
      };
    },
    summary: (series) => ({ ...detector.summary(series), ...summary(series) }),
  };
})();

/** Times are in steps from the first outage of a tracked node. The time of an event that did not happen is null. */
function summary(series: Series): Record<string, number | null> {
  const { subjectsDown = [], suspectedShare = [], promotions = [], adoptions = [] } = series;
  const last = (name: string): number => lastOf(series[name]);
  const crashStep = subjectsDown.findIndex((down) => down > 0);
  const stepsUntil = (values: readonly number[], least: number): number | null => {
    const step = values.findIndex((value) => value >= least);
    return crashStep < 0 || least === 0 || step < 0 ? null : stepsBetween(crashStep, step, series);
  };
  const down = last("subjectsDown");
  // The integral over time of the down nodes, each weighted by the share of observers that do not suspect it yet.
  const unsuspectedSteps = areaOf(
    subjectsDown.map((n, step) => n * (1 - suspectedShare[step]!)),
    series,
  );
  const periods = (subjectsDown.length - 1) / CRON_RUNS_PER_SECOND;
  // While a shard still waits for a master, the time of the last promotion is unknown.
  const isWaiting = waitingShards(last("shardsWithoutMaster"), last("shardsLost")) > 0;
  return {
    // MIN_VALUE: the first step with any share above 0.
    pfailFirstSteps: stepsUntil(suspectedShare, Number.MIN_VALUE),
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

const redisCluster = defineProtocol({
  title: "Redis Cluster bus",
  summary: "pings carry gossip; a majority of masters turns PFAIL into FAIL, and elects a replica",
  answer: ({ replicas }) => ({
    ...DETECTOR_ANSWERS,
    crash: DETECTOR_ANSWERS.crash.flatMap((name) =>
      name === "allKnow"
        ? [name, ...(replicas > 0 ? ["promotedFirst"] : []), "shardsWithoutMaster"]
        : [name],
    ),
  }),
  source: "redis/redis, src/cluster_legacy.c and cluster_legacy.h",
  follows: "Redis of October 2024, before 8.0",
  parameters: {
    subjects,
    columns: whole(
      "maximum nodes in a node's table; in a larger cluster these represent all the others",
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
      "memory for failure reports; a cluster that needs more gets fewer columns, or only counts of reports",
      [256, 0, 2048],
      "MiB",
    ),
    placement: choice(
      "with data centres or hosts: whether replicas are placed away from their master or next to it (consecutive ids)",
      ["apart", "together"],
    ),
    randomPhase: onOff(
      "whether the seed shifts the clock's second boundaries, so that faults hit the ping waves at a random phase",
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
      "a replica does not fail over after this long without its master, or after restarting without it (cluster-replica-validity-factor); 0 = no limit",
      [10, 0, 1000],
      "timeouts",
    ),
  },
  clocks: ["event"],
  overTcp: true,
  // clusterCron frees a link whose ping has waited for half of the node timeout.
  breakAfterMs: ({ nodeTimeout }) => nodeTimeout / 2,
  endless: true,
  length: detectorLength,
  timing: {
    // FAIL takes up to two timeouts. An election follows, or two more until a master that returns is cleared.
    // Elections at the same time can split the votes, so there is time for two more attempts.
    settles: ({ parameters, periodMs, hasManyDown = false }) => {
      const retries = hasManyDown && parameters.replicas > 0 ? RETRIES : 0;
      return (4 * parameters.nodeTimeout + retries * retryMs(parameters)) / periodMs;
    },
    calmNodeRounds: CALM_NODE_ROUNDS / 5,
  },
  systems,
  outsideDomain: ({ nodes, parameters, losesDisk, hasChurn, ...faults }) => {
    const { restartMs = 0, crashMs = 0, pauseMs = 0, cutMs = 0, nodesHit = 0 } = faults;
    if (nodes > DESIGN_NODES)
      return `${nodes} nodes exceed the roughly ${DESIGN_NODES} that Redis Cluster is designed for`;
    if (losesDisk)
      return "a real node that has lost its nodes.conf stays outside the cluster until CLUSTER MEET; here it rejoins in its initial role";
    if (parameters.replicas === 0) return undefined;
    if (hasChurn)
      return "under churn the model does not age the data of replicas, so it elects some that a real cluster would not";
    const { replicas, validityFactor, nodeTimeout } = parameters;
    const isStale = validityFactor > 0 && pauseMs > PING_MS + (validityFactor + 1) * nodeTimeout;
    const texts = [
      restartMs > 0 &&
        "a real replica must copy its master's data after a restart before it can replace it; here that takes no time",
      // A single paused master is replaced long before its replica's data goes stale.
      isStale &&
        (nodesHit > 1 || cutMs > 0) &&
        "the data of a real replica gets too old for an election while its master is paused this long; here it does not",
      replicas > 1 &&
        crashMs > 0 &&
        nodesHit >= replicas &&
        "a real master that has lost all its replicas gets one from another shard; here it stays alone",
    ];
    return texts.filter(Boolean).join(". Also, ") || undefined;
  },
  rests: () => true,
  // The protocol itself decides which nodes a node pings.
  choosesPeers: false,
  periodMs: () => 1000,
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

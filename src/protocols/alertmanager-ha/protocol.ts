/**
 * Alertmanager's cluster; its steps are in steps.ts. Every peer gets every alert. Peers take turns, in the order of
 * their ids, to notify the receiver (such as a pager), and gossip a log of the notified alerts to avoid duplicates.
 * Alertmanager batches alerts into groups. Here each alert is its own group, "ready" `groupWait` after it fires.
 */
import { defineProtocol } from "../define.js";
import { TRAFFIC } from "../limitations.js";
import type { Measures, ParameterSpec, Series } from "../protocol.js";
import { meanDelay } from "../shared/detector.js";
import { fanout } from "../shared/rumor.js";
import { DATAGRAM_BYTES } from "../shared/swim.js";
import { whole } from "../shared/parameters.js";
import { bitNumbers } from "../shared/knows.js";
import { Counters } from "../shared/counters.js";
import { finiteOrNull, growthAfter, lastOf, measure, numbered, ratio } from "../shared/measure.js";
import { packFlags } from "../shared/flags.js";
import { modelField } from "../shared/fields.js";
import { retransmitLimit } from "../shared/swim-model.js";
import { evenWork } from "../shared/work.js";
import { systems } from "./systems.js";

/** Each alert is one bit of a word. */
const ALERTS_MAX = 32;
/** After a fault, a trial waits for up to this many peer timeouts, because the first peers may all be down. */
const TURNS_MAX = 32;
/** Time for an entry of the log to reach all peers. */
const SPREAD_MS = 5000;
/** The longest wait between two attempts to notify. */
const RETRY_MS = 60_000;
/** The default group_interval. */
const GROUP_INTERVAL_MS = 300_000;
/** A crashed peer gets gossip for this long: 6 s until it is declared dead, and memberlist's GossipToTheDeadTime. */
const GOSSIP_TO_DEAD_MS = 36_000;
/** Duplicates are withheld if this share of the gossip may go to dead peers. */
const DEAD_SHARE_MIN = 0.2;
/** The model detects failures of only this many peers, those with the lowest ids. Must match steps.ts. */
const WATCHED_MAX = 64;
const RETRANSMIT_MULT_MAX = 20;

// The three numbers of each parameter are [default, min, max].
const parameters = {
  fanout: {
    ...fanout,
    description: "peers to gossip to per interval; Alertmanager sets this to max(3, peers / 2)",
    default: 3,
  },
  alerts: whole("number of alerts, fired in sequence", [8, 1, ALERTS_MAX], "alerts"),
  alertInterval: whole("time between alerts", [60_000, 200, 86_400_000], "ms"),
  peerTimeout: whole(
    "how long a peer delays its notification for each peer ahead of it",
    [15_000, 0, 3_600_000],
    "ms",
  ),
  gossipInterval: whole(
    "time between gossip packets; sets the clock period",
    [200, 10, 60_000],
    "ms",
  ),
  retransmitMult: whole(
    "a peer sends each entry retransmitMult * ceil(log10(n + 1)) times; Alertmanager sets retransmitMult to max(3, peers / 2)",
    [3, 1, RETRANSMIT_MULT_MAX],
    "times",
  ),
  pushPullInterval: whole(
    "time between exchanges of the whole log",
    [60_000, 200, 3_600_000],
    "ms",
  ),
  entryBytes: whole(
    "size of a notification log entry; real peers send entries above 700 bytes directly to all peers",
    [250, 1, 700],
    "bytes",
  ),
  settle: whole(
    "how long a restarted peer waits for its log to catch up before notifying",
    [50, 0, 10_000],
    "intervals",
  ),
  groupWait: whole(
    "delay from an alert until its group is ready; the same on all peers",
    [30_000, 0, 3_600_000],
    "ms",
  ),
  receiverDelay: whole(
    "time that the receiver takes to accept a notification",
    [0, 0, 300_000],
    "ms",
  ),
  receiverFailsAt: whole("when the receiver starts returning errors", [0, 0, 86_400_000], "ms"),
  receiverFailsFor: whole(
    "how long the receiver returns errors; peers retry until it accepts",
    [0, 0, 3_600_000],
    "ms",
  ),
  resendInterval: whole(
    "time after which Prometheus sends an alert again; a restarted peer lacks it until then",
    [60_000, 1, 3_600_000],
    "ms",
  ),
} satisfies Record<string, ParameterSpec>;

/** The names of one counter per alert, which counts its notifications. */
const NOTIFICATIONS = numbered("notifications", ALERTS_MAX);
/** The counters ("cells") that the steps fill for each sample of a trial. */
const counters = new Counters({
  names: [
    "complete", // Running peers whose log has every fired alert.
    "running", // Peers that are up.
    "fired", // Alerts that have fired so far.
    "ready", // Ready alerts for which the first running peer has had its turn, so a notification is due.
    ...NOTIFICATIONS,
  ],
  // These count alerts, not peers, so the shards' values are combined by their maximum and not added up.
  maxima: ["fired", "ready"],
});

/** The texts for reports. In `says` and its singular `one`, # is the value. `never` is for no value, `none` for 0. */
const named: Measures["named"] = {
  notificationDelay: measure("time", "from an alert until its first notification", "lower", {
    label: "time to first notification",
    never: "an alert gets no notification",
    says: "the first notification comes after #",
    from: "notificationDelaySteps",
  }),
  notificationsPerAlert: measure("number", "notifications per alert; 1 is ideal", "lower", {
    label: "notifications per alert",
    never: "no notification is sent",
    says: "each alert gets # notifications",
    one: "each alert gets # notification",
  }),
  duplicates: measure("number", "duplicate notifications", "lower"),
  alertsNeverNotified: {
    label: "alerts without a notification",
    says: "# alerts get no notification",
    one: "# alert gets no notification",
    none: "without a missed alert",
    unit: "number",
    better: "lower",
    meaning: "alerts that got no notification although their group was ready",
  },
  notificationDelayMax: measure("time", "until an alert's first notification, maximum", "lower", {
    label: "longest time to first notification",
    never: "an alert gets no notification",
    says: "an alert waits up to # for its notification",
    from: "notificationDelayStepsMax",
  }),
};

/** The most steps from an alert until its first notification. Null if there is no alert, or one gets none. */
function longestDelay({ alertsFired = [], notifiedFlags = [] }: Series): number | null {
  const delays = Array.from({ length: lastOf(alertsFired) }, (_, alert) => {
    const end = notifiedFlags.findIndex((flags) => (flags >>> alert) & 1);
    return end < 0 ? Infinity : end - alertsFired.findIndex((fired) => fired > alert);
  });
  return finiteOrNull(Math.max(...delays));
}

/** `derive` turns the counters into one sample. `summary` turns the series of all samples into the trial's measures. */
const measures: Measures = {
  named,
  cells: counters.cells,
  unrecorded: ["notifiedFlags"],
  derive(cells) {
    const counter = counters.read(cells);
    const counts = counters.slice(cells, NOTIFICATIONS);
    const alertsNotified = counts.filter((count) => count > 0).length;
    const notifications = counts.reduce((sum, count) => sum + count, 0);
    return {
      alertsFired: counter("fired"),
      alertsReady: counter("ready"),
      alertsNotified,
      notifiedFlags: packFlags(ALERTS_MAX, (alert) => counts[alert]! > 0),
      notifications,
      duplicates: notifications - alertsNotified,
      logCompleteShare: counter("running") === 0 ? 0 : counter("complete") / counter("running"),
    };
  },
  // The work that is still open. A trial of the default length goes on while this number falls.
  open: ({ alertsFired = 0, alertsNotified = 0 }) => alertsFired - alertsNotified,
  summary(series) {
    const { alertsFired = [], alertsReady = [], alertsNotified = [] } = series;
    const { notifications = [], duplicates = [] } = series;
    const notified = lastOf(alertsNotified);
    return {
      notificationsPerAlert: notified === 0 ? null : notifications.at(-1)! / notified,
      duplicates: lastOf(duplicates),
      alertsNeverNotified: Math.max(0, lastOf(alertsReady) - notified),
      notificationDelaySteps: meanDelay(alertsFired, alertsNotified),
      notificationDelayStepsMax: longestDelay(series),
    };
  },
  sinceFault: {
    subject: "the number and delay of the notifications of an alert are",
    summary({ alertsFired = [], alertsNotified = [], notifications }, step) {
      const withoutEarlier = (counts: readonly number[]): number[] =>
        counts.map((count) => Math.max(0, count - alertsNotified[step]!));
      return {
        notificationsPerAlert: ratio(
          growthAfter(step, notifications),
          growthAfter(step, alertsNotified),
        ),
        notificationDelaySteps: meanDelay(
          withoutEarlier(alertsFired),
          withoutEarlier(alertsNotified),
        ),
      };
    },
  },
};

/** A fault delays only some of the alerts. */
const FAULT_ANSWER = [
  "notificationsPerAlert",
  "notificationDelayMax",
  "notificationDelay",
  "alertsNeverNotified",
];

export default defineProtocol({
  title: "Alertmanager cluster",
  summary: "peers take turns to notify, and skip alerts that are already in the gossiped log",
  // The main measures of a report. `calm` is a scenario without faults.
  answer: {
    calm: ["notificationsPerAlert", "notificationDelay", "alertsNeverNotified"],
    crash: FAULT_ANSWER,
    pause: FAULT_ANSWER,
  },
  // These parameters describe the work, not the protocol. Runs that differ in them are not ranked against each other.
  workload: ["alerts", "alertInterval", "receiverDelay", "receiverFailsAt", "receiverFailsFor"],
  source: "Prometheus Alertmanager, cluster/ and nflog/; memberlist underneath",
  follows: "Alertmanager 0.34.0",
  parameters,
  clocks: ["event"],
  endless: true,
  // The length of a trial, in gossip intervals.
  length: (given) => {
    const { alerts, alertInterval, groupWait, peerTimeout, receiverFailsFor } = given;
    const lastAlertReadyMs = (alerts - 1) * alertInterval + groupWait;
    const thirdPeersTurnMs = lastAlertReadyMs + 2 * peerTimeout;
    const lastRetryMs =
      receiverFailsFor > 0 ? given.receiverFailsAt + receiverFailsFor + RETRY_MS : 0;
    const endMs = Math.max(thirdPeersTurnMs, lastRetryMs) + given.receiverDelay + SPREAD_MS;
    return endMs / given.gossipInterval + given.settle;
  },
  usualNodes: 3,
  // cluster.go, Create: half of the peers, and at least 3.
  defaultsAt: (nodes) => {
    const half = Math.min(RETRANSMIT_MULT_MAX, Math.max(3, Math.floor(nodes / 2)));
    return { fanout: half, retransmitMult: half };
  },
  timing: {
    // After a fault, wait for the next alert or resend, and then for the last peer's turn to notify.
    settles: ({ nodes, parameters: given, periodMs }) => {
      const turnsMs = Math.min(nodes - 1, TURNS_MAX) * given.peerTimeout + given.receiverDelay;
      const readyMs = Math.max(given.alertInterval + given.groupWait, given.resendInterval);
      return (readyMs + turnsMs) / periodMs + given.settle;
    },
    // The work of a trial is `alerts` items, which start `alertInterval` apart.
    ...evenWork("alerts", "alertInterval"),
  },
  systems,
  limitations: ({ nodes, parameters: given, crashMs, pauseMs, nodesHit }) => {
    const counts = ["notificationsPerAlert", "duplicates", "notifications"];
    const missesLivePeers = given.fanout < nodes - 1 && nodesHit / nodes >= DEAD_SHARE_MIN;
    return [
      {
        measures: [TRAFFIC],
        why: "the traffic is not given, because most of it is the probes of memberlist; run swim-lifeguard for those",
      },
      given.receiverFailsFor > GROUP_INTERVAL_MS && {
        measures: counts,
        why: "real peers stop retrying after group_interval (5 min) and wait for their turn again; the model keeps retrying; set receiverFailsFor to at most 5 min",
      },
      missesLivePeers &&
        Math.max(crashMs, pauseMs) > GOSSIP_TO_DEAD_MS && {
          measures: counts,
          why: "real peers skip those that have been dead for 30 s; the model keeps gossiping to them; use outages of at most 30 s",
        },
    ];
  },
  // A trial goes on through intervals without messages.
  rests: () => true,
  periodMs: ({ gossipInterval }) => gossipInterval,
  // Storage options for the state below. `tallies` outlives a peer's state, and the trial's hash omits `turnOrder`.
  fields: () => [
    modelField("tallies", { shared: true }),
    modelField("turnOrder", { digest: false }),
  ],
  // In a type, `bits[n]` is a set of numbers below n, `?` allows null, and `ahead` prefetches the memory.
  model: {
    caps: {
      watched: {
        meaning: `the model detects failures of only the first ${WATCHED_MAX} peers, so later peers waited too long to notify`,
        remedy: `use at most ${WATCHED_MAX + 1} peers`,
      },
    },
    sizes: {
      // How often a peer gossips each new entry of its log, and how many binary digits that number has.
      transmits: retransmitLimit,
      digits: (settings) => 32 - Math.clz32(retransmitLimit(settings)),
    },
    types: { Alerts: `bits[${ALERTS_MAX}]` },
    node: {
      rows: {
        // The notification log: alerts that this peer knows to be notified.
        log: "Alerts ahead",
        // Alerts for which this peer's turn has come.
        decided: "Alerts",
        // The tick of this peer's last start or restart.
        startedAt: "u32?",
        // The tick of its last gossip interval. This "turn" is the engine's, and not a turn to notify.
        lastTurn: "u32?",
        // Alerts that this peer is notifying, and that the receiver has not accepted yet.
        sending: "Alerts",
        // How many more times to gossip each alert. Bit a of word k is binary digit k of the count of alert a.
        transmits: "u32[digits]",
      },
      turnOrder: {
        // How many peers with lower ids this peer has detected as failed. Each moves its turn forward.
        departed: "u32",
        // The tick since which more than `departed` of those peers have been unreachable. Detection takes a while.
        silentSince: "u32?",
        // Alerts for which this peer has begun to wait for its turn, and for each the tick at which the wait ends.
        waiting: "Alerts",
        turnAt: `u32[${ALERTS_MAX}]`,
        // Whether it has been paused since its last gossip interval.
        wasPaused: "bool",
      },
    },
    // Each shard's running counts, stored in a field that is also named "tallies".
    tallies: { tallies: { notifications: `f64[${ALERTS_MAX}]` } },
    // Temporary sets: the alerts to gossip, and the received alerts that are new.
    scratch: { queued: "Alerts", news: "Alerts" },
    // `entries` is gossip. The other two carry a whole log, and have the same members as `entries`.
    messages: { entries: { alerts: "Alerts" }, exchange: "entries", exchangeAnswer: "entries" },
    // The messages that count as carrying the spread item, here a log entry.
    copies: ["entries"],
    // The messages that go over a connection. All others are datagrams.
    connections: ["exchange", "exchangeAnswer"],
  },
  measures,
  wireBytes: () => ({ rumor: DATAGRAM_BYTES, control: DATAGRAM_BYTES }),
  messages: { 1: "notified", 2: "exchange", 3: "answer to an exchange" },
  // What the microscope shows of a peer: the numbers of the alerts in its log, such as "0 2 5".
  knows: ({ row }) => ({ "notified of": bitNumbers(row("log")) }),
});

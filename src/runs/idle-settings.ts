/**
 * Finds network and fault settings that had no effect on a trial ("idle" settings), or only a partial one. Also notes
 * settings outside the range that was validated against real TCP, and features that TypeScript nodes did not exercise.
 *
 * A trial runs either a model of a protocol, or a user's program as its nodes. Only a trial of a program has an
 * `output`, in which the simulator records what the nodes did with their clocks, sockets and disks.
 */
import { connectedKinds } from "../protocols/protocol.js";
import { isTypeScriptNode } from "../protocols/shared/kinds.js";
import type { Untested } from "../optional/hunt/records/record.js";
import type { FaultKind } from "../shared/fault-kinds.js";
import { sum } from "../shared/statistics/sum.js";
import { highestRatio } from "../simulator/engine/environment/lossy.js";
import { breakTicks, planResends } from "../simulator/engine/environment/tcp.js";
import type { TrialResult } from "../simulator/engine/trial-run.js";
import { lastSpan, type Span } from "../simulator/network/batches.js";
import { inTicks } from "../simulator/network/duration.js";
import type { TrialSettings } from "../simulator/scenario/scenario.js";
import type { FinishedTrial } from "../workers/jobs.js";
import { isFixed } from "../simulator/network/id-sets.js";

type ProgramOutput = NonNullable<FinishedTrial["output"]>;

/** A run gets a note if its bandwidth limits apply to less than this share of the bytes that the model counts. */
const CARRIED_MIN = 0.8;
/** Up to this loss rate, even the tail latencies of connections match measurements on Linux. */
const MEASURED_LOSS_MAX = 0.05;

/** Faults that affect a program only if it does a certain thing while the fault is active. */
const PROGRAM_FAULTS: readonly {
  readonly kind: FaultKind;
  /** The field of the trial's `output` that shows that the fault had an effect. */
  readonly evidence: keyof ProgramOutput;
  readonly noteIfIdle: string;
}[] = [
  {
    kind: "skew",
    evidence: "sawSkew",
    noteIfIdle: "the skew has no effect: no node read its wall clock while it was skewed",
  },
  {
    kind: "reset",
    evidence: "resetConnection",
    noteIfIdle: "the reset has no effect: the affected nodes had no open connections",
  },
  {
    kind: "split",
    evidence: "splitReads",
    noteIfIdle:
      "the split fault has no effect: its nodes read too little stream data while it was active",
  },
  {
    kind: "slowdisk",
    evidence: "waitedForDisk",
    noteIfIdle:
      "the slow disk has no effect: no node began an asynchronous file operation while its disk was slow",
  },
];

/** Returns a one-sentence note for each setting that had no effect, or only a partial one. */
export function idleSettings(settings: TrialSettings, result: FinishedTrial): string[] {
  return [
    ...idleFromSettingsAlone(settings),
    ...idleSpans(settings, result).map(({ note }) => note),
    ...idleWipe(settings, result),
    ...[...new Set(result.scarceRoles)].map(
      (role) =>
        `the fault on role ${role} hit fewer nodes than requested: too few live nodes had that role`,
    ),
    ...unfinishedRestarts(settings, result),
    ...idleConnectionSettings(settings, result),
    ...idleDatagramPartition(settings, result),
    ...partlyIdleBandwidth(settings, result),
  ];
}

/** Notes for settings whose lack of effect follows from the settings alone. */
function idleFromSettingsAlone({ protocol, network, parameters, nodes }: TrialSettings): string[] {
  const { partitions = [], duplicateRatio = 0, duplicatesAll = false } = network.environment ?? {};
  const notes: string[] = [];
  if (partitions.some(({ first, end }) => end - first === nodes)) {
    notes.push("a partition of all nodes has no effect: no node is on the other side");
  }
  // True if all messages go over connections, false if none does, and otherwise a list of the kinds that do.
  const overConnections = connectedKinds(protocol, parameters);
  const isModel = protocol.program === undefined;
  const isModelAllOverConnections = isModel && overConnections === true;
  if (network.environment?.breakAfter !== undefined && overConnections === false) {
    notes.push("environment.breakAfter has no effect: the model has no connections");
  }
  if (duplicateRatio > 0 && !duplicatesAll && isModelAllOverConnections) {
    notes.push(
      'environment.duplicateRatio has no effect: connections deliver each message once unless environment.duplicated is "all"',
    );
  }
  // `reachableKbps` is the rate of the nodes that others dial. A graph with one-way links has none.
  const { topology, environment } = network;
  if (environment?.bandwidth?.reachableKbps !== undefined && topology.kind === "graph") {
    const hasDialledNode = topology.csr.callers?.some((bits) => bits !== 0) === true;
    if (!hasDialledNode)
      notes.push(
        "environment.reachableKbps has no effect: it needs links that carry traffic both ways",
      );
  }
  return notes;
}

/** Checks the faults that are planned for a span of time. Returns the kind of each that had no effect, and a note. */
export function idleSpans(
  { protocol, network, parameters, clock }: TrialSettings,
  { output, series }: FinishedTrial,
): { kind: FaultKind; note: string }[] {
  const { outages = [], duplicatesAll = false } = network.environment ?? {};
  // `connectedKinds` is true if all messages go over connections.
  const isAllOverConnections = connectedKinds(protocol, parameters) === true;
  const idle: ReturnType<typeof idleSpans> = [];
  const add = (kind: FaultKind, note: string): number => idle.push({ kind, note });
  for (const { kind, evidence, noteIfIdle } of PROGRAM_FAULTS) {
    const isPlanned = outages.some(({ effect }) => effect === kind);
    if (isPlanned && output && !output[evidence]) add(kind, noteIfIdle);
  }
  // `highestRatio` is the share of messages that are duplicated, or lost, if all faults are active at once.
  if (highestRatio(network, "duplicate") > 0) {
    const isModel = protocol.program === undefined;
    if (isModel && isAllOverConnections && !duplicatesAll) {
      add(
        "duplicates",
        'the duplication burst has no effect: connections deliver each message once unless environment.duplicated is "all"',
      );
    } else if (output?.usesStreams === true && output.usesDatagrams !== true) {
      add(
        "duplicates",
        "duplicates have no effect: the nodes sent no datagrams, and streams never deliver data twice",
      );
    }
  }
  // On a round clock, a connection resends within the round. Loss then shows only if a message was lost for good.
  const resendsAtOnce = clock.kind === "round" && isAllOverConnections && sum(series.lost) === 0;
  if (highestRatio(network, "lossy") > 0 && resendsAtOnce) {
    add(
      "loss",
      "the loss has no effect: connections resend within the same round; use an event clock to see the delay",
    );
  }
  return idle;
}

/**
 * What a trial of TypeScript nodes left untested; undefined if the trial ran anything else.
 * - "connection", "broken connection", "file": the trial had none.
 * - "disk": a node did use hearsay's `disk` API. Its writes are instant, so races and lost or torn writes are untested.
 */
export function untestedIn(
  { protocol }: TrialSettings,
  { output }: FinishedTrial,
): Untested[] | undefined {
  if (!isTypeScriptNode(protocol.program) || output === undefined) return undefined;
  const { brokenConnections, filesWritten, diskWrites } = output;
  const untested: Untested[] = [];
  // The count of broken connections is absent if no connection was opened, and 0 if none of them broke.
  if (brokenConnections === undefined) untested.push("connection");
  if (!brokenConnections) untested.push("broken connection");
  if (!filesWritten) untested.push("file");
  if (diskWrites) untested.push("disk");
  return untested;
}

/** A note if a wipe, which is a restart that erases the node's disk, found nothing to erase. */
function idleWipe({ network }: TrialSettings, { output }: FinishedTrial): string[] {
  const { outages = [] } = network.environment ?? {};
  const hasWipe = outages.some(({ diskLost }) => diskLost === true);
  const erasedNothing = output !== undefined && output.lostDisk !== true;
  return hasWipe && erasedNothing
    ? ["the wipe acts as a plain restart: the node had nothing on its disk"]
    : [];
}

/** A note if the loss exceeds the range validated against real TCP; see docs/simulate/validation.md. */
export function heavyLoss(settings: TrialSettings): string[] {
  // The wait before the first resend is given as 0 if the trial simulates no resends.
  const neverResends = planResends(settings).first === 0;
  if (neverResends || settings.network.lossRatio <= MEASURED_LOSS_MAX) return [];
  const seconds = Number(((breakTicks(settings) * settings.clock.tickMs) / 1000).toPrecision(3));
  return [
    `above ${100 * MEASURED_LOSS_MAX} % loss, rare stalls dominate the mean delay of a connection, and real TCP may be several times slower; ` +
      `a connection that stalls for ${seconds} s breaks (environment.breakAfter)`,
  ];
}

/** A note if a rolling restart began but never reached its last batch. Faults that never begin are reported elsewhere. */
function unfinishedRestarts({ network, clock }: TrialSettings, { rounds }: TrialResult): string[] {
  const { outages = [] } = network.environment ?? {};
  const hasBegun = ({ from }: Span): boolean => inTicks(from, clock) < rounds * clock.periodTicks;
  const isUnfinished = outages.some(({ partOf, ...outage }) => {
    // A rolling restart is split into one outage per batch, whose `partOf` is the whole restart.
    const whole = partOf ?? outage;
    return isFixed(whole.nodes) && hasBegun(whole) && !hasBegun(lastSpan(whole));
  });
  return isUnfinished
    ? ["the trial ends before the rolling restart has reached all its nodes"]
    : [];
}

/**
 * Notes for settings that affect only connections, if the trial used none. `departures` counts the traffic that really
 * entered the simulated network: datagrams, messages over connections, and bytes.
 */
function idleConnectionSettings({ network }: TrialSettings, { departures }: TrialResult): string[] {
  const usedConnections = (departures?.connected ?? 0) > 0;
  if (usedConnections) return [];
  const { connections, bandwidth } = network.environment ?? {};
  // Collect the settings that the user has set. "warm" connections and a window of 0 count as unset.
  const names: string[] = [];
  if (connections !== undefined && connections.state !== "warm") names.push("connections");
  if ((connections?.windowBytes ?? 0) !== 0) names.push("windowBytes");
  if (connections?.kept !== undefined) names.push("keptConnections");
  if (bandwidth?.sharing !== undefined) names.push("sharing");
  return names.map(
    (name) => `environment.${name} has no effect: no message went over a connection`,
  );
}

function idleDatagramPartition({ network }: TrialSettings, { departures }: TrialResult): string[] {
  const { partitions = [] } = network.environment ?? {};
  const hasDatagramPartition = partitions.some(({ isOfDatagrams }) => isOfDatagrams === true);
  return hasDatagramPartition && departures?.datagrams === 0
    ? ["the datagram partition has no effect: all messages went over connections"]
    : [];
}

/** A note if the model only counts much of its traffic, without sending it, so that it escapes the bandwidth limits. */
function partlyIdleBandwidth(
  settings: TrialSettings,
  { departures, series }: TrialResult,
): string[] {
  const { protocol, network, parameters } = settings;
  if (network.environment?.bandwidth === undefined || departures === undefined) return [];
  // `sent` counts the messages with the rumor, `requests` those without it, and `bytes` what exceeds their fixed sizes.
  const { rumor: bytesPerRumor, control: bytesPerRequest } = protocol.wireBytes(parameters);
  const modelBytes =
    bytesPerRumor * sum(series.sent) + bytesPerRequest * sum(series.requests) + sum(series.bytes);
  // Lost datagrams are not among the departures.
  const shareNotLost = 1 - highestRatio(network, "lossy");
  if (departures.bytes < CARRIED_MIN * shareNotLost * modelBytes) {
    const percent = Math.round((100 * departures.bytes) / modelBytes);
    return [
      `bandwidth limits apply to only ${percent} % of the bytes: the model counts the remaining bytes without sending them`,
    ];
  }
  return [];
}

/**
 * Finds network and fault settings that had no effect on a trial ("idle" settings), or only a partial one. Also notes
 * settings outside the range that was validated against real TCP, and features that TypeScript nodes did not exercise.
 */
import { connectedKinds } from "../../protocols/protocol.js";
import { isTypeScriptNode } from "../../protocols/shared/kinds.js";
import type { Untested } from "../../records/hunt/record.js";
import type { FaultKind } from "../../shared/fault-kinds.js";
import { sum } from "../../shared/statistics/sum.js";
import { highestRatio } from "../engine/environment/lossy.js";
import { breakTicks, planResends } from "../engine/environment/tcp.js";
import type { TrialResult } from "../engine/trial-run.js";
import { lastSpan, type Span } from "../network/batches.js";
import { inTicks } from "../network/duration.js";
import type { TrialSettings } from "../scenario/scenario.js";
import type { FinishedTrial } from "../workers/jobs.js";

/** A run gets a note if its bandwidth limits apply to less than this share of the bytes that the model counts. */
const CARRIED_MIN = 0.8;
/** Up to this loss rate, even the tail latencies of connections match measurements on Linux. */
const MEASURED_LOSS_MAX = 0.05;
/** Up to this message size, TCP's initial window, the mean delay under loss agrees with that of Linux. */
const MEASURED_BYTES_MAX = 14_600;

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
    ...idleLinks(settings, result),
  ];
}

/** Notes for faults whose lack of effect follows from the settings alone. */
function idleFromSettingsAlone({ protocol, network, parameters, nodes }: TrialSettings): string[] {
  const { partitions = [], duplicateRatio = 0, duplicatesAll = false } = network.environment ?? {};
  const notes: string[] = [];
  if (partitions.some(({ first, end }) => end - first === nodes)) {
    notes.push("a partition of all nodes has no effect: no node is on the other side");
  }
  // True if all messages go over connections, and false if none does.
  const overConnections = connectedKinds(protocol, parameters);
  const isModel = protocol.program === undefined;
  const usesOnlyConnections = isModel && overConnections === true;
  if (network.environment?.breakAfter !== undefined && overConnections === false) {
    notes.push("environment.breakAfter has no effect: the model has no connections");
  }
  if (duplicateRatio > 0 && !duplicatesAll && usesOnlyConnections) {
    notes.push(
      'environment.duplicateRatio has no effect: connections deliver each message once unless environment.duplicated is "all"',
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
  // True if all of the protocol's messages go over connections.
  const isAllOverConnections = connectedKinds(protocol, parameters) === true;
  const idle: ReturnType<typeof idleSpans> = [];
  const add = (kind: FaultKind, note: string): number => idle.push({ kind, note });
  // Each entry: the fault, what the nodes' host recorded if it had an effect, and the note if it had none.
  const hostFaults = [
    [
      "skew",
      output?.sawSkew,
      "the skew has no effect: no node read its wall clock while it was skewed",
    ],
    ["reset", output?.resetConnection, "the reset has no effect: its nodes had no open connection"],
    [
      "split",
      output?.splitReads,
      "the split fault has no effect: its nodes read too little stream data while it was active",
    ],
    [
      "slowdisk",
      output?.waitedForDisk,
      "the slow disk has no effect: no node began an asynchronous file operation while its disk was slow",
    ],
  ] as const;
  for (const [kind, hasActed, note] of hostFaults)
    if (output && !hasActed && outages.some(({ effect }) => effect === kind)) add(kind, note);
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
        "duplicates have no effect: the nodes sent no datagram, and a stream delivers its bytes once",
      );
    }
  }
  const resendsAtOnce = clock.kind === "round" && isAllOverConnections && sum(series.lost) === 0;
  if (highestRatio(network, "lossy") > 0 && resendsAtOnce) {
    add(
      "loss",
      "the loss has no effect: connections resend within the same round; use an event clock to see the delay",
    );
  }
  return idle;
}

/** Features that the TypeScript nodes did not exercise in a trial; undefined for other subjects. */
export function untestedIn(
  { protocol }: TrialSettings,
  { output }: FinishedTrial,
): Untested[] | undefined {
  if (!isTypeScriptNode(protocol.program) || output === undefined) return undefined;
  const { brokenConnections, filesWritten, diskWrites } = output;
  const untested: Untested[] = [];
  // The count of broken connections is absent if no connection was opened.
  if (brokenConnections === undefined) untested.push("connection");
  if (!brokenConnections) untested.push("broken connection");
  if (!filesWritten) untested.push("file");
  // Writes to `disk` are instant, so a node that uses it meets no write races, and no lost or torn writes.
  if (diskWrites) untested.push("disk");
  return untested;
}

function idleWipe({ network }: TrialSettings, { output }: FinishedTrial): string[] {
  const { outages = [] } = network.environment ?? {};
  const hasWipe = outages.some(({ diskLost }) => diskLost === true);
  const erasedNothing = output !== undefined && output.lostDisk !== true;
  return hasWipe && erasedNothing
    ? ["the wipe acts as a plain restart: the node had nothing on its disk"]
    : [];
}

/** A note if the loss exceeds the range validated against real TCP; see docs/real-system-validation.md. */
export function heavyLoss(settings: TrialSettings): string[] {
  const neverResends = planResends(settings).first === 0;
  if (neverResends || settings.network.lossRatio <= MEASURED_LOSS_MAX) return [];
  const seconds = Number(((breakTicks(settings) * settings.clock.tickMs) / 1000).toPrecision(3));
  return [
    `above ${100 * MEASURED_LOSS_MAX} % loss, rare stalls dominate the mean delay of a connection, and real TCP may be several times slower; ` +
      `a connection that stalls for ${seconds} s breaks (environment.breakAfter)`,
  ];
}

/** A note when messages under loss are larger than the size that was validated against real TCP. */
export function longUnderLoss({ largestUnderLoss = 0 }: TrialResult): string[] {
  if (largestUnderLoss <= MEASURED_BYTES_MAX) return [];
  return [
    `under loss, real TCP may take up to twice as long for messages above ${MEASURED_BYTES_MAX / 1000} kB; ` +
      "it also re-enters slow start when idle (environment.connections: idle)",
  ];
}

/** A note if a rolling restart began but never reached its last batch. Faults that never begin are reported elsewhere. */
function unfinishedRestarts({ network, clock }: TrialSettings, { rounds }: TrialResult): string[] {
  const { outages = [] } = network.environment ?? {};
  const hasBegun = ({ from }: Span): boolean => inTicks(from, clock) < rounds * clock.periodTicks;
  const isUnfinished = outages.some(({ partOf, ...outage }) => {
    // A rolling restart is split into one outage per batch, whose `partOf` is the whole restart.
    const whole = partOf ?? outage;
    return whole.nodes.kind === "range" && hasBegun(whole) && !hasBegun(lastSpan(whole));
  });
  return isUnfinished
    ? ["the trial ends before the rolling restart has reached all its nodes"]
    : [];
}

/** Notes for connection, partition and bandwidth settings. `departures` counts the messages that were really sent. */
function idleLinks(settings: TrialSettings, { departures, series }: TrialResult): string[] {
  const { protocol, network, parameters } = settings;
  const { connections, bandwidth, partitions = [] } = network.environment ?? {};
  // The names of the settings that are in use and affect only connections. "warm" and a window of 0 count as unset.
  const connectionSettings = [
    ...(connections === undefined || connections.state === "warm" ? [] : ["connections"]),
    ...((connections?.windowBytes ?? 0) === 0 ? [] : ["windowBytes"]),
    ...(connections?.kept === undefined ? [] : ["keptConnections"]),
    ...(bandwidth?.sharing === undefined ? [] : ["sharing"]),
  ];
  const usedConnections = (departures?.connected ?? 0) > 0;
  const notes = (usedConnections ? [] : connectionSettings).map(
    (name) => `environment.${name} has no effect: no message went over a connection`,
  );
  if (
    departures?.datagrams === 0 &&
    partitions.some(({ isOfDatagrams }) => isOfDatagrams === true)
  ) {
    notes.push("the datagram partition has no effect: all messages went over connections");
  }
  if (bandwidth === undefined || departures === undefined) return notes;
  const { rumor, control } = protocol.wireBytes(parameters);
  const modelBytes = rumor * sum(series.sent) + control * sum(series.requests) + sum(series.bytes);
  const shareNotLost = 1 - highestRatio(network, "lossy");
  if (departures.bytes < CARRIED_MIN * shareNotLost * modelBytes) {
    const percent = Math.round((100 * departures.bytes) / modelBytes);
    notes.push(
      `bandwidth limits apply to only ${percent} % of the bytes: the model counts the others without sending them`,
    );
  }
  return notes;
}

/**
 * Runs a trial on the TypeScript backend, in the calling thread, and records its events for the microscope, the page
 * that draws each message. `recordTrial` and `recordEnd` start from settings. Both lead to `recordOn`, which workers
 * also call for a trial that is already prepared.
 *
 * An event has a time, `at`, and a field that shows its type: `message` for a message, `is` for a node's new status
 * (such as "down"), and `broken` for a violated invariant. The engine reports a violation by throwing `BrokenLaw`.
 */
import { BrokenLaw, InputError } from "../../../shared/errors.js";
import { runInline } from "../../../simulator/engine/inline.js";
import type { TrialPlan } from "../../../simulator/engine/plan/plan.js";
import {
  prepareGraph,
  prepareTrial,
  withCapacity,
} from "../../../simulator/engine/plan/prepare.js";
import { RECORD_SCHEMA } from "../../../records/head.js";
import { RECORDED_NODES_MAX, type Recording, type SeenEvent } from "../records/record.js";
import type { Backend } from "../../../kernels/backend/backend.js";
import { watchedBackend } from "../../../kernels/backend/ts.js";
import { withNodeNames } from "../../../shared/node-names.js";
import { withPrograms, type ProgramHost } from "../../own-code/programs/host.js";
import type { Crash } from "../../own-code/programs/output.js";
import type { Protocol } from "../../../protocols/protocol.js";
import { Knowledge } from "../../../simulator/engine/memory/knowledge.js";
import { contentOf } from "./content.js";
import { Recorder, RecordingFull, type Clock } from "./recorder.js";
import { withTickHook } from "./tick-hook.js";
import { WebSockets } from "./websocket.js";
import { NodeStates } from "./node-states.js";
import type { TrialSettings } from "../../../simulator/scenario/scenario.js";
import { namedParameters } from "../../../simulator/engine/memory/node-state.js";

export interface RecordedTrial {
  readonly recording: Recording;
  /**
   * The digest of the trial, to compare with an unrecorded run. Absent if an invariant was violated
   * or the trial did not finish.
   */
  readonly digest?: string;
}

/** @throws InputError for more nodes than a page can show */
export function checkRecordable(nodes: number): void {
  if (nodes <= RECORDED_NODES_MAX) return;
  throw new InputError(
    `--microscope can show at most ${RECORDED_NODES_MAX} nodes, got ${nodes}; try --nodes 7`,
  );
}

type Settings = Omit<TrialSettings, "workers" | "observe">;

interface RecordOptions {
  /** Omits node state and liveness, so that idle ticks can be skipped. */
  readonly onlyMessages?: boolean;
  /** If set, recording stops at this time at the latest, and drops its oldest events when full. */
  readonly endAt?: number;
}

/** The recording has reached its `endAt`. */
class RecordingOver extends Error {}

/**
 * Records a trial from its start, until it ends or the recording is full.
 * @param onlyMessages omits node state and liveness, so that idle ticks can be skipped
 */
export function recordTrial(
  settings: Settings,
  seed: number,
  onlyMessages = false,
): Promise<RecordedTrial> {
  return recordWithRetries(settings, seed, { onlyMessages });
}

/**
 * Records the events leading up to the end of a trial, a violated invariant, or the time `endAt`.
 */
export async function recordEnd(
  settings: Settings,
  seed: number,
  endAt = Infinity,
): Promise<Recording> {
  return (await recordWithRetries(settings, seed, { endAt })).recording;
}

/** Records on one worker. `withCapacity` repeats the trial with more room for messages if that runs out. */
function recordWithRetries(
  settings: Settings,
  seed: number,
  options: RecordOptions,
): Promise<RecordedTrial> {
  return withCapacity((capacity) =>
    prepareAndRecord({ ...settings, workers: 1, observe: true, capacity }, seed, options),
  );
}

/** One attempt: prepares the trial's memory and graph, and records the trial. */
async function prepareAndRecord(
  settings: TrialSettings,
  seed: number,
  options: RecordOptions,
): Promise<RecordedTrial> {
  checkRecordable(settings.nodes);
  const prepared = prepareGraph(prepareTrial(settings), seed);
  const { recording, ending } = await recordOn(
    { ...prepared, protocol: settings.protocol, seed },
    (backend) => runInline({ ...prepared, backend }, seed).digest,
    options,
  );
  if ("result" in ending) return { recording, digest: ending.result };
  // Keep the recording after a violation or too many messages, because its beginning is still
  // useful.
  if ([BrokenLaw, RecordingFull, RecordingOver].some((kind) => ending.error instanceof kind))
    return { recording };
  throw ending.error;
}

interface Recordable {
  readonly protocol: Protocol;
  readonly plan: TrialPlan;
  /** Already holds the network of the trial. */
  readonly memory: WebAssembly.Memory;
  readonly seed: number;
}

/** What a trial returned or threw. */
type Ending<T> = { readonly result: T } | { readonly error: unknown };

/**
 * Calls `run` with an instrumented backend, and records the trial until it ends or throws.
 * The `host` runs the nodes if they are programs or TypeScript code. It is undefined for other protocols.
 */
export async function recordOn<T>(
  trial: Recordable,
  run: (backend: Backend, host: ProgramHost | undefined) => T,
  { onlyMessages = false, endAt }: RecordOptions,
): Promise<{ recording: Recording; ending: Ending<T>; host: ProgramHost | undefined }> {
  const { protocol, plan, memory, seed } = trial;
  const { nodes } = plan;
  // `bundle` is the engine's code, built so that it reports each message to a listener. `withPrograms` adds the host.
  const { backend: engineBackend, bundle } = await watchedBackend(memory, protocol.built);
  const backend = withPrograms(engineBackend, protocol, { plan, seed, memory });
  const clock = clockOf(protocol, plan);
  // The host whose logs, packets and node states are recorded, if any.
  const watchedHost = onlyMessages ? undefined : backend.host;
  const engineStates = engineStatesOf(trial, onlyMessages);
  // TypeScript nodes (`scripts`) have state of their own, which NodeStates adds to that in the engine's memory.
  const scripts = watchedHost?.scripts;
  const allStates = scripts && new NodeStates(scripts, engineStates, nodes);
  const dropsOldest = endAt !== undefined;
  const recorder = new Recorder(memory, bundle, allStates ?? engineStates, clock, dropsOldest);
  if (watchedHost !== undefined) listenToHost(recorder, watchedHost, nodes);

  const afterTick = (c: number, tick: number): void => {
    recorder.look(c, tick); // Records the faults and state changes of all nodes.
    if (clock.timeOf(tick) >= (endAt ?? Infinity)) throw new RecordingOver();
  };
  const hooked = withTickHook(backend, trial, { afterTick, runsIdleTicks: !onlyMessages });
  bundle.listen(recorder, memory);
  const running = backend.run((): Ending<T> => {
    try {
      return { result: run(hooked, backend.host) };
    } catch (error) {
      // Read the final states now, because the nodes exist only within `backend.run`.
      allStates?.readAllAgain();
      if (allStates && (error instanceof BrokenLaw || error instanceof RecordingOver))
        recorder.recordAllStates(nodes);
      return { error };
    }
  });
  const ending = await running.finally(() => bundle.listen(undefined));
  const error = "error" in ending ? ending.error : undefined;
  const recording = recordingOf(trial, recorder, clock, backend.host, error);
  return { recording, ending, host: backend.host };
}

/** Reads the node states in the engine's memory. A protocol's `knows` says which values to show for a node. */
function engineStatesOf({ protocol, plan, memory }: Recordable, onlyMessages: boolean): Knowledge {
  const shownProtocol = onlyMessages ? { ...protocol, knows: () => ({}) } : protocol;
  return new Knowledge(shownProtocol, plan, namedParameters(protocol, plan), memory);
}

/** Passes on to the recorder what the engine cannot see: logs, packet contents, ended processes and socket reads. */
function listenToHost(recorder: Recorder, host: ProgramHost, nodes: number): void {
  host.watchLog((at, node, line) => recorder.printed(at, node, withNodeNames(line, nodes)));
  const webSockets = new WebSockets();
  host.watchPackets((packet) => {
    const isTcp = packet.signal !== undefined;
    recorder.describeNextPacket(contentOf(packet, webSockets.read(packet)), isTcp);
  });
  recorder.hasEnded = (node) => host.scripts?.hasEnded(node) === true;
  host.watchArrivals((isRead) => recorder.delivered(isRead));
}

/**
 * Assembles the recording of a trial that is over.
 * @param error what the trial threw, if anything
 */
function recordingOf(
  { protocol, plan, seed }: Recordable,
  recorder: Recorder,
  clock: Clock,
  host: ProgramHost | undefined,
  error: unknown,
): Recording {
  const violation = violationEvent(error);
  // The recording ends at the violation, if any, although the trial ran on to the end of that step.
  const until = violation?.at ?? clock.timeOf(recorder.lastTick);
  return {
    heading: {
      schema: RECORD_SCHEMA,
      kind: "messages",
      title: protocol.title,
      protocol: protocol.id,
      nodes: plan.nodes,
      unit: plan.clock.kind === "event" ? "ms" : "rounds",
      until,
      isWhole: !(error instanceof RecordingFull),
      ...(recorder.from === undefined ? {} : { from: recorder.from }),
      seed,
      ...(protocol.kinds === undefined ? {} : { kinds: { ...protocol.kinds } }),
    },
    events: eventsUntil(
      withCrashes(recorder.finish(), host?.output().crashes ?? []),
      until,
      violation,
    ),
  };
}

/** Adds events for nodes whose program crashed. Such a node stays down, even if a restart was planned. */
function withCrashes(
  events: readonly SeenEvent[],
  crashes: readonly Crash[],
): readonly SeenEvent[] {
  if (crashes.length === 0) return events;
  const crashEvents = crashes.map(({ node, ms, cause }): SeenEvent => ({
    at: ms,
    node,
    is: "down",
    cause,
  }));
  const crashedAt = new Map(crashes.map(({ node, ms }) => [node, ms]));
  const isStatusAfterCrash = (event: SeenEvent): boolean =>
    "is" in event && event.at >= (crashedAt.get(event.node) ?? Infinity);
  return [...events.filter((event) => !isStatusAfterCrash(event)), ...crashEvents].sort(
    (one, other) => one.at - other.at,
  );
}

/**
 * The events up to `until`, followed by the violation, if any. Without one, messages sent exactly at `until` are
 * dropped: on a round clock a trial ends as the next round begins, so they are never received.
 */
function eventsUntil(
  events: readonly SeenEvent[],
  until: number,
  violation?: SeenEvent,
): SeenEvent[] {
  const seen = events.filter((event) => {
    const isNeverReceived =
      violation === undefined && "message" in event && event.at === until && until > 0;
    return event.at <= until && !isNeverReceived;
  });
  return violation === undefined ? seen : [...seen, violation];
}

/** The event for a violated invariant; undefined for any other error. */
function violationEvent(error: unknown): SeenEvent | undefined {
  if (!(error instanceof BrokenLaw)) return undefined;
  // A program's crash is thrown as a BrokenLaw too, but `withCrashes` adds its event.
  const isCrash = error.broken.stack !== undefined;
  if (isCrash) return undefined;
  const { at, node, law } = error.broken;
  return { at, ...(node === undefined ? {} : { node }), broken: law };
}

/** Messages of kinds up to this number are called just "copy" or "request" if the protocol does not name them. */
const LAST_UNNUMBERED_KIND = 2;

/** Converts ticks to times, and the numbers of message kinds to names, for the recording. */
function clockOf({ kinds, messages }: Protocol, { clock, roundTicks }: TrialPlan): Clock {
  // The names by number, such as { 0: "", 1: "ping", 2: "ack" }. A protocol either gives this table as `messages`, or
  // declares `kinds` by name, which are numbered from 1: spreading the array into an object keys them by index.
  const names = kinds === undefined ? messages : { ...["", ...Object.keys(kinds)] };
  return {
    timeOf: (tick) => (clock.kind === "event" ? tick * clock.tickMs : tick / roundTicks),
    kindOf: (kind, { isCopy, isControl }) => {
      const name = names?.[kind];
      if (name !== undefined) return name;
      // A "request" is a control message that carries no copy of the data that is spread.
      const genericName = isControl && !isCopy ? "request" : "copy";
      return kind <= LAST_UNNUMBERED_KIND ? genericName : `${genericName} ${kind}`;
    },
  };
}

/**
 * Runs a trial on the TypeScript backend, in the calling thread, and records every message. `recordTrial` and
 * `recordEnd` start from settings. Both lead to `recordOn`, which workers also call for a trial that is prepared.
 */
import * as CONTEXT from "../../../assembly/runtime/layout/context.js";
import { BrokenLaw, InputError } from "../../shared/errors.js";
import { runInline } from "../engine/inline.js";
import type { TrialPlan } from "../engine/plan/plan.js";
import { prepareGraph, prepareTrial, withCapacity } from "../engine/plan/prepare.js";
import { RECORD_SCHEMA } from "../../records/head.js";
import {
  RECORDED_NODES_MAX,
  type Recording,
  type SeenEvent,
} from "../../records/microscope/record.js";
import type { Backend, Steps } from "../../shared/kernels/backend.js";
import { watchedBackend } from "../../shared/kernels/ts.js";
import { withNodeNames } from "../../shared/node-names.js";
import { withPrograms, type ProgramHost } from "../programs/host.js";
import type { Crash } from "../programs/output.js";
import type { Protocol } from "../../protocols/protocol.js";
import { Knowledge } from "../engine/memory/knowledge.js";
import { contentOf } from "./content.js";
import { Recorder, RecordingFull, type Clock } from "./recorder.js";
import { WebSockets } from "./websocket.js";
import { NodeStates } from "./node-states.js";
import type { TrialSettings } from "../scenario/scenario.js";
import { namedParameters } from "../engine/memory/node-state.js";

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
    `--microscope shows up to ${RECORDED_NODES_MAX} nodes, got ${nodes}; try --nodes 7`,
  );
}

type Settings = Omit<TrialSettings, "workers" | "observe">;

interface Focus {
  /** Omits node state and liveness. */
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
function recordWithRetries(settings: Settings, seed: number, focus: Focus): Promise<RecordedTrial> {
  return withCapacity((capacity) =>
    prepareAndRecord({ ...settings, workers: 1, observe: true, capacity }, seed, focus),
  );
}

/** One attempt: prepares the trial's memory and graph, and records the trial. */
async function prepareAndRecord(
  settings: TrialSettings,
  seed: number,
  focus: Focus,
): Promise<RecordedTrial> {
  checkRecordable(settings.nodes);
  const prepared = prepareGraph(prepareTrial(settings), seed);
  const { recording, ending } = await recordOn(
    { ...prepared, protocol: settings.protocol, seed },
    (backend) => runInline({ ...prepared, backend }, seed).digest,
    focus,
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

type Ending<T> = { readonly result: T } | { readonly error: unknown };

/**
 * Calls `run` with an instrumented backend, and records the trial until it ends or throws.
 *
 * `backend.host` runs programs and TypeScript nodes, and is undefined for other protocols. The recorder listens to it
 * (as `host`) for logs, packet contents and states, except with `onlyMessages`. Node states come from `knowledge`,
 * which reads the engine's memory. For TypeScript nodes, `states` wraps `knowledge` and adds their own state.
 */
export async function recordOn<T>(
  { protocol, plan, memory, seed }: Recordable,
  run: (backend: Backend, host: ProgramHost | undefined) => T,
  { onlyMessages = false, endAt }: Focus,
): Promise<{ recording: Recording; ending: Ending<T>; host: ProgramHost | undefined }> {
  const { nodes } = plan;
  const { backend: engine, bundle } = await watchedBackend(memory, protocol.built);
  const backend = withPrograms(engine, protocol, { plan, seed, memory });
  const clock = clockOf(protocol, plan);
  const knowledge = new Knowledge(
    onlyMessages ? { ...protocol, knows: () => ({}) } : protocol,
    plan,
    namedParameters(protocol, plan),
    memory,
  );
  // Connect the recorder to the host and the engine, and run the trial.
  const host = onlyMessages ? undefined : backend.host;
  const states = host?.scripts && new NodeStates(host.scripts, knowledge, nodes);
  const dropsOldest = endAt !== undefined;
  const recorder = new Recorder(memory, bundle, states ?? knowledge, clock, dropsOldest);
  host?.watchLog((at, node, line) => recorder.printed(at, node, withNodeNames(line, nodes)));
  const webSockets = new WebSockets();
  host?.watchPackets((packet) =>
    recorder.posted(contentOf(packet, webSockets.read(packet)), packet.signal !== undefined),
  );
  recorder.hasEnded = (node) => host?.scripts?.hasEnded(node) === true;
  host?.watchArrivals((isRead) => recorder.delivered(isRead));
  const look = (c: number, tick: number): void => {
    recorder.look(c, tick);
    if (clock.timeOf(tick) >= (endAt ?? Infinity)) throw new RecordingOver();
  };
  bundle.listen(recorder);
  const running = backend.run((): Ending<T> => {
    try {
      return { result: run(withInspection(backend, look, memory, onlyMessages), backend.host) };
    } catch (error) {
      // Read the final states now, because the nodes exist only within `backend.run`.
      states?.readAllAgain();
      if (states && (error instanceof BrokenLaw || error instanceof RecordingOver))
        recorder.askAll(nodes);
      return { error };
    }
  });
  const ending = await running.finally(() => bundle.listen(undefined));
  const error = "error" in ending ? ending.error : undefined;
  const broken = violationEvent(error);
  // Build the recording. It ends at the violation, if any, although the trial ran on to the end of that step.
  const until = broken?.at ?? clock.timeOf(recorder.lastTick);
  const recording: Recording = {
    heading: {
      schema: RECORD_SCHEMA,
      kind: "messages",
      title: protocol.title,
      protocol: protocol.id,
      nodes,
      unit: plan.clock.kind === "event" ? "ms" : "rounds",
      until,
      isWhole: !(error instanceof RecordingFull),
      ...(recorder.from === undefined ? {} : { from: recorder.from }),
      seed,
      ...(protocol.kinds === undefined ? {} : { kinds: { ...protocol.kinds } }),
    },
    events: eventsUntil(
      withDeaths(recorder.finish(), backend.host?.output().crashes ?? []),
      until,
      broken,
    ),
  };
  return { recording, ending, host: backend.host };
}

/** Adds events for nodes whose program crashed. Such a node stays down, even if a restart was planned. */
function withDeaths(events: readonly SeenEvent[], crashes: readonly Crash[]): readonly SeenEvent[] {
  if (crashes.length === 0) return events;
  const deaths = crashes.map(({ node, ms, cause }): SeenEvent => ({
    at: ms,
    node,
    is: "down",
    cause,
  }));
  const diedAt = new Map(crashes.map(({ node, ms }) => [node, ms]));
  const isStatusAfterDeath = (event: SeenEvent): boolean =>
    "is" in event && event.at >= (diedAt.get(event.node) ?? Infinity);
  return [...events.filter((event) => !isStatusAfterDeath(event)), ...deaths].sort(
    (one, other) => one.at - other.at,
  );
}

/**
 * The events up to `until`, followed by the violation, if any. Without one, messages sent exactly at `until` are
 * dropped: on a round clock a trial ends as the next round begins, so they are never received.
 */
function eventsUntil(events: readonly SeenEvent[], until: number, broken?: SeenEvent): SeenEvent[] {
  const seen = events.filter((event) => {
    const isNeverReceived =
      broken === undefined && "message" in event && event.at === until && until > 0;
    return event.at <= until && !isNeverReceived;
  });
  return broken === undefined ? seen : [...seen, broken];
}

/**
 * The event for a violated invariant (`BrokenLaw`). A node's death, which is the case with a `stack`, is not included,
 * because it has its own event.
 */
function violationEvent(error: unknown): SeenEvent | undefined {
  if (!(error instanceof BrokenLaw) || error.broken.stack !== undefined) return undefined;
  const { at, node, law } = error.broken;
  return { at, ...(node === undefined ? {} : { node }), broken: law };
}

/**
 * Wraps a backend so that its steps call `look` in each tick, after all nodes have acted. `c` is the address of the
 * worker's context.
 */
function withInspection(
  backend: Backend,
  look: (c: number, tick: number) => void,
  memory: WebAssembly.Memory,
  skipsIdleTicks: boolean,
): Backend {
  const words = new Uint32Array(memory.buffer);
  return {
    ...backend,
    steps: (symbol): Steps => {
      const steps = backend.steps(symbol);
      return {
        ...steps,
        // Churn can take a node down in any tick, so report work as always due, which makes each tick run.
        ...(skipsIdleTicks ? {} : { nextWork: () => 0 }),
        act: (c) => {
          steps.act(c);
          look(c, words[(c >>> 2) + CONTEXT.TICK]!);
        },
      };
    },
  };
}

/** Converts ticks to times, and message kinds to names, for the recording. */
function clockOf({ kinds, messages }: Protocol, { clock, roundTicks }: TrialPlan): Clock {
  // The names by kind number, such as { 0: "", 1: "ping", 2: "ack" }. Declared kinds are numbered from 1.
  const names = kinds === undefined ? messages : { ...["", ...Object.keys(kinds)] };
  return {
    timeOf: (tick) => (clock.kind === "event" ? tick * clock.tickMs : tick / roundTicks),
    kindOf: (kind, { isCopy, isControl }) => {
      const genericName = isCopy || !isControl ? "copy" : "request";
      // An unnamed kind is called "copy" if it carries what is spread, and "request" if it does not. Kinds 0 to 2 share
      // these two plain names. Any further kind gets its number, as in "request 3", to tell it from them.
      return names?.[kind] ?? (kind <= 2 ? genericName : `${genericName} ${kind}`);
    },
  };
}

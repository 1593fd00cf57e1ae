/**
 * Records the events of a trial for the microscope, the page that draws each message: messages and their fates, changes
 * of node state, faults and log lines. The trial runs on one worker. In each tick, the engine first delivers the
 * messages that are due, one at a time, and then lets the nodes act on their turn.
 *
 * The engine calls the methods of `Witness`, from `sent` to `taken`. It passes addresses in its memory: `c` is that of
 * the worker's context (its settings and state), and `m` that of a message. Both are records of u32 words.
 * record-trial.ts calls `look` after each tick. For nodes that run a program, it also adds what the engine does not
 * know: a packet's content (`describeNextPacket`), and whether a socket read it (`delivered`).
 *
 * Messages are numbered from 1. An event names its cause in `after`: the number of the message that its node was
 * handling. A "stream message" carries TCP data, which a node reads only after all of the tick's packets have arrived.
 * The cause of what it does then is taken to be the last stream message that reached it in that tick.
 */
import * as CONTEXT from "../../../../assembly/runtime/layout/context.js";
import {
  CONTROL,
  COPY,
  COUNTING_FLAGS,
  KIND_BYTE,
  KIND_NUMBER,
  MESSAGE_FROM,
  MESSAGE_INFO,
  MESSAGE_PAYLOAD,
  MESSAGE_TO,
} from "../../../../assembly/runtime/layout/message.js";
import {
  RECORDED_MESSAGES_MAX,
  VALUE_CHARS_MAX,
  type SeenChange,
  type SeenEvent,
  type SeenMessage,
} from "../records/record.js";
import type { WatchedBundle } from "../../../kernels/backend/ts.js";
import type { Witness } from "../../../kernels/witness.js";
import { UNNAMED, type Content } from "./content.js";
import { lastPart, renumberMessages } from "./last-part.js";
import type { News } from "./node-states.js";

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

type NodeStatus = "up" | "down" | "paused";

interface InFlightMessage {
  /** The message's event, which is updated when it arrives, waits or is lost. */
  readonly seen: Mutable<SeenMessage>;
  /** Identifies the message among those that are due in the same tick. */
  readonly key: string;
}

/** Thrown to stop the trial at the limit of messages or events, because a page with more is slow to open. */
export class RecordingFull extends Error {}

/** Events need their own limit, because nodes may log or change state without sending messages. */
const EVENTS_MAX = 4 * RECORDED_MESSAGES_MAX;
/** With `dropsOldest`, the recording is trimmed to this many events whenever it reaches twice as many. */
const LAST_EVENTS = 20_000;

/** Limits the distinct message names. Each has a button on the page, and names with an id would give thousands. */
const NAMES_MAX = 40;

/** Two conversions from the engine's numbers to the terms of a recording: ticks to times, and kinds to names. */
export interface Clock {
  /** Time of a tick in the unit of the recording. */
  readonly timeOf: (tick: number) => number;
  /** The name of a kind of message. A copy carries the data that is spread; a control message is, say, a request. */
  readonly kindOf: (
    kind: number,
    flags: { readonly isCopy: boolean; readonly isControl: boolean },
  ) => string;
}

export class Recorder implements Witness {
  events: SeenEvent[] = [];
  /** The time at which the recording begins, if older events were dropped. */
  from: number | undefined;
  /** The tick of the last call of `look`. */
  lastTick = 0;
  /** Whether a node is down only because its process has ended, so that its machine still answers TCP. */
  hasEnded: (node: number) => boolean = () => false;
  readonly #words: Uint32Array;
  /** The engine's functions. */
  readonly #bundle: WatchedBundle;
  /** Reports the changes ("news") in each node's state. */
  readonly #stateChanges: News;
  readonly #dropsOldest: boolean;
  readonly #clock: Clock;
  /** Messages in flight, by the tick in which they are due. */
  readonly #inFlight = new Map<number, InFlightMessage[]>();
  readonly #nodeStatuses: NodeStatus[] = [];
  readonly #messageNames = new Set<string>();
  /** The numbers of the messages that carry stream data and have not arrived yet. */
  readonly #streamMessages = new Set<number | undefined>();
  /** For each node: the number of the last stream message that reached it in this tick. */
  readonly #lastStreamMessage = new Map<number, number>();
  /** The content of the packet that the engine is about to report. */
  #nextContent: Content | undefined;
  /** The last recorded list of partitioned nodes, joined with commas for comparison. */
  #cutOffNodes = "";
  #messageCount = 0;
  /**
   * The delivery that is being handled: the receiver, and the message's number unless it is a timer. Undefined while
   * nodes act on their turn.
   */
  #handling: { readonly node: number; readonly message?: number } | undefined;
  /** The event of the last message that arrived, kept for `delivered` and for a duplicate that may follow. */
  #lastArrival:
    | { readonly seen: Mutable<SeenMessage> | undefined; readonly isDuplicate: boolean }
    | undefined;

  /** @param dropsOldest whether a full recording drops its oldest events and continues, instead of stopping */
  constructor(
    memory: WebAssembly.Memory,
    bundle: WatchedBundle,
    states: News,
    clock: Clock,
    dropsOldest = false,
  ) {
    this.#dropsOldest = dropsOldest;
    this.#words = new Uint32Array(memory.buffer);
    this.#bundle = bundle;
    this.#stateChanges = states;
    this.#clock = clock;
  }

  /** A message or a timer is on its way, and due in `ticks`. */
  sent(c: number, m: number, ticks: number): void {
    const info = this.#word(m, MESSAGE_INFO);
    const isTimer = (info & COUNTING_FLAGS) === 0;
    if (isTimer) return;
    const tick = this.#word(c, CONTEXT.TICK);
    const kind = this.#kindOf(info);
    const seen = this.#recordMessage(
      tick,
      kind,
      this.#word(m, MESSAGE_FROM),
      this.#word(m, MESSAGE_TO),
    );
    seen.arrives = this.#clock.timeOf(tick + ticks);
    this.#addInFlight(tick + ticks, { seen, key: this.#keyOf(m) });
  }

  /** The network loses a message as it is sent. */
  lost(c: number, from: number, to: number, kind: number): void {
    const seen = this.#recordMessage(this.#word(c, CONTEXT.TICK), this.#kindOf(kind), from, to);
    seen.lost = "on its way";
  }

  /** A message that is due is lost at its receiver. */
  gone(c: number, m: number): void {
    const inFlight = this.#removeInFlight(this.#word(c, CONTEXT.TICK), m);
    if (inFlight === undefined) return;
    const { seen } = inFlight;
    const isRefused = seen.connection !== undefined && this.hasEnded(seen.to);
    seen.lost = isRefused ? "at a closed port" : "at its receiver";
  }

  /** A message that is due has to wait `ticks` longer for its receiver. */
  waiting(c: number, m: number, ticks: number): void {
    const tick = this.#word(c, CONTEXT.TICK);
    const inFlight = this.#removeInFlight(tick, m);
    if (inFlight === undefined) return;
    inFlight.seen.arrives = this.#clock.timeOf(tick + ticks);
    this.#addInFlight(tick + ticks, inFlight);
  }

  /** The engine has finished with the previous message, and takes the next from its inbox. `m` is 0 if none is left. */
  taken(c: number, m: number): void {
    // A preview is an extra pass over the inbox. The same messages are delivered afterwards.
    const isOnlyPreview = this.#word(c, CONTEXT.INBOX_PREVIEW) !== 0;
    if (isOnlyPreview) return;
    const tick = this.#word(c, CONTEXT.TICK);
    this.#finishHandling(c, tick);
    if (m === 0) return;

    // Find the message's event. A timer has none.
    // The engine delivers a duplicate right after its original, from one fixed address. The two share one event.
    const isDuplicate = m === this.#word(c, CONTEXT.SECOND_COPY_AT);
    const seen = isDuplicate ? this.#lastArrival?.seen : this.#removeInFlight(tick, m)?.seen;
    const message = seen?.message;
    this.#lastArrival = { seen, isDuplicate };

    // Remember the message as the cause of what its receiver does next. `delete` returns whether it was in the set.
    const node = this.#word(m, MESSAGE_TO);
    const isStream = this.#streamMessages.delete(message);
    if (isStream) this.#lastStreamMessage.set(node, message!);
    this.#handling = message === undefined ? { node } : { node, message };
  }

  /** Records the faults and state changes of all nodes. Called at the start, and when all have acted in a tick. */
  look(c: number, tick: number): void {
    this.#finishHandling(c, tick);
    this.lastTick = tick;
    this.#inFlight.delete(tick);
    const at = this.#clock.timeOf(tick);
    this.#recordStatusChanges(c, at);
    this.#recordPartitionChange(c, at);
    this.recordAllStates(this.#word(c, CONTEXT.NODES));
    this.#lastStreamMessage.clear();
    if (this.#dropsOldest) this.#dropOldEvents();
    else if (this.events.length > EVENTS_MAX) throw new RecordingFull();
  }

  #dropOldEvents(): void {
    if (this.events.length <= 2 * LAST_EVENTS) return;
    this.from = this.events.at(-LAST_EVENTS)!.at;
    this.events = lastPart(this.events, this.from);
  }

  /** Records the state changes of all nodes. */
  recordAllStates(nodes: number): void {
    if (!this.#stateChanges.hasChanged()) return;
    for (let node = 0; node < nodes; node++)
      this.#recordState(this.lastTick, node, this.#lastStreamMessage.get(node));
  }

  /**
   * Stores the content of the packet that the engine reports next.
   * @param isStream whether this is stream data, which is read only after all of the tick's packets arrive
   */
  describeNextPacket(content: Content, isStream: boolean): void {
    const nextMessage = this.#messageCount + 1;
    if (isStream) this.#streamMessages.add(nextMessage);
    if (this.#messageNames.size < NAMES_MAX) this.#messageNames.add(content.kind);
    this.#nextContent = this.#messageNames.has(content.kind)
      ? content
      : { ...content, kind: UNNAMED };
  }

  /** Records whether a socket of the receiver read the message that arrived last, which the engine does not know. */
  delivered(isRead: boolean): void {
    const { seen, isDuplicate } = this.#lastArrival!;
    if (seen === undefined) return;
    const isDatagram = seen.connection === undefined;
    if (isDuplicate && isRead && isDatagram) seen.twice = true;
    if (!isDuplicate && !isRead) seen.lost = "at a closed port";
  }

  /** Records a line of a node's log. */
  printed(at: number, node: number, line: string): void {
    const log = line.length > VALUE_CHARS_MAX ? `${line.slice(0, VALUE_CHARS_MAX - 1)}…` : line;
    this.events.push({ at, node, log });
  }

  /** All events in order of time. */
  finish(): readonly SeenEvent[] {
    return this.from === undefined ? this.events : renumberMessages(this.events);
  }

  /** Ends the current delivery, and records the state change that it caused. */
  #finishHandling(c: number, tick: number): void {
    // Flush the replies from the engine's outbox now, while `#handling` still names their cause.
    this.#bundle.sendPosted(c);
    if (this.#handling !== undefined)
      this.#recordState(tick, this.#handling.node, this.#handling.message);
    this.#handling = undefined;
  }

  /** @param after the number of the message that caused the change */
  #recordState(tick: number, node: number, after?: number): void {
    const knows = this.#stateChanges.newsOf(node);
    if (knows === undefined) return;
    const change: SeenChange = { at: this.#clock.timeOf(tick), node, knows };
    this.events.push(after === undefined ? change : { ...change, after });
  }

  #recordMessage(tick: number, kind: string, from: number, to: number): Mutable<SeenMessage> {
    if (this.#messageCount === RECORDED_MESSAGES_MAX && !this.#dropsOldest)
      throw new RecordingFull();
    // The cause is the message that the sender is handling, or else the last stream data that it got in this tick.
    const after =
      this.#handling?.node === from ? this.#handling.message : this.#lastStreamMessage.get(from);
    const seen: Mutable<SeenMessage> = {
      at: this.#clock.timeOf(tick),
      message: ++this.#messageCount,
      kind,
      from,
      to,
      ...(after === undefined ? {} : { after }),
      ...this.#nextContent,
    };
    this.#nextContent = undefined;
    this.events.push(seen);
    return seen;
  }

  #addInFlight(due: number, inFlight: InFlightMessage): void {
    const others = this.#inFlight.get(due);
    if (others === undefined) this.#inFlight.set(due, [inFlight]);
    else others.push(inFlight);
  }

  #removeInFlight(tick: number, m: number): InFlightMessage | undefined {
    const inFlight = this.#inFlight.get(tick) ?? [];
    const key = this.#keyOf(m);
    const index = inFlight.findIndex((each) => each.key === key);
    return index < 0 ? undefined : inFlight.splice(index, 1)[0];
  }

  #keyOf(m: number): string {
    const kind = this.#word(m, MESSAGE_INFO) & KIND_BYTE;
    return [
      this.#word(m, MESSAGE_TO),
      this.#word(m, MESSAGE_FROM),
      kind,
      this.#word(m, MESSAGE_PAYLOAD),
    ].join();
  }

  /** @param info the number of a message's kind in the low bits, and any flags above it */
  #kindOf(info: number): string {
    const flags = { isCopy: (info & COPY) !== 0, isControl: (info & CONTROL) !== 0 };
    return this.#clock.kindOf(info & KIND_NUMBER, flags);
  }

  /** Records each node that has gone down, paused or come back. */
  #recordStatusChanges(c: number, at: number): void {
    const canGoDown = this.#word(c, CONTEXT.MORTAL) !== 0;
    const canPause = this.#word(c, CONTEXT.PAUSING_OUTAGES) !== 0;
    if (!canGoDown && !canPause) return;
    for (let node = 0; node < this.#word(c, CONTEXT.NODES); node++) {
      const status = this.#statusOf(c, node);
      const previous = this.#nodeStatuses[node] ?? "up";
      if (status !== previous) this.events.push({ at, node, is: status });
      this.#nodeStatuses[node] = status;
    }
  }

  /** Records the list of nodes that a partition cuts off (`apart`), if it has changed. */
  #recordPartitionChange(c: number, at: number): void {
    // CUT_END ends the id range that one active partition cuts off, and FURTHER_CUTS counts the other active ones.
    const hasPartitions = this.#word(c, CONTEXT.CUT_END) + this.#word(c, CONTEXT.FURTHER_CUTS) > 0;
    const apart: number[] = [];
    if (hasPartitions) {
      for (let node = 0; node < this.#word(c, CONTEXT.NODES); node++)
        if (this.#bundle.isCutOff(c, node)) apart.push(node);
    }
    if (apart.join() === this.#cutOffNodes) return;
    this.#cutOffNodes = apart.join();
    this.events.push({ at, apart });
  }

  #statusOf(c: number, node: number): NodeStatus {
    if (this.#bundle.isUp(c, node) !== 1) return "down";
    return this.#bundle.isPaused(c, node) === 1 ? "paused" : "up";
  }

  /** Reads u32 number `index` of the record at byte `address`. */
  #word(address: number, index: number): number {
    return this.#words[(address >>> 2) + index]!;
  }
}

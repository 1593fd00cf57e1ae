/**
 * A plain reference implementation of Serf's user events, used to test the simplifications of the model serf-event. It
 * is slow and has its own random numbers, so only distributions can be compared.
 *
 * An event gets the Lamport time of the member that creates it. A member that receives a new event delivers it (to its
 * application), remembers it in a buffer, and queues it for gossip. Members also periodically exchange their buffers.
 */
import { seededStream } from "../../shared/seeded.js";

export interface ExactSettings {
  readonly nodes: number;
  readonly events: number;
  readonly eventIntervalMs: number;
  readonly eventBytes: number;
  /** A member remembers the events of this many recent Lamport times, and drops older events. */
  readonly bufferTimes: number;
  /** How many times a member sends each event. */
  readonly transmitLimit: number;
  /** The time between a member's turns. */
  readonly gossipMs: number;
  /** The number of peers that get a packet in each turn. */
  readonly gossipNodes: number;
  readonly latencyMs: number;
  readonly lossRatio: number;
  /** The length of the run. */
  readonly untilMs: number;
  /** The time between a member's exchanges; 0 = none. */
  readonly pushPullMs: number;
}

export interface ExactOutcome {
  /** For each event, the time from its creation until the last node delivered it. Infinity when not all did. */
  readonly spreadMs: readonly number[];
  readonly deliveredShare: number;
  /** Gossiped copies received per delivery. */
  readonly copiesPerDelivery: number;
  /** Copies that a member dropped as too old, although it had never delivered their event. */
  readonly tooOld: number;
  readonly queueDepthMax: number;
}

interface UserEvent {
  readonly id: number;
  readonly lamportTime: number;
}
/** The events that a member has seen with one Lamport time. */
interface BufferEntry {
  readonly lamportTime: number;
  readonly events: UserEvent[];
}
interface Queued {
  readonly event: UserEvent;
  /** Higher for an event that was queued later. */
  readonly order: number;
  /** How many times it has been sent. */
  transmits: number;
}
interface Member {
  /** The Lamport time that its next event gets. */
  clock: number;
  /** A ring, indexed by Lamport time modulo `bufferTimes`. */
  readonly buffer: (BufferEntry | undefined)[];
  /** The ids of all events that it has delivered. This serves only for measuring. */
  readonly delivered: Set<number>;
  queue: Queued[];
  /** The millisecond within a gossip interval at which the member acts. */
  readonly phase: number;
  /** The offset of its full state exchanges, in gossip intervals. */
  readonly exchangePhase: number;
}
type Arrival = () => void;
type Stream = ReturnType<typeof seededStream>;

const PACKET_BYTES_MAX = 1400;
const PACKET_HEADER_BYTES = 2;
/** The length and the type tag that precede each event in a packet. */
const EVENT_HEADER_BYTES = 3;
/** An arbitrary id that separates this file's random numbers from others with the same seed. */
const STREAM_ID = 7;

export function runExactly(settings: ExactSettings, seed: number): ExactOutcome {
  const run = new ExactRun(settings, seed);
  for (let ms = 0; ms < settings.untilMs; ms++) run.step(ms);
  return run.outcome();
}

class ExactRun {
  readonly #settings: ExactSettings;
  readonly #stream: Stream;
  readonly #members: readonly Member[];
  /** By event id: the time of its creation, and of its latest delivery. */
  readonly #createdAt: number[] = [];
  readonly #lastDeliveredAt: number[] = [];
  /** The messages that arrive in each millisecond. */
  readonly #due: Arrival[][] = [];
  #now = 0;
  #copies = 0;
  #tooOld = 0;
  #nextQueueOrder = 0;
  #queueDepthMax = 0;

  constructor(settings: ExactSettings, seed: number) {
    const { nodes, bufferTimes, gossipMs, pushPullMs } = settings;
    const stream = seededStream(seed, STREAM_ID);
    this.#settings = settings;
    this.#stream = stream;
    this.#members = Array.from({ length: nodes }, () => ({
      clock: 1,
      delivered: new Set<number>(),
      queue: [],
      phase: stream.below(gossipMs),
      buffer: new Array<undefined>(bufferTimes).fill(undefined),
      exchangePhase: stream.below(Math.max(1, Math.round(pushPullMs / gossipMs))),
    }));
  }

  /** Simulates one millisecond. */
  step(ms: number): void {
    const { events, eventIntervalMs, gossipMs } = this.#settings;
    this.#now = ms;
    for (const arrival of this.#due[ms] ?? []) arrival();
    this.#due[ms] = [];
    // Event n is created at n * eventIntervalMs.
    const id = ms / eventIntervalMs;
    if (Number.isInteger(id) && id < events) this.#createEvent(id);
    this.#members.forEach((member, memberIndex) => {
      if (ms % gossipMs === member.phase) this.#takeTurn(member, memberIndex);
    });
  }

  outcome(): ExactOutcome {
    const { nodes } = this.#settings;
    const reached = this.#createdAt.map(
      (_, id) => this.#members.filter(({ delivered }) => delivered.has(id)).length,
    );
    const deliveries = reached.reduce((sum, count) => sum + count, 0);
    return {
      spreadMs: this.#createdAt.map((at, id) =>
        reached[id] === nodes ? this.#lastDeliveredAt[id]! - at : Infinity,
      ),
      deliveredShare: deliveries / (nodes * this.#createdAt.length),
      copiesPerDelivery: this.#copies / deliveries,
      tooOld: this.#tooOld,
      queueDepthMax: this.#queueDepthMax,
    };
  }

  #createEvent(id: number): void {
    const member = this.#members[this.#stream.below(this.#settings.nodes)]!;
    const event = { id, lamportTime: member.clock };
    this.#createdAt[id] = this.#now;
    this.#handle(member, event);
    this.#enqueue(member, event);
  }

  #takeTurn(member: Member, memberIndex: number): void {
    const { gossipMs, pushPullMs } = this.#settings;
    this.#gossip(member, memberIndex);
    const turnsPerExchange = Math.round(pushPullMs / gossipMs);
    const turn = Math.floor(this.#now / gossipMs);
    const isExchangeDue =
      turnsPerExchange > 0 && (turn + member.exchangePhase) % turnsPerExchange === 0;
    if (isExchangeDue) this.#exchange(member, memberIndex);
  }

  /**
   * Delivers an event unless it is too old or a duplicate, like Serf's handleUserEvent.
   * @returns true for an event that is new
   */
  #handle(member: Member, event: UserEvent): boolean {
    const { bufferTimes } = this.#settings;
    const { lamportTime } = event;
    member.clock = Math.max(member.clock, lamportTime + 1);
    const isTooOld = member.clock > bufferTimes && lamportTime < member.clock - bufferTimes;
    if (isTooOld) {
      if (!member.delivered.has(event.id)) this.#tooOld++;
      return false;
    }
    const place = lamportTime % bufferTimes;
    const seen = member.buffer[place];
    if (seen?.lamportTime === lamportTime) {
      if (seen.events.some(({ id }) => id === event.id)) return false;
      seen.events.push(event);
    } else {
      // The place is empty, or holds an older Lamport time, which is now forgotten.
      member.buffer[place] = { lamportTime, events: [event] };
    }
    member.delivered.add(event.id);
    this.#lastDeliveredAt[event.id] = this.#now;
    return true;
  }

  #enqueue(member: Member, event: UserEvent): void {
    member.queue.push({ event, order: this.#nextQueueOrder++, transmits: 0 });
    this.#queueDepthMax = Math.max(this.#queueDepthMax, member.queue.length);
  }

  /**
   * Fills a packet from the queue, and dequeues the events that reach the transmit limit. Like GetBroadcasts in Serf's
   * gossip library memberlist, it prefers the events with the fewest transmits, and among those the newest.
   */
  #takePacket(member: Member): UserEvent[] {
    const { eventBytes, transmitLimit } = this.#settings;
    const capacity = Math.floor(
      (PACKET_BYTES_MAX - PACKET_HEADER_BYTES) / (eventBytes + EVENT_HEADER_BYTES),
    );
    member.queue.sort((a, b) => a.transmits - b.transmits || b.order - a.order);
    const taken = member.queue.slice(0, capacity);
    for (const queued of taken) queued.transmits++;
    member.queue = member.queue.filter(({ transmits }) => transmits < transmitLimit);
    return taken.map(({ event }) => event);
  }

  #gossip(member: Member, memberIndex: number): void {
    const { gossipNodes, lossRatio } = this.#settings;
    if (member.queue.length === 0) return;
    for (const other of this.#randomPeers(memberIndex, gossipNodes)) {
      const events = this.#takePacket(member);
      if (events.length === 0) return;
      const isLost = this.#stream.below(1_000_000) < lossRatio * 1_000_000;
      if (isLost) continue;
      this.#afterLatency(() => {
        this.#copies += events.length;
        for (const event of events) if (this.#handle(other, event)) this.#enqueue(other, event);
      });
    }
  }

  /** A push-pull exchange of clock and buffer. The partner replies with its state from before the merge. */
  #exchange(member: Member, memberIndex: number): void {
    const [partner] = this.#randomPeers(memberIndex, 1);
    const clock = member.clock;
    const events = bufferedBy(member);
    this.#afterLatency(() => {
      const partnerClock = partner!.clock;
      const partnerEvents = bufferedBy(partner!);
      this.#afterLatency(() => {
        this.#merge(member, partnerClock, partnerEvents);
      });
      this.#merge(partner!, clock, events);
    });
  }

  /** Takes in the clock and the events of an exchange. These events are delivered, but not queued for gossip. */
  #merge(member: Member, clock: number, events: readonly UserEvent[]): void {
    member.clock = Math.max(member.clock, clock);
    for (const event of events) this.#handle(member, event);
  }

  #afterLatency(onArrival: Arrival): void {
    (this.#due[this.#now + this.#settings.latencyMs] ??= []).push(onArrival);
  }

  #randomPeers(memberIndex: number, wanted: number): Member[] {
    const { nodes } = this.#settings;
    const chosen = new Set<number>();
    while (chosen.size < Math.min(wanted, nodes - 1)) {
      const other = this.#stream.below(nodes);
      if (other !== memberIndex) chosen.add(other);
    }
    return [...chosen].map((other) => this.#members[other]!);
  }
}

function bufferedBy(member: Member): UserEvent[] {
  return member.buffer.flatMap((seen) => seen?.events ?? []);
}

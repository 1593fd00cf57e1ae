/**
 * A reference implementation of serf-event, used to test the model's simplifications. Like Serf and memberlist, it uses
 * objects, a ring of Lamport times and sorted queues. It is slow and has its own random numbers, so only distributions
 * can be compared.
 */
import { seededStream } from "../../shared/seeded.js";

export interface ExactSettings {
  readonly nodes: number;
  readonly events: number;
  readonly eventIntervalMs: number;
  readonly eventBytes: number;
  readonly bufferTimes: number;
  readonly transmitLimit: number;
  readonly gossipMs: number;
  readonly gossipNodes: number;
  readonly latencyMs: number;
  readonly lossRatio: number;
  readonly untilMs: number;
  readonly pushPullMs: number;
}

export interface ExactOutcome {
  /** For each event, the time from its creation until the last node delivered it. Infinity when not all did. */
  readonly spreadMs: readonly number[];
  readonly deliveredShare: number;
  /** Gossiped copies received per delivery. */
  readonly copiesPerDelivery: number;
  readonly tooOld: number;
  readonly queueDepthMax: number;
}

interface UserEvent {
  readonly id: number;
  /** Its Lamport time. */
  readonly time: number;
}
interface Queued {
  readonly event: UserEvent;
  readonly order: number;
  transmits: number;
}
interface Member {
  clock: number;
  readonly buffer: ({ time: number; readonly events: UserEvent[] } | undefined)[];
  readonly delivered: Set<number>;
  queue: Queued[];
  /** The millisecond within a gossip interval at which the member acts. */
  readonly phase: number;
  /** The offset of its full state exchanges, in gossip intervals. */
  readonly exchangePhase: number;
}
type Arrival = () => void;
type Stream = ReturnType<typeof seededStream>;

const UDP_BYTES = 1400;
const COMPOUND_BYTES = 2;
const PART_BYTES = 3;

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
    const stream = seededStream(seed, 7);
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
    const id = ms / eventIntervalMs;
    if (Number.isInteger(id) && id < events) this.#createEvent(id);
    this.#members.forEach((member, self) => {
      if (ms % gossipMs === member.phase) this.#takeTurn(member, self);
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
    const event = { id, time: member.clock };
    this.#createdAt[id] = this.#now;
    this.#handle(member, event);
    this.#enqueue(member, event);
  }

  #takeTurn(member: Member, self: number): void {
    const { gossipMs, pushPullMs } = this.#settings;
    this.#gossip(member, self);
    const every = Math.round(pushPullMs / gossipMs);
    const beat = Math.floor(this.#now / gossipMs);
    if (every > 0 && (beat + member.exchangePhase) % every === 0) this.#exchange(member, self);
  }

  /**
   * Delivers an event unless it is too old or a duplicate, like Serf's handleUserEvent.
   * @returns true for an event that is new
   */
  #handle(member: Member, event: UserEvent): boolean {
    const { bufferTimes } = this.#settings;
    member.clock = Math.max(member.clock, event.time + 1);
    if (member.clock > bufferTimes && event.time < member.clock - bufferTimes) {
      if (!member.delivered.has(event.id)) this.#tooOld++;
      return false;
    }
    const place = event.time % bufferTimes;
    const seen = member.buffer[place];
    if (seen?.time === event.time) {
      if (seen.events.some(({ id }) => id === event.id)) return false;
      seen.events.push(event);
    } else {
      member.buffer[place] = { time: event.time, events: [event] };
    }
    member.delivered.add(event.id);
    this.#lastDeliveredAt[event.id] = this.#now;
    return true;
  }

  #enqueue(member: Member, event: UserEvent): void {
    member.queue.push({ event, order: this.#nextQueueOrder++, transmits: 0 });
    this.#queueDepthMax = Math.max(this.#queueDepthMax, member.queue.length);
  }

  /** memberlist's GetBroadcasts: fewest transmits first, and among those the newest. All events have the same size. */
  #packet(member: Member): UserEvent[] {
    const { eventBytes, transmitLimit } = this.#settings;
    const capacity = Math.floor((UDP_BYTES - COMPOUND_BYTES) / (eventBytes + PART_BYTES));
    member.queue.sort((a, b) => a.transmits - b.transmits || b.order - a.order);
    const taken = member.queue.slice(0, capacity);
    for (const queued of taken) queued.transmits++;
    member.queue = member.queue.filter(({ transmits }) => transmits < transmitLimit);
    return taken.map(({ event }) => event);
  }

  #gossip(member: Member, self: number): void {
    const { gossipNodes, lossRatio } = this.#settings;
    if (member.queue.length === 0) return;
    for (const other of this.#randomPeers(self, gossipNodes)) {
      const events = this.#packet(member);
      if (events.length === 0) return;
      if (this.#stream.below(1_000_000) < lossRatio * 1_000_000) continue;
      this.#afterLatency(() => {
        this.#copies += events.length;
        for (const event of events) if (this.#handle(other, event)) this.#enqueue(other, event);
      });
    }
  }

  /** A push-pull exchange of clock and buffer. The partner replies with its state from before the merge. */
  #exchange(member: Member, self: number): void {
    const [partner] = this.#randomPeers(self, 1);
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

  /** Events from an exchange are not gossiped. */
  #merge(member: Member, clock: number, events: readonly UserEvent[]): void {
    member.clock = Math.max(member.clock, clock);
    for (const event of events) this.#handle(member, event);
  }

  #afterLatency(onArrival: Arrival): void {
    (this.#due[this.#now + this.#settings.latencyMs] ??= []).push(onArrival);
  }

  #randomPeers(self: number, wanted: number): Member[] {
    const { nodes } = this.#settings;
    const chosen = new Set<number>();
    while (chosen.size < Math.min(wanted, nodes - 1)) {
      const other = this.#stream.below(nodes);
      if (other !== self) chosen.add(other);
    }
    return [...chosen].map((other) => this.#members[other]!);
  }
}

function bufferedBy(member: Member): UserEvent[] {
  return member.buffer.flatMap((seen) => seen?.events ?? []);
}

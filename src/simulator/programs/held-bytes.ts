/**
 * Tracks the bytes that TCP still holds, in flight or in send buffers, when the last fault ends. Liveness deadlines
 * start once they have arrived. Link queues and later partitions make the arrival time unpredictable, so each packet is
 * tracked until it arrives.
 */
import { NEVER } from "../engine/environment/environment.js";
import type { EngineState } from "./engine-state.js";

interface HeldPacket {
  readonly from: number;
  readonly to: number;
  /** The sum of both nodes' start and stop counts. It changes if either goes down, which may lose the packet. */
  readonly lives: number;
}

export class HeldBytes {
  readonly #engine: EngineState;
  readonly #lives: Uint32Array;
  /** The last tick at which a fault begins or ends. */
  readonly #faultsEndTick: number;
  /** Packets in flight, by their offset in `Payloads`. */
  readonly #inFlight = new Map<number, HeldPacket>();
  /** The bytes of each stream that have not left its send buffer yet. */
  readonly #buffered = new Map<number, number>();
  /** The latest arrival or end of backoff recorded so far, as a tick. The getter `until` adds the packets in flight. */
  #until = 0;

  constructor(engine: EngineState, lives: Uint32Array) {
    this.#engine = engine;
    this.#lives = lives;
    const { outages, partitions } = engine.plan.environment;
    // The ticks at which faults begin or end. Only a repeating outage has `ends`, the tick at which it stops repeating.
    const edges = [
      ...outages.flatMap(({ from, until, ends = 0 }) => [from, until, ends]),
      ...partitions.flatMap(({ from, until }) => [from, until]),
    ];
    this.#faultsEndTick = Math.max(0, ...edges.filter((tick) => tick < NEVER));
  }

  /**
   * The tick by which the held bytes have arrived and backoff has ended. While some are in flight, it is a lower bound.
   * Reading it also forgets packets that can no longer arrive.
   */
  get until(): number {
    const { kernels, context, tick } = this.#engine;
    if (tick < this.#faultsEndTick) return this.#until;
    // The faults are over. A single packet that can still arrive means that the wait lasts at least until now.
    for (const [place, { from, to, lives }] of this.#inFlight) {
      // A node that is still paused now will never resume.
      const isEitherPaused =
        kernels.isPaused(context, from) === 1 || kernels.isPaused(context, to) === 1;
      const canArrive = lives === this.#livesOf(from, to) && !isEitherPaused;
      if (canArrive) return Math.max(this.#until, tick);
      this.#inFlight.delete(place);
    }
    return this.#until;
  }

  /** Records how many bytes are waiting in a stream's send buffer because its window is full. */
  noteBuffered(stream: number, bytes: number): void {
    if (this.#engine.tick < this.#faultsEndTick) this.#buffered.set(stream, bytes);
  }

  /**
   * Tracks a packet that the running node has sent, in two cases: the last fault has not ended yet, or the packet
   * carries bytes that were buffered before it ended.
   * @param due the earliest tick at which it arrives
   */
  noteSent(to: number, place: number, length: number, stream: number, due: number): void {
    const { kernels, context, self, tick } = this.#engine;
    const buffered = this.#buffered.get(stream) ?? 0;
    const comesFromBuffer = buffered > 0 && length > 0;
    if (comesFromBuffer) this.#buffered.set(stream, buffered - length);
    else if (tick >= this.#faultsEndTick) return; // Neither case applies.
    this.#until = Math.max(this.#until, due, kernels.stalledUntil(context, self, to));
    if (kernels.isUp(context, to) === 0) return;
    this.#inFlight.set(place, { from: self, to, lives: this.#livesOf(self, to) });
  }

  /** Stops tracking a packet that the host has taken from the network, because it arrived or bounced. */
  noteTaken(place: number): void {
    if (this.#inFlight.size === 0) return;
    const sent = this.#inFlight.get(place);
    if (sent === undefined) return;
    this.#inFlight.delete(place);
    if (sent.lives === this.#livesOf(sent.from, sent.to))
      this.#until = Math.max(this.#until, this.#engine.tick);
  }

  #livesOf(from: number, to: number): number {
    return this.#lives[from]! + this.#lives[to]!;
  }
}

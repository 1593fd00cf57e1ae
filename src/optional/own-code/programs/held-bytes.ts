/**
 * Finds the tick at which TCP has caught up after the last fault. A protocol's time to recover (its liveness deadline)
 * only starts then. TCP has caught up when:
 * - the held bytes have arrived: those that were in flight or in a send buffer when the last fault ended; and
 * - their connections are no longer stalled, that is, waiting for a retransmission timer.
 *
 * Link queues and later partitions make arrival times unpredictable, so each packet is tracked until it arrives.
 */
import { NEVER } from "../../../simulator/engine/environment/planned-faults.js";
import type { EngineState } from "./engine-state.js";

interface HeldPacket {
  readonly from: number;
  readonly to: number;
  /**
   * How often the two nodes had started or stopped, in total, when the packet was sent. If the total is higher later,
   * one of them has gone down since, which may have lost the packet.
   */
  readonly startsAndStops: number;
}

export class HeldBytes {
  readonly #engine: EngineState;
  readonly #startsAndStopsByNode: Uint32Array;
  /** The last tick at which a fault begins or ends. */
  readonly #faultsEndTick: number;
  /** The tracked packets in flight. A packet is identified by its `place`: the offset at which its bytes are stored. */
  readonly #inFlight = new Map<number, HeldPacket>();
  /** The bytes of each stream that have not left its send buffer yet. */
  readonly #buffered = new Map<number, number>();
  /** The latest tick, among those known so far, at which a tracked packet arrives or its connection's stall ends. */
  #caughtUpTick = 0;

  constructor(engine: EngineState, startsAndStopsByNode: Uint32Array) {
    this.#engine = engine;
    this.#startsAndStopsByNode = startsAndStopsByNode;
    const { outages, partitions } = engine.plan.environment;
    // The ticks at which faults begin or end. Only a repeating outage has `ends`, the tick at which it stops repeating.
    const edges = [
      ...outages.flatMap(({ from, until, ends = 0 }) => [from, until, ends]),
      ...partitions.flatMap(({ from, until }) => [from, until]),
    ];
    this.#faultsEndTick = Math.max(0, ...edges.filter((tick) => tick < NEVER));
  }

  /**
   * The tick until which bytes are held, that is, at which TCP has caught up. While held bytes are still in flight, it
   * is a lower bound. Reading it also forgets packets that can no longer arrive, so that they are not examined again.
   */
  get until(): number {
    const { kernels, context, tick } = this.#engine;
    if (tick < this.#faultsEndTick) return this.#caughtUpTick;
    // The faults are over. A single packet that can still arrive means that the wait lasts at least until now.
    for (const [place, { from, to, startsAndStops }] of this.#inFlight) {
      // A node that is still paused now will never resume.
      const isEitherPaused =
        kernels.isPaused(context, from) === 1 || kernels.isPaused(context, to) === 1;
      const haveBothStayedUp = startsAndStops === this.#startsAndStopsOf(from, to);
      const canArrive = haveBothStayedUp && !isEitherPaused;
      if (canArrive) return Math.max(this.#caughtUpTick, tick);
      this.#inFlight.delete(place);
    }
    return this.#caughtUpTick;
  }

  /** Records how many bytes are waiting in a stream's send buffer because its window is full. */
  noteBuffered(stream: number, bytes: number): void {
    if (this.#engine.tick < this.#faultsEndTick) this.#buffered.set(stream, bytes);
  }

  /**
   * Tracks a packet that the running node has sent, in two cases: the last fault has not ended yet, or the packet
   * carries bytes that were buffered before it ended.
   * @param stream identifies the sending side of the connection
   * @param due the earliest tick at which the packet arrives
   */
  noteSent(to: number, place: number, length: number, stream: number, due: number): void {
    const { kernels, context, self, tick } = this.#engine;
    const buffered = this.#buffered.get(stream) ?? 0;
    const comesFromBuffer = buffered > 0 && length > 0;
    const areFaultsOver = tick >= this.#faultsEndTick;
    if (areFaultsOver && !comesFromBuffer) return;
    if (comesFromBuffer) this.#buffered.set(stream, buffered - length);
    this.#caughtUpTick = Math.max(this.#caughtUpTick, due, kernels.stalledUntil(context, self, to));
    // There is no arrival to wait for if the receiver is down.
    if (kernels.isUp(context, to) === 0) return;
    this.#inFlight.set(place, { from: self, to, startsAndStops: this.#startsAndStopsOf(self, to) });
  }

  /** Stops tracking a packet that has left the network, because it arrived or bounced back to its sender. */
  noteTaken(place: number): void {
    if (this.#inFlight.size === 0) return;
    const sent = this.#inFlight.get(place);
    if (sent === undefined) return;
    this.#inFlight.delete(place);
    const haveBothStayedUp = sent.startsAndStops === this.#startsAndStopsOf(sent.from, sent.to);
    if (haveBothStayedUp) this.#caughtUpTick = Math.max(this.#caughtUpTick, this.#engine.tick);
  }

  #startsAndStopsOf(from: number, to: number): number {
    return this.#startsAndStopsByNode[from]! + this.#startsAndStopsByNode[to]!;
  }
}

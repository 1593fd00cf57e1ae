/**
 * Watches each message of a trial, counts duplicates and losses, and detects a message that arrives sooner than its
 * size and the link's bandwidth allow.
 */
import * as CONTEXT from "../../../../assembly/runtime/layout/context.js";
import {
  CONNECTED,
  CONTROL,
  COPY,
  COUNTING_FLAGS,
  KIND_BYTE,
  MESSAGE_FROM,
  MESSAGE_INFO,
  MESSAGE_TO,
  SIZE_MAX,
} from "../../../../assembly/runtime/layout/message.js";
import { watchedBackend } from "../../../kernels/backend/ts.js";
import type { Witness } from "../../../kernels/witness.js";
import { runInline } from "../../../simulator/engine/inline.js";
import { prepareTrial, withCapacity } from "../../../simulator/engine/plan/prepare.js";
import { withPrograms } from "../../own-code/programs/host.js";
import type { Scenario } from "../../../simulator/scenario/scenario.js";

/** The watch stops after this many deliveries. */
const DELIVERIES_MAX = 2000;

export interface Deliveries {
  /** The numbers of messages and of duplicates that the protocol received. */
  count: number;
  duplicates: number;
  /** The numbers of datagrams sent and lost. Accurate only in a trial with partitions or bandwidth limits. */
  datagrams: number;
  lost: number;
  /** The first message that arrived too soon. The watch stops there. */
  early?: EarlyMessage;
}

interface EarlyMessage {
  readonly bytes: number;
  /** The actual and the minimum possible delivery time. */
  readonly ms: number;
  readonly neededMs: number;
}

/** A message in flight: its size, the tick in which it was sent, and its minimum possible delivery time. */
interface Sent {
  readonly bytes: number;
  readonly tick: number;
  readonly neededMs: number;
}

/** Thrown to end the trial once the watch has seen enough. */
class WatchOver extends Error {}

/**
 * Runs one trial in the calling thread, and watches its messages. `withCapacity` repeats the trial with more room for
 * messages if that runs out.
 * @param neededMs the least time for a message of this many bytes
 */
export function watchDeliveries(
  scenario: Scenario,
  neededMs: (bytes: number) => number,
): Promise<Deliveries> {
  return withCapacity(async (capacity) => {
    const settings = { ...scenario, workers: 1, observe: false, capacity };
    const { protocol, seed, clock } = scenario;
    const { plan, memory } = prepareTrial(settings);
    const { backend: engine, bundle } = await watchedBackend(memory, protocol.built);
    const backend = withPrograms(engine, protocol, { plan, seed, memory });
    const watch = new DeliveryWatch(memory, clock.tickMs, neededMs);
    bundle.listen(watch, memory);
    try {
      await backend.run(() => runInline({ settings, plan, backend, memory }, seed));
    } catch (error) {
      if (!(error instanceof WatchOver)) throw error;
    } finally {
      bundle.listen(undefined);
    }
    return watch.deliveries;
  });
}

/**
 * The engine calls a `Witness` for each thing that happens to a message. It passes addresses in its memory: `c` is that
 * of the worker's context (its settings and state), and `m` that of the message. Both are records of u32 fields.
 */
class DeliveryWatch implements Witness {
  readonly deliveries: Deliveries = { count: 0, duplicates: 0, datagrams: 0, lost: 0 };
  readonly #words: Uint32Array;
  readonly #tickMs: number;
  readonly #neededMs: (bytes: number) => number;
  /** Messages in flight, by receiver, sender and kind. */
  readonly #inFlight = new Map<string, Sent[]>();

  constructor(memory: WebAssembly.Memory, tickMs: number, neededMs: (bytes: number) => number) {
    this.#words = new Uint32Array(memory.buffer);
    this.#tickMs = tickMs;
    this.#neededMs = neededMs;
  }

  sent(c: number, m: number): void {
    const flags = this.#field(m, MESSAGE_INFO);
    const isTimer = (flags & COUNTING_FLAGS) === 0;
    if (isTimer) return;
    // This field holds the size of the message being sent in its low bits (the mask SIZE_MAX), and the flag CONNECTED.
    const sizeField = this.#field(c, CONTEXT.LEAVING_SIZE);
    const isDatagram = (sizeField & CONNECTED) === 0;
    if (isDatagram) this.deliveries.datagrams++;
    // The field is not set for a message that bypassed the link model, so fall back to its fixed size.
    const bytes = Math.max(this.#fixedBytes(c, flags), sizeField & SIZE_MAX);
    const sent = { bytes, tick: this.#field(c, CONTEXT.TICK), neededMs: this.#neededMs(bytes) };
    this.#inFlight.getOrInsert(this.#keyOf(m), []).push(sent);
  }

  /** A message is delivered: the engine takes it from the inbox. Checks that it did not arrive too soon. */
  taken(c: number, m: number): void {
    // Address 0 means that no message is left.
    if (m === 0) return;
    const { deliveries } = this;
    // The engine delivers every duplicate from one fixed address.
    const isDuplicate = m === this.#field(c, CONTEXT.SECOND_COPY_AT);
    if (isDuplicate) {
      deliveries.duplicates++;
      return;
    }
    const sent = this.#removeInFlight(m);
    if (sent === undefined) return;
    const { bytes, tick, neededMs } = sent;
    const ms = (this.#field(c, CONTEXT.TICK) - tick) * this.#tickMs;
    // Allow one tick of error, because times are rounded to ticks.
    if (ms + this.#tickMs < neededMs) deliveries.early = { bytes, ms, neededMs };
    if (deliveries.early !== undefined) throw new WatchOver();
    deliveries.count++;
    if (deliveries.count === DELIVERIES_MAX) throw new WatchOver();
  }

  lost(): void {
    this.deliveries.lost++;
  }

  /** The engine also reports a message that is lost at its receiver, or has to wait for it. */
  readonly gone = ignore;
  readonly waiting = ignore;

  /** A message counts as a copy of the data that is spread, as a control message, or as both. Each has a fixed size. */
  #fixedBytes(c: number, flags: number): number {
    const copyBytes = flags & COPY ? this.#field(c, CONTEXT.COPY_BYTES) : 0;
    const controlBytes = flags & CONTROL ? this.#field(c, CONTEXT.CONTROL_BYTES) : 0;
    return copyBytes + controlBytes;
  }

  /** Removes and returns the send that matches a delivery. If several match, picks the one that could arrive first. */
  #removeInFlight(m: number): Sent | undefined {
    const candidates = this.#inFlight.get(this.#keyOf(m)) ?? [];
    if (candidates.length === 0) return undefined;
    const earliestArrivalMs = ({ tick, neededMs }: Sent): number => tick * this.#tickMs + neededMs;
    candidates.sort((a, b) => earliestArrivalMs(b) - earliestArrivalMs(a));
    return candidates.pop();
  }

  #keyOf(m: number): string {
    const kind = this.#field(m, MESSAGE_INFO) & KIND_BYTE;
    return `${this.#field(m, MESSAGE_TO)} ${this.#field(m, MESSAGE_FROM)} ${kind}`;
  }

  /** Reads u32 number `index` of the record at byte `address`. */
  #field(address: number, index: number): number {
    return this.#words[(address >>> 2) + index]!;
  }
}

function ignore(): void {
  // Only deliveries matter here.
}

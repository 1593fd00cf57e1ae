/**
 * Watches each message of a trial, counts duplicates and losses, and detects a message that arrives sooner than its
 * size and the link's bandwidth allow.
 */
import * as CONTEXT from "../../../assembly/runtime/layout/context.js";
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
} from "../../../assembly/runtime/layout/message.js";
import { watchedBackend } from "../../shared/kernels/ts.js";
import type { Witness } from "../../shared/kernels/witness.js";
import { runInline } from "../engine/inline.js";
import { prepareTrial, withCapacity } from "../engine/plan/prepare.js";
import { withPrograms } from "../programs/host.js";
import type { Scenario } from "../scenario/scenario.js";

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

interface Sent {
  readonly bytes: number;
  readonly tick: number;
  readonly neededMs: number;
}

/** Thrown to end the trial once the watch has seen enough. */
class WatchOver extends Error {}

/** @param neededMs the least time for a message of this many bytes */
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
    bundle.listen(watch);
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

/** In the Witness methods, `c` is the address of the worker's context, and `m` the address of the message. */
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
    const context = this.#words.subarray(c >>> 2);
    const word = this.#words[(m >>> 2) + MESSAGE_INFO]!;
    // A timer has none of these flags.
    if ((word & COUNTING_FLAGS) === 0) return;
    // LEAVING_SIZE holds the size of the message being sent, and a flag for a message on a connection.
    const isDatagram = (context[CONTEXT.LEAVING_SIZE]! & CONNECTED) === 0;
    if (isDatagram) this.deliveries.datagrams++;
    // LEAVING_SIZE is not set for a message that bypassed the link model, so fall back to its fixed size.
    const fixedBytes =
      (word & COPY ? context[CONTEXT.COPY_BYTES]! : 0) +
      (word & CONTROL ? context[CONTEXT.CONTROL_BYTES]! : 0);
    const bytes = Math.max(fixedBytes, context[CONTEXT.LEAVING_SIZE]! & SIZE_MAX);
    const sent = { bytes, tick: context[CONTEXT.TICK]!, neededMs: this.#neededMs(bytes) };
    const others = this.#inFlight.get(this.#keyOf(m));
    if (others === undefined) this.#inFlight.set(this.#keyOf(m), [sent]);
    else others.push(sent);
  }

  /** Matches a delivery to a send. Among indistinguishable sends, picks the one that could arrive first. */
  taken(c: number, m: number): void {
    // Address 0 means that no message is left.
    if (m === 0) return;
    const { deliveries } = this;
    const isDuplicate = m === this.#words[(c >>> 2) + CONTEXT.SECOND_COPY_AT];
    if (isDuplicate) deliveries.duplicates++;
    const candidates = isDuplicate ? [] : (this.#inFlight.get(this.#keyOf(m)) ?? []);
    if (candidates.length === 0) return;
    const earliestArrivalMs = ({ tick, neededMs }: Sent): number => tick * this.#tickMs + neededMs;
    // Sort the earliest to the end, and remove it from the messages in flight.
    candidates.sort((a, b) => earliestArrivalMs(b) - earliestArrivalMs(a));
    const { bytes, tick, neededMs } = candidates.pop()!;
    const ms = (this.#words[(c >>> 2) + CONTEXT.TICK]! - tick) * this.#tickMs;
    // Times are rounded to ticks.
    if (ms + this.#tickMs < neededMs) deliveries.early = { bytes, ms, neededMs };
    if (deliveries.early !== undefined) throw new WatchOver();
    deliveries.count++;
    if (deliveries.count === DELIVERIES_MAX) throw new WatchOver();
  }

  lost(): void {
    this.deliveries.lost++;
  }
  pushLost(): void {
    this.deliveries.lost++;
  }

  readonly gone = ignore;
  readonly waiting = ignore;

  #keyOf(m: number): string {
    const word = (index: number): number => this.#words[(m >>> 2) + index]!;
    return `${word(MESSAGE_TO)} ${word(MESSAGE_FROM)} ${word(MESSAGE_INFO) & KIND_BYTE}`;
  }
}

function ignore(): void {
  // Only deliveries matter here.
}

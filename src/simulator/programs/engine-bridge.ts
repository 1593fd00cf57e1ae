/** Implements the `World` of TypeScript nodes on top of the engine's packets, timers and counters. */
import type { NodeBundle } from "../../protocols/program.js";
import { NOTES_MAX } from "../../shared/node-notes.js";
import type { NodeProcess } from "../nodes/node-process.js";
import { PatchSet } from "../nodes/patch-set.js";
import { currentStack, withCaller, withSources } from "../nodes/stack.js";
import { PACKET, type Packet, type World } from "../nodes/world.js";
import { NodeFault } from "./fault.js";
import { DATAGRAM, REPORT, STREAM } from "./interface.js";
import { storePacket } from "./packet-header.js";
import type { RunnerParts } from "./runner.js";
import type { Streams } from "./streams.js";

/** The rounding error, in ticks, that is tolerated in a timer's due time. */
const ROUNDING = 1e-6;

/** What the bridge needs from the runner that owns the processes. */
interface BridgeHost extends Required<Pick<World, "diskOf" | "diskDelayMs" | "serve">> {
  readonly streams: Streams;
  processOf(node: number): NodeProcess;
  runningBundle(): NodeBundle;
}

export class EngineBridge {
  readonly world: World;
  /** Maps each "not simulated" message to a note that names its first caller. */
  readonly refusals = new Map<string, string>();
  readonly #parts: RunnerParts;
  readonly #host: BridgeHost;
  #connections = 0;
  /** An engine error raised during a turn. It is deferred, because the node's code could catch it. */
  #deferred: { readonly error: unknown } | undefined;

  constructor(parts: RunnerParts, host: BridgeHost) {
    this.#parts = parts;
    this.#host = host;
    this.world = this.#newWorld();
  }

  /** Throws the deferred engine error, if any. Call this when no node code is running. */
  throwDeferred(): void {
    if (this.#deferred !== undefined) throw this.#deferred.error;
  }

  #newWorld(): World {
    const { engine, calls } = this.#parts;
    const { nodes, clock } = engine.plan;
    const nowMs = (): number => engine.tick * clock.tickMs;
    return {
      nodes,
      patches: new PatchSet(),
      nowMs,
      skewMs: (node) => calls.skews.aheadMs(node),
      random: () => calls.random(),
      send: (packet) => this.#send(packet),
      setAlarm: (id, atMs) => {
        // Round up, so that a timer never fires early.
        const ticks = Math.ceil((atMs - nowMs()) / clock.tickMs - ROUNDING);
        calls.setTimer(id, Math.max(1, ticks));
      },
      // A connection takes two ids, one for each end.
      newConnection: () => 2 * this.#connections++,
      streams: this.#host.streams,
      diskOf: (node) => this.#host.diskOf(node),
      diskDelayMs: (node) => this.#host.diskDelayMs(node),
      setting: (name, otherwise) => {
        if (typeof name === "string" && Number.isFinite(otherwise))
          return calls.setting(name, otherwise);
        throw new TypeError("setting() requires a name and a number");
      },
      reportInformed: () => this.#report(REPORT.informed, 0),
      reportMember: (node, isUp) => {
        if (!Number.isInteger(node) || node < 0)
          throw new TypeError(`report.up() and report.down() require a node id, got ${node}`);
        this.#report(isUp ? REPORT.up : REPORT.down, node);
      },
      serve: (server) => this.#host.serve(server),
      print: (text) => this.#print(text),
      noteRefusal: (message) => this.#noteRefusal(message),
    };
  }

  #noteRefusal(message: string): void {
    if (this.refusals.has(message) || this.refusals.size === NOTES_MAX) return;
    const note = withCaller(message, this.#host.runningBundle(), currentStack());
    this.refusals.set(message, note);
    this.#parts.calls.note(note);
  }

  #print(text: string): void {
    this.#parts.calls.print(withSources(this.#host.runningBundle(), text));
  }

  /** @param about the node that is reported up or down; unused for `REPORT.informed` */
  #report(event: number, about: number): void {
    const { engine, calls } = this.#parts;
    const { loop } = this.#host.processOf(engine.self);
    if (loop.failure !== undefined) return;
    try {
      calls.report(event, about);
    } catch (error) {
      if (error instanceof NodeFault) loop.fail(error);
      else this.#deferred ??= { error };
    }
  }

  #send(packet: Packet): void {
    const { kind, peer, end: endpointId, number, body } = packet;
    const { payloads, calls, engine } = this.#parts;
    if (this.#deferred !== undefined) return;
    this.#host.streams.notePacket(packet);
    const place = storePacket(payloads, packet);
    // A new socket must not inherit the retransmission backoff of an old one.
    // In an `open` packet (SYN), `number` counts the earlier attempts.
    const isFirstAttempt = kind === PACKET.open && number === 0;
    if (isFirstAttempt || kind === PACKET.accept)
      engine.kernels.reconnect(engine.context, engine.self, peer);
    try {
      calls.post(
        peer,
        place,
        body.length,
        kind === PACKET.datagram ? DATAGRAM : STREAM,
        endpointId,
      );
    } catch (error) {
      this.#deferred = { error };
    }
  }
}

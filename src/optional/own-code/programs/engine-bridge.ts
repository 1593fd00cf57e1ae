/**
 * Implements `World`: everything outside the simulated process of a TypeScript node, such as time, the network and the
 * log. Most of it is passed on to `calls`, the functions that the engine also offers to WebAssembly nodes.
 */
import type { NodeBundle } from "../../../protocols/program.js";
import { NOTES_MAX } from "../../../shared/node-notes.js";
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
interface Runner extends Required<Pick<World, "diskOf" | "diskDelayMs" | "serve">> {
  readonly streams: Streams;
  processOf(node: number): NodeProcess;
  runningBundle(): NodeBundle;
}

export class EngineBridge {
  readonly world: World;
  /**
   * A refusal is the error that a node gets from an API that is not simulated. This maps each refusal's message to a
   * note for the user, which adds the place in the node's code that first caused it.
   */
  readonly refusals = new Map<string, string>();
  readonly #parts: RunnerParts;
  readonly #runner: Runner;
  #connectionCount = 0;
  /** An error that the engine raised while a node's code ran. If it were thrown at once, that code could catch it. */
  #deferred: { readonly error: unknown } | undefined;

  constructor(parts: RunnerParts, runner: Runner) {
    this.#parts = parts;
    this.#runner = runner;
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
      newConnection: () => 2 * this.#connectionCount++,
      streams: this.#runner.streams,
      diskOf: (node) => this.#runner.diskOf(node),
      diskDelayMs: (node) => this.#runner.diskDelayMs(node),
      setting: (name, defaultValue) => {
        if (typeof name === "string" && Number.isFinite(defaultValue))
          return calls.setting(name, defaultValue);
        throw new TypeError("setting() requires a name and a number");
      },
      reportInformed: () => this.#report(REPORT.informed, 0),
      reportMember: (node, isUp) => {
        if (!Number.isInteger(node) || node < 0)
          throw new TypeError(`report.up() and report.down() require a node id, got ${node}`);
        this.#report(isUp ? REPORT.up : REPORT.down, node);
      },
      serve: (server) => this.#runner.serve(server),
      print: (text) => this.#print(text),
      noteRefusal: (message) => this.#noteRefusal(message),
    };
  }

  #noteRefusal(message: string): void {
    if (this.refusals.has(message) || this.refusals.size === NOTES_MAX) return;
    const note = withCaller(message, this.#runner.runningBundle(), currentStack());
    this.refusals.set(message, note);
    this.#parts.calls.note(note);
  }

  #print(text: string): void {
    this.#parts.calls.print(withSources(this.#runner.runningBundle(), text));
  }

  /**
   * Passes on a report of the running node, unless that node's event loop has already failed.
   * @param about the node that is reported up or down; unused for `REPORT.informed`
   */
  #report(event: number, about: number): void {
    const { engine, calls } = this.#parts;
    const { loop } = this.#runner.processOf(engine.self);
    if (loop.failure !== undefined) return;
    try {
      calls.report(event, about);
    } catch (error) {
      // A NodeFault means that the node misused the API, so it fails the node. Any other error is the engine's.
      if (error instanceof NodeFault) loop.fail(error);
      else this.#deferred ??= { error };
    }
  }

  #send(packet: Packet): void {
    // For TCP, `end` identifies the sender's end of the connection. For UDP it holds a flag.
    const { kind, peer, end, body } = packet;
    const { payloads, calls, engine } = this.#parts;
    if (this.#deferred !== undefined) return;
    this.#runner.streams.notePacket(packet);
    const payloadOffset = storePacket(payloads, packet);
    // The engine keeps TCP's retransmission backoff per pair of nodes. `reconnect` clears it for a new socket.
    if (startsSocket(packet)) engine.kernels.reconnect(engine.context, engine.self, peer);
    const mode = kind === PACKET.datagram ? DATAGRAM : STREAM;
    try {
      calls.post(peer, payloadOffset, body.length, mode, end);
    } catch (error) {
      this.#deferred = { error };
    }
  }
}

/** Whether this is the first packet of a TCP socket: a client's first SYN (`open`), or a server's SYN-ACK (`accept`). */
function startsSocket({ kind, number }: Packet): boolean {
  // A SYN's `number` counts the earlier attempts to connect.
  const isFirstSyn = kind === PACKET.open && number === 0;
  return isFirstSyn || kind === PACKET.accept;
}

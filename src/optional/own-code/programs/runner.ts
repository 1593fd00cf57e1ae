/**
 * A `Runner` executes the code of nodes, at the times that `ProgramHost` decides. This file has the interface and its
 * implementation for WebAssembly nodes. The one for TypeScript nodes is in scripts.ts.
 */
import type { Program } from "../../../protocols/program.js";
import { US_PER_MS } from "../../../shared/units.js";
import type { Calls } from "./calls.js";
import { faultOf, NodeFault } from "./fault.js";
import { SeparateInstances, SharedInstance, type Instances } from "./instances.js";
import { instantiate } from "./instantiate.js";
import { STREAM } from "./interface.js";
import { moduleOf } from "./mix.js";
import type { Payloads } from "./payloads.js";
import type { EngineState } from "./engine-state.js";
import type { Tape } from "./tape.js";

/** Why a node stopped by itself. */
export interface Death {
  /** A description for the user, such as "unreachable in handle_ack". */
  readonly cause: string;
  /** For a TypeScript node, the stack frames in the user's files, innermost first. */
  readonly stack?: readonly string[];
  /** Set if a supervisor restarts the node after this delay. */
  readonly restartMs?: number;
}

/**
 * How a node stops. With "process", only the process ends: the kernel closes its sockets and keeps the page cache.
 * "machine" is a power failure.
 */
export type Ending = "process" | "machine";

/** An outgoing packet. Only packets from TypeScript nodes have a port. */
export interface SentPacket {
  readonly body: Uint8Array;
  readonly port?: number;
  /** The packet's role in its connection, such as "open". */
  readonly signal?: string | undefined;
  /** The id of the sender's end of the connection. The two ends have consecutive ids, so the other is `end ^ 1`. */
  readonly end?: number;
}

/** What a runner knows of the nodes after a trial. */
export interface RunnerOutput {
  /** The address range that holds all of the module's state. */
  readonly state?: readonly [number, number];
  /** True if the nodes revealed at run time that they spread a rumor. The exports of a Go module do not show that. */
  readonly spreads?: boolean;
  /** Bytes of an instance; 0 when one instance serves all nodes. */
  readonly instanceBytes: number;
}

/**
 * The arguments that describe a packet. Its `length` bytes are stored in `Payloads`, at the offset `place`.
 * @param how DATAGRAM or STREAM
 */
type Packet = [place: number, length: number, how: number];

/**
 * Methods that run node code throw if the node crashes. The optional ones are for nodes with sockets, an event loop or
 * a disk.
 */
export interface Runner {
  start(node: number): void;
  message(node: number, from: number, ...packet: Packet): void;
  /**
   * Handles a stream packet that bounced back to its sender.
   * @param isBeforeTimeout true if it bounced because the peer is down, and false if its connection timed out
   */
  returned?(node: number, place: number, length: number, isBeforeTimeout: boolean): void;
  /** Handles a stream packet for a node whose machine is up, but whose process has not started yet. */
  early?(node: number, from: number, place: number, length: number): void;
  /** Handles a stream packet for a node whose machine is up, but whose process has exited. */
  refuse?(node: number, from: number, place: number): void;
  timer(node: number, id: number): void;
  /** Gives the rumor to the node at which it begins. */
  inform(node: number): void;
  /** Stops a node. May be called again if the node's faults change while it is down. */
  end(node: number, ending: Ending): void;
  /** Empties the node's disk, and returns true if it held any data. */
  wipe?(node: number): boolean;
  /** Present if a node can handle all input that has waited for it in one turn. */
  readonly backlog?: Backlog;
  /** Runs after each call into a node, even one in which the node crashed. */
  afterCall?(node: number): void;
  /** false when a running node has no socket for this packet. */
  hasSocket?(node: number, from: number, place: number): boolean;
  /** Decodes a stored packet, for a listener that watches the traffic. */
  sentPacket(place: number, length: number): SentPacket;
  /** Whether this packet should be delivered, provided that the node is running. */
  shouldDeliver(node: number, ...packet: Packet): boolean;
  /**
   * Describes a node's crash, or returns undefined if the error did not come from the node.
   * @param call the name of the call that threw
   */
  deathOf(error: unknown, call: string): Death | undefined;
  output(): RunnerOutput;
}

/** The parts of a trial that a runner uses. */
export interface RunnerParts {
  readonly engine: EngineState;
  /** The host functions, which nodes call to send, set timers and so on. */
  readonly calls: Calls;
  readonly payloads: Payloads;
  /** Counts the starts and stops of each node. */
  readonly lives: Uint32Array;
}

/** Runs nodes that are instances of WebAssembly modules. */
export class ModuleRunner implements Runner {
  readonly #parts: RunnerParts;
  readonly #instances: Instances;
  /** undefined until a node has started. */
  #instanceBytes: number | undefined;
  #spreads = false;

  constructor(parts: RunnerParts, tape: Tape | undefined) {
    const { program, plan } = parts.engine;
    this.#parts = parts;
    this.#instances = instancesOf(program, (node) => newInstance(parts, node, tape), plan.nodes);
    // The host functions need the instances, to reach the memory of the node that calls them.
    parts.calls.instances = this.#instances;
  }

  start(node: number): void {
    this.#instances.create(node).start(node, this.#parts.engine.plan.nodes);
    const isFirstStart = this.#instanceBytes === undefined;
    if (!isFirstStart) return;
    // The first node that starts stands for all of them in `output`.
    this.#spreads = this.#instances.exportsOf(node).spreads?.() ?? false;
    this.#instanceBytes = this.#instances.instanceBytes;
  }

  message(node: number, from: number, place: number, length: number, how: number): void {
    const exports = this.#instances.exportsOf(node);
    // Ask the node for the address at which it wants the bytes.
    const at = exports.buffer(length) >>> 0;
    if (at === 0) throw new NodeFault(`buffer() has no space for a message of ${length} bytes`);
    this.#parts.payloads.copyTo(this.#instances.memoryOf(node), at, place, length);
    exports.message(from, at, length, how);
  }

  timer(node: number, id: number): void {
    this.#instances.exportsOf(node).timer(id);
  }

  inform(node: number): void {
    this.#instances.exportsOf(node).inform!();
  }

  end(node: number): void {
    this.#instances.end(node);
  }

  sentPacket(place: number, length: number): SentPacket {
    return { body: this.#parts.payloads.kept.bytes.subarray(place, place + length) };
  }

  /** Drops stream data if the receiver has stopped or restarted since it was sent, because that ends the stream. */
  shouldDeliver(node: number, place: number, length: number, how: number): boolean {
    const { payloads, lives } = this.#parts;
    // A stream packet is marked with the receiver's `lives` at the time of sending.
    return how !== STREAM || payloads.markOf(place, length) === lives[node];
  }

  deathOf(error: unknown, call: string): Death | undefined {
    const cause = faultOf(error);
    return cause === undefined ? undefined : { cause: `${cause}, in ${call}()` };
  }

  output(): RunnerOutput {
    const { state } = this.#instances;
    const output = { spreads: this.#spreads, instanceBytes: this.#instanceBytes ?? 0 };
    return state === undefined ? output : { ...output, state };
  }
}

/**
 * Instantiates the module that a node runs if it starts now, which may change during an upgrade.
 * @param tape records the calls into one node, by wrapping that node's imports and exports
 */
function newInstance(
  { engine, calls }: RunnerParts,
  node: number,
  tape: Tape | undefined,
): { readonly exports: object } {
  const { program, seed } = engine;
  const module = moduleOf(program, seed, node, engine.now / US_PER_MS);
  const { note, print } = calls;
  const steadyNow = (): number => engine.now;
  const instantiateWith = (imports: WebAssembly.Imports): { readonly exports: object } =>
    instantiate(module, { imports, note, print, steadyNow }, { seed, node });
  if (tape === undefined) return instantiateWith(calls.imports);
  return tape.make(node, calls.imports, instantiateWith);
}

/** All nodes share one instance if the module declares the address range of its state. Otherwise each has its own. */
function instancesOf(
  { state }: Program,
  makeInstance: (node: number) => { readonly exports: object },
  nodes: number,
): Instances {
  return state === undefined
    ? new SeparateInstances(makeInstance, nodes)
    : new SharedInstance(makeInstance, nodes, state);
}

export interface Backlog {
  /** Buffers the node's packets and timers until `wake`. */
  hold(node: number): void;
  /** Its keys are the nodes that need `wake`. */
  readonly held: ReadonlyMap<number, unknown>;
  wake(node: number): void;
}

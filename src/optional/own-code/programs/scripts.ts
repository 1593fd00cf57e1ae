/**
 * Runs TypeScript nodes for the simulator's host: starts and ends their processes, and delivers their packets and
 * timers. Each delivery is a "turn": one run of the node's event loop.
 *
 * Packets in flight are kept in a store, `payloads`. In the methods, `place` is a packet's offset in that store,
 * `length` is the size of its body, and `from` is the node that sent it.
 */
import { performance } from "node:perf_hooks";
import process from "node:process";
import type { NodeBundle } from "../../../protocols/program.js";
import { LimitReached } from "../../../shared/errors.js";
import { NOTES_MAX, type NodeNotes } from "../../../shared/node-notes.js";
import { US_PER_MS } from "../../../shared/units.js";
import { Disk, diskUse, missingFiles } from "../nodes/disk.js";
import { inSimulation } from "../nodes/globals.js";
import { checkNotExited } from "../nodes/loop.js";
import { resetFor } from "../nodes/net/segments.js";
import { NodeProcess } from "../nodes/node-process.js";
import { describeThrown } from "../nodes/stack.js";
import { PACKET, type Packet } from "../nodes/world.js";
import { EngineBridge } from "./engine-bridge.js";
import { NodeFault } from "./fault.js";
import { HeldMemory } from "./memory-limit.js";
import { moduleOf } from "./mix.js";
import { loadPacket } from "./packet-header.js";
import type {
  Backlog,
  Death,
  Ending,
  Runner,
  RunnerOutput,
  RunnerParts,
  SentPacket,
} from "./runner.js";
import { ScriptInspector } from "./script-inspector.js";
import { Streams, type StreamOutput } from "./streams.js";

/** Real time between two checks of the memory. */
const MEMORY_CHECK_MS = 10;
/** Estimates a node's memory from its code size, to decide how many trials can run at once (see bench/nodes). */
const NODE_BYTES = { least: 16_384, perChar: 2 } as const;
/** A reserved timer id that only wakes the node's event loop. The loop's own timer ids start at 1. */
const WAKE = 0;
/** The body length with which `loadPacket` reads only a packet's header. */
const HEADER_ONLY = 0;

/** The real cost of a trial's nodes. It is measured, so it is not reproducible. */
export interface ScriptWork {
  /** Processor time of the trial's thread. */
  readonly cpuMs: number;
}

export interface ScriptOutput extends StreamOutput, NodeNotes {
  readonly work?: ScriptWork;
  /** The numbers of modified files and of writes to `disk`. Zero counts are omitted. */
  readonly filesWritten?: number;
  readonly diskWrites?: number;
}

type StateListener = (atMs: number, node: number) => void;

/** Thrown at the end of a turn to tell the host that the node has died. */
class ScriptDeath extends Error {
  readonly death: Death;
  constructor(death: Death) {
    super(death.cause);
    this.death = death;
  }
}

export class ScriptHost implements Runner {
  /** The model of the nodes' TCP connections. */
  readonly streams: Streams;
  /** Reads and caches the nodes' views: the state that they expose to properties. */
  readonly inspector: ScriptInspector;
  /** The nodes that buffer their input between `hold` and `wake`, each with the ids of the timers that have fired. */
  readonly held = new Map<number, number[]>();
  readonly backlog: Backlog = this;
  /** The delay that a slow disk currently adds to a node's file operations. */
  diskDelayMs: (node: number) => number = () => 0;
  /** Gets what a node passes to `context.serve`. */
  onServe: ((server: unknown) => void) | undefined;
  readonly #parts: RunnerParts;
  /**
   * Connects the processes to the engine. It defers engine errors, which a node's code could otherwise catch, until
   * `throwDeferred` is called.
   */
  readonly #bridge: EngineBridge;
  readonly #processes: (NodeProcess | undefined)[];
  readonly #disks: (Disk | undefined)[] = [];
  /** TCP packets that arrived before their node started, by node. */
  readonly #earlyPackets = new Map<number, Packet[]>();
  /** The nodes whose process has ended, and whose machine answers with TCP resets. */
  readonly #withoutProcess = new Set<number>();
  readonly #restartCauses = new Set<string>();
  readonly #memory = new HeldMemory();
  #memoryCheckedMs = 0;
  #listener: StateListener | undefined;
  #work: ScriptWork | undefined;

  constructor(parts: RunnerParts) {
    const { nodes } = parts.engine.plan;
    this.#parts = parts;
    const bytesDelayedByFaults = parts.calls.held;
    this.streams = new Streams(parts.engine, bytesDelayedByFaults);
    this.#processes = new Array<NodeProcess | undefined>(nodes).fill(undefined);
    this.#bridge = new EngineBridge(parts, {
      streams: this.streams,
      diskOf: (node) => this.diskOf(node),
      diskDelayMs: (node) => this.diskDelayMs(node),
      serve: (server) => this.onServe?.(server),
      processOf: (node) => this.#processes[node]!,
      runningBundle: () => this.inspector.runningBundle(),
    });
    this.inspector = new ScriptInspector(parts, this.#bridge.world, this.#processes);
  }

  /** Runs the trial, with simulated globals. */
  run<T>(trial: () => T): Promise<T> {
    return inSimulation(this.#bridge.world.patches, () => {
      const startMs = threadMs();
      try {
        return trial();
      } finally {
        this.#work = { cpuMs: threadMs() - startMs };
        this.#processes.fill(undefined);
        this.inspector.invalidateViews();
      }
    });
  }

  /** Calls `listener` after each event loop turn, which is the only time a node's state can change. */
  watchStates(listener: StateListener): void {
    this.#listener = listener;
  }

  /** Describes an outgoing packet. For TCP, `signal` names its kind, such as "open", and `end` its endpoint. */
  sentPacket(place: number, length: number): SentPacket {
    const { kind, toPort: port, body, end } = loadPacket(this.#parts.payloads, place, length);
    if (kind === PACKET.datagram) return { body, port };
    const [signal] = Object.entries(PACKET).find(([, number]) => number === kind)!;
    return { body, port, signal, end };
  }

  /** Whether the node has a socket for this packet. */
  hasSocket(node: number, from: number, place: number): boolean {
    const packet = loadPacket(this.#parts.payloads, place, HEADER_ONLY, from);
    // A node that is buffering its input may still bind a socket before it reads the datagram.
    if (packet.kind === PACKET.datagram && this.held.has(node)) return true;
    return this.#processes[node]!.hasSocket(packet);
  }

  /** Whether the node's process has ended while its machine stays up, so that all its ports are closed. */
  hasEnded(node: number): boolean {
    return this.#withoutProcess.has(node);
  }

  /** Notifies the listener of `watchStates`. Runs after each call into a node, even one in which the node crashed. */
  afterCall(node: number): void {
    this.#listener?.(this.#parts.engine.now / US_PER_MS, node);
  }

  /** The node's disk, which is created on first use and survives restarts. */
  diskOf(node: number): Disk {
    return (this.#disks[node] ??= new Disk(checkNotExited));
  }

  start(node: number): void {
    const { program, seed, now } = this.#parts.engine;
    // In a trial that mixes programs, the code to run depends on the node and on the time at which it starts.
    const bundle = moduleOf(program, seed, node, now / US_PER_MS) as NodeBundle;
    const nodeProcess = new NodeProcess(bundle, node, this.#bridge.world);
    this.#processes[node] = nodeProcess;
    this.inspector.noteStart(node);
    this.#withoutProcess.delete(node);
    nodeProcess.start();
    for (const packet of this.#earlyPackets.get(node) ?? []) nodeProcess.buffer(packet);
    if (this.#earlyPackets.has(node)) nodeProcess.wake();
    this.#earlyPackets.delete(node);
    this.#finishTurn(nodeProcess);
  }

  message(node: number, from: number, place: number, length: number): void {
    const nodeProcess = this.#processes[node]!;
    const packet = loadPacket(this.#parts.payloads, place, length, from);
    if (this.held.has(node)) {
      // `engine.from` is the sender of the message being handled, so set it when the buffered packet is finally read.
      nodeProcess.loop.onInput(() => (this.#parts.engine.from = from));
      nodeProcess.buffer(packet);
    } else nodeProcess.receive(packet);
    this.#finishTurn(nodeProcess);
  }

  /** Buffers this tick's packets and timers, so that the node handles its backlog in one turn. */
  hold(node: number): void {
    if (!this.held.has(node)) this.held.set(node, []);
  }

  /** Ends a `hold`: the node handles everything that was buffered. */
  wake(node: number): void {
    const nodeProcess = this.#processes[node]!;
    const firedTimers = this.held.get(node);
    this.held.delete(node);
    nodeProcess.wake(firedTimers);
    this.#finishTurn(nodeProcess);
  }

  /**
   * Applies the `reset` fault to one node of the current shard: breaks its side of the connections to these peers, and
   * drops their bytes in flight. Call it between turns, for both sides.
   * @returns the number of broken connections
   */
  reset(node: number, isPeer: (peer: number) => boolean): number {
    this.#actAs(node);
    const count = this.#processes[node]?.sever(isPeer) ?? 0;
    // Wake the node with a timer, which is deferred if the node is paused.
    const delayTicks = 1;
    if (count > 0) this.#parts.calls.setTimer(WAKE, delayTicks);
    return count;
  }

  /** Answers a packet for a closed port with a TCP reset, if its kind calls for one. */
  refuse(node: number, from: number, place: number): void {
    const reset = resetFor(loadPacket(this.#parts.payloads, place, HEADER_ONLY, from));
    this.#actAs(node, from);
    if (reset !== undefined) this.#bridge.world.send(reset);
    this.#bridge.throwDeferred();
  }

  /** Keeps a TCP packet that arrives before the node has started, because TCP would retransmit it. */
  early(node: number, from: number, place: number, length: number): void {
    const packets = this.#earlyPackets.getOrInsert(node, []);
    packets.push(loadPacket(this.#parts.payloads, place, length, from));
  }

  /**
   * Gives an undeliverable packet back to its sender, with what happened to the peer.
   * @param isBeforeTimeout true if the packet bounced because the peer is down; false if the connection has timed out
   */
  returned(node: number, place: number, length: number, isBeforeTimeout: boolean): void {
    const { payloads, lives, engine } = this.#parts;
    const nodeProcess = this.#processes[node]!;
    const packet = loadPacket(payloads, place, HEADER_ONLY);
    const { peer } = packet;
    // A peer that has just come back up has no process until later in this tick.
    const hasNoProcess = this.#processes[peer] === undefined;
    // `lives` counts each node's starts and stops. A packet is marked with the peer's count at the time of sending.
    const hasNewProcess = hasNoProcess || payloads.markOf(place, length) !== lives[peer];
    const hasRestarted = hasNewProcess && engine.kernels.isUp(engine.context, peer) === 1;

    if (hasRestarted) nodeProcess.takeBack(packet, "restarted");
    else if (this.#withoutProcess.has(peer)) nodeProcess.takeBack(packet, "killed");
    else nodeProcess.takeBack(packet, isBeforeTimeout ? "down" : "silent");
    if (!this.held.has(node)) nodeProcess.wake();
    this.#finishTurn(nodeProcess);
  }

  timer(node: number, id: number): void {
    const nodeProcess = this.#processes[node]!;
    const bufferedTimers = this.held.get(node);
    if (bufferedTimers !== undefined) bufferedTimers.push(id);
    else if (id === WAKE) nodeProcess.wake();
    else nodeProcess.loop.fireTimers(id);
    this.#finishTurn(nodeProcess);
  }

  /** Tells the node that the rumor begins there. */
  inform(node: number): void {
    const nodeProcess = this.#processes[node]!;
    nodeProcess.inform();
    this.#finishTurn(nodeProcess);
  }

  /** Runs `event` as a turn of the node. */
  turn(node: number, event: () => void): void {
    const nodeProcess = this.#processes[node]!;
    nodeProcess.loop.turn(event);
    this.#finishTurn(nodeProcess);
  }

  /**
   * Stops a node. If only its process ends (by a kill, an upgrade, `process.exit` or an uncaught error), the machine
   * closes its sockets. Otherwise the whole machine loses power.
   */
  end(node: number, ending: Ending): void {
    if (ending === "process") {
      this.#actAs(node);
      this.#withoutProcess.add(node);
      this.#processes[node]?.closeSockets();
    } else {
      this.#withoutProcess.delete(node);
      this.#disks[node]?.volume?.losePower(this.#bridge.world.nowMs());
    }
    this.#processes[node] = undefined;
    this.inspector.invalidateViews();
    this.held.delete(node);
    this.#bridge.throwDeferred();
  }

  /** Empties the node's disk, and returns whether it had any data. */
  wipe(node: number): boolean {
    const disk = this.diskOf(node);
    const hadData = !disk.isEmpty;
    disk.clear();
    return hadData;
  }

  /** Whether to deliver a packet. Even a restarted node gets those for its old connections, and answers with resets. */
  shouldDeliver(): boolean {
    return true;
  }

  deathOf(error: unknown): Death | undefined {
    return error instanceof ScriptDeath ? error.death : undefined;
  }

  output(): RunnerOutput & ScriptOutput {
    const work = this.#work;
    const refusals = [...this.#bridge.refusals.values(), ...missingFiles(this.#disks)];
    const { code } = this.#parts.engine.program.module as NodeBundle;
    const instanceBytes = NODE_BYTES.least + NODE_BYTES.perChar * code.length;
    return {
      instanceBytes,
      ...(work && { work }),
      ...(refusals.length > 0 && { refusals }),
      ...(this.#restartCauses.size > 0 && { restarts: [...this.#restartCauses] }),
      ...diskUse(this.#disks),
      ...this.streams.output(),
    };
  }

  /** Makes `node` the engine's running node, to which the packets sent and timers set from now on belong. */
  #actAs(node: number, from = node): void {
    this.#parts.calls.open(node, from);
  }

  /**
   * Ends a turn: lets an idle process exit, drops the cached views, and checks the memory and for failures.
   * @throws the error that ended the node or the trial
   */
  #finishTurn(nodeProcess: NodeProcess): void {
    const { loop } = nodeProcess;
    nodeProcess.exitIfIdle();
    const realNowMs = realMs();
    this.inspector.invalidateViews();
    if (realNowMs - this.#memoryCheckedMs > MEMORY_CHECK_MS) this.#checkMemory(realNowMs);
    this.#bridge.throwDeferred();
    if (loop.failure === undefined) return;
    this.#throwDeath(nodeProcess, loop.failure.error);
  }

  /** Prints the error that ended a process, and throws it as a death, with the restart delay if there is one. */
  #throwDeath(nodeProcess: NodeProcess, error: unknown): never {
    const death = describeThrown(nodeProcess.bundle, error);
    const { calls } = this.#parts;
    calls.endLine();
    calls.print([death.cause, ...death.stack].join("\n    at "));
    // A NodeFault is raised by the simulator, not by the node's code. No supervisor restarts the node after one.
    const restartMs = error instanceof NodeFault ? undefined : nodeProcess.restartMs();
    if (restartMs === undefined) throw new ScriptDeath(death);
    if (this.#restartCauses.size < NOTES_MAX) this.#restartCauses.add(death.cause);
    calls.print(`\nthe supervisor restarts the node in ${restartMs} ms`);
    throw new ScriptDeath({ ...death, restartMs });
  }

  #checkMemory(atMs: number): void {
    const { now, seed, plan } = this.#parts.engine;
    this.#memoryCheckedMs = atMs;
    const excess = this.#memory.excess(plan.nodes);
    if (excess === undefined) return;
    throw new LimitReached(`after ${now / US_PER_MS} ms (seed ${seed}), ${excess}`);
  }
}

// oxlint-disable-next-line no-restricted-properties -- It spaces the checks of memory, and has no effect on the trial.
const realMs = (): number => performance.now();

/** This thread's CPU time. */
function threadMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / US_PER_MS;
}

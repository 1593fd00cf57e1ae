/**
 * Runs user programs (WebAssembly or TypeScript) as the nodes of a trial, on a single thread. The host implements the
 * same `Steps` interface as a built-in model, so the engine provides latency, loss, outages, churn and all counters.
 */
import * as CONTEXT from "../../../../assembly/runtime/layout/context.js";
import {
  ALARM,
  CHANGE,
  COUNTING_FLAGS,
  KIND_NUMBER,
  MESSAGE_FROM,
  MESSAGE_INFO,
  MESSAGE_TO,
  PACKET_BYTES,
  PACKET_HANDLE,
  RETURNS_EARLY,
  WAITED,
} from "../../../../assembly/runtime/layout/message.js";
import { US_PER_MS } from "../../../shared/units.js";
import type { TrialPlan } from "../../../simulator/engine/plan/plan.js";
import type { Backend, Steps } from "../../../kernels/backend/backend.js";
import type { Law, LawState } from "../../../protocols/laws.js";
import type { Protocol } from "../../../protocols/protocol.js";
import { Beliefs } from "./beliefs.js";
import { Clients } from "./clients/clients.js";
import type { Load } from "./clients/protocol.js";
import { CALL } from "./deadline.js";
import { askedNodes, Laws } from "./declared/laws.js";
import { Calls } from "./calls.js";
import { NodeFaults } from "./faults.js";
import { DATAGRAM, isBundle, STREAM } from "./interface.js";
import { NodeLifecycle } from "./lifecycle.js";
import { HEADER_BYTES } from "./packet-header.js";
import { Payloads } from "./payloads.js";
import type { Crash, ProgramOutput } from "./output.js";
import { ModuleRunner, type Runner, type SentPacket } from "./runner.js";
import { ScriptHost } from "./scripts.js";
import { EngineState } from "./engine-state.js";
import type { Tape } from "./tape.js";

/** The engine's value for "no node" and "no tick". */
const NONE = 0xffffffff;

export class ProgramHost {
  /** The callbacks that the engine runs for each shard (range of nodes). */
  readonly steps: Steps = {
    receive: (context) => this.#receive(context),
    act: (context) => this.#act(context),
    measure: (context) => this.#measure(context),
    nextWork: (context) => this.#nextWork(context),
  };
  /** The runner of TypeScript nodes ("scripts"). undefined when the nodes are WebAssembly modules. */
  readonly scripts: ScriptHost | undefined;
  /** Access to the state of TypeScript nodes, through which `hearsay hunt` evaluates their properties. */
  readonly askedNodes: LawState["nodes"];
  readonly #engine: EngineState;
  /** The functions that nodes call, such as `send`, and what those have recorded. */
  readonly #calls: Calls;
  /** Executes the nodes' code. For TypeScript nodes, it is `scripts`. */
  readonly #runner: Runner;
  /** The bytes of the packets in flight. A packet's `place` is the offset of its bytes in here. */
  readonly #payloads: Payloads;
  /** Which peers each node believes to be down. */
  readonly #beliefs: Beliefs | undefined;
  /** Evaluates the properties ("laws") that a TypeScript node declares. */
  readonly #laws: Laws | undefined;
  readonly #faults: NodeFaults | undefined;
  /** The simulated clients, which send a workload's requests to the nodes. */
  readonly #clients: Clients | undefined;
  readonly #lifecycle: NodeLifecycle;
  /** The word of the engine's memory that holds a copy of `#packetHash`, so that the trial's digest includes it. */
  readonly #packetHashAt: number;
  /** Whether the trial counts each node's messages, in the field `load`. */
  readonly #countsLoad: boolean;
  /** A running hash of all the packets that have arrived. */
  #packetHash = 0;
  #hasRumorBegun = false;
  #onArrival: ((isRead: boolean) => void) | undefined;

  constructor(
    protocol: Protocol,
    { plan, seed }: { readonly plan: TrialPlan; readonly seed: number },
    { kernels }: Backend,
    memory: WebAssembly.Memory,
    tape?: Tape,
  ) {
    const engine = new EngineState(protocol.program!, plan, seed, kernels, memory);
    const parameterValues = new Map(
      Object.keys(protocol.parameters).map((name, index) => [name, plan.parameters[index]!]),
    );
    const hasTypeScriptNodes = isBundle(engine.program.module);
    this.#engine = engine;
    this.#payloads = new Payloads(hasTypeScriptNodes ? HEADER_BYTES : 0);
    // For each node, how often it has started or stopped.
    const lives = new Uint32Array(plan.nodes);
    this.#beliefs = newBeliefs(engine, parameterValues);
    this.#calls = new Calls(engine, parameterValues, {
      payloads: this.#payloads,
      beliefs: this.#beliefs,
      lives,
    });
    const parts = { engine, calls: this.#calls, payloads: this.#payloads, lives };
    const scripts = hasTypeScriptNodes ? new ScriptHost(parts) : undefined;
    this.scripts = scripts;
    this.#runner = scripts ?? new ModuleRunner(parts, tape);
    if (scripts !== undefined) this.#faults = new NodeFaults(engine, scripts);
    this.#lifecycle = new NodeLifecycle(parts, this.#runner, this.#faults, this.#beliefs);
    if (scripts !== undefined) this.askedNodes = askedNodes(engine, scripts.inspector);
    // Only a TypeScript node has `declared`: the properties and the workload that its definition lists.
    const { declared } = engine.program;
    if (declared && protocol.measures) {
      const isAlive = (node: number): boolean => this.#lifecycle.isAlive(node);
      this.#laws = new Laws(engine, scripts!.inspector, protocol.measures, isAlive);
    }
    if (declared?.workload) this.#clients = this.#newClients(scripts!, lives, parameterValues);
    this.#packetHashAt = engine.fieldAt("packetHash")!;
    this.#countsLoad = engine.fieldAt("load") !== undefined;
  }

  #newClients(
    scripts: ScriptHost,
    lives: Uint32Array,
    parameterValues: ReadonlyMap<string, number>,
  ): Clients {
    const engine = this.#engine;
    const clientSettings = Object.fromEntries(parameterValues) as Load;
    return new Clients(
      {
        engine,
        scripts,
        lives,
        crashes: this.#lifecycle.crashes,
        // The tick by which TCP has delivered everything that the faults held up.
        heldUntil: () => this.#calls.held.until,
        // Whether the nodes' stderr can be discarded.
        isQuiet: () => engine.program.isQuiet === true && this.#calls.onLog === undefined,
        // Runs the clients' callback `event` on a node's event loop, where it can hand over requests.
        turn: (node) =>
          this.#lifecycle.call(node, CALL.request, () => scripts.turn(node, this.#clients!.event)),
      },
      clientSettings,
    );
  }

  /** Runs a trial that has this host's steps. TypeScript nodes work only within this call. */
  async run<T>(trial: () => T): Promise<T> {
    return this.scripts === undefined ? trial() : await this.scripts.run(trial);
  }

  /** Delivers the messages and timers that are due in the current shard. */
  #receive(context: number): void {
    const { kernels, words } = this.#engine;
    this.#engine.context = context;
    this.#lifecycle.endPauses();
    kernels.openInbox(context);
    for (
      let message = kernels.nextMessage(context);
      message !== 0;
      message = kernels.nextMessage(context)
    ) {
      // `message` is a byte address, and `at` is the same place as an index into `words`.
      const at = message >>> 2;
      const node = words[at + MESSAGE_TO]!;
      const kind = words[at + MESSAGE_INFO]! & KIND_NUMBER;
      // ALARM is a timer, and CHANGE means that churn takes the node down or brings it back.
      if (kind === ALARM) this.#lifecycle.fireTimer(node, at);
      else if (kind === CHANGE) this.#lifecycle.followChurn(node);
      else this.#handlePacket(node, at);
    }
    this.#lifecycle.wakeHeld();
  }

  /** Applies faults, starts nodes and the rumor, and runs the clients. First starts are staggered over one period. */
  #act(context: number): void {
    const engine = this.#engine;
    const { plan, tick } = engine;
    engine.context = context;
    if (tick === 0) this.#prepareShard();
    this.#lifecycle.followOutages();
    this.#faults?.reset(); // Breaks the connections that a "reset" fault hits in this tick.
    const isFirstPeriod = tick < plan.clock.periodTicks;
    if (isFirstPeriod) this.#startActors(context);
    else if (engine.program.spreads && !this.#hasRumorBegun) this.#beginRumorIfDue();
    this.#clients?.act();
  }

  /** Each node has its turn at one tick of the period. The "actors" are the nodes whose turn is now. */
  #startActors(context: number): void {
    const { kernels } = this.#engine;
    let node = kernels.firstActor(context) >>> 0;
    for (; node !== NONE; node = kernels.nextActor(context, node) >>> 0) {
      this.#lifecycle.startIfWaiting(node);
    }
  }

  /**
   * The next tick with work for the host: a first start, the rumor or the clients. The engine handles timers and
   * faults.
   */
  #nextWork(context: number): number {
    const { kernels, plan, program, tick } = this.#engine;
    const { periodTicks, tickMs } = plan.clock;
    if (this.#clients !== undefined) return tick + 1;
    // In the first period, wake at the next node's first turn. The 0 means no lag after the start of its period.
    if (tick < periodTicks) return Math.min(kernels.nextTurn(context, 0) >>> 0, periodTicks);
    if (!program.spreads || this.#hasRumorBegun) return NONE;
    const rumorTick = Math.floor((program.rumorAtMs ?? 0) / tickMs);
    return Math.min(NONE, Math.max(tick + 1, rumorTick));
  }

  #measure(context: number): void {
    this.#engine.context = context;
    this.#beliefs?.measure(this.#engine.at(CONTEXT.FIRST), this.#engine.at(CONTEXT.END));
    this.#laws?.measure();
    this.#clients?.measure();
  }

  /** The properties that WebAssembly programs have named so far. */
  get reportedLaws(): Law[] {
    return this.#calls.laws.all;
  }

  /** Whether a WebAssembly program is measured as a failure detector but has never reported a node up or down. */
  get lacksBeliefs(): boolean {
    return (
      this.scripts === undefined && !this.#engine.program.spreads && !this.#calls.reportedMember
    );
  }

  watchLog(listener: Calls["onLog"]): void {
    this.#calls.onLog = listener;
  }

  watchPackets(listener: (packet: SentPacket) => void): void {
    this.#calls.onPost = (place, length) => listener(this.#runner.sentPacket(place, length));
  }

  /** For each datagram or TCP payload that arrives, `listener` learns whether the node has a socket for it. */
  watchArrivals(listener: (isRead: boolean) => void): void {
    this.#onArrival = listener;
  }

  /** The first node that crashed by itself. */
  get firstCrash(): Crash | undefined {
    return this.#lifecycle.crashes[0];
  }

  output(): ProgramOutput {
    const { settings, log, usesStreams, usesDatagrams, skews } = this.#calls;
    const heldUntilMs = this.#calls.held.until * this.#engine.plan.clock.tickMs;
    const crashLoop = this.#lifecycle.crashLoops.latest;
    const observedEffects = {
      ...(crashLoop && { crashLoop }),
      ...(heldUntilMs > 0 && { heldUntilMs }),
      ...(usesDatagrams && { usesDatagrams }),
      ...(skews.isSeen && { sawSkew: true }),
      ...(this.#lifecycle.hasLostDisk && { lostDisk: true }),
    } as const;
    return {
      crashes: this.#lifecycle.crashes,
      settings,
      log,
      usesStreams,
      ...observedEffects,
      ...this.#faults?.output,
      ...this.#runner.output(),
      ...(this.#clients && { clients: this.#clients.output() }),
    };
  }

  /** Runs before the first tick. The engine counts the origin, where a rumor begins, as informed from the outset. */
  #prepareShard(): void {
    const { kernels, context, program } = this.#engine;
    const origin = this.#engine.at(CONTEXT.ORIGIN);
    if (program.spreads && this.#isInShard(origin)) kernels.informOrigin(context);
    this.#lifecycle.prepareShard();
  }

  #isInShard(node: number): boolean {
    return node >= this.#engine.at(CONTEXT.FIRST) && node < this.#engine.at(CONTEXT.END);
  }

  /** Gives the rumor to the origin's program, once the program's `rumorAtMs` has passed and the origin can run. */
  #beginRumorIfDue(): void {
    if (this.#engine.now < US_PER_MS * (this.#engine.program.rumorAtMs ?? 0)) return;
    const origin = this.#engine.at(CONTEXT.ORIGIN);
    if (!this.#isInShard(origin)) return;
    if (!this.#lifecycle.isRunning(origin) || this.#lifecycle.isPaused(origin)) return;
    this.#hasRumorBegun = true;
    // Mark the origin as informed again, in case a restart in the first period cleared the mark.
    this.#engine.kernels.informOrigin(this.#engine.context);
    this.#calls.setInformed(origin, true);
    this.#lifecycle.call(origin, CALL.inform, () => this.#runner.inform(origin));
  }

  /**
   * Handles a packet, then frees its payload. Either the packet has arrived and `node` is its receiver, or nobody
   * received it and it has bounced back to `node`, its sender.
   * @param at the word index of the engine's message
   */
  #handlePacket(node: number, at: number): void {
    const { words } = this.#engine;
    const length = words[at + PACKET_BYTES]!;
    // handle = place + STREAM + RETURNS_EARLY, where both flags are optional. RETURNS_EARLY marks a packet that bounces
    // because of a connection reset rather than a timeout.
    const handle = words[at + PACKET_HANDLE]!;
    const streamFlag = handle & STREAM;
    const resetFlag = handle & RETURNS_EARLY;
    const place = handle - streamFlag - resetFlag;
    const mode = streamFlag === 0 ? DATAGRAM : STREAM;
    this.#calls.held.noteTaken(place);
    // COUNTING_FLAGS select the traffic counters of a message. A bounced packet has none of them.
    const hasArrived = (words[at + MESSAGE_INFO]! & COUNTING_FLAGS) !== 0;
    if (hasArrived) return this.#handleArrival(node, at, place, length, mode);
    // The packet has bounced. Only the sender of a stream learns of that.
    if (mode === STREAM) this.#lifecycle.returnPacket(node, place, length, resetFlag !== 0);
    this.#payloads.free(place, length);
  }

  #handleArrival(node: number, at: number, place: number, length: number, mode: number): void {
    const { words } = this.#engine;
    const from = words[at + MESSAGE_FROM]!;
    this.#recordArrival(node, from, place, length);
    const isDeliverable = this.#runner.shouldDeliver(node, place, length, mode);
    // Whether the network will deliver this packet a second time.
    const hasDuplicate = this.#engine.at(CONTEXT.INBOX_REPEAT) !== 0;
    const isRunning = this.#lifecycle.isRunning(node);

    // Only the runner of TypeScript nodes has `hasSocket`. For a WebAssembly node, only datagrams are watched.
    const isWatched = mode === DATAGRAM || (length > 0 && this.#runner.hasSocket !== undefined);
    if (isWatched) this.#onArrival?.(isRunning && this.#hasSocket(node, from, place));

    // A stream passes its bytes on only once, so it leaves them to the duplicate.
    const isLeftToDuplicate = hasDuplicate && mode === STREAM;
    if (isDeliverable && !isLeftToDuplicate) {
      // WAITED marks a delay beyond the latency, such as a stalled connection. Such packets may arrive in a burst, so
      // `hold` buffers them until the end of `#receive`, where the node reads them all at once.
      const hasWaited = mode === STREAM && (words[at + MESSAGE_INFO]! & WAITED) !== 0;
      if (hasWaited && isRunning) this.#runner.backlog?.hold(node);
      this.#lifecycle.deliver(node, from, place, length, mode);
    }
    // A duplicate still needs the payload.
    if (!hasDuplicate) this.#payloads.free(place, length);
  }

  /** Whether `node` has a socket for a packet. A WebAssembly node needs none to read it. */
  #hasSocket(node: number, from: number, place: number): boolean {
    return this.#runner.hasSocket?.(node, from, place) ?? true;
  }

  /** Counts a packet that has arrived at `node`, and adds it to the hash of all packets. */
  #recordArrival(node: number, from: number, place: number, length: number): void {
    const { kernels, context, words, tick } = this.#engine;
    kernels.countTaken(context);
    if (this.#countsLoad) kernels.countLoad(context, node);
    // Mix in the time, sender and receiver. The multipliers are the golden ratio and one of MurmurHash3's.
    const packetHash =
      Math.imul(this.#packetHash ^ tick, 0x9e3779b1) ^ (from + Math.imul(node, 0x85ebca6b));
    this.#packetHash = this.#payloads.hash(packetHash, place, length);
    words[this.#packetHashAt] = this.#packetHash;
  }
}

/** Returns undefined unless the program is measured as a failure detector. Only then does it have the field `downs`. */
function newBeliefs(
  engine: EngineState,
  parameterValues: ReadonlyMap<string, number>,
): Beliefs | undefined {
  if (engine.fieldAt("downs") === undefined) return undefined;
  // Beliefs are tracked only about a sample of the nodes. The parameter `subjects` is its size.
  const trackedCount = parameterValues.get("subjects")!;
  return trackedCount === 0 ? undefined : new Beliefs(engine, trackedCount);
}

/**
 * Replaces the backend's steps with a `ProgramHost` if the protocol is a program.
 * The result's `run` must wrap the trial.
 * @param tape records the calls into one node
 */
export function withPrograms(
  backend: Backend,
  protocol: Protocol,
  { plan, seed, memory }: { plan: TrialPlan; seed: number; memory: WebAssembly.Memory },
  tape?: Tape,
): Backend & { readonly host?: ProgramHost; readonly run: ProgramHost["run"] } {
  if (protocol.program === undefined)
    return { ...backend, run: (trial) => new Promise((resolve) => resolve(trial())) };
  const host = new ProgramHost(protocol, { plan, seed }, backend, memory, tape);
  return { ...backend, steps: () => host.steps, host, run: (trial) => host.run(trial) };
}

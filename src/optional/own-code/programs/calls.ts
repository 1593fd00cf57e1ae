/**
 * The host functions, which the simulator offers to a node's program: sending, timers, the clock, random numbers,
 * settings, reports and logging. A WebAssembly node reaches them through `imports`. For a TypeScript node, the
 * simulator calls the public methods directly. They all act for the running node, which is `engine.self`.
 */
import { isTypeScriptNode } from "../../../protocols/shared/kinds.js";
import { BrokenLaw } from "../../../shared/errors.js";
import { threefry } from "../../../kernels/random.js";
import { MS_PER_S, US_PER_MS } from "../../../shared/units.js";
import type { Beliefs } from "./beliefs.js";
import { NodeFault } from "./fault.js";
import { HeldBytes } from "./held-bytes.js";
import {
  DATAGRAM,
  DATAGRAM_BYTES_MAX,
  HOST_MODULE,
  REPORT,
  STREAM,
  STREAM_BYTES_MAX,
} from "./interface.js";
import type { Instances } from "./instances.js";
import type { Payloads } from "./payloads.js";
import { lawName, ReportedLaws } from "./reported-laws.js";
import { Skews } from "./skews.js";
import type { EngineState } from "./engine-state.js";
import { ALARM } from "../../../../assembly/runtime/layout/message.js";

/** The id of the programs' sequence of random numbers. It lies in the range reserved for the running protocol. */
export const OWN_STREAM = 0x80000000;
const TIMER_TICKS_MAX = 2 ** 30;
const LOG_LINES_MAX = 1000;
const LOG_BYTES_MAX = 4096;

/** The trial state that the host functions use. */
export interface Parts {
  /** Stores the bytes of the packets in flight. A payload's offset in this store is called its `place`. */
  readonly payloads: Payloads;
  /** Which peers each node believes to be down. undefined if the trial spreads a rumor instead. */
  readonly beliefs: Beliefs | undefined;
  /** A generation counter per node, incremented on each start and stop, used to drop stale timers and stream data. */
  readonly lives: Uint32Array;
}

export class Calls {
  /** The defaults that the program has passed to `setting` so far in this trial, by name. */
  readonly settings: Record<string, number> = {};
  readonly log: string[] = [];
  /** Receives every log line, whereas `log` keeps only the most recent ones. */
  onLog: ((atMs: number, node: number, text: string) => void) | undefined;
  /** Called just before a packet is handed to the engine. */
  onPost: ((place: number, length: number) => void) | undefined;
  /** Gives each node's wall clock, which a clock skew fault can shift. */
  readonly skews: Skews;
  usesDatagrams = false;
  /** Whether any node has reported a peer as up or down. */
  reportedMember = false;
  /** Tracks the bytes that TCP has not delivered yet when the last fault ends. */
  readonly held: HeldBytes;
  /** The state of the laws: the properties, such as "eventually X", that a program checks and reports by number. */
  readonly laws = new ReportedLaws();
  /** Assigned after construction, because the instances need `imports` first. */
  instances!: Instances;
  readonly #engine: EngineState;
  readonly #parts: Parts;
  /** The values that the run gives to settings, by name, in place of the program's defaults. */
  readonly #overrides: ReadonlyMap<string, number>;
  /** Random words that each node has used. */
  readonly #randomCount: Uint32Array;
  /** For each stream (one direction of a TCP connection), the tick at which its last bytes arrive. */
  readonly #lastArrivalByStream = new Map<number, number>();
  /** For each node, 1 if it is informed, which means that it has the rumor. */
  readonly #informed: Uint8Array;
  readonly #decoder = new TextDecoder();
  /** Printed text whose line is not complete yet. */
  #unfinishedLine = "";

  constructor(engine: EngineState, values: ReadonlyMap<string, number>, parts: Parts) {
    this.#engine = engine;
    this.skews = new Skews(engine);
    this.#parts = parts;
    this.#overrides = values;
    this.held = new HeldBytes(engine, parts.lives);
    const { nodes } = engine.plan;
    this.#randomCount = new Uint32Array(nodes);
    this.#informed = new Uint8Array(nodes);
  }

  get usesStreams(): boolean {
    return this.#lastArrivalByStream.size > 0;
  }

  /** `at` is an address in the node's memory. WASM passes integers as signed, and `>>> 0` makes them unsigned. */
  readonly imports: WebAssembly.Imports = {
    [HOST_MODULE]: {
      send: (to: number, at: number, length: number, mode: number) => {
        this.#send(to >>> 0, at >>> 0, length >>> 0, mode);
      },
      set_timer: (id: number, delay: number) => {
        this.setTimer(id >>> 0, this.#engine.ticksOf(delay));
      },
      now: () => this.skews.nowOf(this.#engine.self),
      random: () => this.random(),
      setting: (at: number, length: number, otherwise: number) =>
        this.setting(this.#text(at, length), otherwise),
      report: (event: number, about: number) => {
        this.report(event, about >>> 0);
      },
      log: (at: number, length: number) => {
        this.note(this.#text(at, length));
      },
    },
    env: {
      /** AssemblyScript: addresses of two strings, line and column. */
      abort: (_message: number, _file: number, line: number, column: number) => {
        throw new NodeFault(`abort at line ${line}, column ${column}`);
      },
    },
  };

  /**
   * Opens a call into `node`: makes it the running node, to which the host functions apply. Do this before each call.
   * @param from the sender of the message that the call delivers
   */
  open(node: number, from: number): void {
    this.#engine.self = node;
    this.#engine.from = from;
  }

  /** Called when a node stops, or when the host gives it the rumor. */
  setInformed(node: number, isInformed: boolean): void {
    this.#informed[node] = Number(isInformed);
  }

  #send(to: number, at: number, length: number, mode: number): void {
    const { self, plan } = this.#engine;
    if (to >= plan.nodes)
      throw new NodeFault(
        `send() was called for node ${to}, but there are only ${plan.nodes} nodes`,
      );
    if (mode !== DATAGRAM && mode !== STREAM)
      throw new NodeFault(`send() mode must be 0 or 1, got ${mode}`);
    const bytesMax = mode === STREAM ? STREAM_BYTES_MAX : DATAGRAM_BYTES_MAX;
    if (length > bytesMax)
      throw new NodeFault(`send() of ${length} bytes exceeds the limit of ${bytesMax}`);
    const memory = this.instances.memoryOf(self);
    if (at + length > memory.bytes.length)
      throw new NodeFault("send() buffer is outside the node's memory");
    // There is one stream per sender and receiver.
    const stream = self * plan.nodes + to;
    this.post(to, this.#parts.payloads.keep(memory, at, length), length, mode, stream);
  }

  /**
   * Sends the payload stored at `place`.
   * @param stream identifies the connection, whose packets stay in order
   */
  post(to: number, place: number, length: number, mode: number, stream: number): void {
    const { kernels, context, self, tick } = this.#engine;
    const { payloads } = this.#parts;
    this.onPost?.(place, length);
    if (mode === DATAGRAM) {
      this.usesDatagrams = true;
      kernels.sendPacket(context, self, to, place, length);
      return;
    }
    // Tag the payload with the receiver's generation, so that a restart before it arrives can be detected.
    payloads.mark(place, length, this.#parts.lives[to]!);
    // These bytes must not arrive before the stream's earlier ones, which take this many more ticks.
    const minTicks = Math.max(0, (this.#lastArrivalByStream.get(stream) ?? 0) - tick);
    // The engine delivers this handle to the receiver. A place is always even, so adding STREAM (1) marks the mode.
    const handle = place + STREAM;
    const ticks = kernels.sendOnStream(context, self, to, handle, length, minTicks);
    this.#lastArrivalByStream.set(stream, tick + ticks);
    this.held.noteSent(to, place, length, stream, tick + ticks);
  }

  /** Sets a timer, which the engine delivers as a message of the kind ALARM, tagged with the node's generation. */
  setTimer(id: number, ticks: number): void {
    const { kernels, context, self } = this.#engine;
    if (Number.isNaN(ticks)) throw new NodeFault("set_timer() delay is not a number");
    // No trial runs long enough for this timer to fire.
    if (ticks > TIMER_TICKS_MAX) return;
    kernels.setAlarm(context, self, ALARM, id, ticks, this.#parts.lives[self]!);
  }

  random(): number {
    const { seed, self } = this.#engine;
    return threefry(seed, OWN_STREAM, self, this.#randomCount[self]!++);
  }

  /** Returns the run's value for a setting, or else the default `otherwise`. Also records that default. */
  setting(name: string, otherwise: number): number {
    const { program } = this.#engine;
    // A TypeScript node's defaults are discovered once, in a small trial before the run, so they must not vary.
    const discoveredDefaults = program.settings;
    const defaultsOfThisTrial = this.settings;
    const knownDefault = Object.hasOwn(discoveredDefaults, name)
      ? discoveredDefaults[name]
      : defaultsOfThisTrial[name];
    if (isTypeScriptNode(program) && knownDefault !== undefined && knownDefault !== otherwise) {
      throw new NodeFault(
        `setting "${name}" must have one constant default, got ${knownDefault} and ${otherwise}`,
      );
    }
    defaultsOfThisTrial[name] ??= otherwise;
    return this.#overrides.get(name) ?? otherwise;
  }

  /**
   * Handles a report of the running node.
   * @param about a node for `up` and `down`, unused for `informed`, and the number of a law for all other events
   */
  report(event: number, about: number): void {
    if (event === REPORT.informed) return this.#reportInformed();
    if (event === REPORT.up || event === REPORT.down)
      return this.#reportMember(about, event === REPORT.down);
    if (event === REPORT.broken) return this.#reportViolation(about);
    // `laws` records the remaining events, such as "law 3 holds", and returns false for one that it does not know.
    const isKnownEvent = this.laws.record(this.#engine.self, event, about);
    if (!isKnownEvent) throw new NodeFault(`report() received unknown event ${event}`);
  }

  #reportInformed(): void {
    const { kernels, context, self, from, program } = this.#engine;
    const spreadsRumor = program.spreads;
    if (!spreadsRumor && isTypeScriptNode(program))
      throw new NodeFault("report.informed() requires rumorAt in the default export");
    if (!spreadsRumor) throw new NodeFault("report(INFORMED) requires an inform() export");
    if (this.#informed[self] === 0) kernels.noteInformed(context, self, from);
    this.#informed[self] = 1;
  }

  #reportMember(about: number, isDown: boolean): void {
    const { plan, program } = this.#engine;
    // Only a TypeScript node has `declared`: what the default export of its file says about it.
    if (program.declared?.reportsMembers === false)
      throw new NodeFault(
        "report.up() and report.down() require reportsMembers: true in the default export",
      );
    if (about >= plan.nodes)
      throw new NodeFault(
        `report() was called for node ${about}, but there are only ${plan.nodes} nodes`,
      );
    this.reportedMember = true;
    this.#parts.beliefs?.note(about, isDown);
  }

  /** Throws, because the running node found an invariant (a law that must always hold) violated. */
  #reportViolation(lawNumber: number): void {
    const { self } = this.#engine;
    this.endLine();
    const last = this.log.at(-1);
    throw new BrokenLaw(
      `node ${self} reports that invariant ${lawNumber} was violated after ${this.#engine.now / US_PER_MS} ms ` +
        `(seed ${this.#engine.seed})${last === undefined ? "" : `; last log: ${last}`}`,
      { law: lawName(lawNumber), node: self, at: this.#engine.now / US_PER_MS },
    );
  }

  /** Adds a line to the log. */
  readonly note = (text: string): void => {
    if (this.log.length === LOG_LINES_MAX) this.log.shift();
    const { now, self } = this.#engine;
    this.log.push(`${(now / US_PER_MS / MS_PER_S).toFixed(3)} s node ${self}: ${text}`);
    this.onLog?.(now / US_PER_MS, self, text);
  };

  /** Adds what a node writes to stdout or stderr. */
  readonly print = (text: string): void => {
    const lines = (this.#unfinishedLine + text)
      .split(/\r?\n/)
      .map((line) => line.slice(0, LOG_BYTES_MAX));
    this.#unfinishedLine = lines.pop()!;
    for (const line of lines) this.note(line);
  };

  /** Flushes an unfinished line after a call, because the next output belongs to another node or time. */
  endLine(): void {
    if (this.#unfinishedLine !== "") this.print("\n");
  }

  /** Reads UTF-8 text from the running node's memory, and cuts it off at `LOG_BYTES_MAX`. */
  #text(at: number, length: number): string {
    const { bytes } = this.instances.memoryOf(this.#engine.self);
    const start = at >>> 0;
    const end = start + Math.min(length >>> 0, LOG_BYTES_MAX);
    return this.#decoder.decode(bytes.subarray(start, end));
  }
}

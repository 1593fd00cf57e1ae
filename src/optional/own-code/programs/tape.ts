/**
 * Records the calls to one WebAssembly node in a trial, and replays them without the trial to time the node's own code.
 * The node repeats its work exactly, because its clock, random numbers and settings are the same.
 *
 * These exports of the node are recorded:
 * - `start(self, nodes)` gives it its id and the number of nodes.
 * - `message(from, at, length, how)` delivers the bytes at the address `at`. `how` means datagram or stream.
 * - `timer(id)` fires a timer.
 * - `inform()` tells it that the rumor begins there.
 */
import { threefry } from "../../../kernels/random.js";
import { nodeAlone } from "./alone.js";
import { bytesOf, copy, WORD_BYTES, type Bytes } from "./bytes.js";
import { OWN_STREAM } from "./calls.js";
import { CALL } from "./deadline.js";
import { HOST_MODULE, type NodeExports } from "./interface.js";

/** Makes an instance with these imports. */
type Instantiate = (imports: WebAssembly.Imports) => { readonly exports: object };

/** One recorded call into the node. */
interface TapedCall {
  /** The export that was called, such as CALL.start. */
  readonly kind: number;
  /** Simulated time in microseconds. */
  readonly us: number;
  /** The arguments, padded with 0: `self` and `nodes` for a start, `from` and `how` for a message, `id` for a timer. */
  readonly values: readonly [number, number];
  /** The length of a message's payload. It is 0 for other calls. */
  readonly length: number;
  /** The payload, padded to whole words. `Bytes` views one buffer both as `bytes` and as `words`. */
  readonly bytes: Bytes;
}

const NO_BYTES = bytesOf(new ArrayBuffer(0));

export class Tape {
  readonly node: number;
  readonly calls: TapedCall[] = [];
  /** The number of packets that the node sent during these calls. */
  sent = 0;
  /** The packets sent in the current call. They are added to `sent` when it returns. */
  #sentInCall = 0;

  constructor(node: number) {
    this.node = node;
  }

  get messages(): number {
    return this.calls.filter(({ kind }) => kind === CALL.message).length;
  }

  /** Creates a node's instance, and records its calls if it is the node being taped. */
  make(
    node: number,
    imports: WebAssembly.Imports,
    instantiate: Instantiate,
  ): { readonly exports: object } {
    if (node !== this.node) return instantiate(imports);
    const host = imports[HOST_MODULE] as Record<"now" | "send", (...args: unknown[]) => unknown>;
    this.#sentInCall = 0;
    const send = (...args: unknown[]): void => {
      this.#sentInCall++;
      host.send(...args);
    };
    const countingImports = { ...imports, [HOST_MODULE]: { ...host, send } };
    const exports = instantiate(countingImports).exports as NodeExports;
    // Runs after each call, so a call that crashes the node is not replayed.
    const record = (
      kind: number,
      values: TapedCall["values"],
      length = 0,
      bytes = NO_BYTES,
    ): void => {
      this.calls.push({ kind, us: host.now() as number, values, length, bytes });
      this.sent += this.#sentInCall;
      this.#sentInCall = 0;
    };
    return {
      exports: {
        ...exports,
        start: (self: number, nodes: number) => {
          exports.start(self, nodes);
          record(CALL.start, [self, nodes]);
        },
        message: (from: number, at: number, length: number, how: number) => {
          const payload = copyPayload(exports.memory, at, length);
          exports.message(from, at, length, how);
          record(CALL.message, [from, how], length, payload);
        },
        timer: (id: number) => {
          exports.timer(id);
          record(CALL.timer, [id, 0]);
        },
        inform: () => {
          exports.inform!();
          record(CALL.inform, [0, 0]);
        },
      },
    };
  }
}

function copyPayload(memory: WebAssembly.Memory, at: number, length: number): Bytes {
  const paddedLength = Math.ceil(length / WORD_BYTES) * WORD_BYTES;
  const payload = bytesOf(new ArrayBuffer(paddedLength));
  payload.bytes.set(new Uint8Array(memory.buffer, at, length));
  return payload;
}

export interface ReplayOptions {
  readonly seed: number;
  /** The program's settings, by name. */
  readonly settings: Readonly<Record<string, number>>;
  /** Milliseconds of real time. */
  readonly clock: () => number;
}

/** Replays a tape on a standalone node. */
export class Replay {
  /** Milliseconds spent starting the node so far, which are excluded from the time per message. */
  startMs = 0;
  /** The number of packets that the node sent in the latest replay. */
  sent = 0;
  readonly #tape: Tape;
  readonly #newInstance: () => NodeExports;
  readonly #clock: () => number;
  #nowUs = 0;
  #randomCount = 0;

  constructor(module: WebAssembly.Module, tape: Tape, { seed, settings, clock }: ReplayOptions) {
    const { node } = tape;
    this.#tape = tape;
    this.#clock = clock;
    this.#newInstance = () =>
      nodeAlone(module, {
        seed,
        node,
        now: () => this.#nowUs,
        // These are the same random numbers that the node drew in the trial.
        random: () => threefry(seed, OWN_STREAM, node, this.#randomCount++),
        setting: (name, otherwise) => settings[name] ?? otherwise,
        send: () => {
          this.sent++;
        },
      });
  }

  /** Replays every call on the tape. */
  runTrial(): void {
    this.#randomCount = 0;
    this.sent = 0;
    // The first call on a tape is a start, which sets `instance`.
    let instance!: NodeExports;
    let memory = NO_BYTES;
    for (const { kind, us, values, length, bytes } of this.#tape.calls) {
      this.#nowUs = us;
      if (kind === CALL.message) {
        const [from, how] = values;
        // The node says at which address it wants the payload. `>>> 0` reads that address as unsigned.
        const at = instance.buffer(length) >>> 0;
        // `memory` needs renewing after a start, and after the node's memory has grown, which empties the old view.
        if (memory.bytes.length === 0) memory = bytesOf(instance.memory.buffer);
        copy(memory, at, bytes, 0, length);
        instance.message(from, at, length, how);
      } else if (kind === CALL.timer) {
        instance.timer(values[0]);
      } else if (kind === CALL.inform) {
        instance.inform!();
      } else {
        // The remaining kind is CALL.start. Each start gets a new instance.
        const [self, nodes] = values;
        const beginMs = this.#clock();
        instance = this.#newInstance();
        instance._initialize?.();
        instance.start(self, nodes);
        memory = NO_BYTES;
        this.startMs += this.#clock() - beginMs;
      }
    }
  }
}

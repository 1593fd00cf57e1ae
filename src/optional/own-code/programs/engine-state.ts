/**
 * The state of the engine, as the code that runs the nodes' programs sees it: the trial's plan and memory, and the
 * current tick and node. The plan divides the memory into named arrays, called fields.
 */
import * as CONTEXT from "../../../../assembly/runtime/layout/context.js";
import { US_PER_MS } from "../../../shared/units.js";
import type { TrialPlan } from "../../../simulator/engine/plan/plan.js";
import type { Kernels } from "../../../kernels/functions.js";
import type { Program } from "../../../protocols/program.js";
import { WORD_BYTES } from "./bytes.js";

// The words of the field `calls`, which describes the latest call into a node. The watchdog in deadline.ts reads them
// from another thread, to detect a call that never returns.
const CALL_NODE = 0;
const CALL_KIND = 1;
const CALL_COUNT = 2;
const CALL_IS_RUNNING = 3;

export class EngineState {
  readonly program: Program;
  readonly plan: TrialPlan;
  readonly seed: number;
  /** The engine's WebAssembly functions. */
  readonly kernels: Kernels;
  /** The trial's memory. */
  readonly words: Uint32Array;
  /** The byte address of the engine's context block, which holds the current tick and shard. The host sets it. */
  context = 0;
  /** The node whose program is running. */
  self = 0;
  /** The sender of the message that `self` is handling. Without a message, it is `self`. */
  from = 0;
  /** The index in `words` at which the field `calls` starts. */
  readonly #callsStart: number;

  constructor(
    program: Program,
    plan: TrialPlan,
    seed: number,
    kernels: Kernels,
    memory: WebAssembly.Memory,
  ) {
    this.program = program;
    this.plan = plan;
    this.seed = seed;
    this.kernels = kernels;
    this.words = new Uint32Array(memory.buffer);
    this.#callsStart = this.fieldAt("calls")!;
  }

  /**
   * Records the start of a call into a node, for the watchdog.
   * @param kind a value of `CALL` in deadline.ts, such as `CALL.timer`
   */
  openCall(node: number, kind: number): void {
    const { words } = this;
    const start = this.#callsStart;
    words[start + CALL_NODE] = node;
    words[start + CALL_KIND] = kind;
    words[start + CALL_COUNT]!++;
    words[start + CALL_IS_RUNNING] = 1;
  }

  closeCall(): void {
    this.words[this.#callsStart + CALL_IS_RUNNING] = 0;
  }

  /** Reads a word of the context block. `index` is one of the `CONTEXT` constants. */
  at(index: number): number {
    const firstWord = this.context >>> 2;
    return this.words[firstWord + index]!;
  }

  get tick(): number {
    return this.at(CONTEXT.TICK);
  }

  /** Simulated time in microseconds. */
  get now(): number {
    return this.tick * this.plan.clock.tickMs * US_PER_MS;
  }

  /** Converts a duration to whole ticks, at least one. */
  ticksOf(microseconds: number): number {
    return Math.max(1, Math.round(microseconds / (US_PER_MS * this.plan.clock.tickMs)));
  }

  /** The index in `words` at which a field starts. undefined if the field is missing or empty in this trial. */
  fieldAt(name: string): number | undefined {
    const field = this.plan.fields[name];
    return field === undefined || field.count === 0 ? undefined : field.at / WORD_BYTES;
  }
}

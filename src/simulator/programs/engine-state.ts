/** The engine state that the parts of a program host share: the plan, the memory, and the current tick and node. */
import * as CONTEXT from "../../../assembly/runtime/layout/context.js";
import type { TrialPlan } from "../engine/plan/plan.js";
import type { Kernels } from "../../shared/kernels/functions.js";
import type { Program } from "../../protocols/program.js";

const US_PER_MS = 1000;

export class EngineState {
  readonly program: Program;
  readonly plan: TrialPlan;
  readonly seed: number;
  readonly kernels: Kernels;
  /** The trial's memory. */
  readonly words: Uint32Array;
  /** The address of the engine's context block, which holds the current tick and shard. */
  context = 0;
  /**
   * The node whose program runs, and the sender of its message. Without a message, `from` is the
   * node itself.
   */
  self = 0;
  from = 0;
  /** The word index of the `calls` field, which the watchdog in deadline.ts reads. */
  readonly #callAt: number;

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
    this.#callAt = this.fieldAt("calls")!;
  }

  /**
   * Records the start of a call into a node, for the watchdog.
   * @param kind one of CALL
   */
  openCall(node: number, kind: number): void {
    const { words } = this;
    const at = this.#callAt;
    // See CALL_WORDS: node, kind of call, call count, and 1 while the call runs.
    words[at] = node;
    words[at + 1] = kind;
    words[at + 2]!++;
    words[at + 3] = 1;
  }

  closeCall(): void {
    this.words[this.#callAt + 3] = 0;
  }

  /** A word of the context. */
  at(index: number): number {
    return this.words[(this.context >>> 2) + index]!;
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

  /** Index of a field's first word in `words`; undefined where this trial has none. */
  fieldAt(name: string): number | undefined {
    const field = this.plan.fields[name];
    return field === undefined || field.count === 0 ? undefined : field.at / 4;
  }
}

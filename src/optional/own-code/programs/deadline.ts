/** Detects node code that hangs. Each call into a node is recorded in shared memory, which another thread watches. */
import { runInNewContext } from "node:vm";
import { isDebugged } from "../../../shared/debugged.js";
import { Hangs, LimitReached } from "../../../shared/errors.js";
import type { Program } from "../../../protocols/program.js";
import type { TrialPlan } from "../../../simulator/engine/plan/plan.js";
import { isBundle } from "./interface.js";
import { fullHeapIn, runawayMemory } from "./memory-limit.js";

/** The kinds of calls into a node, as stored in shared memory. */
export const CALL = {
  start: 1,
  message: 2,
  timer: 3,
  inform: 4,
  /** A stream packet has bounced back to its sender. */
  returned: 5,
  /** The simulator reads the node's view: the state that the node exposes for inspection. */
  view: 6,
  /** A property (an invariant or a liveness condition) is loaded or evaluated. */
  law: 7,
  /** A node continues after a pause. */
  wake: 8,
  /** A node handles the request of a simulated client. */
  request: 9,
  /** A built-in checker examines the history of the clients' requests. */
  checker: 10,
} as const;
/** Indexed by the values of `CALL`, which start at 1. */
export const CALL_NAMES: readonly string[] = ["", ...Object.keys(CALL)];

/** How messages describe these calls for a TypeScript node, which has no functions with these names. */
const TYPESCRIPT_CALL_DESCRIPTIONS: Readonly<Record<string, string>> = {
  start: "start()",
  message: "a packet handler",
  timer: "a timer",
  inform: "the onRumor listener",
  returned: "a connection error handler",
  view: "its view",
  wake: "a timer or a packet handler",
  request: "a request handler",
};

/**
 * The length of the call record: the u32 words in shared memory that describe the latest call. They are
 *
 *     [ the node, the kind of call (see CALL), the number of calls so far, 1 while the call runs and otherwise 0 ]
 */
export const CALL_WORDS = 4;

/** The default limit is generous: most calls take microseconds, and even the longest take well under a second. */
const CALL_SECONDS = 10;
/** A built-in checker processes the whole history in one call, so its time limit is this many times longer. */
const CHECKER_TIME_FACTOR = 30;

/** The limit per call, in CPU seconds because wall time misleads on a busy machine. HEARSAY_CALL_SECONDS overrides it. */
export function callSeconds(): number {
  const given = Number(process.env["HEARSAY_CALL_SECONDS"]);
  return given > 0 ? given : CALL_SECONDS;
}

/**
 * Runs a call under the `callSeconds` limit, for threads that no `CallWatch` watches.
 * @returns false if the call timed out
 */
export function returnsInTime(call: () => void): boolean {
  try {
    runInNewContext("call()", { call }, isDebugged() ? {} : { timeout: 1000 * callSeconds() });
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw error;
    return false;
  }
}

/** Watches the calls of one trial from another thread, which polls `overdue`. */
export class CallWatch {
  readonly #callRecord: Uint32Array;
  readonly #seconds = callSeconds();
  readonly #hasTypeScriptNodes: boolean;
  /** The call count at the last check. If it is unchanged and a call is running, that is still the same call. */
  #lastCallCount = -1;
  /** The memory of the process when the call was first seen. */
  #bytesAtStart = 0;
  /** The CPU time when the call was first seen. */
  #sinceMs = 0;

  /**
   * @param at the address of the call record
   * @param hasTypeScriptNodes if true, memory use is watched too
   */
  constructor(memory: WebAssembly.Memory, at: number, hasTypeScriptNodes = false) {
    this.#hasTypeScriptNodes = hasTypeScriptNodes;
    this.#callRecord = new Uint32Array(memory.buffer, at, CALL_WORDS);
  }

  /** True while a built-in checker runs. */
  get isChecking(): boolean {
    const [, kind, , isRunning] = this.#callRecord;
    return kind === CALL.checker && isRunning === 1;
  }

  /** Explains the death of a thread whose heap was full; undefined for any other error. */
  fullHeap(error: unknown): LimitReached | undefined {
    const { code } = ((error as Error).cause ?? {}) as NodeJS.ErrnoException;
    if (code !== "ERR_WORKER_OUT_OF_MEMORY") return undefined;
    return new LimitReached(fullHeapIn(this.#lastCall));
  }

  /** Describes the latest call, for an error message. */
  get #lastCall(): string {
    const [node, kind] = this.#callRecord;
    return kind === CALL.law || kind === CALL.checker ? "a check" : `a call to node ${node}`;
  }

  /**
   * Returns an error if the current call takes too much time or memory.
   * @param now CPU time in ms, averaged over the threads
   */
  overdue(now: number): Hangs | LimitReached | undefined {
    if (isDebugged()) return undefined;
    const [node = 0, kind = 0, count = 0, isRunning] = this.#callRecord;
    const bytes = this.#hasTypeScriptNodes ? process.memoryUsage.rss() : 0;
    const isStillSameCall = isRunning !== 0 && count === this.#lastCallCount;
    if (!isStillSameCall) {
      this.#lastCallCount = count;
      this.#sinceMs = now;
      this.#bytesAtStart = bytes;
    }
    if (this.#hasTypeScriptNodes) {
      const grownBytes = bytes - this.#bytesAtStart;
      const outOfMemoryMessage = runawayMemory(this.#lastCall, grownBytes);
      if (outOfMemoryMessage !== undefined) return new LimitReached(outOfMemoryMessage);
    }
    const seconds = this.#seconds * (kind === CALL.checker ? CHECKER_TIME_FACTOR : 1);
    if (now - this.#sinceMs < 1000 * seconds) return undefined;
    const within = `within ${seconds} s`;
    if (kind === CALL.checker) {
      return new LimitReached(
        `the built-in checker did not finish ${within}; lower --rate or --time-limit`,
      );
    }
    if (kind === CALL.law)
      return new Hangs(`checking a property or loading its file did not finish ${within}`);
    const name = CALL_NAMES[kind]!;
    const call = this.#hasTypeScriptNodes ? TYPESCRIPT_CALL_DESCRIPTIONS[name] : `${name}()`;
    return new Hangs(`node ${node} did not return from ${call} ${within} (call ${count})`);
  }
}

/** Watches the field "calls", in which the worker notes its current call into the program. */
export function watchCalls(program: Program, plan: TrialPlan, memory: WebAssembly.Memory) {
  return new CallWatch(memory, plan.fields["calls"]!.at, isBundle(program.module));
}

/**
 * The worker pool, built on piscina. A trial with several workers is a group of tasks that share
 * one memory, so the pool holds one thread per worker.
 */
import { Piscina } from "piscina";
import { unlessAborted } from "../../shared/aborted.js";
import { artifact } from "../../shared/artifacts.js";
import { isDebugged } from "../../shared/debugged.js";
import { TrialAborted, abortTrial, resetControl, servePauses } from "../engine/control.js";
import { withSeries } from "../engine/trial-run.js";
import type { Pacing } from "../../shared/lockstep.js";
import {
  BrokenLaw,
  InputError,
  LimitReached,
  MailboxesFull,
  TrialFailure,
} from "../../shared/errors.js";
import { mergeNotes } from "../../shared/node-notes.js";
import { StepFault } from "../../shared/step-findings.js";
import { IdleThreads, type Threads } from "./idle-threads.js";
import type {
  SharedSetup,
  FinishedTrial,
  SentFailure,
  SentJob,
  TrialJob,
  TrialOutcome,
} from "./jobs.js";

/** How long to wait for a trial's other workers to stop after one has failed. */
const ABORT_GRACE_MS = 500;

/** Shared by all pools of the process. */
const idleThreads = new IdleThreads();
let setupCount = 0;

/** For tests: makes each pool pass its threads on to the next, provided that all its trials succeeded. */
export function reuseThreads(): void {
  idleThreads.keepsSpares = true;
}

function startThreads(count: number): Threads {
  const piscina = new Piscina({
    filename: artifact("workers", "worker.js"),
    minThreads: count,
    maxThreads: count,
    idleTimeout: Infinity,
    // With --inspect-brk each thread would wait for a debugger of its own.
    ...(isDebugged() && { execArgv: [] }),
  });
  return { piscina, bytes: 0 };
}

/**
 * Runs trials on worker threads. The performance gate (src/gate/processes/trial-side.ts) calls `runTrial` in builds of
 * other commits, so its signature must not change.
 */
export class WorkerPool {
  static readonly supportsPacing = true;
  readonly threads: number;
  /** The piscina instance that owns the threads, and the total size of the memories that were sent to them. */
  readonly #pool: Threads;
  readonly #setups = new WeakMap<WebAssembly.Memory, SharedSetup & { readonly id: number }>();
  /**
   * The threads are passed on to another pool only if this is 0. Each trial adds 1 when it starts, and takes it back
   * only if it succeeds without running a program. Shutting the threads down also adds 1.
   */
  #reasonsNotToReuse = 0;
  /** Whether the threads were handed to `idleThreads`, so that this pool may no longer use them. */
  #isPassedOn = false;

  /** @param mayBeWarm allows reusing a thread that has run a program, which is fine for untimed trials */
  constructor(threads: number, mayBeWarm = false) {
    this.threads = threads;
    this.#pool = idleThreads.take(threads, mayBeWarm) ?? startThreads(threads);
  }

  /**
   * Runs one trial with `plan.workers` threads, which share the job's memory.
   * @throws TrialFailure within a second after a worker died; TrialAborted within a second after an abort. Workers that
   * are still in a long step are left alone until the pool is closed.
   */
  async runTrial(
    job: Omit<TrialJob, "worker">,
    signal?: AbortSignal,
    pacing?: Pacing,
  ): Promise<FinishedTrial> {
    if (this.#isPassedOn) throw new TrialAborted();
    this.#reasonsNotToReuse++;
    const { memory, module, built, program, ...rest } = job;
    const { plan } = job;
    const controlAt = plan.fields.control?.at ?? 0;
    resetControl(memory.buffer, controlAt);
    const abort = (): void => {
      abortTrial(memory.buffer, controlAt);
    };
    signal?.addEventListener("abort", abort, { once: true });
    const stopServing = pacing && servePauses(memory.buffer, controlAt, pacing.onPause);
    const roundsPerTurn = pacing?.roundsPerTurn;
    const setup = { memory, module, built, program };
    const setupId = this.#idOf(setup);
    const tasks = Array.from({ length: plan.workers }, async (_, worker) => {
      try {
        return await this.#run({ ...rest, roundsPerTurn, setupId, worker }, setup);
      } catch (error) {
        abort();
        throw error;
      }
    });
    try {
      const result = await this.#awaitWorkers(tasks, signal);
      // The trial has succeeded, so the threads are clean again, unless they ran a program.
      if (program === undefined) this.#reasonsNotToReuse--;
      return result;
    } finally {
      stopServing?.();
      signal?.removeEventListener("abort", abort);
    }
  }

  async close(): Promise<void> {
    if (this.#isPassedOn) return;
    const { piscina } = this.#pool;
    if (this.#reasonsNotToReuse === 0 && idleThreads.offerSpare(this.threads, this.#pool)) {
      this.#isPassedOn = true;
      return;
    }
    this.#reasonsNotToReuse++;
    // A thread may still run out of memory while it is stopped. Its trial has failed already.
    piscina.on("error", () => undefined);
    await piscina.destroy();
  }

  /** Closes a single-thread pool, keeping its thread for a pool that is created with `mayBeWarm`. */
  leaveWarm(): void {
    idleThreads.keepWarm(this.#pool);
    this.#isPassedOn = true;
  }

  protected send(job: SentJob): Promise<TrialOutcome> {
    return this.#pool.piscina.run(job, { name: "work" }) as Promise<TrialOutcome>;
  }

  /** The id under which threads cache this setup. A new setup gets a new id, and its memory is added to `bytes`. */
  #idOf(setup: SharedSetup): number {
    const known = this.#setups.get(setup.memory);
    const { module, built, program } = setup;
    if (known?.module === module && known.built === built && known.program === program)
      return known.id;
    this.#pool.bytes += setup.memory.buffer.byteLength;
    this.#setups.set(setup.memory, { ...setup, id: ++setupCount });
    return setupCount;
  }

  /** Sends a job without its setup, and resends it with the setup if the chosen thread does not have it cached. */
  async #run(job: SentJob, setup: SharedSetup): Promise<FinishedTrial | undefined> {
    const outcome = await this.send(job);
    if ("needsSetup" in outcome) return this.#run({ ...job, setup }, setup);
    // Only worker 0 has a result. For the others it is undefined.
    if ("result" in outcome) return outcome.result && withSeries(outcome.result);
    const error = failureOf(outcome.failure);
    if (error instanceof TrialFailure)
      error.trial = {
        seed: job.seed,
        log: outcome.failure.log ?? [],
        ...mergeNotes([outcome.failure]),
      };
    throw error;
  }

  /**
   * Waits for all tasks. The first failure is the cause, because the other workers are stopped only after it. They are
   * abandoned if they do not stop within ABORT_GRACE_MS.
   */
  async #awaitWorkers(
    tasks: readonly Promise<FinishedTrial | undefined>[],
    signal: AbortSignal | undefined,
  ): Promise<FinishedTrial> {
    const settled = Promise.allSettled(tasks);
    try {
      const results = await unlessAborted(Promise.all(tasks), signal);
      if (results === undefined) throw new TrialAborted();
      const [first] = results;
      if (first === undefined) throw new TrialFailure("a trial needs at least one worker");
      return first;
    } catch (error) {
      await Promise.race([settled, new Promise((resolve) => setTimeout(resolve, ABORT_GRACE_MS))]);
      throw asFailure(error);
    }
  }
}

/** Rebuilds an error that a worker has sent as plain data. */
function failureOf({ name, message, broken }: SentFailure): Error {
  if (name === "TrialAborted") return new TrialAborted();
  if (name === "InputError") return new InputError(message);
  if (name === "LimitReached") return new LimitReached(message);
  if (name === "StepFault") return new StepFault(message);
  if (broken !== undefined) return new BrokenLaw(message, broken);
  if (name === "MailboxesFull") return new MailboxesFull(message);
  return new TrialFailure(message);
}

function asFailure(error: unknown): Error {
  if (error instanceof TrialAborted || error instanceof TrialFailure || error instanceof InputError)
    return error;
  const message = error instanceof Error ? error.message : String(error);
  return new TrialFailure(`a worker died during the trial: ${message}`, { cause: error });
}

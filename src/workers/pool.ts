/**
 * The worker pool, built on piscina. A trial with several workers is a group of tasks that share
 * one memory, so the pool holds one thread per worker.
 */
import { Piscina } from "piscina";
import { unlessAborted } from "../shared/aborted.js";
import { artifact } from "../shared/artifacts.js";
import { isDebugged } from "../shared/debugged.js";
import {
  TrialAborted,
  abortTrial,
  resetControl,
  servePauses,
} from "../simulator/engine/control.js";
import { withSeries } from "../simulator/engine/trial-run.js";
import type { Pacing } from "../shared/lockstep.js";
import {
  BrokenLaw,
  InputError,
  LimitReached,
  MailboxesFull,
  TrialFailure,
} from "../shared/errors.js";
import { mergeNotes } from "../shared/node-notes.js";
import { StepFault } from "../shared/step-findings.js";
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

/** The threads of closed pools, which later pools of this process can reuse. */
const idleThreads = new IdleThreads();
let setupCount = 0;

/** For tests and benches: makes each pool pass its threads on to the next, provided that all its trials succeeded. */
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
  return { piscina, count, bytes: 0 };
}

/**
 * Runs trials on worker threads. The performance gate (src/harness/tasks/processes/trial-side.ts) calls `runTrial` in builds of
 * other commits, so its signature must not change.
 */
export class WorkerPool {
  /** The number of threads. */
  readonly threads: number;
  /** The threads themselves: the piscina instance that owns them, and the total size of the memories sent to them. */
  readonly #pool: Threads;
  /** The latest setup of each memory. A setup is the part of a job that threads cache, because it is costly to send. */
  readonly #setups = new WeakMap<WebAssembly.Memory, SharedSetup & { readonly id: number }>();
  /** The number of trials that are still running, have failed, or ran a user's program. Any of them rules out reuse. */
  #uncleanTrials = 0;
  #isDestroyed = false;
  /** Whether the threads were handed to `idleThreads`, so that this pool may no longer use them. */
  #isPassedOn = false;

  /** @param mayBeWarm allows reusing the warm pool, which is fine for untimed trials */
  constructor(threads: number, mayBeWarm = false) {
    this.threads = threads;
    this.#pool = idleThreads.take(threads, mayBeWarm) ?? startThreads(threads);
  }

  /**
   * Runs one trial with `plan.workers` threads, which share the job's memory.
   * @param pacing pauses the trial every few rounds, so that the performance gate can let two builds take turns
   * @throws TrialFailure within a second after a worker died; TrialAborted within a second after an abort. Workers that
   * are still in a long step are left alone until the pool is closed.
   */
  async runTrial(
    job: Omit<TrialJob, "worker">,
    signal?: AbortSignal,
    pacing?: Pacing,
  ): Promise<FinishedTrial> {
    if (this.#isPassedOn) throw new TrialAborted();
    this.#uncleanTrials++;
    const { memory, module, built, program, ...rest } = job;
    const { plan } = job;
    // The control block is the region of the memory through which this thread pauses or aborts the workers.
    const controlBlockOffset = plan.fields.control?.at ?? 0;
    resetControl(memory.buffer, controlBlockOffset);
    const abort = (): void => {
      abortTrial(memory.buffer, controlBlockOffset);
    };
    signal?.addEventListener("abort", abort, { once: true });
    const stopServingPauses =
      pacing && servePauses(memory.buffer, controlBlockOffset, pacing.onPause);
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
      if (program === undefined) this.#uncleanTrials--;
      return result;
    } finally {
      stopServingPauses?.();
      signal?.removeEventListener("abort", abort);
    }
  }

  /** @param mayStayWarm allows keeping the threads for a pool that is created with `mayBeWarm` */
  async close(mayStayWarm = false): Promise<void> {
    if (this.#isPassedOn) return;
    const { piscina } = this.#pool;
    const isReusable = this.#uncleanTrials === 0 && !this.#isDestroyed;
    if (isReusable && idleThreads.offer(this.#pool, mayStayWarm)) {
      this.#isPassedOn = true;
      return;
    }
    this.#isDestroyed = true;
    // Ignore errors from here on. A thread may run out of memory while being stopped, but its trial has failed already.
    piscina.on("error", () => undefined);
    await piscina.destroy();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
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
   * Waits for all workers, and returns the result of worker 0. If some fail, it throws the earliest error, because the
   * later ones come from aborting the trial. Workers that do not stop within ABORT_GRACE_MS are abandoned.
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

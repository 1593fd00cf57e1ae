/**
 * The control block: a region of a trial's memory through which its threads coordinate. Thread 0 runs the trial, and
 * offers jobs to the other threads, its helpers. A job is a function that is called once for each worker, on whichever
 * thread claims that worker (see team.ts). The host, which started the trial, uses the block to pause or abort it.
 *
 *     bytes     contents                             addressed by
 *     0–15      the start and end of the trial       CONTROL_WORDS (i32 indices)
 *     16–31     progress for display                 PROGRESS_… (f64 indices)
 *     32–191    hash states, and counts to hash      …_OFFSET (byte offsets)
 *     192–      jobs and pauses                      CONTROL_WORDS (i32 indices)
 */
import type { Pacing } from "../../shared/lockstep.js";

export const CONTROL_WORDS = {
  /** The number of helper threads that have started. */
  arrived: 0,
  /** 1 once the trial is over. */
  ended: 1,
  /** 1 once the host has aborted the trial. */
  abort: 2,
  /** The number of trials that have used this memory. */
  trials: 3,
  /** Incremented whenever thread 0 offers a job to the helpers, which wait on this word. */
  offers: 48,
  /** The number of workers, apart from worker 0, whose call has not finished. Thread 0 waits on this word. */
  pending: 49,
  /** The microseconds that helpers spent on the offered job. */
  helpedUs: 50,
  /** The serial number of the current job. It also counts jobs that thread 0 runs alone. */
  jobs: 51,
  /** Four words: the index of the offered job, and its three arguments. */
  job: 52,
  /** Two words: a 64-bit mask of the workers that no thread has claimed yet. */
  open: 56,
  /** How many pauses thread 0 has begun, and how many the host has ended. All threads sleep while these differ. */
  pauses: 58,
  resumes: 59,
  /** 1 if the work after the current pause is timed. */
  nextIsTimed: 60,
  /**
   * PARTS_MAX words, for a job that is cut into small parts which the workers compete for (`Team.share`). Each word
   * holds the serial number of the last job in which its part was claimed.
   */
  taken: 64,
} as const;
export const PARTS_MAX = 256;
export const CONTROL_BYTES = 4 * (CONTROL_WORDS.taken + PARTS_MAX);

/** The current round, and the informed share of the nodes that are up or will return. */
export const PROGRESS_ROUND = 2;
export const PROGRESS_COVERAGE = 3;

/** A u32[4] hash state, for the digest that is being computed. */
export const DIGEST_STATE_OFFSET = 32;
/** A u32[4] hash state, for the course of the trial: the counts of every step so far. */
export const COURSE_STATE_OFFSET = 48;
/** An f64[COUNTS_LENGTH] buffer for the counts to be hashed. */
export const COUNTS_OFFSET = 64;
export const COUNTS_LENGTH = 16;

/** Thrown in a thread when the host aborts the trial. */
export class TrialAborted extends Error {
  override readonly name = "TrialAborted";
}

/** Ends a running trial: every thread throws TrialAborted when it next waits or begins a job. */
export function abortTrial(buffer: ArrayBufferLike, controlAt: number): void {
  const control = new Int32Array(buffer, controlAt, CONTROL_BYTES / 4);
  Atomics.store(control, CONTROL_WORDS.abort, 1);
  const { offers, pending, arrived, resumes } = CONTROL_WORDS;
  // A thread that waits on one of these words goes on only if the word has changed. Helpers may still subtract 1 per
  // worker from `pending`, so the change must be too large for them to undo.
  const moreThanAllWorkers = PARTS_MAX;
  for (const word of [offers, pending, arrived, resumes]) {
    Atomics.add(control, word, moreThanAllWorkers);
    Atomics.notify(control, word);
  }
}

/**
 * The host's side of `Team.pause`: reports each pause of a trial, and ends it when `onPause` resolves.
 * @returns a function to call when the trial is over
 */
export function servePauses(
  buffer: ArrayBufferLike,
  controlAt: number,
  onPause: Pacing["onPause"],
): () => void {
  const control = new Int32Array(buffer, controlAt, CONTROL_BYTES / 4);
  const { pauses, resumes, nextIsTimed } = CONTROL_WORDS;
  let isOver = false;
  const serve = async (): Promise<void> => {
    let served = 0;
    for (;;) {
      await Atomics.waitAsync(control, pauses, served).value;
      if (isOver) return;
      // A late notification of the previous pause also ends the wait.
      const hasNewPause = Atomics.load(control, pauses) !== served;
      if (!hasNewPause) continue;
      await onPause(control[nextIsTimed] === 1 ? "timed" : "untimed");
      if (isOver) return;
      served++;
      Atomics.add(control, resumes, 1);
      Atomics.notify(control, resumes);
    }
  };
  void serve();
  return () => {
    isOver = true;
    Atomics.notify(control, pauses);
  };
}

/** Prepares the control block for a new trial. */
export function resetControl(buffer: ArrayBufferLike, controlAt: number): void {
  const control = new Int32Array(buffer, controlAt, CONTROL_BYTES / 4);
  const trials = control[CONTROL_WORDS.trials]! + 1;
  control.fill(0);
  control[CONTROL_WORDS.trials] = trials;
}

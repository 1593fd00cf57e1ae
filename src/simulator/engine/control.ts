/** The control block of a trial: the words through which its threads share work, and by which the host pauses or ends it. */
import type { Pacing } from "../../shared/lockstep.js";

/** Words of the control block, an Int32Array over the start of the layout. See team.ts. */
export const CONTROL_WORDS = {
  /** The number of helper threads that have started. */
  arrived: 0,
  /** Flags: the trial is over, and the host has aborted it. */
  ended: 1,
  abort: 2,
  /** The number of trials that have used this memory. */
  trials: 3,
  /** Incremented whenever thread 0 offers a job to the helpers, which wait on this word. */
  offers: 48,
  /** The number of workers that have not finished their part of the offered job. Thread 0 waits on this word. */
  pending: 49,
  /** Time that helpers spent on the offered job. */
  helpedUs: 50,
  /** Counts all jobs, offered or not. */
  jobs: 51,
  /** Four words: the index of the offered job, and its three arguments. */
  job: 52,
  /** A 64-bit mask of the workers whose part of the job is still unclaimed. */
  open: 56,
  /** How many pauses thread 0 has begun, and how many the host has ended. All threads sleep while these differ. */
  pauses: 58,
  resumes: 59,
  /** 1 if the work after the current pause is timed. */
  nextIsTimed: 60,
  /** For each part of a shared job, the value of `jobs` when that part was last claimed. */
  taken: 64,
} as const;
export const PARTS_MAX = 256;
// Words 4 to 47, which CONTROL_WORDS leaves free, hold the progress, the hash states and the counts below.
/** Progress for display, as f64 indices into the control block. */
export const PROGRESS_ROUND = 2;
export const PROGRESS_INFORMED = 3;
export const CONTROL_BYTES = 4 * (CONTROL_WORDS.taken + PARTS_MAX);
/** Byte offsets of two u32[4] hash states: the digest being computed, and the running digest of every step's counts. */
export const DIGEST_STATE_OFFSET = 32;
export const COURSE_STATE_OFFSET = 48;
/** The byte offset of an f64[16] buffer for the counts to be hashed. */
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
  for (const word of [offers, pending, arrived, resumes]) {
    // Add more than the workers can subtract, so that every waiter sees a changed value.
    Atomics.add(control, word, PARTS_MAX);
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
    for (let served = 0; ;) {
      await Atomics.waitAsync(control, pauses, served).value;
      if (isOver) return;
      // The notification of the previous pause may arrive late.
      if (Atomics.load(control, pauses) === served) continue;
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

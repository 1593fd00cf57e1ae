/**
 * The two kinds of failure: InputError for the user's mistakes (one line, exit code 2), invariant() for bugs.
 * Nothing else in the project decides an exit code; cli/ maps these classes to numbers.
 */

/** The user's input cannot be used. The message is one line: place, allowed, got. */
export class InputError extends Error {
  override readonly name = "InputError";
}

/** A trial gave wrong output, or a worker died: exit code 4. */
export class TrialFailure extends Error {
  override readonly name: string = "TrialFailure";
}

/** A node did in a trial what the declaration of its protocol names under `never`. */
export class BrokenLaw extends TrialFailure {
  override readonly name = "BrokenLaw";
}

/** A trial has more messages under way than its memory has room for. */
export class MailboxesFull extends TrialFailure {
  override readonly name = "MailboxesFull";
}

/** The user asked for an end before there was anything to keep: exit code 130. */
export class Interrupted extends Error {
  override readonly name = "Interrupted";
}

/** Fails on a bug. `detail` must contain what is needed to repeat it (the seed). */
export function invariant(condition: boolean, detail: string): asserts condition {
  if (!condition) throw new Error(`hearsay bug: ${detail}`);
}

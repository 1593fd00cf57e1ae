/**
 * The kinds of failure: InputError for the user's mistakes, TrialFailure and its subclasses for a trial that cannot go
 * on, Interrupted for a signal, and invariant() for bugs.
 * Nothing else in the project decides an exit code; cli/ maps these classes to numbers.
 */
import type { NodeNotes } from "./node-notes.js";

/** Invalid user input. The one-line message says where it is, what is allowed and what was given. */
export class InputError extends Error {
  override readonly name = "InputError";

  /** Matches by name, because a user's bundled protocol has its own copy of this class. */
  static override [Symbol.hasInstance](value: unknown): boolean {
    if (this !== InputError) return Function.prototype[Symbol.hasInstance].call(this, value);
    return value instanceof Error && value.name === "InputError";
  }
}

/** A trial gave wrong output, or a worker died: exit code 4. */
export class TrialFailure extends Error {
  override readonly name: string = "TrialFailure";
  /** Set when one trial failed: its seed, the last lines that its nodes printed, and their notes. */
  declare trial?: { readonly seed: number; readonly log: readonly string[] } & NodeNotes;
}

/** Which property was violated, and when: in ms on the event clock, or in rounds on the round clock. */
export interface Breach {
  /** The violated property, also called a law or invariant. */
  readonly law: string;
  readonly at: number;
  /** Absent for a cluster-wide property. */
  readonly node?: number;
  /** The view of each node as text; null for a node that is down. */
  readonly views?: readonly (string | null)[];
  /** The message, diff and location of the failed assertion, if the property uses `assert` or `expect`. */
  readonly assertion?: readonly string[];
  /** Set when `law` is an error that killed a node: the stack frames in the user's files, innermost first. */
  readonly stack?: readonly string[];
  /** For a workload's property: a sentence describing the violation, followed by the operations that prove it. */
  readonly proof?: readonly string[];
}

/** An invariant was violated: a protocol's `never`, a node's `always`, or one that a program reports. */
export class BrokenLaw extends TrialFailure {
  override readonly name = "BrokenLaw";
  readonly broken: Breach;

  constructor(message: string, broken: Breach) {
    super(message);
    this.broken = broken;
    // `lines` makes the CLI print several lines (see inLines): the message, then the proof's operations.
    if (broken.proof) Object.assign(this, { lines: [message, ...broken.proof.slice(1)] });
  }
}

/** A node's callback or a round of steps timed out. Its thread is still running. */
export class Hangs extends TrialFailure {
  override readonly name = "Hangs";
}

/** hearsay ran out of memory, or a built-in checker timed out. This is not a verdict on the user's code: exit code 3. */
export class LimitReached extends TrialFailure {
  override readonly name = "LimitReached";
}

/** A trial has more messages in flight than fit into its memory. */
export class MailboxesFull extends TrialFailure {
  override readonly name = "MailboxesFull";
}

/** The user interrupted the command before it had any result to keep: exit code 130. */
export class Interrupted extends Error {
  override readonly name = "Interrupted";
}

/** Creates an error that is printed on several lines. The CLI collapses all other messages to one line. */
export function inLines<E extends Error>(
  Kind: new (message: string) => E,
  lines: readonly string[],
): E {
  return Object.assign(new Kind(lines.join("\n")), { lines });
}

/** The first line of an error's message, or of the thrown value as text if it is not an error. */
export function firstLineOf(error: unknown): string {
  // Not `instanceof`, which is false for an error from a `vm` context.
  const message = (error as Partial<Error> | null | undefined)?.message ?? error;
  return String(message).split("\n", 1)[0]!;
}

/** Fails on a bug. `detail` must contain what is needed to repeat it (the seed). */
export function invariant(condition: boolean, detail: string): asserts condition {
  if (!condition) throw new Error(`hearsay bug: ${detail}`);
}

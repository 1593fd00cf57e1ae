/** Exit codes and the one line an error prints: the only place that maps failures to numbers. */
import { getSystemErrorMap } from "node:util";
import { CommanderError } from "commander";
import { InputError, Interrupted, LimitReached, TrialFailure } from "../../shared/errors.js";
import { pathLabel } from "../../shared/text/file.js";
import { revealed } from "../../shared/terminal-only.js";
import { printable } from "../../report/escape.js";

export const EXIT = {
  fine: 0,
  /** Published figures were missed; a regression was confirmed. */
  failed: 1,
  /** A bug in hearsay: HEARSAY_DEBUG=1 prints where. */
  bug: 70,
  input: 2,
  /** With --strict: a verdict is undecided, or the noise checks (canaries) failed. Also when hearsay hits a limit. */
  undecided: 3,
  /** Wrong output or none: digests differ, a worker died, a user's task threw. */
  wrong: 4,
  /** With --require-all: the head does not declare a benchmark of the base. */
  missing: 5,
  /** Ctrl-C: 128 + SIGINT. */
  interrupted: 130,
} as const;

export function exitCodeOf(error: unknown): number {
  if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.fine : EXIT.input;
  if (error instanceof InputError || outsideCause(error) !== undefined) return EXIT.input;
  if (error instanceof LimitReached) return EXIT.undecided;
  if (error instanceof TrialFailure) return EXIT.wrong;
  if (error instanceof Interrupted) return EXIT.interrupted;
  return EXIT.bug;
}

/**
 * The text to print for an error, without a final line break. It is one line, unless the error has a `lines` array.
 * Returns "" for --help and --version, which Commander also reports by throwing.
 */
export function errorLine(error: unknown): string {
  if (error instanceof CommanderError) {
    return error.exitCode === 0 ? "" : `hearsay: ${oneLine(error.message.replace(/^error: /, ""))}`;
  }
  if ([InputError, TrialFailure, Interrupted].some((known) => error instanceof known)) {
    const { message, lines = [message] } = error as Error & { lines?: readonly string[] };
    return `hearsay: ${lines.map(oneLine).join("\n  ")}`;
  }
  const cause = outsideCause(error);
  if (cause !== undefined) return `hearsay: ${oneLine(cause)}`;
  const text = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
  return `hearsay: unexpected: ${oneLine(text)} (set HEARSAY_DEBUG=1 for a stack trace)`;
}

/** The message for an error whose cause lies outside hearsay. That is not a bug. Undefined for other errors. */
function outsideCause(error: unknown): string | undefined {
  return systemText(error) ?? bunText(error);
}

/** Bun can run the simulator, but lacks parts of Node's modules that other commands import. */
function bunText(error: unknown): string | undefined {
  if (process.versions["bun"] === undefined || !(error instanceof SyntaxError)) return undefined;
  const [, name, module] = /'(\w+)' not found in module '(node:.+)'/.exec(error.message) ?? [];
  return (
    name &&
    `this command needs Node, because Bun lacks ${name} of ${module}: start it with npx hearsay`
  );
}

/** The message for an error of the operating system, such as a full disk. */
function systemText(error: unknown): string | undefined {
  const { code, errno, syscall, path } = (error ?? {}) as NodeJS.ErrnoException;
  if (syscall === undefined || errno === undefined) return undefined;
  const [, cause = "it failed"] = getSystemErrorMap().get(errno) ?? [];
  return `${path === undefined ? syscall : pathLabel(path)}: ${cause} (${code})`;
}

const LINE_CHARS_MAX = 1000;

/**
 * Makes a message one printable line of limited length, because it may quote an untrusted file with very long names or
 * terminal control codes. The first, generous cut only bounds the work of the regular expression.
 */
function oneLine(text: string): string {
  const line = printable(
    revealed(text)
      .slice(0, 8 * LINE_CHARS_MAX)
      .trim()
      .replace(/\s*\n\s*/g, " "),
  );
  return line.length > LINE_CHARS_MAX ? `${line.slice(0, LINE_CHARS_MAX - 3)}...` : line;
}

/** Asks the user a question in the terminal. */
import { closeSync, openSync, writeSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { ReadStream } from "node:tty";
import { Interrupted } from "../../shared/errors.js";

/** The time in which lines that were typed before the question are read and discarded. */
const DISCARD_MS = 50;

const hasTerminal = (): boolean => process.stdin.isTTY === true && process.stderr.isTTY === true;

/** git gives a hook no terminal as its input, but the user's one can be opened. Null elsewhere, or if there is none. */
function openHookTerminal(): number | null {
  try {
    return "GIT_EXEC_PATH" in process.env ? openSync("/dev/tty", "r+") : null;
  } catch {
    return null;
  }
}

/** Whether somebody can both see a question and answer it. */
export function canAsk(): boolean {
  const terminal = openHookTerminal();
  if (terminal !== null) closeSync(terminal);
  return terminal !== null || hasTerminal();
}

/**
 * Prints the question, and reads a line. Only "y" and "yes" are true, so Enter and the end of the input mean no.
 * @throws Interrupted when `signal` aborts
 */
export async function ask(question: string, signal: AbortSignal): Promise<boolean> {
  const { createInterface } = await import("node:readline");
  const terminal = hasTerminal() ? null : openHookTerminal();
  const stdin = terminal === null ? process.stdin : new ReadStream(terminal);
  const write = (text: string) =>
    terminal === null ? process.stderr.write(text) : writeSync(terminal, text);
  const lines = createInterface({ input: stdin, terminal: false, signal });
  await sleep(DISCARD_MS);
  write(question);
  const answer = await new Promise<string | null>((resolve) => {
    if (stdin.readableEnded || signal.aborted) resolve(null);
    lines.once("line", resolve).once("close", () => resolve(null));
  });
  lines.close();
  if (answer === null && !signal.aborted) write("\n");
  if (terminal !== null) stdin.destroy();
  if (signal.aborted) throw new Interrupted("stopped before anything was measured");
  return /^y(es)?$/i.test(answer?.trim() ?? "");
}

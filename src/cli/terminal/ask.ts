/** Asks the user a question in the terminal. */
import { setTimeout as sleep } from "node:timers/promises";
import { Interrupted } from "../../shared/errors.js";

/** The time in which lines that were typed before the question are read and discarded. */
const DISCARD_MS = 50;

/** Whether somebody can both see a question and answer it. */
export function canAsk(): boolean {
  return process.stdin.isTTY === true && process.stderr.isTTY === true;
}

/**
 * Prints the question, and reads a line. Only "y" and "yes" are true, so Enter and the end of the input mean no.
 * @throws Interrupted when `signal` aborts
 */
export async function ask(question: string, signal: AbortSignal): Promise<boolean> {
  const { createInterface } = await import("node:readline");
  const { stdin, stderr } = process;
  const lines = createInterface({ input: stdin, terminal: false, signal });
  await sleep(DISCARD_MS);
  stderr.write(question);
  const answer = await new Promise<string | null>((resolve) => {
    if (stdin.readableEnded || signal.aborted) resolve(null);
    lines.once("line", resolve).once("close", () => resolve(null));
  });
  lines.close();
  if (signal.aborted) throw new Interrupted("stopped before anything was measured");
  if (answer === null) stderr.write("\n");
  return /^y(es)?$/i.test(answer?.trim() ?? "");
}

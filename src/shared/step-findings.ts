/** Delivers errors and warnings from the runtime step checks (kernels/step-checks.ts) to the user. */
import { channel } from "node:diagnostics_channel";
import { TrialFailure } from "./errors.js";

/** A runtime check failed and aborted the trial. The message gives the source line. */
export class StepFault extends TrialFailure {}

/** Warning texts by deduplication key. Warnings with the same key differ only in the values that they show. */
export type Warnings = Readonly<Record<string, string>>;

const WARNINGS = channel("hearsay:warning");

function oncePerKey(print: (text: string) => void): (warnings: unknown) => void {
  const printed = new Set<string>();
  return (warnings) => {
    for (const [key, text] of Object.entries(warnings as Warnings)) {
      if (!printed.has(key)) print(text);
      printed.add(key);
    }
  };
}

const emit = oncePerKey((text) => process.emitWarning(text, "HearsayWarning"));

/** Publishes warnings for the CLI to print. Without a subscriber, they are emitted as process warnings. */
export function announceWarnings(warnings: Warnings = {}): void {
  if (WARNINGS.hasSubscribers) WARNINGS.publish(warnings);
  else emit(warnings);
}

/** Runs `work`, and prints each distinct warning that is announced meanwhile. */
export async function withWarnings<T>(
  print: (text: string) => void,
  work: () => T,
): Promise<Awaited<T>> {
  const listener = oncePerKey(print);
  WARNINGS.subscribe(listener);
  try {
    return await work();
  } finally {
    WARNINGS.unsubscribe(listener);
  }
}

/** Progress notices for work that takes seconds. The CLI prints them; library calls stay silent. */
import { channel } from "node:diagnostics_channel";

const WAITS = channel("hearsay:wait");

export function announceWait(line: string): void {
  WAITS.publish(line);
}

/** Runs `work`, and prints each notice that is announced meanwhile. */
export async function withWaits<T>(
  print: (line: string) => void,
  work: () => T,
): Promise<Awaited<T>> {
  const listener = (line: unknown): void => print(line as string);
  WAITS.subscribe(listener);
  try {
    return await work();
  } finally {
    WAITS.unsubscribe(listener);
  }
}

/** Progress notices for work that takes seconds. The CLI prints them; library calls stay silent. */
import { channel } from "node:diagnostics_channel";

const WAITS = channel("hearsay:wait");

/** The method of the progress display that shows a notice. */
type Kind = "note" | "phase" | "status";

export function announceWait(line: string, kind: Kind = "note"): void {
  WAITS.publish([line, kind]);
}

/** Runs `work`, and prints each notice that is announced meanwhile. */
export async function withWaits<T>(
  print: (line: string, kind: Kind) => void,
  work: () => T,
): Promise<Awaited<T>> {
  const listener = (notice: unknown): void => print(...(notice as [string, Kind]));
  WAITS.subscribe(listener);
  try {
    return await work();
  } finally {
    WAITS.unsubscribe(listener);
  }
}

/** Serialises a recording as JSON Lines, the format described in docs/optional/debugging.md. */
import type { Recording } from "../records/record.js";

export function* recordingLines({ heading, events }: Recording): Generator<string> {
  yield `${JSON.stringify(heading)}\n`;
  for (const event of events) yield `${JSON.stringify(event)}\n`;
}

/** A recording as JSON lines, as its file has them; docs/microscope.md describes them. */
import type { Recording } from "../../../records/microscope/record.js";

export function* recordingLines({ heading, events }: Recording): Generator<string> {
  yield `${JSON.stringify(heading)}\n`;
  for (const event of events) yield `${JSON.stringify(event)}\n`;
}

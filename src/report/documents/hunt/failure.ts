/**
 * Renders one hunt failure: its faults, a diagram of the last events, the log, the node states and the repeat command.
 */
import type { Failure } from "../../../records/hunt/record.js";
import type { Recording } from "../../../records/microscope/record.js";
import { commandText } from "../../command-text.js";
import { escape } from "../../escape.js";
import { commandMarkup } from "../../heading.js";
import { sequenceMarkup } from "../microscope/sequence.js";
import { traceOf } from "../microscope/trace.js";
import { logLine } from "../microscope/words.js";
import { faultMarks } from "./fault-marks.js";
import { violationLines, doneLines, foundLines, timeText, stateTexts } from "./words.js";

/** A failure's microscope page (the interactive message viewer), or the reason why there is none. */
export type Closeup =
  | {
      /** The name of its page, in the same folder. */
      readonly page: string;
      readonly recording: Recording;
    }
  | { readonly missing: string };

/** Only the end of the log is shown here. The microscope page has the full log. */
const LOG_LINES = 40;

export function failureMarkup(failure: Failure, closeup: Closeup): string {
  const { at, message } = failure;
  const { unit } = failure.case;
  const [violation = message, ...details] = violationLines(failure);
  const when = at === undefined ? "" : ` at ${timeText(at, unit)}`;
  const story = [...doneLines(failure), violation].map((line) => `<li>${escape(line)}</li>`);
  const trace = "recording" in closeup ? traceOf(closeup.recording) : undefined;
  const log = (trace?.log ?? []).slice(-LOG_LINES).map(({ line }) => logLine(line, unit));
  const views = stateTexts(failure).map((view, node) => `node ${node}  ${view}`);
  const diagram =
    "page" in closeup
      ? `<p class="note">The last moments. <a href="${escape(encodeURIComponent(closeup.page))}">Open the microscope${when}</a></p>\n${sequenceMarkup(trace!, faultMarks(failure.case))}`
      : `<p class="note">The microscope is not available: ${escape(closeup.missing)}.</p>`;
  return `<div class="failure">
<div class="story"><ul>${story.join("")}</ul>${listing("", details)}</div>
<div class="moments">${diagram}</div>
<div class="evidence">${listing("The last lines of the log", log, "tail")}${listing(`Node views${when}`, views)}
<p class="note">To reproduce:</p>
${commandMarkup(commandText(failure.repeat))}
${foundLines(failure)
  .map((line) => `<p class="note">${escape(line)}</p>`)
  .join("\n")}</div>
</div>`;
}

/** A block of preformatted lines, with an optional title. `look` is an extra CSS class. */
function listing(title: string, lines: readonly string[], look = ""): string {
  if (lines.length === 0) return "";
  const head = title === "" ? "" : `<p class="note">${escape(title)}:</p>`;
  return `${head}<pre class="listing ${look}" tabindex="0"><code>${lines.map(escape).join("\n")}</code></pre>`;
}

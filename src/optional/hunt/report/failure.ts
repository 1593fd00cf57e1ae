/**
 * Renders one failure that a hunt (a fault-injection search) found: what happened, a diagram of the last events, and
 * the evidence. `failure.case` is the cluster and the schedule of faults that caused it.
 */
import type { Failure } from "../records/record.js";
import type { Recording } from "../../microscope/records/record.js";
import { commandText } from "../../../report/command-text.js";
import { escape } from "../../../report/escape.js";
import { commandMarkup } from "../../../report/heading.js";
import { sequenceMarkup } from "../../microscope/report/sequence.js";
import { traceOf } from "../../microscope/report/trace.js";
import { logLine } from "../../microscope/report/words.js";
import { faultMarks } from "./fault-marks.js";
import { violationLines, caseLines, foundLines, timeText, stateTexts } from "./words.js";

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
  const { unit } = failure.case;
  const when = failure.at === undefined ? "" : ` at ${timeText(failure.at, unit)}`;
  let diagram: string;
  let log: string[] = [];
  if ("recording" in closeup) {
    // The trace holds the recording's events and log lines.
    const trace = traceOf(closeup.recording);
    log = trace.log.slice(-LOG_LINES).map(({ line }) => logLine(line, unit));
    diagram = `<p class="note">The last moments. <a href="${escape(encodeURIComponent(closeup.page))}">Open the microscope${when}</a></p>\n${sequenceMarkup(trace, faultMarks(failure.case))}`;
  } else {
    diagram = `<p class="note">The microscope is not available: ${escape(closeup.missing)}.</p>`;
  }
  return `<div class="failure">
<div class="story">${storyMarkup(failure)}</div>
<div class="moments">${diagram}</div>
<div class="evidence">${evidenceMarkup(failure, log, when)}</div>
</div>`;
}

/** Lists the cluster's size, each fault, and what failed. Details, such as a stack trace, follow the list. */
function storyMarkup(failure: Failure): string {
  const clusterAndFaults = caseLines(failure);
  const [whatFailed = failure.message, ...details] = violationLines(failure);
  const items = [...clusterAndFaults, whatFailed].map((line) => `<li>${escape(line)}</li>`);
  return `<ul>${items.join("")}</ul>${listing("", details)}`;
}

/**
 * The log, the state that each node reports (its "view"), the command that repeats the failure, and how it was found.
 * @param when the time of the failure, such as " at 12 s", or "" if it has none
 */
function evidenceMarkup(failure: Failure, log: readonly string[], when: string): string {
  const views = stateTexts(failure).map((view, node) => `node ${node}  ${view}`);
  const howFound = foundLines(failure).map((line) => `<p class="note">${escape(line)}</p>`);
  return `${listing("The last lines of the log", log, "tail")}${listing(`Node views${when}`, views)}
<p class="note">To reproduce:</p>
${commandMarkup(commandText(failure.repeat))}
${howFound.join("\n")}`;
}

/** A block of preformatted lines, with an optional title. `look` is an extra CSS class. */
function listing(title: string, lines: readonly string[], look = ""): string {
  if (lines.length === 0) return "";
  const head = title === "" ? "" : `<p class="note">${escape(title)}:</p>`;
  return `${head}<pre class="listing ${look}" tabindex="0"><code>${lines.map(escape).join("\n")}</code></pre>`;
}

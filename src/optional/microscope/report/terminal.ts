/** A trace as text, one event on a line. Each line names its node first, so that grep finds what one node did. */
import type { SeenEvent, SeenMessage } from "../records/record.js";
import { withNodeNames } from "../../../shared/node-names.js";
import type { Trace } from "./trace.js";
import { contentText, knownText, stepText, timeText } from "./words.js";

/** The order of lines that have the same time. An instant arrival has no delay, so it must follow its send step. */
const ORDER = { fault: 0, arrival: 1, step: 2, instantArrival: 3 } as const;

const NARROW_NO_BREAK_SPACE = "\u202f";

/** A line of the output, before it is sorted and gets its timestamp. */
interface Entry {
  readonly at: number;
  readonly order: number;
  readonly text: string;
}

/** @param faults descriptions of the injected faults, some of which leave no event in a recording */
export function traceLines(
  trace: Trace,
  faults: readonly { at: number; text: string }[],
): string[] {
  const { unit, until } = trace.heading;
  // The steps are the recorded events. A message is one step, its send, so its arrival needs an entry of its own.
  const messages = trace.lines.map(({ seen }) => seen);
  const entries: Entry[] = [
    ...faults.filter(({ at }) => at <= until).map((fault) => ({ ...fault, order: ORDER.fault })),
    ...messages.flatMap((message) => arrivalEntries(trace, message)),
    ...trace.steps.map((step) => ({ at: step.at, order: ORDER.step, text: textOf(trace, step) })),
  ];
  return entries
    .sort((one, other) => one.at - other.at || one.order - other.order)
    .map(({ at, text }) => `${timeText(at, unit).replace(NARROW_NO_BREAK_SPACE, " ")}  ${text}`);
}

/** One entry for each time that the receiver gets the message before the trace ends. */
function arrivalEntries(trace: Trace, message: SeenMessage): Entry[] {
  const { at: sentAt, arrives, lost, from, to, twice } = message;
  if (lost !== undefined || arrives === undefined || arrives > trace.heading.until) return [];
  const order = arrives > sentAt ? ORDER.arrival : ORDER.instantArrival;
  const receipt = `node ${to} gets from ${from}${connectionText(message)}`;
  const payload = payloadText(trace, message);
  const entries = [{ at: arrives, order, text: `${receipt}: ${payload}` }];
  if (twice) entries.push({ at: arrives, order, text: `${receipt} (duplicate): ${payload}` });
  return entries;
}

/** A step with `knows` is a state change, and one with `message` is a send. Other steps read as on the web page. */
function textOf(trace: Trace, step: SeenEvent): string {
  if ("knows" in step) return `node ${step.node} changes: ${knownText(step.knows)}`;
  if ("message" in step)
    return `node ${step.from} sends to ${step.to}${connectionText(step)}${lossText(step)}: ${payloadText(trace, step)}`;
  return stepText(trace, step).replace(/^Node/, "node");
}

/** A message's content, with node names in place of IP addresses. Without content, its kind. */
function payloadText({ heading }: Trace, message: SeenMessage): string {
  const content = withNodeNames(contentText(message), heading.nodes);
  return content === "" ? message.kind : content;
}

const connectionText = ({ connection }: SeenMessage): string =>
  connection === undefined ? "" : ` on connection ${connection}`;

function lossText({ lost, kind, port, connection }: SeenMessage): string {
  if (lost === undefined) return "";
  if (lost === "at a closed port") {
    if (kind === "TCP open") return ` (refused, port ${port} is closed)`;
    if (connection !== undefined) return " (lost, connection closed)";
    if (port !== undefined) return ` (lost, port ${port} is closed)`;
  }
  return " (lost)";
}

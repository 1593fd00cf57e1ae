/** A trace as text, one event on a line. Each line names its node first, so that grep finds what one node did. */
import type { SeenEvent, SeenMessage } from "../../../records/microscope/record.js";
import { withNodeNames } from "../../../shared/node-names.js";
import type { Trace } from "./trace.js";
import { contentText, knownText, stepText, timeText } from "./words.js";

/** The order of lines that have the same time. An instant arrival has no delay, so it must follow its send step. */
const ORDER = { fault: 0, arrival: 1, step: 2, instantArrival: 3 } as const;

/** @param faults descriptions of the injected faults, some of which leave no event in a recording */
export function traceLines(
  trace: Trace,
  faults: readonly { at: number; text: string }[],
): string[] {
  const { unit, nodes, until } = trace.heading;
  const payloadText = (message: SeenMessage): string => {
    const content = withNodeNames(contentText(message), nodes);
    return content === "" ? message.kind : content;
  };
  // A step with `knows` is a state change, and one with `message` is a send.
  const textOf = (step: SeenEvent): string => {
    if ("knows" in step) return `node ${step.node} changes: ${knownText(step.knows)}`;
    if (!("message" in step)) return stepText(trace, step).replace(/^Node/, "node");
    return `node ${step.from} sends to ${step.to}${connectionText(step)}${lossText(step)}: ${payloadText(step)}`;
  };
  // Arrivals are not steps, so derive them from the messages (`trace.lines`, the lines of the diagram).
  const arrivals = trace.lines.flatMap(({ seen }) => {
    const { at, arrives = Infinity, lost, from, to, twice } = seen;
    if (lost !== undefined || arrives > until) return [];
    // A message that arrives twice gets two lines.
    return (twice ? ["", " (duplicate)"] : [""]).map((suffix) => ({
      at: arrives,
      order: arrives > at ? ORDER.arrival : ORDER.instantArrival,
      text: `node ${to} gets from ${from}${connectionText(seen)}${suffix}: ${payloadText(seen)}`,
    }));
  });
  return [
    ...faults.filter(({ at }) => at <= until).map((fault) => ({ ...fault, order: ORDER.fault })),
    ...arrivals,
    ...trace.steps.map((step) => ({ at: step.at, order: ORDER.step, text: textOf(step) })),
  ]
    .sort((one, other) => one.at - other.at || one.order - other.order)
    .map(({ at, text }) => `${timeText(at, unit).replace("\u202f", " ")}  ${text}`);
}

const connectionText = ({ connection }: SeenMessage): string =>
  connection === undefined ? "" : ` on connection ${connection}`;

function lossText({ lost, kind, port, connection }: SeenMessage): string {
  if (lost === undefined) return "";
  if (lost === "at a closed port" && kind === "TCP open")
    return ` (refused, port ${port} is closed)`;
  if (lost === "at a closed port" && connection !== undefined) return " (lost, connection closed)";
  return lost === "at a closed port" && port !== undefined
    ? ` (lost, port ${port} is closed)`
    : " (lost)";
}

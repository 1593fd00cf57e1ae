/** Shows the nodes' log output up to the current step of a recording. */
import type { Trace } from "../report/trace.js";
import { logLine } from "../report/words.js";

/** Only the most recent lines are shown. Step back to see earlier ones. */
const LINES_SHOWN = 200;

/** @param node if given, only this node's lines are shown */
export function showLog(frame: HTMLElement, trace: Trace, step: number, node?: number): void {
  const lines = trace.log
    .filter(({ index, line }) => index <= step && (node ?? line.node) === line.node)
    .slice(-LINES_SHOWN)
    .map(({ line }) => logLine(line, trace.heading.unit));
  const text = lines.join("\n") || "Nothing yet.";
  if (frame.textContent === text) return;
  frame.textContent = text;
  frame.scrollTop = frame.scrollHeight;
}

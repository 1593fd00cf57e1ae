/** The terminal summary of a timing record. All but the brief one of a gate end with a hint for more details. */
import type { Accepted } from "../../records/timing/accept.js";
import type { TimingRecord } from "../../records/timing/record.js";
import { briefContent, soleRegressionOf } from "../../report/documents/timing/brief.js";
import { pairedContent } from "../../report/documents/timing/document.js";
import { measuredRows } from "../../report/documents/timing/rows.js";
import { renderTerminal, type Screen } from "../../report/formats/terminal.js";
import { shownPath } from "../terminal/files.js";
import { stagesOf } from "./stages.js";

/** @param file the record's file, if it has one */
export function renderTimingSummary(
  record: TimingRecord,
  file: string | undefined,
  accepted: readonly Accepted[] = [],
  screen: Screen = process.stdout,
): string {
  const isBrief = screen.isTTY === true || soleRegressionOf(measuredRows([record], accepted));
  if (isBrief && stagesOf(record.header.purpose).reviewsOneChange)
    return renderTerminal(briefContent(record, accepted), screen);
  const summary = renderTerminal(pairedContent([record], { accepted }), screen);
  const isTimed = record.rows.some(
    ({ kind, scope, rounds }) => kind === "wall" && scope !== "canary" && rounds.length > 0,
  );
  if (!isTimed || file === undefined) return summary;
  return `${summary}\nfor details, run: hearsay explain ID ${shownPath(file)}`;
}

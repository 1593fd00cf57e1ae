/**
 * Builds a hunt's report page and, for each failure, a "microscope" page: an event-by-event viewer that opens at the
 * moment of the failure. The kinds of failure that matter here are "always" (a violated invariant), "throws" (a node
 * died of an error), and the liveness failures "slow", "stuck" and "unstable". A failure's `law` names its property.
 */
import { basename, join } from "node:path";
import type { Failure, HuntResult } from "../../records/hunt/record.js";
import { RECORDED_NODES_MAX, type Recording } from "../../records/microscope/record.js";
import { commandText } from "../../report/command-text.js";
import { huntContent } from "../../report/documents/hunt/document.js";
import type { Closeup } from "../../report/documents/hunt/failure.js";
import { doneLines } from "../../report/documents/hunt/words.js";
import { recordingLines } from "../../report/documents/microscope/lines.js";
import { renderMicroscope } from "../../report/documents/microscope/page.js";
import { isRecordFile, ownName } from "../../records/own-name.js";
import { InputError, TrialFailure } from "../../shared/errors.js";
import { sha256 } from "../../shared/sha256.js";
import { scenarioOf } from "../../simulator/scenario/resolve.js";
import { recordEnd } from "../../simulator/microscope/record-trial.js";
import type { Context } from "../frame/context.js";
import type { Page, Result } from "../frame/result.js";
import { pageName } from "../terminal/report-index.js";
import type { CheckFlags } from "./flags.js";

/**
 * @param id the id of the tested protocol
 * @param replayRecording set for a replay. With --microscope, it gets a page even if the case passes
 */
export async function huntPages(
  result: HuntResult,
  id: string,
  { out, report, microscope, replay }: CheckFlags,
  context: Context,
  replayRecording?: Recording,
): Promise<Pick<Result, "files" | "pages">> {
  if (report === false && microscope !== true) return {};
  const createdAt = context.now().toISOString();
  const files: { file: string; text: Iterable<string> }[] = [];
  const pages: Page[] = [];
  const addMicroscopePage = (recording: Recording, name: string): string => {
    // The name depends on the content, so that links in earlier reports stay valid.
    const hash = sha256(JSON.stringify(recording));
    const stem = join(out, `${id}-${name}-${hash.slice(0, 6)}`);
    const file = pageName(`${stem}.html`);
    pages.push({ file, html: () => renderMicroscope(recording, createdAt) });
    if (microscope === true)
      files.push({ file: ownName(`${stem}.jsonl`, isRecordFile), text: recordingLines(recording) });
    return basename(file);
  };
  // One per failure, for the report: a link to its microscope page, or the reason why it has none.
  const closeups: Closeup[] = [];
  for (const failure of result.failures) {
    const recording = await recordingOf(failure, replayRecording);
    if (typeof recording === "string") closeups.push({ missing: recording });
    else
      closeups.push({
        page: addMicroscopePage(recording, "failure"),
        recording,
      });
  }
  if (replayRecording !== undefined && closeups.length === 0 && microscope === true)
    addMicroscopePage(replayRecording, "case");
  const origin = { command: commandText(context.args), environment: await context.environment() };
  const file = join(out, `${id}-${replay === true ? "replay" : "hunt"}.html`);
  const content = () => huntContent(result, closeups, origin);
  return { files, pages: [{ file, content, createdAt }, ...pages] };
}

/** @returns a recording of the trial up to the failure, or a string that says why there is none */
async function recordingOf(
  failure: Failure,
  replayRecording?: Recording,
): Promise<Recording | string> {
  const { kind, at, settings, repeats } = failure;
  if (kind === "hangs") return "the trial does not end";
  if (!repeats) return "the case is not reproducible";
  if (failure.case.nodes > RECORDED_NODES_MAX)
    return `it is limited to ${RECORDED_NODES_MAX} nodes`;
  if (kind === "error" && replayRecording === undefined)
    return "an error ends the trial; hearsay replay shows the events before it";
  try {
    const scenario = await scenarioOf(settings);
    // A liveness property may stop holding after the replay's recording ends. Allow one tick,
    // because a trial's last tick comes before its end.
    const coversFailure =
      replayRecording !== undefined &&
      replayRecording.heading.until + scenario.clock.tickMs >= (at ?? 0);
    // An invariant violation needs no stop time: it stops the trial by itself, at the end of its step.
    const stopAt = kind === "always" ? undefined : at;
    const recording = coversFailure
      ? replayRecording
      : await recordEnd(scenario, scenario.seed, stopAt);
    // Both are undefined if the recording does not show the failure.
    const { heading, events } = withFailure(recording, failure) ?? {};
    if (heading === undefined || events === undefined)
      return "the failure did not recur while recording";
    const notes = [doneLines(failure).join(" ")];
    return { heading: { ...heading, notes, command: commandText(failure.repeat) }, events };
  } catch (error) {
    if (error instanceof TrialFailure || error instanceof InputError) return error.message;
    throw error;
  }
}

/**
 * Checks that the recording shows the failure. Trials do not record liveness failures, so for those it cuts the
 * recording at the time of the failure and appends an event.
 * @returns undefined if the recorded trial did not end in this failure
 */
function withFailure(recording: Recording, failure: Failure): Recording | undefined {
  const { kind, law, at = 0, node } = failure;
  const { heading, events } = recording;
  const last = events.at(-1);
  // The invariant whose violation ended the recording, if any.
  const broken = last !== undefined && "broken" in last ? last.broken : undefined;
  if (kind === "always") return broken === law ? recording : undefined;
  // Any other kind of failure did not recur if a violated invariant ended the recording.
  if (broken !== undefined) return undefined;
  // A node that died of an error has an event with a `cause`.
  if (kind === "throws")
    return events.some((event) => "cause" in event && event.node === node) ? recording : undefined;
  // Only the liveness failures need an event. The remaining kinds have nothing to check.
  if (kind !== "slow" && kind !== "stuck" && kind !== "unstable") return recording;
  const how = kind === "unstable" ? "no longer holds" : "misses its deadline";
  const failureEvent = { at, broken: `${JSON.stringify(law)} ${how}` };
  const before = events.filter((event) => event.at <= at);
  return { heading: { ...heading, until: at }, events: [...before, failureEvent] };
}

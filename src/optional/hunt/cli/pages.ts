/**
 * Builds a hunt's report page and, for each failure, a "microscope" page: an event-by-event viewer that opens at the
 * moment of the failure. The viewer shows a recording, which has the events of a trial and a heading that describes it.
 */
import { basename, join } from "node:path";
import type { Failure, HuntResult } from "../records/record.js";
import { RECORDED_NODES_MAX, type Recording } from "../../microscope/records/record.js";
import { commandText } from "../../../report/command-text.js";
import { huntContent } from "../report/document.js";
import type { Closeup } from "../report/failure.js";
import { caseLines } from "../report/words.js";
import { recordingLines } from "../../microscope/report/lines.js";
import { renderMicroscope } from "../../microscope/report/page.js";
import { isRecordFile, safeName } from "../../../records/safe-name.js";
import { InputError, TrialFailure } from "../../../shared/errors.js";
import { sha256 } from "../../../shared/sha256.js";
import { scenarioOf } from "../../../simulator/scenario/resolve.js";
import { recordEnd } from "../../microscope/recorder/record-trial.js";
import type { Context } from "../../../cli/frame/context.js";
import type { Page, Result } from "../../../cli/frame/result.js";
import { pageName } from "../../../cli/terminal/report-index.js";
import type { CheckFlags } from "./flags.js";

interface MicroscopeOutput {
  readonly page: Page;
  /** With --microscope, a file with the same events as JSON lines. */
  readonly eventsFile?: { readonly file: string; readonly text: Iterable<string> };
}

/**
 * @param id the id of the tested protocol
 * @param replay set for a replay. With --microscope, it gets a page even if the case passes
 */
export async function huntPages(
  result: HuntResult,
  id: string,
  { out, report, microscope }: CheckFlags,
  context: Context,
  replay?: { readonly recording: Recording | undefined },
): Promise<Pick<Result, "files" | "pages">> {
  const replayRecording = replay?.recording;
  if (report === false && microscope !== true) return {};
  const createdAt = context.now().toISOString();
  const microscopeOutput = (recording: Recording, label: string): MicroscopeOutput => {
    // The name depends on the content, so that links in earlier reports stay valid.
    const hash = sha256(JSON.stringify(recording));
    const stem = join(out, `${id}-${label}-${hash.slice(0, 6)}`);
    // `pageName` and `safeName` pick another name rather than overwrite a file that hearsay did not write.
    const file = pageName(`${stem}.html`);
    const page = { file, html: () => renderMicroscope(recording, createdAt) };
    if (microscope !== true) return { page };
    const eventsPath = safeName(`${stem}.jsonl`, isRecordFile);
    return { page, eventsFile: { file: eventsPath, text: recordingLines(recording) } };
  };

  const outputs: MicroscopeOutput[] = [];
  // One per failure, for the report: a link to its microscope page, or the reason why it has none.
  const closeups: Closeup[] = [];
  for (const failure of result.failures) {
    const recording = await recordingOf(failure, replayRecording);
    if (typeof recording === "string") {
      closeups.push({ missing: recording });
      continue;
    }
    const output = microscopeOutput(recording, "failure");
    outputs.push(output);
    closeups.push({ page: basename(output.page.file), recording });
  }
  if (replayRecording !== undefined && result.failures.length === 0 && microscope === true)
    outputs.push(microscopeOutput(replayRecording, "case"));

  const origin = { command: commandText(context.args), environment: await context.environment() };
  const reportPage = {
    file: join(out, `${id}-${replay === undefined ? "hunt" : "replay"}.html`),
    content: () => huntContent(result, closeups, origin),
    createdAt,
  };
  return {
    files: outputs.flatMap(({ eventsFile }) => eventsFile ?? []),
    pages: [reportPage, ...outputs.map(({ page }) => page)],
  };
}

/** @returns a recording of the trial up to the failure, or a string that says why there is none */
async function recordingOf(
  failure: Failure,
  replayRecording?: Recording,
): Promise<Recording | string> {
  const { kind, repeats: isReproducible, repeat: repeatArgs } = failure;
  if (kind === "hangs") return "the trial does not end";
  if (!isReproducible) return "the case is not reproducible";
  if (failure.case.nodes > RECORDED_NODES_MAX)
    return `recording is limited to ${RECORDED_NODES_MAX} nodes`;
  if (kind === "error" && replayRecording === undefined)
    return "the trial ends with an error; use hearsay replay to see the events that led to it";
  try {
    const recording = withFailure(await recordUpTo(failure, replayRecording), failure);
    if (recording === undefined) return "the failure did not recur while recording";
    const { heading, events } = recording;
    const caseDescription = caseLines(failure).join(" ");
    const command = commandText(repeatArgs);
    return { heading: { ...heading, notes: [caseDescription], command }, events };
  } catch (error) {
    if (error instanceof TrialFailure || error instanceof InputError) return error.message;
    throw error;
  }
}

/** Records the trial up to the failure, unless the replay's recording already reaches that far. */
async function recordUpTo(
  { kind, at: failedAt, settings }: Failure,
  replayRecording?: Recording,
): Promise<Recording> {
  const scenario = await scenarioOf(settings);
  if (replayRecording !== undefined) {
    // A liveness failure can come after the end of the replay's recording. Allow one tick of the clock, because a
    // trial's last tick comes before its end.
    const coveredUntil = replayRecording.heading.until + scenario.clock.tickMs;
    if (coveredUntil >= (failedAt ?? 0)) return replayRecording;
  }
  // A violated invariant (kind "always") needs no stop time: it stops the trial by itself.
  const stopAt = kind === "always" ? undefined : failedAt;
  return recordEnd(scenario, scenario.seed, stopAt);
}

/**
 * Returns a recording that shows the failure, or undefined if the recorded trial did not fail in this way. Trials do
 * not record liveness failures, so for those it cuts the recording at the time of the failure and appends an event.
 */
function withFailure(recording: Recording, failure: Failure): Recording | undefined {
  const { kind, law: property, at = 0, node } = failure;
  const { heading, events } = recording;
  // If a violated invariant ended the trial, the last event names it in `broken`.
  const last = events.at(-1);
  const violatedInvariant = last !== undefined && "broken" in last ? last.broken : undefined;
  if (kind === "always") return violatedInvariant === property ? recording : undefined;
  if (violatedInvariant !== undefined) return undefined;

  if (kind === "throws") {
    // A node that died of an error has an event with a `cause`.
    const hasDied = events.some((event) => "cause" in event && event.node === node);
    return hasDied ? recording : undefined;
  }

  const isLivenessFailure = kind === "slow" || kind === "stuck" || kind === "unstable";
  if (!isLivenessFailure) return recording;
  const how = kind === "unstable" ? "no longer holds" : "misses its deadline";
  const failureEvent = { at, broken: `${JSON.stringify(property)} ${how}` };
  const before = events.filter((event) => event.at <= at);
  return { heading: { ...heading, until: at }, events: [...before, failureEvent] };
}

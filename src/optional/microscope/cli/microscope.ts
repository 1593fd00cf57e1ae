/** `hearsay run --microscope`: runs one trial of each scenario, and writes every message, as a page and as JSON lines. */
import { join } from "node:path";
import { replaceWhole } from "../../../records/whole-file.js";
import { BrokenLaw, inLines, InputError, TrialFailure } from "../../../shared/errors.js";
import type { Recording } from "../records/record.js";
import { isRecordFile, safeName } from "../../../records/safe-name.js";
import { checkRecordable, recordEnd, recordTrial } from "../recorder/record-trial.js";
import { commandText } from "../../../report/command-text.js";
import { traceOf } from "../report/trace.js";
import { recordingLines } from "../report/lines.js";
import { renderMicroscope } from "../report/page.js";
import { factLines } from "../../../report/formats/terminal.js";
import { storyOf } from "../report/words.js";
import { trialArguments } from "../../../runs/replay-command.js";
import { runWithWatchdog } from "../../../runs/endless.js";
import { openSuite } from "../../../runs/suite.js";
import { TrialExecutor } from "../../../runs/trials.js";
import type { SettingsLayer } from "../../../simulator/scenario/layer.js";
import { resolveScenario, scenarioOf } from "../../../simulator/scenario/resolve.js";
import type { ScenarioSettings } from "../../../simulator/scenario/schema.js";
import { WorkerPool } from "../../../workers/pool.js";
import { EXIT } from "../../../cli/terminal/exit.js";
import { checkFolderWritable } from "../../../cli/terminal/files.js";
import { flagLayer, type RunFlags } from "../../../cli/run/options.js";
import { refuseCodeMeasurement } from "../../../cli/run/watch.js";
import { sweepOf } from "../../../cli/run/sweep/tasks.js";
import { withLength } from "../../../simulator/scenario/length.js";
import type { Scenario } from "../../../simulator/scenario/scenario.js";
import { workloadChoice } from "../../../cli/run/workload-flags.js";
import type { Context } from "../../../cli/frame/context.js";
import { wrapped } from "../../../report/formats/text-table.js";
import type { Result, Page } from "../../../cli/frame/result.js";

/**
 * An invariant violation fails the command, after all files are written.
 * @throws InputError for too many nodes
 */
export async function runMicroscope(
  name: string,
  flags: RunFlags,
  context: Context,
): Promise<Result> {
  refuseIncompatibleFlags(flags);
  refuseCodeMeasurement(flags, "--microscope");
  const scenarios = await openScenarios(name, flags);
  for (const { nodes } of scenarios) checkRecordable(nodes);
  checkFolderWritable("--out", flags.out);
  const violationLines: string[] = [];
  const stored: StoredRecording[] = [];
  for (const scenario of scenarios) {
    const recording = await recordAndVerify(scenario, commandText(context.args));
    stored.push(storeRecording(recording, join(flags.out, scenario.name), context));
    violationLines.push(...describeViolation(scenario, recording));
  }
  return {
    written: stored.map(({ file }) => file),
    pages: stored.map(({ page }) => page),
    json: () => stored.flatMap(({ recording }) => [...recordingLines(recording)]),
    summary: () => stored.map(({ recording }) => summaryOf(recording)).join("\n\n"),
    exit: violationLines.length === 0 ? EXIT.fine : inLines(TrialFailure, violationLines),
  };
}

/** Builds the scenarios that `name` stands for, with the flags applied. */
async function openScenarios(name: string, flags: RunFlags): Promise<Scenario[]> {
  const suite = await openSuite(name, flags.mix, undefined, workloadChoice(flags));
  const flagSettings = flagLayer(flags);
  if (sweepOf(suite, flagSettings) !== undefined) {
    throw new InputError("--microscope shows one trial: give each setting one value");
  }
  const scenarios: Scenario[] = [];
  for (const layer of suite.scenarios) scenarios.push(await shortScenario([layer, flagSettings]));
  return scenarios;
}

/** The error lines for a trial that violated an invariant. Any other trial has none. */
function describeViolation(scenario: Scenario, recording: Recording): string[] {
  // Such a trial ends with an event whose `broken` describes the violation.
  const last = recording.events.at(-1);
  if (last === undefined || !("broken" in last)) return [];
  const repeatCommand = commandText(trialArguments(scenario, scenario.seed, last.at)!);
  return [
    `an invariant was violated in ${scenario.name}: ${last.broken}`,
    `repeat: ${repeatCommand}`,
  ];
}

/** What happened in the trial, for the terminal: a headline, key figures and notes. */
function summaryOf(recording: Recording): string {
  const { answer: headline, facts, notes } = storyOf(traceOf(recording));
  return [wrapped(headline), ...factLines(facts), ...notes.map(wrapped)].join("\n");
}

/** Refuses flags that do not work here: one trial runs in this process, and gives no verdict. */
function refuseIncompatibleFlags({ queue, dryRun, goal, strict, link }: RunFlags): void {
  const incompatible = {
    "--queue": queue,
    "--dry-run": dryRun,
    "--goal": goal,
    "--strict": strict,
    "--link": link,
  };
  const [flag] = Object.entries(incompatible).find(([, value]) => value !== undefined) ?? [];
  if (flag !== undefined) throw new InputError(`--microscope cannot be used with ${flag}`);
}

/** Records the last events of the failing trial that `hearsay check` found, and returns its message file and page. */
export async function caseResult(
  settings: Partial<ScenarioSettings>,
  out: string,
  command: string,
  context: Context,
): Promise<Result> {
  const scenario = await scenarioOf(settings);
  checkFolderWritable("--out", out);
  const recording = await recordEnd(scenario, scenario.seed);
  const heading = { ...recording.heading, command };
  const stem = join(out, `${scenario.protocol.id}-case`);
  const { file, page } = storeRecording({ ...recording, heading }, stem, context);
  return { written: [file], pages: [page] };
}

/** Records a trial, and checks that an ordinary run ends in the same state. */
async function recordAndVerify(scenario: Scenario, command: string): Promise<Recording> {
  const digest = await runForDigest(scenario);
  const { recording, digest: recordedDigest } = await recordTrial(scenario, scenario.seed);
  if (digest !== undefined && recordedDigest !== undefined && digest !== recordedDigest) {
    throw new TrialFailure(`the backends disagree: digests differ in ${scenario.name}`);
  }
  return { ...recording, heading: { ...recording.heading, command } };
}

/** The final-state digest of an ordinary, unrecorded trial. Undefined if it violates an invariant. */
async function runForDigest(scenario: Scenario): Promise<string | undefined> {
  await using pool = new WorkerPool(1);
  try {
    const executor = new TrialExecutor(scenario, pool);
    return (await runWithWatchdog(executor, "wasm", scenario.seed)).digest;
  } catch (error) {
    if (error instanceof BrokenLaw) return undefined;
    throw error;
  }
}

interface StoredRecording {
  readonly recording: Recording;
  readonly file: string;
  readonly page: Page;
}

/**
 * Writes the messages at once, so that a later scenario that fails does not lose them.
 * @param stem the common start of both file names
 */
function storeRecording(recording: Recording, stem: string, { now }: Context): StoredRecording {
  const file = safeName(`${stem}-messages.jsonl`, isRecordFile);
  replaceWhole(file, recordingLines(recording));
  const html = (): string => renderMicroscope(recording, now().toISOString());
  return { recording, file, page: { file: `${stem}-microscope.html`, html } };
}

/**
 * Builds the scenario with only the rounds that it needs. By default, a failure detector without faults is extended to
 * up to an hour of simulated time to find false alarms, which is far too long to show message by message.
 */
async function shortScenario(layers: readonly SettingsLayer[]): Promise<Scenario> {
  const scenario = await resolveScenario(layers).build();
  const { stop } = scenario;
  if (stop.isExtended !== true) return scenario;
  return { ...scenario, stop: withLength(stop, stop.neededRounds ?? stop.maxRounds) };
}

/**
 * Implements `hearsay replay`: runs the one case (settings, faults and seed) that the flags describe, usually a failure
 * that `hearsay hunt` printed. Returns its log, verdict and pages.
 */
import { keepFailures, readKept } from "../records/kept.js";
import type { Case, HuntResult } from "../records/record.js";
import { RECORDED_NODES_MAX } from "../../microscope/records/record.js";
import { traceOf } from "../../microscope/report/trace.js";
import { faultText } from "../report/words.js";
import { traceLines } from "../../microscope/report/terminal.js";
import { printable } from "../../../report/escape.js";
import { InputError } from "../../../shared/errors.js";
import { withNodeNames } from "../../../shared/node-names.js";
import { unitOf } from "../search/examination.js";
import { caseOf } from "../search/faults.js";
import { caseToKeep } from "../search/kept-restarts.js";
import { workloadToKeep } from "../search/kept-workloads.js";
import { replay, type Replay } from "../search/replay.js";
import { isProgramFile } from "../../../shared/node-files.js";
import { openProtocol } from "../../../runs/suite.js";
import { scenarioOf } from "../../../simulator/scenario/resolve.js";
import type { Context } from "../../../cli/frame/context.js";
import type { Result } from "../../../cli/frame/result.js";
import { flagOf } from "../../../cli/run/options.js";
import { workloadChoice } from "../../../cli/run/workload-flags.js";
import { replaySeedOf, type CheckFlags } from "./flags.js";
import { checkWritable, verdictOf } from "./hunt.js";
import { huntPages } from "./pages.js";
import { givenSettings } from "./settings.js";

const NO_BREAK_SPACE = "\u00a0";

/** @param name the code under test: a built-in protocol, or the path of a protocol folder or a program */
export async function runReplay(
  name: string,
  flags: CheckFlags,
  context: Context,
): Promise<Result> {
  const { nodes, rounds, mix = [] } = flags;
  if (typeof nodes !== "number")
    throw new InputError("replay requires --nodes with a single number");
  checkFlagCombinations(name, nodes, flags);
  const sharedSettings = givenSettings(flags);
  const stop = rounds === undefined ? {} : { stop: { minRounds: rounds, maxRounds: rounds } };
  const caseSettings = { ...sharedSettings, ...stop, nodes, seed: replaySeedOf(flags) };
  const protocol = await openProtocol(name, undefined, workloadChoice(flags), mix);
  checkWritable(name, flags);
  // The times of the faults are in rounds or in milliseconds, depending on the scenario's clock.
  const timeUnit = unitOf(await scenarioOf({ ...caseSettings, protocol: protocol.id }, flagOf));
  const testCase = caseOf(caseSettings, timeUnit);
  // The report, --microscope and --trace all need a recording of the trial's events.
  const needsRecording =
    flags.report !== false || flags.microscope === true || flags.trace === true;
  const replayed = await context.watch(({ signal }) =>
    replay(name, protocol, testCase, {
      settings: sharedSettings,
      signal,
      compares: flags.compare === true,
      records: needsRecording,
    }),
  );
  const result = keepIfAsked(name, flags, withMix(replayed.result, mix));
  const logLines = logOrTraceLines(replayed, testCase, flags, context).map(
    (line) => `${printable(line)}\n`,
  );
  // With --json, stdout carries only the JSON, so the log goes to stderr.
  if (flags.json === true) for (const line of logLines) context.stderr.write(line);
  const pages = await huntPages(result, protocol.id, flags, context, replayed);
  const pagesAndVerdict = { ...pages, ...verdictOf(result) };
  if (flags.json === true || logLines.length === 0) return pagesAndVerdict;
  return { ...pagesAndVerdict, output: [...logLines, "\n"] };
}

function checkFlagCombinations(
  name: string,
  nodes: number,
  { keep, rounds, mix, trace }: CheckFlags,
): void {
  if (keep === true && (rounds !== undefined || mix !== undefined)) {
    const flag = rounds === undefined ? "--mix" : "--rounds";
    throw new InputError(
      `--keep cannot be used with ${flag}: saved cases are run by hearsay hunt, which does not support ${flag}`,
    );
  }
  if (mix !== undefined && !isProgramFile(name))
    throw new InputError(`--mix can only be used when replaying a program or a node, got ${name}`);
  if (trace === true && nodes > RECORDED_NODES_MAX)
    throw new InputError(`--trace supports at most ${RECORDED_NODES_MAX} nodes, got ${nodes}`);
}

/**
 * Appends --mix, which runs another program on some nodes, to the command that repeats each failure. The command lacks
 * it because cases do not store it.
 */
function withMix(result: HuntResult, mix: readonly string[]): HuntResult {
  const mixArgs = mix.flatMap((text) => ["--mix", text]);
  const failures = result.failures.map((each) => ({
    ...each,
    repeat: [...each.repeat, ...mixArgs],
  }));
  return { ...result, failures };
}

/** With --keep, adds the failures to the protocol's file of kept failures, which later hunts run first. */
function keepIfAsked(name: string, { keep }: CheckFlags, result: HuntResult): HuntResult {
  if (keep !== true) return result;
  const { file } = readKept(name);
  // Each failure is saved with its workload (the simulated clients), so that it is rerun under the same one.
  const failures = result.failures.map((each) => ({
    ...each,
    ...workloadToKeep(each, file),
    case: caseToKeep(each.case, each),
  }));
  return {
    ...result,
    keptIn: { file, added: keepFailures(file, failures), isReplay: true },
  };
}

/** The output of --log, or of --trace, which includes the log. */
function logOrTraceLines(
  { log, recording, result }: Replay,
  { nodes, faults, unit }: Case,
  flags: CheckFlags,
  { note }: Context,
): string[] {
  if (flags.trace !== true && flags.log !== true) return [];
  if (result.failures.some(({ kind }) => kind === "hangs")) {
    note(
      "There is no log because the trial hangs. Pause it in a debugger to see where it is stuck.",
    );
    return [];
  }
  if (flags.trace === true && recording !== undefined) {
    // A recording that had to drop its earliest events has a start time, `from`.
    if (recording.heading.from !== undefined)
      note("The trace is too long, so only the last events are shown.");
    const faultLines = faults.map((fault) => ({
      at: fault.from,
      text: `fault: ${faultText(fault, unit).replaceAll(NO_BREAK_SPACE, " ")}`,
    }));
    return traceLines(traceOf(recording), faultLines);
  }
  if (log.length === 0) note("The nodes printed nothing. --trace shows their messages and views.");
  return log.map((line) => withNodeNames(line, nodes));
}

/** Runs the tests of a Maelstrom command line through `hearsay run`, until one fails. */
import { Command } from "commander";
import { commandText } from "../../../../report/command-text.js";
import type { Context } from "../../../../cli/frame/context.js";
import type { Result } from "../../../../cli/frame/result.js";
import { runCommand } from "../../../../cli/run/command.js";
import { withRepeatLine } from "../../../../cli/run/failed-trial.js";
import type { RunFlags } from "../../../../cli/run/options.js";
import { runSuite } from "../../../../cli/run/suite.js";
import { EXIT } from "../../../../cli/terminal/exit.js";
import { separateTests, translate, type MaelstromFlags } from "./translate.js";

/**
 * A test passes, fails, or is undecided: it ends without a verdict.
 * @returns the result of the failed test, else of the first undecided one, else of the last one
 */
export async function runTests(
  flags: MaelstromFlags,
  programArgs: readonly string[],
  context: Context,
): Promise<Result> {
  const tests = separateTests(flags);
  const written: string[] = [];
  let resultToShow: Result = {};
  let passed = 0;
  for (const [index, test] of tests.entries()) {
    const { args, notes } = translate(test, programArgs);
    if (tests.length > 1) context.note(`test ${index + 1} of ${tests.length}`);
    context.note(commandText(args));
    if (index === 0) for (const line of notes) context.note(line);
    const result = await runOne(flags, { ...context, args });
    written.push(...(result.written ?? []));
    const hasFailed = result.exit !== EXIT.fine && result.exit !== EXIT.undecided;
    if (hasFailed) return { ...result, written };
    if (result.exit === EXIT.fine) passed++;
    const sawUndecided = resultToShow.exit === EXIT.undecided;
    if (!sawUndecided) resultToShow = result;
  }
  const which = passed === tests.length ? "last" : "first undecided";
  if (tests.length > 1)
    context.note(
      `${passed} of ${tests.length} tests passed. The figures shown are from the ${which} test.`,
    );
  return { ...resultToShow, written };
}

/** Parses `context.args`, a `hearsay run` command line, with the flags of `run`, and runs it. */
function runOne({ workload, out, report, json, quiet }: MaelstromFlags, context: Context) {
  const parser = runCommand.flags!(new Command().exitOverride());
  parser.parse(context.args.slice(1), { from: "user" });
  const flags = {
    ...parser.opts(),
    out,
    report,
    json,
    quiet,
    // `answer` lists the measures that the summary shows.
    answer: measuresToShow(workload),
  } as RunFlags;
  const program = parser.args[0]!;
  // If a trial fails, `withRepeatLine` adds the command that reproduces it to the error.
  return withRepeatLine(runSuite(program, flags, context), flags.log === true, context);
}

/** The measures to show: those that Maelstrom prints and, for broadcast and g-set, the true propagation time. */
function measuresToShow(workload: string): string[] {
  // Maelstrom's latencies are the time until a value is stable (every later read has it), or until a client has its
  // reply. "spread" is the propagation time.
  const latencies = ["broadcast", "g-set"].includes(workload)
    ? ["stableMsP50", "stableMsMax", "spreadMsP50", "spreadMsMax"]
    : ["answerMsP50", "answerMsMax"];
  return ["messagesPerOperation", ...latencies, "availability", "allMessagesPerOperation"];
}

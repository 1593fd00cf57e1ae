/** Runs the tests of a Maelstrom command line through `hearsay run`, until one fails. */
import { Command } from "commander";
import { commandText } from "../../report/command-text.js";
import type { Context } from "../frame/context.js";
import type { Result } from "../frame/result.js";
import { runCommand } from "../run/command.js";
import { withRepeatLine } from "../run/failed-trial.js";
import type { RunFlags } from "../run/options.js";
import { runSuite } from "../run/suite.js";
import { EXIT } from "../terminal/exit.js";
import { separateTests, translate, type MaelstromFlags } from "./translate.js";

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
    for (const line of [commandText(args), ...(index === 0 ? notes : [])]) context.note(line);
    const result = await runOne(flags, { ...context, args });
    written.push(...(result.written ?? []));
    if (result.exit === EXIT.fine) passed++;
    else if (result.exit !== EXIT.undecided) return { ...result, written };
    // A later pass must not hide a test without a verdict.
    if (resultToShow.exit !== EXIT.undecided) resultToShow = result;
  }
  const which = passed === tests.length ? "last" : "first undecided";
  if (tests.length > 1)
    context.note(
      `${passed} of ${tests.length} tests passed. The figures are from the ${which} one.`,
    );
  return { ...resultToShow, written };
}

/** Parses `context.args`, a `hearsay run` command line, with the flags of `run`, and runs it. */
function runOne({ workload, out, report, json, quiet }: MaelstromFlags, context: Context) {
  const run = runCommand.flags!(new Command().exitOverride());
  run.parse(context.args.slice(1), { from: "user" });
  const flags = {
    ...run.opts(),
    out,
    report,
    json,
    quiet,
    answer: figuresOf(workload),
  } as RunFlags;
  return withRepeatLine(runSuite(run.args[0]!, flags, context), flags.log === true, context);
}

/** The measures to show: those that Maelstrom prints and, for broadcast and g-set, the true propagation time. */
function figuresOf(workload: string): string[] {
  // Prefixes of measure names. "stable" and "answer" are Maelstrom's latencies, and "spread" is the propagation time.
  const times = ["broadcast", "g-set"].includes(workload) ? ["stable", "spread"] : ["answer"];
  return [
    "messagesPerOperation",
    ...times.flatMap((time) => [`${time}MsP50`, `${time}MsMax`]),
    "availability",
    "allMessagesPerOperation",
  ];
}

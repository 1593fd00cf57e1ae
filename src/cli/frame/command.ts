/**
 * The frame of every command. A command declares its own flags and returns a result. The frame adds the common
 * flags, passes the context in, stores and prints the result, and sets the exit code.
 */
import type { Command, Option } from "commander";
import { packageRoot } from "../../shared/artifacts.js";
import { checkChoice } from "../../shared/check.js";
import type { BuiltModule } from "../../shared/built-sources.js";
import { InputError } from "../../shared/errors.js";
import { withWarnings } from "../../shared/step-findings.js";
import { withWaits } from "../../shared/waits.js";
import { clearProgress, createProgress } from "../terminal/progress.js";
import { createContext, type Context } from "./context.js";
import type { Host } from "./host.js";
import { DEFAULT_FOLDER, outputPlaces } from "./output.js";
import { deliver, type OutputFlags, type Result } from "./result.js";

const COMMON_FLAGS = {
  out: ["-o, --out <folder>", "output folder, or NAME.html for the page", DEFAULT_FOLDER],
  report: ["--no-report", "do not write an HTML report"],
  json: ["--json", "print only JSON on stdout"],
  quiet: ["--quiet", "suppress progress and summary"],
} as const satisfies Record<string, readonly [flag: string, help: string, byDefault?: string]>;

/**
 * Commands that refuse to run if the sources are newer than the build. `gate` makes its own builds, and `bench` checks
 * the module that its benchmarks need.
 */
const NEED_CURRENT_BUILD = [
  "advise",
  "calibrate",
  "check",
  "compare",
  "hunt",
  "replay",
  "run",
  // hearsay maelstrom test
  "test",
  "tune",
  "validate",
  "views",
  "wasm",
];

type CommonFlag = keyof typeof COMMON_FLAGS;

/** The common flags of a command that writes a record and a page. */
export const RECORD_FLAGS: readonly CommonFlag[] = ["out", "report", "json", "quiet"];

/** The values of RECORD_FLAGS. */
export interface RecordFlags extends OutputFlags {
  readonly out: string;
  /** Whether to write an HTML page. */
  readonly report: boolean;
}

export interface CommandDefinition {
  readonly name: string;
  /** One line in the list of commands. */
  readonly summary: string;
  readonly description: string;
  /** Text below the flags, with examples. */
  readonly help?: string;
  /** Declares the arguments and the command's own flags. */
  readonly flags?: (command: Command) => Command;
  readonly common?: readonly CommonFlag[];
  /** The headings of the help, each with its flags. Other flags come first, under "Options". */
  readonly groups?: Readonly<Record<string, string>>;
  /** Groups that the command's help leaves out, by the word under which `hearsay help` shows them. */
  readonly topics?: Readonly<Record<string, string>>;
  /** Subcommands, of a command without `run`. */
  readonly commands?: readonly CommandDefinition[];
  /**
   * Receives the arguments, then the flags. It imports its implementation lazily, so that help
   * starts fast.
   */
  readonly run?: (context: Context, ...given: never[]) => Result | Promise<Result>;
}

/** One run of the CLI. */
export interface Invocation {
  /** The command line, without node and script. */
  readonly args: readonly string[];
  readonly host: Host;
  readonly setExitCode: (code: number) => void;
}

/** Declares a command's arguments, its own flags, and the common ones. */
export function addFlags(
  command: Command,
  { flags, common = [] }: Pick<CommandDefinition, "flags" | "common">,
): void {
  flags?.(command);
  for (const flag of common) {
    const [usage, text, byDefault] = COMMON_FLAGS[flag] as readonly [string, string, string?];
    command.option(usage, text, byDefault);
  }
}

export function addCommand(
  parent: Command,
  definition: CommandDefinition,
  invocation: Invocation,
): void {
  const { name, summary, description, help, commands = [], run } = definition;
  const command = parent.command(name).summary(summary).description(description);
  addFlags(command, definition);
  if (definition.groups) groupOptions(command, definition.groups);
  if (help !== undefined) command.addHelpText("after", help);
  for (const each of commands) addCommand(command, each, invocation);
  if (run === undefined) {
    requireSubcommand(command);
    return;
  }
  command.action(async (...given: unknown[]) => {
    if (NEED_CURRENT_BUILD.includes(name)) requireCurrentBuild(invocation.host, "simulator");
    const flags = command.opts<Partial<RecordFlags>>();
    if (flags.out !== undefined)
      Object.assign(flags, outputPlaces(flags.out, flags.report !== false));
    const context = createContext(invocation.host, invocation.args, flags.quiet === true);
    // While it runs, a command may announce that it is waiting, or warn. Both are printed through a progress display,
    // because a progress line may be on screen. Warnings are printed even with --quiet.
    const waitNotices = context.progress();
    const warnings = createProgress(invocation.host.stderr, /* isQuiet */ false, context.clock);
    const result = await withWaits(
      (line, kind) => waitNotices[kind](line),
      () =>
        withWarnings(
          (text) => warnings.note(`warning: ${text}`),
          () => run(context, ...(given as never[])),
        ),
    ).finally(() => clearProgress(invocation.host.stderr));
    invocation.setExitCode(await deliver(result, flags, context));
  });
}

/** Commander prints groups and flags in the order of its list. */
function groupOptions(command: Command, groups: Readonly<Record<string, string>>): void {
  const order = Object.entries(groups).flatMap(([heading, flags]) =>
    flags.split(" ").map((flag) => ({ heading, flag })),
  );
  const placeOf = ({ long }: Option): number => order.findIndex(({ flag }) => flag === long);
  for (const option of (command.options as Option[]).sort((a, b) => placeOf(a) - placeOf(b)))
    option.helpGroup(order[placeOf(option)]?.heading ?? "Options:");
}

/** @throws InputError if the sources have changed since the module was built */
export function requireCurrentBuild(
  host: Pick<Host, "staleBuildReason">,
  module: BuiltModule,
): void {
  const reason = host.staleBuildReason?.(packageRoot, module);
  if (reason !== undefined) throw new InputError(reason);
}

/** Makes a command print its help if no subcommand is given, and reject an unknown one. */
function requireSubcommand(command: Command): void {
  command
    .helpCommand(false)
    .allowExcessArguments()
    .action(() => {
      const [word] = command.args;
      const names = command.commands.map((each) => each.name());
      if (word === undefined) command.outputHelp();
      else checkChoice(command.name(), word, names);
    });
}

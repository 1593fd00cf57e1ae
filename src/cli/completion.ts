/** `hearsay completion`: a script for the shell that completes commands, flags and scenarios. */
import type { Command } from "commander";
import { checkChoice } from "../shared/check.js";
import { LATENCY_NAMES, TOPOLOGY_NAMES } from "../simulator/network/build.js";
import { SELECTION_NAMES } from "../simulator/network/selection.js";
import { PRESET_NAMES } from "../simulator/scenario/presets.js";
import { choicesOf } from "../simulator/settings/setting.js";
import { CLOCK, RUN } from "../simulator/settings/table.js";
import { TOPICS } from "./list.js";
import type { CommandDefinition } from "./frame/command.js";

const SHELLS = ["bash", "zsh", "fish"] as const;

const HELP = `
Examples:
  source <(hearsay completion bash)
  source <(hearsay completion zsh)
  hearsay completion fish | source
`;

export const completionCommand: CommandDefinition = {
  name: "completion",
  summary: "print a completion script for your shell",
  description: "Print a script that completes commands, flags and names in your shell.",
  flags: (command) => command.argument("<shell>", SHELLS.join(", ")),
  help: HELP,
  run: async (_context, shell: string, _flags: unknown, command: Command) => {
    const knownShell = checkChoice("completion", shell, SHELLS);
    const words = await completionsOf(command.parent!);
    return { output: knownShell === "fish" ? fishScript(words) : shellScript(words, knownShell) };
  },
};

interface Flag {
  readonly name: string;
  readonly description: string;
  /** The flag's possible values. Empty if it takes any text, such as a file name; null if it takes no value. */
  readonly values: readonly string[] | null;
}

/** What may follow a command: its arguments and subcommands (`names`), and its flags. */
interface CommandCompletions {
  readonly command: string;
  readonly summary: string;
  readonly names: readonly string[];
  readonly flags: readonly Flag[];
}

async function completionsOf(program: Command): Promise<readonly CommandCompletions[]> {
  const { byCommand, byFlag } = await candidates();
  return program.commands.map((command) => {
    // A command with subcommands offers their names, and all their flags.
    const commands = [command, ...command.commands];
    const flags = commands.flatMap(({ options }) =>
      options.map(({ long, short, description, required }): Flag => {
        const name = long ?? short ?? "";
        // In commander, `required` means that the flag takes a value.
        return { name, description, values: required ? (byFlag[name] ?? []) : null };
      }),
    );
    const help = { name: "--help", description: "display help for command", values: null };
    const byName = new Map([...flags, help].map((flag) => [flag.name, flag]));
    return {
      command: command.name(),
      summary: command.summary() || command.description(),
      names: [...(byCommand[command.name()] ?? []), ...command.commands.map((each) => each.name())],
      flags: [...byName.values()],
    };
  });
}

type WordLists = Readonly<Record<string, readonly string[]>>;

/** The words to offer after each command and after each flag. */
async function candidates(): Promise<{
  readonly byCommand: WordLists;
  readonly byFlag: WordLists;
}> {
  const { builtinNames } = await import("../simulator/scenario/find.js");
  const { protocols } = await import("../protocols/registry.js");
  const { OVERLAY_NAMES } = await import("../library/views/presets.js");
  return {
    byCommand: {
      run: [...builtinNames(), ...protocols.map(({ id }) => id)],
      compare: ["wasm", "ts"],
      list: TOPICS,
      completion: SHELLS,
      views: OVERLAY_NAMES,
    },
    byFlag: {
      "--backend": choicesOf(RUN.backend),
      "--clock": choicesOf(CLOCK.kind),
      "--latency": LATENCY_NAMES,
      "--network": TOPOLOGY_NAMES.filter((name) => name !== "file"),
      "--preset": PRESET_NAMES,
      "--selection": SELECTION_NAMES,
    },
  };
}

/**
 * The script for bash or zsh. Both get the function `_hearsay_list`, which sets `$list` to the words to offer. It looks
 * first at the flag before the cursor, and then at the command. Its cases look like these:
 *
 *     "run --clock") list="round event"; return ;;
 *     completion) list="bash zsh fish --help" ;;
 *
 * BASH or ZSH then hands `$list` to the shell. If no word matches, the shell offers files.
 */
function shellScript(all: readonly CommandCompletions[], shell: "bash" | "zsh"): string {
  const commands = all.map(({ command }) => command).join(" ");
  const afterFlag = all.flatMap(({ command, flags }) =>
    flags.flatMap(({ name, values }) =>
      values === null ? [] : [`    "${command} ${name}") list="${values.join(" ")}"; return ;;`],
    ),
  );
  const afterCommand = all.map(({ command, names, flags }) => {
    const words = [...names, ...flags.map(({ name }) => name)].join(" ");
    return `    ${command}) list="${words}" ;;`;
  });
  return [
    "# Arguments: word position, command, previous word",
    "_hearsay_list() {",
    `  if [ "$1" -eq 1 ]; then list="${commands} --help --version"; return; fi`,
    '  case "$2 $3" in',
    ...afterFlag,
    "  esac",
    '  case "$2" in',
    ...afterCommand,
    '    *) list="--help --version" ;;',
    "  esac",
    "}",
    ...(shell === "bash" ? BASH : ZSH),
    "",
  ].join("\n");
}

const BASH = [
  "_hearsay() {",
  "  local list",
  '  _hearsay_list "$COMP_CWORD" "${COMP_WORDS[1]}" "${COMP_WORDS[COMP_CWORD - 1]}"',
  '  COMPREPLY=($(compgen -W "$list" -- "${COMP_WORDS[COMP_CWORD]}"))',
  "}",
  "complete -o default -F _hearsay hearsay",
];

const ZSH = [
  "_hearsay() {",
  "  local list",
  '  _hearsay_list $((CURRENT - 1)) "${words[2]}" "${words[CURRENT - 1]}"',
  "  compadd -- ${=list} || _files",
  "}",
  "(( $+functions[compdef] )) || { autoload -Uz compinit && compinit }",
  "compdef _hearsay hearsay",
];

/** Commands whose arguments may be files. */
const COMMANDS_WITH_FILES = [
  "run",
  "bench",
  "compare",
  "explain",
  "merge",
  "history",
  "import",
  "export",
  "report",
];

/**
 * The script is a list of calls to fish's `complete`. Its options are: -c program, -n condition, -a candidates,
 * -d description, -l long flag, -f offer no files, -r the flag needs a value, -x both -f and -r.
 */
function fishScript(all: readonly CommandCompletions[]): string {
  return `${all.flatMap(fishLines).join("\n")}\n`;
}

function fishLines({ command, summary, names, flags }: CommandCompletions): string[] {
  const completeAfterCommand = `complete -c hearsay -n "__fish_seen_subcommand_from ${command}"`;
  const lines = [
    `complete -c hearsay -n __fish_use_subcommand -f -a ${command} -d ${fishQuoted(summary)}`,
  ];
  if (!COMMANDS_WITH_FILES.includes(command)) lines.push(`${completeAfterCommand} -f`);
  if (names.length > 0) lines.push(`${completeAfterCommand} -a "${names.join(" ")}"`);
  for (const { name, description, values } of flags) {
    const flagOptions = `-l ${name.slice("--".length)}${fishValueOptions(values)}`;
    lines.push(`${completeAfterCommand} ${flagOptions} -d ${fishQuoted(description)}`);
  }
  return lines;
}

function fishValueOptions(values: Flag["values"]): string {
  if (values === null) return "";
  if (values.length === 0) return " -r";
  return ` -x -a "${values.join(" ")}"`;
}

function fishQuoted(text: string): string {
  return `'${text.replace(/[\\']/g, "\\$&")}'`;
}

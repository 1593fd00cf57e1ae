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
  const { names, values } = await namesOf();
  return program.commands.map((command) => {
    // A command with subcommands offers their names, and all their flags.
    const commands = [command, ...command.commands];
    const flags = commands.flatMap(({ options }) =>
      options.map(({ long, short, description, required }): Flag => {
        const name = long ?? short ?? "";
        // In commander, `required` means that the flag takes a value.
        return { name, description, values: required ? (values[name] ?? []) : null };
      }),
    );
    const help = { name: "--help", description: "display help for command", values: null };
    const byName = new Map([...flags, help].map((flag) => [flag.name, flag]));
    return {
      command: command.name(),
      summary: command.summary() || command.description(),
      names: [...(names[command.name()] ?? []), ...command.commands.map((each) => each.name())],
      flags: [...byName.values()],
    };
  });
}

type Names = Readonly<Record<string, readonly string[]>>;

/** The arguments to offer after each command (`names`) and after each flag (`values`). */
async function namesOf(): Promise<{ readonly names: Names; readonly values: Names }> {
  const { builtinNames } = await import("../simulator/scenario/find.js");
  const { protocols } = await import("../protocols/registry.js");
  const { OVERLAY_NAMES } = await import("../library/views/presets.js");
  return {
    names: {
      run: [...builtinNames(), ...protocols.map(({ id }) => id)],
      compare: ["wasm", "ts"],
      list: TOPICS,
      completion: SHELLS,
      views: OVERLAY_NAMES,
    },
    values: {
      "--backend": choicesOf(RUN.backend),
      "--clock": choicesOf(CLOCK.kind),
      "--latency": LATENCY_NAMES,
      "--network": TOPOLOGY_NAMES.filter((name) => name !== "file"),
      "--preset": PRESET_NAMES,
      "--selection": SELECTION_NAMES,
    },
  };
}

/** bash and zsh share the code that chooses words. If no word matches, the shell offers files. */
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

/** Options of fish's `complete`: -n condition, -a candidates, -l long flag, -f no files, -r needs a value, -x both. */
function fishScript(all: readonly CommandCompletions[]): string {
  const quoted = (text: string): string => `'${text.replace(/[\\']/g, "\\$&")}'`;
  const lines = all.flatMap(({ command, summary, names, flags }) => {
    const completeAfterCommand = `complete -c hearsay -n "__fish_seen_subcommand_from ${command}"`;
    return [
      `complete -c hearsay -n __fish_use_subcommand -f -a ${command} -d ${quoted(summary)}`,
      ...(COMMANDS_WITH_FILES.includes(command) ? [] : [`${completeAfterCommand} -f`]),
      ...(names.length === 0 ? [] : [`${completeAfterCommand} -a "${names.join(" ")}"`]),
      ...flags.map(({ name, description, values }) => {
        const value =
          values === null ? "" : values.length === 0 ? " -r" : ` -x -a "${values.join(" ")}"`;
        return `${completeAfterCommand} -l ${name.slice(2)}${value} -d ${quoted(description)}`;
      }),
    ];
  });
  return `${lines.join("\n")}\n`;
}

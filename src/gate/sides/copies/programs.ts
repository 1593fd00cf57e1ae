/** Tells which of the programs that a benchmark starts could change the user's data. */
import { win32 } from "node:path";
import { isAssignment, wordsOf } from "../../project/scripts/words.js";

/**
 * Matches the start of a command that only compiles or reads. Loaders call esbuild, native packages look for the C
 * library, Vite lists the drives of Windows, and benchmarks print their machine and commit.
 */
const HARMLESS =
  /^(esbuild|ldd|getconf|which|true|uname|nproc|lscpu|net use$|git (--version|rev-parse|rev-list|describe|log|show|status|diff|branch|ls-files))( |$)/;
const SHELL = /^(sh|bash|cmd)$/;
const DISCARDED_OUTPUT = /\d?> ?(&\d|\/dev\/null|nul\b)/gi;

type Command = readonly string[];

/** The name of the first program that is not known to be harmless. Its arguments may hold a password. */
export function harmfulProgram(commands: readonly Command[]): string | undefined {
  for (const [path = "", ...args] of commands) {
    const name = win32.basename(path, ".exe");
    if (SHELL.test(name) && /^[-/]c$/.test(args.at(-2) ?? "")) {
      const line = name === "cmd" ? args.at(-1)!.replace(/^"(.*)"$/, "$1") : args.at(-1)!;
      const inner = harmfulProgram(programsOfLine(line));
      if (inner !== undefined) return inner;
    } else if (!HARMLESS.test([name, ...args].join(" "))) return name;
  }
  return undefined;
}

/** Splits a shell line at every operator. A line with a substitution stands for the shell itself, which may do anything. */
export function programsOfLine(line: string): Command[] {
  if (/\$\(|`/.test(line)) return [["sh"]];
  const commands: string[][] = [[]];
  for (const word of wordsOf(line.replace(DISCARDED_OUTPUT, "").replaceAll("\n", ";"))) {
    const words = commands.at(-1)!;
    if (/^[&|;<>]/.test(word.raw)) commands.push([]);
    else if (words.length > 0 || !isAssignment(word)) words.push(word.text);
  }
  return commands.filter((words) => words.length > 0);
}

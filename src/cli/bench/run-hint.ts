/** Answers `hearsay bench replica-sync --nodes 2e5` with the command that was meant. */
import { Command } from "commander";
import { commandText } from "../../report/command-text.js";
import { InputError } from "../../shared/errors.js";
import { MAIN_ROUND } from "../../shared/main-round.js";
import { shellWord, shellWords } from "../../shared/shell.js";
import { addScenarioFlags } from "../run/options.js";
import { OVERVIEW } from "./filter.js";

const nameOf = (arg: string): string => arg.split("=", 1)[0]!;

/** The flags of bench that go with --run, with and without a value. */
const KEPT_WITH_VALUE = ["-o", "--out", "--baseline", "--save-baseline"];
const KEPT_ALONE = ["--no-report", "--json", "--quiet"];

/** Whether an argument is a setting of a scenario. Kernels have a --seed too. */
export function hasRunFlag(args: readonly string[]): boolean {
  const flags = addScenarioFlags(new Command()).options.map(({ long }) => long);
  return args.some((arg) => nameOf(arg) !== "--seed" && flags.includes(nameOf(arg)));
}

/** @param args the command line after "bench" */
export function runHint(args: readonly string[]): InputError {
  const load: string[] = [];
  const kept: string[] = [];
  for (let at = 0; at < args.length; at++) {
    const arg = args[at]!;
    if (arg === "--run") load.unshift(...shellWords(args[++at] ?? ""));
    else if (KEPT_WITH_VALUE.includes(arg)) kept.push(arg, args[++at] ?? "");
    else if ([...KEPT_WITH_VALUE, ...KEPT_ALONE].includes(nameOf(arg))) kept.push(arg);
    else if (arg !== OVERVIEW) load.push(arg);
  }
  if (load[0]?.startsWith("-") !== false) load.unshift(MAIN_ROUND.protocol);
  const text = load.map((word) => shellWord(word)).join(" ");
  return new InputError(
    `to time a scenario, use: ${commandText(["bench", "--run", text, ...kept])}`,
  );
}

/** Parses the command in a URL with the flags, parsers and messages of `hearsay run`. */
import { flagLayer } from "../../../cli/run/options.js";
import { scenarioFlagsOf } from "../../../cli/run/typed-command.js";
import { findProtocol } from "../../../protocols/registry.js";
import { PART, valuesOf, wordsOf, type Command } from "../../../report/playground/address.js";
import { checkChoice } from "../../../shared/check.js";
import { findSuite, suiteOf } from "../../../simulator/scenario/find.js";
import type { LoadedSuite } from "../../../simulator/scenario/load.js";
import { resolveScenario, type ResolvedScenario } from "../../../simulator/scenario/resolve.js";

export interface ReadCommand {
  readonly suite: LoadedSuite;
  readonly resolved: ResolvedScenario;
}

/** @throws InputError with the same message that the CLI would print */
export async function readCommand(command: Command): Promise<ReadCommand> {
  const flagSettings = flagLayer(scenarioFlagsOf(wordsOf(command)));
  const suite = await suiteNamed(command.name);
  const names = suite.scenarios.map(({ settings }) => settings.name ?? "");
  // The pseudo-flag PART selects one of the suite's scenarios; the default is the first.
  const part = checkChoice(PART, valuesOf(command, PART).at(-1) ?? names[0]!, names);
  return {
    suite,
    resolved: resolveScenario([suite.scenarios[names.indexOf(part)]!, flagSettings]),
  };
}

/** The scenarios that a name stands for. "./id" is a user's protocol; others are looked up as on the command line. */
async function suiteNamed(name: string): Promise<LoadedSuite> {
  const protocol = findProtocol(name.replace(/^\.\//, ""));
  const isUserProtocol = protocol?.built !== undefined;
  return isUserProtocol ? suiteOf(protocol) : await findSuite(name);
}

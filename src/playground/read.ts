/** Parses the command in a URL with the flags, parsers and messages of `hearsay run`. */
import { addScenarioFlags, flagLayer, type ScenarioFlags } from "../cli/run/options.js";
import { findProtocol } from "../protocols/registry.js";
import { PART, valuesOf, type Command } from "../report/playground/address.js";
import { checkChoice, nearestName, shown } from "../shared/check.js";
import { InputError } from "../shared/errors.js";
import { findSuite, suiteOf } from "../simulator/scenario/find.js";
import type { LoadedSuite } from "../simulator/scenario/load.js";
import { resolveScenario, type ResolvedScenario } from "../simulator/scenario/resolve.js";

/** Parses a flag's text. `earlier` is the value so far, if the flag is repeated. */
type Parser = (text: string, earlier: unknown) => unknown;

/** The flags that change a scenario, by name. A flag that takes no value has no parser. */
export function scenarioFlags(): ReadonlyMap<string, Parser | undefined> {
  const flags = new Map<string, Parser | undefined>();
  // Stands in for a commander command, and records each option that is declared on it.
  const collector = {
    option(usage: string, _: string, parse?: Parser) {
      // `usage` is "--nodes <count>" for a flag with a value, or just "--name" for one without.
      const name = /--([\w-]+)/.exec(usage)![1]!;
      flags.set(name, usage.includes("<") ? (parse ?? String) : undefined);
      return collector;
    },
  };
  addScenarioFlags(collector as unknown as Parameters<typeof addScenarioFlags>[0]);
  return flags;
}

export interface ReadCommand {
  readonly suite: LoadedSuite;
  readonly resolved: ResolvedScenario;
}

/** @throws InputError with the same message that the CLI would print */
export async function readCommand(command: Command): Promise<ReadCommand> {
  const flagSettings = flagLayer(parsedFlags(command));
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

/** Parses the flags into the options object that commander would produce. */
function parsedFlags({ flags }: Command): ScenarioFlags {
  const known = scenarioFlags();
  const values: Record<string, unknown> = { observe: true };
  for (const [name, text] of flags) {
    if (name === PART) continue;
    if (!known.has(name)) throw unknownFlagError(name, [...known.keys()]);
    const parse = known.get(name);
    if (parse === undefined && text !== "") {
      throw new InputError(`--${name} takes no value, got ${shown(text)}`);
    }
    // As in commander, --some-flag sets `someFlag`, and --no-some-flag sets it to false.
    const key = name
      .replace(/^no-/, "")
      .replace(/-(\w)/g, (_, first: string) => first.toUpperCase());
    values[key] = parse === undefined ? !name.startsWith("no-") : parse(text, values[key]);
  }
  return values as unknown as ScenarioFlags;
}

function unknownFlagError(name: string, knownNames: readonly string[]): InputError {
  const nearest = nearestName(name, knownNames);
  const hint = nearest === undefined ? "" : ` (Did you mean --${nearest}?)`;
  // `shown` makes a user's text safe to print, and puts it in double quotes.
  const unquotedName = shown(name).slice(1, -1);
  return new InputError(`unknown option '--${unquotedName}'${hint}`);
}

/** Parses the command in a URL with the flags, parsers and messages of `hearsay run`. */
import { addListedFlags, flagLayer, type ScenarioFlags } from "../cli/run/options.js";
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
      const name = /--([\w-]+)/.exec(usage)![1]!;
      flags.set(name, usage.includes("<") ? (parse ?? String) : undefined);
      return collector;
    },
  };
  addListedFlags(collector as unknown as Parameters<typeof addListedFlags>[0]);
  return flags;
}

export interface ReadCommand {
  readonly suite: LoadedSuite;
  readonly resolved: ResolvedScenario;
}

/** @throws InputError with the same message that the CLI would print */
export async function readCommand(command: Command): Promise<ReadCommand> {
  const flagSettings = flagLayer(parsedFlags(command));
  const namedProtocol = findProtocol(command.name.replace(/^\.\//, ""));
  // Only a user-defined protocol has `built`. Any other name is looked up as on the command line.
  const suite =
    namedProtocol?.built === undefined ? await findSuite(command.name) : suiteOf(namedProtocol);
  const names = suite.scenarios.map(({ settings }) => settings.name ?? "");
  // The pseudo-flag PART selects one of the suite's scenarios; the default is the first.
  const part = checkChoice(PART, valuesOf(command, PART).at(-1) ?? names[0]!, names);
  return {
    suite,
    resolved: resolveScenario([suite.scenarios[names.indexOf(part)]!, flagSettings]),
  };
}

/** Parses the flags into the options object that commander would produce. */
function parsedFlags({ flags }: Command): ScenarioFlags {
  const known = scenarioFlags();
  const values: Record<string, unknown> = { observe: true };
  for (const [name, text] of flags) {
    if (name === PART) continue;
    if (!known.has(name)) {
      const nearest = nearestName(name, [...known.keys()]);
      const hint = nearest === undefined ? "" : ` (Did you mean --${nearest}?)`;
      throw new InputError(`unknown option '--${shown(name).slice(1, -1)}'${hint}`);
    }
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

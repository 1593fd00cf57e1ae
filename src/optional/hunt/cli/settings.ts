/** Turns a hunt's flags into the settings that all its cases share. */
import { checkChoice, shown } from "../../../shared/check.js";
import { InputError } from "../../../shared/errors.js";
import { mappingIn } from "../../../shared/json.js";
import { parseSettings, pathText, type PlainSettings } from "../../../simulator/scenario/schema.js";
import { flagLayer } from "../../../cli/run/options.js";
import type { CheckFlags } from "./flags.js";

/** The nested groups of settings. `--with` sets them as JSON. */
const GROUPS = ["parameters", "network", "environment", "clock"] as const;

/** The settings from flags and `--with`; flags take precedence. Omits nodes, seed, workers and the stop rule. */
export function givenSettings(flags: CheckFlags): PlainSettings {
  // `observe: true` is the default, so it adds no setting.
  const fromFlags = flagLayer({ ...flags, observe: true }).settings;
  const { nodes: _nodes, seed: _seed, workers: _workers, stop: _stop, ...others } = fromFlags;
  const settings: Record<string, unknown> = others;
  const fromJson = flags.with === undefined ? {} : parseWithFlag(flags.with);
  for (const group of GROUPS) {
    const values = { ...fromJson[group], ...fromFlags[group] };
    if (Object.keys(values).length === 0) delete settings[group];
    else settings[group] = values;
  }
  return settings;
}

function parseWithFlag(text: string): Partial<Record<(typeof GROUPS)[number], object | undefined>> {
  const content = mappingIn(text);
  if (content === undefined) {
    throw new InputError(
      `--with must be JSON, such as {"environment":{"uplinkKbps":500}}, got ${shown(text)}`,
    );
  }
  for (const key of Object.keys(content)) checkChoice("a field of --with", key, GROUPS);
  // Validate the groups with the parser of scenario files, which needs a name and a protocol: both are placeholders.
  const asScenario = { ...content, name: "case", protocol: "" };
  return parseSettings(asScenario, (path) => `--with ${pathText(path)}`).scenarios[0]!;
}

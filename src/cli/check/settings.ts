/** Turns a hunt's flags into the settings that all its cases share. */
import { checkChoice, shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { mappingIn } from "../../shared/json.js";
import { parseSettings, pathText, type PlainSettings } from "../../simulator/scenario/schema.js";
import { flagLayer } from "../run/options.js";
import type { CheckFlags } from "./flags.js";

const GROUPS = ["parameters", "network", "environment", "clock"] as const;

/** Omits cluster size and seed, which vary per case. Flags override `--with`. */
export function givenSettings(flags: CheckFlags): PlainSettings {
  const fromFlags = flagLayer({ ...flags, observe: true }).settings;
  const { nodes: _nodes, seed: _seed, workers: _workers, stop: _stop, ...others } = fromFlags;
  const settings: Record<string, unknown> = others;
  const fromJson = flags.with === undefined ? {} : settingsIn(flags.with);
  for (const group of GROUPS) {
    const values = { ...fromJson[group], ...fromFlags[group] };
    if (Object.keys(values).length === 0) delete settings[group];
    else settings[group] = values;
  }
  return settings;
}

function settingsIn(text: string): Partial<Record<(typeof GROUPS)[number], object | undefined>> {
  const content = mappingIn(text);
  if (content === undefined) {
    throw new InputError(
      `--with must be JSON, such as {"environment":{"uplinkKbps":500}}, got ${shown(text)}`,
    );
  }
  for (const key of Object.keys(content)) checkChoice("a field of --with", key, GROUPS);
  const asScenario = { ...content, name: "case", protocol: "" };
  return parseSettings(asScenario, (path) => `--with ${pathText(path)}`).scenarios[0]!;
}

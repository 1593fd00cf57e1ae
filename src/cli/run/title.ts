/** The title of a page of `run` or `tune`. */
import type { LoadedSuite } from "../../simulator/scenario/load.js";
import type { SettingsLayer } from "../../simulator/scenario/layer.js";

/**
 * With --set, uses the short title, because the full one names preset values that may be overridden. The single
 * values from --set are appended in parentheses.
 */
export function titleOf({ title, shortTitle = title }: LoadedSuite, flags: SettingsLayer): string {
  const given = Object.entries(flags.settings.parameters ?? {});
  const stem = given.length > 0 ? shortTitle : title;
  const fixed = given
    .filter(([, value]) => !Array.isArray(value))
    .map(([name, value]) => `${name} ${String(value)}`);
  return fixed.length === 0 ? stem : `${stem} (${fixed.join(", ")})`;
}

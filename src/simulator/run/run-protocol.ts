/** The public API for running a protocol or scenario from code. */
import { findProtocol } from "../../protocols/registry.js";
import type { RunRecord, ScenarioRecord } from "../../records/run/record.js";
import { TrialFailure } from "../../shared/errors.js";
import { isMapping } from "../../shared/json.js";
import { resolveParameters } from "../scenario/parameters.js";
import { scenarioOf } from "../scenario/resolve.js";
import type { ScenarioSettings } from "../scenario/schema.js";
import { runChecked } from "./check-steps.js";
import { addModuleFor, loadSteps } from "./own-protocol.js";
import { isRecorded, scenarioFrom } from "./recorded-scenario.js";
import { openProtocol } from "./suite.js";
import type { RunHooks } from "./types.js";
import type { Scenario } from "../scenario/scenario.js";

/** A scenario from settings, in the form of a scenario file. Other settings have the defaults of `hearsay run`. */
export type ShortScenario = Partial<ScenarioSettings> & { readonly protocol: string };

/** @param scenario partial settings (only `protocol` is required), a record's scenario, or a complete scenario */
export async function runScenario(
  scenario: Scenario | ShortScenario | ScenarioRecord,
  hooks: RunHooks = {},
): Promise<RunRecord> {
  if (isComplete(scenario)) {
    // A complete scenario may omit parameters too.
    const plainLabel = (field: string): string => field;
    const defaults = resolveParameters(scenario.protocol, {}, plainLabel);
    return runResolved(
      { ...scenario, parameters: { ...defaults, ...withoutUndefined(scenario.parameters) } },
      hooks,
    );
  }
  if (!isRecorded(scenario)) return runProtocol(scenario.protocol, scenario, hooks);
  // The scenario comes from a record, which names a user's protocol by its id.
  // That id is known once its folder is loaded.
  const { id } =
    findProtocol(scenario.protocol) ?? (await openProtocol(scenario.protocol, loadSteps));
  const build = (settings: object): Promise<Scenario> => checkedScenario(id, settings);
  const { networkFields } = await import("../scenario/schema.js");
  return runResolved(await scenarioFrom(scenario, networkFields, build), hooks);
}

/** Drops undefined entries, which callers expect to be treated as omitted. */
function withoutUndefined<T extends object>(entries: T | undefined): T {
  return Object.fromEntries(
    Object.entries(entries ?? {}).filter(([, value]) => value !== undefined),
  ) as T;
}

/**
 * Throws if a trial fails, because a partial record would look like a result. A caller that passes
 * `onFailure` gets the partial record instead.
 */
async function runResolved(scenario: Scenario, hooks: RunHooks): Promise<RunRecord> {
  await addModuleFor(scenario);
  const unhandledCauses: string[] = [];
  const collectCause = (cause: string): void => void unhandledCauses.push(cause);
  const { onFailure = collectCause } = hooks;
  const record = await runChecked(scenario, { ...hooks, onFailure });
  if (unhandledCauses.length > 0) throw new TrialFailure(`${scenario.name}: ${unhandledCauses[0]}`);
  return record;
}

function isComplete(scenario: Scenario | ShortScenario | ScenarioRecord): scenario is Scenario {
  return typeof scenario.protocol !== "string";
}

/**
 * Runs a protocol as `hearsay run` does, without files.
 * @param name a built-in protocol, or the path of a protocol folder
 * @param settings in the form of a scenario file
 * @throws InputError for an invalid setting
 * @throws TrialFailure when a trial fails, unless `hooks.onFailure` is given
 */
export async function runProtocol(
  name: string,
  settings: Omit<Partial<ScenarioSettings>, "protocol"> = {},
  hooks: RunHooks = {},
): Promise<RunRecord> {
  const { id } = await openProtocol(name, loadSteps);
  return runResolved(await checkedScenario(id, settings), hooks);
}

/** Validates the settings as if they came from a scenario file, and builds the scenario of protocol `id`. */
async function checkedScenario(id: string, given: Partial<ScenarioSettings>): Promise<Scenario> {
  const { parameters } = given;
  const settings = withoutUndefined(
    isMapping(parameters) ? { ...given, parameters: withoutUndefined(parameters) } : given,
  );
  const { parseSettings, pathText } = await import("../scenario/schema.js");
  const { scenarios } = parseSettings({ ...settings, name: "run", protocol: id }, pathText);
  // "run" was a placeholder: the schema requires a valid file name, but here the name is optional and may be any text.
  const { name: _, ...checked } = scenarios[0]!;
  return scenarioOf(settings.name === undefined ? checked : { ...checked, name: settings.name });
}

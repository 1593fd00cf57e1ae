/** The public API for running a protocol or scenario from code. */
import { findProtocol } from "../protocols/registry.js";
import type { RunRecord, ScenarioRecord } from "../records/run/record.js";
import { TrialFailure } from "../shared/errors.js";
import { isMapping } from "../shared/json.js";
import { resolveParameters } from "../simulator/scenario/parameters.js";
import { buildWithWorkers } from "./overlay-threads.js";
import { resolveScenario } from "../simulator/scenario/resolve.js";
import type { ScenarioSettings } from "../simulator/scenario/schema.js";
import { runChecked } from "./check-steps.js";
import { withFilterFiles } from "./own-filter.js";
import { addModuleFor, loadSteps } from "./own-protocol.js";
import { isRecorded, scenarioFrom } from "./recorded-scenario.js";
import { openProtocol } from "./suite.js";
import type { RunHooks } from "./types.js";
import type { Scenario } from "../simulator/scenario/scenario.js";
import { committeesOf } from "../simulator/scenario/committees.js";
import { withPlaces } from "../simulator/network/places.js";

/** A scenario from settings, in the form of a scenario file. Other settings have the defaults of `hearsay run`. */
export type ShortScenario = Partial<ScenarioSettings> & { readonly protocol: string };

/**
 * Runs a scenario, which is given in one of three forms:
 * - `Scenario`: already resolved, so that `protocol` is the loaded protocol instead of its name;
 * - `ShortScenario`: settings, of which only `protocol` is required;
 * - `ScenarioRecord`: the scenario in the record of an earlier run.
 */
export async function runScenario(
  scenario: Scenario | ShortScenario | ScenarioRecord,
  hooks: RunHooks = {},
): Promise<RunRecord> {
  if (isResolved(scenario)) return runResolved(completed(scenario), hooks);
  if (isRecorded(scenario)) return runResolved(await resolveRecorded(scenario), hooks);
  return runProtocol(scenario.protocol, scenario, hooks);
}

/** Fills in the parameters that the caller has omitted, and places the protocol's committees in the network. */
function completed(scenario: Scenario): Scenario {
  const nameInErrors = (field: string): string => field;
  const defaults = resolveParameters(scenario.protocol, {}, nameInErrors);
  const parameters = { ...defaults, ...withoutUndefined(scenario.parameters) };
  const committees = committeesOf(scenario.protocol, parameters, scenario.nodes);
  return { ...scenario, parameters, network: withPlaces(scenario.network, committees) };
}

async function resolveRecorded(recorded: ScenarioRecord): Promise<Scenario> {
  // A record names its protocol by id. A user's protocol is found by its id only if its folder has been loaded before.
  const { id } =
    findProtocol(recorded.protocol) ?? (await openProtocol(recorded.protocol, loadSteps));
  const build = (settings: object): Promise<Scenario> => resolveSettings(id, settings);
  const { networkFields } = await import("../simulator/scenario/schema.js");
  return scenarioFrom(recorded, networkFields, build);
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
  // `loadSteps` may have compiled a user's protocol only for TypeScript. Add the WebAssembly module if it is needed.
  await addModuleFor(scenario);
  const unhandledCauses: string[] = [];
  const collectCause = (cause: string): void => void unhandledCauses.push(cause);
  const { onFailure = collectCause } = hooks;
  const record = await runChecked(scenario, { ...hooks, onFailure });
  if (unhandledCauses.length > 0) throw new TrialFailure(`${scenario.name}: ${unhandledCauses[0]}`);
  return record;
}

function isResolved(scenario: Scenario | ShortScenario | ScenarioRecord): scenario is Scenario {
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
  return runResolved(await resolveSettings(id, settings), hooks);
}

/** Validates the settings as if they came from a scenario file, and builds the scenario of protocol `id`. */
async function resolveSettings(id: string, given: Partial<ScenarioSettings>): Promise<Scenario> {
  const { parameters } = given;
  const settings = withoutUndefined(
    isMapping(parameters) ? { ...given, parameters: withoutUndefined(parameters) } : given,
  );
  const { parseSettings, pathText } = await import("../simulator/scenario/schema.js");
  // The schema requires a `name` that is a valid file name, but here the name is optional and may be any text. So
  // validate with the placeholder "run", and then put the caller's name back.
  const { scenarios } = parseSettings({ ...settings, name: "run", protocol: id }, pathText);
  const { name: _, ...checked } = scenarios[0]!;
  const named = settings.name === undefined ? checked : { ...checked, name: settings.name };
  const layer = { settings: named, label: (field: string) => field };
  return resolveScenario([await withFilterFiles(layer, [layer])]).build(buildWithWorkers);
}

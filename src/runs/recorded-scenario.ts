/**
 * Rebuilds a runnable scenario from a record. A record only describes its scenario, so this is not
 * always possible.
 */
import type { ScenarioRecord } from "../records/run/record.js";
import { shown } from "../shared/check.js";
import { InputError } from "../shared/errors.js";
import { KERNELS, isFilterPath } from "../shared/filter-file.js";
import type { Scenario } from "../simulator/scenario/scenario.js";
import { scenarioRecord } from "./run-scenario.js";

/** Whether the scenario comes from a record. Settings give the period in ms, while a record gives it in ticks. */
export function isRecorded(scenario: object): scenario is ScenarioRecord {
  return (scenario as Partial<ScenarioRecord>).clock?.periodTicks !== undefined;
}

/**
 * @param networkFields the names of the network settings, as opposed to derived values such as the edge count
 * @param build makes a scenario from settings in the form of a scenario file
 * @throws InputError when the record has something that these settings cannot express
 */
export async function scenarioFrom(
  recorded: ScenarioRecord,
  networkFields: readonly string[],
  build: (settings: object) => Promise<Scenario>,
): Promise<Scenario> {
  // A record may come from anywhere, so it must not get code run.
  const path = KERNELS.flatMap((kernel) => [
    recorded.files?.[kernel]?.file,
    recorded.parameters[kernel],
  ]).find(isFilterPath);
  if (path !== undefined)
    throw new InputError(
      `the scenario of this record needs the file ${shown(path)}; pass the original settings instead`,
    );
  const { settings, maxRounds } = settingsOf(recorded, networkFields);
  // Prefer the default round limit if it equals the recorded one. A trial that is still making progress may run past a
  // default limit, but not past one that is given as a setting. If this first build fails, the second one either
  // succeeds with the recorded limit, or reports the error.
  let scenario = await build(settings).catch(() => undefined);
  const hasOtherLimit = maxRounds !== undefined && scenario?.stop.maxRounds !== maxRounds;
  if (scenario === undefined || hasOtherLimit) {
    scenario = await build({ ...settings, stop: { ...settings.stop, maxRounds } });
  }
  const unreproducible = unreproducedFields(recorded, scenarioRecord(scenario), networkFields);
  if (unreproducible.length === 0) return scenario;
  throw new InputError(
    `the scenario of this record cannot be run again: it describes ${unreproducible.join(", ")}, but not the underlying settings; pass the original settings instead`,
  );
}

/** Turns a record back into settings. The round limit is left out of them, and returned separately. */
function settingsOf(recorded: ScenarioRecord, networkFields: readonly string[]) {
  // The names with an underscore drop the fields that are not settings.
  const {
    steps: _,
    omitted: _o,
    workload: _w,
    choices: _c,
    files: _f,
    endless: _e,
    events: _v,
    recovery: _r,
    ...recordedSettings
  } = recorded;
  const { periodTicks, tickMs, ...clock } = recordedSettings.clock;
  const { neededRounds: _n, maxRounds, ...stop } = recordedSettings.stop ?? {};
  const networkEntries = Object.entries(recordedSettings.network);
  const settings = {
    ...recordedSettings,
    network: Object.fromEntries(networkEntries.filter(([name]) => networkFields.includes(name))),
    clock: clock.kind === "round" ? clock : { ...clock, tickMs, periodMs: tickMs * periodTicks },
    stop,
  };
  return { settings, maxRounds };
}

/** The paths of the recorded fields that the rebuilt scenario lacks, or for which it has another value. */
function unreproducedFields(
  recorded: ScenarioRecord,
  rebuilt: ScenarioRecord,
  networkFields: readonly string[],
): string[] {
  const paths: string[] = [];
  for (const name of Object.keys(recorded.network)) {
    const isSetting = networkFields.includes(name);
    if (!isSetting && !(name in rebuilt.network)) paths.push(`network.${name}`);
  }
  // A custom period scales the model's parameters. The record has the scaled values, which rebuilding may scale again.
  for (const [name, value] of Object.entries(recorded.parameters)) {
    if (typeof value === "number" && rebuilt.parameters[name] !== value)
      paths.push(`parameters.${name}`);
  }
  return paths;
}

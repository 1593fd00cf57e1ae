/**
 * Rebuilds a runnable scenario from a record. A record only describes its scenario, so this is not
 * always possible.
 */
import type { ScenarioRecord } from "../../records/run/record.js";
import { InputError } from "../../shared/errors.js";
import type { Scenario } from "../scenario/scenario.js";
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
  // Turn the record back into settings. The names with an underscore drop the fields that are not settings.
  const {
    steps: _,
    omitted: _o,
    workload: _w,
    endless: _e,
    events: _v,
    ...recordedSettings
  } = recorded;
  const { periodTicks, tickMs, ...clock } = recordedSettings.clock;
  const { neededRounds: _n, maxRounds, ...stop } = recordedSettings.stop ?? {};
  const network = Object.entries(recordedSettings.network);
  const settings = {
    ...recordedSettings,
    network: Object.fromEntries(network.filter(([name]) => networkFields.includes(name))),
    clock: clock.kind === "round" ? clock : { ...clock, tickMs, periodMs: tickMs * periodTicks },
    stop,
  };
  // Prefer the default round limit if it matches, because only a default limit can extend a trial.
  const withDefaultLimit = await build(settings).catch(() => undefined);
  const scenario =
    withDefaultLimit !== undefined &&
    withDefaultLimit.stop.maxRounds === (maxRounds ?? withDefaultLimit.stop.maxRounds)
      ? withDefaultLimit
      : await build({ ...settings, stop: { ...stop, maxRounds } });
  // Record the new scenario too, and list what it fails to reproduce.
  const rebuilt = scenarioRecord(scenario);
  const unreproducible = [
    ...network.flatMap(([name]) =>
      name in rebuilt.network || networkFields.includes(name) ? [] : `network.${name}`,
    ),
    // A custom period scales the model's parameters, so the recorded values may get scaled twice.
    ...Object.entries(recordedSettings.parameters).flatMap(([name, value]) =>
      typeof value === "number" && rebuilt.parameters[name] !== value ? `parameters.${name}` : [],
    ),
  ];
  if (unreproducible.length === 0) return scenario;
  throw new InputError(
    `the scenario of this record cannot be run again: it describes ${unreproducible.join(", ")}, but not the underlying settings; pass the original settings instead`,
  );
}

/** Builds the `recovery` of a scenario's record, by which goals and reports judge its times (metrics/judged.ts). */
import { spreadsStream } from "../protocols/shared/items.js";
import type { ScenarioRecord } from "../records/run/record.js";
import { conditionNames } from "../shared/condition-names.js";
import { hasFaults, lastFaultEnd } from "../simulator/metrics/conditions.js";
import { modelMeasures } from "../simulator/metrics/measures.js";
import { coverageLevels } from "../simulator/metrics/recovery.js";
import { roundLength } from "../simulator/network/duration.js";
import { lawRounds } from "../simulator/scenario/length.js";
import type { Scenario } from "../simulator/scenario/scenario.js";
import { losesState } from "./caveats.js";

export function recoveryField(scenario: Scenario): Pick<ScenarioRecord, "recovery"> {
  if (!hasFaults(scenario)) return {};
  const { protocol, parameters, clock, network } = scenario;
  const startUpMs = protocol.leadMs?.(parameters, clock.tickMs * clock.periodTicks) ?? 0;
  const lastWork = startUpMs + lastWorkOf(scenario);
  // A stream's times to coverage are percentiles of its deliveries. Under churn, a state lasts only by chance.
  const isStream = spreadsStream(protocol, parameters);
  const canLast = !isStream && network.environment?.churn === undefined;
  return {
    recovery: {
      lasting: canLast ? lastingNames(scenario) : {},
      faultEnd: lastFaultEnd(scenario),
      spreadStart: isStream ? lastWork : startUpMs,
      ...(Number.isFinite(lastWork) && { lastWork }),
    },
  };
}

/** When the model starts its last piece of work, in the clock's unit; Infinity if it has no such schedule. */
function lastWorkOf(scenario: Scenario): number {
  const { protocol, parameters, clock, network } = scenario;
  const { work, lastWorkMs } = protocol.timing ?? {};
  if (lastWorkMs) return lastWorkMs(parameters, losesState(network));
  return work ? lawRounds(scenario).from * roundLength(clock) : Infinity;
}

function lastingNames(scenario: Scenario): Record<string, string> {
  const names: Record<string, string> = {};
  for (const [name] of coverageLevels(scenario)) names[name] = conditionNames(name).lasting;
  // A user's condition that stands for a time to coverage (`sameAs`) is compared with it, so it must be judged alike.
  for (const { name, condition } of modelMeasures(scenario.protocol)) {
    if (condition?.part === "first" && name !== condition.name && name.startsWith("timeTo"))
      names[name] = conditionNames(condition.name).lasting;
  }
  return names;
}

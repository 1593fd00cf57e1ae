/** Notes for the user about a scenario before it runs: how files were read, facts of the network, and warnings. */
import type { Duration } from "../../simulator/network/network.js";
import { partsText } from "../../report/documents/run/runs.js";
import { sameNameNote } from "../../simulator/run/suite.js";
import type { LoadedSuite } from "../../simulator/scenario/load.js";
import type { ResolvedScenario } from "../../simulator/scenario/resolve.js";
import { tickCaution } from "../../simulator/scenario/tick.js";
import { trimmed } from "../../shared/units.js";
import type { Scenario } from "../../simulator/scenario/scenario.js";

/** A built-in scenario is intended as written: the user gets only notes about the typed flags. */
export function settingNotes(
  suite: LoadedSuite,
  scenarios: readonly ResolvedScenario[],
): Set<string> {
  const notes = scenarios.flatMap((scenario) => scenario.notes);
  const isBuiltin = suite.isBuiltin === true;
  const kept = notes.filter((note) => !isBuiltin || note.startsWith("--"));
  const sameName = isBuiltin ? sameNameNote(suite.name) : undefined;
  return new Set(sameName === undefined ? kept : [sameName, ...kept]);
}

export function scenarioNotes(scenario: Scenario): string[] {
  const caution = scenario.protocol.outsideDomain?.({ ...scenario, cutMs: longestCut(scenario) });
  const coarse = tickCaution(scenario);
  return [
    ...networkLines(scenario),
    ...(caution === undefined ? [] : [`${scenario.name}: outside the domain: ${caution}`]),
    // Without the name, so that a suite prints it once.
    ...(coarse === undefined ? [] : [coarse]),
  ];
}

/** In ms; 0 without a partition. */
function longestCut({ network, clock }: Scenario): number {
  const ms = (time: Duration): number =>
    "ms" in time ? time.ms : time.rounds * clock.tickMs * clock.periodTicks;
  const cuts = (network.environment?.partitions ?? []).map(({ from, until }) =>
    until === null ? Infinity : ms(until) - ms(from),
  );
  return Math.max(0, ...cuts);
}

/** What was assumed of a file, how many neighbours nodes have, and whether all can be reached. */
function networkLines({ nodes, network: { description, notes = [] } }: Scenario): string[] {
  const { meanNeighbours, parts, largestComponent } = description;
  if (typeof meanNeighbours !== "number") return [...notes];
  const split = partsText({ nodes, network: { parts, largestComponent } });
  const neighbours = `network: ${trimmed(meanNeighbours)} neighbours a node on average`;
  return [...notes, split === undefined ? neighbours : `${neighbours}; ${split}`];
}

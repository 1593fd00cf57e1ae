/**
 * Adds the incidents of nodes to an answer, which is a report's headline with its notes. A node's death replaces the
 * headline. Restarts and refusals (calls of an API that is not simulated) become notes.
 */
import type { NodeIncidents } from "../../../../records/run/record.js";
import { mergeNotes, nodeNoteLines } from "../../../../shared/node-notes.js";
import { formatDuration } from "../../../../shared/units.js";
import type { Measured } from "../values.js";
import type { Answer } from "./certainty.js";

/** @param incidentsOf returns a run's incidents per trial, or a sweep combination's merged incidents */
export function withNodeIncidents<T extends Measured>(
  answer: Answer<T>,
  allRuns: readonly T[],
  incidentsOf: (run: T) => readonly NodeIncidents[],
): Answer<T> {
  const notes = [...nodeNoteLines(mergeNotes(allRuns.flatMap(incidentsOf))), ...answer.notes];
  const deathIn = (run: T) => incidentsOf(run).find(({ death }) => death !== undefined)?.death;
  const [firstWithDeath, ...othersWithDeath] = allRuns.filter(deathIn);
  if (firstWithDeath === undefined) return { ...answer, notes };
  const { node, ms, cause } = deathIn(firstWithDeath)!;
  const isOnlyRun = allRuns.length === 1;
  const where = isOnlyRun ? "" : ` with ${firstWithDeath.label}`;
  const affectedRunsText =
    othersWithDeath.length === 0
      ? ""
      : `nodes died in ${othersWithDeath.length + 1} of ${allRuns.length} runs; `;
  const goalsText =
    firstWithDeath.goals.length > 0 ? `, and no goal is met${isOnlyRun ? "" : " in that run"}` : "";
  return {
    ...answer,
    sentence: `node ${node} died after ${formatDuration(ms)}${where}: ${cause.replace(/\.$/, "")}`,
    notes: [
      `${affectedRunsText}after a node dies, the figures describe only the surviving nodes${goalsText}`,
      ...(isOnlyRun ? [] : [answer.sentence]),
      ...notes,
    ],
  };
}

/** Puts the death of a node at the start of an answer, and adds notes on refusals and restarts. */
import type { NodeIncidents } from "../../../../records/run/record.js";
import { mergeNotes, nodeNoteLines } from "../../../../shared/node-notes.js";
import { formatDuration } from "../../../../shared/units.js";
import type { Measured } from "../values.js";
import type { Answer } from "./certainty.js";

/** @param incidentsOf returns a run's incidents per trial, or a sweep combination's merged incidents */
export function withNodeIncidents<T extends Measured>(
  answer: Answer<T>,
  all: readonly T[],
  incidentsOf: (run: T) => readonly NodeIncidents[],
): Answer<T> {
  const notes = [...nodeNoteLines(mergeNotes(all.flatMap(incidentsOf))), ...answer.notes];
  const deathIn = (run: T) => incidentsOf(run).find(({ death }) => death !== undefined)?.death;
  const [first, ...others] = all.filter(deathIn);
  if (first === undefined) return { ...answer, notes };
  const { node, ms, cause } = deathIn(first)!;
  const isAlone = all.length === 1;
  const where = isAlone ? "" : ` with ${first.label}`;
  const extent =
    others.length === 0 ? "" : `nodes died in ${others.length + 1} of ${all.length} runs; `;
  const verdict =
    first.goals.length > 0 ? `, and no goal is met${isAlone ? "" : " in that run"}` : "";
  return {
    ...answer,
    sentence: `node ${node} died after ${formatDuration(ms)}${where}: ${cause.replace(/\.$/, "")}`,
    notes: [
      `${extent}after a node dies, the figures describe only the surviving nodes${verdict}`,
      ...(isAlone ? [] : [answer.sentence]),
      ...notes,
    ],
  };
}
